"""A `pick` after a pause, which is an error of the run if it has no choice.

Like a false `require`, it would otherwise disable its step, and so undo the lines above it.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from itertools import groupby

from quorate.language import ir
from quorate.language.elaborate.assertions import assertion_statement
from quorate.language.elaborate.processes.loops import may_be_empty
from quorate.language.elaborate.system.interruptions import Interruptions
from quorate.language.ir import build
from quorate.language.traverse import Body, body_with_fresh_uids, map_branches, with_fresh_uids
from quorate.support.frozen import frozen


@frozen
class CheckedPicks:
    """`loops` has the uids of the sets from which a `for` picks its next element. Those are never empty."""

    interruptions: Interruptions
    loops: Collection[int]

    def add_checks(self, body: Body) -> Body:
        """The body with an assertion before each `pick` line that can lack a choice."""
        return tuple(self._statements(body))

    def _statements(self, body: Body) -> Iterator[ir.Statement]:
        for _, group in groupby(body, lambda each: isinstance(each, ir.Pick) and each.span):
            lines = [*group]
            if any(map(self._can_lack_choice, lines)):
                yield _has_choice([each for each in lines if isinstance(each, ir.Pick)])
            for line in lines:
                if isinstance(line, ir.Choice):
                    yield map_branches(line, self.add_checks)
                elif isinstance(line, ir.Invoke):
                    yield from self._invocation(line)
                else:
                    yield line

    def _invocation(self, line: ir.Invoke) -> Body:
        """The use of a procedure. If it needs checks, it is copied, because actions can use it without them."""
        if not any(map(self._can_lack_choice, self.interruptions.statements_with_callees([line]))):
            return (line,)
        ((arguments, body),) = self.interruptions.nested_bodies(line)
        return self.add_checks(body_with_fresh_uids((*arguments, *body), {}))

    def _can_lack_choice(self, line: ir.Statement) -> bool:
        if not isinstance(line, ir.Pick):
            return False
        is_of_loop = isinstance(line.binder.domain, ir.Local) and line.binder.domain.uid in self.loops
        return line.where is not None or (may_be_empty(line.binder) and not is_of_loop)


def _has_choice(picks: Sequence[ir.Pick]) -> ir.Let:
    """The assertion for the names of one line, of which the last has the `where`."""
    span = picks[0].span
    test = build.quantified("exists", [each.binder for each in picks], picks[-1].where or build.boolean(True, span))
    check = assertion_statement(None, with_fresh_uids(replace(test, span=span)), span)
    assert isinstance(check.value, ir.Unwrap)
    return replace(check, value=replace(check.value, origin=ir.Origin.HAS_CHOICE))
