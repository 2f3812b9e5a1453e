"""One spec under comparison, with the results that several checks share."""

import re
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass, replace
from functools import cache, cached_property
from itertools import islice
from pathlib import Path
from tempfile import TemporaryDirectory

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.interpret.overrides import with_overrides
from quorate.language import ir
from quorate.language.load import load_source
from quorate.language.passes.fair_loss import needs_losses
from quorate.language.syntax.parser import read_source
from quorate.prove.options import Audit, ProofOptions
from quorate.prove.prove import ProofProgress, prove
from quorate.prove.solver.budget import Budget
from quorate.search.check import check
from quorate.search.interpreted.reference import interpreter_up_to
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.source import Source, SpecError
from quorate.verdict import PropertyResult, Status, Verdict

from tests import pages
from tests.fuzz.accounts import Decided, Engine, Entry, Excused, Skipped
from tests.fuzz.features import Claim, Feature, of_claims, of_model
from tests.fuzz.solvers import without_cross_check

STATES = 200
"""How many states of each instance are explored."""

MANY_STATES = 1_500
"""How many states are explored if a result needs all of them."""

INITIAL = 20_000
"""How many initial states an instance may have."""

PROVING = ProofOptions(0.1, explore=0.0, jobs=1, cache=False, budget=Budget(shrink=0.0, explore=0.05))

CLAIMS = ("invariant", "lemma", "step")

UNDEFINED = "an operation is undefined"
INCOMPLETE = "the interpreter did not see all states"
NO_RANKING = "no liveness property has a ranking"


@dataclass(frozen=True)
class Finding:
    """Two results that contradict each other: the check that found them, their kind, and a description."""

    check: str
    what: str
    said: str


ALL_FINDINGS = Options(stop_at_first=False)


