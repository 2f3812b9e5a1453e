"""Decoding of finite structures that a solver finds: an instance, and states with the interpreter's values.

Symbols without a value in the structure do not matter; they are false, or the first element.
"""

import itertools
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import field, replace
from operator import itemgetter

from quorate.interpret.domains import Domains, Value, shown_size, too_many_diagnostic
from quorate.interpret.instance import Instance, Valuation
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.language import types as ty
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import choice_candidates, graph_of, is_representative
from quorate.prove.logic.evaluate import SymbolicEvaluator
from quorate.prove.logic.queues import ONE, BagV, QueueV, copies_in_lane
from quorate.prove.logic.state_facts import FactWriter
from quorate.prove.logic.symbols import BuiltIn, Element, Membership, Sort, instance_sorts
from quorate.prove.logic.terms import Choice, Name, Paths, Term
from quorate.prove.logic.values import MapV, OptionV, RecordV, SeqV, SetV, SymbolicValue, as_term, has_range, ite_value
from quorate.prove.solver.finite_scope import FiniteModel
from quorate.prove.solver.grounding import Grounder, has_wide_variables
from quorate.prove.solver.slots import Slot, SlotGrounder, bag_relation_of
from quorate.source import SpecError
from quorate.support.frozen import frozen

_MAX_KEYS = 1000  # of a map with compound keys; decoding is outside of the work limit


