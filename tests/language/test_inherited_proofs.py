"""`with proof`, `without …` and `private proof`: which parts of the proof of a base a spec inherits."""

from dataclasses import replace

import pytest
from quorate.language import ir
from quorate.language.canonical import canonical_form
from quorate.language.load import load_source
from quorate.language.traverse import statements
from quorate.source import Source, SpecError

from tests.edits import replaced

PROTOCOL = """
role Node
    durable count: 0..2 = 0
    action up
        require count < 2
        count := count + 1

invariant Bounded
    forall n in Node: n.count <= 2
"""

PROOF = """
role Node
    ghost moved: Bool = false

ghost seen: Set[Node] = {}
define is_seen(n in Node) = n in seen
folded is_seen

after Node.up(n)
    if n.count > 0
        seen := seen union {n}
    n.moved := true
    assert Positive: n.count > 0

lemma Seen
    forall n in Node: n.count > 0 => is_seen(n)
lemma Small
    forall n in Node: n.count < 3
proof Small by Node.up from Small
proof Bounded from Small
"""

ALIKE = """
sort Client
record Mark(moved: Bool)
role Client
    ghost moved: Bool = false
role Node
    ghost moved: Bool = false
ghost mark: Mark = Mark(false)

after Node.up(n)
    n.moved := true
    mark.moved := true
"""

BARE = """
record Mark(moved: Bool)
role Node
    ghost moved: Bool = false
    ghost met: Bool = false
    ghost mark: Mark = Mark(false)
    ghost peer: Node = self

after Node.up
    moved := true
    mark.moved := true
    peer.met := true
"""

TYPED = """
sort Client
record Mark(moved: Bool, owner: Node?)
role Client
    ghost moved: Bool = false
role Node
    ghost moved: Bool = false
ghost marks: Map[Node, Mark] = [n in Node -> Mark(false, n)]

action meet(n in Node, c in Client)
    skip
after meet
    n.moved := true
    c.moved := true
    marks[n].moved := true
    forall other in Client where not other.moved: other.moved := true
    if true
        marks[n].owner.moved := true
"""

FILES = {
    "typed": "spec Typed extends plain\n" + TYPED,
    "renewed": "spec Renewed extends typed without Node.moved\nrole Node\n    ghost moved: 0..1 = 0\n",
    "bare": "spec Bare extends plain\n" + BARE,
    "plain": "spec Plain\nsort Node\n" + PROTOCOL,
    "open": "spec Open extends plain\n" + PROOF,
    "closed": "spec Closed extends plain\nprivate proof\n" + PROOF,
    "other": "spec Other extends plain\nlemma Trivial\n    true\n",
    "reopened": "spec Reopened extends closed with proof\nlemma Again\n    forall n in Node: is_seen(n) => n.moved\n",
    "alike": "spec Alike extends plain\n" + ALIKE,
    "hidden": "spec Hidden extends alike\nprivate proof\nrole Client\n    ghost mark: Bool = true\n",
    "closed_too": "spec Too extends closed with proof\nprivate proof\nlemma Again\n    seen == seen\n",
}
WHOLE = "Bounded Positive Seen Small Node.moved seen is_seen proof-Bounded proof-Small"


def loaded(text: str) -> ir.Spec:
    return load_source(Source("new.spec", text), read=lambda name: Source(name, FILES[name[: -len(".spec")]])).spec


def parts(spec: ir.Spec) -> set[str]:
    ghosts = (v for v in spec.variables if v.kind == "ghost" and not v.name.endswith(".holds"))
    proofs = {f"proof-{p.name}" for p in (*spec.proofs, *spec.step_proofs)}
    return {each.name for each in (*spec.properties, *ghosts, *spec.definitions)} | proofs


@pytest.mark.parametrize(
    ("head", "inherited"),
    [
        ("open", WHOLE),
        ("open without proof", "Bounded Node.moved seen is_seen"),
        ("open without proof except Small, Positive", "Bounded Positive Small Node.moved seen is_seen proof-Small"),
        ("open without Small, Positive", "Bounded Seen Node.moved seen is_seen"),
        ("open without proof of Bounded", replaced(WHOLE, (" proof-Bounded", ""))),
        ("open\n    without proof, seen, is_seen, Node.moved", "Bounded"),
        ("closed", "Bounded"),
        ("closed without proof", "Bounded"),
        ("closed with proof", WHOLE),
        ("closed with proof without proof except Seen", "Bounded Seen Node.moved seen is_seen"),
        ("closed, other", "Bounded Trivial"),
        ("closed, other with proof", WHOLE + " Trivial"),
        ("closed, other with proof of closed", WHOLE),
        ("closed, other with proof of other", "Bounded Trivial"),
        ("reopened", WHOLE + " Again"),
        ("closed_too", "Bounded"),
        ("closed_too with proof", WHOLE + " Again"),
    ],
)
def test_what_is_inherited(head: str, inherited: str) -> None:
    assert parts(loaded(f"spec New extends {head}\n")) == set(inherited.split())


def test_a_private_proof_leaves_its_names_to_extensions() -> None:
    own = "state seen: Bool = false\ninvariant Small\n    forall is_seen in Node: not seen\n"
    closed, plain = (replace(loaded(f"spec New extends {base}\n{own}"), bases=()) for base in ("closed", "plain"))
    assert canonical_form(closed) == canonical_form(plain)


