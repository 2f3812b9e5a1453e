"""The edits that add lemmas and change `proof` lines: they touch nothing else, and never a base."""

import pytest
from quorate.infer.text.patch import Patch, Premises, make_patch
from quorate.language import ir
from quorate.language.load import load_source, make_expression_reader
from quorate.source import Source, SpecError

from tests.edits import replaced

STEPS = """\
spec Lights
state red: Bool = false
state green: Bool = false
action go
    green := not red
invariant Safe
    not (red and green)
"""
PROOF = """
lemma Dark  # why
    not red
    # still about Dark

lemma Other
    red => green

proof Safe
    from Dark,  # first
        Other   # second
proof Other by go from Dark
"""
INSTANCE = "\n# The only instance.\ninstance small\n"
NEW = "\nlemma NeverGreen\n    not green\n"


def spec_of(text: str, base: str = "") -> ir.Spec:
    return load_source(Source("lights.spec", text), read=lambda name: Source(name, base)).spec


def amend(text: str, *proofs: Premises, removed: tuple[str, ...] = (), base: str = "") -> Patch:
    spec = spec_of(text, base)
    return make_patch(spec, [make_expression_reader(spec, {})("not green", None)], proofs, removed)


def test_the_first_lemma_stands_before_the_instances_and_their_comments() -> None:
    assert amend(STEPS + INSTANCE).text == STEPS + NEW + INSTANCE


def test_a_missing_last_newline_stays_missing() -> None:
    assert amend(STEPS.rstrip()).text == STEPS + NEW.rstrip()


def test_lemmas_follow_the_last_lemma_and_proofs_the_last_proof() -> None:
    found = amend(STEPS + PROOF + INSTANCE, Premises("Dark", ("Dark", 0), "go"))
    proof = replaced(PROOF, ("red => green\n", "red => green\n" + NEW))
    assert found.text == STEPS + proof + "\nproof Dark by go\n    from Dark, NeverGreen\n" + INSTANCE


def test_premises_are_added_to_the_line_that_is_there() -> None:
    found = amend(STEPS + PROOF, Premises("Safe", (0, "Dark")), Premises("Other", (0,), "go"), Premises(0, ("Dark",)))
    assert found.text.endswith(
        "proof Safe\n    from Dark,  # first\n        Other, NeverGreen   # second\n"
        "proof Other by go from Dark, NeverGreen\n\nproof NeverGreen\n    from Dark\n"
    )
    assert found.proofs[1:] == ("proof Other by go from Dark, NeverGreen", "proof NeverGreen\n    from Dark")


def test_a_long_list_of_premises_is_wrapped() -> None:
    name = "L" + "o" * 80 + "ng"
    found = amend(f"{STEPS}lemma {name}\n    not red\nproof Safe\n    from {name}\n", Premises("Safe", (0,)))
    assert found.text.endswith(f"    from {name},\n        NeverGreen\n")


def test_a_removed_lemma_becomes_a_comment_and_leaves_the_proofs() -> None:
    found = amend(STEPS + PROOF, removed=("Dark",))
    assert "# lemma Dark  # why\n#     not red\n    # still about Dark\n" in found.text
    assert found.text.endswith("# first\nproof Safe\n    from Other   # second\n# proof Other by go from Dark\n")
    assert found.dropped == ("Other by go",)
    assert [p.name for p in found.spec.properties] == ["Safe", "Other", "NeverGreen"]


def test_a_proof_without_names_is_dropped() -> None:
    assert amend(STEPS + PROOF, Premises("Safe", ())).spec.proofs == ()


def test_the_declarations_of_a_base_are_replaced() -> None:
    found = amend("spec More extends base\n", Premises("Other", (0,), "go"), removed=("Dark",), base=STEPS + PROOF)
    assert found.text == (
        f"spec More extends base\n\nreplace lemma Dark\n    true\n{NEW}\n"
        "replace proof Other by go from Dark, NeverGreen\n"
    )
    again = make_patch(found.spec, [], [Premises("Other", ("Safe",), "go")])
    assert again.text == found.text.rstrip() + ", Safe\n"


def test_an_inherited_proof_cannot_be_dropped() -> None:
    with pytest.raises(SpecError, match="the inherited `proof Safe` cannot be removed"):
        amend("spec More extends base\n", Premises("Safe", ()), base=STEPS + PROOF)


HINTED = """
sort Node
define dark = not red
folded dark
lemma Dark
    forall n in Node: dark
private proof
proof Safe unfolding dark  # no premise
proof Dark by go from Dark(n), Safe
    unfolding dark
"""


def test_the_hints_of_a_proof_stay() -> None:
    found = amend(STEPS + HINTED, Premises("Safe", (0,)), Premises("Dark", ("Dark",), "go"))
    assert found.text.endswith(
        "private proof\nproof Safe unfolding dark  # no premise\n    from NeverGreen\n"
        "proof Dark by go from Dark(n), Safe, Dark\n    unfolding dark\n" + NEW
    )
    found = amend(STEPS + replaced(HINTED, ("(n), Safe", "(n), Gone")) + "lemma Gone\n    red\n", removed=("Gone",))
    assert found.proofs == ("proof Dark by go\n    from Dark(n)\n    unfolding dark",)
