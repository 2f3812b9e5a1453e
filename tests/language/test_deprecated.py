"""`deprecated` lines, and other names of a base that must keep their meaning in an extension."""

from pathlib import Path

import pytest
import quorate
from quorate.language.load import load
from quorate.source import SpecError

COUNTER = """spec Base
state x: 0..9 = 0
action up
    require x < 3
    x := x + 1
invariant Small
    x <= 5
"""

BASE = f"""{COUNTER}
deprecated define below(n in 0..9) = x < n
deprecated lemma Six
    below(6)
deprecated explicit lemma Seven
    -1 < x and x < 7
deprecated lemma Wrong
    x < 2
deprecated proof Six from Small
deprecated proof Seven
    from Six
deprecated proof Small by up from Seven
deprecated Tiny = Small
"""


@pytest.fixture
def extension(tmp_path):
    def write(text, base=BASE):
        (tmp_path / "base.spec").write_text(base)
        (tmp_path / "mine.spec").write_text(f"spec Mine extends base {text}\n")
        return tmp_path / "mine.spec"

    return write


@pytest.mark.parametrize(
    ("text", "names", "proofs"),
    [
        ("", "", ""),
        ("\ninvariant I\n    below(8)", "I below", ""),
        ("\ninvariant I\n    x < 8\nproof I from Seven", "I Seven Six below", "I Seven Six"),
        ("\ninstance i\n    check Six", "Six below", "Six"),
        ("without Wrong", "", ""),
        ("without Wrong\nlemma Wrong\n    x < 4", "Wrong", ""),
        ("without proof of Six", "Six below", ""),
        ("without proof except Six", "Six below", "Six"),
        ("\nreplace lemma Wrong\n    x < 4", "Wrong", ""),
        ("\nreplace proof Small by up from Small", "Seven Six below", "Seven Six Small"),
        ("\nproof Small by up from Small", "", "Small"),
        ("\nlemma Seven\n    x < 4\ninstance i\n    check Seven", "Seven", ""),
        ("\nstate below: Bool = true\ninvariant I\n    below", "I", ""),
        ("\ninvariant I\n    exists below in 0..9: x == below", "I", ""),
        ("\nreplace invariant Tiny\n    x < 4", "", ""),
        ("\ninvariant I\n    x < 8\nproof I from Tiny", "I", "I"),
        ("\ninvariant Tiny\n    x < 4", "Tiny", ""),
    ],
)
def test_a_spec_has_only_the_deprecated_declarations_that_it_uses(extension, text, names, proofs):
    spec = load(extension(text)).spec
    assert {each.name for each in (*spec.properties, *spec.definitions)} == {"Small", *names.split()}
    assert {each.name for each in (*spec.proofs, *spec.step_proofs)} == set(proofs.split())


RELATIVES = {
    "own_tiny": "extends base\ninvariant Tiny\n    x < 1",
    "new_tiny": "extends base\nreplace invariant Tiny\n    x < 8",
    "own_below": "extends base\ndefine below(n in 0..9) = true",
    "uses_below": "extends base\ninvariant I\n    below(1)",
    "unrelated": "\ninvariant Tiny\n    false\nlemma Six\n    false",
    "renamed": "\ninvariant Other\n    false\ndeprecated Tiny = Other",
}


@pytest.fixture(params=[list, reversed])
def combined(tmp_path, request):
    def write(bases, text=""):
        (tmp_path / "base.spec").write_text(BASE)
        mine = f"extends {', '.join(request.param(bases.split()))}\n{text}"
        for name, rest in {**RELATIVES, "mine": mine}.items():
            (tmp_path / f"{name}.spec").write_text(f"spec S {rest}\n")
        return tmp_path / "mine.spec"

    return write


@pytest.mark.parametrize(
    ("bases", "files"),
    [
        ("own_tiny new_tiny", {"Small": "new_tiny", "Tiny": "own_tiny"}),
        ("unrelated new_tiny", {"Small": "new_tiny", "Tiny": "unrelated", "Six": "unrelated"}),
        ("renamed new_tiny", {"Small": "new_tiny", "Other": "renamed"}),
    ],
)
def test_another_base_does_not_change_what_a_former_name_means(combined, bases, files):
    assert {each.name: Path(each.span.source.name).stem for each in load(combined(bases)).spec.properties} == files


