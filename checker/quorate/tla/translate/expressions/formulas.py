"""From an expression of TLA+ to a typed term."""

from collections.abc import Sequence
from functools import partial

from quorate.source import Span
from quorate.tla.errors import BadModule, Unsupported
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Definition, Expr, Level, Op
from quorate.tla.translate.expressions.actions import ActionTranslator
from quorate.tla.translate.expressions.calls import CallTranslator
from quorate.tla.translate.expressions.context import Context, errors_at, prime_term
from quorate.tla.translate.expressions.identifiers import note_operand
from quorate.tla.translate.expressions.membership import translate_membership
from quorate.tla.translate.expressions.parameters import Parameters
from quorate.tla.translate.expressions.updates import translate_except
from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.operations.incomparable import (
    are_incomparable,
    exists_in,
    has_incomparable_element,
)
from quorate.tla.translate.operations.reductions import reduce_fold
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.definedness import strict_operands, with_operands
from quorate.tla.translate.typed.substitution import Substitution
from quorate.tla.translate.typed.terms import FALSE, TRUE, UNDEFINED, Form, Local, Term, number
from quorate.tla.translate.typed.types import BOOL, INT, Enum, SetOf, Types, find_member, is_inhabited

_RELATIONS = {Op.SUBSET_EQ: Form.SUBSET, Op.INTERSECTION: Form.INTERSECT, Op.DIFFERENCE: Form.MINUS}
COMPUTED_STRING = "computed string\ud800"
"""In a type, this atom stands for all strings that an operation can give. No text file has its last character."""
_INFINITE_SETS = {Op.NAT: "Nat", Op.INT: "Int", Op.STRINGS: "STRING", Op.SEQUENCES: "Seq"}
_SETTING_HINT = "change the definition in its module, and not with `<-` in the configuration"


def enabled_variables(formula: Closure) -> Sequence[Definition]:
    """Return the variables of an instance for which an `ENABLED`, `WF` or `SF` chooses values.

    Within an instance with variables, only one form is supported: the module that has the variables writes the formula,
    primes no other variable, and no parameter or setting in it stands for an expression with variables.
    """
    if (instance := formula.expr.data) is None or not instance.substitutes:
        return ()
    if not instance.variables or any(argument.level > Level.CONSTANT for argument in formula.arguments()):
        message = "this `ENABLED`, `WF` or `SF` is not supported within an instance that has variables"
        hint = "write it in the module that declares them, and pass it no action or variable as an argument"
        raise Unsupported(message, formula.expr.span, hint)
    if others := formula.parts[0].variables(dict.fromkeys(instance.variables, ""), primed=True) - {""}:
        message = f"this `ENABLED`, `WF` or `SF` primes `{min(others)}` of a module outside of its instance"
        raise Unsupported(message, formula.expr.span, _SETTING_HINT)
    if names := {setting.name for setting in formula.settings if setting.facts.level > Level.CONSTANT}:
        message = f"this `ENABLED`, `WF` or `SF` of an instance uses `{min(names)}`, whose setting has variables"
        raise Unsupported(message, formula.expr.span, _SETTING_HINT)
    return [*instance.variables]


