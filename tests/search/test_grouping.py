"""Related steps of a counterexample are adjacent, and a run with several violations is shown once."""

from collections import Counter
from itertools import pairwise
from random import Random

import pytest
from quorate.cli import run as quorate
from quorate.language.load import load_source
from quorate.language.passes.claims import without_liveness
from quorate.report.html.page import page
from quorate.report.text.exploration import report
from quorate.report.text.style import Style
from quorate.search.answer import SearchFinding
from quorate.search.check import check
from quorate.search.interpreted.history_errors import search_interpreter
from quorate.search.options import Options
from quorate.search.problem import problem
from quorate.search.reporting.grouping import reorder_findings
from quorate.source import Source

from tests.fuzz.network_specs import networks_text
from tests.fuzz.protocol_specs import protocol_text

SPEC = """spec Work
sort Node
role Node
    durable at: 0..3 = 0
    action first
        require at == 0
        at := 1
    action second
        require at == 1
        at := 2
    action third
        require at == 2
        at := 3
invariant Busy
    exists n in Node: n.at < 3
{}
instance two
    Node = 2
    {}
"""
CLOSE = "forall m, n in Node: m.at <= n.at + 1"


def verdict_of(properties="", lines="allow deadlock"):
    spec = load_source(Source("work.spec", SPEC.format(properties, lines))).spec
    return check(spec, spec.instances[0], Options(stop_at_first=False))


def nodes(verdict):
    return "".join(step.node[1] for step in verdict.properties[0].trace.steps)


def test_the_steps_of_a_node_are_adjacent():
    assert nodes(verdict_of()) == "000111"


def test_the_new_order_stays_within_constraints():
    order = nodes(verdict_of(lines=f"constraint {CLOSE}"))
    assert len(order) == 6 and all(abs(2 * order[:n].count("0") - n) <= 1 for n in range(6))


@pytest.mark.parametrize("kind", ["invariant", "step"])
def test_the_new_order_violates_nothing_earlier(kind):
    assert nodes(verdict_of(f"{kind} Close\n    {CLOSE}")) == "010101"


def test_a_steered_run_still_passes_its_waypoint(tmp_path, capsys):
    (path := tmp_path / "work.spec").write_text(SPEC.format("", "allow deadlock"))
    assert quorate(["check", str(path), "--engine", "interpreter", "--via", "forall n in Node: n.at == 1"]) == 1
    assert "2  n1 first" in capsys.readouterr().out


def test_a_run_with_several_violations_is_shown_once():
    verdict = verdict_of("invariant Early\n    exists n in Node: n.at < 2", lines="")
    text, html = report(verdict, Style(80)), page([verdict])
    assert text.count("0  start") == html.count("<article") == 1
    assert nodes(verdict).startswith("0011")
    for part in ("Busy is violated after 6", "Deadlock after 6", "Early, after step 4", "n.at < 2", "n.at < 3"):
        assert part in text and part.replace("<", "&lt;") in html


def test_different_runs_are_shown_separately():
    verdict = verdict_of(f"invariant Close\n    {CLOSE}")
    assert report(verdict, Style(80)).count("0  start") == page([verdict]).count("<article") == 2


def test_reordered_walks_of_random_specs_are_runs_with_the_same_ends():
    seen = Counter()
    for number in range(24):
        spec = load_source(Source("random.spec", (protocol_text, networks_text)[number % 2](1, number))).spec
        interpreter, _ = search_interpreter(without_liveness(spec), spec.instances[0], Options())
        question, random = problem(interpreter, Options()), Random(number)
        goals = [i for i, goal in enumerate(question.goals) if goal.is_violation]
        for subject in goals[:1] * 3:
            old = [next(interpreter.initial())]
            while len(old) < 12 and (after := [s for _, s in interpreter.expand(old[-1]).steps if s not in old]):
                old.append(random.choice(after))
            new = list(reorder_findings(question, [SearchFinding(subject, tuple(old))])[0].run)
            assert (len(new), new[0], new[-2:]) == (len(old), old[0], old[-2:])
            for was, now in zip(pairwise(old), pairwise(new), strict=True):
                assert now[1] in [state for _, state in interpreter.expand(now[0]).steps]
                assert all(question.run_shows(i, was) for i in goals if question.run_shows(i, now))
            seen[new != old] += 1
    assert seen[True] >= 10
