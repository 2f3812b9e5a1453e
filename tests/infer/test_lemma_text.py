"""Formulas as text: the text has the meaning of the formula, and reads like the lemmas of the spec."""

import random
from dataclasses import replace
from functools import cache

import pytest
import quorate
from quorate.formatting.formatter import format_source
from quorate.infer.text.formulas import clause_text, clause_texts
from quorate.infer.text.naming_style import NamingStyle
from quorate.infer.text.patch import make_patch
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.language.canonical import canonical_form
from quorate.language.formula_printer import FormulaPrinter
from quorate.language.load import load, load_source, reload
from quorate.language.traverse import binders, rewrite_bottom_up, subterms
from quorate.source import Source

from tests.catalogue import PROTOCOLS, ROOT, one_in, sample


@cache
def paxos() -> ir.Spec:
    text = (ROOT / "specs" / "paxos.spec").read_text()
    return load_source(Source("paxos.spec", text.partition("\n# --- proof")[0])).spec


def read(spec: ir.Spec, *lines: str, network: str = "declared") -> tuple[ir.Expr, ...]:
    text = spec.source.text + "\nlemma Read_\n" + "".join(f"    {line}\n" for line in lines)
    return next(p.clauses for p in reload(spec, network, text).properties if p.name == "Read_")


def printed(spec: ir.Spec, formulas: tuple[ir.Expr, ...]) -> list[str]:
    style = NamingStyle(spec)
    names = (style.choose_names(b for part in subterms(formula) for b in binders(part)) for formula in formulas)
    return [FormulaPrinter(spec, each).text(formula) for each, formula in zip(names, formulas, strict=True)]


STYLE = {
    "forall x in Acceptor, y in Ballot: not sent Promise(y, _) from x or not (x.promised < y)": (
        "forall a in Acceptor, b in Ballot: sent Promise(b, _) from a => b <= a.promised"
    ),
    "forall x in Ballot, y, z in Value: y == z or not sent Accept(x, y) or not sent Accept(x, z)": (
        "forall b in Ballot, v, w in Value: sent Accept(b, v) and sent Accept(b, w) => v == w"
    ),
    "forall x in Acceptor, y in Ballot, z in Value: sent Accept(y, z) or not sent Accepted(y, z) from x": (
        "forall a in Acceptor, b in Ballot, v in Value: accepted(a, b, v) => sent Accept(b, v)"
    ),
    "forall x in Acceptor: x.voted == none or not (x.promised < x.voted.ballot)": (
        "forall a in Acceptor: a.voted != none => a.voted.ballot <= a.promised"
    ),
    "forall x in Acceptor, y in Ballot: x.promised == none or x.promised != y or sent Prepare(y)": (
        "forall a in Acceptor, b in Ballot: a.promised == b => sent Prepare(b)"
    ),
    "forall x in Acceptor, y in Ballot: x.voted == none or x.voted.ballot != y or sent Accept(y, _)": (
        "forall a in Acceptor, b in Ballot: a.voted != none and a.voted.ballot == b => sent Accept(b, _)"
    ),
    "forall x, y, z in Ballot: not (y < z and x < y and sent Prepare(x) and sent Accept(z, _)) or sent Prepare(y)": (
        "forall b, c, d in Ballot: sent Accept(b, _) and sent Prepare(c) and c < d < b => sent Prepare(d)"
    ),
    "forall x in Value, unused in Ballot: not chosen(x)": "forall v in Value: not chosen(v)",
}


def test_clauses_are_written_in_the_style_of_the_spec() -> None:
    assert clause_texts(paxos(), read(paxos(), *STYLE)) == tuple(STYLE.values())


def test_lemmas_are_named_after_their_content_and_share_equal_premises() -> None:
    lines = [*list(STYLE)[:3], "forall x in Acceptor, y in Ballot: sent Prepare(y) or not sent Promise(y, _) from x"]
    found = make_patch(paxos(), read(paxos(), *lines))
    both = "PromiseMeansAtMostPromisedAndPrepare"
    assert found.names == (both, "OneValuePerAccept", "AcceptedMeansAccept", both)
    assert found.lemmas[0].text == (
        f"lemma {both}\n"
        "    forall a in Acceptor, b in Ballot:\n"
        "        sent Promise(b, _) from a => b <= a.promised and sent Prepare(b)"
    )
    assert format_source(found.spec.source) == found.text
    again = make_patch(found.spec, read(found.spec, lines[1]))
    assert again.names == ("OneValuePerAccept2",)


