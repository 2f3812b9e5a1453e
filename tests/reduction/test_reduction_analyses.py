"""The analyses: which kinds of messages are exact, which variables are local, and which ghost fields matter."""

from textwrap import dedent, indent

import pytest
from quorate.reduction.locality import locality
from quorate.reduction.over_approximation import with_repeated_lies, with_smaller_ghosts
from quorate.reduction.polarity import Cause, exact_kinds, uses_of_sent
from quorate.reduction.split import obstacle_notes, split
from quorate.reduction.switches import without_switches
from quorate.search.options import Options
from quorate.search.problem import Problem, problem

from tests.edits import replaced
from tests.search.exploring import interpreter_of

BASE = """
sort Node
order Round from zero
quorum Majority of Node
message Ask(round: Round, again: Bool) from Node
network lossy, duplicating, reordering
role Node
    durable round: Round = zero
    durable last: Round? = none
    timeout start
        round := round.next
        send Ask(round, false)
    on Ask(m)
        last := m.round
define asked(n in Node) = sent Ask(_, _) from n
"""
INSTANCE = "instance i\n    Node = 2\n    Round = 2\n"


def problem_with(text: str, base: str = BASE) -> Problem:
    return problem(interpreter_of(base + dedent(text) + "\n" + INSTANCE), Options())


def cause_in(text: str) -> Cause | None:
    asked = problem_with(text)
    use = exact_kinds(uses_of_sent(asked.interpreter.spec, asked.goals, asked.stop_on)).get("Ask")
    return use and use.cause


STEPS = {
    "require asked(b)": None,
    "require not not asked(b)": None,
    "require not asked(b) => a == b": None,
    "require exists q in Majority: forall n in q: asked(n)": None,
    "require exists q in Majority: q subset {n in Node | asked(n)}": None,
    "require 2 * size({n in Node | asked(n)}) > size(Node)": None,
    "require {n in Node | asked(n)} != {}": None,
    "require if a == b then asked(a) else asked(b)": None,
    "require asked(b) and a.round.next == b.round": None,
    "require a.round.prev == zero or asked(b)": None,
    "require exists m in sent Ask: m.round.prev == zero": None,
    "pick m in sent Ask where asked(m.from)": None,
    "require not asked(b)": Cause.GUARD,
    "require asked(b) => a == b": Cause.GUARD,
    "require forall m in sent Ask: m.round <= a.round": Cause.GUARD,
    "require forall n in Node where asked(n): n == a": Cause.GUARD,
    "require size({n in Node | asked(n)}) < 2": Cause.GUARD,
    "require a in {a, b} minus {n in Node | asked(n)}": Cause.GUARD,
    "pick n in Node where not asked(n)": Cause.GUARD,
    "require size({n in Node | asked(n)}) == 1": Cause.VALUE,
    "require asked(a) <=> asked(b)": Cause.VALUE,
    "require (max m in sent Ask by m.round).again": Cause.VALUE,
    "let known = asked(b)\nrequire known": None,
    "let known = asked(b)\nlet unknown = not known\nrequire unknown": Cause.GUARD,
    "let known = asked(b)\nsend Ask(zero, known) from a": Cause.VALUE,
    "let known = asked(b) and a.round.prev == zero\nrequire known": Cause.VALUE,
    "require many({n in Node | asked(n)})": None,
    "require not many({n in Node | asked(n)})": Cause.GUARD,
    "require many({n in Node | asked(n) and n.round.prev == zero})": Cause.VALUE,
    "send Ask(zero, asked(b)) from a": Cause.VALUE,
    "if asked(b)\n    a.last := none": Cause.BRANCH,
    "require if asked(b) then a == b else true": Cause.BRANCH,
    # More messages would hide an undefined operation, or reach the end of an order and so disable the step.
    "require asked(b) or a.round.prev == zero": Cause.PARTIAL,
    "require (asked(b) and a.round.next == b.round) or a == b": Cause.PARTIAL,
    "require exists m in sent Ask: m.round.next == a.round": Cause.PARTIAL,
    # The end of an order at one element would hide an undefined operation at the next.
    "require forall n in Node: the n.last == zero and asked(n) and n.round.next == a.round": Cause.PARTIAL,
    "require not exists n in Node: the n.last == zero or not asked(n) or n.round.next == a.round": Cause.PARTIAL,
    "require forall n in Node: asked(n) and the n.last == zero": None,
    # A test protects the use of an option.
    "require asked(b) or (a.last != none and the a.last == zero)": None,
    "require asked(b) or (b.last != none and the a.last == zero)": Cause.PARTIAL,
    "require many({n in Node | asked(n) and (n.last == none or the n.last == zero)})": None,
    "let known = asked(b) and a.last != none and the a.last == zero\nrequire known": None,
    "let k = asked(a) and a.last != none\na.last := none\nrequire asked(b) or k and the a.last == zero": Cause.PARTIAL,
}


@pytest.mark.parametrize("body", STEPS)
def test_a_use_in_a_step_is_monotone_only_if_more_messages_keep_the_step(body: str) -> None:
    many = "define many(nodes in Set[Node]) = size(nodes) > 1\n"
    assert cause_in(f"{many}action look(a, b in Node)\n{indent(body, '    ')}\n    a.round := zero") is STEPS[body]


