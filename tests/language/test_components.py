"""A spec with components means the same as that spec written out, and bad use is an error with its place."""

import re
from typing import TypeAliasType, get_args, get_type_hints

import pytest
from quorate.export.tla import export
from quorate.language import ir
from quorate.language.syntax import tree as s
from quorate.language.syntax.components import COPIED_ITEMS
from quorate.language.syntax.qualified_names import MEANINGS
from quorate.search.check import check
from quorate.search.interpreted.reference import interpreter_up_to
from quorate.source import Diagnostic, SpecError

from tests.edits import replaced
from tests.fuzz.case import ALL_FINDINGS
from tests.fuzz.component_specs import load_files, summary

PING = """spec Ping
sort Client
constant most: 1..2
message Ask(count: 0..2) from Client to Server
network reordering
role Client
    fault crash
    volatile count: 0..most = 0
    action ask
        require count < most
        count := count + 1
        send Ask(count) to Server
    on restart
        count := most
single role Server
    durable count: 0..2 = 0
    on Ask(m)
        count := m.count
ghost asked: Bool = false
after Client.ask
    asked := count > 0
invariant Behind
    Server.count > 0 => asked and exists c in Client: c.count >= Server.count
invariant Low
    Server.count < 2
reachable Full
    Server.count == 2
"""
TWICE = """spec Twice
sort Node
component a of ping
    Client = Node
    most = 2
component b of ping
    Client = Node
state count: Bool = false
role Node
    fault crash
    extend action b::ask
        require a::count > 0
action c
    count := b::Server.count > 0
instance small
    Node = 2
    b::most = 1
    crashes <= 1
"""
WRITTEN_OUT = """spec Twice
sort Node
message AskA(count: 0..2) from Node to ServerA
message AskB(count: 0..2) from Node to ServerB
network reordering
state seen: Bool = false
role Node
    volatile a: 0..2 = 0
    volatile b: 0..1 = 0
    action ask_a
        require a < 2
        a := a + 1
        send AskA(a) to ServerA
    action ask_b
        require b < 1 and a > 0
        b := b + 1
        send AskB(b) to ServerB
    on restart
        a := 2
        b := 1
single role ServerA
    durable count: 0..2 = 0
    on AskA(m)
        count := m.count
single role ServerB
    durable count: 0..2 = 0
    on AskB(m)
        count := m.count
action c
    seen := ServerB.count > 0
ghost asked_a: Bool = false
ghost asked_b: Bool = false
after Node.ask_a
    asked_a := a > 0
after Node.ask_b
    asked_b := b > 0
invariant BehindA
    ServerA.count > 0 => asked_a and exists n in Node: n.a >= ServerA.count
invariant BehindB
    ServerB.count > 0 => asked_b and exists n in Node: n.b >= ServerB.count
invariant LowA
    ServerA.count < 2
invariant LowB
    ServerB.count < 2
instance small
    Node = 2
    crashes <= 1
"""


def load(text: str, **others: str) -> ir.Spec:
    return load_files({"ping": PING, "top": text, **others}, "top")


def explore(spec: ir.Spec) -> tuple[int, dict[str, str]]:
    verdict = check(spec, spec.instances[0], ALL_FINDINGS, engine=interpreter_up_to(20_000))
    assert not verdict.cut
    return verdict.census.states, {p.name: p.status.value for p in verdict.properties}


def error_of(text: str, **others: str) -> Diagnostic:
    with pytest.raises(SpecError) as raised:
        load(text, **others)
    return raised.value.diagnostics[0]


@pytest.mark.slow
def test_a_component_that_is_used_twice_has_the_states_and_verdicts_of_the_spec_written_out() -> None:
    states, results = explore(load(TWICE))
    plain = {re.sub(r"(\w)::(\w+)", lambda name: name[2] + name[1].upper(), key): each for key, each in results.items()}
    assert (states, plain) == explore(load(WRITTEN_OUT))
    assert (results["a::Low"], results["b::Low"], results["a::Behind"]) == ("violated", "holds", "holds")


