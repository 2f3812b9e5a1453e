"""The atoms of a spec as circuits, the lists of variables for them, and the formulas of clauses."""

import itertools
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache
from typing import NamedTuple

from quorate.infer.clauses.gates import MAX_HOLES, TRUE, Gate, GateList, OptionWires, Wires
from quorate.infer.clauses.grammar.atoms import AtomPattern, Atoms, Twins
from quorate.infer.clauses.grammar.item_sets import ItemSet
from quorate.infer.clauses.grammar.key_guards import guard_keys
from quorate.infer.clauses.grammar.operators import Operators
from quorate.infer.clauses.grammar.phrases import ExpressionMaker, Operator, Phrase
from quorate.infer.clauses.grammar.quorums import Quorums
from quorate.infer.clauses.grammar.quotations import Quotations
from quorate.infer.clauses.grammar.usage import Usage
from quorate.infer.clauses.tables import Cells, NoTableFormError, is_scalar
from quorate.infer.clauses.wiring import CircuitTranslator
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.ranges import in_range_conditions
from quorate.language.formula_printer import FormulaPrinter
from quorate.language.ir import build
from quorate.language.traverse import free_uids, rewrite_bottom_up, substitute, subterms, with_fresh_uids
from quorate.support.frozen import frozen_by_identity

MAX_FAMILIES = 10_000
"""Only the cheapest families are kept. More allow more lemmas, but each needs a circuit."""

VARIABLE, REPEATED = 4, 1
"""The cost of a variable, and the extra cost for each earlier one of its type."""
MESSAGE, SECOND_MESSAGE = 6, 4
"""The cost of a variable for a message, and the extra cost if an earlier one is for another kind."""
MAX_TEMPLATE = 30
"""The greatest cost of all variables of a clause. Each variable multiplies the work to test it."""
MAX_MESSAGES, MAX_QUORUMS, MAX_OF_TYPE = 2, 1, 4
"""The most variables for messages, for one kind of quorums, and for each other type."""


@frozen_by_identity
class AtomFamily:
    """An atom with holes as gates, which read the holes from registers. It is defined if `guard` is true."""

    pattern: AtomPattern
    guard: int
    gate: int
    reads: frozenset[str]


@frozen_by_identity
class VariableList:
    """The variables of a clause. Those of one type are adjacent."""

    types: tuple[ty.Type, ...]
    cost: int


class CubeLiteral(NamedTuple):
    """An atom or its negation: the number of its family, and the position of the variable in each hole."""

    family: int
    variables: tuple[int, ...]
    is_true: bool


