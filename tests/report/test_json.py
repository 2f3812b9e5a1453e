"""Verdicts as JSON: they are equal after decoding, fit the published schema, and invalid documents are refused."""

import dataclasses
import json
from pathlib import Path
from typing import Any

import jsonschema
import pytest
from hypothesis import given
from hypothesis import strategies as st
from quorate.report.formats.json import NotAVerdict, read_document, report_to_json, trace_to_json, verdict_to_json
from quorate.report.results import Report, verdict_result
from quorate.source import Diagnostic, Source, Span
from quorate.verdict import (
    Assurance,
    BagValue,
    Census,
    Clause,
    Contribution,
    Diagnosis,
    Expectation,
    InductionFailure,
    MapValue,
    ObligationResult,
    Place,
    ProofGraph,
    ProofScope,
    PropertyResult,
    RecordValue,
    SeqValue,
    SetValue,
    ShownValue,
    Status,
    Step,
    Trace,
    Validation,
    Variable,
    Verdict,
    value_from_json,
    value_to_json,
)
from quorate.verdict.agenda import NO_ERRORS
from quorate.verdict.check import LargerRun, Look, Trial
from quorate.verdict.coverage import BranchCoverage, Coverage, Spread, VariableSpread
from quorate.verdict.proof import ImpossibleStep, SpuriousRun
from quorate.verdict.trace import ReadPart
from quorate.verdict.translations import Staleness, StaleTranslation

from tests.report.report_examples import disagreement, holding, violated, violated_as_expected

SCHEMA = json.loads((Path(__file__).parents[2] / "docs" / "verdict.schema.json").read_text())
VALIDATOR = jsonschema.Draft202012Validator(SCHEMA)

names = st.text(st.characters(codec="utf-8", exclude_categories=("Cs",)), min_size=1, max_size=8)
scalars = st.none() | st.booleans() | st.integers(-(2**70), 2**70) | names


def _composite(inner: st.SearchStrategy[ShownValue]) -> st.SearchStrategy[ShownValue]:
    fields = st.lists(st.tuples(names, inner), max_size=3, unique_by=lambda pair: pair[0]).map(tuple)
    return st.one_of(
        st.builds(RecordValue, names, fields),
        st.builds(SetValue, st.lists(inner, max_size=3).map(tuple)),
        st.builds(BagValue, st.lists(st.tuples(inner, st.integers(1, 9)), max_size=3).map(tuple)),
        st.builds(SeqValue, st.lists(inner, max_size=3).map(tuple), st.integers(0, 1)),
        st.builds(MapValue, st.lists(st.tuples(inner, inner), max_size=3).map(tuple)),
    )


values: st.SearchStrategy[ShownValue] = st.recursive(scalars, _composite, max_leaves=8)


def through_text(data: Any) -> Any:
    return json.loads(json.dumps(data))


@pytest.mark.slow
@given(values)
def test_values_survive_the_round_trip(value: ShownValue) -> None:
    back = value_from_json(through_text(value_to_json(value)))
    assert back == value and repr(back) == repr(value)  # repr distinguishes True from 1


@pytest.mark.parametrize("verdict", [violated(), violated_as_expected(), holding()])
def test_documents_survive_the_round_trip_and_fit_the_schema(verdict: Verdict) -> None:
    data = through_text(report_to_json(Report((verdict_result(verdict),), exit_code=1)))
    VALIDATOR.validate(data)
    assert read_document(data) == (verdict,)
    assert read_document(data["verdicts"][0]) == (verdict,)


