"""A view merges states, and is an assumption of the verdict unless it is shown to hide nothing."""

import subprocess
from dataclasses import replace

import pytest
import quorate
from quorate.check.instance import check_instance
from quorate.export.tla import export
from quorate.language.load import load_source
from quorate.language.passes.views import applied_view
from quorate.native import build
from quorate.native.compiler.program import generate
from quorate.native.disk.storage import Storage
from quorate.report.cases import cases_of_result
from quorate.report.formats.json import verdict_from_json, verdict_to_json
from quorate.report.results import verdict_result
from quorate.report.text.verdicts import answer
from quorate.search.check import check
from quorate.search.interpreted.history_errors import search_interpreter
from quorate.search.options import Options
from quorate.search.problem import problem
from quorate.source import Source, SpecError
from quorate.verdict import Outcome, Status

engines = pytest.mark.parametrize("engine", ["interpreter", pytest.param("plain", marks=pytest.mark.compiler)])

LAMPS = """spec Lamps
constant spare: Bool
state last: Lamp? = none
sort Lamp
role Lamp
    durable lit: Bool = false
    durable used: Bool = false
    action toggle
        fair
        lit := not lit
        used := true
action note(l in Lamp)
    last := l
reachable AllLit
    forall l in Lamp: l.lit
{more}
instance three
    Lamp = 3
    view {view}
"""
LIVE = "liveness Lights\n    forall l in Lamp: eventually l.lit"


def lamps(view="without last, Lamp.used", more=""):
    return LAMPS.format(view=view, more=more)


def counter(step="skip", more="", lines="view without h", top=3):
    head = f"spec Counter\nstate x: Bool = false\nstate h: 0..{top} = 0\n"
    return f"{head}action flip\n    {step}\n    x := not x\n{more}\ninstance i\n    {lines}\n"


def checked(text, **options):
    return quorate.loads(text).check(**options)


def typed(text):
    spec = load_source(Source("view.spec", text)).spec
    return spec, spec.instances[0]


@engines
@pytest.mark.parametrize("view", ["without last, Lamp.used", "Lamp.lit"])
def test_a_view_that_hides_nothing_gives_a_plain_holds(engine, view):
    verdict = checked(lamps(view), engine=engine, symmetry=False, hash_compact=True, threads=2)
    assert answer(verdict)[0].startswith("holds: all 16 reachable states up to the view")  # 8 in each world
    assert not verdict.assumes_view and len(verdict.properties[0].trace.steps) == 3


@pytest.mark.compiler
def test_symmetry_renames_the_view_and_not_the_hidden_variables():
    verdict = checked(lamps("{l in Lamp | l.lit}"), engine="plain")
    assert (verdict.census.states, verdict.census.symmetry) == (8, ("Lamp",))
    assert len(verdict.properties[0].trace.steps) == 3


@pytest.mark.parametrize(
    "parts",
    [
        {"step": "require h < 3"},
        {"step": "h := h + 1"},
        {"step": "x := h == 2"},
        {"step": "let y = 6 / (3 - h)"},
        {"step": "if h == 2\n        x := false"},
        {"step": "pick n in 0..3 where n > h"},
        {"more": "invariant Small\n    h < 3"},
        {"more": "step Grows\n    h >= old(h)"},
        {"more": "terminal Done\n    h == 0"},
        {"lines": "view without h\n    constraint h < 3"},
        {"lines": "view x, h > 1"},
    ],
    ids=str,
)
def test_any_influence_makes_the_view_an_assumption(parts):
    assert check(*typed(counter(**parts))).assumes_view


def test_a_hidden_variable_may_influence_itself():
    assert not check(*typed(counter("if h == 0\n        h := 1"))).assumes_view


def test_each_claim_names_the_assumption():
    more, lines = "reachable Far\n    h == 9000", "view x\n    expect unreachable Far"
    verdict, words = checked(counter("h := h + 1", more, lines, top=9999)), "assuming that `view x` hides nothing"
    assert verdict.outcome is Outcome.PASSED and words in answer(verdict)[0]
    assert [p.message for p in verdict.properties] == [words] * 2
    assert [case.message.endswith(words) for case in cases_of_result(verdict_result(verdict))] == [True] * 4
    assert verdict_from_json(verdict_to_json(verdict)).assumption == words
    assert answer(checked(counter("h := h + 1", top=9999)))[0].startswith("holds, assuming that `view without h`")
    assert "assuming" in answer(check(*typed(counter("h := h + 1")), Options(depth=1)))[0]


