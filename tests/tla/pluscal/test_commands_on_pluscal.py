"""Modules with PlusCal in the commands and the API, and `quorate pluscal`."""

import json
import re
from pathlib import Path

import pytest
import quorate as api
from quorate.cli import run
from quorate.verdict import Outcome
from quorate.verdict.translations import Staleness, StaleTranslation

from tests.edits import replaced

WARNING = "warning: the translation in Seats.tla differs from its algorithm"
BUG, REPAIR = "Take:   free", "        free"


@pytest.fixture
def quorate(tmp_path, monkeypatch, capsys):
    """Runs a command in a directory with the example. It returns the exit code and the output on one line."""
    monkeypatch.chdir(tmp_path)

    def command(line):
        code, output = run(line.split()), capsys.readouterr()
        return code, " ".join((output.out + output.err).split())

    assert command("examples seats --out .")[0] == 0
    return command


def edit(*changes, file="Seats.tla"):
    Path(file).write_text(replaced(Path(file).read_text(), *changes))


@pytest.fixture
def stale(quorate):
    """The translation is that of the repaired algorithm, and the algorithm has the bug again."""
    edit((BUG, REPAIR))
    assert quorate("pluscal -nocfg Seats.tla") == (0, "Seats.tla: translated")
    edit((f"\n{REPAIR} :=", f"\n{BUG} :="))


@pytest.mark.slow
def test_the_example_goes_from_a_counterexample_to_a_proof(quorate):
    code, output = quorate("check Seats.tla")
    assert code == 1 and "violated: NotOversold after 4 steps" in output and "Seats.tla:22" in output
    edit((BUG, REPAIR))
    code, output = quorate("prove Seats.tla")
    assert code == 0 and "proved for every size" in output and "warning" not in output


@pytest.mark.parametrize("command", ["check", "prove", "infer", "simulate --walks 50 --seed 1"])
def test_the_answer_names_a_stale_translation(command, quorate, stale):
    code, output = quorate(f"{command} Seats.tla --quiet")
    assert code == 1 and f"; {WARNING}: this result is about the algorithm" in output
    code, output = quorate(f"{command} Seats.tla --retranslate")
    assert code == 1 and "warning" not in output


def test_json_and_the_api_name_a_stale_translation(quorate, stale):
    quorate("check Seats.tla --json out.json")
    (verdict,) = json.loads(Path("out.json").read_text())["verdicts"]
    assert verdict["stale_translations"] == [
        {"file": "Seats.tla", "kind": "differs", "is_algorithm_shown": True, "other": "passed"}
    ]
    assert WARNING in quorate("show out.json")[1]
    module = api.load("Seats.tla")
    assert [each.code for each in module.warnings] == ["Q1131"]
    assert module.check().stale_translations == (
        StaleTranslation("Seats.tla", Staleness.DIFFERS, True, Outcome.PASSED),
    )
    assert api.load("Seats.tla", retranslate=True).check().violations


def test_ci_checks_only_the_algorithm_if_the_settings_say_so(quorate, stale):
    settings = '[[module]]\npath = "Seats.tla"\n'
    Path("quorate.toml").write_text(settings)
    code, output = quorate("ci")
    assert code == 1 and WARNING in output
    Path("quorate.toml").write_text(f"{settings}retranslate = true\n")
    code, output = quorate("ci")
    assert code == 1 and "NotOversold is violated" in output and WARNING not in output


@pytest.mark.parametrize("use", ["EXTENDS Seats", "CONSTANTS Buyer, Capacity VARIABLES pc, free INSTANCE Seats"])
def test_the_algorithm_of_a_used_module_is_translated_or_compared(use, quorate):
    Path("MC.tla").write_text(f"---- MODULE MC ----\n{use}\n====\n")
    assert quorate("check MC.tla --config Seats.cfg")[0] == 1
    quorate("pluscal Seats.tla")
    edit((BUG, REPAIR))
    assert WARNING in quorate("check MC.tla --config Seats.cfg")[1]


