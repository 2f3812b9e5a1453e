"""Each construct evaluates its operands from left to right, so the end of an order hides no undefined operation."""

from itertools import combinations, permutations

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import EnabledStep, FailedStep, Interpreter

from tests.language.typed import spec

TEXT = """spec Order
order N from zero
record R(p: N, q: N)
enum E = ahead(p: N, q: N, r: N), back(r: N, q: N, p: N), turned(q: N, r: N, p: N)
message M(p: N, q: N) from N to N
network reordering
state nobody: N? = none
state first: N = zero
state last: N = max n in N
state one: Map[N, 0..2] = [n in N -> 1]
state list: Map[N, Seq[0..3, N]] = [n in N -> [zero]]
state grid: Map[N, Map[N, N]] = [a in N -> [b in N -> zero]]
state pairs: Map[N, R] = [n in N -> R(zero, zero)]
role N
    fault link
    fault partition
    durable x: N = zero
    define near(n in N) = true
    on M
        skip
define both(a, b in N) = true
procedure run(a, b in N)
    skip
instance two
    N = 2
"""
FAILING = {"undefined": "(the nobody)", "disabled": "last.next"}
# `A`, `B` and `C` stand for operands of the type `N`.
VALUES = [
    "R(A, B)", "ahead(A, B, C)", "back(A, B, C)", "turned(A, B, C)", "both(A, B)", "A.near(B)", "A.reaches(B)",
    "A == B", "A != B", "A < B", "A > B", "A >= B", "A <= B <= C", "A >= B >= C", "max(A, B)", "min(A, B)",
    "A in {B, C}", "A not in {B}", "A in B..C", "one[A] not in one[B]..one[C]", "{A} in subsets({B})",
    "{A} subset {B}", "{A} union {B}", "{A} intersect {B}", "{A} minus {B}",
    "one[A] + one[B]", "one[A] - one[B]", "one[A] * one[B]", "one[A] / one[B]", "one[A] % one[B]",
    "A == zero and B == zero", "A != zero or B != zero", "A == zero => B == zero", "A == zero <=> B == zero",
    "if A == zero then B else zero", "grid[A][B]", "list[A][one[B]]", "list[A][..one[B]]", "list[A][one[B]..]",
    "list[A][one[B]..one[C]]", "list[A] + [B, C]", "append(list[A], B)",
    "sent M(A, B) from C", "sent M(_, A) from B to C",
    "forall a in {A}, b in {B}: C == a", "exists a in A..B: C == a", "exists a in one[A]..one[B]: C == zero",
    "sum a in list[A] where B == a: one[C]", "fold a in list[A] from b = B: C", "max a in {A} where B == a by C",
    "{a in {A} | B == a}", "reach a in {A} by {B}",
]  # fmt: skip
STATEMENTS = [
    *(f"let value = {value}" for value in VALUES),
    "run(A, B)", "grid[A][B] := C", "A.x := B", "pairs[A].p := B", "list[A][one[B]] := C",
    "pick a in {A} where B == a", "send M(A, B) from C to zero",
]  # fmt: skip


def attempts(form):
    """The statement with each two operands failing in both ways, and how the first of them fails."""
    operands = [each for each in "ABC" if each in form]
    for two in combinations(operands, 2):
        for ways in permutations(FAILING):
            given = dict.fromkeys(operands, "first") | {each: FAILING[how] for each, how in zip(two, ways, strict=True)}
            statement = form.translate(str.maketrans(given))
            if not statement.startswith("("):  # such a target is not allowed
                yield statement, ways[0]


def outcomes(statements):
    typed = spec(TEXT + "".join(f"action go{i}\n    {statement}\n" for i, statement in enumerate(statements)))
    interpreter = Interpreter(instantiate(typed, typed.instances[0]))
    (state,) = interpreter.initial()
    steps = (step for step in interpreter.steps(state) if isinstance(step, EnabledStep | FailedStep))
    found = {
        typed.actions[step.action].name: "taken" if isinstance(step, EnabledStep) else "undefined" for step in steps
    }
    return {statement: found.get(f"go{i}", "disabled") for i, statement in enumerate(statements)}


def test_the_first_operand_that_fails_decides():
    expected = dict(attempt for form in STATEMENTS for attempt in attempts(form))
    assert outcomes(list(expected)) == expected


def test_a_slice_evaluates_its_start_before_it_checks_its_end():
    expected = {
        "let v = list[zero][one[last.next]..3]": "disabled",
        "let v = list[zero][..3][one[last.next]..]": "undefined",
    }
    assert outcomes(list(expected)) == expected


def test_operands_that_are_evaluated_early_keep_their_places():
    values = "back(one_of(zero), one_of(last), zero)"
    claim = f"{values}.r == zero and {values}.q == last and (list[zero] + [last, zero])[one[zero] + 1..2] == [last]"
    more = f"define one_of(n in N) = max a in {{n}}\ninvariant Same\n    {claim}\n"
    typed = spec(TEXT + more)
    interpreter = Interpreter(instantiate(typed, typed.instances[0]))
    assert [interpreter.holds(typed.properties[0].clauses, state) for state in interpreter.initial()] == [True]
