"""A file of guesses about a module is read as people and assistants write it, and one bad guess spoils no other."""

import pytest
from quorate.source import Source
from quorate.support.budget import Budget, Stopped
from quorate.tla.proof_mapping.guesses import ModuleGuesses
from quorate.tla.read.guess_file import read_units, split_conjuncts
from quorate.tla.request import ForProof, Request

from tests.proof_driver.lease import LEASE, write_lease


def conjuncts(text):
    units = (unit for unit in read_units(Source("guesses", text)) if not (unit.keyword or unit.has_parameters))
    return [" ".join(part.code.split()) for unit in units for part in split_conjuncts(unit.body)]


@pytest.mark.parametrize(
    "text",
    [
        "a = 1\nb => c\n",
        "/\\ a = 1\n/\\ b => c",
        "  ∧ a = 1\n\n  ∧ b =>\n      c",
        "A == a = 1\nB == b\n  => c",
        "A ==\n/\\ a = 1\n/\\ b => c",
        "A == /\\ a = 1 \\* not (* this\n     (* B == d *)\n     /\\ b => c",
        "A ==\n\t/\\ a = 1\n\t/\\ b => c",
        "LOCAL A ≜ a = 1\n----\n    B == b => c",
        "- a = 1\n- `b => c`, since (b) isn't c\n",
        "# Lemmas\n1. `A == a = 1`\n2. /\\ b => c\n",
        'Try (* this "\n```tla\nA == a = 1\n```\nand\n~~~\nb => c\n~~~\n```sh\nquorate prove\n```\nDone.',
        "1. First:\n   ```tla+\n   A == a = 1\n   ```\n2. Second:\n   ```\n   B == b => c",
        "Text\n---- MODULE M ----\nEXTENDS N\nH(x) == x\nA == a = 1\nTHEOREM T == A\n<1>1. A\n  BY DEF A\n"
        "B == b => c\n====\nText",
    ],
)
def test_each_form_has_the_same_guesses(text):
    assert conjuncts(text) == ["a = 1", "b => c"]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("A == a /\\ (b \\/ c) /\\ \\A x \\in S : d /\\ e", ["a", "(b \\/ c)", "\\A x \\in S : d /\\ e"]),
        ("A == a /\\ b => c", ["a /\\ b => c"]),
        ("A == /\\ a\n     /\\ b\n   => c", ["/\\ a /\\ b => c"]),
        ("A == \\A x \\in S :\n  /\\ a\n  /\\ b", ["\\A x \\in S : /\\ a /\\ b"]),
        ("A ==\n  LET x == 1\n      y == 2\n  IN x < y\n  B == b", ["LET x == 1 y == 2 IN x < y", "b"]),
        ("A == /\\ (a\n     /\\ b >\n     /\\ c", ["(a", "b >", "c"]),
        ("A == (a +\nB == b", ["(a +", "b"]),
        ('A == x = "é" /\\ y = "/\\\\"', ['x = "é"', 'y = "/\\\\"']),
    ],
)
def test_only_conjuncts_at_the_top_are_guesses(text, expected):
    assert conjuncts(text) == expected


def read(tmp_path, text, seconds=None):
    return ModuleGuesses(Request(write_lease(tmp_path), purpose=ForProof()), Source("guesses", text), Budget(seconds))


