"""Optimisation passes and printing of C, each tested separately. Optimised code must compute the same values."""

import operator
import random
from collections.abc import Iterator

import pytest
from quorate.native.compiler import code_tree as c
from quorate.native.compiler.optimise.folding import fold, simplify
from quorate.native.compiler.optimise.hoisting import hoist
from quorate.native.compiler.optimise.masks import mask_of, use_masks
from quorate.native.compiler.optimise.sharing import share_cached_values
from quorate.native.compiler.print_c import program_text

from tests.catalogue import one_in

X, Y, Z = (c.Name(name_hint, c.WORD) for name_hint in "xyz")
STATE = c.Name("s", c.STATE)
BINARY = {
    "+": operator.add,
    "*": operator.mul,
    "&": operator.and_,
    "|": operator.or_,
    "^": operator.xor,
    "<<": operator.lshift,
    "==": operator.eq,
    "!=": operator.ne,
    "<": operator.lt,
    "<=": operator.le,
    ">": operator.gt,
    ">=": operator.ge,
}


def value(term: c.Term, names: dict[c.Name, int]) -> int:
    """The value of a term without statements."""
    match term:
        case c.Name():
            return names[term]
        case c.Constant(number):
            return number
        case c.Operation("&~", (left, right)):
            return value(left, names) & ~value(right, names)
        case c.Operation("!", (operand,)):
            return int(not value(operand, names))
        case c.Operation(symbol, (left, right)):
            return int(BINARY[symbol](value(left, names), value(right, names)))
        case c.Bits(of, at, width):
            return value(of, names) >> value(at, names) & ((1 << width) - 1)
        case c.Select(condition, then, otherwise):
            return value(then if value(condition, names) else otherwise, names)
        case c.Block((c.Let(name, defined),), result):
            return value(result, {**names, name: value(defined, names)})
        case _:
            raise AssertionError(f"{term} is not evaluated here")


def words(chance: random.Random, depth: int) -> c.Term:
    """A random term of names, small constants and operations."""
    if depth == 0:
        return chance.choice([X, Y, c.Constant(chance.randrange(4))])
    left, right = words(chance, depth - 1), words(chance, depth - 1)
    match chance.randrange(4):
        case 0:
            return c.Bits(left, c.Constant(chance.randrange(3)), chance.randrange(1, 4))
        case 1:
            return c.Select(conditions(chance, depth - 1), left, right)
        case _:
            return c.operation(chance.choice(["+", "*", "&", "|", "^", "&~"]), left, right)


def conditions(chance: random.Random, depth: int) -> c.Term:
    symbol = chance.choice(["==", "!=", "<", "<=", ">", ">=", "!", "and", "or"])
    if depth and symbol in ("!", "and", "or"):
        first, second = conditions(chance, depth - 1), conditions(chance, depth - 1)
        return {"!": c.negation(first), "and": c.conjunction(first, second), "or": c.disjunction(first, second)}[symbol]
    return c.operation(symbol if symbol in BINARY else "<", words(chance, depth), words(chance, depth))


def folded(term: c.Term) -> c.Term:
    (result,) = fold((c.Return(term),))
    assert isinstance(result, c.Return)
    return result.value


@pytest.mark.parametrize("seed", one_in(3, range(300)))
def test_folding_does_not_change_the_value(seed: int) -> None:
    chance = random.Random(seed)
    term = chance.choice([words, conditions])(chance, 3)
    for names in ({X: x, Y: y} for x in range(4) for y in range(4)):
        assert value(folded(term), names) == value(term, names)


def test_folding_computes_constant_parts() -> None:
    assert folded((X + 3) + 4) == X + 7
    assert folded((X + 1) - 1) is X
    assert folded(c.Bits(c.Constant(0b1100), c.Constant(2), 2)) == c.Constant(3)
    assert folded(c.conjunction(c.operation("<", 1, 2), c.operation("==", X, 0))) == c.operation("==", X, 0)
    assert simplify(c.negation(c.operation("<", X, Y))) == c.operation(">=", X, Y)


IS_ZERO, IS_SET, LEAVE, CALL = (
    c.operation("==", X, 0),
    c.operation("!=", X, 0),
    c.Leave(),
    c.CallStatement(c.operation("f")),
)


def test_a_condition_inside_an_equal_one_is_removed() -> None:
    assert fold((c.IfStatement(IS_SET, (c.IfStatement(IS_ZERO, (LEAVE,)), CALL)),)) == (c.IfStatement(IS_SET, (CALL,)),)
    assert folded(c.Select(IS_ZERO, Y, c.Select(IS_SET, Z, Y))) == c.Select(IS_ZERO, Y, Z)


def test_the_negation_of_a_guard_is_true_after_it() -> None:
    guard = c.IfStatement(IS_ZERO, (LEAVE,))
    assert fold((guard, c.IfStatement(IS_SET, (CALL,)))) == (guard, CALL)
    assert fold((c.IfStatement(IS_ZERO, (CALL,)), c.IfStatement(IS_SET, (CALL,)))) == (
        c.IfStatement(IS_ZERO, (CALL,)),
        c.IfStatement(IS_SET, (CALL,)),
    )


def test_conditions_on_assigned_names_are_kept() -> None:
    body = (c.Declare(X, c.ZERO), c.IfStatement(IS_ZERO, (c.Assign(X, c.TRUE), c.IfStatement(IS_SET, (CALL,)))))
    assert fold(body) == body


