"""From an expression of TLA+ to a typed term."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial

from quorate.source import Span
from quorate.tla.errors import BadModule, Unsupported
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Definition, Expr, Level, Op
from quorate.tla.translate import functions, logic, sets
from quorate.tla.translate.actions import Actions
from quorate.tla.translate.calls import Calls
from quorate.tla.translate.clashes import clash_in, clash_of, for_some, unless_clash
from quorate.tla.translate.context import Context, placed, primed
from quorate.tla.translate.definedness import strict_operands, with_operands
from quorate.tla.translate.identifiers import note_operand
from quorate.tla.translate.membership import member
from quorate.tla.translate.parameters import Parameters
from quorate.tla.translate.reductions import reduce_fold
from quorate.tla.translate.substitution import Substitution
from quorate.tla.translate.terms import FALSE, TRUE, UNDEFINED, Choice, Form, Local, Term, number
from quorate.tla.translate.types import BOOL, INT, Enum, SetOf, Types, find, is_inhabited
from quorate.tla.translate.updates import translate_except

_RELATIONS = {Op.SUBSET_EQ: Form.SUBSET, Op.INTERSECTION: Form.INTERSECT, Op.DIFFERENCE: Form.MINUS}
_COMPUTED = "computed string\ud800"
"""In a type, this atom stands for all strings that an operation can give. No text file has its last character."""
_INFINITE = {Op.NAT: "Nat", Op.INT: "Int", Op.STRINGS: "STRING", Op.SEQUENCES: "Seq"}
_WITHOUT_SETTING = "change the definition in its module, and not with `<-` in the configuration"


def enabling(formula: Closure) -> Sequence[Definition]:
    """The variables of an instance for which an `ENABLED`, `WF` or `SF` chooses values.

    Within an instance with variables, only one form is supported: the module that has the variables writes the formula,
    primes no other variable, and no parameter or setting in it stands for an expression with variables.
    """
    if (instance := formula.expr.data) is None or not instance.substitutes:
        return ()
    if not instance.variables or any(each.level > Level.CONSTANT for each in formula.arguments()):
        message = "this `ENABLED`, `WF` or `SF` is not supported within an instance that has variables"
        hint = "write it in the module that declares them, and pass it no action or variable as an argument"
        raise Unsupported(message, formula.expr.span, hint)
    if others := formula.parts[0].variables(dict.fromkeys(instance.variables, ""), primed=True) - {""}:
        message = f"this `ENABLED`, `WF` or `SF` primes `{min(others)}` of a module outside of its instance"
        raise Unsupported(message, formula.expr.span, _WITHOUT_SETTING)
    if names := {each.name for each in formula.settings if each.facts.level > Level.CONSTANT}:
        message = f"this `ENABLED`, `WF` or `SF` of an instance uses `{min(names)}`, whose setting has variables"
        raise Unsupported(message, formula.expr.span, _WITHOUT_SETTING)
    return [*instance.variables]


class Formulas(Context):
    """One pass of the translation. A comparison that `is_strict` is undefined where TLC stops."""

    def __init__(
        self,
        ty: Types,
        parameters: Parameters,
        variables: frozenset[str],
        deepest_action: int,
        is_strict: Callable[[Span | None], bool],
    ) -> None:
        super().__init__(ty, parameters)
        self._deepest_action, self._is_strict = deepest_action, is_strict
        self._place: Span | None = None
        self._operator: Op | None = None
        self.calls = Calls(ty, parameters, self.term)
        self.actions = Actions(self, variables, deepest_action)

    def term(self, closure: Closure) -> Term:
        self.spend(closure.expr.span)
        earlier = len(self.ty.refusals)
        outer, self._place = self._place, closure.expr.span or self._place  # the library has the place of its call
        try:
            found = self._with_operands(closure)
        except Unsupported:
            with placed(closure.expr.span):
                if folded := self.calls.folded(closure):
                    return folded
                raise
        finally:
            self._place = outer
        if len(self.ty.refusals) > earlier and (folded := self.calls.folded(closure)):
            del self.ty.refusals[earlier:]
            self.calls.forget()
            return folded
        return found

    def _with_operands(self, closure: Closure) -> Term:
        outer, self._operands = self._operands, {}
        operator, self._operator = self._operator, closure.op
        try:
            found = self._translated(closure)
            note_operand(self.ty, operator, found.type)
            operands = (self._operands[each] for each in strict_operands(closure.expr) if each in self._operands)
            outer[closure.expr] = found = with_operands(self.ty, operands, found)
            self.ty.of_terms.update(found.type)
            return found
        finally:
            self._operands, self._operator = outer, operator

    def _translated(self, closure: Closure) -> Term:
        ty, parts, data = self.ty, closure.parts, closure.expr.data
        match closure.op:
            case Op.LITERAL:
                return self.parameters.literal(data)
            case Op.VARIABLE:
                return self.variable(data)
            case Op.BOUND:
                meaning = closure.env[data]
                return meaning if isinstance(meaning, Term) else self.calls.argument(data.name, meaning)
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
                return primed(self.term(parts[0]), closure)
            case Op.UNCHANGED:
                return self.unchanged(parts[0])
            case Op.ENABLED if self.mapped and self.mapped.keys() != {*enabling(closure)}:
                message = "an `ENABLED` of another module is not supported within an `ENABLED` of an instance"
                raise Unsupported(message, closure.expr.span, "write its condition without `ENABLED`")
            case Op.ENABLED:
                mapped = enabling(closure)
                return self._enabled_in_instance(parts[0], mapped) if mapped else self.actions.enabled(parts[0])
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
                return self._unless_clash(logic.equality(ty, *sides), clash_of(ty, *sides))
            case Op.NEGATIVE:
                return logic.arithmetic("-", number(0), self.integer(parts[0]))
            case Op.ARITHMETIC if data == "^":
                return self._power(parts)
            case Op.ARITHMETIC:
                return logic.arithmetic(data, *map(self.integer, parts))
            case Op.COMPARE:
                return logic.comparison(data, *map(self.integer, parts))
        return self._of_sets(closure, parts) or self._of_functions(closure, parts) or _refuse(closure)

    def _unless_clash(self, result: Term, clash: Term) -> Term:
        if clash is FALSE:
            return result
        self.ty.clashes[self._place] = None
        return unless_clash(self.ty, self._place, clash, result) if self._is_strict(self._place) else result

    def _membership(self, closure: Closure) -> Term:
        """`\\in`, or an operator that tests each element of its first set in the second."""
        ty, op, parts = self.ty, closure.op, closure.parts
        left, right = parts[::-1] if op is Op.INTERSECTION and parts[0].is_unlisted() else parts
        first = self.term(left) if op is Op.IN else self.set(left)
        among = right if right.is_unlisted() or not first.type else self.set(right)

        def is_inside(item: Term) -> Term:
            return sets.contains(ty, among, item) if isinstance(among, Term) else member(self, item, among)

        def stops(item: Term) -> Term:
            clash = clash_in(ty, among, item)
            return clash if clash is FALSE else logic.conjunction([logic.negation(is_inside(item)), clash])

        if op is Op.IN:
            return self._unless_clash(is_inside(first), stops(first))
        if isinstance(among, Term):
            result = sets.related(ty, _RELATIONS[op], first, among)
        else:
            result = sets.restricted(_RELATIONS[op], first, is_inside)
        if (clash := for_some(first, stops)) is not FALSE and op is Op.SUBSET_EQ:  # any other element can decide first
            no_other = sets.for_all(first, lambda item: logic.disjunction([is_inside(item), clash_in(ty, among, item)]))
            clash = logic.conjunction([clash, no_other])
        return self._unless_clash(result, clash)

    def _enabled_in_instance(self, action: Closure, mapped: Sequence[Definition]) -> Term:
        """There, an action chooses values for the variables of the instance, and not for what they stand for."""
        names = {each: f"{each.name} at {each.span and each.span.place}" for each in mapped}
        used, values = action.variables(names, primed=False), dict[str, Term]()
        for each in (each for each in mapped if names[each] in used):
            if not each.facts.free <= action.env.keys():
                message = "`ENABLED` of an argument is not supported in an instance with parameters"
                raise Unsupported(message, action.expr.span, "write the action directly after `ENABLED`")
            values[names[each]] = value = self.term(Closure(Expr(Op.CALL, (), each.span, each), action.env))
            self.ty.assign(names[each], value.type)
        inner = Formulas(self.ty, self.parameters, frozenset(names.values()), self._deepest_action, self._is_strict)
        inner.mapped = names
        return Substitution(before=values)(inner.actions.enabled(action))

    def _power(self, parts: list[Closure]) -> Term:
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
        return logic.helper(self.ty, "power", {"base": base, "exponent": exponent}, product)

    def _of_sets(self, closure: Closure, parts: list[Closure]) -> Term | None:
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
                return self._membership(closure)
            case Op.FORALL | Op.EXISTS | Op.CHOOSE | Op.FILTER:
                [(name, among)], body = self.bounds(closure)
                test = self.formula(body) if name.type else TRUE
                if op is Op.CHOOSE or op is Op.FILTER:
                    return (
                        sets.chosen(name, among, test, Choice.WRITTEN)
                        if op is Op.CHOOSE
                        else sets.image([(name, among)], name.term, test)
                    )
                return self._quantified(Form.FORALL if op is Op.FORALL else Form.EXISTS, name, among, test)
            case Op.IMAGE:
                bounds, body = self.bounds(closure)
                return sets.image(bounds, self.term(body) if all(name.type for name, _ in bounds) else UNDEFINED)
            case Op.FLATTEN:
                return self._flattened(self.set(parts[0]))
            case Op.PRODUCT | Op.RECORDS:
                fields = closure.expr.data
                words = fields or "abcdefghijklmnopqrstuvwxyz" * len(parts)
                bounds = [
                    (sets.each_of(word, among), among) for word, among in zip(words, map(self.set, parts), strict=False)
                ]
                items = [name.term for name, _ in bounds]
                return sets.image(bounds, functions.record(ty, fields, items) if fields else functions.tuple_of(items))
            case Op.FUNCTIONS:
                return functions.all_functions(ty, *map(self.set, parts))
            case Op.FOLD:
                words = [name.name for name in parts[0].operator()[0].parameters]
                among, first = self.set(parts[2]), self.term(parts[1])

                def step(item: Term, result: Term) -> Term:
                    return self.term(parts[0].applied(item, result))

                return sets.fold(ty, among, first, words, step, span=_place(parts[2]), simplify=reduce_fold)
        return None

    def _quantified(self, form: Form, name: Local, among: Term, test: Term) -> Term:
        """TLC stops at the first number that decides a quantifier, while a quantifier of a spec tries them all."""
        if not self.ty.cautious or name.type != INT or not any(each.args for each in test.args):
            return logic.quantified(form, name, among, test)
        result, combined = Local("so_far", BOOL), logic.conjunction if form is Form.FORALL else logic.disjunction
        return Term(Form.FOLD, BOOL, (among, combined([]), combined([result.term, test])), binds=(name, result))

    def _flattened(self, outer: Term) -> Term:
        if outer.form is Form.SET:
            result = sets.NO_ELEMENTS
            for each in outer.args:
                result = sets.union(self.ty, result, logic.as_kind(each, SetOf))
            return result
        if outer.form is Form.IMAGE and outer.args[-2] is TRUE:
            bounds, inner = [*zip(outer.binds, outer.args, strict=False)], outer.args[-1]
        else:
            bounds = [(sets.each_of("s", outer), outer)]
            inner = bounds[0][0].term
        item = sets.each_of("e", inner := logic.as_kind(inner, SetOf))
        return sets.image([*bounds, (item, inner)], item.term)

    def _applied(self, function: Closure, key: Closure) -> Term:
        """Computes only one entry of a function that is written here, has an infinite domain, or may be partial."""
        is_lazy = self.ty.cautious and not self.mapped
        unfolds = (is_lazy or function.is_constant) and not function.expr.facts.recursions
        whole = function.unfolded() if unfolds else function
        if whole.op is Op.FUNCTION and (is_lazy or whole is function or whole.parts[0].is_unlisted()):
            return logic.shared(self.term(key), partial(self._entry, whole), "key")
        return functions.applied(self.ty, self.term(function), self.term(key))

    def _entry(self, function: Closure, key: Term) -> Term:
        is_key = member(self, key, function.parts[0])
        return logic.conditional(self.ty, is_key, self.inside(function, key), UNDEFINED)

    def _of_functions(self, closure: Closure, parts: list[Closure]) -> Term | None:
        ty = self.ty
        match closure.op:
            case Op.FUNCTION:
                [(key, keys)], body = self.bounds(closure)
                return functions.function(ty, key, keys, self.term(body) if key.type else UNDEFINED)
            case Op.APPLY:
                return self.calls.entry(closure) or self._applied(*parts)
            case Op.EXCEPT:
                return translate_except(self, closure)
            case Op.SELECT:
                sequence = functions.as_sequence(ty, self.term(parts[0]))
                item = Local(parts[1].operator()[0].parameters[0].name, functions.item_type(sequence))
                if not item.type:
                    return sequence
                return functions.selected(item, sequence, self.formula(parts[1].applied(item.term)), item.term)
            case Op.RECORD:
                return functions.record(ty, closure.expr.data, [*map(self.term, parts)])
            case Op.TUPLE:
                return functions.tuple_of([*map(self.term, parts)])
            case Op.DOMAIN if not self.mapped and (whole := self.parameters.unfolded(parts[0])).op is Op.FUNCTION:
                table = self.term(parts[0])  # without values, its type has no keys either
                return functions.keys(ty, table) if is_inhabited(table.type) else self.set(whole.parts[0])
            case op if op in _STRICT:
                terms = [*map(self.term, parts)]
                found: Term = _STRICT[op](ty, *terms)  # type: ignore[operator]
                if op in (Op.CONCAT, Op.LENGTH, Op.SUBSEQUENCE, Op.TAIL) and ty.has_strings(terms[0].type):
                    return self._of_text(closure, terms, found)
                return found
        return None

    def _of_text(self, closure: Closure, operands: Sequence[Term], of_sequences: Term) -> Term:
        """An operation on sequences whose operand can be a string, for which TLC has it, too.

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
        if not all(is_inhabited(each.type) for each in (*operands, of_sequences) if each is not functions.NO_ENTRIES):
            ty.refusals.append(refusal)  # the term would lose its operands, and so seem equal to others
        strings = find(operand.type, Enum)
        type_ = INT if closure.op is Op.LENGTH else ty.join(of_sequences.type, (strings,), (ty.enum(_COMPUTED),))
        return Term(Form.IF, type_, (logic.is_member(operand, strings), UNDEFINED, of_sequences))