class FiniteStructure:
    """Evaluates terms in a model over the symbols of a grounder."""

    def __init__(self, model: FiniteModel, grounder: Grounder) -> None:
        self.scope = model.scope
        self.true_literals = model.literals
        self.grounder = grounder
        self.messages: dict[Name, Counter[tuple[int, ...]]] = {}
        """The members of the sets that have slots."""
        self.slots: dict[tuple[Name, int], tuple[Name, Slot]] = {}
        """The relation and the slot that a symbol belongs to, by the symbol and its first argument."""
        for name, slots in grounder.slots.items() if isinstance(grounder, SlotGrounder) else ():
            if slots:
                used = (slot for slot in slots if self.value(slot.used, {}))
                self.messages[name] = Counter(tuple(self.value(x, {}) for x in slot.fields) for slot in used)
                self.slots |= {(x.name, i): (name, s) for i, s in enumerate(slots) for x in (s.used, *s.fields)}

    def format_fact(self, words: FactWriter, name: Name, values: tuple[int, ...], sort: Sort, value: int) -> str:
        """The text for a value of a symbol. For a part of a slot, it is the member in that slot, if there is one."""
        if not values or (name, values[0]) not in self.slots:
            return words.format_fact(name, self.grounder.sorts.get(name, ()), values, sort, value)
        relation, slot = self.slots[name, values[0]]
        sorts, row = [x.sort for x in slot.fields], [self.value(x, {}) for x in slot.fields]
        return words.format_fact(relation, sorts, row, t.BOOL, True) if self.value(slot.used, {}) else ""

    def value(self, x: Term, env: Mapping[Name, int]) -> int:
        """The element that a scalar denotes, or 0 or 1 for a formula. `env` has the elements of bound variables."""
        match x.op:
            case "var":
                return env[x.name]
            case "int":
                return x.number
            case "app" if isinstance(x.name, Choice):
                return self.choice_value(x, x.name, env)
            case "app" if isinstance(x.name, Paths):
                return int(self.has_path(x, env))
            case "app":
                return self.application_value(x, tuple(self.value(a, env) for a in x.args))
            case "ite":
                return self.value(x.args[1 if self.value(x.args[0], env) else 2], env)
            case "add" | "sub" | "mul" | "div" | "mod":
                a, b = (self.value(y, env) for y in x.args)
                return t.compute_arithmetic(x.op, a, b)
            case "count" | "sum":
                return sum(self.value(x.args[0], inner) for inner in self.assignments(x.bound, env))
            case _:
                return int(self.truth(x, env))

    def truth(self, f: Term, env: Mapping[Name, int]) -> bool:
        match f.op:
            case "true" | "false":
                return f.op == "true"
            case "not":
                return not self.value(f.args[0], env)
            case "and":
                return all(self.value(a, env) for a in f.args)
            case "or":
                return any(self.value(a, env) for a in f.args)
            case "iff" | "eq":
                return self.value(f.args[0], env) == self.value(f.args[1], env)
            case "le":
                return self.value(f.args[0], env) <= self.value(f.args[1], env)
            case "forall":
                return all(
                    self.value(f.args[0], inner) for inner in self.candidate_assignments(f.bound, f.args[0], False, env)
                )
            case "exists":
                return any(
                    self.value(f.args[0], inner) for inner in self.candidate_assignments(f.bound, f.args[0], True, env)
                )
            case _:
                return bool(self.value(f, env))

    def assignments(self, variables: Sequence[Term], env: Mapping[Name, int]) -> Iterator[dict[Name, int]]:
        names = [v.name for v in variables]
        elements = [self.scope.elements(v.sort) for v in variables]
        return ({**env, **dict(zip(names, values, strict=True))} for values in itertools.product(*elements))

    def candidate_assignments(
        self, variables: Sequence[Term], f: Term, truth: bool, env: Mapping[Name, int]
    ) -> Iterator[dict[Name, int]]:
        """Choices that include all with which the formula has this truth value. They may repeat."""
        # Another thread may be using the grounder of the model.
        for case in (
            SlotGrounder(self.grounder.scope).covering_cases(variables, f, truth)
            if has_wide_variables(variables)
            else [{}]
        ):
            known = {name: self.value(x, env) for name, x in case.items()}
            yield from self.assignments([v for v in variables if v.name not in case], {**env, **known})

    def choice_value(self, x: Term, choice: Choice, env: Mapping[Name, int]) -> int:
        """The value of a choice, as the grounder defines it. A representative outside of the scope is -1."""
        variables, is_candidate = choice_candidates(x)
        first = next((inner for inner in self.assignments(variables, env) if self.value(is_candidate, inner)), None)
        if choice.variable is None:
            return int(first is not None)
        if first is None:
            return -1 if is_representative(x) else self.scope.elements(x.sort)[0]
        return first[variables[choice.variable].name]

    def has_path(self, x: Term, env: Mapping[Name, int]) -> bool:
        edges, (start, end) = graph_of(x).edges, (self.value(a, env) for a in x.args[-2:])
        (source, target), found = edges.variables, [start]
        for here in found:
            choices = self.assignments((target,), {**env, source.name: here})
            found += [c[target.name] for c in choices if c[target.name] not in found and self.value(edges.member, c)]
        return end in found

    def application_value(self, x: Term, values: tuple[int, ...]) -> int:
        if isinstance(x.name, BuiltIn | Element):
            return self.scope.built_in_value(x.name, values)
        return self.symbol_value(x.name, values, x.sort)

    def symbol_value(self, name: Name, values: tuple[int, ...], sort: Sort) -> int:
        if name in self.messages:
            return int(values in self.messages[name])
        if (bag := bag_relation_of(name)) in self.messages:
            return self.messages[bag][values]
        if isinstance(sort, ty.Bool):
            return int(self.grounder.truths.get((name, values), 0) in self.true_literals)
        cases = self.grounder.scalars.get((name, values, sort), {})
        first = self.scope.elements(sort)[0]
        return next((value for value, literal in cases.items() if literal == 1 or self.is_literal_true(literal)), first)

    def is_literal_true(self, literal: int) -> bool:
        return literal in self.true_literals if literal > 0 else -literal not in self.true_literals


