"""A term that is used several times is computed once, and the limits end an evaluation that has no loop."""

import pytest
from quorate.search.options import Options
from quorate.support.budget import Budget
from quorate.tla.direct.evaluator import acceleration
from quorate.tla.direct.evaluator.acceleration import CompileMode

from tests.tla.importing import direct_verdict_of, result_of, written

pytestmark = [pytest.mark.compiler, pytest.mark.usefixtures("_with_and_without_generated_code")]

_NAMES = [f"v{i}" for i in range(30)]
_SUM, _SUM_WITH_PRIMES = " + ".join(_NAMES), " + ".join(f"{each} + {each}'" for each in _NAMES[:14])
_MODULE = r"""VARIABLES {names}
Half(a) == IF a % 2 = 0 THEN a \div 2 ELSE (a + a) \div 4
Init == {zeros}
Next == ({guard}) /\ v0' = (v0 + 1) % 9 /\ UNCHANGED <<{others}>> /\ ({step})
Inv == ({invariant}) /\ v0 < {bound}
-- INVARIANT Inv"""


@pytest.fixture(
    params=[CompileMode.NEVER, pytest.param(CompileMode.AT_ONCE, marks=pytest.mark.slow)],
    ids=["evaluated", "generated"],
)
def _with_and_without_generated_code(request, monkeypatch):
    monkeypatch.setattr(acceleration, "COMPILE_MODE", request.param)


def chain(first, link, last):
    """`link` defines each name by the two before it, `{a}` and `{b}`."""
    links = (f"h{i} == " + link.format(a=f"h{i - 1}", b=f"h{i - 2}") for i in range(2, 61))
    return f"LET h0 == {first} h1 == {first} {' '.join(links)} IN {last}"


def module(directory, *, guard="TRUE", step="TRUE", invariant="TRUE", bound=9):
    zeros = r" /\ ".join(f"{each} = 0" for each in _NAMES)
    lists = {"names": ", ".join(_NAMES), "others": ", ".join(_NAMES[1:]), "zeros": zeros}
    return written(directory, _MODULE.format(guard=guard, step=step, invariant=invariant, bound=bound, **lists))


_CHAINS = {
    "variables": {"invariant": chain(_SUM, "Half({a})", "h60 = 0")},
    "primes": {"step": chain(_SUM_WITH_PRIMES, "Half({a})", "h60 = 0")},
    "primed chain": {"step": chain(_SUM, "Half({a})", "h60' = h60")},
    "bound names": {"invariant": r"\A x \in 0..1, y \in {v0, 3} : " + chain(f"{_SUM} + x + y", "Half({a})", "h60 = 0")},
    "arguments": {"invariant": f"{'Half(' * 40}{_SUM}{')' * 40} = 0"},
    "short links": {"invariant": chain("v0 - v0", "({a} + {b}) % 7", "h60 = 0")},
    "enabled": {"invariant": "ENABLED (v0' = 1 /\\ " + chain(f"{_SUM} + v0'", "Half({a})", "h60 = 0") + ")"},
}


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("form", _CHAINS)
def test_a_chain_is_checked_sampled_and_replayed(form, tmp_path):
    assert result_of(direct_verdict_of(module(tmp_path, **_CHAINS[form]))) == "9"
    (violation,) = direct_verdict_of(module(tmp_path, bound=5, **_CHAINS[form])).violations
    assert len(violation.trace.steps) == 5


@pytest.mark.costly(per_commit=1)
def test_a_long_key_tells_states_apart_by_its_last_register(tmp_path):
    twice = f"LET s == Half({_SUM} + x) IN s + s = 2 * ((v0 + x) \\div 2)"
    assert result_of(direct_verdict_of(module(tmp_path, invariant=rf"\A x \in 0..999 : {twice}"))) == "9"


def test_the_time_limit_ends_an_action_with_too_many_branches(tmp_path):
    choices = r" /\ ".join(rf"(v0' = v1 * {i} \/ v0' = v2 * {i})" for i in range(60))
    path = module(tmp_path, guard=rf"{choices} /\ v2 = 1")
    assert direct_verdict_of(path, Options(threads=1, budget=Budget(1.0))).cut == "time"