_STRICT = {
    Op.DOMAIN: functions.keys, Op.SINGLETON: functions.singleton, Op.IS_FUNCTION: functions.is_function,
    Op.MERGE: functions.merged, Op.LENGTH: functions.sequence_length, Op.APPEND: functions.appended,
    Op.HEAD: functions.head, Op.TAIL: functions.tail,
    Op.CONCAT: functions.concatenated, Op.SUBSEQUENCE: functions.subsequence,
}  # fmt: skip


def _place(closure: Closure) -> Span | None:
    """Its place, or within the library that of an argument."""
    return closure.expr.span or next(filter(None, map(_place, closure.arguments())), None)


def _refuse(closure: Closure) -> Term:
    span = closure.expr.span
    if closure.op in _INFINITE:
        name = _INFINITE[closure.op]
        hint = f"use a finite set, or replace it in the configuration: `{name} <- Finite{name}`"
        raise Unsupported(f"the infinite set `{name}` would have to be listed", span, hint)
    if closure.op is Op.TO_STRING:
        message = "a string is computed from the state, or from a set or a function"
        raise Unsupported(message, span, "use the value itself")
    if closure.op is Op.LAMBDA:
        raise BadModule("this operator needs arguments", span, "add them")
    what = "a temporal formula" if closure.level is Level.TEMPORAL else "`\\cdot`"
    raise Unsupported(f"{what} is not supported here", span, "use it as a whole property or action")