STORE = """
spec Store
sort Node
order Time from zero
constant origin: Node
record Parcel(sender: Node, time: Time)
state owned: Set[Node] = {origin}
state active: Set[Node] = {origin}
state underway: Map[Node, Set[Node]] = [n in Node -> {}]
state clock: Map[Node, Time] = [n in Node -> zero]
state up: Map[Node, Bool] = [n in Node -> true]
state parcels: Set[Parcel] = {}
action pass(m in Node, n in Node, k in Node)
    skip
"""
PLAIN = {
    "x == y or underway[x] == {} or underway[y] == {}": "underway[m] != {} and underway[n] != {} => m == n",
    "x in owned or underway[x] == {}": "underway[m] != {} => m in owned",
    "underway[x] == {} or x not in owned": "m in owned => underway[m] == {}",
    "underway[x] == owned or underway[x] == {}": "underway[m] != {} => underway[m] == owned",
    "x in owned or forall z in Node: z in active or x not in underway[z]": (
        "m not in owned => forall n in Node: m in underway[n] => n in active"
    ),
}
NAMES = {
    "x == y or underway[x] == {} or underway[y] == {}": "OneNodeWithUnderway",
    "x in owned and y in owned => x == y": "OneNodePerOwned",
    "x in owned => underway[y] == {}": "OwnedMeansNoUnderway",
    "x in owned => underway[y] != {}": "OwnedMeansUnderway",
    "x in owned => x not in underway[y]": "OwnedExcludesUnderway",
    "x in owned => underway[x] == underway[y]": "OwnedMeansSameUnderway",
    "x in owned => underway[x] subset active": "OwnedMeansUnderwayPartOfActive",
    "x in owned => x not in active and up[x]": "OwnedMeansNotActiveAndUp",
    "x in owned => up[x] == false": "OwnedMeansNotUp",
    "x in owned => forall z in Node: z not in underway[x]": "OwnedMeansNotUnderway",
    "x in owned => clock[y] <= clock[x]": "OwnedMeansClockOrdered",
    "x in owned => zero < clock[x]": "OwnedMeansClockAboveZero",
    "x in owned and up[x] => underway[x] == {}": "OwnedAndUpMeansNoUnderway",
    "x in underway[y] => y in underway[x]": "UnderwayIsClosed",
    "x in underway[y] => underway[x] == {}": "UnderwayExcludesOtherUnderway",
    "x in underway[y] => x != y": "NeverUnderwayForItself",
    "underway[origin] == {}": "AlwaysNoUnderwayForOrigin",
    "x in underway[y] => x in owned or x in active or up[x]": "UnderwayMeansActiveOrOwnedOrUp",
    "x != y => x in underway[y]": "DifferentNodeMeansUnderway",
    "underway[x] == owned or underway[x] == {}": "UnderwayMeansUnderwayIsOwned",
    "origin in owned": "OriginIsInOwned",
    "origin in active": "OriginIsInActive",
    "x not in owned": "NeverOwned",
    "forall p in parcels: p.sender in owned": "ParcelsMeansSenderInOwned",
}


@cache
def store() -> ir.Spec:
    return load_source(Source("store.spec", STORE)).spec


@pytest.mark.parametrize(("body", "expected"), PLAIN.items())
def test_a_clause_about_sets_is_written_as_an_implication(body: str, expected: str) -> None:
    (formula,) = read(store(), f"forall x, y in Node: {body}")
    assert clause_text(store(), formula).partition(": ")[2] == expected


@pytest.mark.parametrize(("body", "name"), NAMES.items())
def test_a_name_has_the_relations_and_negations_of_its_lemma(body: str, name: str) -> None:
    assert make_patch(store(), read(store(), f"forall x, y in Node: {body}")).names == (name,)


@pytest.mark.parametrize(
    ("body", "name"),
    [
        ("stock < 2", "StockIsBelow2"),
        ("stock <= 2", "StockIsAtMost2"),
        ("stock <= stock + 1", "StockIsAtMostStockPlus1"),
        ("stock > 1", "StockIsAbove1"),
        ("stock >= -1", "StockIsAtLeastMinus1"),
        ("stock == 2", "StockIs2"),
        ("busy => stock < 2", "BusyMeansStockBelow2"),
    ],
)
def test_a_name_has_the_number_that_its_lemma_compares_with(body: str, name: str) -> None:
    spec = load_source(Source("shop.spec", "spec Shop\nstate stock: -3..3 = 1\nstate busy: Bool = false\n")).spec
    assert make_patch(spec, read(spec, body)).names == (name,)


