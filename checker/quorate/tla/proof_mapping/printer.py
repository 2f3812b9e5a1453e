"""Formulas about the translation of a module as TLA+ about the module. No verdict trusts this text.

The text has only the operators of the standard modules, and TLC can evaluate it unless it must range over all numbers.
"""

from collections.abc import Sequence
from dataclasses import replace
from functools import reduce

from quorate.export import terms
from quorate.export.expressions import TlaExpressions, TlaScope
from quorate.export.names import Names
from quorate.export.terms import AND, OPEN, OR, Row, Tla, call, head_and_body, infix, join_rows, list_rows
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import conjuncts
from quorate.language.analyses.unbounded_types import type_bounds_read
from quorate.language.ir import build
from quorate.language.load import with_total_maps
from quorate.language.traverse import children, free_uids, rebuild
from quorate.tla.proof_mapping.expansion import expand
from quorate.tla.proof_mapping.finite_domains import FiniteDomains
from quorate.tla.proof_mapping.module_terms import Domain, Field, IsMember, Sentinel
from quorate.tla.proof_mapping.notations import PLAIN, Notation, Notations, field_key
from quorate.tla.proof_mapping.options import OptionRemover
from quorate.tla.resolve.expressions import Definition
from quorate.tla.translate.translation import Translation
from quorate.tla.translate.typed.types import Record, Tuple
from quorate.tla.values.forms import Value
from quorate.tla.write.names import field_name
from quorate.tla.write.spec import WrittenSpec

_TOP, _TRUE, _FALSE = TlaScope(), Tla("TRUE"), Tla("FALSE")