PROPERTIES = {
    "invariant P: forall n in Node: asked(n) => n.round != zero": None,
    "invariant P: forall m in sent Ask: m.round.prev <= m.from.round": None,
    "invariant P: forall n in Node: not asked(n) and n.round.prev == zero": None,
    "reachable P: forall n in Node: asked(n)": None,
    "reachable P: exists n in Node: asked(n) or n.round.prev == zero": Cause.PARTIAL,
    "invariant P: forall n in Node: n.round != zero => asked(n)": Cause.PROPERTY,
    "reachable P: exists n in Node: not asked(n)": Cause.PROPERTY,
    "reachable P: forall n in Node: asked(n) or n.round.prev == zero": Cause.PARTIAL,
    "step P: forall n in Node: asked(n) => n.round != zero": Cause.STEP_PROPERTY,
}


@pytest.mark.parametrize("text", PROPERTIES)
def test_a_use_in_a_property_is_monotone_only_if_more_messages_keep_the_finding(text: str) -> None:
    assert cause_in(replaced(text, (": ", "\n    "), count=1)) is PROPERTIES[text]


@pytest.mark.parametrize(
    ("options", "exact"),
    [(Options(), False), (Options(known=frozenset({"P"})), True), (Options(stop_at_first=False), True)],
)
def test_only_a_violation_that_ends_the_search_may_hide_an_undefined_operation(options: Options, exact: bool) -> None:
    text = "invariant P\n    forall n in Node: not asked(n) and the n.last == zero\n"
    asked = problem(interpreter_of(BASE + text + INSTANCE), options)
    assert [each.exact for each in split(asked).observed] == [exact]


def test_only_literals_narrow_the_observed_messages() -> None:
    (observed,) = split(problem_with("reachable P\n    exists r in Round: sent Ask(r, true)")).observed
    assert [field and field.value for field in observed.fields] == [None, True, None]
    assert split(problem_with("")).observed == ()


def test_a_lie_that_is_repeated_keeps_its_kind_monotone() -> None:
    base = replaced(BASE, ("role Node\n", "constant liar: Node\nrole Node\n    fault byzantine where self == liar\n"))
    asked = problem_with("", base)
    assert [each.exact for each in split(asked).observed] == [True]
    assert split(with_repeated_lies(asked)).observed == ()


@pytest.mark.parametrize(
    ("assumption", "guard", "is_observed"),
    [
        ("fixed", "fixed or asked(a)", False),
        ("fixed", "signed(a)", False),
        ("not fixed", "fixed => asked(a)", False),
        ("not fixed", "signed(a)", True),
        ("true", "signed(a)", True),
        ("fixed", "(asked(a) and a.round.prev == zero) or fixed", True),
    ],
)
def test_messages_behind_a_switch_that_is_off_are_not_observed(assumption: str, guard: str, is_observed: bool) -> None:
    text = f"constant fixed: Bool\nassume {assumption}\ndefine signed(n in Node) = if fixed then true else asked(n)\n"
    asked = problem_with(f"{text}action look(a in Node)\n    require {guard}\n    a.round := zero")
    assert bool(split(without_switches(asked)).observed) is is_observed


GHOST = "ghost best: Map[Node, Round] = [n in Node -> zero]\ninvariant P\n    forall n in Node: best[n] <= n.round\n"
SHARED = {
    "action copy(a in Node)\n    let b = a\n    b.last := a.round": set(),
    "define behind(n in Node) = n.last < n.round\naction a(r in Round, n in Node)\n    require behind(n)": set(),
    "action copy(a, b in Node)\n    require a.last == none\n    a.last := b.round": {"Node.round"},
    "action all\n    require forall n in Node: n.last == none": {"Node.last"},
    "action some\n    pick n in Node\n    n.last := none": {"Node.last"},
    GHOST + "after Node.start(n)\n    best[n] := old(n.round)": set(),
    GHOST + "after Node.on Ask(n, m)\n    best[m.from] := m.round": {"best"},
}


@pytest.mark.parametrize("text", SHARED)
def test_a_map_is_local_if_each_step_uses_it_only_at_its_own_node(text: str) -> None:
    spec = problem_with(text).interpreter.spec
    maps = {v.name for v in spec.variables if v.kind != "sent"}
    assert maps - locality(spec).local == SHARED[text]


def test_an_obstacle_is_named_with_its_place_and_a_remedy() -> None:
    asked = problem_with("action copy(a, b in Node)\n    require not sent Ask(zero, _)\n    a.round := b.round")
    assert list(obstacle_notes(asked)) == [
        "`Ask` messages are not reduced, because of `sent Ask(zero, _)` in `copy` (t.spec:18): a new message can "
        "disable the step. To reduce them, record in a field of the node that it has sent the message",
        "`Node.round` is not reduced: `copy` uses it at a second node (t.spec:19). To reduce it, let the nodes "
        "exchange a message",
    ]


DEED = """
record Deed(round: Round, who: Node, before: Round)
ghost deed: Deed? = none
after Node.start(n)
    deed := Deed(n.round, n, {before})
invariant P
    forall n in Node: deed != none => {claim}
"""


@pytest.mark.parametrize(
    ("before", "claim", "kept"),
    [
        ("zero", "deed.round != zero", ["round"]),
        ("zero", "deed.round <= deed.who.round", ["round", "who"]),
        ("n.round.prev", "deed.round != zero", ["round", "before"]),
        ("zero", "deed != Deed(zero, n, zero) and deed.round != zero", ["round", "who", "before"]),
        ("zero", "size({deed}) == 1 and deed.round != zero", ["round", "who", "before"]),
    ],
)
def test_a_field_of_a_ghost_is_dropped_only_if_it_cannot_matter(before: str, claim: str, kept: list[str]) -> None:
    text = replaced(DEED, ("{before}", before), ("{claim}", claim))
    (record,) = with_smaller_ghosts(problem_with(text)).interpreter.spec.records
    assert [name for name, _ in record.fields] == kept