@pytest.mark.parametrize(
    ("variable", "name"),
    [("_1aMsgs", "About1aMsgs"), ("deadlock", "AboutDeadlock"), ("range", "AboutRange"), ("set", "AboutSet")],
)
def test_a_name_is_not_reserved_and_begins_with_a_letter(variable: str, name: str) -> None:
    spec = load_source(Source("odd.spec", f"spec Odd\nsort Node\nstate {variable}: Map[Node, Bool] = []\n")).spec
    assert make_patch(spec, read(spec, f"forall a, b in Node: {variable}[a] or {variable}[b]")).names == (name,)


@pytest.mark.parametrize(
    ("declaration", "names"),
    [
        ("type n = Node", "p, q"),
        ("invariant Blank\n    forall _ in Node: true", "n, p"),
        ("invariant Hidden\n    forall _a in Node: up[_a]", "n, p"),
    ],
)
def test_a_variable_is_named_neither_like_an_alias_nor_with_an_underscore(declaration: str, names: str) -> None:
    text = f"spec Odd\nsort Node\nstate up: Map[Node, Bool] = []\n{declaration}\n"
    spec = load_source(Source("odd.spec", text)).spec
    (lemma,) = make_patch(spec, read(spec, "forall one, two in Node: up[one] or up[two]")).lemmas
    assert f"forall {names} in Node:" in lemma.text


CACHE = """spec Cache
order Version from zero
record Entry(version: Version)
state cached: Entry? = none
state floor: Version = zero
state busy: Bool = false
"""


@pytest.mark.parametrize(
    ("body", "name"),
    [
        ("cached != none => floor <= cached.version", "CachedVersionIsAtLeastFloor"),
        ("cached != none => floor < cached.version", "CachedVersionIsAboveFloor"),
        ("cached != none => cached.version <= floor", "CachedVersionIsAtMostFloor"),
        ("busy and cached != none => cached.version < floor", "BusyMeansCachedVersionBelowFloor"),
    ],
)
def test_a_name_does_not_repeat_the_optional_value_that_its_lemma_is_about(body: str, name: str) -> None:
    spec = load_source(Source("cache.spec", CACHE)).spec
    assert make_patch(spec, read(spec, body)).names == (name,)


ANY_STATE = """
spec AnyState
sort Node
order Time from zero
record Pair(time: Time, up: Bool)
enum Kind = idle, busy(since: Time), done(result: Bool?)
state a: Time? = any
state t: Pair? = any
state kind: Kind = any
state on: Map[Node, Bool] = any
state seen: Set[Node] = any
define lit(n in Node) = on[n]
action nothing
    skip
invariant Anything
    forall n in Node: lit(n) or true
instance small
    Node = 2
    Time = 2
"""
INNER = (
    "(forall z in Node: on[z] or z not in seen or not on[y])",
    "(forall z in Node: z in seen or t == none or not t.up)",
)
LITERALS = (
    *("on[x]", "on[y]", "x == y", "i < j", "j <= i", "i == j", "i == zero", "a == none", "a == i", "a < j", "j > a"),
    *("t == Pair(i, true)", "kind == idle", "kind is done", "kind == busy(j)", "on[x] == on[y]", "t == none"),
    *("(exists z in Node: not on[z])", "(forall z in Node: on[z] or z == x)", "(on[x] and a == j)"),
    *("seen == {}", "seen == {x}", "x in seen", "kind == done(none)", "kind == done(on[x])", *INNER),
)
GUARDED = (
    "t == none or {}(t.time < i)",
    "t == none or {}(t.time == j)",
    "a == none or {}(the a == i)",
    "kind is not busy or {}(kind.since == i)",
    "kind is not done or {}(kind.result == none)",
    "kind is not done or kind.result == none or {}(the kind.result)",
    "i == zero or {}(i.prev == a)",
    "not (i < j) or {}(i.next == j)",
)


def test_the_text_of_a_random_clause_has_its_meaning_in_every_state() -> None:
    rng, spec, lines = random.Random(1), load_source(Source("any.spec", ANY_STATE)).spec, []
    for _ in range(100):
        parts = [rng.choice(("{}", "not ({})")).format(text) for text in rng.sample(LITERALS, rng.randint(1, 3))]
        parts += [text.format(rng.choice(("", "not "))) for text in rng.sample(GUARDED, rng.randint(0, 2))]
        lines.append(f"forall x, y in Node, i, j in Time: {' or '.join(rng.sample(parts, len(parts)))}")
    lines += [f"forall x, y in Node: {literal} or {inner}" for literal in ("on[x]", "seen == {}") for inner in INNER]
    formulas = read(spec, *lines)
    texts = clause_texts(spec, formulas)
    interpreter = Interpreter(instantiate(spec, spec.instances[0]))
    states = rng.sample(list(interpreter.initial()), 40)
    for formula, text, again in zip(formulas, texts, read(spec, *texts), strict=True):
        try:
            assert all(interpreter.holds([formula], s) == interpreter.holds([again], s) for s in states), text
        except EvaluationError:
            pytest.fail(f"a guard has moved: {text}")


