"""The formulas and numbers of which the sets of a ranking are made.

They come from the types of the variables, from the property, and from the guards, assignments and messages of steps.
All use the same few names for each type, so two formulas about the same elements have the same free names.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import combinations

from quorate.infer.rankings import formulas as f
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.transit import in_transit_set, transit_variables
from quorate.language.analyses.unbounded_types import type_bounds_read
from quorate.language.ir import build
from quorate.language.traverse import binders, children, free_uids, rewrite_bottom_up, substitute, subterms, walk_parts
from quorate.source import SpecError

MAX_NAMES = 2
"""Of one formula, without those of the property."""
_MAX_FORMULAS = 3_000
_MAX_REPLIES = 3  # handlers in a row that pass a request on

_Values = Mapping[int, ir.Expr]


class Vocabulary:
    """The `atoms`, `numbers` and `queues` of a clause. The `gaps` are pairs of numbers that may approach each other."""

    def __init__(self, spec: ir.Spec, liveness: ir.Liveness, clause: ir.LeadsTo) -> None:
        self.spec, self._analysis = spec, Analysis(spec)
        self.atoms: dict[ir.Expr, None] = {}
        self.numbers: dict[ir.Expr, ty.Type] = {}
        self.gaps: dict[tuple[ir.Expr, ir.Expr], None] = {}
        self.queues: list[ir.Expr] = []
        self.named = [
            *map(build.use, clause.binders),
            *(ir.Read(c.name, type=c.type, span=c.span) for c in spec.constants if isinstance(c.type, ty.Sort)),
        ]
        """The elements that are the same in each state."""
        self.messages = {m.name: found for m in spec.messages if (found := self._messages_of_kind(m.name))}
        self._span, self._fixed = clause.span, {binder.uid for binder in clause.binders}
        self._declared = {part.uid: part for part in walk_parts((spec, clause)) if isinstance(part, ir.Binder)}
        self._shared: dict[tuple[ty.Type, ir.Expr | None, int], ir.Binder] = {}
        self._terms: dict[ir.Expr, ty.Type] = {build.use(b): b.type for b in clause.binders}
        self._formulas: set[ir.Expr] = set()
        self._requests: dict[ir.Construct, None] = {}
        for formula in (clause.goal, clause.premise, *liveness.assumed):
            if formula is not None:
                self._add_formula(formula)
        for variable in spec.variables:
            if variable.kind in ("state", "durable", "volatile", "fault", "synced", "cut", "moved"):
                self._add_value(build.read(variable), variable.type)
        for kind, messages in self.messages.items():
            self._add_members(messages, ty.Message(kind))
        self._add_steps([a for a in spec.actions if not a.interrupts and a.kind != "lose"])
        self._add_comparisons()

    # --- names

    def names_in(self, *exprs: ir.Expr) -> tuple[ir.Binder, ...]:
        """The free names, except those of the property."""
        uids = frozenset[int]().union(*map(free_uids, exprs)) - self._fixed
        return tuple(self._declared[uid] for uid in sorted(uids))

    def shared_name(self, type_: ty.Type, domain: ir.Expr | None, taken: Sequence[ir.Binder]) -> ir.Binder:
        """The first name for such elements that is not taken."""
        key = type_, domain, sum((binder.type, binder.domain) == (type_, domain) for binder in taken)
        if key not in self._shared:
            self._shared[key] = binder = ir.Binder("x", type_, domain, self._span)
            self._declared[binder.uid] = binder
        return self._shared[key]

    def _with_shared_names(self, *exprs: ir.Expr) -> tuple[ir.Expr, ...] | None:
        """The expressions with shared names; None if they have too many names, or one that no set can range over."""
        own, shared = self.names_in(*exprs), list[ir.Binder]()
        for binder in own:
            if isinstance(binder.type, ty.Sort | ty.Order | ty.Enum | ty.Bool | ty.Range):
                shared.append(self.shared_name(binder.type, None, shared))
            elif isinstance(binder.type, ty.Message) and binder.type.name in self.messages:
                shared.append(self.shared_name(binder.type, self.messages[binder.type.name], shared))
            elif binder.domain is not None and not self.names_in(binder.domain):
                shared.append(self.shared_name(binder.type, binder.domain, shared))
        if len(shared) < len(own) or len(own) > MAX_NAMES:
            return None
        values = {old.uid: build.use(new) for old, new in zip(own, shared, strict=True)}
        return tuple(self._substitute(expr, values) for expr in exprs)

    def _variants(self, *exprs: ir.Expr) -> Iterator[tuple[ir.Expr, ...]]:
        """The expressions with shared names, also with each element that has a name in place of each one."""
        if (shared := self._with_shared_names(*exprs)) is not None:
            yield shared
        names = self.names_in(*exprs)
        for binder in names if len(names) <= 2 * MAX_NAMES else ():
            for element in self._known_elements(binder.type):
                yield from self._variants(*(self._substitute(expr, {binder.uid: element}) for expr in exprs))

    def _known_elements(self, type_: ty.Type) -> list[ir.Expr]:
        members = f.enum_values(self.spec, type_, self._span) if isinstance(type_, ty.Enum) else []
        return [*(element for element in self.named if element.type == ty.erase_ranges(type_)), *members]

    def _substitute(self, expr: ir.Expr, values: _Values) -> ir.Expr:
        """The simplified expression with these values for names, and the only node of each single role."""
        only = {
            b.uid: ir.Const(0, type=b.type, span=b.span)
            for b in self.names_in(expr)
            if ty.show(b.type) in self.spec.fixed_sizes
        }

        def simplify(part: ir.Expr) -> ir.Expr:
            if isinstance(part, ir.FieldOf) and ty.show(part.type) in self.spec.fixed_sizes:
                return ir.Const(0, type=part.type, span=part.span)
            if isinstance(part, ir.FieldOf) and isinstance(part.operand, ir.Construct):
                return part.operand.fields[self._analysis.field_names(part.operand.type).index(part.field)]
            return self._analysis.simplify_root(part)

        return rewrite_bottom_up(substitute(expr, {**only, **values}), simplify)

    # --- types

    def _messages_of_kind(self, kind: str) -> ir.Expr | None:
        """The set from which handlers take the messages."""
        if (store := transit_variables(self.spec).get(kind)) is not None:
            return in_transit_set(self.spec, store, kind)
        return next((build.read(v) for v in self.spec.variables if v.kind == "sent" and v.message == kind), None)

    def _add_atom(self, atom: ir.Expr) -> None:
        for (variant,) in self._variants(atom):
            if not isinstance(variant, ir.Const):
                self.atoms[variant] = None

    def _add_value(self, value: ir.Expr, type_: ty.Type) -> None:
        """Add what can be said about a value of this type, and about its parts."""
        taken = self.names_in(value)
        if len(taken) > MAX_NAMES:
            return
        if isinstance(type_, ty.Option):
            self._add_atom(build.compare(value, "==", ir.NoneValue(type=value.type, span=value.span)))
            type_ = type_.item
            value = value if isinstance(type_, ty.Sort | ty.Order | ty.Enum) else build.unwrap(value)
        match type_:
            case ty.Bool():
                self._add_atom(value)
            case ty.Enum():
                for member in f.enum_values(self.spec, type_, self._span):
                    self._add_atom(f.compare(value, "==", member))
            case ty.Sort():
                self._add_atom(f.compare(value, "==", build.use(self.shared_name(type_, None, taken))))
            case ty.Map(key, item):
                self._add_value(
                    self._substitute(build.at(value, build.use(self.shared_name(key, None, taken))), {}), item
                )
            case ty.Set(ty.Sort() | ty.Order() | ty.Enum() | ty.Range() as item):
                self._add_atom(build.compare(build.use(self.shared_name(item, None, taken)), "in", value))
            case ty.Set(item) if not taken:
                self._add_members(value, item)
            case ty.Seq(ty.Range() as index, item):
                self.queues += (queue for (queue,) in self._variants(value))
                self._add_value(f.length(value), index)
                self._add_atom(build.compare(f.length(value), ">", f.integer(0, self._span)))
                self._add_value(f.item_at(value, f.integer(1, self._span)), item)
            case ty.Seq(index, _):
                self._add_value(f.length(value), index)
            case ty.Record() | ty.Message():
                for name, field in ty.fields(self.spec, type_):
                    part = ir.FieldOf(value, name, type=ty.erase_ranges(field), span=value.span)
                    if ty.show(field) not in self.spec.fixed_sizes:
                        self._add_value(part, field)
            case _:
                pass  # no set is proposed for other types
        if not isinstance(type_, ty.Map | ty.Bool | ty.Message):
            for (term,) in self._variants(value):
                self._terms[term] = type_
                if ty.is_ordered(type_):
                    self.numbers[term] = type_

    def _add_members(self, collection: ir.Expr, item: ty.Type) -> None:
        member = build.use(self.shared_name(item, collection, ()))
        self.atoms[build.compare(member, "in", collection)] = None
        self._add_value(member, item)

    def _add_comparisons(self) -> None:
        """Compare the values of each type, if the names of one include those of the other."""
        for (left, type_), (right, other) in combinations(self._terms.items(), 2):
            first, second = set(self.names_in(left)), set(self.names_in(right))
            if type_ == other and (first <= second or second <= first):
                self.atoms[f.compare(left, "==", right)] = None
                if ty.is_ordered(type_):
                    self.atoms |= dict.fromkeys((f.compare(left, "<", right), f.compare(right, "<", left)))
                    self.gaps |= dict.fromkeys(((left, right), (right, left)))
        for binder in [each for each in self._shared.values() if isinstance(each.type, ty.Order)]:
            for term, type_ in self.numbers.items():
                if type_ == binder.type and not self.names_in(term):
                    self.atoms[f.compare(build.use(binder), "<=", term)] = None

    # --- steps

    def _add_formula(self, formula: ir.Expr) -> None:
        """Add a formula and its parts."""
        if formula in self._formulas or len(self._formulas) > _MAX_FORMULAS:
            return
        self._formulas.add(formula)
        self._add_atom(formula.operand if isinstance(formula, ir.Not) else formula)
        match formula:
            case ir.Binary("<" | "<=" | ">" | ">=" | "==" | "!=", left, right) if ty.is_ordered(left.type):
                for low, high in self._variants(left, right):
                    self.gaps |= dict.fromkeys(((low, high), (high, low)))
            case ir.Call():
                with suppress(SpecError):  # it is too large
                    self._add_formula(self._declare_names(self._analysis.unfold_call(formula)))
            case _:
                self._add_domains(binders(formula))
        for part in children(formula):
            for condition in f.conditions_in(part):
                self._add_formula(condition)

    def _declare_names(self, expr: ir.Expr) -> ir.Expr:
        self._declared |= {binder.uid: binder for part in subterms(expr) for binder in binders(part)}
        return expr

    def _add_domains(self, bound: Iterable[ir.Binder]) -> None:
        for binder in bound:
            if binder.domain is not None and isinstance(binder.type, ty.Sort | ty.Order):
                self._add_atom(build.compare(build.use(binder), "in", binder.domain))

    def _add_steps(self, actions: Sequence[ir.ActionDecl]) -> None:
        """Add the formulas of all steps. Those of handlers are also added for each request and its replies."""
        handlers = [action for action in actions if action.is_handler]
        for action in handlers:
            self._add_handler(action, build.use(action.parameters[-1]))
        self._requests.clear()
        for action in actions:
            if not action.is_handler:
                self._add_domains(action.parameters)
                self._add_body(action.body, {}, ())
        for _ in range(_MAX_REPLIES):
            requests, self._requests = self._requests, {}
            for request in requests:
                for action in handlers:
                    if ty.Message(action.message or "") == request.type:
                        self._add_handler(action, request)

    def _add_handler(self, action: ir.ActionDecl, message: ir.Expr) -> None:
        node, parameter = action.parameters[0], action.parameters[-1]
        values = {parameter.uid: message}
        if action.role is not None and "to" in self._analysis.field_names(message.type):
            values[node.uid] = ir.FieldOf(message, "to", type=node.type, span=node.span)
        self._add_body(action.body, values, ())

    def _add_body(self, body: Sequence[ir.Statement], values: _Values, guards: tuple[ir.Expr, ...]) -> None:
        """Add the conditions of the statements, alone and together with the `guards` before them."""

        def add_guard(condition: ir.Expr) -> tuple[ir.Expr, ...]:
            self._add_formula(guard := self._substitute(condition, values))
            self._add_atom(build.all_of([*guards, guard]))
            return (*guards, guard)

        for statement in body:
            match statement:
                case ir.Require(condition) if not type_bounds_read(condition):
                    guards = add_guard(condition)
                case ir.Let(binder, value):
                    values = {**values, binder.uid: self._substitute(value, values)}
                case ir.Assign(variable, value):
                    self._add_assignment(variable, self._substitute(value, values))
                case ir.Choice(branches, otherwise):
                    before = guards
                    for condition, inner in branches:
                        self._add_body(inner, values, add_guard(condition))
                        guards = add_guard(build.negate(condition))
                    self._add_body(otherwise, values, guards)
                    guards = before
                case ir.Invoke(name, arguments):
                    callee = next(each for each in self.spec.procedures if each.name == name)
                    pairs = zip(callee.parameters, arguments, strict=True)
                    self._add_body(callee.body, {b.uid: self._substitute(x, values) for b, x in pairs}, guards)
                case _:
                    pass

    def _add_assignment(self, variable: str, value: ir.Expr) -> None:
        """Add that the messages of an assignment are sent, or that its place has the value already."""
        self._declare_names(value)
        for part in subterms(value):
            if isinstance(part, ir.Construct) and isinstance(part.type, ty.Message):
                self._add_message(part)
        place: ir.Expr = ir.Read(variable, type=value.type, span=value.span)
        while isinstance(value, ir.WithAt) and isinstance(place.type, ty.Map):
            place, value = build.at(place, value.key), value.value
        if isinstance(value.type, ty.Sort | ty.Order | ty.Enum | ty.Int | ty.Option | ty.Record):
            self._add_atom(build.compare(place, "==", value))

    def _add_message(self, message: ir.Construct) -> None:
        """Add that the message is sent: with all fields, without one of them, and with only its sender or receiver."""
        if (messages := self.messages.get(kind := ty.show(message.type))) is None:
            return
        self._requests[message] = None
        count = len(next(decl.fields for decl in self.spec.messages if decl.name == kind))
        places = range(len(message.fields))
        for hidden in ((), *((place,) for place in places), places[:count], places[count:], places):
            fields = tuple(
                None if place in hidden or ty.show(field.type) in self.spec.fixed_sizes else field
                for place, field in enumerate(message.fields)
            )
            self._add_atom(ir.SentMatch(messages, fields, type=ty.Bool(), span=message.span))
