"""The branches that the steps of a search take: how the interpreter records them, and the result for a verdict."""

from collections.abc import Iterable
from dataclasses import replace

from quorate.interpret.expansion import Expansion
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.spans import span_place, span_text
from quorate.language import ir
from quorate.language.analyses.written_branches import WrittenBranch, WrittenBranches
from quorate.language.passes.branches import SpecWithBranchFlags
from quorate.search.answer import ERROR, Answer, End
from quorate.verdict.coverage import BranchCoverage, Coverage


class BranchRecorder:
    """Expands states like the interpreter, and keeps the numbers of the branches that were `taken`."""

    def __init__(self, interpreter: Interpreter, marks: SpecWithBranchFlags) -> None:
        self.taken: set[int] = set()
        spec = replace(marks.spec, actions=tuple(filter(marks.flags_of_action, marks.spec.actions)))
        instance = instantiate(marks.spec, interpreter.instance.decl)
        self._real = interpreter
        self._marked = Interpreter(replace(instance, spec=spec))
        self._cleared = (False,) * len(marks.branches)

    def expand(self, state: State) -> Expansion:
        if len(self.taken) < len(self._cleared):
            for step in self._marked.enabled_steps((*state[:-1], *self._cleared, state[-1])):
                self.taken.update(i for i, flag in enumerate(step.state[len(state) - 1 : -1]) if flag)
        return self._real.expand(state)


def branch_coverage(
    spec: ir.Spec, searched: SpecWithBranchFlags, flags: Iterable[int], *, ghosts: bool = True
) -> tuple[BranchCoverage, ...]:
    """Return all branches of the spec, if these flags were set. Those without an exact flag are not measured.

    Without `ghosts`, the branches of ghost code are left out.
    """
    taken = {searched.branches[number] for number in flags}
    measured = (set(searched.branches) - searched.inexact) | taken

    def result(branch: WrittenBranch) -> BranchCoverage:
        was_taken = branch in taken if branch in measured else None
        return BranchCoverage(branch.kind, span_text(branch.condition), span_place(branch.span), was_taken)

    found = WrittenBranches(spec)
    written = (
        b for b in dict.fromkeys((*found.in_steps, *searched.branches)) if ghosts or b not in found.in_ghost_code
    )
    return tuple(sorted(map(result, written), key=lambda b: (b.place.file, b.place.line, b.place.column)))


def coverage_of(spec: ir.Spec, searched: SpecWithBranchFlags, answer: Answer) -> Coverage:
    """Return the coverage of a search."""
    is_whole = answer.end is End.COMPLETE and all(finding.subject != ERROR for finding in answer.found)
    # Even a view that hides no behaviour can hide a branch that assigns only hidden variables.
    return Coverage(is_whole and answer.view is None, branch_coverage(spec, searched, answer.branches), answer.spread)