def test_other_fairness_is_named_only_if_a_property_can_depend_on_it(quorate):
    edit((BUG, REPAIR), ("process buyer", "fair process buyer"))
    quorate("pluscal Seats.tla")
    edit(("fair process", "process"))
    assert "warning" not in quorate("check Seats.tla")[1]
    edit(("INVARIANT", "PROPERTY Termination INVARIANT"), file="Seats.cfg")
    assert "has other fairness than its algorithm" in quorate("check Seats.tla")[1]
    assert quorate("check Seats.tla --retranslate")[0] == 1
    edit(("EXTENDS", "\\* PlusCal options (wf)\nEXTENDS"))
    code, output = quorate("check Seats.tla")
    assert code == 0 and "warning" not in output


@pytest.mark.parametrize("is_written", [False, True])
@pytest.mark.parametrize("statement", ["assert free = 7", "print <<1>>[free + 5]"])
def test_an_error_has_its_line_in_the_algorithm(statement, is_written, quorate):
    edit(("free := free - 1", statement), ("Integers", "Integers, TLC"), ("Capacity;", "Capacity, unset;"))
    if is_written:
        quorate("pluscal Seats.tla")
    code, output = quorate("check Seats.tla")
    assert code == 1 and "Seats.tla:17" in output


@pytest.mark.parametrize(("encoding", "line_end"), [("utf-8", "\n"), ("utf-8-sig", "\r\n")])
def test_writing_changes_only_the_translation(encoding, line_end, quorate):
    file = Path("Seats.tla")
    text = replaced(file.read_text(), ("A shop", "\tA café"))
    file.write_text(text, encoding, newline=line_end)
    before = file.read_bytes().decode(encoding)
    assert quorate("pluscal Seats.tla")[0] == 0
    head, _, rest = (after := file.read_bytes()).decode(encoding).partition("\\* BEGIN TRANSLATION")
    translation, _, tail = rest.partition(f"\\* END TRANSLATION{line_end}")
    assert head + tail == before and translation.count("\n") == translation.count(line_end) > 10
    assert quorate("pluscal Seats.tla") == (0, "Seats.tla: the translation is current") and file.read_bytes() == after


@pytest.mark.parametrize("note", ["", ' ask Ann (see "notes")'])
@pytest.mark.parametrize(
    "checksums",
    [
        '(chksum(pcal) = "5ac5344b" /\\ chksum(tla) = "afba445c")',
        '(chksum(pcal) = "5ac5344b" /\\ chksum(tla) \\in STRING)',
        "- the hash of the PCal code: PCal-5ac5344b",
    ],
)
def test_writing_removes_the_checksums_of_the_earlier_translation(checksums, note, quorate, stale):
    edit(("BEGIN TRANSLATION", f"BEGIN TRANSLATION {checksums}{note}"))
    quorate("pluscal Seats.tla")
    assert f"\\* BEGIN TRANSLATION{note}\n" in Path("Seats.tla").read_text()
    code, output = quorate("check Seats.tla")
    assert code == 1 and "warning" not in output


ALGORITHM = "(* --algorithm U\nvariable x = 0;\nbegin a: x := 7;\nend algorithm *)\n"
SKETCH = "(* --algorithm Sketch\n  repeat: add one, modulo three *)\n"
BEGIN, END = "\\* BEGIN TRANSLATION\n", "\\* END TRANSLATION\n"
BY_HAND = "VARIABLE y\nI == y = 0\nN == y' = 1 - y\nS == I /\\ [][N]_y\nInv == y < 2\n"
USUAL_NAMES = BY_HAND + "Init == I\nNext == N\nSpec == S\n"