class Formulas(Context):
    """Translates the expressions of one pass. Values of different kinds are unequal, although TLC stops at them."""

    def __init__(self, ty: Types, parameters: Parameters, variables: frozenset[str], deepest_action: int) -> None:
        super().__init__(ty, parameters)
        self._max_action_depth = deepest_action
        self._place: Span | None = None
        self._operator: Op | None = None
        self.calls = CallTranslator(ty, parameters, self.term)
        self.actions = ActionTranslator(self, variables, deepest_action)

    def term(self, closure: Closure) -> Term:
        """Translate an expression. A constant one without a translation is replaced by its value."""
        self.count_work(closure.expr.span)
        refusal_count = len(self.ty.refusals)
        outer, self._place = self._place, closure.expr.span or self._place  # the library has the place of its call
        try:
            result = self._translate_keeping_operands(closure)
        except Unsupported:
            with errors_at(closure.expr.span):
                if folded := self.calls.fold_constant(closure):
                    return folded
                raise
        finally:
            self._place = outer
        if len(self.ty.refusals) > refusal_count and (folded := self.calls.fold_constant(closure)):
            del self.ty.refusals[refusal_count:]
            self.calls.clear_caches()
            return folded
        return result

    def _translate_keeping_operands(self, closure: Closure) -> Term:
        """Translate an expression so that it evaluates all strict operands, even if folding drops them."""
        outer, self._operands = self._operands, {}
        operator, self._operator = self._operator, closure.op
        try:
            result = self._translate_operator(closure)
            note_operand(self.ty, operator, result.type)
            operands = (self._operands[expr] for expr in strict_operands(closure.expr) if expr in self._operands)
            outer[closure.expr] = result = with_operands(self.ty, operands, result)
            self.ty.term_members.update(result.type)
            return result
        finally:
            self._operands, self._operator = outer, operator

    def _translate_operator(self, closure: Closure) -> Term:
        ty = self.ty
        parts = closure.parts
        data = closure.expr.data
        match closure.op:
            case Op.LITERAL:
                return self.parameters.literal(data)
            case Op.VARIABLE:
                return self.variable(data)
            case Op.BOUND:
                meaning = closure.env[data]
                return meaning if isinstance(meaning, Term) else self.calls.inlined_argument(data.name, meaning)
            case Op.CALL if data in self.mapped:
                return self.variable(self.mapped[data])
            case Op.CALL:
                return self.calls.term(closure)
            case Op.UNSUPPORTED:
                raise data
            case Op.UNDEFINED:
                return UNDEFINED
            case Op.ASSERT:
                return logic.conditional(ty, self.formula(parts[0]), TRUE, UNDEFINED)
            case Op.PRIME:
                return prime_term(self.term(parts[0]), closure)
            case Op.UNCHANGED:
                return self.unchanged(parts[0])
            case Op.ENABLED if self.mapped and self.mapped.keys() != {*enabled_variables(closure)}:
                message = "an `ENABLED` of another module is not supported within an `ENABLED` of an instance"
                raise Unsupported(message, closure.expr.span, "write its condition without `ENABLED`")
            case Op.ENABLED:
                mapped = enabled_variables(closure)
                return (
                    self._enabled_in_instance(parts[0], mapped) if mapped else self.actions.translate_enabled(parts[0])
                )
            case Op.NOT:
                return logic.negation(self.formula(parts[0]))
            case Op.AND:
                return logic.conjunction(map(self.formula, parts))
            case Op.OR:
                return logic.disjunction(map(self.formula, parts))
            case Op.BOX:  # the action can be undefined in a step that keeps the subscript
                return logic.disjunction(map(self.formula, parts[:: -1 if ty.cautious and not closure.asserts else 1]))
            case Op.ANGLE:
                both = [self.formula(parts[0]), logic.negation(self.formula(parts[1]))]
                return logic.conjunction(both[::-1] if ty.cautious and not closure.asserts else both)
            case Op.IMPLIES:
                premise = self.formula(parts[0])
                return TRUE if premise is FALSE else logic.implication(premise, self.formula(parts[1]))
            case Op.IF:
                if (test := self.formula(parts[0])) is TRUE or test is FALSE:
                    return self.term(parts[1 if test is TRUE else 2])
                return logic.conditional(ty, test, self.term(parts[1]), self.term(parts[2]))
            case Op.EQUAL | Op.IFF:
                sides = [*map(self.term if closure.op is Op.EQUAL else self.formula, parts)]
                return self._record_comparison(logic.equality(ty, *sides), are_incomparable(ty, *sides))
            case Op.NEGATIVE:
                return logic.arithmetic("-", number(0), self.integer(parts[0]))
            case Op.ARITHMETIC if data == "^":
                return self._translate_power(parts)
            case Op.ARITHMETIC:
                return logic.arithmetic(data, *map(self.integer, parts))
            case Op.COMPARE:
                return logic.comparison(data, *map(self.integer, parts))
        return (
            self._translate_set_operator(closure, parts)
            or self._translate_function_operator(closure, parts)
            or _refuse(closure)
        )

    def _record_comparison(self, result: Term, incomparable: Term) -> Term:
        """Return the result of a comparison, and record its place if its operands may be `incomparable`."""
        if incomparable is not FALSE:
            self.ty.incomparable_at[self._place] = None
        return result

    def _translate_membership(self, closure: Closure) -> Term:
        """Translate `\\in`, or an operator that tests each element of its first set in the second."""
        ty, op, parts = self.ty, closure.op, closure.parts
        left, right = parts[::-1] if op is Op.INTERSECTION and parts[0].is_lazy_set() else parts
        first = self.term(left) if op is Op.IN else self.set(left)
        among = right if right.is_lazy_set() or not first.type else self.set(right)

        def is_inside(item: Term) -> Term:
            return (
                sets.contains(ty, among, item) if isinstance(among, Term) else translate_membership(self, item, among)
            )

        def stops(item: Term) -> Term:
            conflict = has_incomparable_element(ty, among, item)
            return conflict if conflict is FALSE else logic.conjunction([logic.negation(is_inside(item)), conflict])

        if op is Op.IN:
            return self._record_comparison(is_inside(first), stops(first))
        if isinstance(among, Term):
            result = sets.set_relation(ty, _RELATIONS[op], first, among)
        else:
            result = sets.relation_by_test(_RELATIONS[op], first, is_inside)
        if (
            conflict := exists_in(first, stops)
        ) is not FALSE and op is Op.SUBSET_EQ:  # any other element can decide first
            no_other = sets.for_all(
                first, lambda item: logic.disjunction([is_inside(item), has_incomparable_element(ty, among, item)])
            )
            conflict = logic.conjunction([conflict, no_other])
        return self._record_comparison(result, conflict)

    def _enabled_in_instance(self, action: Closure, mapped: Sequence[Definition]) -> Term:
        """Translate `ENABLED` within an instance.

        There, an action chooses values for the variables of the instance, and not for what they stand for.
        """
        names = {variable: f"{variable.name} at {variable.span and variable.span.place}" for variable in mapped}
        used, values = action.variables(names, primed=False), dict[str, Term]()
        for variable in (variable for variable in mapped if names[variable] in used):
            if not variable.facts.free <= action.env.keys():
                message = "`ENABLED` of an argument is not supported in an instance with parameters"
                raise Unsupported(message, action.expr.span, "write the action directly after `ENABLED`")
            values[names[variable]] = value = self.term(Closure(Expr(Op.CALL, (), variable.span, variable), action.env))
            self.ty.widen_variable(names[variable], value.type)
        inner = Formulas(self.ty, self.parameters, frozenset(names.values()), self._max_action_depth)
        inner.mapped = names
        return Substitution(before=values)(inner.actions.translate_enabled(action))

    def _translate_power(self, parts: list[Closure]) -> Term:
        def product(base: Term, exponent: Term) -> Term:
            steps, one = sets.interval(number(1), exponent), number(1)
            power = sets.fold(self.ty, steps, one, ("i", "p"), lambda _, so_far: logic.arithmetic("*", so_far, base))
            has_base = logic.negation(logic.equality(self.ty, base, number(0)))
            is_first = logic.conjunction([logic.equality(self.ty, exponent, number(0)), has_base])
            is_defined = logic.disjunction([logic.comparison(">", exponent, number(0)), is_first])
            return logic.conditional(self.ty, is_defined, power, UNDEFINED)

        base, exponent = map(self.integer, parts)
        if base.literal and exponent.literal in range(62):
            return number(base.literal**exponent.literal)
        return logic.call_helper(self.ty, "power", {"base": base, "exponent": exponent}, product)

    def _translate_set_operator(self, closure: Closure, parts: list[Closure]) -> Term | None:
        """Translate an operator on sets or a quantifier. Returns None for any other operator."""
        ty, op = self.ty, closure.op
        match op:
            case Op.SET:
                return sets.enumeration(ty, [*map(self.term, parts)]) if parts else sets.NO_ELEMENTS
            case Op.RANGE:
                return sets.interval(*map(self.integer, parts))
            case Op.NAT | Op.INT if self.parameters.for_proof:
                return Term(Form.NUMBERS, (SetOf(INT),), data=op is Op.INT)
            case Op.UNION:
                return sets.union(ty, *map(self.set, parts))
            case Op.CARDINALITY:
                return sets.size(self.set(parts[0]))
            case Op.SUBSETS:
                return sets.subsets(ty, self.set(parts[0]))
            case _ if op is Op.IN or op in _RELATIONS:
                return self._translate_membership(closure)
            case Op.FORALL | Op.EXISTS | Op.CHOOSE | Op.FILTER:
                [(name, among)], body = self.bind_names(closure)
                test = self.formula(body) if name.type else TRUE
                if op is Op.CHOOSE or op is Op.FILTER:
                    return (
                        sets.choose_element(name, among, test)
                        if op is Op.CHOOSE
                        else sets.image([(name, among)], name.term, test)
                    )
                return self._make_quantifier(Form.FORALL if op is Op.FORALL else Form.EXISTS, name, among, test)
            case Op.IMAGE:
                bounds, body = self.bind_names(closure)
                return sets.image(bounds, self.term(body) if all(name.type for name, _ in bounds) else UNDEFINED)
            case Op.FLATTEN:
                return self._union_of_sets(self.set(parts[0]))
            case Op.PRODUCT | Op.RECORDS:
                fields = closure.expr.data
                words = fields or "abcdefghijklmnopqrstuvwxyz" * len(parts)
                bounds = [
                    (sets.element_name(word, among), among)
                    for word, among in zip(words, map(self.set, parts), strict=False)
                ]
                items = [name.term for name, _ in bounds]
                return sets.image(bounds, functions.record(ty, fields, items) if fields else functions.tuple_of(items))
            case Op.FUNCTIONS:
                return functions.all_functions(ty, *map(self.set, parts))
            case Op.FOLD:
                words = [name.name for name in parts[0].operator()[0].parameters]
                among, first = self.set(parts[2]), self.term(parts[1])

                def step(item: Term, result: Term) -> Term:
                    return self.term(parts[0].apply_to(item, result))

                return sets.fold(ty, among, first, words, step, span=_nearest_span(parts[2]), simplify=reduce_fold)
        return None

    def _make_quantifier(self, form: Form, name: Local, among: Term, test: Term) -> Term:
        """Return a quantifier, or in a cautious translation a fold that stops early.

        TLC stops at the first number that decides a quantifier, while a quantifier of a spec tries them all.
        """
        if not self.ty.cautious or name.type != INT or not any(operand.args for operand in test.args):
            return logic.quantifier(form, name, among, test)
        result = Local("so_far", BOOL)
        combined = logic.conjunction if form is Form.FORALL else logic.disjunction
        return Term(Form.FOLD, BOOL, (among, combined([]), combined([result.term, test])), binds=(name, result))

    def _union_of_sets(self, outer: Term) -> Term:
        """Return `UNION outer`."""
        if outer.form is Form.SET:
            result = sets.NO_ELEMENTS
            for subset in outer.args:
                result = sets.union(self.ty, result, logic.as_kind(subset, SetOf))
            return result
        if outer.form is Form.IMAGE and outer.args[-2] is TRUE:
            bounds = [*zip(outer.binds, outer.args, strict=False)]
            inner = outer.args[-1]
        else:
            bounds = [(sets.element_name("s", outer), outer)]
            inner = bounds[0][0].term
        item = sets.element_name("e", inner := logic.as_kind(inner, SetOf))
        return sets.image([*bounds, (item, inner)], item.term)

    def _translate_application(self, function: Closure, key: Closure) -> Term:
        """Translate `function[key]`.

        It computes only one entry of a function that is written here, has an infinite domain, or may be partial.
        """
        is_lazy = self.ty.cautious and not self.mapped
        unfolds = (is_lazy or function.is_constant) and not function.expr.facts.recursions
        whole = function.unfold() if unfolds else function
        if whole.op is Op.FUNCTION and (is_lazy or whole is function or whole.parts[0].is_lazy_set()):
            return logic.evaluate_once(self.term(key), partial(self._single_entry, whole), "key")
        return functions.apply(self.ty, self.term(function), self.term(key))

    def _single_entry(self, function: Closure, key: Term) -> Term:
        is_key = translate_membership(self, key, function.parts[0])
        return logic.conditional(self.ty, is_key, self.body_with_value(function, key), UNDEFINED)

    def _translate_function_operator(self, closure: Closure, parts: list[Closure]) -> Term | None:
        """Translate an operator on functions, records or sequences. Returns None for any other operator."""
        ty = self.ty
        match closure.op:
            case Op.FUNCTION:
                [(key, keys)], body = self.bind_names(closure)
                return functions.function(ty, key, keys, self.term(body) if key.type else UNDEFINED)
            case Op.APPLY:
                return self.calls.recursive_entry(closure) or self._translate_application(*parts)
            case Op.EXCEPT:
                return translate_except(self, closure)
            case Op.SELECT:
                sequence = functions.as_sequence(ty, self.term(parts[0]))
                item = Local(parts[1].operator()[0].parameters[0].name, functions.item_type(sequence))
                if not item.type:
                    return sequence
                return functions.select_items(item, sequence, self.formula(parts[1].apply_to(item.term)), item.term)
            case Op.RECORD:
                return functions.record(ty, closure.expr.data, [*map(self.term, parts)])
            case Op.TUPLE:
                return functions.tuple_of([*map(self.term, parts)])
            case Op.DOMAIN if not self.mapped and (whole := self.parameters.unfold(parts[0])).op is Op.FUNCTION:
                table = self.term(parts[0])  # without values, its type has no keys either
                return functions.domain_of(ty, table) if is_inhabited(table.type) else self.set(whole.parts[0])
            case op if op in _STRICT_TRANSLATORS:
                terms = [*map(self.term, parts)]
                result: Term = _STRICT_TRANSLATORS[op](ty, *terms)  # type: ignore[operator]
                if op in (Op.CONCAT, Op.LENGTH, Op.SUBSEQUENCE, Op.TAIL) and ty.has_strings(terms[0].type):
                    return self._allow_string_operand(closure, terms, result)
                return result
        return None

    def _allow_string_operand(self, closure: Closure, operands: Sequence[Term], of_sequences: Term) -> Term:
        """Adapt an operation on sequences whose operand can be a string, for which TLC has it, too.

        The term is undefined for a string. But its type has TLC's result, because formulas are folded by types.
        """
        ty, operand = self.ty, operands[0]
        refusal = Unsupported(
            "a string is computed from the state", closure.expr.span, "use a tuple or a record instead"
        )
        if operand.literal is not None or (len(operand.type) == 1 and not operand.reads and not operand.next):
            raise refusal  # it may be part of a constant
        if of_sequences.form is Form.LENGTH:  # it evaluates its operand, and each length is a number
            return of_sequences
        if not all(is_inhabited(term.type) for term in (*operands, of_sequences) if term is not functions.NO_ENTRIES):
            ty.refusals.append(refusal)  # the term would lose its operands, and so seem equal to others
        strings = find_member(operand.type, Enum)
        type_ = (
            INT if closure.op is Op.LENGTH else ty.join(of_sequences.type, (strings,), (ty.enum_of(COMPUTED_STRING),))
        )
        return Term(Form.IF, type_, (logic.has_member_type(operand, strings), UNDEFINED, of_sequences))