def test_a_ghost_variable_takes_its_assignments_and_their_branches_along() -> None:
    (up,) = loaded("spec New extends open without Seen, seen, is_seen\n").actions
    assert [getattr(each, "variable", None) for each in statements(up.ghost_updates)] == [
        "Node.moved",
        "Positive.holds",
    ]


@pytest.mark.parametrize(
    ("head", "assigned"),
    [
        ("alike without Client.moved", "Node.moved mark"),
        ("alike without Client.moved, Node.moved, mark", ""),
        ("hidden", "Node.moved mark"),
        ("bare without Node.moved", "Node.mark Node.met"),
        ("bare without Node.moved\nrole Node\n    ghost moved: Bool = false", "Node.mark Node.met"),
        ("bare without Node.met", "Node.moved Node.mark"),
        ("bare without Node.mark", "Node.moved Node.met"),
    ],
)
def test_a_ghost_variable_leaves_the_assignments_to_its_namesakes(head: str, assigned: str) -> None:
    (up,) = loaded(f"spec New extends {head}\n").actions
    assert [getattr(each, "variable", None) for each in statements(up.ghost_updates)] == assigned.split()


@pytest.mark.parametrize(
    ("head", "assigned"),
    [
        ("typed", "Node.moved Client.moved marks Client.moved Node.moved"),
        ("typed without Node.moved", "Client.moved marks Client.moved"),
        ("typed without Node.moved\nrole Node\n    ghost moved: Bool = false", "Client.moved marks Client.moved"),
        ("typed without Client.moved\nrole Client\n    ghost moved: Bool = false", "Node.moved marks Node.moved"),
        ("typed without Node.moved, marks\nghost marks: Bool = false", "Client.moved Client.moved"),
        ("renewed", "Client.moved marks Client.moved"),
        ("renewed without Node.moved, Client.moved", "marks"),
    ],
)
def test_types_decide_which_namesake_an_inherited_line_assigns(head: str, assigned: str) -> None:
    meet = next(action for action in loaded(f"spec New extends {head}\n").actions if action.name == "meet")
    assert [each.variable for each in statements(meet.ghost_updates) if isinstance(each, ir.Assign)] == assigned.split()


@pytest.mark.parametrize(
    ("private", "changed"),
    [
        ("after Node.up(n)\n    if true\n        seen := {}", "seen"),
        ("after Node.up\n    forall n in Node: n.moved := false", "Node.moved"),
        ("after Node.up\n    moved := false", "Node.moved"),
        ("replace after Node.up\n    skip", "after Node.up"),
        ("replace define is_seen(n in Node) = true", "is_seen"),
        ("role Node\n    replace ghost moved: Bool = true", "Node.moved"),
    ],
)
def test_a_private_proof_changes_only_what_lemmas_need(private: str, changed: str) -> None:
    loaded(f"spec New extends open\nprivate proof\n{private}\n")
    uses = "invariant Moved\n    forall n in Node: is_seen(n) => n.moved"
    with pytest.raises(SpecError) as error:
        loaded(f"spec New extends open\n{uses}\nprivate proof\n{private}\n")
    assert [(d.code, f"cannot change `{changed}`" in d.message) for d in error.value.diagnostics] == [("Q0221", True)]


def test_a_syntax_error_shows_the_forms_of_without() -> None:
    with pytest.raises(SpecError) as error:
        loaded("spec New extends open without proof of Bounded Small\n")
    assert "`without proof except LemmaA`" in str(error.value.diagnostics[0].hint)


def test_what_is_left_out_can_be_declared_anew() -> None:
    spec = loaded("spec New extends open without Small\nlemma Small\n    true\nproof Bounded from Seen\n")
    assert [(p.name, p.premises) for p in spec.proofs] == [("Bounded", ("Seen",))]


@pytest.mark.parametrize(
    ("head", "code", "message"),
    [
        ("open without Bounded", "Q0220", "no lemma, ghost variable or definition `Bounded` is inherited"),
        ("open without Node.count", "Q0220", "no lemma, ghost variable or definition `Node.count` is inherited"),
        ("closed without Seen", "Q0220", "no lemma, ghost variable or definition `Seen` is inherited"),
        ("open without proof except Smal", "Q0220", "no lemma `Smal` is inherited"),
        ("open without proof of Seen", "Q0220", "no proof of `Seen` is inherited"),
        ("open with proof of plain", "Q0220", "`plain` is not a base"),
        ("open without Seen except Small", "Q0101", "`except` needs `without proof`"),
        ("open without is_seen", "Q0201", "unknown definition `is_seen`"),
        ("open\nprivate proof\nstate x: Bool = true", "Q0221", "this declaration cannot be part of a private proof"),
    ],
)
def test_errors(head: str, code: str, message: str) -> None:
    with pytest.raises(SpecError) as error:
        loaded(f"spec New extends {head}\n")
    assert [(d.code, d.message) for d in error.value.diagnostics] == [(code, message)]


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("plain\nprivate proof\nreplace lemma Bounded\n    true", "cannot replace the property `Bounded`"),
        (
            "open without is_seen\ninvariant Any\n    forall n in Node: is_seen(n)\n"
            "private proof\ndefine is_seen(n in Node) = true",
            "cannot declare `is_seen` anew",
        ),
    ],
)
def test_a_private_proof_changes_no_property(text: str, message: str) -> None:
    with pytest.raises(SpecError, match=message):
        loaded(f"spec New extends {text}\n")
