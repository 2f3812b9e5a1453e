"""The state of a thread: its position, and one field for each local that a later step reads.

A field is blank wherever no later step reads it, so states do not differ in dead values.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import NoReturn

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import default_value, has_default
from quorate.language.analyses.ranges import has_value_formula
from quorate.language.elaborate.context import Symbols
from quorate.language.elaborate.formulas.binders import binder_use
from quorate.language.elaborate.formulas.coercions import read_type
from quorate.language.elaborate.processes.bodies import GraphBuilder, is_fixed
from quorate.language.elaborate.processes.cells import cell_assignment, cell_declaration, cell_value
from quorate.language.elaborate.processes.graph import Block, Fork, Place, repeats_at_once, successors, walk_graph
from quorate.language.elaborate.processes.heads import PauseKey, ProcessHead, unused_name
from quorate.language.elaborate.processes.stored_types import StoredTypes, is_storable
from quorate.language.ir import build
from quorate.language.traverse import Body, expressions, free_uids, statements, substitute
from quorate.source import Span

_LOCAL: tuple[ir.FieldKind, PauseKey] = "local", ()


class Storage:
    """The fields of one process. Their expressions are about the thread that its parameters select."""

    def __init__(
        self, symbols: Symbols, head: ProcessHead, idle: Place, builder: GraphBuilder, types: StoredTypes
    ) -> None:
        self._symbols, self._head = symbols, head
        self._keys = tuple(binder_use(binder, binder.span) for binder in head.parameters)
        nodes = [*walk_graph(idle)]
        self.places = sorted((node for node in nodes if isinstance(node, Place)), key=self.position_of)
        live = _find_live_names(nodes, frozenset(binder.uid for binder in head.parameters))
        self._live = {place: sorted(live[place]) for place in self.places}
        self._binders: dict[int, ir.Binder] = {}
        self._fields: dict[int, ir.ThreadField] = {}
        self.variables: dict[str, ir.VariableDecl] = {}
        self._enter_fields([node for node in nodes if isinstance(node, Block)], builder, types)
        is_needed = any(f"{head.role}.timeout" not in names for names in symbols.excluded_steps)
        self._repeating = [place for place in self.places if is_needed and repeats_at_once(place)]
        name = unused_name("attempt", {*head.variables, *(field.name for field in self._fields.values())})
        self._attempt = self._declare(name, "attempt", t.Bool(), head.item.name.span) if self._repeating else None

    @property
    def fields(self) -> tuple[ir.ThreadField, ...]:
        return (*dict.fromkeys(self._fields.values()), *filter(None, [self._attempt]))

    def _enter_fields(self, blocks: Sequence[Block], builder: GraphBuilder, types: StoredTypes) -> None:
        """Give each live name a field. The copies of a local in the uses of one procedure share theirs."""
        known: dict[int, t.Type | None] = {binder.uid: binder.type for binder in self._head.parameters}
        for line in (x for block in blocks for x in block.statements if isinstance(x, ir.Let | ir.Pick)):
            if (binder := line.binder).uid not in known:
                is_declared = binder.uid in builder.declared and is_storable(binder.type)
                has_one_value = binder.uid not in builder.declared or not _is_result(binder.uid, blocks)
                inferred = types.of_statement(line, known) if has_one_value and not is_declared else None
                known[binder.uid], self._binders[binder.uid] = binder.type if is_declared else inferred, binder
        taken, shared = set(self._head.variables), dict[object, ir.ThreadField]()
        for place in self.places:
            for uid in (uid for uid in self._live[place] if uid not in self._fields):
                binder, (kind, key) = self._binders[uid], builder.parts.get(uid, _LOCAL)
                if (type_ := known[uid]) is None:
                    self._fail_not_storable(binder, place)
                if (same := (binder.span, binder.name, key, type_)) not in shared:
                    name = "node" if binder.name == "self" else binder.name
                    name = unused_name(f"{self._head.pauses[key].name}.{name}" if key else name, taken)
                    shared[same] = self._declare(name, kind, type_, binder.span)
                self._fields[uid] = shared[same]

    def _declare(self, name: str, kind: ir.FieldKind, type_: t.Type, span: Span) -> ir.ThreadField:
        is_wrapped = not has_default(type_, self._symbols.orders.values())
        stored, variable = t.Option(type_) if is_wrapped else type_, f"{self._head.qualified}.{name}"
        blank = default_value(stored, span)
        self.variables[variable] = cell_declaration(variable, self._head.parameters, stored, blank, span)
        return ir.ThreadField(name, variable, kind, type_, is_wrapped, span)

    def _fail_not_storable(self, binder: ir.Binder, place: Place) -> NoReturn:
        note = ("it is needed after this pause", place.key[-1])
        if any(isinstance(part, t.Message) for part in t.types_in(binder.type)):
            message, hint = "a thread cannot keep a message", "name the fields that you need with `let`"
        else:
            message = "the range of this value is unknown, so the thread cannot keep it"
            hint = "assign it to a variable of the thread, such as `volatile total: 0..9 = 0`, or declare a range"
        self._symbols.report.error("Q0476", message, binder.span, hint, note)

    # --- positions ----------------------------------------------------------------------------------

    def position_of(self, place: Place) -> int:
        return ir.IDLE if place.kind == "idle" else self._head.pauses[place.key].position + (place.kind == "done")

    def _position_value(self, position: int, span: Span) -> ir.Expr:
        return ir.Const(position, type=self._head.position_type, span=span)

    def is_at(self, place: Place, span: Span) -> list[ir.Expr]:
        """The conditions that the thread is at a place, and that its live fields have values.

        The first implies the others in each reachable state. With them, a proof of safety needs no lemma for this.
        """
        position = cell_value(self._head.position, self._keys, span)
        test = ir.Binary("==", position, self._position_value(self.position_of(place), span), type=t.Bool(), span=span)
        wrapped = (field for field in self.live_fields(place) if field.is_wrapped)
        return [test, *(has_value_formula(self._stored_value(field, span)) for field in wrapped)]

    def move_to(self, position: int, span: Span) -> ir.Statement:
        return cell_assignment(self._head.position, self._keys, self._position_value(position, span), span)

    # --- fields -------------------------------------------------------------------------------------

    def live_fields(self, place: Place) -> list[ir.ThreadField]:
        return [self._fields[uid] for uid in self._live[place]]

    def _stored_value(self, field: ir.ThreadField, span: Span) -> ir.Expr:
        return cell_value(self.variables[field.variable], self._keys, span)

    def _value(self, uid: int, span: Span) -> ir.Expr:
        field = self._fields[uid]
        stored = self._stored_value(field, span)
        return ir.Unwrap(stored, type=read_type(field.type), span=span) if field.is_wrapped else stored

    def attempt_at(self, place: Place, span: Span) -> ir.Expr | None:
        """The Boolean that tells consecutive requests of a call apart, if a liveness property needs it."""
        return self._stored_value(self._attempt, span) if self._attempt and place in self._repeating else None

    def with_stored_values(self, expr: ir.Expr, place: Place) -> ir.Expr:
        """An expression that reads the fields in place of the locals."""
        return substitute(expr, {uid: self._value(uid, expr.span) for uid in self._live[place]})

    def load_statements(self, place: Place, body: Body, span: Span) -> Body:
        """The statements that bind the locals that a step from this place uses."""
        used = frozenset[int]().union(*(free_uids(expr) for line in statements(body) for expr in expressions(line)))
        binders = (self._binders[uid] for uid in self._live[place] if uid in used)
        plain = (replace(binder, domain=None, type=read_type(binder.type), origin=None) for binder in binders)
        return tuple(ir.Let(binder, self._value(binder.uid, span), span) for binder in plain)

    def store_statements(self, source: Place, target: Place, bound: frozenset[int], span: Span) -> Body:
        """The statements that end a path between two places, on which these names were bound."""
        found: list[ir.Statement] = []
        for uid in (uid for uid in self._live[target] if uid in bound):
            field, binder = self._fields[uid], self._binders[uid]
            value = binder_use(binder, binder.span)
            if field.is_wrapped:
                value = ir.Lift(value, type=t.Option(value.type), span=binder.span)
            found.append(cell_assignment(self.variables[field.variable], self._keys, value, binder.span))
        kept = self.live_fields(target)
        for field in (field for field in self.live_fields(source) if field not in kept):
            blank = default_value(t.Option(field.type) if field.is_wrapped else field.type, span)
            found.append(cell_assignment(self.variables[field.variable], self._keys, blank, span))
        if self._attempt is not None and (attempt := self.attempt_at(source, span)) is not None:
            value = build.not_(attempt) if target is source else build.boolean(False, span)
            found.append(cell_assignment(self.variables[self._attempt.variable], self._keys, value, span))
        # A timeout that repeats its call may have left the position, so that a crash at a `sync` finds no request.
        stays = target is source and source.kind != "call"
        return tuple(found) if stays else (*found, self.move_to(self.position_of(target), span))


def _is_result(uid: int, blocks: Sequence[Block]) -> bool:
    """Whether several statements bind a name, as each `return` does."""
    return sum(isinstance(x, ir.Let) and x.binder.uid == uid for block in blocks for x in block.statements) > 1


def _find_live_names(nodes: Sequence[Block | Place], given: frozenset[int]) -> Mapping[Block | Place, frozenset[int]]:
    """The uids that are read from each node on. Removes each `let` that only copies a value which nothing reads."""
    live = dict.fromkeys(nodes, frozenset[int]())

    def after(node: Block | Place) -> frozenset[int]:
        return _uids_in(_own_expressions(node)).union(*(live[each] for each in successors(node)))

    is_stable = False
    while not is_stable:
        is_stable = True
        for node in reversed(nodes):
            now = (_needed(node.statements, after(node))[1] if isinstance(node, Block) else after(node)) - given
            is_stable &= now == live[node]
            live[node] = now
    for node in nodes:
        if isinstance(node, Block):
            node.statements = _needed(node.statements, after(node))[0]
    return live


def _own_expressions(node: Block | Place) -> Iterable[ir.Expr]:
    if isinstance(node, Block):
        return [test for test, _ in node.exit.branches] if isinstance(node.exit, Fork) else ()
    return node.request.values if node.request is not None and node.kind == "call" else filter(None, [node.until])


def _uids_in(parts: Iterable[ir.Expr]) -> frozenset[int]:
    return frozenset[int]().union(*map(free_uids, parts))


def _needed(body: Sequence[ir.Statement], live: frozenset[int]) -> tuple[list[ir.Statement], frozenset[int]]:
    """The statements without dead copies, and the uids that are live before them."""
    kept: list[ir.Statement] = []
    for line in reversed(body):
        if isinstance(line, ir.Let):
            if line.binder.uid not in live and is_fixed(line.value) and line.binder.origin is None:
                continue
            live = (live - {line.binder.uid}) | free_uids(line.value)
        else:
            inner = [*statements([line])]
            bound = {each.binder.uid for each in inner if isinstance(each, ir.Let | ir.Pick)}
            live = (live | _uids_in(expr for each in inner for expr in expressions(each))) - bound
        kept.append(line)
    return kept[::-1], live