def test_a_component_can_have_components_and_bases() -> None:
    text = "spec Top\nsort P\ncomponent t of more\n    Node = P\nrole P\n    fault crash\n"
    text += "instance small\n    P = 1\n    t::b::most = 1\n    crashes <= 1\n"
    twice = replaced(TWICE, ("Node = 2", "Node = 1"))
    top, alone = load(text, twice=twice, more="spec More extends twice\n"), load(twice)
    assert "P.t::a::ask" in {action.qualified for action in top.actions}
    assert [source.name for source in top.bases] == ["more.spec", "twice.spec", "ping.spec"]
    verdicts = [check(spec, spec.instances[0], ALL_FINDINGS, engine=interpreter_up_to(999)) for spec in (top, alone)]
    assert summary(verdicts[0]) == summary(verdicts[1])


def test_an_extension_can_replace_a_part_of_an_inherited_component() -> None:
    text = "spec Top extends twice\nrole a::Server\n    replace on a::Ask(m)\n        self.count := 1\n"
    text += "instance small\n    Node = 1\n    b::most = 1\n    crashes <= 0\n"
    assert explore(load(text, twice=TWICE))[1]["a::Low"] == "holds"


def test_a_definition_of_the_outer_spec_does_not_capture_a_field_in_a_range() -> None:
    inner = "spec In\nsingle role R\n    durable top: 0..2 = 1\n    durable got: 0..2 = 0\n"
    inner += "    action take(i in 0..top)\n        got := i\n"
    text = "spec Top\ncomponent c of inner\ndefine top = 2\nconstant got: Int\nstate x: 0..got = 0\n"
    assert explore(load(text + "instance small\n    got = 1\n", inner=inner))[0] == 2


def test_a_guard_and_a_fairness_for_many_steps_stay_within_their_component() -> None:
    inner = "spec In\nsort N\nmessage M to N\nnetwork reordering\nrole N\n    require false\n"
    inner += "    action go\n        send M to self\n    on M\n        skip\nfair handlers\nfair N\n"
    text = "spec Top\nsort P\ncomponent c of inner\n    N = P\nmessage Own to P\nnetwork reordering\nrole P\n"
    text += "    durable on: Bool = false\n    action flip\n        on := true\n    on Own\n        skip\n"
    spec = load(text + "instance small\n    P = 1\n", inner=inner)
    assert {action.qualified for action in spec.actions if action.fairness} == {"P.c::go", "P.on c::M"}
    assert explore(spec)[0] == 2


def test_each_component_keeps_its_network() -> None:
    spec = load(TWICE + "message Own from Node to Node\nnetwork fifo\nreplace network lossy, fifo for b::Ask\n")
    assert spec.network is not None and spec.network.kind == "fifo"
    assert [(each.messages, each.kind) for each in spec.other_networks] == [(("a::Ask",), "bag"), (("b::Ask",), "fifo")]


def test_the_elements_of_a_component_have_names_in_instances_and_in_the_export() -> None:
    inner = "spec In\nsort Key\nconstant home: Key\nsingle role Store\n    durable at: Key = home\n"
    inner += "    action move(k in Key)\n        at := k\n"
    text = "spec Top\nsort Client\ncomponent c of inner\n"
    spec = load(text + "instance small\n    Client = 1\n    c::Key = 2\n    c::home = c::k1\n", inner=inner)
    (module,) = export(spec, spec.instances)
    (configuration,) = module.configurations.values()
    assert "c__home = c__Key_1\n" in configuration and "::" not in configuration


ORDERED = "spec In\norder T from zero\nsort S\nquorum Q of S\nsingle role One\n"
OUTER = "spec Top\nsort A\nsort B\norder U\nquorum R of B\ncomponent c of inner\n"


