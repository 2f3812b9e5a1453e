"""Sessions with the process `quorate lsp`, through a client that shares no code with it."""

import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from queue import Queue
from threading import Thread
from typing import Any

import pytest
from quorate.cli import run
from quorate.source import UNSAFE

from tests.edits import replaced

PATIENCE = 600
LOCK = """spec Lock
sort Node
# The nodes that hold the lock \U0001f512.
state holders: Set[Node] = {}
action acquire(n in Node)
    require holders == {}
    holders := holders union {n}
action release(n in Node)
    holders := holders minus {n}
invariant Exclusive
    forall a, b in holders: a == b
reachable Held
    holders != {}
instance small
    Node = 2
"""
ENDLESS = replaced(LOCK, ("holders == {}", "true"), ("a == b", "true"), ("sort", "order"), ("2", "60"))


class Editor:
    """A client with one current document, which is never saved."""

    def __init__(self, process: subprocess.Popen[bytes]) -> None:
        self.process, self.number = process, 0
        self.uri = self.text = ""
        self.incoming: Queue[Any] = Queue()
        self.unread: list[Any] = []
        Thread(target=self._read, daemon=True).start()

    def _read(self) -> None:
        length = 0
        for line in self.process.stdout:
            if line.startswith(b"Content-Length"):
                length = int(line.split()[1])
            elif not line.strip():
                self.incoming.put(json.loads(self.process.stdout.read(length)))
        self.incoming.put(None)

    def send(self, method: str, params: object, **more: object) -> None:
        self.post({"method": method, "params": params, **more})

    def post(self, message: dict[str, object]) -> None:
        body = json.dumps({"jsonrpc": "2.0", **message}).encode()
        self.process.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self.process.stdin.flush()

    def take(self, wanted: Callable[[Any], bool]) -> Any:
        while (found := next(filter(wanted, self.unread), None)) is None:
            self.unread.append(self.incoming.get(timeout=PATIENCE))
            assert self.unread[-1] is not None and "Q0720" not in str(self.unread[-1])
        self.unread.remove(found)
        return found

    def receive(self, method: str, wanted: Callable[[Any], bool] = bool) -> Any:
        return self.take(lambda message: message.get("method") == method and wanted(message["params"]))["params"]

    def request(self, method: str, params: object) -> Any:
        self.number += 1
        self.send(method, params, id=self.number)
        response = self.take(lambda message: message.get("id") == self.number)
        return response["error"] if "error" in response else response["result"]

    def ask(self, method: str, **params: object) -> Any:
        return self.request(f"textDocument/{method}", {"textDocument": {"uri": self.uri}, **params})

    def open(self, uri: str, text: str) -> list[Any]:
        self.uri, self.text, self.number = uri, text, self.number + 1
        document = {"uri": uri, "languageId": "quorate", "version": self.number, "text": text}
        self.send("textDocument/didOpen", {"textDocument": document})
        return self._diagnostics()

    def change(self, text: str) -> list[Any]:
        self.text, self.number = text, self.number + 1
        document = {"uri": self.uri, "version": self.number}
        self.send("textDocument/didChange", {"textDocument": document, "contentChanges": [{"text": text}]})
        return self._diagnostics()

    def _diagnostics(self) -> list[Any]:
        return self.receive("textDocument/publishDiagnostics", lambda p: p.get("version") == self.number)["diagnostics"]

    def apply(self, edits: list[Any]) -> list[Any]:
        """Applies edits that are in order, each within one line."""
        lines = self.text.split("\n")
        for edit in reversed(edits):
            start, end = edit["range"]["start"], edit["range"]["end"]
            old = lines[start["line"]]
            lines[start["line"]] = old[: start["character"]] + edit["newText"] + old[end["character"] :]
        return self.change("\n".join(lines))

    def lenses(self) -> dict[str, Any]:
        return {lens["command"].pop("title"): lens["command"] for lens in self.ask("codeLens")}

    def click(self, title: str) -> None:
        assert self.request("workspace/executeCommand", self.lenses()[title]) is None

    def message(self) -> str:
        return self.receive("window/showMessage")["message"]


@contextmanager
def session(
    temporary: Path, documents: object = None, interactive: bool = False, **options: object
) -> Iterator[Editor]:
    command, environment = [sys.executable, "-m", "quorate", "lsp"], {**os.environ, "TMPDIR": str(temporary)}
    process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment)
    try:
        editor, window = Editor(process), {"showDocument": {"support": True}, "workDoneProgress": interactive}
        capabilities = {"window": window, "workspace": {"applyEdit": interactive}, "textDocument": documents}
        editor.request("initialize", {"capabilities": capabilities, "initializationOptions": options})
        editor.send("initialized", {})
        yield editor
    finally:
        process.terminate()
        process.wait(PATIENCE)


@pytest.fixture
def editor(tmp_path: Path) -> Iterator[Editor]:
    with session(tmp_path) as started:
        assert started.open((tmp_path / "lock.quorate").as_uri(), LOCK) == []
        yield started


def at(line: int, character: int) -> dict[str, int]:
    return {"line": line, "character": character}