def check_few(spec: ir.Spec, decl: ir.InstanceDecl) -> Verdict:
    """The verdict of the interpreter about the first states."""
    return check(spec, decl, ALL_FINDINGS, engine=interpreter_up_to(STATES))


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
    """A spec and its instance, in several sizes. Checks put into `entries` what they compare, and what they do not."""

    def __init__(self, text: str, entries: list[Entry] | None = None) -> None:
        self.text = re.sub(r"^#.*\n", "", text, flags=re.MULTILINE)
        self.spec = load_source(Source("random.spec", text), read=_abstract).spec
        (self.decl,) = self.spec.instances
        self.proved: set[str] = set()
        self.entries = [] if entries is None else entries

    def variant(self, text: str) -> Case:
        """Another spec, whose entries count for this one."""
        return Case(text, self.entries)

    def skip(self, reason: str) -> None:
        """Enter that a comparison, or a part of it, does not take place."""
        self.entries.append(Skipped(reason))

    def beyond(self, error: SpecError | TimeoutError) -> None:
        """Enter that an engine refuses the spec, or that a solver has reached its limit of work."""
        self.skip(error.diagnostics[0].message if isinstance(error, SpecError) else "a solver gives no answer")

    def excuse(self, reason: str) -> None:
        """Enter that two results differ in a way that is allowed."""
        self.entries.append(Excused(reason))

    def decided(self, engine: Engine, verdict: Verdict) -> None:
        """Enter that the results in a verdict were compared with the interpreter. Undecided ones do not count."""
        claims = [p for p in verdict.properties if p.status is not Status.UNKNOWN]
        self.compared(engine, claims, {Feature.SYMMETRY} if verdict.census.symmetry else set())

    def answered(self, engine: Engine, question: Problem, symmetry: Collection[str] = ()) -> None:
        """Enter that the answer of a search was compared with the interpreter."""
        used = {Feature.DEADLOCK: question.deadlock, Feature.SYMMETRY: symmetry}
        self.compared(
            engine,
            [goal for goal in question.goals if goal.kind != "probe"],
            {feature for feature, has in used.items() if has},
        )

    def compared(self, engine: Engine, claims: Collection[Claim], used: Collection[Feature] = ()) -> None:
        """Enter that the results for these claims were compared with the interpreter, which has no symmetry."""
        if not claims and Feature.DEADLOCK not in used:
            return self.skip(f"no result of the engine `{engine}`")
        features = frozenset({*self.features, *of_claims(self.spec, claims), *used})
        self.entries += [Decided(engine, features), Decided(Engine.INTERPRETER, features - {Feature.SYMMETRY})]
        return None

    def proved_by(self, verdict: Verdict) -> None:
        """Enter that a proof was compared with instances. Their bounds do not count: most proofs do not use them."""
        claims = [p for p in verdict.properties if p.status is not Status.UNKNOWN]
        for refused in (o for o in verdict.obligations if o.kind == "refused"):
            self.skip(refused.message.partition("; ")[0])
        failed = {o.property for o in verdict.obligations if o.status is not Status.HOLDS}
        for p in (p for p in verdict.properties if p.status is Status.UNKNOWN):
            plain = p.kind != "liveness" or p.name in failed
            self.skip("a property is neither proved nor refuted" if plain else p.message.partition("; ")[0])
        if any(p.kind == "liveness" for p in claims) and not any(each.complete for each in self.sizes):
            self.skip(f"liveness is not compared: {INCOMPLETE}")
            claims = [p for p in claims if p.kind != "liveness"]
        if not claims:
            return self.skip("nothing is proved or refuted")
        bounds = {Feature.CONSTRAINT, Feature.STEP_CONSTRAINT, Feature.LIMIT}
        features = {*self.features, *of_claims(self.spec, claims)} - bounds
        return self.entries.append(Decided(Engine.PROVER, frozenset(features)))

    @cached_property
    def features(self) -> set[Feature]:
        return of_model(self.spec, self.decl, self.written.verdict.census)

    @cached_property
    def worlds(self) -> int:
        """The number of interpretations of the constants in the instance as written."""
        return len(instantiate(self.spec, self.decl).valuations)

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
    def whole(self) -> Verdict | None:
        """The verdict for all states of the instance, or None if they are many or an operation is undefined."""
        explored = self.written
        if explored.verdict.cut and not explored.faults:
            explored = replace(
                explored, verdict=check(self.spec, self.decl, ALL_FINDINGS, engine=interpreter_up_to(MANY_STATES))
            )
        return explored.verdict if explored.complete else None

    @cached_property
    def proof(self) -> Proof:
        with TemporaryDirectory() as directory:
            found = prove(self.spec, replace(PROVING, audit=Audit(Path(directory))))
            return Proof(
                found, "".join(path.read_text(encoding="utf-8") for path in sorted(Path(directory).rglob("*.smt2")))
            )

    def prove(self, progress: Callable[[ProofProgress], None] = lambda _: None, **options) -> Verdict:
        """The verdict of another proof, which the interpreter does not test."""
        with without_cross_check():
            return prove(self.spec, replace(PROVING, **options), progress)

    @cached_property
    def is_small(self) -> bool:
        """Whether it has so few initial states that a limit on the depth keeps its searches small."""
        return not any(islice(Interpreter(instantiate(self.spec, self.decl)).initial(), INITIAL, None))

    @cached_property
    def sizes(self) -> tuple[Explored, ...]:
        """The instance as written, and with one to four nodes if these sizes are possible. Empty unless it is small."""
        return (self.written, *self._other_sizes()) if self.is_small else ()

    @property
    def explored(self) -> tuple[Explored, ...]:
        """The instance as written, and the other sizes if a check has needed them."""
        return vars(self).get("sizes", (self.written,))

    def _other_sizes(self) -> Iterator[Explored]:
        written = {name: str(size) for name, size in self.decl.sizes}
        nodes = "Node" if "Node" in written else next(iter(written), "Node")
        others = [name for name in written if name != nodes]
        copied = needs_losses(self.spec) and any(decl.receiver is None for decl in self.spec.messages)
        for n in (1, 2) if copied else (1, 2, 3, 4):  # fair runs have a state for each set of lost copies
            change = {nodes: str(n), **{other: str(1 + (n + i) % 3) for i, other in enumerate(others)}}
            if change != written:
                try:
                    decl = with_overrides(self.spec, self.decl, change)
                    changed = " ".join(f"--set {name}={size}" for name, size in change.items())
                    yield Explored(decl, changed, check_few(self.spec, decl))
                except SpecError:
                    continue  # quorums or constants do not fit the sizes


_source = cache(Source)
"""One source for each text, because positions in different sources are never equal."""


def _abstract(name: str) -> Source:
    """The spec that a case refines: one of `abstract/` or the working directory, or else of the gallery or manual."""
    files = (path for path in (Path(__file__).parent / "abstract" / name, Path(name)) if path.exists())
    return _source(name, (next(map(read_source, files), None) or pages.read(name)).text)


def items(text: str) -> list[str]:
    """The declarations of a spec, each with its indented lines."""
    return re.findall(r"^\S.*\n(?:[ \t]+.*\n)*", text, re.MULTILINE)