def write_model(body, config="SPECIFICATION Spec INVARIANT Inv", **others):
    for name, text in {"M": body, **others}.items():
        text = text if text.startswith("EXTENDS") else f"EXTENDS Naturals\n{text}"
        Path(f"{name}.tla").write_text(f"---- MODULE {name} ----\n{text}\n====\n")
    Path("M.cfg").write_text(config)


@pytest.mark.parametrize(
    "body",
    [
        f"\\* BEGIN TRANSLATION and END TRANSLATION enclose generated code.\nLimit == 2\n{ALGORITHM}{BEGIN}{END}",
        f"{ALGORITHM}\\* BEGIN TRANSLATION comes below.\nLimit == 2\n{BEGIN}{END}",
        f"{BEGIN}{ALGORITHM}{END}",
        f"{BEGIN}{ALGORITHM}{END}{ALGORITHM.replace('7', '8')}",
        f"{ALGORITHM}{BEGIN}(* my notes\n go on *) {END}",
        f"{ALGORITHM}(* BEGIN TRANSLATION *) (* my notes\n go on *)\n{END}(* more *)",
        f"{ALGORITHM}{BEGIN}\\* PlusCal options (label)\n{END}",
    ],
    ids=["prose before", "prose after", "algorithm", "first algorithm", "comment end", "comment start", "options"],
)
def test_writing_refuses_to_change_more_than_the_translation(body, quorate):
    write_model(body)
    before = Path("M.tla").read_bytes()
    code, output = quorate("pluscal M.tla")
    assert code == 2 and "Q1130" in output and Path("M.tla").read_bytes() == before


@pytest.mark.parametrize(
    ("body", "library", "config"),
    [
        (f"EXTENDS L\n{USUAL_NAMES}", SKETCH, "SPECIFICATION Spec"),
        (f"EXTENDS L\n{USUAL_NAMES}", ALGORITHM, "SPECIFICATION Spec"),
        (f"EXTENDS L\n{BY_HAND}", ALGORITHM, "SPECIFICATION S"),
        (ALGORITHM + BEGIN + END + USUAL_NAMES, "", "SPECIFICATION Spec"),
        (f"{ALGORITHM}{BY_HAND}Unused == x < 2", "", "INIT I NEXT N"),
        (f"EXTENDS L\n{ALGORITHM}", USUAL_NAMES, "SPECIFICATION Spec"),
    ],
    ids=["sketch", "library", "other names", "empty markers", "root", "spec in a library"],
)
def test_an_algorithm_that_the_model_does_not_need_is_not_translated(body, library, config, quorate):
    write_model(body, f"{config} INVARIANT Inv", L=library)
    code, output = quorate("check M.tla")
    is_in_doubt = ALGORITHM in body
    assert code == 4 * is_in_doubt and "2 states" in output and ("Q1131" in output) == is_in_doubt
    write_model(body, f"{config} INVARIANT Typo", L=library)
    assert "`Typo` is not defined" in quorate("check M.tla")[1]


@pytest.mark.parametrize("option", ["", "--retranslate"])
@pytest.mark.parametrize(
    ("body", "library", "file"),
    [("EXTENDS K\n{algorithm}", "", "M"), ("EXTENDS L\n{spec}", ALGORITHM, "L"), ("EXTENDS K, L", ALGORITHM, "L")],
    ids=["in a base", "in the root", "in a sibling"],
)
def test_an_algorithm_whose_variables_another_module_declares_does_not_pass(body, library, file, option, quorate):
    spec = USUAL_NAMES.replace("y", "x")
    write_model(body.format(algorithm=ALGORITHM, spec=spec), K=spec, L=library)
    code, output = quorate(f"check M.tla {option}")
    assert code == 4 and f"warning: the translation in {file}.tla cannot be compared" in output and "Q1131" in output


