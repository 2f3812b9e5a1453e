"""The next-state relation as a statement whose branches have the names and arguments of their actions."""

from typing import NamedTuple

from quorate.source import Span
from quorate.tla.direct.model.graph import NAMES, Code, Node, all_reads
from quorate.tla.direct.model.lowering import Env, Lowering, inner_quantifiers
from quorate.tla.direct.model.statements import Mode
from quorate.tla.errors import TooLarge
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Definition, Expr, Level, Op

_MAX_LABELS = 4095  # as in model.h


class Label(NamedTuple):
    """The last definition on the way to a branch, and the names of its parameters and of later choices."""

    name: str
    span: Span | None
    parameters: tuple[str, ...]


class Actions:
    """Builds the `statement` for the next-state relation, with a label on each branch.

    `labels` has the number of each label. The branches end at the first conjunction below the whole relation.
    `definitions` has the definition of each label, by its span.
    """

    def __init__(self, lowering: Lowering, relation: Closure) -> None:
        self._lowering, self._graph = lowering, lowering.graph
        self.labels: dict[Label, int] = {}
        self.definitions: dict[Span | None, Definition] = {}
        label = Label("Next", relation.expr.span, ())
        self.statement = self._label_branches(relation.expr, lowering.env_of(relation), label, (), is_whole=True)

    def statements_by_label(self) -> list[Node]:
        """Return, for each label, the statement with only its branches."""
        statements = self._split_by_label(self.statement)
        return [statements[number] for number in self.labels.values()]

    def pick_arguments_once(self, n: Node) -> Node:
        """Return a statement for a simulation. As in TLC, each element of a constant set has an action of its own."""
        g = self._graph
        if n.code is Code.ANY:
            return g.node(n.code, *map(self.pick_arguments_once, n.parts))
        if n.code in (Code.PICK, Code.BIND) and not n.parts[1].reads & ~NAMES:
            code = Code.PICK_ONE if n.code is Code.PICK else n.code
            return g.node(code, *n.parts[:2], self.pick_arguments_once(n.parts[2]))
        return n

    def _split_by_label(self, n: Node) -> dict[int, Node]:
        g = self._graph
        if n.code is Code.LABEL:
            return {n.detail: n}
        inner = [*map(self._split_by_label, n.parts)] if n.code in (Code.ANY, Code.PICK, Code.BIND, Code.ALL) else []
        by_label: dict[int, list[Node]] = {}
        for at, branches in enumerate(inner):
            for label, branch in branches.items():
                whole = branch if n.code is Code.ANY else g.node(n.code, *n.parts[:at], branch, *n.parts[at + 1 :])
                by_label.setdefault(label, []).append(whole)
        return {
            label: alternatives[0] if len(alternatives) == 1 else g.node(Code.ANY, *alternatives)
            for label, alternatives in by_label.items()
        }

    def _label_branches(self, e: Expr, env: Env, label: Label, arguments: tuple[Node, ...], *, is_whole: bool) -> Node:
        """Return the statement for an action, with a `LABEL` around each branch. Raises a Refusal."""
        lowering, g = self._lowering, self._graph
        match e.op:
            case Op.CALL if _is_action(definition := lowering.resolve_operator(e, env).definition):
                given = [lowering.lower_argument(each, env) for each in e.args]
                inner = lowering.body_env(lowering.resolve_operator(e, env), given)
                if not definition.local:
                    pairs = zip(definition.parameters, given, strict=True)
                    shown = {
                        name.name: each
                        for name, each in pairs
                        if isinstance(each, Node) and self._is_shown_argument(each)
                    }
                    label, arguments = Label(definition.name, definition.span, (*shown,)), (*shown.values(),)
                    self.definitions[label.span] = definition
                return self._label_branches(definition.body, inner, label, arguments, is_whole=is_whole and not given)
            case Op.OR:
                return g.node(
                    Code.ANY, *(self._label_branches(each, env, label, arguments, is_whole=False) for each in e.args)
                )
            case Op.EXISTS:
                (binder,), (name,) = e.binds, lowering.fresh_names_for(e, env, 1, all_reads(arguments))
                label, inner = label._replace(parameters=(*label.parameters, binder.name)), {**env, binder: name}
                body = self._label_branches(e.args[1], inner, label, (*arguments, name), is_whole=False)
                pick = g.node(Code.PICK, name, lowering.lower_domain(binder, e.args[0], env), body)
                later = (lowering.lower_domain(each.binds[0], each.args[0], env) for each in inner_quantifiers(e))
                return lowering.evaluate_sets_first(later, pick, Code.BIND)
            case Op.AND if len(e.args) == 1:
                return self._label_branches(e.args[0], env, label, arguments, is_whole=is_whole)
            case Op.AND if is_whole and (choice := next(filter(_is_choice, e.args), None)):
                parts = (
                    self._label_branches(each, env, label, arguments, is_whole=False)
                    if each is choice
                    else self._step_statement(each, env)
                    for each in e.args
                )
                return lowering.statements.sequence(parts)
        if self.labels.setdefault(label, len(self.labels)) >= _MAX_LABELS:
            hint = "join some of them: `Step == TRUE /\\ (A \\/ B \\/ C)` is one action"
            raise TooLarge(f"the model has more than {_MAX_LABELS:,} actions", e.span, hint)
        return g.node(
            Code.LABEL, self._step_statement(e, env), g.node(Code.TUPLE, *arguments), detail=self.labels[label]
        )

    def _is_shown_argument(self, argument: Node) -> bool:
        return self._lowering.lazy_sets.lazy_forms(argument) <= {Code.RANGE}

    def _step_statement(self, e: Expr, env: Env) -> Node:
        return self._lowering.statements.to_statement(self._lowering.lower(e, env), Mode.STEP)


def _is_action(definition: Definition) -> bool:
    is_plain = not (definition.is_recursive or definition.is_entry or definition.at or definition.is_variable)
    return is_plain and definition.span is not None


def _is_choice(e: Expr) -> bool:
    """Whether a conjunct chooses among actions."""
    while e.op is Op.CALL and isinstance(e.data, Definition) and _is_action(e.data):
        e = e.data.body
    return e.op in (Op.OR, Op.EXISTS) and e.facts.level is Level.ACTION
