"""Checks a history for consistency levels."""

from collections.abc import Callable, Hashable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from shlex import quote

from quorate.history.models import MODELS, TRANSACTIONAL, levels_of
from quorate.history.objects.bank import Bank
from quorate.history.objects.base import ObjectModel
from quorate.history.objects.register import REGISTER
from quorate.history.operations import Operation
from quorate.history.orders.describe import describe_fault
from quorate.history.orders.faults import find_fault
from quorate.history.parse_operations import parse_operations
from quorate.history.read.events import Log, Stage
from quorate.history.read.notations import Notation, parse_value
from quorate.history.undecided import UndecidableHistory
from quorate.history.values import show_value, to_literal
from quorate.source import Diagnostic, Source, SpecError
from quorate.support.budget import STOPS, Budget, Stopwatch, cause_of
from quorate.support.frozen import frozen
from quorate.verdict import Consistency, Cut

_Decide = Callable[[Consistency, Budget], Consistency]
"""Gives the answer for a level within a budget. Its argument is the inconclusive answer, which names the level."""


@frozen
class Workload:
    """The subject of a history. `initial` is the start value of its objects, as text."""

    model: str
    initial: str | None = None
    negative_balances: bool = False


def check_history(
    path: str | Source, model: str, level: str, timeout: float | None = None, clock: type[Stopwatch] = Stopwatch
) -> Consistency:
    """Whether the history in a file or text is consistent. Raises SpecError if it is not a valid history."""
    return next(check_files([path], Workload(model), [level], timeout, clock=clock))


def check_files(
    paths: Sequence[str | Source],
    workload: Workload,
    levels: Sequence[str],
    timeout: float | None = None,
    merge: bool = False,
    stage: Stage = lambda _: None,
    clock: type[Stopwatch] = Stopwatch,
) -> Iterator[Consistency]:
    """The answer for each level about one history. Raises SpecError.

    Each level has the whole time limit. The time of the first one includes reading the files. If that is cut
    short, there is only one answer.
    """
    _check_options(workload, levels)
    names = (path if isinstance(path, str) else path.name for path in paths)
    budget, about = Budget(timeout, clock=clock()), _inconclusive_result(" + ".join(names), workload.model)
    cut: Cut = ""
    try:
        about, decide = _read_history(Log(paths, merge, budget, stage), workload, about)
    except STOPS as error:
        cut = cause_of(error)
    if cut:
        yield replace(about, level=levels[0], seconds=budget.clock.seconds).cut_by(cut)
        return
    for level in levels:
        stage(f"checking {level} on {about.operations:,} operations of {about.file}")
        yield _decide_timed(decide, replace(about, level=level), budget)
        budget = Budget(timeout, clock=clock())


def _check_options(workload: Workload, levels: Sequence[str]) -> None:
    model = workload.model
    for level in levels:
        if level not in levels_of(model):
            models = [name for name in (*MODELS, *TRANSACTIONAL) if level in levels_of(name)]
            hint = f"use `--consistency {levels_of(model)[0]}`, or `--model` with one of {', '.join(models)}"
            raise SpecError([Diagnostic("Q1006", f"`{level}` is not defined for the model `{model}`", hint=hint)])
    if workload.negative_balances and model != "bank":
        raise SpecError([Diagnostic("Q1006", "`--negative-balances` needs `--model bank`")])
    if workload.initial is not None and model == "list-append":
        raise SpecError([Diagnostic("Q1006", "the lists of `list-append` start empty", hint="remove `--initial`")])


def _inconclusive_result(file: str, model: str) -> Consistency:
    are_transactions = model in TRANSACTIONAL
    has_keys = are_transactions or MODELS[model][1]
    return Consistency(file, model, "", "inconclusive", 0, 0, has_keys=has_keys, are_transactions=are_transactions)


