"""A name means what the text binds it to, also where the elaborator generates or replaces names."""

import re

import pytest
import quorate
from quorate.language.elaborate.formulas.collections import OVERRIDABLE_FUNCTIONS

from tests.edits import replaced
from tests.language.test_compose import loaded

CHANGES = """spec Changes
sort N
state s: Seq[0..2, 0..2] = [0, 1]
state owners: Seq[0..1, N] = any
state weight: Map[N, 0..1] = [n in N -> 0]
action swap(owner in N)
    s := [2, 2]
    weight := [n in N -> 1]
    owners := [owner]
step Claim
    {}
instance i
    N = 2
"""


@pytest.mark.parametrize("engine", ["interpreter", "plain"])
@pytest.mark.parametrize(
    ("claim", "holds"),
    [
        ("(sum x in s: old(x)) == 4", True),
        ("(sum x in s: old(x)) == (sum x in old(s): x)", False),
        ("(sum x in old(s), y in s: old(x + y)) == 2 * (sum x in old(s): x) + 8", True),
        ("[old(n) for n in owners] == owners", True),
        ("(sum n in owners: weight[n] - old(weight[n])) == 1", False),
    ],
)
@pytest.mark.slow
def test_old_does_not_change_the_item_of_a_sequence(claim, holds, engine):
    verdict = quorate.loads(CHANGES.format(claim)).check(engine=engine)
    assert [each.name for each in verdict.violations] == ([] if holds else ["Claim"])


FIELD_M = """spec Field
sort S
record R(x: 0..1)
message M(x: 0..1) to S
network lossy, duplicating, reordering
role S
    durable m: R = R(1)
    durable done: Bool = false
    ghost seen: 0..1 = 0
    action go
        fair
        send M(0) to self
    on M
        done := true
instance i
    S = 1
    allow deadlock
"""


@pytest.mark.parametrize(
    "claim",
    [
        "after S.on M\n    seen := m.x\ninvariant Claim\n    forall n in S: n.seen == 0\n",
        "fair S.on M where m.x == 0\nliveness Claim\n    forall n in S: eventually n.done\n",
    ],
)
def test_the_unnamed_message_of_a_handler_hides_no_field(claim):
    assert [each.name for each in quorate.loads(FIELD_M + claim).check().violations] == ["Claim"]


@pytest.mark.parametrize(
    "declarations",
    [
        "message M(inner: M?) to S\nnetwork reordering",
        "message M from M\nnetwork reordering",
        "quorum Q of Q",
        "enum Limit = upto(n: 0..3), top\nconstant N: 0..top",
        "enum Limit = upto(n: 0..3), top\nrecord R(x: 0..top)",
    ],
)
def test_a_declaration_that_cannot_be_entered_is_an_error(declarations):
    with pytest.raises(quorate.SpecError) as error:
        quorate.loads(f"spec T\nsort S\n{declarations}\n")
    assert len(error.value.diagnostics) == 1


POPS = "spec Base\nstate s: Seq[0..2, Bool] = [true]\naction pop\n    require s != []\n    s := tail(s)\n"
TAIL = "define tail(q in Seq[0..2, Bool]) = q\n"


def error_codes(load, *arguments, **options):
    try:
        load(*arguments, **options)
    except quorate.SpecError as error:
        return [each.code for each in error.diagnostics]
    return []


def test_a_declaration_that_takes_a_built_in_word_from_a_base_is_an_error(tmp_path):
    for name, text in {"base": POPS, "one": f"spec One extends base\n{TAIL}", "two": "spec Two extends one\n"}.items():
        (tmp_path / f"{name}.spec").write_text(text)
    for name in ("one", "two"):
        assert error_codes(quorate.load, tmp_path / f"{name}.spec") == ["Q0817"]
    assert not error_codes(quorate.loads, POPS + TAIL)


def test_a_private_proof_cannot_take_a_built_in_word():
    with pytest.raises(quorate.SpecError, match="changes the meaning of this built-in word above `private proof`"):
        quorate.loads(f"{POPS}private proof\n{TAIL}")


@pytest.mark.parametrize("word", OVERRIDABLE_FUNCTIONS)
def test_each_function_that_a_spec_can_declare_gets_the_error(tmp_path, word):
    base, own = replaced(POPS, ("tail", word)), replaced(TAIL, ("tail", word))
    (tmp_path / "base.spec").write_text(base)
    (tmp_path / "one.spec").write_text(f"spec One extends base\n{own}")
    assert error_codes(quorate.load, tmp_path / "one.spec") == ["Q0817"]
    assert not error_codes(quorate.loads, base + own)


@pytest.mark.parametrize("word", ["ahead", "keys", "merge", "positions", "queued", "updated"])
def test_a_private_definition_of_an_earlier_release_still_loads(word):
    spec = quorate.loads(replaced(f"{POPS}private proof\n{TAIL}", ("tail", word)))
    assert "Q0218" in [each.code for each in spec.warnings]


def test_a_bound_name_any_is_no_open_entry():
    text = "spec S\nsort N\nstate m: Map[N, N] = [any in N -> any]\naction a\n    skip\n"
    assert quorate.loads(text + "instance i\n    N = 2\n").check().census.states == 1


def test_a_field_of_a_lie_does_not_take_the_place_of_the_node():
    spec = quorate.loads(
        "spec S\nsort N\nmessage M(self: N) from N\nnetwork lossy, duplicating, reordering\n"
        "role N\n    fault byzantine where true\n    ghost lied: Bool = false\n    on M\n        skip\n"
        "after N.lie M\n    lied := true\ninvariant Liar\n    forall m in sent M: m.from.lied\n"
        "instance i\n    N = 2\n    allow deadlock\n"
    )
    assert spec.check().assurance is quorate.Assurance.EXHAUSTIVE


