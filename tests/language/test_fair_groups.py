"""`fair handlers` and `fair Role` are short for one line for each step."""

from pathlib import Path

import pytest
from quorate.formatting.formatter import format_source
from quorate.language import ir
from quorate.language.load import load, load_source
from quorate.lsp.completion import completions
from quorate.lsp.workspace import Workspace
from quorate.source import Source, SpecError

from tests.edits import replaced

SPEC = """\
spec Echo
sort Server
message Ping from Client to Server
message Pong from Server to Client
network reordering
single role Client
    durable done: Bool = false
    timeout ask
        send Ping to each s in Server
    on Pong
        done := true
role Server
    fault crash
    volatile seen: Bool = false
    action forget
        seen := false
    on Ping
        seen := true
        send Pong to Client
action idle
    skip
"""

PING, PONG, FORGET = "Server.on Ping", "Client.on Pong", "Server.forget"


def spec_of(text: str) -> ir.Spec:
    return load_source(Source("a.spec", text)).spec


def strengths(spec: ir.Spec) -> dict[str, str]:
    return {a.qualified: a.fairness.strength for a in spec.actions if a.fairness and a.is_fair_alone}


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ("fair handlers", {PING: "weak", PONG: "weak"}),
        ("strongly fair Server", {PING: "strong", FORGET: "strong"}),
        ("fair Client", {"Client.ask": "weak", PONG: "weak"}),
        ("fair handlers\nstrongly fair Server", {PING: "strong", FORGET: "strong", PONG: "weak"}),
        ("strongly fair Server\nfair handlers", {PING: "strong", FORGET: "strong", PONG: "weak"}),
        ("strongly fair Server\nfair Server.forget", {PING: "strong", FORGET: "weak"}),
        ("fair any Server.forget or idle\nfair Server", {PING: "weak", FORGET: "weak"}),
        ("action handlers\n    skip\nfair handlers", {"handlers": "weak"}),
    ],
)
def test_a_line_makes_exactly_these_steps_fair(lines: str, expected: dict[str, str]) -> None:
    assert strengths(spec_of(f"{SPEC}{lines}\n")) == expected


def test_a_step_keeps_its_condition() -> None:
    text = replaced(SPEC, ("    on Ping\n", "    on Ping\n        fair where not seen\n")) + "strongly fair handlers\n"
    (fairness,) = (a.fairness for a in spec_of(text).actions if a.qualified == PING)
    assert fairness is not None and fairness.strength == "weak" and fairness.where is not None


def test_faults_and_their_repairs_do_not_become_fair() -> None:
    text = replaced(SPEC, ("fault crash", "fault crash\n    fault link"), ("network", "network lossy,"))
    spec = spec_of(text + "fair Server\n")
    assert {"crash", "partition", "heal", "lose"} <= {a.kind for a in spec.actions}
    assert set(strengths(spec)) == {PING, FORGET}


def test_the_fairness_of_a_network_is_only_strengthened() -> None:
    lossy = replaced(SPEC, ("network", "network fair lossy,"))
    assert strengths(spec_of(lossy + "fair Server\n")) == {PING: "strong", PONG: "strong", FORGET: "weak"}
    rounds = replaced(SPEC, ("network reordering", "network synchronous"), ("timeout ask", "action ask"))
    found = strengths(spec_of(rounds + "strongly fair Server\n"))
    assert (found[FORGET], found["Client.ask"]) == ("strong", "weak")


def test_an_inherited_line_covers_new_steps_and_can_be_replaced(tmp_path: Path) -> None:
    (tmp_path / "base.spec").write_text(SPEC + "strongly fair Server\n")
    top, head = tmp_path / "top.spec", "spec Top extends base\nrole Server\n    action wake\n        seen := true\n"
    top.write_text(head + "fair Server.forget\n")
    assert strengths(load(top).spec) == {PING: "strong", "Server.wake": "strong", FORGET: "weak"}
    top.write_text(head + "replace fair Server\n")
    assert strengths(load(top).spec) == {PING: "weak", "Server.wake": "weak", FORGET: "weak"}


@pytest.mark.parametrize(
    ("text", "code", "words"),
    [
        (SPEC + "fair Server(s)", "Q0423", "cannot have parameters"),
        (SPEC + "fair handlers where true", "Q0423", "`fair Client.on Pong where …`"),
        (SPEC + "fair handler", "Q0201", "did you mean `handlers`?"),
        ("spec A\naction a\n    skip\nfair handlers", "Q0423", "the spec has no handlers"),
        ("spec A\nsingle role R\n    volatile x: Bool = false\nfair R", "Q0423", "`R` has no action"),
    ],
)
def test_a_wrong_line_has_one_error(text: str, code: str, words: str) -> None:
    with pytest.raises(SpecError) as caught:
        spec_of(text + "\n")
    (error,) = caught.value.diagnostics
    assert error.code == code and words in error.render()


def test_editors_know_the_lines() -> None:
    text, line = SPEC + "fair Server\n", SPEC.count("\n") + 1
    workspace = Workspace({"a.spec": text})
    index = workspace.index("a.spec")
    assert {"handlers", "Server", "idle"} <= {each.text for each in completions(workspace, index.source, line, 6)}
    assert any(span.line == line and entity.name == "Server" for span, entity in index.uses.entities.items())
    assert format_source(Source("a.spec", text + "strongly fair handlers  \n")) == text + "strongly fair handlers\n"