class ModulePrinter(TlaExpressions):
    """Prints formulas about `spec`, which is the translation with total maps. A union is printed as its member."""

    def __init__(self, spec: ir.Spec, written: WrittenSpec, translation: Translation) -> None:
        self._written = written
        self._ty = translation.ty
        self._model = translation.model
        words = {**written.variables, **{name: constant.word for name, constant in written.constants.items()}}
        given = {("value", name): word for name, word in words.items()}
        given |= {("type", name): sort.word for name, sort in written.sorts.items()}
        given |= {("taken", word): word for word in self._model.root.names}
        super().__init__(with_total_maps(spec), Names(self._model.modules.root.name, given))
        self._notations = Notations(self.spec, written, translation.ty)

    def text(self, formula: ir.Expr) -> str:
        """Return the formula on one line."""
        return self._formula(formula).text

    def conjunction(self, formulas: Sequence[ir.Expr]) -> list[str]:
        """Return the lines of a list of the formulas, without those that are trivially true."""
        wholes = map(self._formula, formulas)
        printed = dict.fromkeys(part for whole in wholes for part in _operands(AND, whole))
        return terms.bullets(AND, (conjunct.lines() for conjunct in printed if conjunct != _TRUE))

    def _formula(self, formula: ir.Expr) -> Tla:
        finite = FiniteDomains(self.analysis).restrict(expand(formula, self.analysis, self._is_in_module))
        return self.term(OptionRemover(self.spec, self._notations).rewrite(finite), _TOP)

    def ranking_definition(self, name: str, clause: ir.LeadsTo, ranking: ir.Ranking) -> str:
        """Return the definition with the ranking for a clause, in the form of `translate.behaviour.rankings`."""

        def item(binders: Sequence[ir.Binder], body: ir.Expr, *, is_set: bool = True) -> str:
            bindings, text = self._bind_all((*clause.binders, *binders), body)
            heads = [f"{word} \\in {among}" for word, among in bindings[len(clause.binders) :]]
            if is_set and heads:
                text = bindings[-1][1] if text == _TRUE.text else f"{{{heads[-1]} : {text}}}"
                heads.pop()
            return "".join(f"[{head} |-> " for head in heads) + text + "]" * len(heads)

        def listed(items: Sequence[str], indent: int) -> str:
            return "<<" + f",\n{' ' * (indent + 2)}".join(items) + ">>"

        true = build.boolean(True, clause.span)
        sets = [item(_without_dummy(each), each.where or true) for each in ranking.sets]
        keys = ((hint.least, hint.order.left) for hint in ranking.least if isinstance(hint.order, ir.Binary))
        least = [item([bound], key, is_set=False) for bound, key in keys if isinstance(key.type, ty.Int | ty.Range)]
        fields = [f"while |-> {item((), ranking.condition)}"] if ranking.condition else []
        fields += [f"least |-> {listed(least, 15)}"] if least else []
        body = (
            "[" + ",\n     ".join([f"decreases |-> {listed(sets, 19)}", *fields]) + "]" if fields else listed(sets, 4)
        )
        parameters = ", ".join(word for word, _ in self._bind_all(clause.binders, true)[0])
        return f"{name}{f'({parameters})' if parameters else ''} ==\n    {body}"

    def _bind_all(self, binders: Sequence[ir.Binder], body: ir.Expr) -> tuple[list[tuple[str, str]], str]:
        """Return each bound name with its set, and the text of an expression in their scope."""
        whole = ir.Quantified("exists", tuple(binders), None, body, type=ty.Bool(), span=body.span)
        finite = FiniteDomains(self.analysis).restrict
        expanded = expand(whole, self.analysis, self._is_in_module)
        plain = OptionRemover(self.spec, self._notations).rewrite(rebuild(expanded, [*map(finite, children(expanded))]))
        assert isinstance(plain, ir.Quantified)
        scope, bindings = _TOP, list[tuple[str, str]]()
        for binder in plain.binders:
            among = self.term(binder.domain, scope) if binder.domain else self.type_set(binder.type)
            word, scope = self.bind(binder, scope)
            bindings.append((word, among.parenthesize_for(OPEN).text))
        return bindings, self.term(plain.body, scope).text

    def _is_in_module(self, name: str) -> bool:
        """Whether the root module has this definition, and a call needs no conversion of options."""
        original = self._model.root.find(name)
        translated = self.analysis.definitions[name]
        types = [translated.type, *(parameter.type for parameter in translated.parameters)]
        return (
            isinstance(original, Definition)
            and original.span == self._written.origins[translated.span.line - 1]
            and len(original.parameters) == len(translated.parameters)
            and not any(isinstance(part, ty.Option) for type_ in types for part in ty.types_in(type_))
        )

    # --- types --------------------------------------------------------------------------------------

    def constant_set(self, name: str) -> Tla:
        """Return the set of all values of a constant."""
        declared = next(constant for constant in self.spec.constants if constant.name == name)
        return self.type_set(declared.type, self._notations.notation_of_name(name))

    def type_set(self, type_: ty.Type, notation: Notation = PLAIN) -> Tla:
        """Return the set of all values of a type."""
        match type_:
            case ty.Range(low, high) if type_bounds_read(high):
                return Tla("Int" if type_bounds_read(low) else "Nat")
            case ty.Range(low, high):
                return infix(self._formula(low), "..", self._formula(high))
            case ty.Enum():
                return terms.set_of([*map(self._literal, self._notations.atoms(type_))])
            case ty.Option(item):
                none = self._literal(self._notations.sentinel(type_, notation))
                return infix(self.type_set(item, notation), "\\union", terms.set_of([none]))
            case ty.Set(item):
                return terms.subsets(self.type_set(item, notation.elements))
            case ty.Seq(_, item):
                return call("Seq", self.type_set(item, notation.values))
            case ty.Map(key, ty.Option(item)) if notation.is_partial:
                name, _ = self._fresh_name("keys", _TOP)
                functions = Tla(f"[{name} -> {self.type_set(item, notation.values).text}]")
                subsets = terms.subsets(self.type_set(key, notation.keys))
                return join_rows(Row("UNION ", terms.image(functions, name, subsets)), level=OPEN)
            case ty.Map(key, value):
                return Tla(
                    f"[{self.type_set(key, notation.keys).text} -> {self.type_set(value, notation.values).text}]"
                )
            case ty.Record() if union := ty.union_decl(self.spec, type_):
                return _union([self.type_set(member, notation) for member in union.members.values()])
            case ty.Record(name):
                fields = ty.fields(self.spec, type_)
                sets = [self.type_set(part, self._notations.field_notation(type_, field)) for field, part in fields]
                if isinstance(product := self._written.types.products[name], Tuple):
                    return Tla("({})".format(" \\X ".join(factor.atom.text for factor in sets)))
                return join_rows(
                    *list_rows("[", [(f"{x}: ", y) for x, y in zip(product.fields, sets, strict=True)], "]")
                )
        return super().type_set(type_)

    def _literal(self, value: Value) -> Tla:
        return Tla(self._model.order.text(value))

    # --- expressions --------------------------------------------------------------------------------

    def term(self, expr: ir.Expr, scope: TlaScope) -> Tla:
        """Return the text of an expression that has no options."""
        match expr:
            case ir.Const(value, type=ty.Enum() as enum):
                return self._literal(self._notations.atoms(enum)[value])
            case Sentinel(atom):
                return self._literal(atom)
            case Domain(function):
                return Tla(f"DOMAIN {self.term(function, scope).atom.text}", terms.LEVELS["SUBSET"])
            case IsMember():
                return self._member_test(expr, scope, is_wanted=True)
            case ir.Not(IsMember() as test):
                return self._member_test(test, scope, is_wanted=False)
            case ir.And(items) | ir.Or(items):
                return _junction(
                    AND if isinstance(expr, ir.And) else OR, [self.term(operand, scope) for operand in items]
                )
            case ir.Binary("=>", left, right) if self.term(right, scope) == _FALSE:
                *others, last = conjuncts(left)
                denial = self.term(build.negate(last), scope)
                return _implication(_junction(AND, [self.term(operand, scope) for operand in others]), denial)
            case ir.Binary("=>", left, right):
                return _implication(self.term(left, scope), self.term(right, scope))
            case ir.Quantified("forall", where=None):
                return _TRUE if (whole := super().term(expr, scope)).rows[-1].part == _TRUE else whole
            case ir.If(_, then, otherwise) if (same := self.term(then, scope)) == self.term(otherwise, scope):
                return same
            case Field(whole, record, field):
                return join_rows(Row("", self.term(whole, scope).atom, self._selector(record, field)))
            case ir.Construct(fields, type=ty.Record(name)):
                return _record_or_tuple(
                    self._written.types.products[name], [self.term(operand, scope) for operand in fields]
                )
            case ir.WithField(whole, field, value):
                return self._except(whole, self._selector(expr.type, field), value, scope)
            case ir.WithAt(whole, key, value):
                return self._except(whole, f"[{self.term(key, scope).text}]", value, scope)
            case ir.Prefix(whole, end):
                return call("SubSeq", self.term(whole, scope), Tla("1"), self.term(end, scope))
            case ir.Suffix(whole, start) if not (isinstance(start, ir.Const) and start.value == 2):
                sequence = self.term(whole, scope)
                return call("SubSeq", sequence, self.term(start, scope), call("Len", sequence))
            case ir.Divide(operator, left, right):
                sign = "%" if operator == "%" else "\\div"
                return infix(self.term(left, scope).atom, sign, self.term(right, scope).atom).atom
            case ir.Call(name, arguments):
                return call(name, *(self.term(operand, scope) for operand in arguments))
        return super().term(expr, scope)

    def _selector(self, record: ty.Type, field: str) -> str:
        key = field_key(self._written.types.products[ty.show(record)], field)
        return f"[{key}]" if isinstance(key, int) else f".{key}"

    def _except(self, whole: ir.Expr, path: str, value: ir.Expr, scope: TlaScope) -> Tla:
        return head_and_body(f"[{self.term(whole, scope).atom.text} EXCEPT !{path} =", self.term(value, scope), "]")

    def _comparison_term(self, operator: str, type_: ty.Type, left: Tla, right: Tla) -> Tla:
        return infix(left, operator, right)

    def _limit_length(self, sequence: Tla, expr: ir.Append | ir.Concat | ir.SeqLiteral, scope: TlaScope) -> Tla:
        return sequence

    # --- choices and repetition ---------------------------------------------------------------------

    def _choose_term(self, expr: ir.First, scope: TlaScope) -> Tla:
        name, inner = self._fresh_name("x", scope)
        return head_and_body(
            f"CHOOSE {name} \\in {self.term(expr.operand, inner).parenthesize_for(OPEN).text} :", _TRUE
        )

    def _extreme(self, expr: ir.Extreme, scope: TlaScope) -> Tla:
        candidates = self._set_of((expr.binder,), expr.where, build.use(expr.binder), scope).parenthesize_for(OPEN).text
        best, with_best = self.bind(expr.binder, scope)
        other, with_both = self.bind(expr.binder, with_best)
        keys = self.term(expr.key, with_both), self.term(expr.key, with_best)
        is_beaten = infix(keys[0], "<=" if expr.kind == "max" else ">=", keys[1])
        return head_and_body(
            f"CHOOSE {best} \\in {candidates} :", head_and_body(f"\\A {other} \\in {candidates} :", is_beaten)
        )

    def _iteration_term(self, expr: ir.Fold | ir.Closure | ir.Recursive | ir.Recur, scope: TlaScope) -> Tla:
        match expr:
            case ir.Fold():
                return self._fold(expr, scope)
            case ir.Recursive(arguments, binders, _, body):
                again, outer = self._fresh_name("Again", scope)
                inner = replace(outer, recursion=(again, ""))
                parameters = []
                for binder in binders:
                    name, inner = self.bind(binder, inner)
                    parameters.append(name)
                return _let_recursive(
                    again, parameters, self.term(body, inner), [self.term(x, outer) for x in arguments]
                )
            case ir.Recur(arguments) if scope.recursion:
                return call(scope.recursion[0], *(self.term(each, scope) for each in arguments))
        raise AssertionError(f"no translation has a {type(expr).__name__}")

    def _fold(self, expr: ir.Fold, scope: TlaScope) -> Tla:
        """Return a recursion over a set. It takes the greatest number last, and other elements in any order."""
        (element, total), is_sum = expr.binders, expr.kind == "sum"
        again, outer = self._fresh_name("Total" if is_sum else "Folded", scope)
        rest, inner = self._fresh_name("rest", outer)
        last, inner = self.bind(element, inner)
        other, _ = self._fresh_name("other", inner)
        is_last = (
            f"\\A {other} \\in {rest} : {other} <= {last}" if ty.is_ordered(element.type) and not is_sum else "TRUE"
        )
        earlier = f"{again}({rest} \\ {{{last}}})"
        step = self.term(expr.body, replace(inner, names={**inner.names, total.uid: earlier}))
        body = join_rows(
            Row(f"IF {rest} = {{}} THEN ", self.term(expr.initial, outer)),
            Row(f"ELSE LET {last} == CHOOSE {last} \\in {rest} : {is_last} IN ", step),
            level=OPEN,
        )
        return _let_recursive(again, [rest], body, [self._set_of((element,), expr.where, build.use(element), outer)])

    # --- unions -------------------------------------------------------------------------------------

    def _member_test(self, test: IsMember, scope: TlaScope, *, is_wanted: bool) -> Tla:
        """Return a test that compares no values of different kinds, except model values, as TLC demands."""
        value = self.term(test.operand, scope)
        member = test.member
        members = test.members
        model_values = [other for other in members if self._notations.has_only_model_values(other)]
        rivals = [other for other in members if other != member and other not in model_values]
        products = [self._written.types.products.get(ty.show(other)) for other in (member, *rivals)]
        if member in model_values or (isinstance(member, ty.Enum) and not rivals):
            return self._is_in(value, [member], is_wanted=is_wanted)
        if isinstance(member, ty.Enum) or not rivals:
            return self._is_in(value, [other for other in members if other != member], is_wanted=not is_wanted)
        records = tuple(product for product in products if isinstance(product, Record))
        if len(records) < len(products):
            return self._is_in(value, [member], is_wanted=is_wanted)
        guard = self._is_in(value, model_values, is_wanted=not is_wanted)
        return _junction(AND if is_wanted else OR, [guard, self._record_test(value, records, is_wanted=is_wanted)])

    def _is_in(self, value: Tla, members: Sequence[ty.Type], *, is_wanted: bool) -> Tla:
        """Return the test for any of these members. It has one part for each, so that TLC lists no infinite set."""
        tests = []
        for member in members:
            atoms = self._notations.atoms(member) if isinstance(member, ty.Enum) else []
            if atoms:
                tests.append(self._is_one_of(value, atoms, is_wanted=is_wanted))
            else:
                tests.append(infix(value, "\\in" if is_wanted else "\\notin", self.type_set(member)))
        return _junction(OR if is_wanted else AND, tests)

    def _is_one_of(self, value: Tla, atoms: Sequence[Value], *, is_wanted: bool) -> Tla:
        literals = [*map(self._literal, atoms)]
        if len(literals) == 1:
            return infix(value, "=" if is_wanted else "#", literals[0])
        return infix(value, "\\in" if is_wanted else "\\notin", terms.set_of(literals))

    def _record_test(self, value: Tla, records: tuple[Record, ...], *, is_wanted: bool) -> Tla:
        """Return the test for the first of the records: by a field such as `type`, if all have it, or by its fields."""
        wanted = records[0]
        for name in wanted.fields:
            tags = self._ty.field_literals(wanted, name)
            is_common = all(name in record.fields for record in records)
            if tags and is_common and all(self._ty.record_with_tag(records, name, tag) for tag in tags):
                field = join_rows(Row("", value.atom, f".{field_key(wanted, field_name(name))}"))
                return self._is_one_of(field, tags, is_wanted=is_wanted)
        fields = terms.set_of([*map(self._literal, wanted.fields)])
        return infix(Tla(f"DOMAIN {value.atom.text}"), "=" if is_wanted else "#", fields)


