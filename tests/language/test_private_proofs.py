"""A spec means the same with and without its private proof, or else nothing is proved about it."""

import pytest
from quorate.language.load import load_source
from quorate.prove.prove import spec_with_proof_network
from quorate.source import Source, SpecError

STEP = "state x: 0..1 = 0\naction t\n    x := 1\n"
FILES = {
    "zero": "spec Zero\nstate v: 0..1 = 0\ninvariant Zero\n    v == 0\n",
    "defined": f"spec Defined\n{STEP}define v = x\nrefinement R of zero\n",
    "mirrored": f"spec Mirrored\n{STEP}ghost v: 0..1 = 0\nghost w: 0..1 = 0\n"
    "after t\n    let y = x\n    w := y\n    v := w\nrefinement R of zero\n",
    "limited": f"spec Limited\nconstant Most: 0..1\n{STEP}invariant P\n    x <= Most\n",
    "cases": f"spec Cases\nenum E = a, b\n{STEP}invariant P\n    a == b\n",
    "nodes": f"spec Nodes\nsort Node\n{STEP}ghost old_one: Bool = true\ninvariant P\n    forall n in Node: x <= 1\n",
    "duel": "spec Duel\norder Ballot from zero\nstate b: Ballot = zero\n"
    "action retry\n    b := b.next\nliveness Ends\n    eventually b != zero\n",
    "places": f"spec Places\norder Place from zero\n{STEP}liveness Ends\n    eventually x == 1\n",
    "changed": "spec Changed extends defined\nprivate proof\nreplace define v = 0\n",
}


def for_proofs(text):
    source = Source("new.spec", f"spec New {text}\n")
    return spec_with_proof_network(
        load_source(source, read=lambda name: Source(name, FILES[name.removesuffix(".spec")])).spec
    )


@pytest.mark.parametrize(
    ("base", "private", "message", "line"),
    [
        ("duel", "role Ballot\n    ghost used: Bool = false", "change whether `Ballot` has an end", 3),
        ("places", "lemma L\n    forall p in Place: p.next != p", "change whether `Place` has an end", 2),
        ("defined", "replace define v = 0", "change `v`", 3),
        ("defined", "replace lemma R\n    true", "replace the property `R`", 3),
        ("mirrored", "after t\n    if x == 1\n        v := 0", "change `after t`", 4),
        ("mirrored", "replace after t\n    v := w\n    w := x", "change `after t`", 4),
        ("mirrored", "replace after t\n    skip", "change `after t`", 2),
        ("mirrored", "replace ghost w: 0..1 = 1", "change `w`", 3),
        ("limited", "replace ghost Most: 1..1 = 1", "replace `Most`, which is part of the protocol", 3),
        ("limited", "replace ghost x: 0..1 = 0", "replace `x`, which is part of the protocol", 3),
        ("cases", "replace enum E = b\ndefine a = b", "change `a`", 4),
        ("cases", "replace enum E = b, a", "change `E`", 3),
    ],
)
def test_a_change_of_meaning_is_refused(base, private, message, line):
    with pytest.raises(SpecError) as error:
        for_proofs(f"extends {base}\nprivate proof\n{private}")
    found = [(d.message, d.span.line) for d in error.value.diagnostics if d.code == "Q0221"]
    assert found == [(f"a private proof cannot {message}", line)]


@pytest.mark.parametrize("text", ["extends changed with proof", f"\n{STEP}refinement Q of changed"])
def test_also_in_a_spec_that_builds_on_it(text):
    with pytest.raises(SpecError, match="a private proof cannot change `v`"):
        for_proofs(text)


def test_a_name_from_below_does_not_turn_the_comparison_off():
    with pytest.raises(SpecError, match="a private proof cannot change `v`"):
        for_proofs("extends defined\ndefine named = fine\nprivate proof\ndefine fine = true\nreplace define v = 0")


@pytest.mark.parametrize("public", [f"\n{STEP}refinement R of zero", "extends defined without v"])
def test_a_mapping_cannot_be_private(public):
    with pytest.raises(SpecError, match="the spec is incomplete without its private proof"):
        for_proofs(f"{public}\nprivate proof\ndefine v = 0")


@pytest.mark.parametrize(
    "text",
    [
        "changed",
        "nodes\nprivate proof\nrole Node\n    ghost seen: Bool = false\nafter t\n    forall n in Node: n.seen := true",
        "nodes\nprivate proof\nrecord R(a: Bool, b: Bool)\nghost g: Map[Node, R] = [n in Node -> R(any, any)]",
        "nodes\nprivate proof\nrecord R(a: Bool, b: Bool)\nreplace ghost old_one: R = R(any, true)",
        "nodes\nlemma L\n    fine\nproof P from M\ninstance I\n    Node = 1\n    check M\n"
        "private proof\ndefine fine = exists n in Node: true\nlemma M\n    true",
        "mirrored\nprivate proof\nghost g: 0..1 = 0\nafter t\n    let z = v\n    g := z\n    assert A: g == v",
        "duel\nprivate proof\nghost g: Ballot = zero\nlemma L\n    g.next != zero",
    ],
)
def test_a_private_proof_that_changes_nothing(text):
    assert for_proofs(f"extends {text}").name == "New"
