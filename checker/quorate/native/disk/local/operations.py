"""Python interface of disk.c, with ctypes. Several threads can use it at once."""

import ctypes
import os
import struct
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from quorate.native.build import build
from quorate.native.disk.checkpoint import FindingRecord, RowRange, StateFile, StepTotals
from quorate.native.disk.errors import ListsTooShort, SearchSuspended, damage_error
from quorate.native.disk.local.directory import SearchDirectory, file_names
from quorate.native.kernels import runtime_job
from quorate.native.library import SAMPLES, LevelSample, Library, Search, read_samples
from quorate.search.answer import End

RUNTIME = Path(__file__).parent.parent / "runtime" / "disk.c"
_DAMAGED, _CANCELLED, _OVER_QUOTA, _LISTS_TOO_SHORT = -1, -2, -3, -4


class ShardControl(ctypes.Structure):
    """`Control` in files.h."""

    _fields_ = (
        ("space", ctypes.c_int64),
        ("expanded", ctypes.c_uint64),
        ("stop", ctypes.c_uint32),
        ("directory", ctypes.c_int32),
    )


class _Job(ctypes.Structure):
    _fields_ = (
        ("kernel", ctypes.c_void_p),
        ("control", ctypes.POINTER(ShardControl)),
        ("culprit", ctypes.c_uint64),
        ("failure", ctypes.c_int32),
    )


class _File(ctypes.Structure):
    _fields_ = (("name", ctypes.c_uint64), ("rows", ctypes.c_uint64))


@dataclass(frozen=True, order=True)
class StoredState:
    """A row of a file. States are in the order of `compare_states` in model.h."""

    words: tuple[int, ...]
    link: int
    depth: int


def pack_words(words: Sequence[int]) -> bytes:
    return struct.pack(f"<{len(words)}Q", *words)


@cache
def _disk_library() -> ctypes.CDLL:
    return build(runtime_job(RUNTIME))


def _files(*files: StateFile) -> ctypes.Array[_File]:
    return (_File * len(files))(*(_File(file.name, file.rows) for file in files))


def _new_files(count: int) -> ctypes.Array[_File]:
    """Names are random, so that the files of other machines and of lost work never have the same names."""
    return (_File * count)(*(_File(int.from_bytes(os.urandom(8)), 0) for _ in range(count)))