def test_the_nearer_of_two_equal_algorithms_is_checked_and_the_other_gets_a_warning(quorate):
    write_model(f"EXTENDS L\n{ALGORITHM}Inv == x < 2", L=ALGORITHM.replace("7", "1"))
    code, output = quorate("check M.tla")
    assert code == 1 and "violated: Inv" in output and "Q1131" in output and "L.tla:3" in output


def test_a_constant_with_a_longer_name_is_not_the_default_value(quorate):
    config = "SPECIFICATION Spec INVARIANT Inv CONSTANT defaultInitValues = 1"
    write_model(f"CONSTANT defaultInitValues\n{ALGORITHM}Inv == x < 8", config)
    assert quorate("check M.tla")[0] == quorate("pluscal M.tla")[0] == quorate("check M.tla")[0] == 0


def test_ci_follows_an_instance_in_an_untranslated_algorithm(quorate):
    algorithm = replaced(ALGORITHM, ("begin", "define H == INSTANCE L end define; begin"), ("7", "H!Step"))
    write_model(f"{algorithm}Inv == x < 2", L="Step == 1")
    Path("quorate.toml").write_text('skip = ["Seats.cfg"]\n[[module]]\npath = "M.tla"\n')
    assert quorate("ci")[0] == 0
    edit(("1", "5"), file="L.tla")
    code, output = quorate("ci")
    assert code == 1 and "Inv is violated" in output


def test_a_model_of_assumptions_needs_no_algorithm(quorate):
    write_model("(* We once had an\n --algorithm here, but it is gone. *)\nASSUME 1 + 1 = 2", "")
    assert quorate("check M.tla")[0] == 0


@pytest.mark.parametrize(
    ("body", "library"),
    [
        (f"{ALGORITHM}Inv == x < 2\n---- MODULE Inner ----\nVARIABLE x\nInit == x = 0\n====", ""),
        (f"EXTENDS L\n{ALGORITHM}Inv == x < 2", SKETCH),
        (
            f"EXTENDS L\n{ALGORITHM}Inv == x < 2",
            ALGORITHM.replace("x", "z").replace("a: z := 7;", "a: while TRUE do z := 7 end while"),
        ),
        ("EXTENDS Naturals\nVARIABLES y, pc\nA == INSTANCE L WITH x <- y\nSpec == A!Spec\nInv == y < 2", ALGORITHM),
        ("EXTENDS Naturals\nVARIABLES x, pc\nA == INSTANCE L\nSpec == A!Spec\nInv == x < 2", ALGORITHM),
        ("EXTENDS Naturals\nVARIABLES y, pc\nINSTANCE L WITH x <- y\nInv == y < 2", ALGORITHM),
        (f"{ALGORITHM}A == INSTANCE L\nInv == A!Init", ALGORITHM),
    ],
    ids=["nested module", "sketch", "two algorithms", "substitution", "instance", "unnamed instance", "both"],
)
def test_the_algorithms_that_the_model_needs_are_translated(body, library, quorate):
    write_model(body, L=library)
    code, output = quorate("check M.tla")
    assert code == 1 and "violated: Inv" in output and "warning" not in output


@pytest.mark.parametrize(
    "body",
    ["EXTENDS K, L\nInv == TRUE", f"EXTENDS L\n{ALGORITHM.replace(':=', '=')}Inv == TRUE"],
    ids=["two", "invalid"],
)
def test_no_other_algorithm_is_checked_in_place_of_the_one_that_is_meant(body, quorate):
    write_model(body, K=ALGORITHM.replace("x", "z"), L=ALGORITHM)
    assert quorate("check M.tla")[0] == 2


DAMAGED = "(* -- algorithm A \\* the lock\n { variables y = 0; { a: y := 1 } } *)\n"


