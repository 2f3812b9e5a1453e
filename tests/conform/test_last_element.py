"""Pieces of a trace have orders without an end. This must not reject a run of an order that has one."""

import json

import pytest
from quorate.conform.conformance import ConformanceOptions, conform
from quorate.language.load import load_source
from quorate.source import Source
from quorate.verdict import Conforms

SPEC = """spec Last
sort Node
order Term from zero
role Node
    durable term: Term = zero
    durable last: Bool = false
    action advance
        term := term.next
    action look
        last := {}
    action retire
        require last
"""


def answers(condition, path):
    events = [{"action": "advance", "set": {"term": n}} for n in range(1, 13)] + [
        {"action": "look"},
        {"action": "retire"},
    ]
    lines = [{"trace": 1, "nodes": {"Node": ["a"]}, "ordered": True}, *({"node": "a", **e} for e in events)]
    path.write_text("".join(json.dumps(line) + "\n" for line in lines))
    spec = load_source(Source("last.spec", SPEC.format(condition))).spec
    return [conform(spec, [str(path)], options=ConformanceOptions(window=n)).answer for n in (100, 10)]


@pytest.mark.parametrize(
    "condition", ["forall t in Term: t <= term", "not exists t in Term: t > term", "{t in Term | t > term} == {}"]
)
def test_a_run_that_needs_a_last_element_is_not_rejected(condition, tmp_path):
    assert answers(condition, tmp_path / "trace") == [Conforms.YES, Conforms.UNKNOWN]


def test_a_run_that_no_end_allows_is_rejected(tmp_path):
    assert answers("forall t in Term: t < term", tmp_path / "trace") == [Conforms.NO, Conforms.NO]