JOBS = """spec Jobs
sort Worker
sort Job
record Lease(job: Job)
enum Position = idle, running(job: Job?), leasing(lease: Lease?), done(last: Job)
state owner: Map[Job, Worker?] = []
state spare: Job? = none
role Worker
    durable at: Position = idle
action take(w in Worker, j in Job)
    require w.at is idle and owner[j] == none
    owner[j] := w
    w.at := running(j)
action finish(w in Worker)
    require w.at is running
    owner[the w.at.job] := none
    w.at := idle
invariant OneWorker
    forall a, b in Worker: a.at is running and b.at is running and a.at.job == b.at.job => a == b
instance small
    Worker = 2
    Job = 2
"""


@pytest.mark.parametrize(
    "body",
    [
        "a.at.job == none",
        "owner[the a.at.job] == a",
        "owner[a.at.lease.job] == a",
        "the a.at.lease == Lease(a.at.last)",
        "a.at == done(the a.at.job)",
        "a.at == done(the spare)",
        "a.at == running(a.at.last)",
    ],
)
def test_a_field_of_a_case_is_written_with_its_declared_type(body: str) -> None:
    def drop_conversions(expr: ir.Expr) -> ir.Expr:
        """Simplify as the search for lemmas does, which leaves the stored field in place of the declared one."""
        match expr:
            case ir.Lift(ir.Unwrap(option)) | ir.If(_, option, _):
                return option
            case _:
                return expr

    spec, line = load_source(Source("jobs.spec", JOBS)).spec, f"forall a in Worker: {body}"
    (formula,) = read(spec, line)
    assert printed(spec, (formula,)) == [line]
    assert read(spec, *printed(spec, (rewrite_bottom_up(formula, drop_conversions),)))


@pytest.mark.slow
@pytest.mark.compiler
def test_a_lemma_about_an_option_in_a_case_is_found_and_proved() -> None:
    assert quorate.loads(JOBS).infer(jobs=1).proved


GENERATED = """
spec Generated
sort Node
order Term from zero
message Ack(term: Term) from Node to Node
network lossy, reordering
role Node
    durable term: Term = zero
    buffered term
    fault partition
    define fresh = term == zero
    action ack(other in Node)
        send Ack(term) to other after sync
    on Ack(m)
        term := m.term
"""


@pytest.mark.parametrize("network", ["declared", "set"])
def test_generated_state_is_written_as_the_language_names_it(network: str) -> None:
    spec = load_source(Source("generated.spec", GENERATED)).spec
    lines = (
        "forall n in Node: synced(n.term) <= n.term",
        "forall n in Node: synced(n.fresh) => n.fresh",
        "forall n, p in Node: not n.reaches(p) <=> p.reaches(n)",
        "forall n in Node, m in n.queued(Ack): m.term <= n.term",
        "forall m in sent Ack: sent Ack(_) to m.from",
    )
    assert printed(spec, read(spec, *lines, network=network)) == list(lines)


def test_a_variable_is_not_named_like_a_declaration() -> None:
    text = "spec Clash\nsort Node\nstate n: Set[Node] = {}\naction p\n    skip\n"
    spec = load_source(Source("clash.spec", text)).spec
    (formula,) = read(spec, "forall one, two in Node: one not in n or two in n")
    assert clause_text(spec, formula) == "forall q, r in Node: q in n => r in n"


@pytest.mark.costly(per_commit=4)
@pytest.mark.parametrize("name", sample(6, one_in(40, [str(path.relative_to(ROOT)) for path in PROTOCOLS])))
def test_the_properties_of_the_gallery_are_read_back_unchanged(name: str) -> None:
    spec = load(ROOT / name).spec
    declared = (p for p in spec.properties if p.kind != "step" and not p.asserted and p.span.text == p.name)
    formulas = tuple(c for p in declared if p.name not in [r.name for r in spec.refinements] for c in p.clauses)
    texts = printed(spec, formulas)
    for formula, text, again in zip(formulas, texts, read(spec, *texts), strict=True):
        # `[… for …]` is read as a fold of another kind, and `a < b < c` as a conjunction of its own.
        before, after = (canonical_form(rewrite_bottom_up(each, flat)) for each in (formula, again))
        assert before == after or "fold" in text, text


def flat(expr: ir.Expr) -> ir.Expr:
    if not isinstance(expr, ir.And):
        return expr
    return replace(
        expr, items=tuple(p for item in expr.items for p in (item.items if isinstance(item, ir.And) else [item]))
    )