@pytest.mark.parametrize("option", ["", "--retranslate"])
@pytest.mark.parametrize(
    "body",
    [
        f"EXTENDS L\n{ALGORITHM}",
        f"EXTENDS L\n====\n{ALGORITHM}",
        f"EXTENDS L\n{DAMAGED}",
        ALGORITHM + BEGIN + END + USUAL_NAMES,
        DAMAGED + BEGIN + USUAL_NAMES + END,
        DAMAGED.replace("algorithm", "algoritm") + BEGIN + USUAL_NAMES + END,
        f"{DAMAGED}{ALGORITHM}Inv == x < 8",
        f"{ALGORITHM}Inv == x < 8\n{ALGORITHM.replace('7', '9')}",
    ],
    ids=["base", "outside", "damaged", "empty markers", "damaged with markers", "misspelt", "damaged first", "second"],
)
def test_all_that_looks_like_an_algorithm_and_is_not_checked_does_not_pass(body, option, quorate):
    write_model(body, L=USUAL_NAMES)
    code, output = quorate(f"check M.tla {option}")
    assert code == 4 and "Q1131" in output and "warning: the translation in M.tla" in output


BRACES = "(* --algorithm U { variable x = 0; process (p = 1) { a: x := 7 } } *)\n"


@pytest.mark.parametrize(
    ("algorithm", "rest", "is_dropped"),
    [
        (BRACES, "process (q = 2) { b: skip }", True),
        (BRACES, "}", True),
        (ALGORITHM, "; fair process q \\in {2} begin b: skip end process", True),
        (ALGORITHM, "procedure P() begin b: return end procedure", True),
        (ALGORITHM, "x := 9", True),
        (ALGORITHM, "; b: assert x = 5;", True),
        (BRACES, f"*)\n{DAMAGED}(*", True),
        (BRACES, "The process follows a procedure for {1, 2}. (* x := 9 *)", False),
        (ALGORITHM, "*)\n(* The step x := 7 is atomic.", False),
    ],
    ids=[
        "process",
        "brace",
        "P-syntax",
        "procedure",
        "assignment",
        "assertion",
        "damaged later",
        "prose",
        "later prose",
    ],
)
def test_statements_after_the_end_of_the_algorithm_do_not_pass(algorithm, rest, is_dropped, quorate):
    write_model(replaced(algorithm, ("*)", f"\n{rest} *)")) + "Inv == x < 8")
    code, output = quorate("check M.tla")
    assert code == 4 * is_dropped and ("Q1131" in output) == is_dropped


@pytest.mark.parametrize(("comment", "width"), [("😀", 2), ("😀a😀", 5), ('"😀" 😀', 7)])
def test_a_wide_character_has_two_columns_in_an_algorithm(comment, width, quorate):
    condition = f"(*{comment}*)/\\ x = 1 => x = 2\n{' ' * (width + 4)}/\\ x = 3"
    write_model(f"(* --algorithm W {{ variables x = 0, r = TRUE; {{ a: r :=\n{condition}\n}} }} *)\nInv == r")
    assert "violated: Inv" in quorate("check M.tla")[1]


@pytest.mark.parametrize("own", ["", "\n", "Mine == 1\n", "\\* my note\n"])
def test_writing_keeps_the_earlier_file_if_it_replaces_text(own, quorate):
    write_model(ALGORITHM + BEGIN + own + END)
    before = Path("M.tla").read_bytes()
    code, output = quorate("pluscal M.tla")
    assert code == 0 and ("kept as M.old" in output) == Path("M.old").exists() == bool(own.strip())
    assert not own.strip() or Path("M.old").read_bytes() == before


def test_prose_about_an_algorithm_gets_no_warning(quorate):
    write_model(f"(* The algorithm sets y := 1 - y, as a sub-algorithm of Algorithm 2. *)\n{USUAL_NAMES}")
    code, output = quorate("check M.tla")
    assert code == 0 and "warning" not in output


