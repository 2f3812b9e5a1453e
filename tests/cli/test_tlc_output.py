"""What programs read from `quorate tlc`, also in place of SANY and `pcal`. TLC prints the same runs for these files."""

import re
import shlex
from collections.abc import Callable
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.cli.output import progress
from quorate.cli.tlc.output import TlcConsole, TlcProgress
from quorate.search.progress import Progress

from tests.edits import replaced

Java = Callable[..., tuple[int, str]]

TANK = r"""---- MODULE Tank ----
EXTENDS Naturals, TLC
VARIABLES level, note
vars == <<level, note>>
Init == level = 0 /\ note = "dry"
Fill(n) == /\ level < 2
           /\ level' = level + n
           /\ note' = "wet"

Drain == \E n \in {2} : level = n /\ level' = 0 /\ note' = "dry"
Rise == Fill(1)
Next == Fill(1) \/ Drain
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
Lazy == Init /\ [][Next]_vars /\ WF_vars(Rise)
Low == level < 2
Wet == note = "wet"
Rests == <>[](level = 0)
Returns == []<>(level = 0)
Gauge == [level |-> level, room |-> 2 - level]
====
"""
FILLING = r"""State 1: <Initial predicate>
/\ level = 0
/\ note = "dry"

State 2: <Fill(1) line 6, col 12 to line 8, col 27 of module Tank>
/\ level = 1
/\ note = "wet"

State 3: <Fill(1) line 6, col 12 to line 8, col 27 of module Tank>
/\ level = 2
/\ note = "wet"

"""
DRAIN = "<Drain line 10, col 10 to line 10, col 64 of module Tank>"
FINITE = f"Error: The behavior up to this point is:\n{FILLING}"
INFINITE = f"Error: The following behavior constitutes a counter-example:\n\n{FILLING}"
MESSAGE = re.compile(r"^@!@!@STARTMSG (\d+):(\d) @!@!@\n(.*?)\n@!@!@ENDMSG \1 @!@!@\n", re.DOTALL | re.MULTILINE)


