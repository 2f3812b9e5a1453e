"""A constant operator as a table of its results, for the arguments over which an assumption quantifies."""

from collections.abc import Iterable

from quorate.tla.resolve.expressions import Definition, Expr, Op, walk_reachable
from quorate.tla.values.forms import Value


def define_by_value(setting: Definition, value: Value) -> tuple[Definition, Definition]:
    """Return a setting that has this value, and the meaning of its name. An operator looks up its arguments in it."""
    span, parameters = setting.span, setting.parameters
    word = setting.name + f"({', '.join('_' * len(parameters))})" * bool(parameters)
    table = Definition(word, (), lambda: Expr(Op.LITERAL, (), span, value), span, setting=True)
    entry = Expr(Op.CALL, (), span, table)
    for parameter in parameters:
        entry = entry.derive(Op.APPLY, entry, Expr(Op.BOUND, (), span, parameter))
    return table, Definition(setting.name, parameters, lambda: entry, span) if parameters else table


def find_argument_sets(operator: Definition, assumption: Definition) -> list[Expr]:
    """Return the sets of the arguments of a call that has only names which `\\A` binds. Without one, there are none."""
    parts = [part for part in walk_reachable([assumption]) if isinstance(part, Expr)]
    bound = {x.binds[0]: x.args[0] for x in parts if x.op is Op.FORALL and not x.args[0].facts.free}
    calls = (part for part in parts if part.op is Op.CALL and part.data is operator)
    described = (call for call in calls if all(x.op is Op.BOUND and x.data in bound for x in call.args))
    return next(([bound[x.data] for x in call.args] for call in described), [])


def assume_entries(table: Definition, operator: Definition, assumptions: Iterable[Definition]) -> list[Definition]:
    """Return the assumption that a table has the first argument sets of its operator as keys, if there are any.

    That is true of the table of each operator. It has the place of the assumption that names these sets.
    """
    for assumption in assumptions:
        if domains := find_argument_sets(operator, assumption):
            span = assumption.body.span
            formula = _has_entries(Expr(Op.CALL, (), span, table), operator, domains)
            return [Definition("", (), lambda: formula, assumption.span)]  # noqa: B023
    return []


def _has_entries(table: Expr, operator: Definition, domains: list[Expr]) -> Expr:
    has_keys = table.derive(Op.SUBSET_EQ, domains[0], table.derive(Op.DOMAIN, table))
    if not domains[1:]:
        return has_keys
    key = operator.parameters[-len(domains)]
    inner = _has_entries(table.derive(Op.APPLY, table, Expr(Op.BOUND, (), table.span, key)), operator, domains[1:])
    return table.derive(Op.AND, has_keys, Expr(Op.FORALL, (domains[0], inner), table.span, binds=(key,)))