WATCHED = """spec Base
sort N
message M(v: 0..1) from N to N
network lossy, duplicating, reordering
role N
    fault byzantine where self == bad
    durable w: 0..1 = 1
    action go
        send M(1) to self
    on M
        skip
constant bad: N
record Z(v: 0..1)
ghost g: Bool = false
"""
HANDLED = "after N.on M\n    g := m.v == 1\n"
LIED = "after N.lie M\n    g := v == 1 and exists i in 0..v: i == w\n"


def meaning(text, **bases):
    """The ghost updates and the fairness of the steps, without the uids of bound names."""
    actions = loaded(text, **bases).spec.actions
    return re.sub(r"uid=\d+", "", repr([(a.ghost_updates, a.fairness) for a in actions]))


@pytest.mark.parametrize(
    ("block", "declaration"),
    [
        (HANDLED, "define m = Z(0)"),
        (HANDLED, "role N\n    ghost m: Z = Z(0)"),
        ("fair N.on M where m.v == 1\n", "define m = Z(0)"),
        (LIED, "define v = 0"),
        (LIED, "enum E = v, other"),
    ],
)
def test_a_later_declaration_takes_no_parameter_from_a_block(block, declaration):
    base = WATCHED + block
    alone = meaning(base)
    assert meaning(f"spec Main extends base\n{declaration}\n", base=base) == alone
    assert meaning(f"spec Main extends base\nprivate proof\n{declaration}\n", base=base) == alone
    siblings = {"base": WATCHED, "one": f"spec One extends base\n{declaration}\n"}
    assert meaning("spec Main extends one, two\n", two=f"spec Two extends base\n{block}", **siblings) == alone


def test_a_declaration_that_a_block_sees_hides_the_parameter():
    assert "Call" not in meaning(f"{WATCHED}{HANDLED}private proof\ndefine m = Z(0)\n")
    own = meaning(f"{WATCHED}define m = Z(0)\n{HANDLED}")
    assert "Call" in own
    assert meaning(f"{WATCHED}private proof\ndefine m = Z(0)\n{HANDLED}") == own
    assert meaning(f"spec Main extends base\n{HANDLED}", base=f"{WATCHED}define m = Z(0)\n") == own
    assert "Call" not in meaning(
        f"spec Main extends base\n{HANDLED}", base=f"{WATCHED}private proof\ndefine m = Z(0)\n"
    )


def test_a_parameter_does_not_take_the_place_of_a_definition_that_is_left_out():
    with pytest.raises(quorate.SpecError, match="unknown name `m`"):
        loaded("spec Main extends base without m\n", base=f"{WATCHED}define m = Z(0)\n{HANDLED}")


def test_a_new_field_of_a_message_hides_no_field_of_the_node_in_a_base():
    text = "spec Main extends base\nreplace message M(v: 0..1, w: 0..1) from N to N\n"
    text += "role N\n    replace action go\n        skip\n"
    assert meaning(text, base=WATCHED + LIED) == meaning(WATCHED + LIED)


@pytest.mark.parametrize(
    ("text", "count"),
    [
        ("enum Mode = any, one\nstate m: Mode = any", 1),
        ("enum Mode = any, one\nstate m: Bool = any", 0),
        ("sort N\nconstant any: Bool\nrole N\n    durable m: Bool = any", 1),
        ("state flag: Bool = any\ninitially flag\n    true", 1),
        ("state flag: Bool = any\ninitially Start\n    flag", 0),
    ],
)
def test_a_word_that_does_not_mean_its_declaration_is_an_error(text, count):
    assert error_codes(quorate.loads, f"spec S\n{text}\n") == ["Q0817"] * count


def test_an_extension_cannot_read_a_field_that_the_neighbour_hides():
    base = "spec Base\norder N\nrole N\n    durable next: N = self\n"
    with pytest.raises(quorate.SpecError) as error:
        loaded("spec Main extends base\ninvariant Moved\n    forall n in N: n.next != n\n", base=base)
    assert [(each.code, each.span.text) for each in error.value.diagnostics] == [("Q0816", "n.next")]


@pytest.mark.parametrize(
    ("head", "more", "count"),
    [
        ("own, pops", "", 1),
        ("pops, own", "", 1),
        ("both without tail", TAIL, 0),
        ("both", "", 0),
        ("roles", f"role B\n    {TAIL}", 1),
        ("roles", f"sort C\nrole C\n    {TAIL}", 0),
    ],
)
def test_a_word_that_changes_its_meaning_in_a_base_is_an_error(head, more, count):
    step = "    durable s: Seq[0..2, Bool] = [true]\n    action pop\n        s := tail(s)\n"
    roles = f"spec Roles\nsort A\nsort B\nrole A\n    {TAIL}{step}role B\n{step}"
    bases = {"pops": POPS, "own": f"spec Own\n{TAIL}", "both": POPS + TAIL, "roles": roles}
    assert error_codes(loaded, f"spec Main extends {head}\n{more}", **bases) == ["Q0817"] * count


def test_a_spec_that_leaves_out_the_definition_of_a_built_in_word_gets_a_warning():
    found = loaded("spec Main extends both without tail\n", both=POPS + TAIL).warnings
    assert [each.code for each in found].count("Q0218") == 1