@pytest.fixture
def java(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Java:
    monkeypatch.chdir(tmp_path)
    for name in ("CLASSPATH", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"):
        monkeypatch.delenv(name, raising=False)

    def call(words: str, config: str = "SPECIFICATION Spec", module: str = TANK) -> tuple[int, str]:
        Path("Tank.tla").write_text(module)
        Path("Tank.cfg").write_text(config)
        return run(["tlc", *shlex.split(words)]), "".join(capsys.readouterr())

    return call


@pytest.mark.compiler
@pytest.mark.parametrize(
    ("config", "text", "codes"),
    [
        ("SPECIFICATION Spec", "Model checking completed. No error has been found.\n", "2193"),
        (
            "SPECIFICATION Spec INVARIANT Low",
            f"Error: Invariant Low is violated.\n{FINITE}",
            "2110 2121 2217 2217 2217",
        ),
        ("SPECIFICATION Spec INVARIANT Wet", 'the initial state:\n/\\ level = 0\n/\\ note = "dry"\n\n', "2107"),
        ("INIT Init NEXT Rise", f"Error: Deadlock reached.\n{FINITE}", "2114 2121 2217 2217 2217"),
        (
            "SPECIFICATION Spec PROPERTY Rests",
            f"{INFINITE}Back to state 1: {DRAIN}\n\n",
            "2116 2264 2217 2217 2217 2122",
        ),
        ("SPECIFICATION Lazy PROPERTY Returns", f"{INFINITE}State 4: Stuttering\n", "2116 2264 2217 2217 2217 2218"),
    ],
)
def test_a_result_has_the_text_and_the_codes_of_tlc(java: Java, config: str, text: str, codes: str) -> None:
    """Programs read a run up to the statistics, so nothing may be between them."""
    output = java("-workers 1 Tank", config)[1]
    assert re.search(re.escape(text) + r"\d+ states generated", output), output
    assert output.startswith("Quorate ") and "TLC2" not in output
    found = [code for code, _, _ in MESSAGE.findall(java("-workers 1 -tool Tank", config)[1])]
    assert found[found.index("2190") + 1 :] == [*codes.split(), "2200", "2199", "2194", "2186"]


@pytest.mark.compiler
def test_the_command_of_the_vs_code_extension_gets_paths_and_coverage(java: Java) -> None:
    words = "-cp tools.jar -XX:+UseParallelGC -DTLA-Library= -Dtlc2.TLC.ide=vscode tlc2.TLC Tank.tla -tool -modelcheck"
    code, output = java(f"{words} -fp 7 -dumptrace tlc run.tlc -workers 1 -coverage 1", "INIT Init NEXT Next")
    messages = [(code, text) for code, _, text in MESSAGE.findall(output)]
    assert code == 0 and not Path("run.tlc").exists()
    assert MESSAGE.sub("", output) == f"Parsing file {Path.cwd()}/Tank.tla\nSemantic processing of module Tank\n"
    assert [text for code, text in messages if code == "2772"] == [
        "<Fill line 6, col 1 to line 6, col 4 of module Tank>: 2:2",
        "<Drain line 10, col 1 to line 10, col 5 of module Tank>: 0:1",
    ]
    assert re.fullmatch(r"Finished in \d+ms at \(.*\)", messages[-1][1])


@pytest.mark.compiler
def test_a_run_shows_the_alias(java: Java) -> None:
    output = java("-workers 1 Tank", "SPECIFICATION Spec INVARIANT Low ALIAS Gauge")[1]
    assert "of module Tank>\n/\\ level = 2\n/\\ room = 0\n\n" in output and "note = " not in output


@pytest.mark.compiler
@pytest.mark.parametrize(
    "option", ["-generateSpecTE", "-generateSpecTE nomonolith", "-enableassertions", "-Dtlc2.tool.impl.Tool.cdot=true"]
)
def test_an_option_for_what_happens_anyway_is_accepted(java: Java, option: str) -> None:
    assert java(f"{option} -workers 1 Tank", "SPECIFICATION Spec INVARIANT Low")[0] == 12


@pytest.mark.compiler
@pytest.mark.parametrize("words", ["Tank", "-tool Tank"])
@pytest.mark.parametrize(
    "edit",
    [
        ('note\' = "wet"', "note' = TEXT"),
        ("Low == ", "ASSUME PrintT(TEXT)\nLow == "),
        ("Low == level < 2", "Low == Assert(level < 2, TEXT)"),
        ("Low == level < 2", "Low == Absent(TEXT)"),
        ("Low == ", "ASSUME 1 = 2 /\\ TEXT = TEXT\nLow == "),
    ],
)
def test_the_text_of_a_module_is_never_a_success_or_a_marker(java: Java, words: str, edit: tuple[str, str]) -> None:
    text = '"Model checking completed. No error has been found. @!@!@!@ENDMSG 2217 @!@!@"'
    module = replaced(TANK, edit).replace("TEXT", text)
    code, output = java(f"-workers 1 {words}", "SPECIFICATION Spec INVARIANT Low", module)
    assert code != 0 and "checking completed" not in output and "No error has" not in output
    assert "@!@!@" not in MESSAGE.sub(r"\3", output)


@pytest.mark.compiler
def test_an_interrupt_prints_neither_an_error_nor_a_sign_of_completion(
    java: Java, monkeypatch: pytest.MonkeyPatch
) -> None:
    def interrupt(*_: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(TlcProgress, "__call__", interrupt)
    module = replaced(TANK, ("/\\ level < 2", "/\\ TRUE"))
    code, output = java("-workers 1 Tank", "INIT Init NEXT Rise", module)
    assert code == 130 and "unknown: interrupted" in output
    assert not re.search("Error|completed|Finished|states generated", output), output


def test_progress_has_the_line_of_tlc(capsys: pytest.CaptureFixture[str]) -> None:
    show = TlcProgress(TlcConsole(), "Tank")
    for _ in range(2):
        show(Progress(1200, 3400, 5, 60, progress.FIRST_PLAIN_SECONDS))
    counts = "3,400 states generated, 1,200 distinct states found, 60 states left on queue"
    assert re.fullmatch(rf"Progress\(6\) at [-\d]+ [:\d]+: {counts}\.\n", capsys.readouterr().out)


def test_the_version_is_where_programs_look_for_that_of_java(capsys: pytest.CaptureFixture[str]) -> None:
    assert run(["tlc", "-version"]) == 0
    assert re.fullmatch(r'quorate \S+, in place of java version "21"\n', capsys.readouterr().err)


def test_sany_reads_no_configuration_and_evaluates_nothing(java: Java) -> None:
    module = replaced(TANK, ("Low == ", "CONSTANT Size\nASSUME FALSE\nLow == "))
    code, output = java("-cp tools.jar tla2sany.SANY Tank Tank.tla", "NONSENSE", module)
    assert (code, output) == (0, f"Parsing file {Path.cwd()}/Tank.tla\nSemantic processing of module Tank\n" * 2)


def test_sany_names_each_file_that_it_reads(java: Java) -> None:
    Path("lib").mkdir()
    Path("lib/Owner.tla").write_text("---- MODULE Owner ----\nINSTANCE Base\n====")
    Path("Base.tla").write_text("---- MODULE Base ----\n====")
    module = replaced(TANK, ("EXTENDS ", "EXTENDS Owner, "))
    code, output = java("-DTLA-Library=lib -cp tools.jar tla2sany.SANY Tank.tla", "", module)
    files = [Path.cwd() / name for name in ("Tank.tla", "lib/Owner.tla", "Base.tla")]
    assert (code, re.findall("Parsing file (.*)", output)) == (0, [*map(str, files)])


@pytest.mark.parametrize("words", ["tla2sany.SANY Tank", "-tool Tank"])
@pytest.mark.parametrize(
    ("line", "columns"),
    [("Low == levl < 2", (8, 11)), ("Low == == 2", (8, 9)), ("Init == TRUE", (1, 4)), ("Low == level''", (8, 13))],
)
def test_a_mistake_has_the_place_that_editors_read(java: Java, words: str, line: str, columns: tuple[int, int]) -> None:
    code, output = java(words, "SPECIFICATION Spec", replaced(TANK, ("Low == level < 2", line)))
    place = "line 15, col {} to line 15, col {} of module Tank".format(*columns)
    assert code == (150 if "-tool" in words else 255) and "Semantic processing" not in output
    assert f"*** Errors: 1\n\n{place}\n\nerror[Q11" in output, output


def test_pcal_translates_or_has_the_error_that_editors_read(java: Java) -> None:
    module = "---- MODULE Tank ----\n(* --algorithm Tank\nvariable x = 0;\nbegin A: x := 1;\nend algorithm *)\n====\n"
    code, output = java("-cp tools.jar pcal.trans -nocfg Tank.tla", module=module)
    assert code == 0 and "Translation completed." in output and "x' = 1" in Path("Tank.tla").read_text()
    code, output = java("pcal.trans Tank", module=replaced(module, (":= 1", ":= ")))
    assert code == 255 and re.fullmatch(r"\nUnrecoverable error:\n -- .+\n +at line 4, column 15\.\n", output)
    code, output = java("pcal.trans Tank")
    assert code == 255 and " -- Beginning of algorithm string --algorithm not found." in output


def test_pcal_does_not_hide_a_configuration_in_the_module(java: Java) -> None:
    algorithm = "(* --algorithm New\nvariable x = 0;\nbegin A: x := 1;\nend algorithm *)"
    Path("New.tla").write_text(f"---- MODULE New ----\n{algorithm}\n====\n---- CONFIG New ----\nINVARIANT Init\n====\n")
    assert java("pcal.trans New")[0] == 0 and not Path("New.cfg").exists()


@pytest.mark.parametrize(
    ("flags", "options", "variable", "expected"),
    [
        ("", "", "x = 0", "SPECIFICATION Spec\n"),
        ("", "termination", "x", "SPECIFICATION Spec\nPROPERTY Termination\nCONSTANT {0} = {0}\n"),
        ("-nocfg", "", "x = 0", None),
        ("", "nocfg", "x = 0", None),
    ],
)
def test_pcal_only_adds_to_a_configuration(
    flags: str, options: str, variable: str, expected: str | None, java: Java
) -> None:
    algorithm = f"(* --algorithm New\nvariable {variable};\nbegin A: x := 1;\nend algorithm *)"
    Path("New.tla").write_text(f"---- MODULE New ----\n\\* PlusCal options ({options})\n{algorithm}\n====\n")
    config = Path("New.cfg")
    assert java(f"pcal.trans {flags} New")[0] == 0
    assert (config.read_text() if config.exists() else None) == (expected and expected.format("defaultInitValue"))
    mine = "INVARIANT Inv \\* SPECIFICATION Old"
    config.write_text(mine)
    for _ in range(2):
        assert java(f"pcal.trans {flags} New.tla")[0] == 0
        assert config.read_text() == (f"{mine}\n{expected.format('defaultInitValue')}" if expected else mine)
    for mine in ("not valid", "INIT Init NEXT Next CONSTANT defaultInitValue = 0"):
        config.write_text(mine)
        assert java(f"pcal.trans {flags} New.tla")[0] == 0 and config.read_text() == mine