@engines
def test_a_violation_that_is_seen_behind_the_view_is_reported(engine):
    verdict = checked(counter("h := (h + 1) % 4", "invariant Small\n    h < 3"), engine=engine)
    assert verdict.census.states == 2 and answer(verdict)[0].startswith("violated: Small after 3 steps")
    assert "the view hides behaviour: without it, after 3 steps, `Small` is violated" in verdict.notes


def test_merged_states_that_differ_are_mentioned():
    verdict = checked(counter("h := (h + 1) % 4", lines="view x, h == 3"))
    assert any("merges states that behave differently: `flip`" in note for note in verdict.notes)


@engines
def test_an_undefined_view_is_an_error_with_a_run(engine):
    (error,) = checked(counter("h := (h + 1) % 4", lines="view x, 0 * (6 / (2 - h))"), engine=engine).failures
    assert (error.kind, len(error.trace.steps)) == ("undefined", 2)


def test_liveness_is_decided_only_if_the_view_is_no_assumption():
    assert checked(lamps(more=LIVE), sizes={"Lamp": 1}).properties[-1].status is Status.HOLDS
    verdict = checked(counter("h := h + 1", "liveness Flips\n    eventually not x", top=9999))
    assert verdict.outcome is Outcome.UNKNOWN and "the view may hide runs" in verdict.reason
    assert checked(lamps("without Lamp.lit", LIVE), sizes={"Lamp": 1}).outcome is Outcome.PASSED  # without the view


def test_an_engine_that_ignores_the_view_does_not_compare_its_count():
    verdict = checked(counter("h := 1", "invariant Small\n    h < 3", "view x\n    expect states 2"), via=["h == 1"])
    assert not verdict.view and all(each.met is None for each in verdict.expectations)


def test_a_search_on_disk_refuses_a_view(tmp_path):
    with pytest.raises(SpecError, match="`--disk` does not work with a view"):
        check_instance(*typed(counter()), Options(), storage=Storage(tmp_path))


@pytest.mark.parametrize(
    ("view", "code"),
    [("without spare", "Q0513"), ("without Lamp.usd", "Q0513"), ("last\n    view Lamp.lit", "Q0202")],
)
def test_a_wrong_view_is_refused(view, code):
    with pytest.raises(SpecError) as error:
        typed(lamps(view))
    assert [each.code for each in error.value.diagnostics] == [code]


def test_the_export_has_the_view_but_not_for_liveness():
    spec, decl = typed(lamps(more=LIVE))
    safety, live = export(spec, [decl])
    assert "StateView == <<spare, lit>>" in safety.text
    (first,), (second,) = safety.configurations.values(), live.configurations.values()
    assert "VIEW StateView" in first and "Lights" not in first and "VIEW" not in second and "Lights" in second


@pytest.mark.compiler
@pytest.mark.parametrize("symmetry", [False, True])
def test_the_kernel_compiles_without_warnings(symmetry, tmp_path):
    spec, decl = typed(lamps())
    interpreter, _ = search_interpreter(spec, decl, Options())
    question = replace(problem(interpreter, Options()), view=applied_view(interpreter.spec, decl))
    (model := tmp_path / "generated.h").write_text(generate(question, 16, symmetry).text, encoding="utf-8")
    generated = ["-Wno-unused-parameter", "-Wno-unused-label"]  # as in every model
    flags = ["-Wall", "-Wextra", "-Werror", *generated, "-fsyntax-only", f"-I{build.SOURCES}"]
    subprocess.run(
        [*build.find_compiler().command, *flags, "-include", model, build.SOURCES / "breadth_first.c"], check=True
    )


@pytest.mark.parametrize("view", ["g", "without n"])
def test_a_ghost_in_an_assumed_view_is_stored(view):
    text = "spec G\nstate n: 0..9 = 0\nghost g: 0..9 = 0\naction up\n    n := min(n + 1, 9)\nafter up\n    g := n\n"
    spec = load_source(Source("g.spec", f"{text}instance i\n    view {view}\n")).spec
    assert check_instance(spec, spec.instances[0], Options()).census.states == 10


UNREAD = """spec VS
sort Node
network reordering
message M(v: 0..2) from Node to Node
role Node
    durable busy: Bool = false
    durable copy: Bool = false
    action a(v in 0..2)
        require not busy and not copy
        busy := true
        copy := true
        send M(v) to self
    on M
        busy := false
        copy := false
invariant I
    forall n in Node: n.busy == n.copy
define seen = sent M(0)
instance plain
    Node = 2
instance v
    Node = 2
    view without Node.copy
"""


def test_a_view_does_not_store_sent_messages_that_nothing_reads():
    spec = load_source(Source("unread.spec", UNREAD)).spec
    assert [check_instance(spec, decl, Options()).census.states for decl in spec.instances] == [16, 16]