@pytest.mark.parametrize(
    ("line", "place", "message", "hint"),
    [
        ("Z = A", "Z", "`inner` has no sort, order, role, quorum or constant `Z`", "bind one of `T`, `S`"),
        ("S = A\n    S = B", "S", "`S` is bound twice", "delete one line"),
        ("S = 3", "3", "must be bound to the name of a type", "set `c::S` in an instance"),
        ("S = Nodes", "Nodes", "unknown sort `Nodes`", "declare the sort `Nodes`"),
        ("S = c::S", "c::S", "unknown sort `c::S`", ""),
        ("T = A", "A", "the order `T` cannot be bound to the sort `A`", "name an order"),
        ("T = U", "U", "needs an order with `zero`", "`order U from zero`"),
        ("One = A", "A", "the single role `One` cannot be bound to the sort `A`", "name a single role"),
        ("Q = R\n    S = A", "R", "`Q` has sets of `S`, but `R` has sets of `B`", "`S = B`"),
    ],
)
def test_a_wrong_binding_is_an_error(line: str, place: str, message: str, hint: str) -> None:
    error = error_of(f"{OUTER}    {line}\n", inner=ORDERED)
    assert error.span is not None and (error.code, error.span.source.name, error.span.text) == (
        "Q0222",
        "top.spec",
        place,
    )
    assert message in error.message and hint in (error.hint or "")


@pytest.mark.parametrize(
    ("old", "new", "code", "place", "text"),
    [
        ("    fault crash\n", "    fault stop\n", "Q0222", "Node", "add `fault crash` to `role Node`"),
        ("component b", "component a", "Q0202", "a", "`a` is declared twice"),
        ("most = 2", "most = 0", "Q0222", "0", "use a number from 1 to 2"),
        ("most = 2", "most = -1", "Q0222", "-1", "use a number from 1 to 2"),
        ("count: Bool = false", "count: Set[a::Client] = {}", "Q0205", "a::Client", "bound to `Node`: write `Node`"),
        ("Node\nstate", "a::Client\nstate", "Q0222", "a::Client", "bound to `Node`: write `Node`"),
        ("b::Server.count", "b.Server.count", "Q0201", "b", "`b` is a component: write its names with `::`"),
        ("require a::count", "require a::most + c::count", "Q0201", "c::count", "unknown name `c::count`"),
        ("b::Server.count > 0", "asked", "Q0201", "asked", "did you mean `a::asked`?"),
        ("extend action b::ask", "extend action b::aks", "Q0219", "extend action b::aks", "`extend action b::ask`"),
        ("instance small", "instance a::small", "Q0222", "a::small", "write `a_small`"),
        ("    b::most = 1\n", "    most = 1\n", "Q0210", "most", "b::most"),
    ],
)
def test_bad_use_is_an_error_in_the_outer_spec(old: str, new: str, code: str, place: str, text: str) -> None:
    error = error_of(replaced(TWICE, (old, new)))
    assert error.span is not None and (error.code, error.span.source.name, error.span.text) == (code, "top.spec", place)
    assert text in f"{error.message} {error.hint}"


def test_a_bound_constant_cannot_read_the_state() -> None:
    text = "spec Top\nstate x: Bool = false\ncomponent c of inner\n    flag = x\n"
    error = error_of(text, inner="spec In\nconstant flag: Bool\n")
    assert (error.code, error.message) == ("Q0409", "the constant `c::flag` cannot depend on the state")


@pytest.mark.parametrize(
    ("inner", "code", "file", "text"),
    [
        ("spec In\ndefine y = x\n", "Q0201", "inner.spec", "unknown name `x`"),
        ("spec In\ndefine y =\n", "Q0101", "inner.spec", ""),
        ("spec In\ncomponent d of top\n", "Q0215", "top.spec", "`inner` uses `top` uses `inner`"),
        ("spec In extends top\n", "Q0215", "top.spec", "`inner` is a component of itself"),
        ("spec In\nnetwork synchronous\n", "Q0222", "top.spec", "its rounds would apply to all nodes"),
    ],
)
def test_a_component_must_be_valid_alone(inner: str, code: str, file: str, text: str) -> None:
    error = error_of("spec Top\nstate x: Bool = false\ncomponent c of inner\n", inner=inner)
    assert error.span is not None and (error.code, error.span.source.name) == (code, file)
    assert text in f"{error.message} {error.hint}"
    assert "top.spec" in {span.source.name for span in (error.span, *(span for _, span in error.notes))}