class ClauseGrammar:
    """The `families` and `templates` of a spec, the cheapest first. Unless `is_complete`, costly atoms are missing.

    `left_out` has the definitions that no atom can call.
    """

    def __init__(self, gates: GateList) -> None:
        spec = gates.spec
        self._gates, self._make, analysis, usage = gates, ExpressionMaker(spec), Analysis(spec), Usage(spec)
        self._analysis = analysis
        self.operators = Operators(gates.tables, self._make, usage)
        self._wired: dict[tuple[Phrase, int], tuple[Wires, int, frozenset[str]]] = {}
        self._reads = cache(lambda operator: analysis.variables_read(operator.expr))
        quoted = Quotations(self.operators, self._make)
        operators = [guard_keys(each, analysis) for each in (*self.operators.all_operators(), *quoted.terms())]
        usable = [each for each in operators if self._is_usable(each)]
        self._key_operators = [*self.operators.key_operators()]
        atoms = Atoms(self.operators, [*usable, *self._key_operators], self._make, usage)
        quorums = Quorums(self._make, self.operators.variables)
        possible = (
            each for each in (*quorums.atoms(), *self.operators.transit_atoms()) if self.operators.can_quote(each.expr)
        )
        tests = (guard_keys(each, analysis) for each in (*quoted.atoms(), *possible))
        found = self._families(atoms.patterns_by_cost(filter(self._is_usable, tests), quorums))
        offered, used = (_called_definitions(each) for each in (operators, usable))
        self.left_out = [name for name in offered if name not in used]
        self.families = list(itertools.islice(found, MAX_FAMILIES))
        self.is_complete = next(found, None) is None
        self.templates = sorted(self._templates((), 0, self.operators.variables), key=lambda each: each.cost)
        self._wired.clear()

    def can_write(self, formula: ir.Expr) -> bool:
        """Whether a lemma can say this. A step can compute what a formula has no syntax for."""
        try:
            FormulaPrinter(self._gates.spec, defaultdict(str)).text(formula)
        except TypeError:
            return False
        return self.operators.can_quote(formula)

    def domain(self, type_: ty.Type) -> int:
        """The domain of a variable."""
        if (items := self.operators.sets.get(type_)) is None:
            return self._gates.tables.domain(type_)
        return self._gates.tables.domain(Cells(items.layout.table)) if items.keys else items.layout.domain

    # --- clauses

    def canonical_cube(self, types: Sequence[ty.Type], cube: Sequence[CubeLiteral]) -> tuple[CubeLiteral, ...]:
        """The least of the ways to name the variables of a cube."""
        groups = [itertools.permutations(same) for _, same in itertools.groupby(range(len(types)), types.__getitem__)]

        def renamed(fact: CubeLiteral, names: Sequence[int]) -> CubeLiteral:
            variables, half = tuple(names[v] for v in fact.variables), len(fact.variables) // 2
            if self.families[fact.family].pattern.twins is Twins.SYMMETRIC:
                variables = min(variables, variables[half:] + variables[:half])
            return CubeLiteral(fact.family, variables, fact.is_true)

        namings = (tuple(itertools.chain(*each)) for each in itertools.product(*groups))
        return min(tuple(sorted(renamed(fact, names) for fact in cube)) for names in namings)

    def formula(self, types: Sequence[ty.Type], cube: Sequence[CubeLiteral]) -> ir.Expr:
        """The clause that the facts are never true together."""
        make, keys = self._make, dict[ir.Expr, ir.Binder]()
        binders = [self._bind_variable(each, keys) for each in types]
        ranges = (each for each in (*keys.values(), *binders) if isinstance(each.type, ty.Range))
        known = [bound for each in ranges for bound in in_range_conditions(make.reference(each), each.type, make.spec)]
        literals: list[ir.Expr] = []

        def name_key(part: ir.Expr) -> ir.Expr:
            return make.reference(keys[part]) if isinstance(part, ir.FieldOf) and part in keys else part

        for fact in sorted(cube, key=lambda fact: not fact.is_true):
            guards: list[ir.Expr] = []
            atom = self.families[fact.family].pattern.phrase.fill_holes(
                (make.reference(binders[v]) for v in fact.variables), guards
            )
            if keys:
                atom, *guards = (rewrite_bottom_up(each, name_key) for each in (atom, *guards))
            guards = [g for g in guards if not (isinstance(g, ir.Binary) and g.operator == "<=" and g.left == g.right)]
            guards = [guard for guard in guards if guard not in known]
            literals += (*map(build.negate, guards), build.negate(atom) if fact.is_true else atom)
        for binder in tuple(binders):
            if (shorter := _eliminate_variable(binder, literals)) is not None:
                literals = shorter
                binders.remove(binder)
        binders, literals = _merge_equal_keys([*keys.values()], binders, literals)
        clause = build.any_of(list(dict.fromkeys(literals)) or [build.boolean(False, make.span)])
        return with_fresh_uids(build.quantified("forall", binders, clause) if binders else clause)

    def _bind_variable(self, type_: ty.Type, keys: dict[ir.Expr, ir.Binder]) -> ir.Binder:
        """Return a new variable. For an item, `keys` gets a new variable for each placeholder of a key of its set."""
        make = self._make
        if (items := self.operators.sets.get(type_)) is None:
            return make.binder(type_)
        own = {key.uid: make.binder(key.type) for key in items.keys}
        item = make.binder(type_, substitute(items.expr, {uid: make.reference(key) for uid, key in own.items()}))
        keys |= {items.key_of(make.reference(item), i): key for i, key in enumerate(own.values())}
        return item

    # --- atoms as circuits

    def _is_usable(self, operator: Operator) -> bool:
        """Whether the operator has a circuit, and is defined if its guards are true."""
        if self._gates.spec.processes and not self.can_write(operator.expr):  # such as a position as a value
            return False
        with suppress(NoTableFormError):
            names = {
                each.uid: self._unknown_value(each.type, itertools.count(i * MAX_HOLES))
                for i, each in enumerate(operator.parameters)
            }
            wiring = CircuitTranslator(self._gates, names, frozenset())
            for guard in operator.guards:
                wiring = wiring.assume(wiring.wire(guard))
            value = wiring.wire(operator.expr)
            if not is_scalar(operator.type):
                self._gates.equal(ty.erase_ranges(operator.type), value, value)
            return True
        return False

    def _unknown_value(self, type_: ty.Type, registers: Iterator[int]) -> Wires:
        """An unknown value. It is only for analysis, as it may have more registers than a circuit."""
        if is_scalar(type_) or type_ in self.operators.messages:
            return self.wire_hole(type_, next(registers))[0]
        if isinstance(type_, ty.Option):
            return OptionWires(self._unknown_value(ty.Bool(), registers), self._unknown_value(type_.item, registers))
        if isinstance(type_, ty.Record):
            return tuple(self._unknown_value(part, registers) for _, part in ty.fields(self._gates.spec, type_))
        if isinstance(type_, ty.Set):
            return self._gates.bit_set(type_.item, self._unknown_value(ty.Bool(), registers))
        raise NoTableFormError

    def wire_hole(self, type_: ty.Type, register: int) -> tuple[Wires, int, frozenset[str]]:
        """The value of a variable in a register, its guard, and what it reads."""
        if (items := self.operators.sets.get(type_)) is None:
            return self._gates.gate(Gate.REGISTER, register), TRUE, frozenset()
        slot = self._gates.slot(items.layout, self._wire_keys(items, register))
        return slot.item, slot.present, self._analysis.variables_read(items.expr)

    def _wire_keys(self, items: ItemSet, register: int) -> tuple[int, ...]:
        """The keys of the set of an item in a register, and then its slot."""
        if not items.keys:
            return (self._gates.gate(Gate.REGISTER, register),)
        positions = range(len(items.keys) + 1)
        return tuple(self._gates.gate(Gate.CELL_KEY, register, items.layout.table, i) for i in positions)

    def _wire(self, phrase: Phrase, first: int) -> tuple[Wires, int, frozenset[str]]:
        """The value of a phrase with its holes in the registers from `first` on, its guard, and what it reads."""
        if (known := self._wired.get((phrase, first))) is not None:
            return known
        if (operator := phrase.operator) is None:
            return self._wired.setdefault((phrase, first), self.wire_hole(phrase.type, first))
        if operator in self._key_operators:
            (item,) = phrase.holes
            position = [each for each in self._key_operators if each.parameters[0].type == item].index(operator)
            return self._wire_keys(self.operators.sets[item], first)[position], *self.wire_hole(item, first)[1:]
        names, guard, reads, register = {}, TRUE, self._reads(operator), first
        for binder, argument in zip(operator.parameters, phrase.arguments, strict=True):
            names[binder.uid], inner, more = self._wire(argument, register)
            guard, reads, register = self._gates.and_gate(guard, inner), reads | more, register + len(argument.holes)
        wiring = CircuitTranslator(self._gates, names)
        guard = self._gates.and_all((guard, *map(wiring.wire, operator.guards)))
        return self._wired.setdefault((phrase, first), (wiring.wire(operator.expr), guard, reads))

    def _families(self, patterns: Iterable[AtomPattern]) -> Iterator[AtomFamily]:
        seen = set()
        for pattern in patterns:
            with suppress(NoTableFormError):
                gate, guard, reads = self._wire(pattern.phrase, 0)
                key = min(gate, self._gates.not_gate(gate)), guard, pattern.phrase.holes
                if self._gates.inputs(gate) and key not in seen and len(pattern.phrase.holes) <= MAX_HOLES:
                    seen.add(key)
                    yield AtomFamily(pattern, guard, gate, reads)

    # --- lists of variables

    def _templates(self, types: tuple[ty.Type, ...], cost: int, rest: Sequence[ty.Type]) -> Iterator[VariableList]:
        yield VariableList(types, cost)
        for i, type_ in enumerate(rest):
            earlier = types.count(type_)
            if type_ in self.operators.messages:
                earlier = sum(each in self.operators.messages for each in types)
                more, most = MESSAGE + earlier * (0 if type_ in types else SECOND_MESSAGE), MAX_MESSAGES
            else:
                more = VARIABLE + earlier * REPEATED
                most = MAX_QUORUMS if isinstance(type_, ty.Quorum) or type_ in self.operators.quorums else MAX_OF_TYPE
            if earlier < most and cost + more <= MAX_TEMPLATE:
                yield from self._templates((*types, type_), cost + more, rest[i:])