@pytest.mark.costly
@pytest.mark.slow
def test_a_name_is_broken_and_fixed_and_an_instance_is_checked(editor: Editor) -> None:
    (error,) = editor.change(replaced(LOCK, ("require holders", "require holdrs")))
    assert (error["code"], error["range"]) == ("Q0201", {"start": at(5, 12), "end": at(5, 18)})
    editor.click("check")
    assert editor.message() == "lock.quorate small: the spec has errors: unknown name `holdrs`"

    (fix,) = editor.ask("codeAction", range=error["range"], context={"diagnostics": [error]})
    assert not fix["isPreferred"] and UNSAFE in fix["title"] and UNSAFE in error["message"]
    assert editor.apply(fix["edit"]["changes"][editor.uri]) == [] and editor.text == LOCK

    (error,) = editor.change(replaced(LOCK, ("require holders", "await holders")))
    (fix,) = editor.ask("codeAction", range=error["range"], context={"diagnostics": [error]})
    assert fix["isPreferred"] and UNSAFE not in fix["title"] + error["message"]
    assert editor.apply(fix["edit"]["changes"][editor.uri]) == [] and editor.text == LOCK

    editor.click("check")
    verdict = editor.message().removeprefix("lock.quorate small: ")
    assert verdict.startswith("holds: all ") and verdict.endswith("exhaustive for this instance")
    assert list(editor.lenses()) == ["prove", "check", verdict]
    editor.click(verdict)
    page = Path(editor.receive("window/showDocument")["uri"].removeprefix("file://"))
    assert "Exclusive" in page.read_text(encoding="utf-8")

    editor.change(replaced(LOCK, ("holders == {}", "true")))
    assert list(editor.lenses()) == ["prove", "check"]
    editor.request("shutdown", None)
    assert editor.ask("hover", position=at(5, 14))["code"] == -32600
    editor.send("exit", None)
    assert editor.process.wait(PATIENCE) == 0 and not page.exists()


@pytest.mark.slow
def test_requests_about_names_and_format(editor: Editor) -> None:
    hover = editor.ask("hover", position=at(5, 14))["contents"]["value"]
    assert "state holders: Set[Node]" in hover and "The nodes that hold the lock" in hover
    assert "a: Node" in editor.ask("hover", position=at(10, 28))["contents"]["value"]
    assert "declares a global variable" in editor.ask("hover", position=at(3, 2))["contents"]["value"]
    assert editor.ask("hover", position=at(999, 999)) is None
    assert editor.ask("definition", position=at(8, 30))["range"]["start"] == at(7, 15)
    assert len(editor.ask("references", position=at(3, 6), context={"includeDeclaration": False})) == 7
    assert [symbol["name"] for symbol in editor.ask("documentSymbol")][:4] == ["Lock", "Node", "holders", "acquire"]
    assert {"holders", "n"} <= {item["label"] for item in editor.ask("completion", position=at(5, 12))}
    (action,) = editor.ask("codeAction", range={"start": at(13, 0), "end": at(13, 0)}, context={"diagnostics": []})
    assert action["command"]["arguments"] == [editor.uri, "small"]

    editor.change(replaced(LOCK, (" := ", ":="), ("\n", "\r\n")))
    editor.apply(editor.ask("formatting", options={"tabSize": 4, "insertSpaces": True}))
    assert editor.text == replaced(LOCK, ("\n", "\r\n"))

    editor.change(LOCK)
    assert editor.ask("prepareRename", position=at(3, 8)) == {"start": at(3, 6), "end": at(3, 13)}
    assert "already declared" in editor.ask("rename", position=at(3, 8), newName="n")["message"]
    editor.apply(editor.ask("rename", position=at(3, 8), newName="owners")["changes"][editor.uri])
    assert editor.text == replaced(LOCK, ("holders", "owners"))

    assert editor.change("spec A\nsort \U0001f512 B")[0]["range"] == {"start": at(1, 5), "end": at(1, 7)}
    for text, code in (("\0", "Q0703"), ("", "Q0107"), ("spec A extends lock", "Q0215"), ("spec \ud800", "Q0101")):
        assert [error["code"] for error in editor.change(text)] == [code]
        assert editor.ask("definition", position=at(0, 0)) is None


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("capable", [True, False])
def test_markdown_and_nested_symbols_are_only_for_clients_that_announce_them(capable: bool, tmp_path: Path) -> None:
    announced = {
        "hover": {"contentFormat": ["markdown"]},
        "documentSymbol": {"hierarchicalDocumentSymbolSupport": True},
    }
    with session(tmp_path, announced if capable else None) as editor:
        editor.open((tmp_path / "a.quorate").as_uri(), "spec A\nsort Node\nrole Node\n    durable up: Bool = true\n")
        hover, last = editor.ask("hover", position=at(3, 13))["contents"], editor.ask("documentSymbol")[-1]
    assert (hover["kind"], "```" in hover["value"]) == ("markdown" if capable else "plaintext", capable)
    if capable:
        assert [child["name"] for child in last["children"]] == ["up"]
    else:
        assert (last["name"], last["containerName"], last["location"]["uri"]) == ("up", "role Node", editor.uri)


