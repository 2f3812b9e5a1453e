"""The rules for where a label is required. A missing one is added or reported.

Added labels decide what is atomic, so they must be exactly those of `pcal`. Its count of a step's assignments is rough
around `with` and procedures. A second assignment that the count misses is refused when the action is written.
"""

from collections.abc import Iterator
from dataclasses import replace
from itertools import count

from quorate.source import did_you_mean
from quorate.tla.errors import BadAlgorithm
from quorate.tla.pluscal import syntax as s
from quorate.tla.pluscal.macros import check_argument_count
from quorate.tla.pluscal.options import Options
from quorate.tla.pluscal.tokens import Token


def add_labels(algorithm: s.Algorithm, options: Options) -> s.Algorithm:
    """Return the algorithm with all required labels.

    Labels are added if an option says so, or if there are neither processes nor labels. Raises BadAlgorithm.
    """
    taken = {label.name.text for routine in algorithm.routines for label in routine.labels}
    names = (name for number in count(1) if (name := f"{options.label_root}{number}") not in taken)
    may_add = options.adds_labels or not (taken or algorithm.processes)

    def label_routine(routine: s.Routine) -> s.Body:
        labeller = _Labeller(algorithm, routine, names if may_add else None)
        return labeller.label_body(routine.body, frozenset(), "it is the first statement", is_in_with=False)[0]

    return algorithm.with_bodies(label_routine)


class _Labeller:
    def __init__(self, algorithm: s.Algorithm, routine: s.Routine, new_names: Iterator[str] | None) -> None:
        self._procedures = {procedure.name.text: procedure for procedure in algorithm.procedures}
        self._procedure_variables = frozenset(
            binding.name.text for procedure in algorithm.procedures for binding in procedure.declarations
        )
        self._routine, self._new_names = routine, new_names
        is_main = routine is algorithm.main and algorithm.procedures
        self._recursive = algorithm.procedures[-1] if is_main else routine  # as `pcal` takes it

    def label_body(
        self, body: s.Body, assigned: frozenset[str], reason: str | None, *, is_in_with: bool
    ) -> tuple[s.Body, frozenset[str]]:
        """Return the labelled body, and the variables that its last step may have assigned.

        The step has `assigned` some variables before the body. `reason` says why the first statement needs a label.
        """
        statements = list[s.Statement]()
        assigned_at_entry = assigned
        for statement in body:
            targets = self._assigned_variables(statement)
            if isinstance(statement, s.While):
                reason = "it is a loop"
            elif not reason and (repeated := assigned & targets):
                reason = f"its step has already assigned `{min(repeated)}`"
            if is_in_with:
                self._refuse_label(statement, reason)
            elif reason and not statement.label:
                statement = replace(statement, label=self._new_label(statement, reason))
            if statement.label:
                assigned = frozenset()
            if isinstance(statement, s.With):
                statement, assigned = self._label_with(statement, assigned_at_entry, is_in_with=is_in_with)
            elif isinstance(statement, s.Compound):
                branches = [self.label_body(inner, assigned, None, is_in_with=is_in_with) for inner in statement.bodies]
                statement = replace(statement, bodies=tuple(inner for inner, _ in branches))
                if not isinstance(statement, s.While):
                    assigned = frozenset[str]().union(*(variables for _, variables in branches))
            else:
                assigned |= targets
            reason = _label_reason_after(statement)
            statements.append(statement)
        return tuple(statements), assigned

    def _label_with(
        self, statement: s.With, assigned_at_entry: frozenset[str], *, is_in_with: bool
    ) -> tuple[s.With, frozenset[str]]:
        """Return the labelled `with`, and the variables that count as assigned after it.

        It is compared only with what was assigned before the body that contains it, even if a label lies between them.
        """
        before = assigned_at_entry if is_in_with else frozenset()
        body, assigned = self.label_body(statement.bodies[0], before, None, is_in_with=True)
        statement = replace(statement, bodies=(body,))
        if is_in_with or not (repeated := assigned_at_entry & assigned):
            return statement, assigned
        reason = f"`{min(repeated)}` is also assigned before the statement that contains it"
        return replace(statement, label=statement.label or self._new_label(statement, reason)), frozenset()

    def _new_label(self, statement: s.Statement, reason: str) -> s.Label:
        if self._new_names is None:
            hint = "put one before it, such as `Step:`, or have all added with the comment `PlusCal options (label)`"
            raise BadAlgorithm(f"this statement needs a label, because {reason}", statement.span, hint)
        return s.Label(Token(next(self._new_names), statement.span))

    @staticmethod
    def _refuse_label(statement: s.Statement, reason: str | None) -> None:
        hint = "move the statement out of the `with`"
        if statement.label:
            raise BadAlgorithm("`with` cannot contain a label", statement.label.name.span, hint)
        if reason:
            message = f"this statement needs a label, because {reason}, but `with` cannot contain one"
            raise BadAlgorithm(message, statement.span, hint)

    def _assigned_variables(self, statement: s.Statement) -> frozenset[str]:
        """Return the variables that a simple statement counts as assigning."""
        match statement:
            case s.Assign(assignments=assignments):
                return frozenset(assignment.variable.text for assignment in assignments)
            case s.Return():
                if not isinstance(self._routine, s.Procedure):
                    hint = "to end a process or the algorithm, write `goto Done`"
                    raise BadAlgorithm("`return` is outside of a procedure", statement.span, hint)
                return self._procedure_variables | {"stack"}
            case s.Call(procedure=name, then=then):
                if (procedure := self._procedures.get(name.text)) is None:
                    hint = did_you_mean(name.text, self._procedures) or "define it, or call a macro without `call`"
                    raise BadAlgorithm(f"there is no procedure `{name.text}`", name.span, hint)
                check_argument_count(name, len(procedure.parameters), len(statement.arguments))
                if isinstance(then, s.Return):
                    return self._assigned_variables(then)
                return self._procedure_variables | {"stack"} if procedure is self._recursive else frozenset({"stack"})
        return frozenset()


def _label_reason_after(statement: s.Statement) -> str | None:
    """Return why the next statement needs a label, if it does."""
    if isinstance(statement, s.While) or not s.may_end_step(statement):
        return None
    keyword = f"`{type(statement).__name__.lower()}`"
    if isinstance(statement, s.Compound):
        return f"the {keyword} before it contains a label, `goto`, `call` or `return`"
    return f"it follows {keyword}"
