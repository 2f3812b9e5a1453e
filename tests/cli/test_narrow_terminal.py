"""On a terminal, lines wrap between words, and commands stay whole."""

import sys
from itertools import pairwise
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.cli.output.console import Console
from quorate.cli.output.progress import ProgressLine
from quorate.report.text.style import format_seconds, wrap

FILE = "a_lamp_that_is_switched_on_and_off_for_as_long_as_anyone_likes.spec"
SPEC = """spec LampThatIsSwitchedOnAndOffForAsLongAsAnyoneLikes
state lit: Bool = false
action flip
    lit := not lit
invariant Decided
    lit or not lit
instance one
"""


@pytest.mark.parametrize("command", ["check", "check -q", "prove", "prove -q", "ci"])
def test_no_line_is_wider_than_the_terminal(
    command: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "80")
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    Path(FILE).write_text(SPEC)
    assert run([*command.split(), FILE, "--color", "never"]) == 0
    out = capsys.readouterr().out
    assert ("proved" if "prove" in command else "holds") in out and max(map(len, out.splitlines())) <= 80


@pytest.mark.parametrize("text", ["{}", "try {}", "for all of them, run {}, which is slow"])
def test_a_command_is_never_wrapped(text: str) -> None:
    command = "`quorate prove --full specs/paxos.spec`"
    for width in range(16, 80):
        lines = wrap(text.format(command), width, indent=2)
        assert any(command in line for line in lines) and " ".join(lines).split() == text.format(command).split()


def test_a_signal_does_not_start_a_second_live_line() -> None:
    drawn = []

    class Interrupted(ProgressLine):
        def _update_live_line(self, line: str) -> None:
            drawn.append(line)
            self.show("from the signal", 1.0)

    line = Interrupted(Console(), "Lamp")
    line.live = True
    line.show("first", 1.0)
    line.show("second", 2.0)
    assert drawn == ["Lamp: first", "Lamp: second"]


def times_of_lines(capsys, text_at):
    line, times = ProgressLine(Console(), "Lamp"), []
    for second in range(3600):
        if line.is_due(second):
            line.show(f"{text_at(second)}, {format_seconds(second)}", second)
        times += [second] * len(capsys.readouterr().err.splitlines())
    return times


def test_a_log_gets_ever_fewer_lines_and_only_news(capsys):
    times = times_of_lines(capsys, lambda second: f"depth {second}")
    intervals = [later - earlier for earlier, later in pairwise(times)]
    assert intervals == sorted(intervals) and (intervals[0], intervals[-1]) == (5, 300) and len(times) < 25
    assert times_of_lines(capsys, lambda second: "searching" if second < 100 else "proving")[:3] == [2, 102, 405]