_STRICT_TRANSLATORS = {
    Op.DOMAIN: functions.domain_of, Op.SINGLETON: functions.singleton, Op.IS_FUNCTION: functions.is_function,
    Op.MERGE: functions.merge, Op.LENGTH: functions.sequence_length, Op.APPEND: functions.append,
    Op.HEAD: functions.head, Op.TAIL: functions.tail,
    Op.CONCAT: functions.concatenate, Op.SUBSEQUENCE: functions.subsequence,
}  # fmt: skip


def _nearest_span(closure: Closure) -> Span | None:
    """Return the place of an expression, or within the library that of an argument."""
    return closure.expr.span or next(filter(None, map(_nearest_span, closure.arguments())), None)


def _refuse(closure: Closure) -> Term:
    """Raise the error for an operator that has no translation here."""
    span = closure.expr.span
    if closure.op in _INFINITE_SETS:
        name = _INFINITE_SETS[closure.op]
        hint = f"use a finite set, or replace it in the configuration: `{name} <- Finite{name}`"
        raise Unsupported(f"the infinite set `{name}` would have to be listed", span, hint)
    if closure.op is Op.TO_STRING:
        message = "a string is computed from the state, or from a set or a function"
        raise Unsupported(message, span, "use the value itself")
    if closure.op is Op.LAMBDA:
        raise BadModule("this operator needs arguments", span, "add them")
    what = "a temporal formula" if closure.level is Level.TEMPORAL else "`\\cdot`"
    raise Unsupported(f"{what} is not supported here", span, "use it as a whole property or action")
