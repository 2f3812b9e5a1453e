"""When a `send` or a `forall` evaluates its operands: the same on every network, and on that of a proof."""

from itertools import pairwise, permutations

import pytest
import quorate
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import EnabledStep, FailedStep, Interpreter

from tests.language.typed import diagnostics, spec

TEXT = """
spec Operands
order N from zero
record R(f: Map[N, Bool])
message M(v: N) from N to N
network {network}
state nobody: N? = none
state nothing: R? = none
state first: N = zero
state last: N = max n in N
state empty: Set[N] = {{}}
state pair: Seq[0..2, N] = [zero, zero]
state short: Seq[0..2, Map[N, Bool]] = []
state grid: Map[N, Map[N, Map[N, Bool]]] = [a in N -> [b in N -> [c in N -> false]]]
state boxes: Map[N, R?] = [a in N -> none]
state done: Bool = false
role N
    action idle
        skip
    on M
        skip
{more}
action go
    {statement}
    done := true
invariant Remembered
    sent M == sent M
instance two
    N = 2
"""
NETWORKS = [
    ("fifo", "declared"),
    ("fifo", "set"),
    pytest.param("reordering", "declared", marks=pytest.mark.slow),
    pytest.param("lossy, duplicating, reordering", "declared", marks=pytest.mark.slow),
    pytest.param("synchronous", "declared", marks=pytest.mark.slow),
    pytest.param("synchronous", "set", marks=pytest.mark.slow),
]
FAILING = {"undefined": "(the nobody)", "disabled": "last.next"}


def started(statement, network="fifo", seen="declared", more=""):
    typed = spec(TEXT.format(network=network, statement=statement, more=more), seen)
    interpreter = Interpreter(instantiate(typed, typed.instances[0]))
    (state,) = interpreter.initial()
    return typed, interpreter, state


def outcome(statement, network="fifo", seen="declared", variable="sent M"):
    """`undefined`, `disabled`, or the value of the variable after the step."""
    typed, interpreter, state = started(statement, network, seen)
    for step in interpreter.steps(state):
        if isinstance(step, EnabledStep | FailedStep) and typed.actions[step.action].name == "go":
            position = [v.name for v in typed.variables].index(variable)
            return "undefined" if isinstance(step, FailedStep) else step.state[position]
    return "disabled"


# Each form with the operands that it evaluates, in order, and the messages that it sends if they have the value zero.
ONE = {(0, 0, 0)}
SENDS = [
    ("send M({F}) from {S} to {R}", "FSR", ONE),
    ("send M({F}) from {S} to each p in {{{D}}} where p == {W}", "DWFS", ONE),
    ("send M({F}) from {S} to each p in empty where p == {W}", "", set()),
    ("send M({F}) from {S} to each p in N where p < {W}", "W", set()),
    ("forall x in pair where x == {P}: send M({F}) from {S} to {R}", "PFSR", ONE),
    ("forall x in N where x < {P}: send M({F}) from {S} to {R}", "P", set()),
    ("forall x in N where x == {P}: send M({F}) from {S} to each p in {{{D}}}", "PDFS", ONE),
    ("forall x in N where x < {P}: send M({F}) from {S} to each p in {{{D}}}", "P", set()),
    ("forall x in pair where x == {P}: send M({F}) from {S} to each p in empty", "P", set()),
    ("forall x in empty: send M({F}) from {S} to each p in {{{D}}}", "", set()),
]


def failures(form, evaluated):
    """Ways for operands to fail: each one alone, and each two that are evaluated in turn."""
    for operand in (each for each in "PDWFSR" if f"{{{each}}}" in form):
        yield {operand: "disabled"}
    for two in pairwise(evaluated):
        yield from (dict(zip(two, how, strict=True)) for how in permutations(FAILING))


@pytest.mark.parametrize(("network", "seen"), NETWORKS)
@pytest.mark.parametrize(("form", "evaluated", "messages"), SENDS)
@pytest.mark.slow
def test_the_first_operand_that_fails_decides(form, evaluated, messages, network, seen):
    for failing in ({}, *failures(form, evaluated)):
        operands = dict.fromkeys("PDWFSR", "first") | {operand: FAILING[how] for operand, how in failing.items()}
        expected = next((failing[operand] for operand in evaluated if operand in failing), messages)
        statement = form.format(**operands)
        assert outcome(statement, network, seen) == expected, statement


@pytest.mark.parametrize("how", FAILING)
@pytest.mark.parametrize("seen", ["declared", "set"])
def test_a_pattern_is_evaluated_although_no_message_is_in_transit(how, seen):
    assert outcome(f"require not flying M({FAILING[how]})", "synchronous", seen) == how


@pytest.mark.parametrize(
    ("statement", "how"),
    [
        ("forall a, c in N where {P}: grid[a][last.next][c] := true", "disabled"),
        ("forall a, c in N where {P}: grid[a][the nobody][c] := true", "undefined"),
        ("forall b, c in N where {P}: grid[last.next][b][c] := true", "disabled"),
        ("forall a, b in N where {P}: grid[a][b][last.next] := true", "disabled"),
        ("forall a in N where {P}: short[1][a] := true", "undefined"),
        ("forall a in N where {P}: nothing.f[a] := true", "undefined"),
        ("forall a, b in N where {P}: boxes[a].f[b] := true", "undefined"),
    ],
)
def test_a_target_is_evaluated_only_for_a_choice(statement, how):
    assert outcome(statement.format(P="done"), variable="done") is True
    assert outcome(statement.format(P="not done")) == how


def test_a_key_between_two_names_is_evaluated_for_their_choices():
    statement = "forall a in N, c in {a} where a != last: grid[a][a.next][c] := true"
    no = (False, False)
    assert outcome(statement, variable="grid") == ((no, (True, False)), (no, no))


@pytest.mark.parametrize("network", ["fifo", "reordering"])
def test_all_choices_read_the_messages_in_transit_before_the_statement(network):
    more = """initially
    forall x in 1..2: send M(if copies(flying M) == 0 then zero else max n in N) from zero to zero
define both: Bool = copies(flying M(zero)) == 2"""
    typed, interpreter, state = started("skip", network, more=more)
    assert interpreter.holds([next(d.body for d in typed.definitions if d.name == "both")], state)


@pytest.mark.parametrize("seen", ["declared", "set"])
def test_the_step_after_a_sync_has_the_same_names_with_and_without_queues(seen):
    text = """
spec Released
sort N
message M from N to N
network fifo
ghost told: Set[N] = {}
role N
    durable x: Bool = false
    buffered x
    action write
        x := true
        send M to self after sync
    on M
        skip
after N.send M(n, m)
    told := {n, m.to}
"""
    assert diagnostics(text, seen) == ()


@pytest.mark.parametrize(
    "text",
    [
        "state m: Map[1..0, Map[N, Bool]] = [a in 1..0 -> [i in N -> false]]\nstate o: Set[N]? = none\n"
        "action f\n    forall n in the o, i in 1..0: m[i][n] := true\n",
        "state o: Seq[T, Bool]? = none\naction f\n    skip\ninvariant I\n    forall x in the o: x\n",
    ],
)
def test_a_domain_is_evaluated_also_if_nothing_can_be_chosen(text):
    spec = quorate.loads(f"spec S\nsort N\norder T from zero\n{text}instance i\n    N = 1\n    T = 1\n")
    assert [each.code for each in spec.check().violations] == ["Q0601"]
