"""The hints for a first spec work when they are pasted."""

import re

import pytest
import quorate
from quorate.cli import run
from quorate.source import SpecError

JOBS = """\
spec Jobs
sort Job
sort Worker
state done: Set[Job] = {}
role Worker
    durable last: Job? = none
"""
WORK = "action work(w in Worker, j in Job)\n    require j not in done\n    done := done union {j}\n    w.last := j\n"
SMALL = "instance small\n    Job = 2\n    Worker = 1\n"


def quoted(text):
    return re.findall("`([^`]*)`", text)


def hinted(text):
    with pytest.raises(SpecError) as caught:
        quorate.loads(text)
    (error,) = caught.value.diagnostics
    return quoted(error.hint)


def test_a_deadlock_offers_the_goal_that_was_reached_last():
    goals = "reachable All\n    (forall j in Job: j in done)\n    (true) and (true)\nreachable Some\n    done != {}\n"
    text = JOBS + WORK + goals + SMALL
    (note,) = quorate.loads(text).check().notes
    assert note.startswith("All is true")
    assert not quorate.loads(text + "\n    ".join(quoted(note))).check().failures


def test_a_deadlock_without_a_goal_has_advice_unless_it_is_expected():
    text = JOBS + WORK + SMALL
    (note,) = quorate.loads(text).check().notes
    assert not quorate.loads(f"{text}    {quoted(note)[-1]}").check().failures
    assert not quorate.loads(text + "    expect violated Deadlock").check().notes


@pytest.mark.parametrize("job", ["j", "w"])
def test_an_action_that_shares_state_gets_its_new_head(job):
    head, field, *_ = hinted(
        f"{JOBS}    action work({job} in Job)\n        require {job} in done\n        last := {job}"
    )
    moved = f"{JOBS}{head}\n    require {job} in done\n    "
    assert hinted(f"{moved}last := {job}") == ["Worker", field]
    assert quorate.loads(f"{moved}{field} := {job}")


def test_a_field_outside_of_its_role_gets_a_parameter():
    _, field, parameter = hinted(JOBS + "action forget\n    last := none")
    assert quorate.loads(f"{JOBS}action forget({parameter})\n    {field} := none")


def test_a_foreign_function_is_repaired_in_one_round():
    body = " = exists k in Job: k == j and k in s"
    assert quorate.loads(JOBS + hinted(f"{JOBS}def has(j: Job, s: Set[Job]){body}")[-1] + body)


@pytest.mark.parametrize("sign", "+-*")
def test_arithmetic_on_a_set_of_options_is_repaired_in_one_round(sign):
    start = JOBS + "action undo(w in Worker)\n    done := done"
    word, item = hinted(f"{start} {sign} {{w.last}}")
    assert quorate.loads(f"{start} {word} {{{item}}}")


def test_an_empty_line_separates_warnings_from_the_result(tmp_path, capsys):
    path = tmp_path / "jobs.spec"
    path.write_text(f"{JOBS}{WORK}invariant Few\n    size(done) < 3\n{SMALL}    allow deadlock\n")
    assert run(["check", str(path)]) == 0
    assert re.search(r"help: .*\n\n\Z", capsys.readouterr().err)


def test_a_moved_action_of_a_stopped_node_stays_disabled():
    start = JOBS + "    fault stop\n"
    head, guard, *_ = hinted(start + "    action clear\n        done := {}")
    assert guard == "require not w.stopped" and quorate.loads(f"{start}{head}\n    {guard}\n    done := {{}}")
