"""The search of a module on disk, with the levels, the checkpoints and the shards of `native/disk`.

A brief search in memory comes first. It answers a small model, and else shows how much room the states need.
"""

from __future__ import annotations

import ctypes
import zlib
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from random import Random
from typing import TypeVar

from quorate.native.disk.checkpoint import NOT_BEGUN, Manifest, SearchIdentity, digest, engine_digest, rows_of
from quorate.native.disk.engine import disk_errors, on_shards
from quorate.native.disk.errors import DiskError, ListsTooShort, not_resumable
from quorate.native.disk.levels import LevelSearch
from quorate.native.disk.results import DiskResults
from quorate.native.disk.shards import Shards
from quorate.native.disk.storage import Storage
from quorate.native.disk.watching import DiskWatch
from quorate.native.engine import limits_of
from quorate.native.kernels import including
from quorate.native.library import Search, Stop
from quorate.search.answer import End
from quorate.search.problem import Options
from quorate.search.progress import OnProgress
from quorate.source import is_option
from quorate.support.budget import Stopwatch
from quorate.support.version import __version__
from quorate.tla.direct.flat import FlatModel
from quorate.tla.direct.image import SOURCE
from quorate.tla.direct.runtime import NoValue, Remark, Row, Runtime
from quorate.tla.direct.safety import Searched, searched
from quorate.tla.direct.system import System
from quorate.tla.errors import BegunWithTextOrder
from quorate.tla.pluscal.origins import span_in_code

BRIEF_STATES = 100_000
LEAST_ROOM, MOST_ROOM = 64, 1 << 15
_WALKS, _LONGEST_WALK, _MOST_STEPS = 30, 100, 10_000
_REMARK_BITS = 8
_CHANGED = "a module, the configuration or an option that changes the search is not the same"
_TLC_ORDER = "order of TLC"

_T = TypeVar("_T")


