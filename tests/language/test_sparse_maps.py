"""Maps with keys of any type: bags, growing functions, and their sparse form."""

import json
from pathlib import Path

import pytest
import quorate
from quorate.language.load import load_source
from quorate.source import Source, SpecError
from quorate.verdict import Status, show
from quorate.verdict.values import value_from_json, value_to_json

from tests.edits import replaced
from tests.fuzz.campaign import Campaign

BAG = """\
spec Bag
sort Node
enum Msg = ping(path: Seq[0..80, Node]), pong(round: 0..1)
state bag: Map[Msg, 0..2] = []
action post(n in Node)
    require (sum m in keys(bag): bag[m]) < 2
    bag[ping([n])] := bag[ping([n])] + 1
action take(m in keys(bag))
    bag[m] := bag[m] - 1
reachable Twice
    exists m in keys(bag): bag[m] == 2
instance two
    Node = 2
"""


def checked(text: str, **options):
    return quorate.loads(text).check(**{"engine": "interpreter", "symmetry": False, **options})


@pytest.mark.parametrize("engine", ["interpreter", pytest.param("plain", marks=pytest.mark.slow)])
def test_a_key_type_is_never_enumerated(engine: str) -> None:
    verdict = checked(BAG, engine=engine)
    (last,) = verdict.properties[0].trace.states[-1]
    assert verdict.census.states == 6 and show(last) in ("[ping([n0]) -> 2]", "[ping([n1]) -> 2]")
    assert value_from_json(json.loads(json.dumps(value_to_json(last)))) == last


@pytest.mark.parametrize(
    ("line", "kind"),
    [
        ("bag[pong(2)] := 1", "undefined"),
        ("bag[pong(2)] := 0", "undefined"),
        ("require bag[pong(2)] == 1", "undefined"),
        ("bag := merge(updated(bag, pong(2), 1), bag)", "undefined"),
        ("bag[pong(1)] := 3", "range"),
        ("bag[pong(1)] := -1", "range"),
        ("bag := [m in {pong(2)} -> 1]", "undefined"),
        ("forall m in {pong(2)}: bag[m] := 1", "undefined"),
    ],
)
def test_keys_and_values_stay_in_their_ranges(line: str, kind: str) -> None:
    assert [p.kind for p in checked(f"{BAG}action wrong\n    {line}\n").violations] == [kind]


@pytest.mark.parametrize("keys", ["Bool", "Set[Bool]"])
@pytest.mark.parametrize("values", ["-3..-N", "0..-N"])
def test_a_constant_can_leave_zero_out_of_a_range(keys: str, values: str) -> None:
    text = f"spec S\nconstant N: 1..2\nstate m: Map[{keys}, {values}]? = none\naction a\n    m := [k in {keys} -> 0]\n"
    assert [p.kind for p in checked(f"{text}instance i\n    N = 1\n").violations] == ["range"]


@pytest.mark.parametrize("more", ["", "constant whole: Map[Set[0..1], Bool]\nassume whole == []\n"])
@pytest.mark.parametrize(
    ("formula", "kind"),
    [
        ("exists k in Set[0..1]: k in keys(wide)", "invariant"),
        ("{3} in keys(m)", "invariant"),
        ("not m[{3}]", "undefined"),
        ("exists k in Set[0..1] where updated(m, {3}, true)[k] != false: 3 in k", "undefined"),
        ("merge(m, updated(m, {3}, true)) == m", "undefined"),
    ],
)
def test_sparse_and_total_maps_have_the_same_keys(more: str, formula: str, kind: str) -> None:
    text = f"spec S\n{more}state wide: Map[Set[0..3], Bool] = [k in {{{{3}}}} -> true]\n"
    text += (
        f"state m: Map[Set[0..1], Bool] = [k in Set[0..1] -> true]\naction a\n    skip\ninvariant I\n    {formula}\n"
    )
    assert [p.kind for p in checked(text).violations] == [kind]


def test_a_procedure_checks_a_key_unless_every_call_has_one() -> None:
    text = f"{BAG}procedure drop(m in Msg)\n    bag[m] := 0\naction right(m in keys(bag))\n    drop(m)\n"
    assert not checked(text).violations
    assert [p.kind for p in checked(f"{text}action wrong\n    drop(pong(2))\n").violations] == ["undefined"]


