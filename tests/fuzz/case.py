"""One spec under comparison, with the results that several checks share."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import islice
from pathlib import Path
from tempfile import TemporaryDirectory

from quorate.explore.check import check
from quorate.explore.problem import Options
from quorate.explore.reference import up_to
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.interpret.overrides import with_overrides
from quorate.language import ir
from quorate.language.load import load_source
from quorate.language.syntax.parser import read_source
from quorate.prove.prove import ProofProgress, prove
from quorate.prove.solver.budget import Budget
from quorate.prove.solver.discharge import ProofOptions
from quorate.source import Source, SpecError
from quorate.verdict import PropertyResult, Verdict

from tests.fuzz.solvers import without_cross_check

STATES = 200
"""How many states of each instance are explored."""

INITIAL = 20_000
"""How many initial states an instance may have."""

PROVING = ProofOptions(0.1, explore=0.0, jobs=1, cache=False, budget=Budget(shrink=0.0, explore=0.05))

CLAIMS = ("invariant", "lemma", "step")


@dataclass(frozen=True)
class Finding:
    """Two results that contradict each other: the check that found them, their kind, and a description."""

    check: str
    what: str
    said: str


ALL_FINDINGS = Options(stop_at_first=False)


def check_few(spec: ir.Spec, decl: ir.InstanceDecl) -> Verdict:
    """The verdict of the interpreter about the first states."""
    return check(spec, decl, ALL_FINDINGS, engine=up_to(STATES))


@dataclass(frozen=True)
class Explored:
    """An instance of some size, and the verdict of the interpreter."""

    decl: ir.InstanceDecl
    changed: str
    verdict: Verdict

    @property
    def false(self) -> set[str]:
        """The properties that are violated."""
        return {p.name for p in self.verdict.violations if p.kind in (*CLAIMS, "liveness")}

    @property
    def faults(self) -> list[PropertyResult]:
        """Undefined operations, and values outside their range."""
        return [p for p in self.verdict.violations if p.kind in ("undefined", "range")]

    @property
    def complete(self) -> bool:
        """Whether all states were explored."""
        return not self.verdict.cut and not self.faults


@dataclass(frozen=True)
class Proof:
    """The verdict of the prover, and the SMT-LIB text of the obligations that a solver proved."""

    verdict: Verdict
    text: str


class Case:
    """A spec and its instance, in several sizes."""

    def __init__(self, text: str) -> None:
        self.text = re.sub(r"^#.*\n", "", text, flags=re.MULTILINE)
        self.spec = load_source(Source("random.spec", text), read=_abstract).spec
        (self.decl,) = self.spec.instances
        self.proved: set[str] = set()

    @cached_property
    def worlds(self) -> int:
        """The number of interpretations of the constants in the instance as written."""
        return len(instantiate(self.spec, self.decl).worlds)

    @property
    def has_proofs(self) -> bool:
        """Whether the spec has something to prove: a liveness property needs a ranking."""
        return not self.spec.liveness or bool(re.search(r"^ +decreases ", self.text, re.MULTILINE))

    @property
    def depth(self) -> int | None:
        """The depth to which the instance as written was explored, or None if it was explored completely."""
        found = self.written.verdict
        return found.census.depth if found.cut else None

    @cached_property
    def written(self) -> Explored:
        """The instance as written."""
        return Explored(self.decl, "", check_few(self.spec, self.decl))

    @cached_property
    def proof(self) -> Proof:
        with TemporaryDirectory() as directory:
            found = prove(self.spec, replace(PROVING, smt2=Path(directory)))
            return Proof(
                found, "".join(path.read_text(encoding="utf-8") for path in sorted(Path(directory).rglob("*.smt2")))
            )

    def prove(self, progress: Callable[[ProofProgress], None] = lambda _: None, **options) -> Verdict:
        """The verdict of another proof, which the interpreter does not test."""
        with without_cross_check():
            return prove(self.spec, replace(PROVING, **options), progress)

    @cached_property
    def sizes(self) -> tuple[Explored, ...]:
        """The instance as written, and with one to four nodes if these sizes are possible.

        Empty if it has very many initial states, because a limit on the depth would not keep its searches small.
        """
        initial = Interpreter(instantiate(self.spec, self.decl)).initial()
        return () if any(islice(initial, INITIAL, None)) else (self.written, *self._other_sizes())

    def _other_sizes(self) -> Iterator[Explored]:
        written = {name: str(size) for name, size in self.decl.sizes}
        others = [name for name in written if name != "Node"]
        for n in (1, 2, 3, 4):
            change = {"Node": str(n), **{other: str(1 + (n + i) % 3) for i, other in enumerate(others)}}
            if change != written:
                try:
                    decl = with_overrides(self.spec, self.decl, change)
                    changed = " ".join(f"--set {name}={size}" for name, size in change.items())
                    yield Explored(decl, changed, check_few(self.spec, decl))
                except SpecError:
                    continue  # quorums or constants do not fit the sizes


def _abstract(name: str) -> Source:
    """The spec that a case refines: one of `abstract/`, or else a file in the working directory."""
    known = Path(__file__).parent / "abstract" / name
    return Source(name, read_source(known if known.exists() else name).text)


def items(text: str) -> list[str]:
    """The declarations of a spec, each with its indented lines."""
    return re.findall(r"^\S.*\n(?:[ \t]+.*\n)*", text, re.MULTILINE)
