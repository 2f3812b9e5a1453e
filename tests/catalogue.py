"""The specs of this repository and their instances, as test parameters.

A process reads each spec only once, and only for a test that needs it. Every worker collects all tests, so parameters
use only the names of instances.
"""

import os
import re
from collections.abc import Iterable, Set
from functools import cache
from itertools import count
from pathlib import Path
from typing import Any

import pytest
from quorate.language.ir import InstanceDecl, Spec
from quorate.language.load import LoadedSpec, load, load_source
from quorate.language.syntax.compose import Reader
from quorate.language.syntax.parser import read_source
from quorate.source import Source

ROOT = Path(__file__).parent.parent
SPECS = sorted((ROOT / "specs").rglob("*.spec"))
BUGS = [path for path in SPECS if path.parent.name == "bugs"]
WRONG = [path for path in SPECS if path.parent.name == "naive" or path.stem.endswith("_bug")]
PROTOCOLS = [path for path in SPECS if path not in BUGS and path not in WRONG]

QUICK = frozenset(
    {
        "election",
        "floodset",
        "gossip_value",
        "lock_epochs",
        "paxos",
        "raft_same_term",
        "ticket_lock",
        "two_phase_commit",
    }
)
"""Small specs that together use most of the language. Long tests run for these by default, and for all specs in CI."""

THOROUGH = bool(os.environ.get("QUORATE_THOROUGH"))
"""Whether tests take all their seeds and cases, which takes too long for each change."""


def seeds(every: range, usual: int) -> range:
    """Return the first seeds, or all of them for a thorough run."""
    return every if THOROUGH else every[:usual]


def sample(number: int, cases: Iterable[Any]) -> list[object]:
    """Return test parameters with only one in `number` of the slow ones, or with all for a thorough run."""
    slow = count()
    return [case for case in cases if THOROUGH or not case.marks or next(slow) % number == 0]


def one_in(number: int, values: Iterable[object]) -> list[object]:
    """Return test parameters of which only one in `number` is tested by default; the others are slow."""
    many = (value if isinstance(value, tuple) else (value,) for value in values)
    return [pytest.param(*value, marks=pytest.mark.slow if i % number else ()) for i, value in enumerate(many)]


def by_spec(paths: Iterable[Path], quick: Set[str] = QUICK) -> list[object]:
    """Return a test parameter for each file, marked `slow` unless it is quick or a mutant of a quick spec."""
    return [pytest.param(path, id=path.stem, marks=() if is_quick(path, quick) else pytest.mark.slow) for path in paths]


def is_quick(path: Path, quick: Set[str] = QUICK) -> bool:
    """Whether a path is a quick spec or one of its mutants, whose names begin with the name of the spec."""
    return path.stem in quick or (path.suffix == ".mutant" and path.stem.startswith(tuple(f"{q}_" for q in quick)))


@cache
def loaded(path: Path) -> LoadedSpec:
    return load(path)


def names(text: str) -> list[str]:
    """Return the names of the instances in the text of a spec, without parsing it."""
    return re.findall(r"^instance (\w+)", text, re.MULTILINE)


@cache
def spec_of(source: Source, read: Reader = read_source) -> Spec:
    return load_source(source, read=read).spec


def instance(spec: Spec, name: str) -> InstanceDecl:
    (decl,) = (decl for decl in spec.instances if decl.name == name)
    return decl