def test_guards_in_a_loop_do_not_apply_after_it() -> None:
    loop = c.Loop(Y, c.Range(c.ZERO, Z), (c.IfStatement(IS_ZERO, (LEAVE,)),))
    assert fold((loop, c.IfStatement(IS_SET, (CALL,)))) == (loop, c.IfStatement(IS_SET, (CALL,)))


# --- masks ------------------------------------------------------------------------------------------


def masked_conditions() -> Iterator[c.Term]:
    bit = c.Bits(Y, X + 1, 1)
    yield bit
    yield c.negation(bit)
    yield c.conjunction(bit, c.operation("!=", X, Z))
    yield c.disjunction(c.operation("==", Z, X), c.conjunction(c.operation("<", Z, 2), bit))
    yield c.operation("!=", c.Bits(Y, Z + X, 3) & 0b101, 0)
    yield c.operation("==", bit, c.Bits(Y, X, 1))
    yield c.operation("<", Z, 3)


@pytest.mark.parametrize("condition", list(masked_conditions()))
@pytest.mark.parametrize("guarded", [False, True])
def test_a_mask_has_the_bits_of_the_elements_for_which_a_condition_holds(condition: c.Term, guarded: bool) -> None:
    mask = mask_of(condition, X, 4, guarded=guarded)
    assert mask is not None
    for names in ({Y: y, Z: z} for y in range(256) for z in (0, 1, 3, 4, 65)):
        expected = sum(1 << x for x in range(4) if value(condition, {**names, X: x}))
        assert value(mask, names) == expected


def test_a_condition_that_needs_a_loop_has_no_mask() -> None:
    assert mask_of(c.operation("<", X, Z), X, 4) is None


def test_the_search_for_a_quorum_in_a_set_becomes_a_table() -> None:
    """`exists q: forall a in q: a in y`, for the majorities of three."""
    quorums = [0b011, 0b101, 0b110]
    members = c.table_entry("majorities", quorums, Z, 3)
    outside = c.Exists(X, c.Members(members, 3), c.negation(c.Bits(Y, X, 1)))
    found = c.Exists(Z, c.Range(c.ZERO, c.Constant(3)), c.negation(outside))
    (result,) = share_cached_values(use_masks((c.Return(found),)))
    assert isinstance(result, c.Return) and isinstance(result.value, c.Bits)
    for y in range(8):
        assert value(result.value, {Y: y}) == any(q & y == q for q in quorums)


# --- kept values ------------------------------------------------------------------------------------

COSTLY = c.Exists(X, c.Range(c.ZERO, Y), c.operation("<", X, 3))
KEPT = c.CachedValue(c.Name("kept", c.BOOL), COSTLY, movable=True)


def loop_with(kept: c.CachedValue) -> c.Loop:
    return c.Loop(Z, c.Range(c.ZERO, c.Constant(3)), (c.IfStatement(kept, (CALL,)),))


def test_a_value_moves_out_of_loops_that_do_not_change_it() -> None:
    assert share_cached_values(hoist((loop_with(KEPT),))) == (
        c.Let(KEPT.name, COSTLY),
        c.Loop(Z, c.Range(c.ZERO, c.Constant(3)), (c.IfStatement(KEPT.name, (CALL,)),)),
    )


@pytest.mark.parametrize(
    "kept",
    [
        c.CachedValue(KEPT.name, c.Exists(X, c.Range(c.ZERO, Z), c.operation("<", X, 3)), movable=True),
        c.CachedValue(KEPT.name, COSTLY, movable=False),
    ],
    ids=["depends on the loop", "may be undefined"],
)
def test_other_values_are_not_moved(kept: c.CachedValue) -> None:
    assert share_cached_values(hoist((loop_with(kept),))) == (
        c.Loop(Z, c.Range(c.ZERO, c.Constant(3)), (c.IfStatement(kept.value, (CALL,)),)),
    )


def test_a_shared_value_is_computed_once() -> None:
    first, second = share_cached_values((c.IfStatement(KEPT, (CALL,)), c.IfStatement(KEPT, (CALL,))))
    assert first == c.IfStatement(c.Block((c.Let(KEPT.name, COSTLY),), KEPT.name), (CALL,))
    assert second == c.IfStatement(KEPT.name, (CALL,))


def test_a_value_is_computed_in_each_branch_that_needs_it() -> None:
    named = c.Block((c.Let(KEPT.name, COSTLY),), KEPT.name)
    (result,) = share_cached_values((c.Return(c.Select(Z, KEPT, KEPT)),))
    assert result == c.Return(c.Select(Z, named, named))


# --- C ----------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("term", "text"),
    [
        (c.conjunction(IS_ZERO, IS_SET), "((x == 0) && (x != 0))"),
        (c.disjunction(IS_ZERO, IS_SET), "((x == 0) || (x != 0))"),
        (c.Select(IS_ZERO, c.Constant(1), X), "((x == 0) ? 1 : x)"),
        (c.Select(IS_ZERO, X, c.Constant(0)), "((x == 0) ? x : 0)"),
    ],
)
def test_only_conditions_are_printed_as_conjunctions_and_disjunctions(term: c.Term, text: str) -> None:
    function = c.Function("f", c.WORD, (X,), (c.Return(term),))
    printed, _ = program_text([], {}, [function], [])
    assert f"return {text};" in printed