class DiskOperations:
    """The operations on the files of one directory, for one compiled program. Raises BuildError."""

    def __init__(self, library: Library, directory: SearchDirectory, control: ShardControl) -> None:
        self.library, self._directory, self._control = library, directory, control
        self._c = _disk_library()
        self._words: int = (library.shape.state_bytes + 7) // 8
        self._view_at = self._call("view_at")

    # --- searches in memory ---

    def totals(self, search: Search, expanded: int, level: int | None = None) -> StepTotals:
        """The totals of a search between two levels, or of a table for the successors of a `level`."""
        taken, _, bounds = search.action_counts()
        return StepTotals(expanded, tuple(taken), tuple(bounds), tuple(self._finding_records(search, level)))

    def dismantle(self, search: Search, depth: int) -> None:
        """Prepare the levels up to a depth for `write_level`. Nothing else can be read from the search afterwards."""
        self._call("dismantle", search.handle, depth)

    def write_level(self, search: Search, depth: int) -> StateFile:
        made = _new_files(1)
        self._call("write_level", search.handle, depth, made)
        return self._describe_file(made[0], 0, (depth, depth))

    # --- tables: new searches with one thread ---

    def begin(self, table: Search) -> None:
        """Add the initial states."""
        self._call("begin", table.handle)

    def adopt(self, table: Search, states: bytes) -> None:
        """Add packed states whose parents are not known."""
        self._call("adopt", table.handle, states, len(states) // self.library.shape.state_bytes)

    def expand(self, table: Search, rows: RowRange, found: Iterable[int], seconds: float) -> int:
        """Add successors until the table is full or the time is over. Returns the first row that is not expanded."""
        for finding in found:
            self._call("ignore", table.handle, finding)
        milliseconds = int(1000 * seconds) + 1  # with 0, each state would get a file of its own
        return self._call("expand", table.handle, _files(rows.file), rows.start, rows.end, milliseconds)

    def spill(self, table: Search, depth: int, parts: int) -> tuple[StateFile, ...]:
        made = _new_files(parts)
        self._call("spill", table.handle, depth, made, parts)
        return tuple(self._describe_file(file, part, (depth, depth)) for part, file in enumerate(made) if file.rows)

    def leads_to(self, table: Search, before: StoredState, after: StoredState) -> bool:
        states = (self._state_buffer(pack_words(each.words)) for each in (before, after))
        return bool(self._call("leads_to", table.handle, *states))

    def find_parent(self, table: Search, rows: RowRange, state: StoredState) -> tuple[int, StoredState | None]:
        """Looks for a parent of a state. Returns the position that it has reached, and the parent there or None."""
        at, after = ctypes.c_uint64(rows.start), self._state_buffer(pack_words(state.words))
        hit = self._call(
            "find_parent", table.handle, _files(rows.file), ctypes.byref(at), rows.end, state.depth - 1, after
        )
        return at.value, self._read_row(rows.file, at.value) if hit else None

    def is_adopted(self, state: StoredState) -> bool:
        """Whether a state was adopted, so that its link matches no parent."""
        return bool(self._call("lacks_parent", state.link))

    # --- files ---

    def merge(
        self, files: Sequence[StateFile], old: Sequence[StateFile], low: str, high: str | None
    ) -> tuple[tuple[StateFile, ...], tuple[int, ...]]:
        """A file with the states from `low` to before `high` that are not `old`, if there are any, and their number for
        each action. The last number is that of all their twins."""
        made, discovered = _new_files(1), (ctypes.c_uint64 * (self.library.shape.actions + 1))()
        depths = (min(file.depths[0] for file in files), max(file.depths[-1] for file in files))
        new, seen = ([f for f in some if f.last >= low and (high is None or f.first < high)] for some in (files, old))
        ends = (None if end is None else self._state_buffer(bytes.fromhex(end)) for end in (low, high))
        self._call("merge", _files(*new), len(new), _files(*seen), len(seen), *ends, made, discovered)
        return tuple(self._describe_file(file, files[0].part, depths) for file in made if file.rows), tuple(discovered)

    def claim_space(self, size: int) -> None:
        """Count bytes that Python writes. Raises SearchSuspended if they exceed the limit."""
        self._call("claim", size)

    def verify(self, file: StateFile) -> None:
        """Raises DamagedFile unless all checksums are right."""
        self._call("verify", _files(file))

    def state_at(self, file: StateFile | _File, position: int) -> str:
        """In a search with a view, the words before it are zero. So the texts have the order of the files."""
        return pack_words((*[0] * self._view_at, *self._read_row(file, position).words[self._view_at :])).hex()

    def link(self, file: StateFile, words: Sequence[int]) -> int:
        """The link of a state, or 0 if the file does not have it."""
        return self._call("link", _files(file), self._state_buffer(pack_words(words)))

    def samples(self, file: StateFile, end: int) -> list[LevelSample]:
        """The states of a file with the least hash in each level before `end`, as in `Search.samples`."""
        table = (ctypes.c_uint64 * (SAMPLES * (2 + self._words)))()
        self._call("samples", _files(file), end, table)
        return read_samples(ctypes.addressof(table), self.library.shape.state_bytes)

    def states_matching_link(self, file: StateFile, link: int) -> Iterator[StoredState]:
        """The states whose hashes match a link."""
        at = -1
        while (at := self._call("next_parent", _files(file), at + 1, link)) < file.rows:
            yield self._read_row(file, at)

    def _read_row(self, file: StateFile | _File, position: int) -> StoredState:
        row = (ctypes.c_uint64 * (self._words + 2))()
        self._call("row", ctypes.byref(_File(file.name, file.rows)), position, row)
        depth, link = divmod(row[self._words], 1 << 32)
        return StoredState(tuple(row[: self._words]), link, depth)

    def _describe_file(self, file: _File, part: int, depths: tuple[int, int]) -> StateFile:
        return StateFile(file.name, file.rows, part, depths, self.state_at(file, 0), self.state_at(file, file.rows - 1))

    def _state_buffer(self, content: bytes) -> ctypes.Array[ctypes.c_uint64]:
        return (ctypes.c_uint64 * self._words)(*memoryview(content).cast("Q"))

    def _finding_records(self, search: Search, level: int | None) -> Iterator[FindingRecord]:
        record = struct.Struct(f"<6I{2 * self._words}Q")
        records = ctypes.create_string_buffer(record.size * self.library.shape.findings)
        self._call("records", search.handle, level is None, records)
        for finding, (found, depth, action, where, is_step, _, *words) in enumerate(record.iter_unpack(records.raw)):
            if found:
                state, after = tuple(words[: self._words]), tuple(words[self._words :] if is_step else ())
                yield FindingRecord(
                    finding, depth if level is None else level + where, bool(is_step), state, action, after
                )

    def _call(self, name: str, *arguments: object) -> int:
        job, function = _Job(self.library.code, ctypes.pointer(self._control)), getattr(self._c, f"disk_{name}")
        function.restype = ctypes.c_uint64
        result: int = function(ctypes.byref(job), *(ctypes.c_uint64(a) if isinstance(a, int) else a for a in arguments))
        if job.failure:
            raise self._exception(job)
        return result

    def _exception(self, job: _Job) -> Exception:
        own = {
            _DAMAGED: damage_error((self._directory.path / file_names(job.culprit)[0]).with_suffix(".*")),
            _CANCELLED: SearchSuspended(End.INTERRUPTED),
            _OVER_QUOTA: SearchSuspended(End.DISK),
            _LISTS_TOO_SHORT: ListsTooShort(),
        }
        return own.get(job.failure) or self._directory.exception_for(job.failure)
