"""No output replaces a file that the user wrote, and each command can run twice."""

import io
import os
import re
from pathlib import Path

import pytest
from quorate.cli import run

from tests.entry_points import write_project

SPEC = """spec Lamp
sort Node
state lit: Set[Node] = {}
action press(n in Node)
    lit := {n}
invariant AtMostOne
    forall a in lit, b in lit: a == b
instance two
    Node = 2
"""
MODULE = "---- MODULE Flip ----\nVARIABLE x\nInit == x = TRUE\nNext == x' = ~x\nOn == x\n====\n"
FILES = {
    "lamp.spec": SPEC,
    "dark.spec": SPEC.replace("a == b", "a != b"),
    "Flip.tla": MODULE,
    "Flip.cfg": "INIT Init NEXT Next INVARIANT On\n",
    "Reads.tla": '---- MODULE Reads ----\nEXTENDS Json\nASSUME JsonDeserialize("data.json") = <<>>\n====\n',
    "Reads.cfg": "",
    "data.json": "[]",
    "quorate.toml": "",
    "notes.txt": "mine\n",
    "page.html": "<!doctype html><p>mine",
    "log.json": '{"trace":1}\n{"action":"press","args":{"n":"a"}}\n',
    "other.json": '{"action": "press", "args": {"n": "b"}}\n',
    "ops.json": '{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"ok","f":"read"}\n',
}


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(write_project(tmp_path, FILES))


def contents() -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in Path().rglob("*") if path.is_file()}


def assert_refused(line: str, capsys: pytest.CaptureFixture[str], code: int = 2) -> None:
    before = contents()
    capsys.readouterr()
    assert run(line.split()) == code
    out, errors = capsys.readouterr()
    assert contents() == before and "help: " in errors and "states" not in out
    assert "Q0725" in errors or "Q0714" in errors or "symbolic link" in errors


@pytest.mark.parametrize(
    "line",
    [
        "check lamp.spec --html Flip.tla",
        "check lamp.spec --html page.html",
        "check lamp.spec --junit Flip.cfg",
        "check lamp.spec --sarif quorate.toml",
        "check lamp.spec --dump log.json",
        "check lamp.spec --dump ops.json",
        "check lamp.spec --dump other.json",
        "check lamp.spec --dot notes.txt",
        "check lamp.spec --graph notes.txt",
        "check dark.spec --itf log.json",
        "check Reads.tla --gitlab ./data.json",
        "check Reads.tla --json=data.json",
        "conform lamp.spec --json log.json other.json",
        "history --json ops.json ops.json",
        "history ops.json --junit ./ops.json",
        "prove lamp.spec --proof-graph notes.txt",
        "generate lamp.spec -o lamp.spec",
        "generate lamp.spec -o log.json",
        "ci --junit notes.txt",
    ],
)
def test_a_report_replaces_no_file_of_the_user(line: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert_refused(line, capsys)


def test_tlc_keeps_a_log(capsys: pytest.CaptureFixture[str]) -> None:
    assert_refused("tlc -dumpTrace json log.json Flip.tla", capsys, code=1)


@pytest.mark.parametrize("link", [os.symlink, os.link])
def test_a_saved_run_is_kept_under_another_name(link, capsys: pytest.CaptureFixture[str]) -> None:
    assert run(["check", "dark.spec", "--json=saved.json"]) == 1
    link("saved.json", "alias.json")
    assert_refused("show saved.json --json=alias.json", capsys)
    assert_refused("check dark.spec --from saved.json --json=./alias.json", capsys)


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("line", "code"),
    [
        ("check dark.spec --json a.json --junit b --sarif c --gitlab d --html e --itf f.json", 1),
        ("check dark.spec --json=a --brief --itf traces", 1),
        ("check lamp.spec --dump a --dot b --graph c --gitlab d", 0),
        ("check Flip.tla --dump a --dot b", 1),
        ("prove lamp.spec --proof-graph a --smt2 b --json=c", 0),
        ("conform lamp.spec log.json --json a.json", 0),
        ("history --model register ops.json --json a.json --junit b", 0),
        ("lint lamp.spec --outline --json=a", 0),
        ("generate lamp.spec -o a", 0),
        ("export lamp.spec", 0),
        ("tlc -dump a -dump dot b -dumpTrace json c Flip.tla", 12),
    ],
)
def test_a_command_replaces_its_own_output(line: str, code: int) -> None:
    assert [run(line.split()), run(line.split())] == [code, code]


def test_explore_saves_only_over_a_run(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    monkeypatch.setattr("sys.stdin", io.StringIO("save a.json\n1\nsave a.json\nsave log.json\nsave lamp.spec\n"))
    run(["explore", "lamp.spec"])
    assert "press" in Path("a.json").read_text() and "Q0725" in "".join(capsys.readouterr())
    assert all(Path(name).read_text() == text for name, text in FILES.items())


@pytest.mark.parametrize("name", ["Lamp.tla", "Lamp_two.cfg"])
def test_an_export_replaces_no_other_file(name: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert run(["export", "lamp.spec"]) == 0
    Path(name).write_text("\\* mine, and not written by `quorate export`\n")
    assert_refused("export lamp.spec", capsys)


@pytest.mark.parametrize("name", ["Lamp.tla", "Lamp_two.cfg"])
@pytest.mark.parametrize(
    "edit", [(r"\Z", "Mine\n"), (r"\.\n", ". Mine\n"), ("TypeOK", "Mine"), (r"\A", "\\\\* mine\n")]
)
def test_an_edited_export_is_not_replaced(name: str, edit: tuple[str, str], capsys: pytest.CaptureFixture[str]) -> None:
    assert run(["export", "lamp.spec"]) == 0
    Path(name).write_text(re.sub(*edit, Path(name).read_text(), count=1))
    assert_refused("export lamp.spec --set Node=3", capsys)


def test_an_export_with_other_line_ends_is_replaced() -> None:
    assert run(["export", "lamp.spec"]) == 0
    for path in Path().glob("Lamp*"):
        path.write_text(path.read_text(), newline="\r\n")
    Path("lamp.spec").write_text(SPEC.replace("AtMostOne", "Single"))
    assert run(["export", "lamp.spec"]) == 0 and "Single" in Path("Lamp_two.cfg").read_text()


@pytest.mark.parametrize("mark", ["", ", written by `quorate export`.", ", written by `quorate export --tla`."])
def test_an_export_without_a_checksum_is_replaced_only_by_the_same_text(
    mark: str, capsys: pytest.CaptureFixture[str]
) -> None:
    assert run(["export", "lamp.spec"]) == 0
    written = contents()
    for path in Path().glob("Lamp*"):
        path.write_text(re.sub(r"(.*), written by .*\n", mark and rf"\1{mark}\n", path.read_text()))
    assert_refused("export lamp.spec --set Node=3", capsys)
    assert run(["export", "lamp.spec"]) == 0 and contents() == written


def test_a_dump_keeps_json_lines_that_are_about_other_variables(capsys: pytest.CaptureFixture[str]) -> None:
    Path("orders.jsonl").write_text('{"order":7}\n')
    assert run(["check", "lamp.spec", "--dump", "orders.jsonl"]) == 2 and "Q0725" in capsys.readouterr().err
    assert Path("orders.jsonl").read_text() == '{"order":7}\n'
