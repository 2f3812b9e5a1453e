"""`quorate tlc`. The exit codes and lines are those of TLC for the same files, unless a test says otherwise."""

import json
import os
import re
import shlex
import subprocess
import sys
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from zipfile import ZipFile

import pytest
from quorate.cli import run
from quorate.cli.tlc.arguments import parse_arguments
from quorate.report.formats.tlc import tlc_result
from quorate.search.answer import Answer, End
from quorate.search.walks import ENDLESS, Walks, extent_of_walks
from quorate.source import Diagnostic, SpecError
from quorate.verdict import Assurance, PropertyResult, Status, Verdict
from quorate.verdict.agenda import NO_DEADLOCK

Tlc = Callable[..., tuple[int, str]]

SUCCESS = "Model checking completed. No error has been found."
STAIRS = r"""---- MODULE Stairs ----
EXTENDS Naturals, TLC
CONSTANT Top
ASSUME Top > 0
VARIABLE step
Init == step = 0
Climb == step < Top /\ step' = step + 1
Circle == step' = IF step = Top THEN 1 ELSE step + 1
Endless == step' = step + 1
Stumble == Assert(step < 1, "fell") /\ Climb
Slip == step' = <<1>>[step + 1]
Spec == Init /\ [][Circle]_step /\ WF_step(Circle)
Unbounded == Init /\ [][Endless]_step /\ WF_step(Endless)
Inside == step <= Top
Low == step < 2
Started == step > 0
StaysLow == [][step' < 2]_step
Returns == []<>(step = 0)
Shallow == TLCGet("level") < 3
Parity == step % 2
Anywhere == step \in 0..10050
Jump == step' \in 0..400
Stay == UNCHANGED step
Lucky == step \notin {13}
NotLast == step # 10050
Rises == step' > step
KeepsRising == [][Rises]_step
Fragile == <<TRUE, TRUE>>[step + 1]
Never == FALSE /\ step = 0
TooHigh == Top > 5 /\ step = 0
====
"""


