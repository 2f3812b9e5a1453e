"""The next-state relation as a statement whose branches have the names and arguments of their actions."""

from __future__ import annotations

from typing import NamedTuple

from quorate.source import Span
from quorate.tla.direct.graph import Code, Node, all_reads
from quorate.tla.direct.lowering import Env, Lowering, further_bounds
from quorate.tla.direct.statements import Mode
from quorate.tla.errors import TooLarge
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Definition, Expr, Level, Op

_MOST_LABELS = 4095  # as in model.h


class Label(NamedTuple):
    """The last definition on the way to a branch, and the names of its parameters and of later choices."""

    name: str
    span: Span | None
    parameters: tuple[str, ...]


class Actions:
    """`labels` has the number of each label. The branches end at the first conjunction below the whole relation."""

    def __init__(self, lowering: Lowering, relation: Closure) -> None:
        self._lowering, self._graph = lowering, lowering.graph
        self.labels: dict[Label, int] = {}
        label = Label("Next", relation.expr.span, ())
        self.statement = self._branches(relation.expr, lowering.env_of(relation), label, (), is_whole=True)

    def by_label(self) -> list[Node]:
        """For each label, the statement with only its branches."""
        found = self._split(self.statement)
        return [found[number] for number in self.labels.values()]

    def _split(self, n: Node) -> dict[int, Node]:
        g = self._graph
        if n.code is Code.LABEL:
            return {n.detail: n}
        inner = [*map(self._split, n.parts)] if n.code in (Code.ANY, Code.PICK, Code.BIND, Code.ALL) else []
        found: dict[int, list[Node]] = {}
        for at, branches in enumerate(inner):
            for label, branch in branches.items():
                whole = branch if n.code is Code.ANY else g.node(n.code, *n.parts[:at], branch, *n.parts[at + 1 :])
                found.setdefault(label, []).append(whole)
        return {label: each[0] if len(each) == 1 else g.node(Code.ANY, *each) for label, each in found.items()}

    def _branches(self, e: Expr, env: Env, label: Label, arguments: tuple[Node, ...], *, is_whole: bool) -> Node:
        lowering, g = self._lowering, self._graph
        match e.op:
            case Op.CALL if _is_action(definition := lowering.operator(e, env).definition):
                given = [lowering.meaning(each, env) for each in e.args]
                inner = lowering.body_env(lowering.operator(e, env), given)
                if not definition.local:
                    pairs = zip(definition.parameters, given, strict=True)
                    shown = {name.name: each for name, each in pairs if isinstance(each, Node) and self._is_shown(each)}
                    label, arguments = Label(definition.name, definition.span, (*shown,)), (*shown.values(),)
                return self._branches(definition.body, inner, label, arguments, is_whole=is_whole and not given)
            case Op.OR:
                return g.node(
                    Code.ANY, *(self._branches(each, env, label, arguments, is_whole=False) for each in e.args)
                )
            case Op.EXISTS:
                (binder,), (name,) = e.binds, lowering.names_for(e, env, 1, all_reads(arguments))
                label, inner = label._replace(parameters=(*label.parameters, binder.name)), {**env, binder: name}
                body = self._branches(e.args[1], inner, label, (*arguments, name), is_whole=False)
                pick = g.node(Code.PICK, name, lowering.domain(binder, e.args[0], env), body)
                later = (lowering.domain(each.binds[0], each.args[0], env) for each in further_bounds(e))
                return lowering.after_sets(later, pick, Code.BIND)
            case Op.AND if len(e.args) == 1:
                return self._branches(e.args[0], env, label, arguments, is_whole=is_whole)
            case Op.AND if is_whole and (choice := next(filter(_is_choice, e.args), None)):
                parts = (
                    self._branches(each, env, label, arguments, is_whole=False)
                    if each is choice
                    else self._of(each, env)
                    for each in e.args
                )
                return lowering.statements.all_of(parts)
        if self.labels.setdefault(label, len(self.labels)) >= _MOST_LABELS:
            raise TooLarge(f"the model has more than {_MOST_LABELS:,} actions", e.span, "join some of them")
        return g.node(Code.LABEL, self._of(e, env), g.node(Code.TUPLE, *arguments), detail=self.labels[label])

    def _is_shown(self, argument: Node) -> bool:
        return self._lowering.unlisted.forms(argument) <= {Code.RANGE}

    def _of(self, e: Expr, env: Env) -> Node:
        return self._lowering.statements.statement(self._lowering.node(e, env), Mode.STEP)


def _is_action(definition: Definition) -> bool:
    is_plain = not (definition.is_recursive or definition.is_entry or definition.at or definition.is_variable)
    return is_plain and definition.span is not None


def _is_choice(e: Expr) -> bool:
    """Whether a conjunct chooses among actions."""
    while e.op is Op.CALL and isinstance(e.data, Definition) and _is_action(e.data):
        e = e.data.body
    return e.op in (Op.OR, Op.EXISTS) and e.facts.level is Level.ACTION
