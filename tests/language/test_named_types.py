"""Names for types, and unions of types."""

import json
from pathlib import Path

import pytest
import quorate
from quorate.conform.conformance import conform
from quorate.source import SpecError
from quorate.verdict import Conforms, Outcome

HEAD = """\
spec Types
type Log = Seq[0..size(Slot), Slot]
type Slot = 1..N
constant N: Int
sort Node
type Nodule = Node
quorum Most of Nodule
enum Nobody = Nil
record Entry(type: Slot, node: Nodule)
type U = Nobody | Node | Slot | Log | Entry
constant some: Set[U]
state type: U = Nil
action put(x in U)
    require x in some
    type := x
instance two
    Node = 2
    N = 2
    some = {Nil, n1, 2, [1], Entry(1, n0)}
"""


@pytest.mark.parametrize(
    "formula",
    [
        "Slot minus {1} == {2} and 3 not in Slot and size(Slot) == 2",
        "type is Log => length(type) == 1 and type[1] == 1 and append(type, 2) == [1, 2]",
        "type is Entry => type.type == type.Entry.type",
        "type != 9 and type not in 3..4 and type in U",
        "(1 in type) == (type == [1])",
        "(type is Nodule) == (exists q in Most: type in q)",
        "{U(2), Nil} subset some and size(some minus Slot) == 4",
    ],
)
def test_true_formulas(formula: str) -> None:
    assert quorate.loads(f"{HEAD}invariant Holds\n    {formula}\n").check().outcome is Outcome.PASSED


def test_the_use_as_another_member_is_undefined() -> None:
    result = quorate.loads(f"{HEAD}invariant Holds\n    type + 1 > 0\n").check()
    assert result.outcome is not Outcome.PASSED
    assert "`type` is not a value of `1..N`" in str(result)


@pytest.mark.parametrize(
    ("lines", "code"),
    [
        ("type A = B?\ntype B = Set[A]\nstate a: A = none", "Q0320"),
        ("type A = 0..c\nconstant c: A", "Q0320"),
        ("type A = Bool | Set[A]\ntype B = Map[A, Bool]\ndefine f(b in B) = b[true]", "Q0406"),
        ("type A = Node | Nodule", "Q0321"),
        ("type A = Node? | Bool", "Q0321"),
        ("type A = U | Bool", "Q0321"),
        ("type A = 0..1 | Bool", "Q0321"),
        ("enum E = n2\ntype A = E | Node", "Q0321"),
        ("type A = Int | Bool", "Q0309"),
        ("type A = Int\ndefine d = A", "Q0306"),
        ("type A = Node\nrole A", "Q0211"),
        ("quorum Q of Slot", "Q0314"),
        ("type Slot = Bool", "Q0202"),
        ("    Nodule = 2", "Q0210"),
        ("type A = 1..1\ndefine d = type is A", "Q0201"),
        ("define d = type.missing", "Q0206"),
        ("define d = type == true", "Q0301"),
    ],
)
def test_errors(lines: str, code: str) -> None:
    with pytest.raises(SpecError) as raised:
        quorate.loads(f"{HEAD}{lines}\n")
    assert [each.code for each in raised.value.diagnostics] == [code]


def test_an_extension_replaces_a_type_and_does_not_see_a_private_one(tmp_path: Path) -> None:
    (tmp_path / "base.spec").write_text(
        "spec Base\ntype T = 0..1\nstate x: T = 0\naction put(v in T)\n    x := v\ninvariant Small\n    x < 2\n"
        "private proof\ntype Hidden = Bool\n"
    )
    (tmp_path / "more.spec").write_text("spec More extends base\nreplace type T = 0..2\ntype Hidden = T\n")
    assert quorate.load(tmp_path / "base.spec").check().outcome is Outcome.PASSED
    assert len(quorate.load(tmp_path / "more.spec").check().violations) == 1


@pytest.mark.parametrize(("last", "answer"), [("bob", Conforms.YES), ("Nil", Conforms.NO)])
def test_a_trace_has_plain_values(tmp_path: Path, last: str, answer: Conforms) -> None:
    spec = quorate.loads(
        "spec T\nsort Node\nenum Nobody = Nil\nrecord R(b: Bool)\ntype U = Node | Nobody | 0..1 | R | Set[Node]\n"
        "state u: U = Nil\naction put(x in U)\n    require x != Nil\n    u := x\n"
    )
    values = [1, ["bob"], {"b": True}, {"case": "Int", "Int": 0}, last]
    events = ({"action": "put", "args": {"x": value}} for value in values)
    (path := tmp_path / "run.ndjson").write_text("".join(json.dumps(event) + "\n" for event in events))
    assert conform(spec.typed, [str(path)]).answer is answer


def test_a_number_that_is_also_a_node_needs_its_member(tmp_path):
    spec = quorate.loads("spec T\nsort Node\ntype U = Node | 0..2\nstate u: U = 0\naction put(x in U)\n    u := x\n")
    events = ({"trace": 1, "nodes": {"Node": [1, 2]}}, {"action": "put", "args": {"x": 1}})
    (path := tmp_path / "run.ndjson").write_text("".join(json.dumps(event) + "\n" for event in events))
    with pytest.raises(quorate.SpecError, match="exactly one member"):
        conform(spec.typed, [str(path)])