def _read_history(log: Log, workload: Workload, about: Consistency) -> tuple[Consistency, _Decide]:
    """The size of a history with the notes about its files, and the function that checks it."""
    notation = log.notations[0]
    decide: _Decide
    if workload.model in TRANSACTIONAL:
        about, decide = _read_transactions(log, workload, about)
    else:
        of = Bank(negative_balances=True) if workload.negative_balances else MODELS[workload.model][0]
        of = _with_initial_value(of, workload.initial, notation)
        operations = parse_operations(log, workload.model, of)
        about = replace(about, operations=len(operations), keys=len({o.key for o in operations}))
        decide = partial(_check_operations, operations, of, notation)
    if "ok" not in log.types:
        reason = "the history has no operations" if log.types <= {"info"} else "no operation succeeded"
        about, decide = replace(about, is_empty=True, reason=reason), lambda empty, _: empty
    elif log.input_warnings:
        decide = partial(_decide_with_warning, decide, log.input_warnings[0])
    return replace(about, notes=tuple(log.notes)), decide


def _decide_with_warning(decide: _Decide, warning: str, about: Consistency, budget: Budget) -> Consistency:
    """The answer for a history that may have been misread, and so is at best inconclusive."""
    found = decide(about, budget)
    return replace(found, answer="inconclusive", reason=warning) if found.answer == "consistent" else found


def _with_initial_value[Object: ObjectModel](of: Object, initial: str | None, notation: Notation) -> Object:
    try:
        return of if initial is None else of.with_initial(parse_value(initial, notation))
    except ValueError as error:
        raise SpecError([Diagnostic("Q1006", f"`--initial {initial}` is not valid: {error}")]) from None


def _start_hint(value: Hashable, notation: Notation) -> tuple[str, ...]:
    if value is None:
        return ()
    option = f"--initial {quote(to_literal(value, notation is not Notation.JSON))}"
    advice = f"add `{option}`" if len(option) <= 80 else "give it with `--initial`"
    return (
        f"objects start empty, but the first read suggests {show_value(value)}; if this is the start value, {advice}",
    )


def _check_operations(
    operations: Sequence[Operation], of: ObjectModel, notation: Notation, about: Consistency, budget: Budget
) -> Consistency:
    fault = find_fault(operations, of, about.level, budget)
    if fault is None and (reason := of.why_vacuous(operations)):
        return replace(about, is_empty=True, reason=reason)
    if fault is None:
        return replace(about, answer="consistent", notes=(*about.notes, *of.notes(operations)))
    if of.initial == type(of).initial and not fault.cut:
        start = of.suggested_start([o for o in operations if o.key == fault.operations[-1].key])
        about = replace(about, notes=(*about.notes, *_start_hint(start, notation)))
    return describe_fault(fault, of, about)


def _read_transactions(log: Log, workload: Workload, about: Consistency) -> tuple[Consistency, _Decide]:
    from quorate.history.transactions import describe, isolation, levels, reading

    lists, notation = workload.model == "list-append", log.notations[0]
    initial = _with_initial_value(REGISTER, workload.initial, notation).initial
    transactions = reading.parse_transactions(log, lists)
    counted = [t for t in transactions if t.outcome != "fail"]

    def decide(about: Consistency, budget: Budget) -> Consistency:
        found = isolation.find_anomalies(transactions, lists, levels.ISOLATION[about.level], budget, initial)
        if not (anomalies := describe.describe_anomalies(found, transactions, lists)):
            return replace(about, answer="consistent")
        start = reading.suggested_start(transactions) if initial is None and not lists else None
        message, notes = ", ".join(a.name for a in anomalies), (*about.notes, *_start_hint(start, notation))
        return replace(about, answer="inconsistent", anomalies=anomalies, message=message, notes=notes)

    return replace(about, operations=len(counted), keys=len({a.key for t in counted for a in t.accesses})), decide


def _decide_timed(decide: _Decide, about: Consistency, budget: Budget) -> Consistency:
    """The answer with its duration. It is inconclusive if the check does not finish."""
    cut: Cut = ""
    try:
        about = decide(about, budget)
    except UndecidableHistory as error:
        about = replace(about, reason=str(error))
    except STOPS as error:
        cut = cause_of(error)  # the memory of the check is free only after this block
    return replace(about.cut_by(cut) if cut else about, seconds=budget.clock.seconds)
