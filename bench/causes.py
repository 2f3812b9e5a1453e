"""`python -m bench.causes [DIRECTORY]`: whether the key steps of a run have the step that causes its bug.

The file `causes.tsv` of the directory has a label for each spec. The cause is the `first` or the `last` step (`which`)
whose event matches `step` and whose changes match `change`. The first instance is checked, for the `property` and with
the settings in `set`, if there are any. Labels that are `held_back` must not guide a change, and need `--held-back`.
A run that is too short for key steps is counted apart.
"""

import csv
import re
from collections import Counter
from collections.abc import Mapping
from enum import Enum
from pathlib import Path

import click
from quorate.check.portfolio.policy import Policy
from quorate.check.portfolio.scheduler import run_portfolio
from quorate.language.load import load
from quorate.report.text.trace import event_text, variable_change_texts
from quorate.search.options import Options
from quorate.support.budget import Budget
from quorate.verdict import Trace
from quorate.verdict.folds import changed_variables
from quorate.verdict.trace import LONG_RUN

from bench.hunt import ROOT, Bug

Label = Mapping[str, str]


class Answer(Enum):
    KEY_STEP = "a key step"
    MISSED = "not a key step"
    SHORT = "in a short run"
    NO_CAUSE = "not in the run"
    NO_RUN = "no run"


def read_labels(directory: Path) -> list[Label]:
    with (directory / "causes.tsv").open(encoding="utf-8") as file:
        return list(csv.DictReader(file, delimiter="\t"))


def find_run(directory: Path, label: Label, seconds: float) -> Trace | None:
    """Return the run that a check without options shows."""
    path = directory / label["file"]
    bug = Bug(str(path), load(path).spec.instances[0].name, label["property"], None, label.get("set") or "")
    verdict = run_portfolio(*bug.loaded(), Options(threads=1, budget=Budget(seconds, 2 << 30)), None, Policy())
    return next((each.trace for each in (*verdict.violations, *verdict.doubts)), None)


def find_cause(trace: Trace, label: Label) -> int | None:
    """Return the number of the step that the label describes."""

    def matches(n: int) -> bool:
        changes = "; ".join(text for i in changed_variables(trace, n) for text in variable_change_texts(trace, n, i))
        return bool(re.search(label["step"], event_text(trace.steps[n - 1])) and re.search(label["change"], changes))

    steps = list(filter(matches, range(1, len(trace.states))))
    return steps[0 if label["which"] == "first" else -1] if steps else None


def judge(trace: Trace | None, label: Label) -> Answer:
    if trace is None:
        return Answer.NO_RUN
    if (cause := find_cause(trace, label)) is None:
        return Answer.NO_CAUSE
    if len(trace.steps) < LONG_RUN:
        return Answer.SHORT
    return Answer.KEY_STEP if cause in trace.key_steps else Answer.MISSED


@click.command(help=__doc__)
@click.argument("directory", type=click.Path(exists=True, path_type=Path), default=ROOT / "bench" / "reports")
@click.option("--held-back", is_flag=True, help="Take the labels that are held back, and not the others.")
@click.option("--time-limit", type=float, default=120, help="Seconds for each check.")
def main(directory: Path, held_back: bool, time_limit: float) -> None:
    answers: Counter[Answer] = Counter()
    click.echo(f"{'spec':28}{'steps':>7}{'key':>5}{'rank':>6}  the cause is")
    for label in (each for each in read_labels(directory) if (each["held_back"] == "yes") == held_back):
        trace = find_run(directory, label, time_limit)
        answers[answer := judge(trace, label)] += 1
        steps, keys = (len(trace.steps), trace.key_steps) if trace else (0, ())
        rank = keys.index(find_cause(trace, label)) + 1 if trace and answer is Answer.KEY_STEP else "-"
        click.echo(f"{label['file']:28}{steps:>7}{len(keys):>5}{rank:>6}  {answer.value}")
    click.echo(", ".join(f"{answer.value}: {count}" for answer, count in answers.items()))


if __name__ == "__main__":
    main()
