"""The search of a module on disk, with the levels, the checkpoints and the shards of `native/disk`.

The search begins in memory, and writes its `checkpoints` from there. It continues on disk once memory is full, or after
`--resume`. On a cluster, it does so after a brief time.
"""

from __future__ import annotations

import ctypes
import zlib
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from typing import TypeVar

from quorate.native.disk.checkpoint import NOT_BEGUN, Manifest, SearchIdentity, digest, engine_digest, total_rows
from quorate.native.disk.engine import disk_errors, run_on_shards
from quorate.native.disk.errors import DiskError, ListsTooShort, SearchSuspended, resume_error
from quorate.native.disk.levels import LevelSearch
from quorate.native.disk.results import DiskResults
from quorate.native.disk.shards import Shards
from quorate.native.disk.storage import Storage
from quorate.native.disk.watching import DiskMonitor
from quorate.native.engine import settings_from_options
from quorate.native.kernels import include_line
from quorate.native.library import Stop, run_in_thread
from quorate.search.answer import End
from quorate.search.problem import Options
from quorate.search.progress import OnProgress
from quorate.source import is_option
from quorate.support.budget import Cause, Stopwatch
from quorate.support.version import __version__
from quorate.support.waiting import REPORT_SECONDS, on_wait
from quorate.tla.direct.checkpoints import LEAST_ROOM, MOST_ROOM, Checkpoints, Files
from quorate.tla.direct.flat import FlatModel
from quorate.tla.direct.image import SOURCE
from quorate.tla.direct.runtime import Remark, Row, Runtime
from quorate.tla.direct.safety import Searched, searched
from quorate.tla.direct.system import System
from quorate.tla.errors import BegunWithTextOrder
from quorate.tla.pluscal.origins import span_in_code

BRIEF_STATES = 100_000  # in memory, before a cluster takes over
SECONDS_WORTH_SAVING = 30  # the first checkpoint takes several seconds
_REMARK_BITS = 8
_CHANGED = "a module, the configuration or an option that changes the search is not the same"
_TLC_ORDER = "order of TLC"

_T = TypeVar("_T")


