"""Advice for the usual mistakes in a first design."""

import pytest
from quorate.cli import run
from quorate.support.budget import Stopped

METER = """\
spec Meter
sort Agent
message Use(size: 0..3) from Agent to Agent
network fifo
role Agent
    durable billed: Bool = false
    action report(n in 0..3)
        send Use(n) to self
    on Use(m)
        billed := true
invariant Small
    forall m in flying Use: m.size <= 3
instance small
    Agent = 2
"""


@pytest.fixture
def output(tmp_path, monkeypatch, capsys):
    def of(text, *words):
        monkeypatch.chdir(tmp_path)
        (tmp_path / "meter.spec").write_text(text)
        run([*words, "meter.spec"])
        return "".join(capsys.readouterr())

    return of


def test_a_wrong_network_is_one_error(output) -> None:
    text = output(METER.replace("fifo", "tcp"), "lint")
    assert text.count("error[") == 1 and "`fifo, breaking`" in text


@pytest.mark.costly
@pytest.mark.slow
def test_an_endless_queue_gets_the_advice_of_a_limit(output) -> None:
    assert "--set messages=3" in output(METER, "check", "--engine", "interpreter", "--time-limit", "2")
    assert "`messages <= 3` in the instance" in output(METER, "ci", "--time-limit", "3")
    assert "holds" in output(METER, "check", "--set", "messages=3")


@pytest.mark.slow
def test_a_limit_is_also_advised_if_the_time_ends_in_the_compiler(output, monkeypatch) -> None:
    def too_late(*_):
        raise Stopped("time")

    monkeypatch.setattr("quorate.native.engine.load_first_library", too_late)
    assert "--set messages=3" in output(METER, "check", "--engine", "plain")


@pytest.mark.slow
def test_ci_shows_a_false_lemma_once_for_each_job(output) -> None:
    text = "spec S\nstate x: 0..20 = 0\naction up\n    x := min(x + 1, 20)\nlemma Low\n    x < 17\ninstance one\n"
    shown = output(text, "ci", "--jobs", "1")
    assert shown.count("* marks the key steps") == 2 and "only a lemma is violated" in shown