@frozen
class Decoder:
    """Converts values over terms to values of the interpreter, for one structure."""

    spec: ir.Spec
    evaluator: SymbolicEvaluator
    structure: FiniteStructure
    _elements: dict[ty.Type, dict[Value, int]] = field(default_factory=dict, repr=False, compare=False)

    def decode_instance(self) -> Instance:
        """An instance with one valuation that has the sizes, quorums and constants of the structure."""
        sizes = {sort.name: self.structure.scope.sizes[sort] for sort in instance_sorts(self.spec)}
        domains = Domains(self.spec, sizes, self.decode_quorum_families(), self.range_bounds)
        constants = {
            c.name: self.decode(domains, c.type, self.evaluator.constants[c.name]) for c in self.spec.constants
        }
        decl = ir.InstanceDecl("counterexample", self.spec.span, tuple(sizes.items()), (), (), (), ())
        return Instance(self.spec, decl, (Valuation(constants, domains),), frozenset(constants))

    def decode_quorum_families(self) -> dict[str, tuple[frozenset[int], ...]]:
        found = {}
        for q in self.spec.quorums:
            assert isinstance(q.of, ty.Sort | ty.Order)
            elements = self.structure.scope.elements(q.of)
            family = ty.Quorum(q.name)
            found[q.name] = tuple(
                frozenset(a for a in elements if self.structure.symbol_value(Membership(family), (a, member), t.BOOL))
                for member in self.structure.scope.elements(family)
            )
        return found

    def range_bounds(self, range_: ty.Range) -> tuple[int, int]:
        low, high = self.evaluator.signature.bound(range_.low), self.evaluator.signature.bound(range_.high)
        return self.structure.value(low, {}), self.structure.value(high, {})

    def decode_state(self, instance: Instance, values: Mapping[str, SymbolicValue]) -> State:
        """The state in which the variables have the given values."""
        domains = instance.valuations[0].domains
        return (*(self.decode(domains, v.type, values[v.name]) for v in self.spec.variables), 0)

    def decode(
        self, domains: Domains, type_: ty.Type, value: SymbolicValue, env: Mapping[Name, int] | None = None
    ) -> Value:
        env = env or {}
        match type_, value:
            case ty.Bool(), Term():
                return bool(self.structure.value(value, env))
            case _, Term():
                return self.structure.value(value, env)
            case ((ty.Record() | ty.Message()), RecordV(fields)):
                layout = self.evaluator.signature.fields(type_)
                return tuple(self.decode(domains, ft, fields[f], env) for f, ft in layout)
            case ty.Option(item), OptionV(some, inside):
                return self.decode(domains, item, inside, env) if self.structure.value(some, env) else None
            case ty.Map(key, item), MapV(at):
                if domains.size(key) > _MAX_KEYS and not ty.is_flat(key, self.spec):
                    what = f"`{ty.show(type_)}` has {shown_size(domains.size(key))} keys"
                    raise SpecError([too_many_diagnostic(what, self.spec.span, _MAX_KEYS)])
                entries = []
                for k in domains.values(key, self.spec.span):
                    term, inner = self.encode(domains, key, k, dict(env))
                    entries.append(self.decode(domains, item, at(term), inner))
                if has_range(key, self.evaluator.signature) and (outside := domains.range_checker(item)):
                    valid = [x for x in entries if not outside(x)]  # no fact covers the keys that the scope lacks
                    return tuple(valid[0] if valid and outside(x) else x for x in entries)
                return tuple(entries)
            case ty.Set(item), SetV(contains):
                return frozenset(member for member, _, _ in self.decode_members(domains, item, contains, env))
            case ty.Seq(index, item), SeqV(length, at):
                count = min(self.structure.value(length, env), domains.max_length(type_))
                found = []
                for p in range(1, count + 1):
                    position = self.evaluator.signature.fresh_variable(self.evaluator.signature.sort(index))
                    found.append(self.decode(domains, item, at(position), {**env, position.name: p}))
                return tuple(found)
            case ty.Bag(item), BagV(contains, times):
                counts = {
                    m: self.structure.value(times(x, ONE), at)
                    for m, x, at in self.decode_members(domains, item, contains, env)
                }
                return tuple(
                    (message, counts[message]) for message in sorted(counts, key=domains.optional_sort_key(item))
                )
            case ty.Queue(), QueueV():
                return tuple(
                    entry for _, entry in sorted(self.decode_queue_entries(domains, value, env), key=itemgetter(0))
                )
            case _:
                raise TypeError(f"not a value of {ty.show(type_)}: {value}")

    def decode_queue_entries(
        self, domains: Domains, queue: QueueV[SymbolicValue], env: Mapping[Name, int]
    ) -> Iterator[tuple[Value, Value]]:
        """The entries of a queue, lane by lane, each after a key for their order."""
        for kind in queue.lanes:
            for copy in copies_in_lane(self.evaluator.signature, queue, kind):
                for at in self.structure.assignments(copy.variables, env):
                    if self.structure.value(copy.present, at):
                        key = not copy.variables, -self.structure.value(copy.age, at), kind
                        yield key, (kind, self.decode(domains, ty.Message(kind), copy.message, at))

    def decode_members(
        self, domains: Domains, item: ty.Type, contains: Callable[[SymbolicValue], Term], env: Mapping[Name, int]
    ) -> Iterator[tuple[Value, SymbolicValue, Mapping[Name, int]]]:
        """Each member, with its pattern and the elements of the variables in that."""
        for shape in self.evaluator.signature.patterns(item):
            member = t.and_(shape.condition, contains(shape.value))
            for inner in self.structure.candidate_assignments(shape.variables, member, True, env):
                if self.structure.value(member, inner):
                    yield self.decode(domains, item, shape.value, inner), shape.value, inner

    def encode(
        self, domains: Domains, type_: ty.Type, value: Value, env: dict[Name, int]
    ) -> tuple[SymbolicValue, dict[Name, int]]:
        """An interpreter value as a value over variables, and the elements of these variables."""
        match type_:
            case ty.Bool():
                return t.truth(value), env
            case ty.Int() | ty.Range():
                return t.integer(value), env
            case ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                variable = self.evaluator.signature.fresh_variable(self.evaluator.signature.sort(type_))
                return variable, {**env, variable.name: value}
            case ty.Record() | ty.Message():
                fields: dict[str, SymbolicValue] = {}
                for (name, field_type), part in zip(self.evaluator.signature.fields(type_), value, strict=True):
                    fields[name], env = self.encode(domains, field_type, part, env)
                return RecordV(fields), env
            case ty.Option(item):
                if value is None:
                    return OptionV(t.FALSE, self.evaluator.signature.arbitrary_value(item)), env
                inside, env = self.encode(domains, item, value, env)
                return OptionV(t.TRUE, inside), env
            case ty.Set() | ty.Map() | ty.Seq():
                whole, env = self.encode_collection(domains, type_, value, env)
                variable = self.evaluator.signature.fresh_variable(self.evaluator.signature.sort(type_))
                element = self.elements_by_value(domains, type_).get(value, -1)
                return replace(whole, object=variable), {**env, variable.name: element}
            case _:
                raise TypeError(f"a key cannot be of type {ty.show(type_)}")

    def elements_by_value(self, domains: Domains, type_: ty.Set | ty.Map | ty.Seq) -> Mapping[Value, int]:
        """The values of the type that the structure has elements for."""
        if type_ not in self._elements:
            (shape,) = self.evaluator.signature.shapes(type_)
            fits = self.evaluator.signature.within_ranges_formula(type_, shape.value)
            self._elements[type_] = {
                self.decode(domains, type_, shape.value, env): env[shape.variables[0].name]
                for env in self.structure.assignments(shape.variables, {})
                if self.structure.value(fits, env)
            }
        return self._elements[type_]

    def encode_collection(
        self, domains: Domains, type_: ty.Set | ty.Map | ty.Seq, value: Value, env: dict[Name, int]
    ) -> tuple[SetV | MapV | SeqV, dict[Name, int]]:
        """Like `encode`, by the contents alone: the structure may have no element for the value."""
        signature, item = self.evaluator.signature, type_.value if isinstance(type_, ty.Map) else type_.item

        def encoded(of: ty.Type, part: Value) -> SymbolicValue:
            nonlocal env
            found, env = self.encode(domains, of, part, env)
            return found

        items = [encoded(item, part) for part in value]
        if isinstance(type_, ty.Set):
            return SetV(lambda x: t.or_(*(signature.equal(item, x, each) for each in items))), env
        index = type_.key if isinstance(type_, ty.Map) else type_.index
        places = domains.values(index, self.spec.span) if isinstance(type_, ty.Map) else range(1, len(items) + 1)
        keys = [encoded(index, place) for place in places]

        def at(x: SymbolicValue) -> SymbolicValue:
            found = signature.arbitrary_value(item)
            for key, each in zip(keys, items, strict=True):
                found = ite_value(signature.equal(index, x, key), each, found)
            return found

        whole = MapV(at) if isinstance(type_, ty.Map) else SeqV(as_term(encoded(index, len(items))), at)
        return whole, env