class DiskSearch:
    """The runtime has the model loaded, and `load` loads it again. `stops` has an entry for each finding, and `goals`
    names them."""

    def __init__(
        self,
        system: System,
        runtime: Runtime,
        load: Callable[[], None],
        stops: Sequence[Stop],
        goals: Sequence[str],
        storage: Storage,
    ) -> None:
        self._system, self._runtime, self._stops, self._goals, self._storage = system, runtime, stops, goals, storage
        self._load = load
        texts = (f"{n.code.name} {n.span and span_in_code(n.span).text}" for n in runtime.nodes)
        self._node_keys = [zlib.crc32(each.encode()) << _REMARK_BITS for each in texts]
        self._has_text_order = system.model.order.other_ranks is None
        self._clock = Stopwatch()

    def result(
        self, options: Options, progress: OnProgress, conclude: Callable[[Searched], _T]
    ) -> tuple[_T, Sequence[str]]:
        """What `conclude` makes of the search, and notes. Raises SpecError, Suspended and BegunWithTextOrder."""

        def attempt(shards: Shards, resumed: Manifest | None) -> tuple[_T, Sequence[str]]:
            if resumed is None:
                return self._in_memory(shards, options, progress, conclude)
            notes = [f"resumed from a checkpoint with {total_rows(resumed.files):,} states"]
            found, own = self._on_disk(
                shards, self._resumed(shards, resumed, options.depth), options, progress, conclude
            )
            return found, (*notes, *own)

        with disk_errors():
            (found, own), notes = run_on_shards(self._storage, options, attempt)
        return found, (*notes, *own)

    def _in_memory(
        self, shards: Shards, options: Options, progress: OnProgress, conclude: Callable[[Searched], _T]
    ) -> tuple[_T, Sequence[str]]:
        runtime, storage = self._runtime, self._storage
        files = Files(shards, partial(self._begun, shards), self._remarks)
        checkpoints = Checkpoints(files, runtime, self._stops, storage.interval, options.budget.memory_left)
        limited = options if storage.cluster is None else replace(options, states=BRIEF_STATES)
        with searched(runtime, self._stops, limited, progress, on_start=checkpoints.observe) as (search, end):
            end = self._saved(checkpoints, end, is_brief=limited is not options)
            if end is not End.MEMORY:
                saved = [f"a checkpoint is in `{storage.directory}`; only `--resume` needs it"]
                return conclude(Searched.in_memory(runtime, search, end)), saved * bool(checkpoints.saved)
        runtime.reopen()
        self._load()
        if (state := checkpoints.saved) is None:
            return self._on_disk(shards, self._begun(shards, LEAST_ROOM), options, progress, conclude)
        shards.load(self._model(state.room), state.parts)  # it can now use the memory
        return self._on_disk(shards, state, options, progress, conclude)

    def _saved(self, checkpoints: Checkpoints, end: End, *, is_brief: bool) -> End:
        """Writes the checkpoint that a search in memory needs at its end. With `End.MEMORY`, it continues on disk."""
        end, stops, wait = End.MEMORY if is_brief and end is End.STATES else end, list[Cause](), on_wait.get()
        try:
            checkpoints.check()
            is_cut = end in (End.MEMORY, End.TIME, End.INTERRUPTED)
            may_go_on = end is End.DEPTH or (end is End.COMPLETE and self._system.liveness)
            if is_cut or (may_go_on and self._clock.seconds >= SECONDS_WORTH_SAVING):
                run_in_thread(checkpoints.save, partial(wait, "writing a checkpoint"), REPORT_SECONDS, stops.append)
            if not is_cut:
                checkpoints.finish()
        except SearchSuspended as reason:
            if end not in (End.COMPLETE, End.FOUND, End.DEPTH):
                return reason.end
        return next((End(each) for each in stops if each != "memory"), end)

    def _on_disk(
        self,
        shards: Shards,
        state: Manifest,
        options: Options,
        progress: OnProgress,
        conclude: Callable[[Searched], _T],
    ) -> tuple[_T, Sequence[str]]:
        order = "the search keeps the order of values that it began with, which can differ from TLC's"
        while True:
            search = LevelSearch(shards, state, settings_from_options(options, self._stops), self._storage.interval)
            watch = DiskMonitor(search, options.budget, progress, self._clock, is_resumed=bool(state.files))
            try:
                end = watch.run_monitored(search.run)
            except ListsTooShort:
                state = self._begun(shards, 2 * state.room)
            else:
                notes = [*[order] * self._has_text_order, watch.location_note(self._storage)]
                return conclude(self._searched(shards, search.state, end)), notes

    # --- checkpoints --------------------------------------------------------------------------------

    def _begun(self, shards: Shards, room: int) -> Manifest:
        if room > MOST_ROOM:
            raise DiskError("Q0714", f"`--disk`: a state has more than {MOST_ROOM:,} bytes", "remove `--disk`")
        empty = Manifest(self._identity(), room, len(shards.members))
        shards.load(self._model(empty.room), empty.parts)
        shards.start(empty)
        return empty

    def _resumed(self, shards: Shards, stored: Manifest, depth: int | None) -> Manifest:
        was, now, directory = stored.identity, self._identity(), self._storage.directory
        if (was.program, was.instance) != (now.program, now.instance):
            raise resume_error(directory, _CHANGED)
        if _TLC_ORDER in now.options and _TLC_ORDER not in was.options:
            raise BegunWithTextOrder
        remarks = (stored.totals + stored.level.totals).remarks
        if was.layout != now.layout or {each >> _REMARK_BITS << _REMARK_BITS for each in remarks} - {*self._node_keys}:
            if (was.engine, was.version) == (now.engine, now.version):
                raise resume_error(directory, _CHANGED)
            reason = f"Quorate {was.version} packed its states in another way"
            raise resume_error(directory, reason, "use the Quorate that started it")
        if depth is not None and depth < stored.depth:
            raise resume_error(directory, f"it is already deeper than `--depth {depth}`")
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
        return FlatModel(include_line(SOURCE), *parts, runtime.has_view, room)

    def _remarks(self) -> tuple[int, ...]:
        return tuple(sorted({self._node_keys[number] + found for number, found in self._runtime.evaluator.remarks()}))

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
