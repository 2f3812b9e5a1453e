"""The header of a case: why the spec exists, and the answers that it expects.

    # A sentence that says what must be true.
    #
    # command: check --keep-going
    # status Low: violated
    # steps Low: 3
    # command: prove --solver-limit 2
    # status Low: not holds

`command` starts the lines about one answer. The other keys are in `OF_VERDICT`, `OF_PROPERTY` and `OTHER_KEYS`.
A `status` or an `assurance` can start with `not`. Each violation needs a `status`, or an `expect` line in the instance.
In messages and in names of obligations, write the text of a line in backquotes instead of `line 7`.

`engines: native, bmc` names engines that get the case in each commit, and may not refuse it. Native code never may.
If the line names it, it must also show the same runs and messages as the interpreter.
"""

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from quorate.verdict import Assurance, PropertyResult, Status, Verdict

CASES = Path(__file__).parent

SEARCHES = ("interpreter", "native", "evaluator", "reduced", "bmc")

OF_VERDICT: dict[str, Callable[[Verdict], object]] = {
    "assurance": lambda verdict: verdict.assurance.name.lower(),
    "outcome": lambda verdict: verdict.outcome.name.lower(),
    "states": lambda verdict: verdict.census.states,
    "failed": lambda verdict: "; ".join(o.name for o in verdict.obligations if o.status is not Status.HOLDS) or "none",
}

OF_PROPERTY: dict[str, Callable[[PropertyResult], object]] = {
    "status": lambda result: result.status.value,
    "steps": lambda result: result.trace and len(result.trace.steps),
    "run": lambda result: result.trace and ", ".join(step.action for step in result.trace.steps),
    "loop": lambda result: result.trace and result.trace.loop_from,
    "message": lambda result: result.message,
    "says": lambda result: result.message,  # the line has a part of it
    "bounded": lambda result: "yes" if result.only_within_bounds else "no",
    "vacuous": lambda result: "yes" if result.vacuous else "no",
}

OTHER_KEYS = (
    "error",  # the codes of all errors, if there is no verdict
    "fails",  # the end of the name of one obligation that is not proved; `failed` has all names
)

_WORDS = {"status": {each.value for each in Status}, "assurance": {each.name.lower() for each in Assurance}}
_COMMAND = re.compile(r"check( --keep-going)?( --no-deadlock)?|prove( --solver-limit [\d.]+)?")


@dataclass(frozen=True)
class Line:
    key: str
    name: str
    value: str

    def accepts(self, found: str) -> bool:
        if self.key in _WORDS and self.value.startswith("not "):
            return found != self.value.removeprefix("not ")
        if self.key == "fails":
            return any(name.endswith(self.value) for name in found.split("; "))
        return self.value in found if self.key == "says" else self.value == found


@dataclass
class Expected:
    """The words of a command, and the lines about its answer."""

    words: list[str]
    lines: list[Line] = field(default_factory=list)
    engines: list[str] = field(default_factory=list)

    def values(self, key: str) -> dict[str, str]:
        return {line.name: line.value for line in self.lines if line.key == key}


def read_header(text: str) -> dict[str, Expected]:
    """Return the expected answer of each command. Raises ValueError if the header is not complete and correct."""
    header = re.match(r"(#.*\n)*", text)[0]
    reason, _, rest = header.partition("#\n")
    if not reason or re.search(r"^# [a-z]+( \S+)?: ", reason, re.MULTILINE):
        raise ValueError("the header must start with a reason and a line `#`")
    if re.search(r"^# (command|status \S+): ", text.removeprefix(header), re.MULTILINE):
        raise ValueError("the header must not have an empty line")
    answers: dict[str, Expected] = {}
    for row in rest.splitlines():
        if not (match := re.fullmatch(r"# (\w+)(?: (\S+))?: (\S.*)", row)):
            raise ValueError(f"`{row}` is not of the form `# key: value`")
        _add(answers, Line(*match.groups("")))
    if (check := answers.get("check")) is not None:
        for word, name, steps in re.findall(r"(?m)^ +expect (violated|unreachable) (\S+)(?: after (\d+))?", text):
            check.lines.append(Line("status", name, word.replace("unreachable", "unreached")))
            check.lines += [Line("steps", name, steps)] * bool(steps)
        check.lines += [Line("states", "", count) for count in re.findall(r"(?m)^ +expect states (\d+)$", text)]
    if not answers or not all(each.lines for each in answers.values()):
        raise ValueError("the case needs a command, and each command needs an expectation")
    return answers


def _add(answers: dict[str, Expected], line: Line) -> None:
    last = next(reversed(answers.values()), None)
    if line.key not in (OF_PROPERTY if line.name else (*OF_VERDICT, *OTHER_KEYS, "command", "engines")):
        raise ValueError(f"unknown key `{f'{line.key} {line.name}'.strip()}`")
    if line.key == "command":
        words = line.value.split()
        if not _COMMAND.fullmatch(line.value) or words[0] in answers:
            raise ValueError(f"unknown or repeated command `{line.value}`")
        answers[words[0]] = Expected(words)
    elif last is None:
        raise ValueError(f"`{line.key}` must follow a command")
    elif line.key == "engines":
        last.engines += line.value.split(", ")
        if last.words[0] != "check" or not set(last.engines) <= set(SEARCHES):
            raise ValueError(f"`{line.value}` are not engines of this command")
    elif line.key in _WORDS and line.value.removeprefix("not ") not in _WORDS[line.key]:
        raise ValueError(f"unknown {line.key} `{line.value}`")
    else:
        last.lines.append(line)