def test_errors_say_why_a_map_is_not_sparse() -> None:
    text, why = replaced(BAG, ("= []", "= any")), "is not sparse, because `bag` takes every value of its type"
    with pytest.raises(SpecError, match="too many to enumerate") as raised:
        checked(text)
    ((note, place),) = raised.value.diagnostics[0].notes
    assert why in note and place.line == 4
    with pytest.raises(SpecError, match=rf"{why} \(text.spec:4\)"):
        checked(replaced(text, ("0..80", "0..1")), engine="plain")


def test_zero_is_out_of_a_range_without_it() -> None:
    text = "spec S\nstate m: Map[Set[Bool], 1..2] = [s in Set[Bool] -> 1]\naction a\n    m[{}] := 0\n"
    assert [p.kind for p in checked(text).violations] == ["range"]


@pytest.mark.parametrize(
    ("start", "step"), [("any", "a\n    skip"), ("[]", "a(n in Map[Set[Bool], 0..2])\n    m := n")]
)
def test_all_values_of_a_type_of_maps_are_maps(start: str, step: str) -> None:
    assert checked(f"spec S\nstate m: Map[Set[Bool], 0..2] = {start}\naction {step}\n").census.states == 3**4


@pytest.mark.parametrize(("start", "is_sparse"), [("[r in R -> 0]", False), ("[]", True)])
def test_a_map_over_all_records_is_stored_whole(start: str, is_sparse: bool) -> None:
    loaded = load_source(Source("s.spec", f"spec S\nrecord R(a: Bool)\nstate m: Map[R, 0..1] = {start}\n"))
    assert (loaded.spec is not loaded.written) is is_sparse


@pytest.mark.parametrize(
    "formula",
    [
        "keys(f) == {1, 2} and f[1] == 0 and f[3] == none",
        "merge(f, [i in {2, 3} -> 5]) == updated(f, 3, 5)",
        "keys(updated(f, 1, none)) == {2}",
        "f != [] and f == [i in keys(f) -> i - 1]",
    ],
)
def test_operations_on_growing_functions(formula: str) -> None:
    text = (
        f"spec S\nstate f: Map[0..3, (0..5)?] = [i in 1..2 -> i - 1]\naction a\n    skip\ninvariant I\n    {formula}\n"
    )
    assert checked(text).properties[0].status is Status.HOLDS


def test_a_waypoint_can_read_a_sparse_map() -> None:
    verdict = checked(f"{BAG}invariant One\n    size(keys(bag)) < 2\n", via=["bag[ping([n1])] == 2"])
    assert len(verdict.violations[0].trace.steps) == 4


@pytest.mark.parametrize(("more", "violated"), [("", []), ("action clear\n    bag := []\n", ["Same"])])
def test_a_spec_with_a_bag_can_be_refined(tmp_path: Path, more: str, violated: list[str]) -> None:
    (tmp_path / "abstract.spec").write_text(BAG, encoding="utf-8")
    (tmp_path / "own.spec").write_text(f"{BAG}{more}refinement Same of abstract\n", encoding="utf-8")
    assert [p.name for p in quorate.load(tmp_path / "own.spec").check().violations] == violated


def test_a_constant_map_can_be_set() -> None:
    text = replaced(BAG, ("< 2", "< most[n]")) + "constant most: Map[Node, 0..2]\n"
    assert checked(text, sizes={"most": "[n0 -> 2, n1 -> 0]"}).census.states == 3
    for wrong, said in (("[n0 -> 1]", "no value for `n1`"), ("[n0 ->", "never closed"), ("3", "cannot be set")):
        with pytest.raises(SpecError, match=said):
            checked(text, sizes={"most": wrong})


@pytest.mark.slow
def test_sparse_and_total_maps_agree_in_random_specs() -> None:
    campaign = Campaign(0, ["total_maps_agree"])
    assert [campaign.compare(number, "maps") for number in (0, 2, 3, 4, 11, 19)] == [None] * 6
    assert not campaign.refused and not campaign.unsupported.total()