@pytest.fixture
def tlc(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Tlc:
    monkeypatch.chdir(tmp_path)
    for name in ("CLASSPATH", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"):
        monkeypatch.delenv(name, raising=False)
    Path("Stairs.tla").write_text(STAIRS)

    def call(words: str, config: str = "SPECIFICATION Spec INVARIANT Inside", top: int = 3) -> tuple[int, str]:
        Path("Stairs.cfg").write_text(f"CONSTANT Top = {top} {config}")
        return run(["tlc", "-workers", "1", *shlex.split(words)]), "".join(capsys.readouterr())

    return call


@pytest.mark.compiler
@pytest.mark.parametrize(
    ("config", "code", "line"),
    [
        ("SPECIFICATION Spec INVARIANT Inside", 0, "5 states generated, 4 distinct states found, 0 states left"),
        ("SPECIFICATION Spec CHECK_DEADLOCK FALSE", 0, "The depth of the complete state graph search is 4."),
        ("", 0, "0 states generated"),
        ("INIT Init NEXT Endless CONSTRAINT Shallow INVARIANT Inside", 0, SUCCESS),
        ("INIT Init NEXT Endless VIEW Parity INVARIANT Inside", 0, "hides nothing"),
        ("INIT Init NEXT Climb", 11, "Error: Deadlock reached."),
        ("SPECIFICATION Spec INVARIANT Low", 12, "Error: Invariant Low is violated."),
        ("SPECIFICATION Spec INVARIANT Started", 12, "Error: Invariant Started is violated by the initial state:"),
        ("SPECIFICATION Spec PROPERTY StaysLow", 13, "Error: Action property StaysLow is violated."),
        ("SPECIFICATION Spec PROPERTY Returns", 13, "Error: Temporal property Returns was violated."),
        ("SPECIFICATION Spec PROPERTY Started", 13, "Error: Property Started is violated by the initial state:"),
        ("INIT Init NEXT Stumble", 14, "Error: The first argument of Assert evaluated to FALSE"),
        ("INIT Init NEXT Slip", 75, "Error: "),
        ("SPECIFICATION Spec INVARIANT Absent", 151, "`Absent` is not defined"),
    ],
)
def test_each_result_has_its_code_and_its_line(tlc: Tlc, config: str, code: int, line: str) -> None:
    found, output = tlc("Stairs", config)
    assert (found, SUCCESS in output) == (code, code == 0) and line in output, output
    assert code != 0 or "unknown" not in output


@pytest.mark.compiler
@pytest.mark.parametrize(
    ("words", "names", "shown"),
    [("", "Low Shallow", ["Low"]), ("", "Shallow Low", ["Shallow"]), ("-continue", "Low Shallow", ["Low", "Shallow"])],
)
def test_only_the_first_violation_is_printed_unless_the_search_continues(
    tlc: Tlc, words: str, names: str, shown: list[str]
) -> None:
    code, output = tlc(f"{words} Stairs", f"SPECIFICATION Spec INVARIANTS {names}")
    assert (code, re.findall(r"Invariant (\w+) is violated", output)) == (12, shown)


def test_errors_before_the_search_have_their_codes(tlc: Tlc) -> None:
    assert tlc("Stairs", top=0)[0] == 10
    assert tlc("-config Absent Stairs")[0] == 151
    assert tlc("Absent")[0] == 150
    Path("Stairs.tla").write_text(STAIRS.replace("step = 0", "step = = 0"))
    assert tlc("Stairs")[0] == 150


@pytest.mark.compiler
@pytest.mark.parametrize(
    ("words", "config", "code"),
    [
        ("-continue", "SPECIFICATION Spec INVARIANT Low", 12),
        ("-simulate num=2", "SPECIFICATION Spec PROPERTY Returns", 13),
        ("", "SPECIFICATION Unbounded CONSTRAINT Inside PROPERTY Returns", 255),
        pytest.param(
            "-Dtlc2.TLC.stopAfter=1", "INIT Init NEXT Endless CHECK_DEADLOCK FALSE", 255, marks=pytest.mark.slow
        ),
        pytest.param(
            "-Dtlc2.TLC.stopAfter=1 -simulate num=999999999999", "SPECIFICATION Spec", 255, marks=pytest.mark.slow
        ),
        *(("", f"INIT Never NEXT Climb {claim}", 75) for claim in ("INVARIANT Low", "PROPERTY StaysLow")),
        ("", "INIT Never NEXT Stumble", 75),
        ("", "INIT TooHigh NEXT Climb", 75),
    ],
)
def test_a_violated_or_undecided_model_fails_also_where_tlc_passes(
    tlc: Tlc, words: str, config: str, code: int
) -> None:
    found, output = tlc(f"{words} Stairs", config)
    assert found == code and "No error" not in output, output


EVALUATION = r"""---- MODULE Eval ----
EXTENDS Stairs
ASSUME PrintT(<<"value", SUBSET {Top}>>)
VARIABLE v
Start == START
Step == FALSE /\ v' = v
Whole == Start /\ [][Step]_v
====
"""


@pytest.mark.parametrize("start", [r"FALSE /\ v = 0", r"/\ FALSE /\ v = 0 /\ Init", "FALSE"])
@pytest.mark.parametrize("config", ["INIT Start NEXT Step", "SPECIFICATION Whole"])
def test_an_editor_can_evaluate_an_expression(tlc: Tlc, start: str, config: str) -> None:
    Path("Eval.tla").write_text(EVALUATION.replace("START", start))
    code, output = tlc("Eval.tla -tool -modelcheck -config Stairs.cfg -coverage 1 -dump dot graph", config)
    assert code == 0 and SUCCESS in output and '<<"value", {{}, {3}}>>' in output, output
    assert tlc("Eval.tla -config Stairs.cfg", config, top=0)[0] == 10


@pytest.mark.costly
@pytest.mark.compiler
@pytest.mark.slow
@pytest.mark.parametrize(
    ("claim", "code"),
    [("INVARIANT Inside", 0), ("PROPERTY Returns", 13), ("PROPERTY Leaves", 0), ("INVARIANT Low", 12)],
)
def test_the_time_limit_is_the_end_of_a_simulation_without_a_number(tlc: Tlc, claim: str, code: int) -> None:
    Path("Stairs.tla").write_text(STAIRS.replace("\n====", "\nLeaves == <>Started\n===="))
    config = f"SPECIFICATION Spec {claim}"
    assert tlc("Stairs -simulate num=1", config)[0] == code  # builds the C code
    properties = "-Dutil.ExecutionStatisticsCollector.waitForCompletion=true -Dtlc2.TLC.stopAfter=3"
    found, output = tlc(f"{properties} tlc2.TLC Stairs -cleanup -simulate", config)
    assert found == code and SUCCESS not in output, output


@pytest.mark.parametrize(
    ("end", "taken", "is_sample"), [(End.TIME, 1, True), (End.TIME, 0, False), (End.MEMORY, 1, False)]
)
def test_endless_walks_pass_only_at_the_time_limit_and_after_a_walk(end: End, taken: int, is_sample: bool) -> None:
    extent = extent_of_walks(Answer(end, 1, 0, 0, 0, (), (), {}, ()), Walks(ENDLESS), taken)
    assert (extent.assurance is Assurance.SAMPLED) == is_sample


@pytest.mark.compiler
@pytest.mark.parametrize(("words", "states"), [("-simulate -invlevel 7", 7), ("-invlevel 3", 3)])
def test_invlevel_shows_a_run_of_that_length(tlc: Tlc, words: str, states: int) -> None:
    code, output = tlc(f"{words} Stairs")
    assert (code, len(re.findall(r"(?m)^State \d+:", output))) == (12, states)


def test_a_module_that_is_not_in_utf_8_is_refused_with_the_cause(tlc: Tlc) -> None:
    Path("Stairs.tla").write_text(STAIRS + "\\* geändert\n", encoding="cp1252")
    code, output = tlc("Stairs")
    assert code == 255 and f"line {STAIRS.count('\n') + 1} is not UTF-8" in output and "save it as UTF-8" in output


@pytest.mark.compiler
def test_the_jar_of_apalache_can_stand_for_the_tools(tlc: Tlc) -> None:
    Path("Stairs.tla").write_text(STAIRS.replace("Naturals, TLC", "Naturals, TLC, Apalache, Variants"))
    with ZipFile("apalache.jar", "w") as jar:
        for name in ("Apalache", "Variants"):
            jar.writestr(f"tla2sany/StandardModules/{name}.tla", "")
    assert tlc("-cp apalache.jar tlc2.TLC Stairs")[0] == 150
    with ZipFile("apalache.jar", "a") as jar:
        jar.writestr("tlc2/TLC.class", "")
    assert tlc("-cp apalache.jar tlc2.TLC Stairs")[0] == 0


def test_only_a_complete_search_is_a_success() -> None:
    holds = PropertyResult("Safe", "invariant", Status.HOLDS)
    whole = Verdict("M", "model", "native", Assurance.EXHAUSTIVE, (holds,))
    assert [message.text for message in tlc_result(whole).messages] == [SUCCESS]
    partial = [
        replace(whole, cut="memory"),
        replace(whole, cut="interrupted"),
        replace(whole, assurance=Assurance.BOUNDED, depth_bound=3),
        replace(whole, assurance=Assurance.INCONCLUSIVE, properties=()),
        replace(whole, properties=(replace(holds, status=Status.UNKNOWN),)),
        replace(whole, agenda=(NO_DEADLOCK,)),
    ]
    assert [tlc_result(each).code for each in partial] == [255, 130, 255, 255, 255, 255]


@pytest.mark.compiler
def test_neither_settings_nor_a_depth_hide_a_violation(tlc: Tlc) -> None:
    Path("quorate.toml").write_text('[[module]]\npath = "Stairs.tla"\nexpect-violated = ["Low"]\n')
    assert tlc("-depth 1 Stairs", "SPECIFICATION Spec INVARIANT Low")[0] == 12


@pytest.mark.compiler
@pytest.mark.parametrize(
    "words",
    [
        "-XX:+UseParallelGC -Xmx1m -cp a.jar:b.jar tlc2.TLC -deadlock -cleanup -checkpoint 0 -fpmem .5 Stairs.tla",
        "-Dtlc2.tool.fp.FPSet.impl=Any -jar a.jar Stairs -config Stairs -metadir states -note -lncheck final -deadlock",
    ],
)
def test_a_script_can_keep_all_that_follows_java(tlc: Tlc, words: str) -> None:
    assert tlc(words, "INIT Init NEXT Climb")[0] == 0


@pytest.mark.parametrize(
    ("words", "named"),
    [
        ("-dfid 3 Stairs", "`-dfid`"),
        ("-deadlok Stairs", "did you mean `-deadlock`"),
        ("-Dtlc2.overrides.TLCOverrides=Mine Stairs", "`-Dtlc2.overrides.TLCOverrides=Mine`"),
        ("-simulate num=1,file=runs Stairs", "`-simulate file=runs`"),
        ("-dump dot,snapshot graph Stairs", "`-dump dot,snapshot`"),
        ("-dumpTrace tla run Stairs", "`-dumpTrace tla`"),
        ("-simulate -dump states Stairs", "`-dump`"),
        ("-cp a.jar pcal.trans -wf Stairs", "`pcal.trans -wf`"),
        ("-cp a.jar tla2tex.TLA Stairs", "`tla2tex.TLA`"),
        ("-coverage Stairs", "`-coverage` needs a number"),
        ("-version Stairs", "`-version`"),
        ("Stairs -config", "`-config` needs a value"),
        ("-config '' Stairs", "`-config` is empty"),
        ("-dumpTrace json '' Stairs", "`-dumpTrace` is empty"),
        ("-dump dot '' Stairs", "`-dump` is empty"),
        ("'' Stairs", "an argument is empty"),
        ("-inv 'step = \udcff' Stairs", "not UTF-8"),
        ("Stairs Other", "one module"),
        ("-deadlock", "the module is missing"),
    ],
)
def test_a_wrong_option_is_refused_by_name(tlc: Tlc, words: str, named: str) -> None:
    code, output = tlc(words)
    assert code == 1 and named in output, output


@pytest.mark.compiler
def test_files_are_found_where_tlc_finds_them(tlc: Tlc) -> None:
    Path("models").mkdir()
    Path("models/Tall.tla").write_text("---- MODULE Tall ----\nEXTENDS Stairs\n====\n")
    Path("models/Stairs.cfg").write_text("CONSTANT Top = 3 SPECIFICATION Spec INVARIANT Low")
    assert tlc("-config Stairs models/Tall")[0] == 0
    assert tlc(f"-DTLA-Library=absent:{Path.cwd()} -config Stairs {Path.cwd()}/models/Tall")[0] == 12
    Path("models/Stairs.tla").write_text(STAIRS.replace("step < 2", "TRUE"))
    code, output = tlc("-config Stairs models/Tall")
    assert code == 150 and "TLC would read `Stairs.tla`" in output


@pytest.mark.compiler
def test_walks_find_a_violation_and_claim_no_complete_search(tlc: Tlc) -> None:
    assert tlc("-simulate -seed -7 Stairs", "SPECIFICATION Spec INVARIANT Low")[0] == 12
    code, output = tlc("-simulate num=2 -depth 1 Stairs", "SPECIFICATION Spec INVARIANT Low")
    assert code == 0 and "No error" not in output


@pytest.mark.compiler
def test_states_graphs_and_traces_are_written(tlc: Tlc) -> None:
    words = "-dump out/all -dump dot,actionlabels graph -dumpTrace json run.json -coverage 1 Stairs"
    assert tlc(words, "SPECIFICATION Spec PROPERTY Returns", top=2)[0] == 13
    assert Path("out/all.dump").read_text() == "".join(f"State {n + 1}:\nstep = {n}\n\n" for n in range(3))
    assert '2 -> 1 [label="Circle"' in Path("graph.dot").read_text()
    found = json.loads(Path("run.json").read_text())["counterexample"]
    assert found["state"] == [[1, {"step": 0}], [2, {"step": 1}], [3, {"step": 2}]]
    assert [(before[0], after[0]) for before, _, after in found["action"]] == [(1, 2), (2, 3), (3, 2)]
    assert tlc("-dump dot graph Stairs", "INIT Init NEXT Endless INVARIANT Low")[0] == 12


def add_to_module(text: str) -> None:
    Path("Stairs.tla").write_text(STAIRS.replace("====", f"{text}\n===="))


@pytest.mark.compiler
@pytest.mark.parametrize("words", ["", "-simulate num=1"])
@pytest.mark.parametrize("text", [r"ASSUME \A n \in Nat : n < 0 \/ n > Top", 'ASSUME TLCGet("config").depth = 7'])
def test_a_doubt_is_shown_and_allows_no_success(tlc: Tlc, words: str, text: str) -> None:
    add_to_module(text)
    code, output = tlc(f"-nowarning {words} Stairs")
    assert code == 255 and "warning[Q1109]" in output and "No error" not in output and "holds" not in output
    assert tlc(f"{words} Stairs", "SPECIFICATION Spec INVARIANT Low")[0] == 12


@pytest.mark.compiler
def test_only_a_harmless_warning_lets_a_model_pass(tlc: Tlc) -> None:
    add_to_module("Loose == Init /\\ [][Circle]_<<>>")
    code, output = tlc("Stairs", "SPECIFICATION Loose")
    assert code == 0 and "Q1112" in output
    assert "Q1112" not in tlc("-nowarning Stairs", "SPECIFICATION Loose")[1]
    Path("Stairs.class").touch()
    code, output = tlc("-nowarning Stairs", "SPECIFICATION Loose")
    assert code == 255 and "warning[Q1110]" in output


def test_a_module_that_sany_rejects_is_refused(tlc: Tlc) -> None:
    add_to_module("Early == Late\nLate == 1")
    code, output = tlc("-nowarning Stairs")
    assert code == 150 and "error[Q1120]" in output
    Path("Stairs.tla").write_text(STAIRS.replace("MODULE Stairs", "MODULE Ladder"))
    code, output = tlc("Stairs")
    assert code == 150 and "has the module `Ladder`" in output


@pytest.mark.compiler
@pytest.mark.parametrize(
    ("config", "code"),
    [
        ("INIT Init NEXT Endless CONSTRAINT Low INVARIANT Low", 12),
        ("INIT Init NEXT Circle ACTION_CONSTRAINT Rises PROPERTY KeepsRising", 13),
        ("INIT Init NEXT Jump INVARIANT Lucky", 12),
        ("INIT Anywhere NEXT Stay INVARIANT NotLast", 12),
        ("INIT Anywhere NEXT Stay CONSTRAINT Low INVARIANT Lucky", 12),
        ("INIT Init NEXT Endless CONSTRAINT Fragile", 75),
    ],
)
def test_a_walk_tests_all_initial_states_and_each_generated_step(tlc: Tlc, config: str, code: int) -> None:
    found, output = tlc("-simulate num=1 -depth 5 -seed 1 Stairs", config)
    assert found == code, output


@pytest.mark.compiler
def test_a_walk_picks_an_action_before_a_successor(tlc: Tlc) -> None:
    add_to_module("Noise == step' \\in 1000 * (step \\div 1000) .. 1000 * (step \\div 1000) + 300\n"
                  "Leap == step' = step + 1000\nEither == Noise \\/ Leap\nNear == step < 5000")  # fmt: skip
    assert tlc("-simulate num=1 -depth 40 -seed 1 Stairs", "INIT Init NEXT Either INVARIANT Near")[0] == 12


def test_a_walk_needs_a_behaviour_and_an_invariant_is_in_tla(tlc: Tlc) -> None:
    assert tlc("-simulate num=1 Stairs", "")[0] == 151
    assert tlc("-inv 'step < 9 and true' Stairs")[0] == 150


def test_files_are_not_found_where_tlc_does_not_look(tlc: Tlc) -> None:
    for name, text in (("models/Tall", "EXTENDS Stairs, Rail"), ("lib/Rail", "ASSUME FALSE")):
        Path(name).parent.mkdir()
        Path(f"{name}.tla").write_text(f"---- MODULE {Path(name).name} ----\n{text}\n====\n")
    libraries, tall = f"-DTLA-Library={'x' * 300}:lib", Path("models/Tall").absolute()
    assert tlc(f"{libraries} -config Stairs models/Tall")[0] == 150
    assert tlc(f"{libraries} -config Stairs {tall}")[0] == 151
    assert tlc(f"{libraries}:. -config Stairs {tall}")[0] == 10


@pytest.mark.compiler
def test_a_depth_first_queue_with_a_view_needs_a_postcondition(tlc: Tlc) -> None:
    add_to_module("Accepted == TRUE")
    words, config = "-nowarning -Dtlc2.tool.queue.IStateQueue=StateDeque Stairs", "SPECIFICATION Spec VIEW Parity"
    code, output = tlc(words, config)
    assert code == 255 and "Q0712" in output
    code, output = tlc(words, f"{config} POSTCONDITION Accepted")
    assert code == 0 and "breadth-first, assuming that `VIEW Parity` hides nothing" in output
    assert "the postcondition is about that search" in output


@pytest.mark.compiler
@pytest.mark.parametrize(
    ("option", "step", "post"),
    [
        ("-nowarning", 'Circle /\\ (step < 9 \\/ TLCSet("exit", step = 1))', 'TLCGet("diameter") = 4'),
        ("-nowarning", "Circle /\\ (step < 9 \\/ TLCSet(1, 1))", "TLCGet(1) = 0"),
        ("-Dtlc2.tool.queue.IStateQueue=StateDeque", "Circle", 'TLCGet("distinct") = 4'),
    ],
)
def test_an_option_that_can_change_a_postcondition_in_tlc_gives_no_success(
    option: str, step: str, post: str, tlc: Tlc
) -> None:
    add_to_module(f"ASSUME TLCSet(1, 0)\nMove == {step}\nPost == {post}")
    config = "INIT Init NEXT Move POSTCONDITION Post"
    assert (tlc("Stairs", config)[0], tlc(f"{option} Stairs", config)[0]) == (0, 255)


@pytest.mark.compiler
@pytest.mark.parametrize(("last", "code"), [(4, 0), (9, 255)])
def test_a_depth_first_queue_leaves_the_diameter_open_if_runs_go_on_after_an_exit(
    last: int, code: int, tlc: Tlc
) -> None:
    fork = f"Fork == step' \\in IF step = 0 THEN {{1, 2}} ELSE {{step + 2}} \\cap 0..{last}\n"
    add_to_module(fork + 'End == step = 3 => TLCSet("exit", TRUE)\nAccepted == TLCGet("stats").diameter = 3')
    config = "INIT Init NEXT Fork CONSTRAINT End POSTCONDITION Accepted CHECK_DEADLOCK FALSE"
    assert tlc("Stairs", config)[0] == 0
    assert tlc("-Dtlc2.tool.queue.IStateQueue=StateDeque Stairs", config)[0] == code


@pytest.mark.parametrize(
    ("warning", "codes"),
    [("Q1108", [255, 255]), ("Q1109", [12, 13]), ("Q1110", [255, 255]), ("Q1111", [12, 255]), ("Q1113", [255, 255])],
)
def test_a_violation_keeps_its_code_only_if_it_is_real_despite_a_doubt(warning: str, codes: list[int]) -> None:
    failures = [PropertyResult("P", kind, Status.VIOLATED) for kind in ("invariant", "liveness")]
    verdicts = [Verdict("M", "model", "native", Assurance.EXHAUSTIVE, (each,)) for each in failures]
    assert [tlc_result(each, [Diagnostic(warning, "")]).code for each in verdicts] == codes


@pytest.mark.parametrize(
    "word", ["-XX:VMOptionsFile=1", "-XX:Flags=f", "-Duser.dir=d", "-javaagent:a", "-Dtlc2.tool.queue.IStateQueue=Own"]
)
def test_an_option_of_java_is_refused_in_both_places(word: str) -> None:
    for words, environment in (([word, "M"], {}), (["M"], {"JAVA_TOOL_OPTIONS": word})):
        with pytest.raises(SpecError, match="does not support"):
            parse_arguments(words, environment)


def test_the_variables_of_java_apply_in_its_order() -> None:
    environment = {"CLASSPATH": "one:two", "JAVA_TOOL_OPTIONS": "-Dhttp.agent=any '-DTLA-Library=my lib'"}
    found = parse_arguments(["M"], environment)
    assert (found.libraries, found.class_path) == (["my lib"], ["one", "two"])
    assert parse_arguments(["-jar", "tools.jar", "M"], environment).class_path == ["tools.jar"]
    environment["JDK_JAVA_OPTIONS"] = "-DTLA-Library=jdk -cp three"
    found = parse_arguments(["M"], environment)
    assert (found.libraries, found.class_path) == (["jdk"], ["three"])
    words = ["-DTLA-Library=own", "M"]
    assert parse_arguments(words, environment).libraries == ["own"]
    assert parse_arguments(words, {"_JAVA_OPTIONS": "-DTLA-Library=last"}).libraries == ["last"]


@pytest.mark.compiler
def test_a_library_of_java_is_read_or_refused(tlc: Tlc, monkeypatch: pytest.MonkeyPatch) -> None:
    Path("lib").mkdir()
    Path("lib/Folds.tla").write_text("---- MODULE Folds ----\nASSUME FALSE\n====\n")
    Path("Stairs.tla").write_text(STAIRS.replace("Naturals,", "Naturals, Folds,"))
    with ZipFile("lib/own.jar", "w") as jar:
        jar.write("lib/Folds.tla", "Folds.tla")
    for class_path in ("lib/own.jar", "absent.jar:lib/*"):
        code, output = tlc(f"-cp {class_path} Stairs")
        assert code == 150 and "`Folds.tla` from `lib/own.jar`" in output
    with ZipFile("lib/own.jar", "a") as jar:
        jar.writestr("tlc2/overrides/SequencesExt.class", "")
    assert tlc("-cp lib/own.jar Stairs")[0] == 0
    monkeypatch.setenv("CLASSPATH", "lib")
    assert tlc("Stairs")[0] == 10


@pytest.mark.compiler
@pytest.mark.parametrize(
    ("entries", "named"),
    [
        ("absent.jar own%20one.jar", "`Naturals.tla` from `lib/own one.jar`"),
        ("absent.jar mid\r\n dle.jar", "`Naturals.tla` from `lib/own one.jar`"),
        ("classes/", "`Stairs.class` from `lib/classes`"),
        ("overrides.jar", "`tlc2/overrides/TLCOverrides.class` from `lib/overrides.jar`"),
        ("other:own.jar", "cannot be followed"),
        ("tools.jar absent.jar ../", SUCCESS),
    ],
)
def test_the_class_path_of_a_manifest_is_followed(entries: str, named: str, tlc: Tlc) -> None:
    Path("lib/classes").mkdir(parents=True)
    Path("lib/classes/Stairs.class").touch()
    jars = {
        "tools": {"tlc2/TLC.class": "", "META-INF/MANIFEST.MF": f"Main-Class: tlc2.TLC\r\nClass-Path: {entries}\r\n"},
        "middle": {"META-INF/MANIFEST.MF": "Class-Path: ../lib/own%20one.jar\n"},
        "own one": {"Naturals.tla": ""},
        "overrides": {"tlc2/overrides/TLCOverrides.class": ""},
    }
    for name, members in jars.items():
        with ZipFile(f"lib/{name}.jar", "w") as jar:
            for member, text in members.items():
                jar.writestr(member, text)
    code, output = tlc("-jar lib/tools.jar Stairs")
    assert code == (0 if named == SUCCESS else 150) and named in output


@pytest.mark.parametrize("member", ["Variants.tla", "tla2sany/StandardModules/Variants.tla", "Stairs.class"])
def test_a_jar_of_the_tools_is_trusted_only_for_what_they_ship(member: str, tlc: Tlc) -> None:
    Path("Stairs.tla").write_text(STAIRS.replace("Naturals,", "Naturals, Variants,"))
    with ZipFile("all.jar", "w") as jar:
        for name in ("tlc2/TLC.class", "tla2sany/StandardModules/Naturals.tla", member):
            jar.writestr(name, "")
    code, output = tlc("-cp all.jar Stairs")
    assert code == 150 and f"`{member}` from `all.jar`" in output


@pytest.mark.slow
@pytest.mark.compiler
def test_a_hidden_copy_on_the_class_path_is_ignored(tlc: Tlc) -> None:
    Path("Stairs.tla").write_text(STAIRS.replace("Naturals,", "Naturals, Rail,"))
    for directory, claim in (("good", "TRUE"), ("bad", "FALSE")):
        Path(directory).mkdir()
        Path(directory, "Rail.tla").write_text(f"---- MODULE Rail ----\nASSUME {claim}\n====\n")
    with ZipFile("bad.jar", "w") as jar:
        jar.write("bad/Rail.tla", "Rail.tla")
    with ZipFile("link.jar", "w") as jar:
        jar.writestr("META-INF/MANIFEST.MF", "Class-Path: bad.jar\n")
    assert tlc("-cp good:bad:bad.jar Stairs")[0] == 0
    assert tlc("-cp bad.jar:good Stairs")[0] == tlc("-cp link.jar:good Stairs")[0] == 150
    Path("good/Rail.tla").rename("Rail.tla")
    assert tlc("-cp bad.jar:bad Stairs")[0] == 0


@pytest.mark.compiler
def test_the_configuration_in_a_module_is_read_only_where_tlc_reads_it(tlc: Tlc) -> None:
    section = "---- CONFIG Flight ----\nCONSTANT Top = 3 SPECIFICATION Spec INVARIANT Low\n====\n"
    Path("Flight.tla").write_text(f"---- MODULE Flight ----\nEXTENDS Stairs\n====\n{section}")
    assert tlc("-config Flight.tla Flight.tla")[0] == tlc("-config Flight.tla Stairs")[0] == 12
    for words, hint in (("Flight", "add `-config Flight.tla`"), ("-config ./Flight.tla Flight", "an empty config")):
        code, output = tlc(words)
        assert code == 151 and hint in output


def test_a_mistake_of_levels_in_an_unused_definition_fails(tlc: Tlc) -> None:
    Path("Stairs.tla").write_text(STAIRS.replace("====", "Unused == []Climb\n===="))
    assert tlc("Stairs")[0] == 150


@pytest.mark.compiler
def test_a_dump_follows_the_verdict_and_keeps_the_code_of_a_violation(tlc: Tlc) -> None:
    Path("graph.dot").mkdir()
    code, output = tlc("-dump dot graph Stairs", "SPECIFICATION Spec INVARIANT Low")
    assert code == 12 and output.index("Low is violated") < output.index("A dump is not written")
    code, output = tlc("-dump dot graph Stairs")
    assert code == 255 and "No error" not in output
    assert tlc("-dump dot empty Stairs", "")[0] == 0 and "digraph" in Path("empty.dot").read_text()


@pytest.mark.costly
@pytest.mark.compiler
@pytest.mark.slow
def test_the_search_for_a_graph_ends_at_the_time_limit(tlc: Tlc) -> None:
    code, output = tlc("-Dtlc2.TLC.stopAfter=2 -dump dot graph Stairs", "INIT Init NEXT Endless VIEW Parity")
    assert code == 255 and "Q0721" not in output and not Path("graph.dot").exists(), output


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(("invariant", "code"), [("Inside", 0), ("Low", 12)])
def test_a_small_model_needs_no_compiler(tlc: Tlc, invariant: str, code: int) -> None:
    Path("Own.cfg").write_text(f"CONSTANT Top = 3 SPECIFICATION Spec INVARIANT {invariant}")
    command = [sys.executable, "-m", "quorate", "tlc", "-workers", "1", "-config", "Own", "Stairs"]
    ran = subprocess.run(command, env={**os.environ, "PATH": "", "CC": "absent"}, capture_output=True, text=True)
    assert ran.returncode == code, ran.stdout + ran.stderr
