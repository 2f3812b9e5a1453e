"""Habits of concurrent programs in Python, Go and PlusCal that are syntax errors here, each with its repair."""

import re

from quorate.language.syntax.failure import ParseFailure
from quorate.language.syntax.habits import SLEEP, SPAWN, Habit
from quorate.source import Diagnostic, Span

_END = r"(?=\s*(?:#|$))"
_WORD = r"(?![\w.\[]| *:?=)"  # the end of a word that is not used as a variable
_CALLED = r"(?=[\w.\[\]:]+\()"
_HANDLER = "end the `call` with `on timeout` and its handler; for several calls, do so at the use of a procedure"
_CLEANUP = (
    "move the body into a procedure, write `body() on timeout skip`, and clean up below it; a crash skips that too"
)

type _Table = dict[str, tuple[Habit, ...]]
"""The habits for each message."""

_STATEMENTS: _Table = {
    "a thread does not sleep for a given time": (
        Habit(rf"(?:await +)?(?:\w+\.)?[Ss]leep\(.*\){_END}|yield{_END}|wait +\d.*?{_END}", SLEEP, ("wait",)),
    ),
    "a thread cannot start another one": (
        Habit(r"(?:go|spawn|fork) +\w|(?:\w+ *= *|await +)?asyncio\.(?:create_task|ensure_future|gather)\b", SPAWN),
    ),
    "a remote call begins with `call`": (
        Habit(rf"(?:let +)?(\w+) *:?= *await +{_CALLED}", forms=(r"let \1 = call ",)),
    ),
    "the result of a `call` needs a `let`": (
        Habit(r"(\w+) *= *call +(?=\w)", forms=(r"let \1 = call ",)),
        Habit(r"([\w.\[\]]+) *:= *call +(\w.*?)" + _END, r"write `let answer = call \2`, and below it `\1 := answer`"),
        Habit(r"(\w+), *(?:err|ok) *:?=", r"write `let \1 = call …`, and handle its failure after `on timeout`"),
    ),
    "a `call` cannot be part of an expression": (
        Habit(
            r"(?:(?:if|elif|while|return|require|assert|wait +until)\b|let +\w+ *= *(?!call\b| ))"
            r"(?:(?!on +timeout)[^#])*\b(?:call|await) +[\w.:\[\]]+\(",
            "write `let answer = call …` in the line above, and use `answer` here",
        ),
    ),
    "a failure is handled after `on timeout`": (
        Habit(
            r"((?:let +\w+ *= *)?call +.*\)) +(?:else|or|except|catch|on +(?:error|failure))\b",
            "write `on timeout`",
            (r"\1 on timeout",),
        ),
        Habit(r"on +timeout\b", "move `on timeout` to the end of the line with the `call` or `wait`"),
        Habit(rf"(?:try|except|catch){_WORD}", _HANDLER),
    ),
    "nothing runs by itself when a thread ends": (Habit(rf"(?:finally|defer){_WORD}", _CLEANUP),),
    "a lock is not released by itself": (
        Habit(
            r"async +with\b|with +[\w.()]+(?: +as +\w+)? *:", f"acquire and release it with a `call` each; {_CLEANUP}"
        ),
    ),
    "a `wait` has its condition after `until`": (
        Habit(r"wait +(?:for +)?(?!until\b|on\b|:?=)(?=\w)", forms=("wait until ",)),
    ),
    "a loop without an end is `while true`": (Habit(rf"(?:for|loop|forever) *[{{:]?{_END}", forms=("while true",)),),
    "a loop is `while condition` or `for x in values`": (
        Habit(r"for +\w+ *(?:,|:=)|for *\(", "write `for x in values`, or `for i in 1..n` with both ends included"),
        Habit(r"(while +.*?) +(?:do|\{)" + _END, "delete the last word, and indent the block", (r"\1",)),
    ),
    "a thread cannot choose among events": (
        Habit(r"select *\{", "write `wait until a or b` and then `if a`; for a deadline, add `on timeout`"),
    ),
    "a label belongs to a `call` or `wait` in its line": (
        Habit(
            r"([A-Za-z]\w*): *(?:#|$|[\w.\[\]]+ *:=|await\b|if\b|while\b|skip\b)",
            r"write `\1: wait` to end a step here",
        ),
    ),
    "a block ends with its indentation": (
        Habit(rf"end +(?:while|if|process|either|procedure)\b|begin{_END}", "delete this line"),
    ),
}

_IN_PROCESS: _Table = {
    "`await` is not a statement": (
        Habit(
            rf"await +{_CALLED}",
            "write `call` for a procedure, or `wait until` for a condition",
            ("call ", "wait until "),
        ),
        Habit(r"(?:await|when) +(?=[\w(])", forms=("wait until ",)),
    )
}

_DECLARATIONS: _Table = {
    "sequential code is a `process` or a `procedure`": (
        Habit(
            r"async +(?:def|function|fn)\b|func\b|thread\b|task\b|operation\b",
            "in a role, write `process name` for code that starts by itself, and `procedure` for what it uses",
        ),
    ),
    "`fair` is the first line of a process": (
        Habit(r"fair\+? +process\b", "write `process name`, and `fair` as the first line of its block"),
    ),
    "the type of a result follows a colon": (Habit(r"(procedure +\w+ *(?:\(.*\))?) *->", "write `:`", (r"\1:",)),),
}


def diagnose_concurrency_habit(failure: ParseFailure) -> Diagnostic | None:
    """The diagnostic for a line that does not parse and begins with such a habit."""
    start = failure.line[0].span
    tables = {"statement": _STATEMENTS, "member": _DECLARATIONS, "item": _DECLARATIONS}
    table = tables.get(failure.start, {})
    if failure.start == "statement" and _is_in_process(start):
        table = table | _IN_PROCESS
    for message, habits in table.items():
        for habit in habits:
            if found := habit.match_at(start):
                return habit.add_advice(Diagnostic("Q0114", message, start), start, found)
    return None


def _is_in_process(place: Span) -> bool:
    """Whether the nearest head above a line is that of a process, or of a procedure in a file with processes."""
    lines = (place.source.line(number) for number in range(place.line - 1, 0, -1))
    heads = (
        re.match(r" *(?:replace +|extend +)?(process|procedure|action|timeout|on|after) +\w", line) for line in lines
    )
    word = next((head[1] for head in heads if head), "")
    return word == "process" or (word == "procedure" and bool(re.search(r"(?m)^ +process +\w", place.source.text)))
