"""The results for the liveness properties of an instance.

They are about the fair runs of the instance without its other properties, and thus without ghost state. A property
holds if no fair run violates it. The interpreter replays each violation and checks that it is fair.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import dataclass, field, replace

from quorate.explore.liveness.advice import advice
from quorate.explore.liveness.fair_steps import FairSteps
from quorate.explore.liveness.questions import FairRuns, FoundRun, OutOfBudget, Question, Undefined
from quorate.explore.liveness.replay import Violation, loop_of
from quorate.interpret.display import to_value
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.interpret.replay import place, text, trace_from_states
from quorate.language import ir
from quorate.language.specialise import for_instance
from quorate.support.frozen import frozen
from quorate.verdict import Clause, Cut, PropertyResult, Status


@frozen
class LivenessResults:
    """The results in order of declaration. `vacuous` has clauses whose premise is never true. If a limit was reached,
    `cut` is the limit, and some results are unknown. `notes` are additional sentences."""

    properties: tuple[PropertyResult, ...]
    vacuous: tuple[Clause, ...] = ()
    cut: Cut = ""
    seconds: float = 0.0
    notes: tuple[str, ...] = ()


def unknown(property_: ir.Liveness, why: str) -> PropertyResult:
    """The result for a property that was not decided."""
    return PropertyResult(property_.name, property_.kind, Status.UNKNOWN, place(property_.span), message=why)


def check_liveness(spec: ir.Spec, decl: ir.InstanceDecl, runs_of: Callable[[FairSteps], FairRuns]) -> LivenessResults:
    """Decide all liveness properties of an instance. `runs_of` may raise OutOfBudget and Undefined."""
    start = time.monotonic()
    relevant = replace(spec, properties=tuple(p for p in spec.properties if p.kind == "assume"))
    small = for_instance(relevant, decl)
    found: list[PropertyResult] = []
    vacuous: list[Clause] = []
    cut: Cut = ""
    remarks: tuple[str, ...] = ()
    steps = FairSteps(Interpreter(instantiate(small, decl)))
    try:
        with closing(runs_of(steps)) as runs:
            remarks = runs.notes
            for property_ in small.liveness:
                checker = _Checker(steps, runs, property_)
                found += checker.results()
                vacuous += checker.vacuous
    except Undefined as undefined:
        found += (unknown(property_, "an operation is undefined") for property_ in small.liveness)
        found.append(_undefined(steps.interpreter, undefined))
    except OutOfBudget as limit:
        cut = limit.cut
    except KeyboardInterrupt:
        cut = "interrupted"
    except MemoryError:
        cut = "memory"
    why = "interrupted" if cut == "interrupted" else f"out of {cut}"
    decided = {result.name for result in found}
    found += (unknown(property_, why) for property_ in small.liveness if property_.name not in decided)
    return LivenessResults(tuple(found), tuple(vacuous), cut, time.monotonic() - start, remarks)


@dataclass
class _Checker:
    """Decides one property. `vacuous` has its clauses whose premise is never true."""

    steps: FairSteps
    runs: FairRuns
    property_: ir.Liveness
    vacuous: list[Clause] = field(default_factory=list)

    def results(self) -> Iterator[PropertyResult]:
        """The result for the property, and for an undefined operation in it."""
        try:
            found = self.violation()
            yield self.without_violation() if found is None else self.violated(*found)
        except Undefined as undefined:
            yield unknown(self.property_, "an operation is undefined")
            yield _undefined(self.steps.interpreter, undefined)

    def violation(self, *, within_bounds: bool = False) -> tuple[ir.LeadsTo, FoundRun] | None:
        """The first clause that a fair run violates, and the run."""
        for clause in self.property_.clauses:
            run = self.runs.find(Question(self.property_, clause, within_bounds))
            if run is not None:
                return clause, run
        return None

    def known(self, status: Status, message: str = "") -> PropertyResult:
        return replace(unknown(self.property_, message), status=status)

    def violated(self, clause: ir.LeadsTo, run: FoundRun) -> PropertyResult:
        """The result for a run that violates a clause. Raises NotARun if the interpreter does not confirm it."""
        interpreter = self.steps.interpreter
        actions, predicate = enumerate(interpreter.spec.actions), interpreter.predicate
        excluded = frozenset(number for number, action in actions if action.qualified in self.property_.excluded)
        violation = Violation(
            None if clause.premise is None else predicate((clause.premise,), run.names),
            predicate((clause.goal,), run.names),
            predicate(self.property_.assumed),
            excluded,
        )
        loop = loop_of(self.steps, run.states, run.loop_from, violation)
        trace = trace_from_states(interpreter, run.states, (clause.goal,), loop_from=run.loop_from, excluded=excluded)
        domains = interpreter.domains(run.states[0])
        witnesses = tuple((b.name, to_value(domains, b.type, run.names[b.uid])) for b in clause.binders)
        failed = Clause(text(clause.span), witnesses, place(clause.span))
        return replace(self.known(Status.VIOLATED, advice(interpreter, loop)), trace=trace, clauses=(failed,))

    def without_violation(self) -> PropertyResult:
        """The result for a property that no run violates. It is unknown if a bound disables a step of each run."""
        unused = [c for c in self.property_.clauses if c.premise is not None and not self.runs.begins(c)]
        self.vacuous += (Clause(text(clause.span), (), place(clause.span)) for clause in unused)
        limited = self.property_.assumed or self.property_.excluded or self.runs.limited()
        if not limited or self.runs.find(Question(self.property_, None)) is not None:
            return self.known(Status.HOLDS)
        if self.violation(within_bounds=True) is not None:
            return self.known(Status.UNKNOWN, "each fair run goes beyond the bounds of the instance")
        if self.runs.find(Question(self.property_, None, within_bounds=True)) is None:
            return self.known(Status.HOLDS, "vacuous: no fair run satisfies the assumptions")
        return self.known(Status.HOLDS)


def _undefined(interpreter: Interpreter, found: Undefined) -> PropertyResult:
    """The result for a formula that is undefined in a state."""
    fault, trace = found.fault, trace_from_states(interpreter, found.run)
    name = "Range" if fault.kind == "range" else "Undefined"
    return PropertyResult(
        name, fault.kind, Status.VIOLATED, place(fault.span), trace, message=fault.message, code=fault.code
    )
