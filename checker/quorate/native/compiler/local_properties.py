"""Local properties: `forall n in Node: …`, where the condition of a node reads only the parts of variables that belong
to this node. These parts are its entry in a map, and the messages that it sent.

A step usually changes only the parts of the node that takes it. Then the property cannot become false for other nodes.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.control_paths import Path
from quorate.language.traverse import children
from quorate.search.engine import GOALS
from quorate.search.problem import Goal
from quorate.support.frozen import frozen

ALLOWED = Allowlist(
    "the analysis of local properties",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | GOALS,
)

SENDER = "from"
"""The field of a message with the node that sent it."""


@frozen
class LocalProperty:
    """A local property. For each clause, `nodes` has the binder of the node, and `conditions` the condition for it.

    `elsewhere`: the variables of which a condition also reads parts that do not belong to the node.
    """

    nodes: tuple[ir.Binder, ...]
    conditions: tuple[ir.Expr, ...]
    elsewhere: frozenset[str]

    @property
    def sort(self) -> ty.Type:
        """The sort of the nodes, which is the same in all clauses."""
        return self.nodes[0].type


def local_form(analysis: Analysis, goal: Goal) -> LocalProperty | None:
    """The form of a goal as a local property, or None if it is not one.

    Step properties are usually so simple that a loop over all nodes, which the compiler unrolls, is faster.
    """
    clauses = [_local_clause(analysis, clause) for clause in goal.clauses]
    found = [clause for clause in clauses if clause is not None]
    if goal.kind not in ("invariant", "lemma") or len(found) < len(clauses):
        return None
    nodes, conditions, elsewhere = zip(*found, strict=True)
    if len({node.type for node in nodes}) > 1:
        return None
    return LocalProperty(nodes, conditions, frozenset[str]().union(*elsewhere))


def _local_clause(analysis: Analysis, clause: ir.Expr) -> tuple[ir.Binder, ir.Expr, frozenset[str]] | None:
    """The binder of the node, its condition, and the variables of which it also reads other parts, if possible none."""
    if not isinstance(clause, ir.Quantified) or clause.kind != "forall" or not analysis.expansion.is_small(clause):
        return None
    whole, reads, found = analysis.inline_calls(clause), analysis.variables_read(clause), []
    for binder in clause.binders:
        if binder.domain is None and isinstance(binder.type, ty.Sort):
            elsewhere = analysis.variables & {*_reads_outside_node(analysis, whole, binder.uid)}
            found.append((binder, condition_for_node(clause, binder), elsewhere))
    best = min(found, key=lambda each: len(each[2]), default=None)
    return None if best is None or best[2] == reads else best


def condition_for_node(clause: ir.Quantified, node: ir.Binder) -> ir.Expr:
    """The condition that a `forall` states for one value of its binder `node`."""
    rest = tuple(binder for binder in clause.binders if binder is not node)
    if rest:
        return replace(clause, binders=rest)
    if clause.where is None:
        return clause.body
    return ir.Binary("=>", clause.where, clause.body, type=ty.Bool(), span=clause.span)


def _is_bound_name(expr: ir.Expr | None, uid: int) -> bool:
    return isinstance(expr, ir.Local) and expr.uid == uid


def _reads_outside_node(analysis: Analysis, expr: ir.Expr, node: int) -> Iterator[str]:
    """The variables and constants of which an expression reads more than the part of the node."""
    match expr:
        case ir.Read(name=name):
            yield name
        case ir.At(operand=ir.Read(), key=key) if _is_bound_name(key, node):
            pass
        case ir.SentMatch(messages=ir.Read(), fields=fields) if _is_sender(analysis, expr.messages.type, fields, node):
            for field in fields:
                if field is not None:
                    yield from _reads_outside_node(analysis, field, node)
        case _:
            for child in children(expr):
                yield from _reads_outside_node(analysis, child, node)


def _is_sender(analysis: Analysis, messages: ty.Type, fields: Sequence[ir.Expr | None], node: int) -> bool:
    """Whether the node is the sender of messages with these fields."""
    assert isinstance(messages, ty.Set)
    names = analysis.field_names(messages.item)
    return SENDER in names and _is_bound_name(fields[names.index(SENDER)], node)


# --- steps ------------------------------------------------------------------------------------------


def writes_only_at_node(analysis: Analysis, path: Path, node: int) -> frozenset[str]:
    """The variables of which the path changes only the part that belongs to a node."""
    return path.writes - {
        u.variable for u in path.updates if not _changes_only_node(analysis, u.value, u.variable, node)
    }


def _changes_only_node(analysis: Analysis, value: ir.Expr, variable: str, node: int) -> bool:
    """Whether a value equals the variable, except for the part that belongs to the node."""
    match value:
        case ir.Read(name=name):
            return name == variable
        case ir.WithAt(operand=operand, key=key):
            return _is_bound_name(key, node) and _changes_only_node(analysis, operand, variable, node)
        case ir.If(then=then, otherwise=otherwise):
            return all(_changes_only_node(analysis, each, variable, node) for each in (then, otherwise))
        case ir.Binary(operator="union", left=left, right=ir.SetLiteral(items=items)):
            return _changes_only_node(analysis, left, variable, node) and all(
                isinstance(item, ir.Construct) and _is_sender(analysis, value.type, item.fields, node) for item in items
            )
        case _:
            return False
