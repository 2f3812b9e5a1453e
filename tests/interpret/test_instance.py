"""Instances: sizes, quorum families, constants and overrides, and the errors of invalid ones."""

import pytest
from quorate.interpret.evaluation_errors import guard_recursion
from quorate.interpret.instance import default_instance, find_instance, instantiate
from quorate.language import ir
from quorate.source import Diagnostic, SpecError
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.search.exploring import codes_of, first, interpreter_of, spec_of, verdict_of

QUORUMS = """
sort Node
order Rank
quorum Quorum of Node
constant limit: 0..9
constant leader: Node?
enum Color = red, green
constant color: Color
constant fast: Bool
constant top: Rank
state x: 0..9 = 0
action a
    require x < limit
    x := x + 1
timeout t
    x := 0
instance i
    Node = 3
    Rank = 2
    limit = 2
    leader = n1
    color = green
    fast = true
    top = 1
    timeouts <= 1
    expect states 6
"""


def overridden(text: str, **values: str) -> dict[str, str]:
    """The sizes of the first instance with these overrides, in the form that reports show."""
    spec = spec_of(text)
    return dict(instantiate(spec, first(spec), values).sizes)


def problems(text: str, **values: str) -> list[Diagnostic]:
    spec = spec_of(text)
    with pytest.raises(SpecError) as error:
        instantiate(spec, first(spec), values)
    return list(error.value.diagnostics)


def test_sizes_are_shown_in_order_of_declaration() -> None:
    assert overridden(QUORUMS) == {
        "Node": "3",
        "Rank": "2",
        "limit": "2",
        "leader": "n1",
        "color": "green",
        "fast": "true",
        "top": "1",
        "timeouts": "1",
    }


@pytest.mark.parametrize(
    ("name", "value", "shown"),
    [
        ("Node", "4", "4"),
        ("Rank", "5", "5"),
        ("limit", "9", "9"),
        ("leader", "n0", "n0"),
        ("leader", "none", "none"),
        ("color", "red", "red"),
        ("fast", "false", "false"),
        ("top", "0", "0"),
        ("timeouts", "0", "0"),
        ("Quorum", "3", "3 of Node"),
    ],
)
def test_all_settings_of_an_instance_can_be_overridden(name: str, value: str, shown: str) -> None:
    assert overridden(QUORUMS, **{name: value})[name] == shown


@pytest.mark.parametrize(
    ("name", "value", "code", "hint"),
    [
        ("node", "4", "Q0502", "did you mean `Node`?"),
        ("timeout", "4", "Q0502", "did you mean `timeouts`?"),
        ("Node", "0", "Q0503", "a number of elements, 1 or more"),
        ("Node", "-3", "Q0503", "a number of elements, 1 or more"),
        ("Node", "many", "Q0503", "a number of elements"),
        ("Node", "9" * 30, "Q0503", "a number of elements"),
        ("timeouts", "-1", "Q0503", "an upper limit"),
        ("fast", "1", "Q0503", "`true` or `false`"),
        ("color", "blue", "Q0503", "`red`, `green`"),
        ("leader", "x1", "Q0503", "such as `n0`"),
        ("Quorum", "most", "Q0503", "`majority`"),
        ("limit", "10", "Q0507", ""),
        ("leader", "n3", "Q0507", ""),
        ("top", "2", "Q0507", ""),
        ("Quorum", "4", "Q0511", "a number from 1 to 3"),
        ("Quorum", "0", "Q0511", "a number from 1 to 3"),
        ("Quorum", "1", "Q0510", "larger quorums"),
        ("Node", "1000000", "Q0508", ""),
        ("Node", "9999", "Q0508", ""),
    ],
)
def test_invalid_override_is_rejected_with_a_hint(name: str, value: str, code: str, hint: str) -> None:
    found = problems(QUORUMS, **{name: value})
    assert [d.code for d in found] == [code]
    assert hint in (found[0].hint or "")


def test_all_invalid_overrides_are_reported() -> None:
    assert [d.code for d in problems(QUORUMS, Node="0", colour="red", fast="maybe")] == ["Q0503", "Q0502", "Q0503"]


def test_all_missing_sizes_are_reported() -> None:
    assert [d.code for d in problems("sort A\norder B\nstate x: Bool = true\naction a\n    skip\ninstance i\n")] == [
        "Q0505",
        "Q0505",
    ]


def test_override_drops_the_expected_state_count_with_a_note() -> None:
    from quorate.interpret.overrides import with_overrides
    from quorate.search.check import check

    spec = spec_of(QUORUMS)
    decl = with_overrides(spec, first(spec), {"limit": "3"})
    verdict = check(spec, decl)
    assert verdict.expectations == ()
    assert any("expect states 6" in note for note in verdict.notes)
    assert verdict_of(QUORUMS).expectations[0].met is True


def test_unknown_instance_error_suggests_existing_names() -> None:
    spec = spec_of(replaced(QUORUMS, ("instance i", "instance small")))
    assert find_instance(spec, "small").name == "small"
    with pytest.raises(SpecError) as error:
        find_instance(spec, "smal")
    [found] = error.value.diagnostics
    assert (found.code, found.hint) == ("Q0501", "did you mean `small`?")


def test_spec_without_instances_gets_sizes_from_overrides() -> None:
    spec = spec_of("sort Node\nstate x: Set[Node] = {}\naction a(n in Node)\n    x := x union {n}\n")
    instance = instantiate(spec, default_instance(spec), {"Node": "2"})
    assert dict(instance.sizes) == {"Node": "2"}
    with pytest.raises(SpecError):
        instantiate(spec, default_instance(spec))