@pytest.mark.costly
@pytest.mark.slow
def test_an_extension_follows_the_unsaved_text_of_its_base(editor: Editor, tmp_path: Path) -> None:
    base, extension = editor.uri, (tmp_path / "more.quorate").as_uri()
    assert editor.open(extension, "spec More extends lock\ninstance large\n    Node = 3\n") == []
    assert editor.ask("definition", position=at(0, 19))["uri"] == base
    editor.click("prove")
    assert "proved" in editor.message() and len(editor.lenses()) == 3

    editor.uri = base
    editor.change(replaced(LOCK, ("a == b", "a == c")))
    found = editor.receive("textDocument/publishDiagnostics", lambda p: p["uri"] == extension and p["diagnostics"])
    assert found["diagnostics"][0]["message"].startswith("lock.quorate:11: unknown name `c`")
    editor.uri = extension
    assert list(editor.lenses()) == ["prove", "check"]


@pytest.mark.costly
@pytest.mark.slow
def test_a_counterexample_is_sent_to_an_editor_that_shows_reports(tmp_path: Path) -> None:
    with session(tmp_path, showsReports=True) as editor:
        editor.open("untitled:Untitled-1", replaced(LOCK, ("holders == {}", "true")))
        editor.click("check")
        assert editor.message().endswith("violated: Exclusive after 2 steps")
        assert "acquire" in editor.receive("quorate/report")["html"]
        editor.change(replaced(LOCK, ("Node = 2", "allow deadlock")))
        editor.click("check")
        assert "no verdict: error[Q05" in editor.message()


@pytest.mark.slow
def test_a_check_can_be_stopped_and_ends_with_the_server(editor: Editor, tmp_path: Path) -> None:
    editor.change(ENDLESS)
    editor.click("check")
    editor.change(LOCK)
    editor.click("stop checking small")
    message = editor.message()
    assert "before your last changes" in message and "holds" not in message
    editor.change(ENDLESS)
    editor.click("check")
    assert list(tmp_path.glob("*/lock.quorate"))
    editor.process.terminate()
    editor.process.wait(PATIENCE)
    assert not list(tmp_path.glob("*/lock.quorate"))


def test_a_missing_extra_is_explained(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    monkeypatch.delitem(sys.modules, "quorate.lsp.server", raising=False)
    monkeypatch.setitem(sys.modules, "lsprotocol", None)
    assert run(["lsp"]) == 2
    assert "Q0730" in capsys.readouterr().err


WEAK = replaced(
    LOCK,
    ("state holders", "state free: Bool = true\nstate holders"),
    ("    require holders == {}\n", "    require free\n    free := false\n"),
)
MARKED = {"start": at(11, 10), "end": at(11, 19)}


def quick_fixes(editor: Editor) -> list[Any]:
    return editor.ask("codeAction", range=MARKED, context={"diagnostics": [], "only": ["quickfix"]})


@pytest.mark.costly
@pytest.mark.slow
def test_a_failed_proof_is_repaired_by_a_quick_fix(editor: Editor) -> None:
    editor.change(WEAK)
    assert quick_fixes(editor) == []
    editor.click("prove")
    assert "not proved" in editor.message()
    (mark,) = editor.receive("textDocument/publishDiagnostics", lambda p: p["diagnostics"])["diagnostics"]
    assert (mark["message"], mark["range"]) == ("Exclusive is not preserved by acquire", MARKED)

    (search,) = quick_fixes(editor)
    editor.request("workspace/executeCommand", search["command"])
    assert "stop repairing" in editor.lenses()
    assert "to prove it for every size, add " in editor.message()
    (fix,) = quick_fixes(editor)
    editor.unread.clear()
    assert editor.apply(fix["edit"]["changes"][editor.uri]) == [] and "\nlemma " in editor.text
    editor.click("prove")
    assert "proved for every size" in editor.message()


@pytest.mark.costly
@pytest.mark.slow
def test_a_repair_shows_progress_can_be_cancelled_and_is_applied(tmp_path: Path) -> None:
    def answer(method: str, result: object) -> Any:
        request = editor.take(lambda message: message.get("method") == method)
        editor.post({"id": request["id"], "result": result})
        return request["params"]

    with session(tmp_path, interactive=True) as editor:
        editor.open((tmp_path / "weak.quorate").as_uri(), WEAK + "# Applied.\n")
        command = {"command": "quorate.repair", "arguments": [editor.uri, ""]}
        editor.request("workspace/executeCommand", command)
        token = answer("window/workDoneProgress/create", None)["token"]
        assert editor.receive("$/progress")["value"]["cancellable"]
        editor.send("window/workDoneProgress/cancel", {"token": token})
        editor.receive("$/progress", lambda p: p["value"]["kind"] == "end")
        assert "proved for every size" not in editor.message()

        editor.request("workspace/executeCommand", command)
        (edit,) = answer("workspace/applyEdit", {"applied": True})["edit"]["changes"][editor.uri]
        assert edit["newText"].startswith("\n\nlemma ")
        assert editor.message().endswith("repaired, and proved for every size")