def test_a_role_of_a_component_needs_its_sort() -> None:
    inner = (
        "spec Inner\nsort Node\nrole Nod\n    durable on_: Bool = false\ninvariant Off\n    forall n in Node: n.on_\n"
    )
    error = error_of("spec Outer\ncomponent part of inner\n", inner=inner)
    assert error.code == "Q0211" and "`Nod`" in error.message


def test_components_that_double_at_each_level_are_refused_early() -> None:
    texts = {f"f{i}": f"spec F\ncomponent a of f{i + 1}\ncomponent b of f{i + 1}\n" for i in range(40)}
    assert "at most 100 components" in error_of("spec Top\ncomponent c of f0\n", **texts, f40="spec F\n").message


LOCAL_WORDS = {
    *("Binding.names", "Fold.accumulator", "Labelled.label", "LetStatement.name", "Parameter.name", "FaultItem.kind"),
    *("NetworkItem.flags", "HandlerItem.parameter", "ExtensionStatement.names", "AfterItem.names", "FairItem.names"),
    *("AssumingSlowLine.names", "ProofItem.names", "ProofItem.induction", "ThreadVariable.name"),
    *("WaitStatement.label", "RemoteCallStatement.label", "RemoteCallStatement.variable"),
}


def trees_in(hint):
    if isinstance(hint, type) and issubclass(hint, s.Tree):
        yield hint
    for part in [hint.__value__] if isinstance(hint, TypeAliasType) else get_args(hint):
        yield from trees_in(part)


def test_each_word_of_a_copied_declaration_is_renamed_or_local() -> None:
    """A new construct that names a declaration needs an entry in `MEANINGS`, or the outer spec could capture it."""
    todo, seen, words = list(COPIED_ITEMS), {s.Word, s.ReplaceItem, s.ExtendItem}, set()
    while todo:
        if (tree := todo.pop()) in seen:
            continue
        seen.add(tree)
        for name, hint in get_type_hints(tree).items():
            parts = {*trees_in(hint)}
            todo += parts
            if s.Word in parts and name not in MEANINGS.get(tree, {}):
                words.add(f"{tree.__name__}.{name}")
    assert words == LOCAL_WORDS


INVOICES = """spec Invoices
enum Status = unpaid, paid
enum Reply = silent, late(days: 0..1)
type State = Status
record note(seen: Bool)
record Row(paid: Bool, late: Bool, note: Bool)
type Entry = note | 0..1
state status: Status = Status.unpaid
state row: Row = Row(false, false, false)
state reply: Reply = silent
state entry: Entry = note(false)
action pay
    status := Status.paid
    row.paid := true
    reply := Reply.late(1)
    entry := note(true)
invariant Agree
    row.paid <=> FORMULA
"""


@pytest.mark.parametrize("outer", ["invoices", "billing"])
@pytest.mark.parametrize(
    "formula",
    [
        "status == State.paid",
        "status != Status.unpaid",
        "reply == Reply.late(1) and not row.late",
        "entry.note.seen and not row.note",
    ],
)
def test_a_case_in_a_component_can_have_the_name_of_a_field(formula, outer):
    files = {"invoices": INVOICES.replace("FORMULA", formula), "billing": "spec Billing\ncomponent b of invoices\n"}
    states, results = explore(load(f"spec Top\ncomponent a of {outer}\ninstance one\n    expect states 2\n", **files))
    assert (states, {*results.values()}) == (2, {"holds"}) and any(name.endswith("::Agree") for name in results)
