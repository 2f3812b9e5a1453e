"""Pieces of a trace have orders without an end. This must not reject a run of an order that has one."""

import json
from dataclasses import replace

import pytest
from quorate.conform.conformance import ConformanceOptions, conform
from quorate.conform.stepping import foldable
from quorate.language import ir
from quorate.language.constructs.allowlist import Form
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
    return answers_for(SPEC.format(condition), events, path)


def answers_for(text, events, path):
    """The answers for the whole trace, and for the trace in pieces."""
    lines = [{"trace": 1, "nodes": {"Node": ["a"]}, "ordered": True}, *({"node": "a", **e} for e in events)]
    path.write_text("".join(json.dumps(line) + "\n" for line in lines))
    spec = load_source(Source("last.spec", text)).spec
    return [conform(spec, [str(path)], options=ConformanceOptions(window=n)).answer for n in (100, 10)]


@pytest.mark.parametrize(
    "condition", ["forall t in Term: t <= term", "not exists t in Term: t > term", "{t in Term | t > term} == {}"]
)
def test_a_run_that_needs_a_last_element_is_not_rejected(condition, tmp_path):
    assert answers(condition, tmp_path / "trace") == [Conforms.YES, Conforms.UNKNOWN]


def test_a_run_that_no_end_allows_is_rejected(tmp_path):
    assert answers("forall t in Term: t < term", tmp_path / "trace") == [Conforms.NO, Conforms.NO]


FULL = """spec Full
sort Node
order Slot from zero
role Node
    durable used: Set[Slot] = {{}}
    durable marked: Map[Slot, Bool] = [s in Slot -> false]
    action fill(s in Slot)
        used := used union {{s}}
        marked[s] := true
    action compact
        require {}
"""


@pytest.mark.parametrize(
    ("condition", "left_out", "expected"),
    [
        ("forall s in Slot: s in used", None, [Conforms.YES, Conforms.UNKNOWN]),
        ("not exists s in Slot: not marked[s]", None, [Conforms.YES, Conforms.UNKNOWN]),
        ("marked == [s in Slot -> true]", None, [Conforms.YES, Conforms.UNKNOWN]),
        ("forall s in Slot: s in used", 10, [Conforms.NO, Conforms.NO]),
    ],
)
def test_an_order_can_end_with_the_last_key_of_a_set_or_map(condition, left_out, expected, tmp_path):
    events = [{"action": "fill", "args": {"s": n}} for n in range(12) if n != left_out]
    assert answers_for(FULL.format(condition), [*events, {"action": "compact"}], tmp_path / "trace") == expected


def test_no_order_is_folded_for_a_spec_with_an_unknown_construct(monkeypatch):
    spec = load_source(Source("last.spec", SPEC.format("not last"))).spec
    assert foldable.FoldingAnalysis(spec, (), (), ()).orders == {"Term"}
    known = foldable.ALLOWED.constructs
    fewer = replace(known, handled=known.handled - {Form(ir.Not)})
    monkeypatch.setattr(foldable, "ALLOWED", replace(foldable.ALLOWED, constructs=fewer))
    assert "does not support `Not`" in foldable.FoldingAnalysis(spec, (), (), ()).unfoldable_reasons["Term"]