@pytest.mark.parametrize(
    ("bases", "text", "code", "name"),
    [
        ("own_below uses_below", "", "Q0202", "below"),
        ("own_below", "instance i\n    check Six", "Q0202", "below"),
        ("base", "define below(n in 0..9) = true\ninstance i\n    check Six", "Q0202", "below"),
        ("base unrelated", "instance i\n    check Tiny", "Q0202", "Tiny"),
        ("base unrelated", "instance i\n    check Six", "Q0202", "Six"),
        ("base unrelated", "replace invariant Tiny\n    true", "Q0202", "Tiny"),
        ("base unrelated", "replace lemma Six\n    true", "Q0202", "Six"),
        ("base renamed", "instance i\n    check Tiny", "Q0202", "Tiny"),
        ("uses_below", "deprecated I = Small\ninstance i\n    check I", "Q0202", "I"),
        ("base", "deprecated Z = Nothing\ninstance i\n    check Z", "Q0207", "Nothing"),
        ("base", "deprecated Z = x", "Q0201", "x"),
        ("base", "deprecated Z = Tiny", "Q0201", "Tiny"),
    ],
)
def test_a_name_needs_exactly_one_meaning(combined, bases, text, code, name):
    with pytest.raises(SpecError) as raised:
        load(combined(bases, text))
    assert any(each.code == code and f"`{name}`" in each.message for each in raised.value.diagnostics)


def test_an_added_invariant_can_use_them(extension):
    assert [each.name for each in load(extension(""), invariants=["below(4)"]).spec.definitions] == ["below"]


@pytest.mark.slow
@pytest.mark.parametrize(("lemma", "proved"), [("Seven", True), ("Wrong", False)])
def test_a_deprecated_lemma_is_proved_where_it_is_used(extension, lemma, proved):
    assert (
        quorate.load(extension(f"\ninvariant I\n    x < 8\nproof I from {lemma}")).prove().outcome
        is quorate.Outcome.PASSED
    ) is proved


@pytest.mark.parametrize("text", ["invariant I\n    false", "action a\n    skip", "replace invariant Small\n    false"])
def test_the_protocol_and_its_guarantees_cannot_be_deprecated(extension, text):
    with pytest.raises(SpecError, match="unexpected"):
        load(extension(f"\ndeprecated {text}"))


def test_deprecated_is_still_a_name(extension):
    text = "\nstate deprecated: Bool = false\naction a\n    deprecated := true\nreachable R\n    deprecated"
    assert "deprecated" in [each.name for each in load(extension(text)).spec.variables]


@pytest.mark.parametrize(
    ("text", "kept", "warns"),
    [
        ("", False, True),
        ("without Low", False, False),
        ("without proof", False, False),
        ("without proof except Low", True, False),
        ("with proof", True, False),
    ],
)
def test_a_public_assertion_is_not_lost_in_silence(extension, text, kept, warns):
    base = f"{COUNTER}after up\n    assert Low: x < 4\nprivate proof\nafter up\n    assert Hidden: x > 0\n"
    found = load(extension(text, base))
    assert ("Low" in [each.name for each in found.spec.properties]) is kept
    assert ["`Low`" in each.message for each in found.warnings if each.code == "Q0218"] == [True] * warns


@pytest.mark.parametrize(
    "formula",
    [
        "Node minus seen != seen",
        "Node subset seen union Node",
        "size(Node) == 1",
        "Node == seen or seen == {}",
        "size(subsets(Node)) == 2",
        "forall n in Node: n in all",
    ],
)
def test_a_sort_stays_a_set_in_the_base_of_a_single_role(extension, formula):
    base = "spec Base\nsort Node\nstate seen: Set[Node] = any\nrole Node\n    durable up: Bool = true\n"
    base += f"define all = Node\ninvariant I\n    {formula}\n"
    path = extension("\nsingle role Node\ninvariant J\n    Node.up\ninstance i\n    allow deadlock", base)
    assert quorate.load(path).check(engine="interpreter").outcome is quorate.Outcome.PASSED


def test_the_former_name_of_a_deleted_property_is_a_warning(combined):
    assert "Q0201" in [each.code for each in load(combined("base", "deprecated Z = Nothing")).warnings]