# --- quorums ----------------------------------------------------------------------------------------


def families(text: str, name: str = "Q") -> tuple[frozenset[int], ...]:
    return interpreter_of(text).instance.valuations[0].domains.families[name]


@pytest.mark.parametrize(("size", "members"), [(1, 1), (2, 2), (3, 2), (4, 3), (5, 3)])
def test_majority_family_contains_only_minimal_majorities(size: int, members: int) -> None:
    found = families(f"sort S\nquorum Q of S\nstate x: Bool = true\naction a\n    skip\ninstance i\n    S = {size}\n")
    assert {len(q) for q in found} == {members}
    assert len(found) == len(set(found))


FLEXIBLE = """
sort S
quorum P of S meets R
quorum R of S
state x: Bool = true
action a
    skip
instance i
    S = 4
    P = 3 of S
    R = {s0, s1}, {s2, s3}
"""


def test_quorums_need_common_elements_only_with_declared_families() -> None:
    text = replaced(FLEXIBLE, ("quorum R of S", "quorum R of S meets P"))
    assert families(text, "R") == (frozenset({0, 1}), frozenset({2, 3}))
    assert codes_of(replaced(text, ("3 of S", "2 of S"))) == ["Q0510"]


def test_quorums_of_an_order_are_shown_by_numbers() -> None:
    text = "order S\nquorum Q of S\nstate x: Bool = true\naction a\n    skip\ninstance i\n    S = 4\n    Q = 2 of S\n"
    [found] = problems(text)
    assert "{0, 1} and {2, 3}" in found.message


# --- constants --------------------------------------------------------------------------------------

RING = """
sort Node
constant next: Map[Node, Node]
assume
    forall n in Node: next[n] != n
    forall n, m in Node: next[n] == next[m] => n == m
state at: Node = any
action move
    at := next[at]
invariant I
    next[at] != at
instance i
    Node = {size}
"""


@pytest.mark.parametrize(("size", "derangements"), [(2, 1), (3, 2), (4, 9)])
def test_open_constants_have_all_values_that_the_assumptions_allow(size: int, derangements: int) -> None:
    interpreter = interpreter_of(replaced(RING, ("{size}", str(size))))
    assert len(interpreter.instance.valuations) == derangements
    verdict = verdict_of(replaced(RING, ("{size}", str(size))))
    assert (verdict.census.states, verdict.assurance) == (derangements * size, Assurance.EXHAUSTIVE)


def test_ranges_can_depend_on_open_constants() -> None:
    text = """
        constant low: 0..2
        constant high: 0..2
        assume low <= high
        state x: low..high = any
        action up
            require x < high
            x := x + 1
        terminal
            x == high
        invariant I
            low <= x and x <= high
        """
    verdict = verdict_of(text)
    assert verdict.census.states == sum(h - lo + 1 for lo in range(3) for h in range(lo, 3))
    assert verdict.assurance is Assurance.EXHAUSTIVE


def test_constants_can_be_declared_in_any_order() -> None:
    text = """
        constant last: 0..size_ - 1
        constant size_: 1..3
        state x: 0..last = any
        action a
            skip
        """
    assert verdict_of(text).census.states == sum(last + 1 for size in (1, 2, 3) for last in range(size))


def test_unsatisfiable_assumption_is_an_error() -> None:
    assert codes_of(replaced(RING, ("{size}", "1"))) == ["Q0509"]


def test_undefined_assumption_is_an_error() -> None:
    text = "sort N\nconstant c: N?\nassume (the c) == (the c)\nstate x: Bool = true\naction a\n    skip\n"
    assert codes_of(text + "instance i\n    N = 2\n") == ["Q0601"]


def test_trace_shows_the_values_of_open_constants() -> None:
    verdict = verdict_of(replaced(RING, ("{size}", "3"), ("next[at] != at", "next[next[at]] == at")))
    [broken] = [p for p in verdict.properties if p.name == "I"]
    assert broken.trace is not None
    assert [name for name, _ in broken.trace.constants] == ["next"]


def test_quorum_size_can_be_a_constant() -> None:
    text = """
        sort S
        quorum Q of S
        constant k: 1..5
        state x: Bool = true
        action a
            skip
        instance i
            S = 5
            k = 4
            Q = k of S
        """
    assert {len(q) for q in families(text)} == {4}
    assert codes_of(replaced(text, ("            k = 4\n", ""))) == ["Q0511"]


def test_instance_with_all_constants_has_one_world() -> None:
    spec = spec_of(QUORUMS)
    instance = instantiate(spec, first(spec))
    assert instance.open == frozenset()
    assert isinstance(instance.decl, ir.InstanceDecl)
    assert instance.valuations[0].constants == {"limit": 2, "leader": 1, "color": 1, "fast": True, "top": 1}


def test_deeply_nested_expressions_are_an_error() -> None:
    with pytest.raises(SpecError) as error, guard_recursion(spec_of(QUORUMS)):
        raise RecursionError
    assert [d.code for d in error.value.diagnostics] == ["Q0508"]


@pytest.mark.parametrize("name", ["timeouts", "messages"])
def test_an_override_can_remove_a_limit(name: str) -> None:
    assert overridden(QUORUMS, **{name: "none"}) == {k: v for k, v in overridden(QUORUMS).items() if k != name}