def _without_dummy(ranked: ir.RankingSet) -> Sequence[ir.Binder]:
    """Return the bound names of a set, or none for `{b in Bool | F}`, which stands for the condition F."""
    match ranked:
        case ir.RankingSet((ir.Binder(type=ty.Bool(), domain=None) as only,), ir.Node() as where):
            return ranked.binders if only.uid in free_uids(where) else ()
    return ranked.binders


def _union(sets: Sequence[Tla]) -> Tla:
    return reduce(lambda left, right: infix(left, "\\union", right), sets)


def _operands(operator: str, formula: Tla) -> list[Tla]:
    return [row.part for row in formula.rows] if formula.operator == operator else [formula]


def _junction(operator: str, items: Sequence[Tla]) -> Tla:
    """Return a conjunction or disjunction without repeated items: the tests for a member and for its tag look alike."""
    neutral, decisive = (_TRUE, _FALSE) if operator == AND else (_FALSE, _TRUE)
    flat = (part for item in items for part in _operands(operator, item))
    operands = [operand for operand in dict.fromkeys(flat) if operand != neutral]
    return decisive if decisive in operands else terms.junction(operator, operands or [neutral])


def _implication(premise: Tla, conclusion: Tla) -> Tla:
    if conclusion in (premise, _TRUE) or premise == _FALSE:
        return _TRUE
    return conclusion if premise == _TRUE else infix(premise, "=>", conclusion)


def _record_or_tuple(product: Record | Tuple, values: Sequence[Tla]) -> Tla:
    if isinstance(product, Tuple):
        return join_rows(*list_rows("<<", [("", value) for value in values], ">>"))
    return join_rows(*list_rows("[", [(f"{x} |-> ", y) for x, y in zip(product.fields, values, strict=True)], "]"))


def _let_recursive(name: str, parameters: Sequence[str], body: Tla, arguments: Sequence[Tla]) -> Tla:
    return join_rows(
        Row("LET RECURSIVE ", call(name, *(Tla("_") for _ in parameters))),
        Row(f"    {call(name, *map(Tla, parameters)).text} == ", body),
        Row("IN ", call(name, *arguments)),
        level=OPEN,
    )
