"""`--only`: which obligations a pattern selects, and that a part of a proof never passes for the whole."""

import json

import pytest
from quorate.cli import run
from quorate.prove.prove import build_full_plan
from quorate.source import SpecError
from quorate.verdict import Assurance, Outcome, Status

from tests.edits import replaced
from tests.prove.proving import spec, verdict

# `Clean` follows from `Calm`, which is false.
POKED = """spec Poked
sort Node
state poked: Set[Node] = {}
state broken: Set[Node] = {}
action poke(n in Node)
    poked := poked union {n}
action fail(n in Node)
    require n in poked
    broken := broken union {n}
invariant Clean
    broken == {}
lemma Calm
    poked == {}
    broken subset poked
"""


@pytest.mark.parametrize(
    ("patterns", "labels"),
    [
        (["Clean"], ["Clean initially", "Clean by poke", "Clean by fail"]),
        (["Calm.2 by f*", "Clean initially"], ["Clean initially", "Calm.2 by fail"]),
        (["C* initially"], ["Clean initially", "Calm.1 initially", "Calm.2 initially"]),
        (["*  by poke"], ["Clean by poke", "Calm.1 by poke", "Calm.2 by poke"]),
    ],
)
def test_patterns_select_properties_clauses_and_steps(patterns, labels):
    assert [o.name for o in build_full_plan(spec(POKED), only=patterns).obligations] == labels


@pytest.mark.parametrize("pattern", ["up [x < 9]: *", "up*is in range", "range of x by up"])
def test_a_pattern_selects_an_obligation_about_a_range(pattern):
    text = "spec Up\nstate x: 0..3 = 0\naction up\n    if x < 9\n        x := x + 1\ninvariant Low\n    x >= 0\n"
    assert [o.name for o in build_full_plan(spec(text), only=[pattern]).obligations] == [
        "up [x < 9]: line 5 is in range"
    ]


@pytest.mark.parametrize(("pattern", "meant"), [("Claen", "`Clean`"), ("Clean by pokes", "`poke`")])
def test_each_pattern_must_select_something(pattern, meant):
    with pytest.raises(SpecError) as raised:
        build_full_plan(spec(POKED), only=["Calm", pattern])
    (error,) = raised.value.diagnostics
    assert error.code == "Q0904" and meant in error.hint


def test_a_property_whose_premises_were_not_proved_does_not_hold():
    found = verdict(POKED, only=("Clean",))
    (clean,) = found.properties
    assert (found.assurance, found.outcome, clean.status) == (Assurance.SELECTED, Outcome.PASSED, Status.UNKNOWN)
    assert clean.message == "its selected obligations hold, assuming Calm"


def test_a_part_and_the_whole_do_not_share_a_cached_verdict(tmp_path, capsys):
    def answer(text, *options):
        (tmp_path / "poked.spec").write_text(text)
        code = run(["prove", str(tmp_path / "poked.spec"), "--jobs", "1", "--json", *options])
        return code, json.loads(capsys.readouterr().out)["verdicts"][0]["assurance"]

    true = replaced(POKED, ("    poked := ", "    require n in poked\n    poked := "))
    assert answer(POKED, "--only", "Clean") == (0, "selected")
    assert answer(POKED, "--only", "Calm") == (1, "violated")
    assert answer(POKED) == (1, "violated")
    assert answer(true) == (0, "proved")
    assert answer(true, "--only", "Clean") == (0, "selected")
