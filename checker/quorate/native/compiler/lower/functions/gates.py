"""Gates in the steps of a model for walks: the kernel skips choices before their states are computed (see model.h)."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.passes.limits import ACTION_KINDS_BY_LIMIT
from quorate.language.traverse import subterms
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.values import THE_WORKER, LoweredValue
from quorate.native.compiler.nodes import Nodes
from quorate.support.frozen import frozen


def is_disruptive(action: ir.ActionDecl) -> bool:
    """Whether each step of the action is a timeout, a crash or a partition."""
    return any(action.kind in kinds for kinds in ACTION_KINDS_BY_LIMIT.values())


def mix_choice(key: c.Term, choice: LoweredValue) -> c.Term:
    """The hash of the earlier choices in `key`, and one more."""
    code = c.operation("hash_row", choice.term, sh.bits(choice.shape)) if choice.is_wide else choice.code
    return c.operation("mix", key, code)


@frozen
class Gates:
    """The gates of an action. `counters` are the variables that count faults.

    `key` and `party` stand for the choices so far, and `last` has the nodes of the last one. Unless `active` is true,
    all steps pass.
    """

    nodes: Nodes
    action: ir.ActionDecl
    counters: frozenset[str]
    active: c.Term
    key: c.Term = c.ZERO
    party: c.Term = c.ZERO
    last: tuple[c.Term, ...] = ()

    def with_choice(self, choice: LoweredValue) -> Gates:
        """The gates within the loop of another choice."""
        party, nodes = self.party, tuple(self._involved_nodes(choice))
        for node in nodes:
            party = party * (self.nodes.count + 1) + node + 1
        return replace(self, key=mix_choice(self.key, choice), party=party, last=nodes)

    def admission_tests(self) -> c.Body:
        """Statements that skip the last choice if it involves a node that does not take part."""
        tests = tuple(c.leave_unless(c.operation("admits", THE_WORKER, node)) for node in self.last)
        return (c.IfStatement(self.active, tests),)

    def postponable_guard(self, items: Sequence[cp.Item], analysis: Analysis) -> cp.Guard | None:
        """The last item of a path, if it can wait for the offer. Lies are many, and few of them were sent before."""
        match self.action.kind, items:
            case "lie", [*_, cp.Guard(condition) as last] if analysis.is_total(condition):
                return last
            case _:
                return None

    def offer_statements(self, path: cp.Path, tests: Sequence[c.Statement]) -> c.Body:
        """Statements that name the step along a path, and skip it unless the kernel wants it and the tests pass."""
        offered = c.CallStatement(c.operation("offer", THE_WORKER, self.key, self.party, int(self._is_costly(path))))
        return (
            c.IfStatement(self.active, (offered, c.leave_unless(c.operation("accepts", THE_WORKER)))),
            *tests,
            c.IfStatement(self.active, (c.CallStatement(c.operation("begin_step", THE_WORKER)),)),
        )

    def _is_costly(self, path: cp.Path) -> bool:
        """Whether the step is a fault, or uses up an element of an order without being asked by a message."""
        if is_disruptive(self.action) or self.counters & path.writes:
            return True
        values = (part.value for part in (*path.items, *path.updates) if isinstance(part, cp.Define | cp.Update))
        terms = (term for value in values for term in subterms(value))
        return self.action.kind != "on" and any(isinstance(term, ir.Next | ir.Append) for term in terms)

    def _involved_nodes(self, value: LoweredValue) -> Iterator[c.Term]:
        """The number of a node, or those of the sender and the receiver of a message."""
        match value.shape:
            case sh.FiniteShape(type_) if type_ in self.nodes.of:
                yield value.code + self.nodes.of[type_].start
            case sh.Tuple(ty.Message(), fields):
                for name in (name for name, _ in fields if name in ("from", "to")):
                    yield from self._involved_nodes(value.field(name))
            case _:
                pass
