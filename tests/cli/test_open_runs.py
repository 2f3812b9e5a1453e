"""Each report shows an open run, and a long check says what it waits for."""

import json
import shlex
from pathlib import Path

import jsonschema
import pytest
from quorate.cli import run
from quorate.cli.output import progress
from quorate.report.formats.json import read_document
from quorate.search.liveness import check
from quorate.support.budget import Stopped

from tests.catalogue import ROOT
from tests.search.test_suspected_runs import backoff, rescue

LATE = backoff("delay := delay + 1", more=rescue("delay * 1 > 3000") + "\nreachable Done\n    done")


@pytest.fixture
def quorate(capsys, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    Path("late.spec").write_text(f"spec Late{LATE}")
    return lambda line: (run(shlex.split(line)), " ".join(" ".join(capsys.readouterr()).split()))


@pytest.mark.costly
def test_each_report_has_the_open_run(quorate):
    code, printed = quorate("check late.spec --watch delay+7 --json=a.json --html a.html --sarif a.sarif")
    assert code == 4 and "L may be violated" in printed and "delay: 1 → 2" in printed
    assert "L may be violated" in Path("a.html").read_text() and '"ruleId": "unknown"' in Path("a.sarif").read_text()
    document = json.loads(Path("a.json").read_text())
    jsonschema.validate(document, json.loads((ROOT / "docs" / "verdict.schema.json").read_text()))
    assert read_document(document)[0].doubts[0].trace.watched
    assert "misses the goal" in quorate("check late.spec --json --brief")[1]


@pytest.mark.costly
def test_the_command_of_an_open_run_decides_it(quorate):
    Path("late.spec").write_text(f"spec Late{LATE}".replace("require not done", "require not done and delay <= 3000"))
    quorate("check late.spec --engine interpreter --set Count=9 --json=a.json")
    (verdict,) = read_document(json.loads(Path("a.json").read_text()))
    assert verdict.doubts[0].message.count("--set") == 1
    code, printed = quorate(verdict.doubts[0].message.partition("run: quorate ")[2] + " --engine interpreter")
    assert code == 0 and "holds on all fair runs" in printed and "may violate" not in printed


@pytest.mark.slow
def test_an_open_run_fails_a_build_unless_the_baseline_lists_it(quorate):
    text = backoff("delay := delay + 1", "done := delay / 100 > 30", more="reachable Done\n    done")
    Path("late.spec").write_text(f"spec Late{text}")
    code, printed = quorate("ci late.spec")
    assert code == 4 and "delay: 1 → 2" in printed
    Path("quorate.toml").write_text('baseline = ["late.spec:*:L"]\n')
    assert quorate("ci late.spec")[0] == 0


@pytest.mark.costly
def test_the_late_stages_have_names_and_can_be_skipped(quorate, monkeypatch):
    monkeypatch.setattr(progress, "FIRST_PLAIN_SECONDS", 0)
    monkeypatch.setattr(progress, "PLAIN_INTERVAL_SECONDS", 0)
    printed = quorate("check late.spec")[1]
    assert "looking for runs that violate L beyond the bounds" in printed and "proving L beyond the bounds" in printed
    assert printed.count("only liveness is still open; `--no-liveness` skips it") == 1
    Path("late.spec").write_text(f"spec Late{LATE}    expect violated L\n")
    code, printed = quorate("check late.spec --no-liveness")
    assert code == 0 and "not checked, because of `--no-liveness`: L" in printed and "beyond the bounds" not in printed


def test_an_option_that_skips_all_properties_is_refused(quorate):
    Path("late.spec").write_text(f"spec Late{backoff('delay := delay + 1')}")
    code, printed = quorate("check late.spec --no-liveness")
    assert code == 2 and "skips all properties" in printed


def test_a_check_that_ends_in_liveness_names_the_option(quorate, monkeypatch):
    def out_of_time(*_):
        raise Stopped("time")

    monkeypatch.setattr(check, "check_liveness", out_of_time)
    code, printed = quorate("check late.spec")
    assert code == 4 and "`--no-liveness` skips it" in printed
