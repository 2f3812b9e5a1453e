"""All deviations in one run, and the steps that are tried for events without a name."""

import json
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner
from quorate.cli.app import quorate
from quorate.conform.stepping.single_step import Driver
from quorate.verdict import Conforms

from bench.long_log import LEVELS, thinned
from tests.conform.checking import HEAD, JOURNAL, check, journal, raft, raft_log, share, store, text, write

WRONG = [
    HEAD,
    *(write(1), {**share(1, "x"), "code": "net.go:7"}, store(1, "x")),
    *(write(2), share(2), store(2)),
    *(share(3), store(3), write(3)),
    *(write(4), {**share(4, "y"), "code": "net.go:9"}, store(4, "y")),
]


@pytest.mark.parametrize("window", [10, 100])
@pytest.mark.parametrize("network", ["lossy, duplicating, reordering", "reordering", "fifo"])
def test_the_check_continues_with_what_the_trace_reports(network: str, window: int, tmp_path: Path) -> None:
    answer = check(tmp_path, journal("", network), WRONG, all_deviations=True, window=window)
    assert answer.answer is Conforms.NO and answer.accepted == 1
    assert [(each.cause, [line for _, line in each.lines], each.code) for each in answer.deviations] == [
        ("differs in Copy.value", [3, 12], ("net.go:7", "net.go:9")),
        ("`log[i] != none` is false", [8], ()),
    ]
    assert answer.deviations[0].first.obstacles[0].differences == ("Copy.value would be v1; the trace has x",)


def test_a_message_that_overtakes_another_leaves_its_queue(tmp_path: Path) -> None:
    events = [*map(write, (1, 2, 3)), *map(share, (2, 1, 3)), *map(store, (1, 2, 3))]
    answer = check(tmp_path, journal("", "fifo"), [HEAD, *events], all_deviations=True)
    assert [(each.first.line, each.count) for each in answer.deviations] == [(8, 1)]


def test_the_command_lists_all_kinds(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("journal.spec").write_text(JOURNAL)
    Path("log").write_text(text(WRONG))
    command = ["conform", "journal.spec", "--trace", "log"]
    out = CliRunner().invoke(quorate, [*command, "--sarif", "out.sarif", "--html", "out.html"]).output
    assert "2 x share: differs in Copy.value\n    in log:3, log:12\n    logged at net.go:7, net.go:9" in out
    assert len(json.loads(Path("out.sarif").read_text())["runs"][0]["results"]) == 2
    page = Path("out.html").read_text()
    assert page.count("✗") == 1 and "✗ The next event is rejected</p><pre><code>line 3: " in page
    assert "in log:3, log:12" in page and "logged at net.go:7, net.go:9" in page
    assert "log:12" not in CliRunner().invoke(quorate, [*command, "--first"]).output


def test_only_actions_with_the_reported_effects_are_tried(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    tried, attempt = set(), Driver.try_action

    def counted(driver: Driver, state: Any, action: int, *rest: Any) -> Any:
        tried.add(driver.spec.actions[action].label)
        return attempt(driver, state, action, *rest)

    monkeypatch.setattr(Driver, "try_action", counted)
    event = {"node": "a", "set": write(1)["set"]}
    assert check(tmp_path, journal(), [HEAD, event]).answer is Conforms.YES
    assert tried == {"write", "on Copy"}
    fault = check(tmp_path, journal(), [HEAD, {**event, "sent": share(1)["sent"]}]).fault
    assert fault is not None and "changes `last` and sends Copy" in fault.obstacles[0].differences[0]


@pytest.mark.parametrize("level", LEVELS)
def test_a_log_of_each_level_conforms(level: str, tmp_path: Path) -> None:
    assert check(tmp_path, raft(), [thinned(line, level) for line in raft_log(30)]).answer is Conforms.YES
