"""Finite scopes with the integers of a solver's model, such as `3 * N` or -1, which the usual scopes lack.

The model only proposes integers. The interpreter still has to confirm a counterexample in such a scope.
"""

from collections.abc import Iterator, Sequence
from contextlib import closing

from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import Uninterpreted
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.solver.budget import hang_timeout_seconds, seconds_to_steps
from quorate.prove.solver.finite_scope import add_integers_to_scope, uniform_scope
from quorate.prove.solver.grounding import FiniteScope
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.smtlib import ScriptWriter
from quorate.prove.solver.strategies import ENCODINGS

_SECONDS_PER_MODEL = 0.1  # of work for each model
_MAGNITUDES = (4, 32, 256, 4096, 100_000)  # the interpreter may have to list a range up to such a number


def scopes_from_model(plan: ProofPlan, facts: Sequence[Assumption], goal: t.Term) -> Iterator[FiniteScope]:
    """The usual scopes with the integers of a model in which the goal is false, if they lack some of them."""
    integers = _model_integers(plan, facts, goal)
    for usual in (uniform_scope(plan, 2), uniform_scope(plan, 3)):
        if (extended := add_integers_to_scope(usual, integers)) != usual:
            yield extended


def _model_integers(plan: ProofPlan, facts: Sequence[Assumption], goal: t.Term) -> Sequence[int]:
    """The integers of a model with small values. Without bounds, the solver gives arbitrary ones to most symbols."""
    parts = (x for formula in (goal, *(fact.formula for fact in facts)) for x in t.subterms(formula))
    numbers = dict.fromkeys(x for x in parts if x.sort == t.INT and isinstance(x.name, Uninterpreted))
    encoding, limit = ENCODINGS["plain"], seconds_to_steps(_SECONDS_PER_MODEL)
    writer = ScriptWriter(plan.vocabulary, encoding.style)
    with closing(SolverProcess()) as child:
        for most in _MAGNITUDES if numbers else ():
            small = Assumption("small integers", t.and_(*(_magnitude_bound(x, most) for x in numbers)))
            request = encoding.make_request(writer.write_script((*facts, small), goal), limit, fresh=True)
            request["integers"] = True
            answer = child.ask(request, hang_timeout_seconds(limit))
            if small.name not in answer.get("used", ()):
                return [n for n in answer.get("integers", ()) if abs(n) <= most]
    return ()


def _magnitude_bound(number: t.Term, most: int) -> t.Term:
    """The formula that limits the magnitude of a term, for all values of its variables."""
    variables = dict.fromkeys(x for x in t.subterms(number) if x.op == "var" and x.name in number.free)
    return t.forall(tuple(variables), t.and_(t.le(t.integer(-most), number), t.le(number, t.integer(most))))
