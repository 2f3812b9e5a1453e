"""Helpers for tests of proofs: specs from text, specs without some lemma, and verdicts."""

import re
from collections.abc import Iterator
from contextlib import closing
from functools import cache, partial
from pathlib import Path

from quorate.language.ir import Spec
from quorate.language.load import load_source
from quorate.prove.logic import terms as t
from quorate.prove.options import ProofOptions
from quorate.prove.planning.known_start import needs_declared_network
from quorate.prove.planning.obligations import Obligation, ProofPlan, plan_obligations
from quorate.prove.prove import ProofProgress, prove, spec_for_every_size
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import Discharger
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteModel, uniform_scope
from quorate.source import Source
from quorate.verdict import InductionFailure, Status, Verdict

SPECS = Path(__file__).parent.parent.parent / "specs"


def spec(text: str, name: str = str(SPECS / "test.spec")) -> Spec:
    return load_source(Source(name, text)).spec


def verdict(text: str, **options: object) -> Verdict:
    """The verdict without cache and exploration. It uses one process, since tests already run in parallel."""
    chosen = {"timeout": 10.0, "explore": 0.0, "cache": False, "jobs": 1, **options}
    return prove(spec(text), ProofOptions(**chosen))  # type: ignore[arg-type]


def until_refuted(text: str, most_facts: int, **options: object) -> Verdict:
    """Like `verdict`, but stops at a counterexample to induction with at most `most_facts` relevant facts."""
    chosen = {"timeout": 10.0, "explore": 0.0, "cache": False, "jobs": 1, **options}

    def stop(progress: ProofProgress) -> None:
        failure = None if progress.latest is None else progress.latest.failure
        if failure is not None and len(failure.relevant) <= most_facts:
            raise KeyboardInterrupt

    return prove(spec(text), ProofOptions(**chosen), stop)  # type: ignore[arg-type]


def refutations(of: ProofPlan, among: list[Obligation], options: ProofOptions) -> Iterator[InductionFailure]:
    """The prover's counterexamples. To save the proofs of the others, it only gets obligations that fail finitely."""
    for size in (2, 3, 4):  # a Byzantine node needs three others
        left = iter(among)
        while True:
            with closing(Discharger(of, options, HintCache(None))) as discharger:
                with closing(FiniteCheck(uniform_scope(of, size), options.timeout)) as larger:
                    doubtful = next(filter(partial(_fails, discharger.checks.get(size, larger)), left), None)
                if doubtful is None:
                    break
                (result,) = discharger.run([doubtful])
            if result.status == "refuted":
                assert result.failure is not None
                yield result.failure


def _fails(check: FiniteCheck, o: Obligation) -> bool:
    return isinstance(check.decide((*o.givens, *o.hypotheses), o.goal, smallest=False, model=False), FiniteModel)


def without_lemma(text: str, name: str) -> str:
    """The spec without a lemma, which is also removed from lists of premises."""
    text = re.sub(rf"^(?:lemma|proof) {name}\n(?:[ \t]+.*\n|\n)*", "", text, flags=re.MULTILINE)
    text = re.sub(rf"^(    from [^\n]*(?:\n        [^\n]+)*?)\b{name}\b,\s+", r"\1", text, flags=re.MULTILINE)
    return re.sub(rf"^(    from [^\n]*(?:\n        [^\n]+)*?),\s+{name}\b", r"\1", text, flags=re.MULTILINE)


def failed(found: Verdict) -> list[str]:
    return [o.name for o in found.obligations if o.status is not Status.HOLDS]


def plan_safety(source: Source) -> ProofPlan:
    """The obligations of safety on the set of sent messages, unless the spec reads those in transit."""
    spec = load_source(source, "set").spec
    return plan_obligations(spec_for_every_size(load_source(source).spec)[0] if needs_declared_network(spec) else spec)


def changed(of: ProofPlan, base: Path) -> list[Obligation]:
    """The solver obligations that the spec `base` does not have. The proof of `base` covers the others."""
    known = _statements_of(base)
    return [o for o, statement in _statements(of) if statement not in known]


@cache
def _statements_of(base: Path) -> frozenset[tuple[int, ...]]:
    return frozenset(
        statement for _, statement in _statements(plan_safety(Source(str(base), base.read_text(encoding="ascii"))))
    )


def _statements(of: ProofPlan) -> Iterator[tuple[Obligation, tuple[int, ...]]]:
    """The obligations with their formulas as numbers, which are the same for equal formulas of different specs."""
    seen: dict[int, int] = {}  # by identity, since most formulas occur in hundreds of obligations

    def number(formula: t.Term) -> int:
        if id(formula) not in seen:
            seen[id(formula)] = _numbers.setdefault(t.renumber_bound_variables(formula), len(_numbers))
        return seen[id(formula)]

    for o in of.obligations:
        if not o.decided:
            yield o, (*(number(f.formula) for f in (*o.givens, *o.hypotheses)), number(o.goal))


_numbers: dict[t.Term, int] = {}
"""The number of each formula. Formulas that differ only in the names of bound variables have the same one."""