@pytest.mark.parametrize("layout", ["{M}{A}", "\t\t{A}{M}", "{M}{K}{A}{L}"])
def test_tabs_are_expanded_in_an_algorithm_outside_its_module(layout, quorate):
    condition = "        \\/ x = 0\n        \\/ x = 6\n\t\t/\\ x = 7\n"
    algorithm = f"--algorithm A {{ variables x = 0; {{ a: if (\n{condition}) {{ x := 1 }} }} }}\n"
    write_model(f"{BEGIN}{END}Inv == x = 0", K="", L="")
    modules = {name: Path(f"{name}.tla").read_text() for name in "MKL"}
    Path("M.tla").write_text(layout.format(A=algorithm, **modules))
    assert "violated: Inv" in quorate("check M.tla")[1]


@pytest.mark.parametrize(
    ("comment", "is_fair"),
    [
        (" A PlusCal model. PlusCal options (wf)", True),
        (" PlusCal, options\n(wf)", True),
        (" The PlusCal options give fairness. PlusCal options (wf)", False),
        (" no_PlusCal options (wf)", False),
        ("PlusCal options (wf)", False),
    ],
)
def test_options_are_found_where_pcal_finds_them(comment, is_fair, quorate):
    write_model(f"(*{comment} *)\n{ALGORITHM}")
    assert quorate("pluscal M.tla")[0] == 0 and ("WF_" in Path("M.tla").read_text()) == is_fair


def test_a_string_that_is_not_utf8_is_not_written(quorate):
    write_model(ALGORITHM)
    Path("M.tla").write_bytes(before := Path("M.tla").read_bytes().replace(b"7", b'"\xe9"'))
    code, output = quorate("pluscal M.tla")
    assert code == 2 and "not UTF-8" in output and Path("M.tla").read_bytes() == before


def test_a_bad_algorithm_is_not_written(quorate):
    edit(("free - 1", "free -"))
    before = Path("Seats.tla").read_bytes()
    code, output = quorate("pluscal Seats.tla")
    assert code == 2 and "Seats.tla:17" in output and Path("Seats.tla").read_bytes() == before


@pytest.mark.slow
def test_an_endless_algorithm_gets_no_warning_about_its_end(quorate):
    algorithm = "--algorithm Loop { variable x = 0; { a: x := 1 - x; goto a } }"
    Path("Loop.tla").write_text(f"---- MODULE Loop ----\nEXTENDS Integers\n(* {algorithm} *)\nBit == x < 2\n====")
    Path("Loop.cfg").write_text("SPECIFICATION Spec INVARIANT Bit")
    Path("quorate.toml").write_text('deny-warnings = true\nskip = ["Seats.cfg"]\n[[module]]\npath = "Loop.tla"\n')
    code, output = quorate("ci --jobs 1")
    assert code == 0 and "holds" in output and "never taken" not in output


def test_the_copy_of_the_earlier_file_replaces_no_other_file(quorate):
    write_model(ALGORITHM + BEGIN + "Mine == 1\n" + END)
    Path("M.old").write_text("my notes")
    assert "kept as M.2.old" in quorate("pluscal M.tla")[1] and Path("M.old").read_text() == "my notes"


@pytest.mark.parametrize("command", ["pluscal M.tla", "tlc pcal.trans -nocfg M.tla"])
@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
def test_no_later_translation_drops_the_last_copy_of_written_text(command, line_end, quorate):
    write_model(ALGORITHM + BEGIN + "Mine == 1\n" + END)
    module = Path("M.tla")
    for number, own in enumerate(["", "", "\\* my note\n", "", "Other == 2\n", ""], 70):
        text = re.sub(r"\b7\d?\b", str(number), module.read_text(), count=1)
        module.write_text(replaced(text, (END, own + END)), newline=line_end)
        assert quorate(command)[0] == 0
    copies = {path.name: path.read_text() for path in Path().glob("*.old")}
    assert copies.keys() == {"M.old", "M.2.old", "M.3.old"}
    assert "Mine == 1" in copies["M.old"] and "my note" in copies["M.2.old"] and "Other == 2" in copies["M.3.old"]
