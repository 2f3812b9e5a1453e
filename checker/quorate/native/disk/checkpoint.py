"""The state of a search on disk as an immutable value, and its text with a checksum.

States are in *files*, which never change. The hashes of states are divided into *parts*, one for each shard with which
the search began. Packed states are written in hexadecimal digits here, which keeps their order.

msgspec is not used, because a compiled dependency would replace only the short `_from_json`.
"""

import hashlib
import json
from collections.abc import Iterable
from dataclasses import dataclass, is_dataclass
from functools import cache
from itertools import zip_longest
from pathlib import Path
from typing import Any, get_args, get_origin, get_type_hints

from quorate.support.frozen import frozen

FORMAT = 1
"""The version of the checkpoint and of the files of states. It covers the rows, their hashes and links, the codes of
values, canonical forms, and the numbers of twins.
Other changes of the compiler or the runtime need no new number."""

MEANING = 5
"""The version of what counts as a finding. Version 1 had no deadlock where a fault was enabled, did not check what a
constraint cuts off, and did not evaluate a message that nothing reads. Version 2 had no deadlock at the
last node of an order, or in rounds when all nodes had failed. Version 3 did not evaluate a property after it was found.
In version 4, fewer crashes kept old connections.

Increase it with a correction of findings that a release could miss, and say in `resuming.needs_recheck` which specs
this affects. All states of such a search are then checked again."""


class OtherFormat(Exception):
    """An intact checkpoint has another `FORMAT`. The argument is the version of Quorate that wrote it."""


@frozen
class StateFile:
    """The sorted states from `first` to `last` of one part. `depths`: the lowest and the highest of their levels."""

    name: int
    rows: int
    part: int
    depths: tuple[int, ...]
    first: str
    last: str


@frozen
class RowRange:
    """The rows of a file from `start` to before `end`."""

    file: StateFile
    start: int
    end: int


@dataclass(frozen=True, order=True)
class FindingRecord:
    """A finding, as `Record` in search.h and in the same order. States are words; `after` is empty without a step."""

    finding: int
    depth: int
    is_step: bool
    state: tuple[int, ...]
    action: int
    after: tuple[int, ...]


def add_counts(a: Iterable[int], b: Iterable[int]) -> tuple[int, ...]:
    return tuple(x + y for x, y in zip_longest(a, b, fillvalue=0))


@frozen
class StepTotals:
    """The result of expanding some states. It does not depend on the order in which totals are added.

    `remarks` are numbers for what the evaluator of a module has noticed, such as a tie.
    """

    expanded: int = 0
    taken: tuple[int, ...] = ()
    bounds: tuple[int, ...] = ()
    sightings: tuple[FindingRecord, ...] = ()
    remarks: tuple[int, ...] = ()

    def __add__(self, other: StepTotals) -> StepTotals:
        least = {each.finding: each for each in sorted(self.sightings + other.sightings, reverse=True)}
        taken, bounds = add_counts(self.taken, other.taken), add_counts(self.bounds, other.bounds)
        remarks = tuple(sorted({*self.remarks, *other.remarks}))
        return StepTotals(self.expanded + other.expanded, taken, bounds, tuple(least.values()), remarks)


@frozen
class OpenLevel:
    """Work on the frontier: the states that are `waiting`, and the successors and totals of the others."""

    waiting: tuple[RowRange, ...] = ()
    spills: tuple[StateFile, ...] = ()
    totals: StepTotals = StepTotals()

    def __add__(self, other: OpenLevel) -> OpenLevel:
        return OpenLevel(self.waiting + other.waiting, self.spills + other.spills, self.totals + other.totals)


NOT_BEGUN = OpenLevel()


@frozen
class SearchIdentity:
    """All that the files of a search depend on, and the `version` of Quorate and the `engine` that wrote them.

    The digests are of the typed spec (`program`), of its text (`source`), of the sizes, constants and goals
    (`instance`), and of the packed states (`layout`). Two digests of programs can be compared only if they have the
    same `form` (`language.canonical.VERSION`). `assumed`: the search was resumed without a proof that its spec was
    unchanged. `meaning`: the `MEANING` with which all expanded states were checked. If the files of a module have one
    state of each orbit, `group` has the permutations: the images of some atoms by their numbers, the identity first.
    If the next row repeats an atom, it and the others are the rows of a group with blocks.
    """

    engine: str
    options: tuple[str, ...]
    program: str
    source: str = ""
    instance: str = ""
    layout: str = ""
    version: str = "0.1.0"
    assumed: bool = False
    meaning: int = 1
    form: int = 0
    group: tuple[tuple[int, ...], ...] = ()


@frozen
class Manifest:
    """A search whose `files` have the levels up to `depth`. The last of them is the frontier, and may be empty.

    `totals` are those of the levels before it. `room`: the capacity of lists, by its name in stored checkpoints.
    `sequence` grows with each checkpoint. `finished`: the search has its verdict. `twins` counts the states for which
    the files have a symmetric one, and includes the `frontier_twins`. `totals.expanded` counts none of them.
    """

    identity: SearchIdentity
    room: int
    parts: int
    sequence: int = 0
    finished: bool = False
    depth: int = -1
    files: tuple[StateFile, ...] = ()
    discovered: tuple[int, ...] = ()
    totals: StepTotals = StepTotals()
    level: OpenLevel = NOT_BEGUN
    format: int = FORMAT
    twins: int = 0
    frontier_twins: int = 0

    @property
    def states(self) -> int:
        return total_rows(self.files) + self.twins

    @property
    def all_files(self) -> tuple[StateFile, ...]:
        return self.files + self.level.spills

    def files_at(self, depth: int) -> list[StateFile]:
        """The files that can have states of a level."""
        return [file for file in self.all_files if file.depths[0] <= depth <= file.depths[-1]]


def total_rows(files: Iterable[StateFile]) -> int:
    return sum(file.rows for file in files)


def digest(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


@cache
def engine_digest() -> str:
    """The digest of the source code of the native engine."""
    paths = sorted(path for path in Path(__file__).parent.parent.rglob("*") if path.suffix in (".py", ".c", ".h"))
    return digest(b"\0".join(path.read_bytes() for path in paths))


def encode(manifest: Manifest) -> bytes:
    """A line with a digest, and a line of JSON."""
    body = json.dumps(manifest, default=vars).encode() + b"\n"
    return digest(body).encode() + b"\n" + body


def decode(content: bytes) -> Manifest | None:
    """The inverse of `encode`. None if the content is damaged. Raises OtherFormat."""
    expected, _, body = content.partition(b"\n")
    if expected != digest(body).encode():
        return None
    try:
        data = json.loads(body)
        if data.get("format", 1) != FORMAT:
            raise OtherFormat(data["identity"]["version"])
        manifest: Manifest = _from_json(Manifest, data)
    except ValueError, TypeError, KeyError, AttributeError, RecursionError:
        return None
    return manifest


_field_types = cache(get_type_hints)


def _from_json(kind: Any, value: Any) -> Any:
    """A value of JSON as a value of this type. Members with a default can be missing."""
    if isinstance(kind, type) and is_dataclass(kind):
        return kind(
            **{name: _from_json(field, value[name]) for name, field in _field_types(kind).items() if name in value}
        )
    if get_origin(kind) is tuple:
        return tuple(_from_json(get_args(kind)[0], item) for item in value)
    if type(value) is not kind:
        raise TypeError(value)
    return value