def everything() -> Verdict:
    """Return a verdict in which no field has its default value."""
    place = Place("a.spec", 3, 4, "x")
    reads = (ReadPart("v", ("n0", 1), True),)
    clause = Clause("p(x)", (("x", 1),), place, (Clause("q", (("y", None),), place, (Clause("r"),)),), reads)
    message = RecordValue("M", (("f", 1), ("from", "n0")))
    step = Step("on M", "on", (("x", True),), "n0", message, (message,), place)
    trace = Trace((Variable("v", "R", True, True, True),), ((1,), (2,)), (step,), (("N", 3),))
    result = PropertyResult("P", "step", Status.VIOLATED, place, trace, (clause,), "because", "Q0601", True, True)
    result = dataclasses.replace(result, open_run=result)
    census = Census(2, 1, 1, 1, holding().census.actions, (("crashes", 2),), (clause,), ("Value",), reduced=True)
    census = dataclasses.replace(census, upper_bound=True)
    expectation = Expectation("violated P", False, "nothing", place, "P")
    failure = InductionFailure(
        trace,
        (("n", "2"),),
        ("v",),
        clause,
        True,
        trace,
        ("x > 0",),
        "Small",
        (("n", "3"),),
        ("Small",),
        run_clauses=(clause,),
        unconfigured=("N = -1",),
        edits=("v = 1",),
        spurious=SpuriousRun(
            trace, (("R", "2"),), clause, ImpossibleStep(1, True, RecordValue("A", ()), RecordValue("B", ()))
        ),
    )
    obligation = ObligationResult(
        "P on M",
        "preserve",
        "P",
        "on M",
        Status.UNKNOWN,
        "marks",
        ("Q",),
        0.25,
        place,
        place,
        "why",
        ("plain",),
        failure,
        Diagnosis(2.0, True, "work", ("Small",), (("Large", 900),), "`folded near`"),
        True,
    )
    return Verdict(
        "S", "i", "native", Assurance.INCONCLUSIVE, (result,), (("n", "3"),), census, (expectation,), "time", 9, 0.5,
        77,         (obligation,), ProofGraph((("P", ("Q",)),), ("R",)), ("a note",), "time", steered=True,
        size_limit="one node",
        view="view x",
        assumes_view=True,
        is_large=True,
        left_out=(NO_ERRORS,),
        error_free_but_liveness=True,
        is_safe_without_ranges=True,
        accepts_sample=True,
        stale_translations=(StaleTranslation("M.tla", Staleness.DIFFERS),),
        look=Look(
            (Trial(("crashes=none",), 7, "a remark"),),
            LargerRun(violated().violations[0], (("Node", "3"),), ("crashes=2",), "quorate check a.spec", ("a note",)),
            ("another note",),
            "time",
        ),
        depth_limit="Short",
        unconfigured=("N = -1",),
        agenda=(NO_ERRORS,),
        error_free=Assurance.BOUNDED,
        scope=ProofScope(("any number of Node",), ("fifo",), ("Node can stop forever",), ("f > 0",), ("deadlocks",)),
        checks_assertions=True,
        coverage=Coverage(
            True,
            (BranchCoverage("no else", "x > 1", Place("a.spec", 3, 8, "    if x > 1"), None),),
            Spread(9, (VariableSpread("x", 3, 4),), estimated=True),
        ),
        validation=Validation(9, 8, 2, ("on M",), 4, 3, 1),
        contributions=(Contribution("hunt", ("P",), census, 5),),
    )  # fmt: skip


def test_every_field_is_encoded() -> None:
    verdict = everything()
    for part in (
        verdict,
        verdict.census,
        verdict.properties[0],
        verdict.obligations[0],
        verdict.obligations[0].failure,
    ):
        assert part is not None
        for field in dataclasses.fields(part):
            assert getattr(part, field.name) != field.default, f"give {field.name} a value here"
    data = through_text(report_to_json(Report((verdict_result(verdict),))))
    VALIDATOR.validate(data)
    assert read_document(data) == (verdict,)


def test_a_trace_alone_is_read() -> None:
    data = through_text(trace_to_json(disagreement()))
    assert data["states"][0]["Acceptor.voted"] == {"map": [["a0", None], ["a1", None], ["a2", None]]}
    assert read_document(data) == disagreement()


def test_diagnostics_have_their_places() -> None:
    span = Span(Source("a.spec", "x = 1\n"), 1, 3, 1, 4)
    data = through_text(
        report_to_json(Report((), (Diagnostic("Q0101", "no", span, "yes"), Diagnostic("Q0711", "what"))))
    )
    VALIDATOR.validate(data)
    first, second = data["diagnostics"]
    assert first["place"] == {"file": "a.spec", "line": 1, "column": 3, "end_line": 1, "end_column": 4}
    assert second["place"] is None


def _with_another_node(trace: Any) -> Any:
    field = next(v["name"] for v in trace["variables"] if v["role"])
    trace["states"][1][field]["map"] *= 2
    return trace


@pytest.mark.parametrize(
    ("data", "sentence"),
    [
        ([], "neither"),
        ({"format": "itf"}, "got 'itf'"),
        ({"format": "quorate.verdicts", "version": 99, "verdicts": []}, "is 99"),
        ({"assurance": "sure", "properties": []}, "'spec' is missing"),
        ({**verdict_to_json(holding()), "assurance": "sure"}, "'sure' must be one of violated"),
        ({**verdict_to_json(holding()), "properties": 3}, "3 is not a list"),
        ({**trace_to_json(disagreement()), "steps": []}, "has 1 states, not 13"),
        ({**verdict_to_json(holding()), "seconds": 10**400}, "seconds: the number is too large"),
        ({**verdict_to_json(holding()), "seconds": float("inf")}, "seconds: the number is too large"),
        (_with_another_node(trace_to_json(disagreement())), "has different nodes in different states"),
    ],
)
def test_invalid_documents_are_refused_with_a_message(data: Any, sentence: str) -> None:
    with pytest.raises(NotAVerdict, match=sentence):
        read_document(data)


@pytest.mark.costly
@pytest.mark.slow
@given(st.data())
def test_damaged_documents_never_cause_a_crash(data: st.DataObject) -> None:
    damaged = through_text(report_to_json(Report((verdict_result(violated()),))))
    junk = data.draw(st.recursive(scalars, lambda inner: st.lists(inner) | st.dictionaries(names, inner)))
    where: Any = damaged
    for _ in range(data.draw(st.integers(1, 6))):
        keys = list(where) if isinstance(where, dict) else list(range(len(where))) if isinstance(where, list) else []
        if not keys:
            return
        parent, key = where, data.draw(st.sampled_from(keys))
        where = where[key]
    parent[key] = junk
    try:
        read_document(damaged)
    except NotAVerdict as error:
        assert str(error)