class DiskSearch:
    """The runtime has the model loaded. `stops` has an entry for each finding, and `goals` names them."""

    def __init__(
        self, system: System, runtime: Runtime, stops: Sequence[Stop], goals: Sequence[str], storage: Storage
    ) -> None:
        self._system, self._runtime, self._stops, self._goals, self._storage = system, runtime, stops, goals, storage
        texts = (f"{n.code.name} {n.span and span_in_code(n.span).text}" for n in runtime.nodes)
        self._node_keys = [zlib.crc32(each.encode()) << _REMARK_BITS for each in texts]
        self._has_text_order = system.model.order.other_ranks is None
        self._clock = Stopwatch()

    def result(
        self, options: Options, progress: OnProgress, conclude: Callable[[Searched], _T]
    ) -> tuple[_T, Sequence[str]]:
        """What `conclude` makes of the search, and notes. Raises SpecError, Suspended and BegunWithTextOrder."""

        def attempt(shards: Shards, resumed: Manifest | None) -> tuple[_T, Sequence[str]]:
            if resumed is not None:
                return self._on_disk(shards, resumed, options, progress, conclude)
            with searched(self._runtime, self._stops, replace(options, states=BRIEF_STATES), progress) as (brief, end):
                if end not in (End.STATES, End.MEMORY):
                    return conclude(Searched.in_memory(self._runtime, brief, end)), ()
                room = self._runtime.interruptible(lambda: self._room_for(brief))
            return self._on_disk(shards, self._empty(shards, room), options, progress, conclude)

        with disk_errors():
            (found, own), notes = on_shards(self._storage, options, attempt)
        return found, (*notes, *own)

    def _on_disk(
        self,
        shards: Shards,
        first: Manifest,
        options: Options,
        progress: OnProgress,
        conclude: Callable[[Searched], _T],
    ) -> tuple[_T, Sequence[str]]:
        while True:
            notes = [f"resumed from a checkpoint with {rows_of(first.files):,} states"] * bool(first.files)
            if self._has_text_order:
                notes.append("the search keeps the order of values that it began with, which can differ from TLC's")
            state = self._resumed(shards, first, options.depth) if first.files else self._begun(shards, first)
            search = LevelSearch(shards, state, limits_of(options, self._stops), self._storage.interval)
            watch = DiskWatch(search, options.budget, progress, self._clock, is_resumed=bool(first.files))
            try:
                end = watch.result_of(search.run)
            except ListsTooShort:
                first = self._empty(shards, 2 * first.room)
            else:
                return conclude(self._searched(shards, search.state, end)), (*notes, watch.note(self._storage))

    # --- checkpoints --------------------------------------------------------------------------------

    def _empty(self, shards: Shards, room: int) -> Manifest:
        if room > MOST_ROOM:
            raise DiskError("Q0714", f"`--disk`: a state has more than {MOST_ROOM:,} bytes", "remove `--disk`")
        return Manifest(self._identity(), room, len(shards.members))

    def _begun(self, shards: Shards, empty: Manifest) -> Manifest:
        shards.load(self._model(empty.room), empty.parts)
        shards.start(empty)
        return empty

    def _resumed(self, shards: Shards, stored: Manifest, depth: int | None) -> Manifest:
        was, now, directory = stored.identity, self._identity(), self._storage.directory
        if (was.program, was.instance) != (now.program, now.instance):
            raise not_resumable(directory, _CHANGED)
        if _TLC_ORDER in now.options and _TLC_ORDER not in was.options:
            raise BegunWithTextOrder
        remarks = (stored.totals + stored.level.totals).remarks
        if was.layout != now.layout or {each >> _REMARK_BITS << _REMARK_BITS for each in remarks} - {*self._node_keys}:
            if (was.engine, was.version) == (now.engine, now.version):
                raise not_resumable(directory, _CHANGED)
            reason = f"Quorate {was.version} packed its states in another way"
            raise not_resumable(directory, reason, "use the Quorate that started it")
        if depth is not None and depth < stored.depth:
            raise not_resumable(directory, f"it is already deeper than `--depth {depth}`")
        shards.load(self._model(stored.room), stored.parts)
        state = shards.restore(stored)
        state = replace(state, level=NOT_BEGUN if state.depth == depth else state.level, finished=False)
        shards.commit(state)
        return state

    def _identity(self) -> SearchIdentity:
        """It does not depend on comments, or on how the evaluator computes the steps."""
        system, runtime = self._system, self._runtime
        own = (each.text.code for each in system.model.modules.by_name.values() if not each.in_library)
        lines = (line.rstrip() for text in (*own, system.model.config.code) for line in text.split("\n"))
        added = [x.span.source.text for x in system.claims if x.span and is_option(x.span.source.name)]
        labels = [(each.name, each.parameters) for each in system.actions.labels]
        layout = runtime.evaluator.atoms, system.names, labels, len(self._stops), runtime.permutations
        return SearchIdentity(
            engine=engine_digest(),
            options=() if self._has_text_order else (_TLC_ORDER,),
            program=digest("\n".join(filter(None, lines)).encode()),
            instance=digest(ascii((self._goals, added, runtime.has_view)).encode()),
            layout=digest(ascii(layout).encode()),
            version=__version__,
        )

    # --- flat states --------------------------------------------------------------------------------

    def _model(self, room: int) -> FlatModel:
        runtime, findings = self._runtime, len(self._stops)
        atoms, known_order = runtime.evaluator.atoms, runtime.evaluator.known_order
        parts = atoms, known_order, runtime.image(), findings, runtime.permutations, self._node_keys
        return FlatModel(including(SOURCE), *parts, runtime.has_view, room)

    def _room_for(self, brief: Search) -> int:
        """More than the states on some random walks need. With too little room, the search would start again."""
        most, buffer = LEAST_ROOM // 2, ctypes.create_string_buffer(2 * MOST_ROOM)
        try:
            for each in self._walks(brief):
                most = max(most, self._runtime.write_flat(each, buffer) or MOST_ROOM)
        except NoValue:  # the search finds this error, if it gets there
            pass
        return min(MOST_ROOM, 1 << (most * 5 // 4).bit_length())

    def _walks(self, brief: Search) -> Iterator[bytes]:
        chance, starts = Random(0), [each.packed for each in brief.samples()]
        if not starts and brief.counts().states:
            starts = [brief.state(0)]
        for state in chance.choices(starts, k=_WALKS) if starts else ():
            for _ in range(_LONGEST_WALK):
                yield state
                if not (successors := brief.successors(state, _MOST_STEPS)):
                    break
                state = chance.choice(sorted(successors))

    def _searched(self, shards: Shards, state: Manifest, end: End) -> Searched:
        runtime, room, remarks = self._runtime, state.room, dict[int, int]()
        for key, found in (divmod(each, 1 << _REMARK_BITS) for each in (state.totals + state.level.totals).remarks):
            remarks[key] = remarks.get(key, 0) | found
        for number, key in enumerate(self._node_keys):
            if stored := Remark(remarks.get(key >> _REMARK_BITS, 0)):
                is_ambiguous = self._has_text_order and Remark.TIE in stored  # the release did not store that bit
                runtime.add_remarks(number, stored | Remark.AMBIGUOUS if is_ambiguous else stored)

        def key_of(row: Row) -> bytes:
            """The words that the files compare. A state without room is in none of them."""
            flat, packed = ctypes.create_string_buffer(2 * room), runtime.packed(row)
            fits = runtime.interruptible(lambda: runtime.write_flat(packed, flat) or -1) > 0
            whole = flat.raw if fits else bytes(2 * room)
            return bytes(room) + whole[room:] if runtime.has_view else whole[:room]

        results = DiskResults(shards, state, runtime.library, room * (1 + runtime.has_view))
        return Searched(results, end, runtime.flat_variables, key_of, self._clock.seconds)