DOUBLING = "".join(f"D{i}(x) == D{i + 1}(x) /\\ D{i + 1}(x + 1)\n" for i in range(24)) + "D24(x) == x >= 0\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "line", "reason"),
    [
        ("Bad == /\\ epoch >=", 1, "not valid TLA+"),
        ("Bad == free\n  => grnts = {}", 2, "did you mean `grants`?"),
        ("holder + 1 > 0", 1, "needs two numbers"),
        ("Bad == Node", 1, "its value is {a, b}"),
        ("Bad == epoch' > epoch", 1, "not about one state"),
        ("Bad == []free", 1, "not about one state"),
        ("ASSUME FALSE", 1, "cannot add `ASSUME`"),
        ("(* free", 1, "does not end"),
        ("Grant(1, 2)", 1, "argument"),
        ("Down(n) == n = 0 \\/ Down(n - 1)", 1, "recursive"),
        ("Enter(n) == FALSE", 1, "already uses the name `Enter`"),
        ("H(n) == n\nH(n) == ~n", 2, "already defined in line 1"),
        pytest.param(f"{DOUBLING}Bad == D0(epoch)", 26, "if its definitions are unfolded", id="doubling"),
        pytest.param(f"Bad == epoch \\in {set(range(6000))}", 1, "over 5,000 terms", id="large set"),
        pytest.param("Bad == " + "/\\ " * 400 + "free", 1, "nested", id="nested lists"),
    ],
)
def test_a_bad_guess_is_reported_with_its_place_and_spoils_no_other(tmp_path, text, line, reason):
    guesses = read(tmp_path, f"{text}\nGood == epoch >= 0\n")
    (unused,) = guesses.dropped.unused
    assert (unused.place.file, unused.place.line) == ("guesses", line) and reason in unused.reason
    assert [guess.name for guess in guesses.remaining] == ["Good"]


@pytest.mark.slow
def test_only_the_first_guesses_are_read(tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.tla.proof_mapping.guesses.MAX_GUESSES", 5)
    guesses = read(tmp_path, "Many ==\n" + "".join(f"  /\\ epoch # {i}\n" for i in range(3000)))
    (unused,) = guesses.dropped.unused
    assert len(guesses.remaining) == 5 and unused.place.line == 7


def test_many_comments_without_an_end_are_not_read_one_by_one():
    first, *errors = sorted(read_units(Source("guesses", "A == free\n" + "(* a\n" * 3000)), key=lambda u: bool(u.error))
    assert first.name == "A" and len(errors) == 20 and "the rest is not read" in errors[-1].error


@pytest.mark.slow
def test_the_time_limit_ends_the_reading(tmp_path):
    with pytest.raises(Stopped):
        read(tmp_path, "Good == epoch >= 0", seconds=0)


@pytest.mark.slow
def test_a_guess_cannot_give_a_name_of_the_module_another_meaning(tmp_path):
    guesses = read(tmp_path, "Mutex == TRUE\nInit == FALSE\nUses == Init => free\nLeave(n) == FALSE")
    assert [each.name for each in guesses.definitions_for(guesses.remaining)] == ["Mutex_2", "Init_2"]
    assert [each.place.line for each in guesses.dropped.unused] == [3, 4]


@pytest.mark.slow
def test_a_copy_of_the_module_offers_its_formulas(tmp_path):
    guesses = read(tmp_path, LEASE)
    assert [guess.name for guess in guesses.remaining if not guess.is_quiet] == ["Idle", "First", "Begun", "Single"]
    assert not guesses.dropped.unused and not guesses.definitions_for(guesses.remaining)


@pytest.mark.slow
def test_the_kept_text_has_the_definitions_that_it_uses_in_order(tmp_path):
    text = (
        "Whole == Few(grants) \\* remark\n    /\\ free\nPart == /\\ free\n        /\\ \\/ Calm\n           \\/ free\n"
        "Few(S) == None(S) \\/ free\nNone(S) == S = {}\nOther(S) == S\nCalm == None(holder)\n"
    )
    guesses = read(tmp_path, text)
    kept = [guess for guess in guesses.remaining if guess.name != "Part_1"]
    definitions, lemmas = guesses.write_lemmas(kept, ["    /\\ epoch >= 0"])
    assert [each.name for each in definitions] == ["None", "Few", "Calm"]
    assert [each.text for each in lemmas] == [
        "Whole == Few(grants) \\* remark\n    /\\ free",
        "Part ==\n    /\\ \\/ Calm\n       \\/ free",
        "Lemmas ==\n    /\\ None(holder)",
        "Lemmas2 ==\n    /\\ epoch >= 0",
    ]
