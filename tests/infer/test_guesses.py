"""`quorate infer --guesses`, and searches that meet a range or need a bound under a condition."""

import pytest
import quorate
from quorate.infer.guesses import GuessFile
from quorate.language.load import load_source
from quorate.source import Source, SpecError
from quorate.support.budget import UNLIMITED

from tests.infer.test_repair_commands import LIGHTS, shell  # noqa: F401 (a fixture)
from tests.prove.test_open_ranges import JOURNAL

pytestmark = pytest.mark.slow

GUESSES = """\
These may help:
```spec
define waits(c in Car) = c in asked
lemma Ideas
    forall c in gone:
        waits(c)   # cars ask first
    gone == {}
lemma Idle: red or
    not red
size(asked) / size(gone) > 0
(fold i in 0..1 from n = 0: n + i) == 1
forall c in Car: c in askd
proof Ideas from Idle
```
"""


def test_guesses_are_kept_refuted_or_left_out(shell):  # noqa: F811
    shell.path.with_name("guesses.md").write_text(GUESSES)
    assert shell("infer", "--guesses=guesses.md", "--json", "--write") == 0
    (repair,) = shell.document["repairs"]
    (false,) = repair["false_guesses"]
    assert (false["place"]["file"], false["place"]["line"], len(false["trace"]["steps"])) == ("guesses.md", 7, 2)
    unused = {each["place"]["line"]: each["reason"] for each in repair["unused_guesses"]}
    assert unused.keys() == {1, 10, 11, 12}
    assert "undefined" in unused[10] and "`fold`" in unused[11] and "did you mean `asked`" in unused[12]
    text = shell.path.read_text()
    assert "forall c in gone: c in asked" in text and "waits" not in text and "red or" not in text


def test_the_report_shows_the_run_and_another_file_of_guesses_is_not_cached(shell):  # noqa: F811
    for claim in ("gone == {}", "asked == {}"):
        shell.path.with_name("guesses.txt").write_text(f"{claim}\n")
        assert shell("infer", "--guesses=guesses.txt") == 4
        assert "The guess Line1 is violated" in shell.out and f"{claim}        guesses.txt:1" in shell.out


def test_a_guess_that_is_too_large_for_the_prover_spoils_no_other(tmp_path):
    chain = "".join(f"define d{i}(x in Int) = d{i + 1}(x + x)\n" for i in reversed(range(16)))
    file = Source("guesses", f"define d16(x in Int) = x >= 0\n{chain}d0(size(gone))\ngone subset asked\n")
    guesses = GuessFile(load_source(Source("lights.spec", LIGHTS)).spec, file)
    guesses.screen_guesses(0, UNLIMITED, lambda: None)
    unused = guesses.found.unused
    assert "expands" in unused[0].reason and unused[-1].place.line == 18 and len(guesses.names) == 1


def test_only_the_first_guesses_about_a_spec_are_read():
    guesses = GuessFile(load_source(Source("lights.spec", LIGHTS)).spec, Source("guesses", "red\n" * 3000))
    assert len(guesses.names) == 500 and [each.place.line for each in guesses.found.unused] == [501]


def test_a_huge_file_of_guesses_is_an_error(shell):  # noqa: F811
    with pytest.raises(SpecError, match="over 200,000 characters"):
        quorate.load(shell.path).infer(guesses=f"size(gone) in {set(range(300_000))}")


def test_a_missing_file_of_guesses_is_an_error(shell):  # noqa: F811
    assert shell("infer", "--guesses=none.txt") == 2
    assert "Q0701" in shell.err


def repaired(tmp_path, text, **options):
    (path := tmp_path / "own.spec").write_text(text)
    return quorate.load(path).infer(jobs=1, total=120, **options)


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("guesses", ["", "# nothing\n", "define x = (\n", "lemma Empty\n"])
def test_a_file_without_a_guess_changes_nothing(tmp_path, guesses):
    assert repaired(tmp_path, LIGHTS, guesses=guesses, hunt=False).proved


@pytest.mark.costly
def test_lemmas_are_found_beside_a_range_that_only_a_constraint_keeps(tmp_path):
    more = """
state seen: Bool = false
action see
    require read > 0
    seen := true
invariant NotEmpty
    seen => entries != []
state begun: Bool = false
state ended: Bool = false
state marked: Bool = false
action begin
    begun := true
    marked := true
action end
    require marked
    ended := true
invariant InTurn
    ended => begun
instance small
    Entry = 1
    constraint length(entries) < 3
"""
    found = repaired(tmp_path, JOURNAL + more, hunt=False)
    assert not found.proved and not found.repaired.cut
    assert found.repaired.open_ranges == ("range of entries",)
    assert {p.status for p in found.repaired.properties} == {quorate.Status.HOLDS}


@pytest.mark.costly
def test_a_bound_that_is_strict_under_a_condition(tmp_path):
    text = """
spec Ballots
sort Member
state decided: Set[Member] = {}
state by_hand: Map[Bool, 0..size(Member)] = [b in Bool -> 0]
state by_mail: Map[Bool, 0..size(Member)] = [b in Bool -> 0]
state opposed: Bool = false
state unanimous: Bool = false
action vote(m in Member, agrees in Bool, is_there in Bool)
    require m not in decided
    decided := decided union {m}
    if is_there
        by_hand[agrees] := by_hand[agrees] + 1
    else
        by_mail[agrees] := by_mail[agrees] + 1
action abstain(m in Member)
    require m not in decided
    decided := decided union {m}
    opposed := true
action oppose
    require by_hand[false] + by_mail[false] > 0
    opposed := true
action announce
    require by_hand[true] + by_mail[true] == size(Member)
    unanimous := true
invariant NotBoth
    not (opposed and unanimous)
"""
    assert repaired(tmp_path, text, hunt=False).proved


def test_a_failed_proof_shows_a_true_fact_that_completes_it(shell):  # noqa: F811
    assert shell("prove", "--no-hunt") == 4 and "try:" not in shell.out
    assert shell("prove") == 4
    facts = [line.split("try:")[1].strip() for line in shell.out.splitlines() if "try:" in line]
    shell.path.with_name("facts.txt").write_text("\n".join(facts))
    assert facts and shell("infer", "--guesses=facts.txt", "--write") == 0
    assert "The guess" not in shell.out


def test_a_guessed_definition_cannot_change_the_steps(tmp_path):
    text = """
spec Front
state items: Seq[0..2, 0..2] = [1, 2]
state taken: 0..2 = 0
action take
    require items != []
    taken := head(items)
invariant Any
    taken <= 2
"""
    found = repaired(tmp_path, text, guesses="define head(s in Seq[0..2, 0..2]) = s[length(s)]\ntaken != 2\n")
    assert not found.guesses.false
    assert [each.reason for each in found.guesses.unused] == ["the spec already uses `head`; choose another name"]
