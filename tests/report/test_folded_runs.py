"""A text has each step at most once and folds rounds that repeat. All reports have the same key steps."""

import json
import re
from dataclasses import replace

import pytest
from quorate.report.formats.brief import brief_report
from quorate.report.formats.github import workflow_commands
from quorate.report.formats.json import NotAVerdict, trace_from_json, trace_to_json
from quorate.report.html.page import page
from quorate.report.results import Report, verdict_result
from quorate.report.text.exploration import report
from quorate.report.text.style import Style
from quorate.report.text.trace import View, render_trace
from quorate.verdict import Step, Trace, Variable
from quorate.verdict.folds import find_folds
from quorate.verdict.trace import Watched

from tests.report.test_long_runs import WORK, verdict_of


def counting(actions, **more):
    """A run with an action for each letter, in which each step raises `x`."""
    steps = tuple(Step(action, "action", (("n", n),)) for n, action in enumerate(actions))
    return Trace((Variable("x"),), tuple((n,) for n in range(len(steps) + 1)), steps, **more)


def marked(text):
    return [int(n) for n in re.findall(r"(?m)^  \* +(\d+)  ", text)]


@pytest.mark.parametrize(
    ("trace", "expected"),
    [
        (counting("a" * 15), []),
        (counting("a" * 16), [(2, 15, 1)]),
        (counting("c" + "ab" * 10 + "a"), [(4, 19, 2)]),
        (counting("abcdef" * 3), []),
        (counting("a" * 12 + "b" * 12), [(2, 11, 1), (14, 23, 1)]),
        (counting("a" * 20, loop_from=15), [(2, 14, 1)]),
    ],
)
def test_the_rounds_between_the_first_and_the_last_are_folded(trace, expected):
    assert [(fold.steps[0], fold.steps[-1], fold.period) for fold in find_folds(trace)] == expected


def test_a_fold_has_the_changes_of_its_steps_and_full_has_each_step():
    trace = counting("ab" * 20, watched=(Watched("x > 9", tuple(n > 9 for n in range(41))),))
    words = " ".join(render_trace(trace, Style(100)).split())
    assert "3..38 18 more rounds like steps 1 to 2 x: 2 → 38 watch x > 9: true 39 a(n: 38)" in words
    assert render_trace(trace, Style(100), View(full=True)).count("(n: ") == 40


def test_a_key_step_is_never_folded():
    assert marked(render_trace(counting("a" * 40), Style(100), key_steps=[20])) == [20]


@pytest.fixture(scope="module")
def work():
    return verdict_of(WORK)


def with_trace(verdict, trace):
    return replace(verdict, properties=(replace(verdict.violations[0], trace=trace),))


def test_the_text_has_each_step_once_and_the_key_steps_of_the_other_reports(work):
    trace = work.violations[0].trace
    trace = replace(trace, key_steps=trace.key_steps[:9])  # at most half of the steps
    work = with_trace(work, trace)
    text = report(work, Style(100))
    assert re.findall(r"(?m)^  [* ] +(\d+)  ", text) == [str(n) for n in range(len(trace.states))]
    listed = page([work]).partition('class="key-steps"')[2].partition("</ol>")[0]
    (run,) = json.loads(brief_report(Report((verdict_result(work, "work.spec"),))))["results"][0]["runs"]
    assert marked(text) == sorted(trace.key_steps) == run["key_steps"]
    assert marked(text) == [int(n) for n in re.findall(r'href="#r1-(\d+)"', listed)]


def test_an_annotation_that_is_too_long_keeps_the_key_steps(work):
    trace = counting([f"step_{n}_{'long' * 20}" for n in range(90)], key_steps=(60, 45))
    (line,) = workflow_commands(Report((verdict_result(with_trace(work, trace), "work.spec"),)))
    assert marked(line.replace("%0A", "\n")) == [45, 60]


def test_a_stored_run_without_key_steps_marks_those_that_wrote_the_values_of_the_clause(work):
    stored = trace_to_json(work.violations[0].trace)
    assert trace_from_json(stored).key_steps == work.violations[0].trace.key_steps
    del stored["key_steps"]
    assert marked(report(with_trace(work, trace_from_json(stored)), Style(100))) == [2, 9, 11, 18, 19]
    with pytest.raises(NotAVerdict, match="from 1 to 19"):
        trace_from_json(stored | {"key_steps": [20]})
