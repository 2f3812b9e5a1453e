"""The guards that the map file lists under `undecided`: a log cannot show whether it is a fault if one is false."""

from collections.abc import Iterable, Mapping

from quorate.conform.stepping.single_step import BlockedStep, TakenStep
from quorate.language import ir
from quorate.language.traverse import statements, walk_with_callees
from quorate.source import Diagnostic, SpecError, did_you_mean
from quorate.support.frozen import frozen


@frozen
class UndecidedGuards:
    """`reasons` has the user's reason for each definition, by its full name."""

    reasons: Mapping[str, str]

    def reason(self, guard: ir.Expr | None) -> str:
        """The reason why this guard is undecided; empty if it is not."""
        return self.reasons.get(guard.name, "") if isinstance(guard, ir.Call) else ""

    def first_reason(self, results: Iterable[TakenStep | BlockedStep]) -> str:
        """The reason of the first undecided guard at which one of the attempts has stopped; empty if there is none."""
        return next(
            filter(None, (self.reason(each.condition) for each in results if isinstance(each, BlockedStep))), ""
        )


def undecided_guards(spec: ir.Spec, listed: Mapping[str, str]) -> UndecidedGuards:
    """Resolve the table `undecided`. Raises SpecError (Q1004) for an unknown name, or a call within a larger guard."""
    names = {each.name: each.name.rpartition(".")[2] for each in spec.definitions}
    for name in sorted(listed.keys() - names.values()):
        message = f"`undecided` in the map file names `{name}`, which is not a definition of the spec"
        raise SpecError([Diagnostic("Q1004", message, hint=did_you_mean(name, list(names.values())) or "remove it")])
    found = UndecidedGuards({full: listed[name] for full, name in names.items() if name in listed})
    bodies = [*(each.body for each in spec.actions), *(each.body for each in spec.procedures)] if listed else []
    for guard in (each.condition for body in bodies for each in statements(body) if isinstance(each, ir.Require)):
        for part in () if found.reason(guard) else walk_with_callees(spec, guard):
            if isinstance(part, ir.Call) and found.reason(part):
                message = f"`undecided` in the map file names `{names[part.name]}`, which is only a part of this guard"
                hint = "give the call a `require` of its own, or make the whole guard a definition and name that"
                raise SpecError([Diagnostic("Q1004", message, guard.span, hint)])
    return found