def _called_definitions(operators: Iterable[Operator]) -> dict[str, None]:
    return dict.fromkeys(part.name for each in operators for part in subterms(each.expr) if isinstance(part, ir.Call))


def _merge_equal_keys(
    keys: Sequence[ir.Binder], others: Sequence[ir.Binder], literals: Sequence[ir.Expr]
) -> tuple[list[ir.Binder], list[ir.Expr]]:
    """Return all variables and the literals, with one variable for the keys that a premise equates."""
    uids = {key.uid for key in keys}
    for premise in literals:
        match premise:
            case ir.Not(ir.Binary("==", ir.Local() as kept, ir.Local(uid=gone))) if {kept.uid, gone} <= uids:
                return _merge_equal_keys(
                    [key for key in keys if key.uid != gone],
                    [replace(x, domain=x.domain and substitute(x.domain, {gone: kept})) for x in others],
                    [substitute(each, {gone: kept}) for each in literals if each is not premise],
                )
    return [*keys, *others], [*literals]


def _eliminate_variable(variable: ir.Binder, literals: Sequence[ir.Expr]) -> list[ir.Expr] | None:
    """The literals with a term in place of a variable, if a premise equates them. The term has no guards."""
    for premise in literals:
        if isinstance(premise, ir.Not) and isinstance(test := premise.operand, ir.Binary) and test.operator == "==":
            for name, term in ((test.left, test.right), (test.right, test.left)):
                is_name = isinstance(name, ir.Local) and name.uid == variable.uid
                is_total = not any(
                    isinstance(part, ir.Unwrap) or isinstance(part.type, ty.Seq) for part in subterms(term)
                )
                if (
                    is_name
                    and is_total
                    and variable.uid not in free_uids(term)
                    and isinstance(variable.type, ty.Sort | ty.Order)
                ):
                    return [substitute(each, {variable.uid: term}) for each in literals if each is not premise]
    return None
