"""Runs of small programs in the process of the test."""

import sys
from pathlib import Path

import quorate
from quorate.harness import simulation
from quorate.harness.options import HarnessOptions, prepare_campaign
from quorate.harness.trials import Job, try_job

PROGRAMS = Path(__file__).parent / "programs"
SPEC = (PROGRAMS / "highest.spec").read_text()
NODE = [sys.executable, "-S", str(PROGRAMS / "highest.py")]
IDLE = """echo '{"idle": null}'"""


def prepare(command=NODE, text=SPEC, **options):
    return prepare_campaign(quorate.loads(text).typed, command, HarnessOptions(**options))


def trials(campaign):
    checker = campaign.subject.open_checker()
    return [try_job(campaign.subject, checker, Job(plan)) for plan in campaign.plans()]


def failure_of(command, **options):
    campaign = prepare(command, **options)
    return simulation.simulate(campaign.subject.spec, campaign.subject.program, next(campaign.plans())).failure


def python(text, *arguments):
    """Return the command of a node that runs `text` for each input, with its `body`, `now`, `send` and `reply`."""
    return [sys.executable, "-S", "-c", _LOOP, text, *arguments]


_LOOP = """
import json, os, sys
me, state, wake, code = os.environ["QUORATE_NODE"], {}, None, compile(sys.argv[1], "node", "exec")
def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}))
def reply(**members):
    send(line["src"], **{"type": kind + "_ok", "in_reply_to": body["msg_id"], **members})
for line in map(json.loads, sys.stdin):
    body, now = line.get("body", {}), line["now"]
    kind = body.get("type")
    exec(code)
    print(json.dumps({"idle": wake}), flush=True)
"""
