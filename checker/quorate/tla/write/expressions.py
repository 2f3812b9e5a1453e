"""The text of terms. Each is written at a wanted type, which can be wider or narrower than its own."""

from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from quorate.support.frozen import frozen
from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.definedness import after_evaluating
from quorate.tla.translate.typed.substitution import Substitution
from quorate.tla.translate.typed.terms import TRUE, Choice, Constant, Form, Local, Term, number
from quorate.tla.translate.typed.types import (
    BOOL,
    INT,
    Elements,
    Interval,
    Map,
    Member,
    Product,
    Seq,
    SetOf,
    Tuple,
    Type,
    Types,
    find_member,
    has_union,
)
from quorate.tla.write import conversions, ordering
from quorate.tla.write.declarations import Declarations
from quorate.tla.write.definitions import Definitions
from quorate.tla.write.entries import common_changed_entry
from quorate.tla.write.layout import Doc, Group, Mark, comma_list, flat_text
from quorate.tla.write.names import Names, field_name
from quorate.tla.write.ranges import PICKED_SLOT, Ranges, without_sentinel
from quorate.tla.write.scope import Code, Scope
from quorate.tla.write.scope import Precedence as P

_GENERIC_FORMS = frozenset({Form.SET, Form.IMAGE, Form.UNION, Form.TUPLE, Form.FUNCTION})
"""Forms that can be written at any member of their kind."""
_SEQUENCE_FORMS = frozenset({Form.APPEND, Form.CONCAT, Form.TAIL, Form.SELECT})
_JOINING_FORMS = frozenset(
    {Form.IF, Form.SET, Form.TUPLE, Form.UNION, Form.MINUS, Form.INTERSECT, Form.CONCAT, Form.MERGE}
)
"""Forms whose operands must agree in their type."""
_OPPOSITES = {"==": "!=", "in": "not in", "is": "is not", "!=": "=="}
_SET_OPERATORS = {Form.UNION: ("union", P.SUM), Form.MINUS: ("minus", P.SUM), Form.INTERSECT: ("intersect", P.PRODUCT)}


@frozen
class Style:
    """Options for writing a spec.

    `unbounded`: numbers have no guessed ranges. `for_proof`: the keys of functions have none either.
    """

    unbounded: bool = False
    for_proof: bool = False


OLD = "old("


class ExpressionWriter:
    """Writes terms, and collects the types, definitions and constants that they need."""

    def __init__(self, ty: Types, names: Names, ranges: Ranges, style: Style) -> None:
        self._for_proof = style.for_proof
        self.ty = ty
        self.names = names
        self.scope = Scope(names)
        self.types = Declarations(ty, names, ranges, self._interval_text, style.unbounded, style.for_proof)
        self.definitions = Definitions(self)
        self.constants: dict[Constant, Type] = {}

    def code(self, term: Term, wanted: Type) -> Code:
        """Write a term at the wanted type, with a conversion if its own type differs."""
        if not term.type or not wanted:
            return self.definitions.write_undefined(wanted)
        if self.scope.is_step and term.reads and not term.next:
            with self.scope.block(is_step=False):
                inner = self.code(term, wanted)
            return Code(Group(OLD, inner.doc, ")"), P.ATOM, inner.needs_type)
        if code := self._write_passing_type(term, wanted):
            return code
        if len(term.type) > 1 and term.type != wanted:
            return self._write_from_union(term, wanted)
        member = conversions.corresponding_member(self.ty, term.type[0], wanted)
        if term.type == wanted or (wanted == (member,) and self._needs_no_conversion(term, member)):
            return (
                self._write_logic(term) or self._write_set_form(term, wanted) or self._write_function_form(term, wanted)
            )
        if member is None:
            return self.definitions.write_undefined(wanted)
        if len(wanted) > 1:
            return self._write_into_union(term, member, wanted)
        return self.code(conversions.convert_member(self.ty, term, member), wanted)

    def standalone_code(self, term: Term, wanted: Type | None = None) -> Code:
        """Write a term for a place that does not give it a type."""
        code = self.code(term, wanted := wanted or term.type)
        return self.definitions.force_type(code, wanted) if code.needs_type else code

    def item_code(self, term: Term, wanted: Type) -> Code:
        """Write a term for a place that is first typed without its context.

        Different members of a union would conflict there.
        """
        joins = term.without_names.form in _JOINING_FORMS and term.without_names.args
        return self.standalone_code(term, wanted) if joins and has_union(wanted) else self.code(term, wanted)

    def formula(self, term: Term, precedence: P = P.BINDER) -> Doc:
        """Write a Boolean term, in parentheses if it binds less tightly than the precedence."""
        return self.code(term, BOOL).as_operand(precedence)

    def binder_set(self, among: Term) -> Doc:
        """Write a set after the `in` of a bound name."""
        if among.form is Form.NUMBERS:
            return self.types.infinite_type(is_signed=among.data)
        if among.form is Form.ALL_VALUES:
            return self.types.name(sets.item_type(among), PICKED_SLOT)
        if among.form is Form.RANGE:
            return Group(
                self.code(among.args[0], INT).as_operand(P.SUM), "..", self.code(among.args[1], INT).as_operand(P.SUM)
            )
        if among.form is Form.KEYS and isinstance(domain := sets.static_domain(among), Interval | Product):
            return self.types.key_type_text(among.args[0].type[0])  # type: ignore[arg-type]
        if among.form is Form.SET and sets.static_domain(among) == Elements(values=frozenset({False, True})):
            return "Bool"
        if functions.is_function_type(self.ty, among):
            member, domain = find_member(sets.item_type(among), Map), sets.static_domain(among.args[0])
            values = self._interval_text(domain) if isinstance(domain, Interval) else self.types.text(member.value)
            return f"Map[{self.types.key_type_text(member)}, {values}]"
        return self.standalone_code(among).as_operand(P.SUM)

    def binding(self, name: Local, among: Term) -> Doc:
        """Write `x in S`, and bind the name until the end of the enclosing block."""
        domain = self.binder_set(among)
        return Group(f"{self.scope.bind(name)} in ", domain)

    def place(self, term: Term) -> Doc:
        """Write a term as it stands before `:=` or a field, where an option needs no `the`."""
        if term.form is Form.INDEX and not (self.scope.is_step and term.reads and not term.next):
            keys = self.ty.key_type(term.args[0].type[0])  # type: ignore[arg-type]
            return Group(
                self.standalone_code(term.args[0]).as_operand(P.ATOM), "[", self.code(term.args[1], keys).doc, "]"
            )
        if term.form is Form.AS and without_sentinel(self.ty, term.args[0].type) == term.type:
            term = term.args[0]
        return self.standalone_code(term).as_operand(P.ATOM)

    def _interval_text(self, domain: Interval) -> str:
        with self.scope.block(is_new=True):
            named = (
                domain.term.form is Form.NAMED and not domain.term.data.local and domain.term.args[0].form is Form.RANGE
            )
            return flat_text(self.binder_set(domain.term if named else domain.term.without_names))

    # --- conversions --------------------------------------------------------------------------------

    def _write_passing_type(self, term: Term, wanted: Type) -> Code | None:
        """Write a form that passes the wanted type on to its operands. Returns None for any other form."""
        match term.form, term.args:
            case Form.IF | Form.FUNCTION, _ if self._for_proof and (code := self._write_entry_update(term, wanted)):
                return code
            case Form.IF, (test, yes, no):
                first, second = self.code(yes, wanted), self.code(no, wanted)
                head = Group("if ", self.formula(test, P.IMPLIES), Mark.GAP, "then ", first.as_operand(P.IMPLIES))
                tail = second.doc.parts if no.form is Form.IF and isinstance(second.doc, Group) else (second.doc,)
                return Code(Group(head, Mark.BREAK, "else ", *tail), P.BINDER, first.needs_type)
            case Form.LET, _:
                return self.definitions.write_let(term, wanted)
            case Form.NAMED, _:
                return self.definitions.write_named(term, wanted)
            case Form.PRIMED, (operand,):
                with self.scope.block(is_step=False):
                    return self.code(operand, wanted)
            case Form.AS, (operand,) if term.type == wanted or self.ty.join(operand.type, term.type) == term.type:
                return self.code(operand, wanted)
        return None

    def _write_entry_update(self, cases: Term, wanted: Type) -> Code | None:
        """Write cases that all change one entry of a partial map as one `updated`. Returns None for other terms."""
        member = wanted[0]
        is_partial = wanted == cases.type == (member,) and isinstance(member, Map) and not self.ty.is_total(member)
        if not is_partial or self.scope.is_step or not (entry := common_changed_entry(cases)):
            return None
        assert isinstance(member, Map)
        whole = self.standalone_code(entry[0])
        key = self.item_code(entry[1], member.key)
        values = member.value

        def value(case: Term) -> Doc:
            match case.form, case.args:
                case Form.IF, (test, yes, no):
                    head = Group("(if ", self.formula(test, P.IMPLIES), Mark.GAP, "then ", value(yes))
                    return Group(head, Mark.BREAK, "else ", value(no), ")")
                case Form.UPDATED, (_, _, new):
                    return self.item_code(new, values).as_operand(P.IMPLIES)
                case Form.FUNCTION, _:
                    return "none"
            return Group(whole.as_operand(P.ATOM), "[", key.doc, "]")

        return _call("updated", whole, key, Code(value(cases)))

    def _needs_no_conversion(self, term: Term, member: Member | None) -> bool:
        """Whether a term can be written directly at another member of its kind."""
        actual = term.type[0]
        if isinstance(actual, Map) and isinstance(member, Map) and term.form in (Form.UPDATED, Form.MERGE):
            return actual.domain == member.domain or not (self.ty.is_total(actual) or self.ty.is_total(member))
        return term.form in _GENERIC_FORMS or (
            isinstance(actual, Seq) and isinstance(member, Seq) and term.form in (*_SEQUENCE_FORMS, Form.UPDATED)
        )

    def _write_into_union(self, term: Term, member: Member, union: Type) -> Code:
        """Write a term whose type has one member as a value of a union."""
        if member == (sentinel := self.ty.sentinel(union)) and sentinel is not None:
            evaluated = after_evaluating(self.ty, [term], logic.atom(self.ty, sentinel.atom))
            return self.code(evaluated, union) if term.can_fail else Code("none", P.ATOM, True)
        if self.types.is_boxed(member, union):
            names = [self.types.atom_name(truth) for truth in (True, False)]
            return Code(Group("if ", self.formula(term, P.IMPLIES), " then {} else {}".format(*names)), P.BINDER, True)
        if term.form in (Form.SET, Form.TUPLE):
            return self.code(term, (member,))._replace(needs_type=True)
        return self._write_widened(term, (member,))

    def _write_widened(self, term: Term, own_type: Type) -> Code:
        """Write a term for a place with a wider type, which must not become that of the results of a `fold`."""
        code = self.code(term, own_type)
        needs_own = code.needs_type or term.form is Form.FOLD
        return (self.definitions.force_type(code, own_type) if needs_own else code)._replace(needs_type=True)

    def _write_from_union(self, term: Term, wanted: Type) -> Code:
        """Write a term of a union type at another type."""
        ty, plain = self.ty, without_sentinel(self.ty, term.type)
        if wanted == plain:
            return Code(Group("the ", self.standalone_code(term).as_operand(P.ATOM)), P.PREFIX)
        if term.type == without_sentinel(ty, wanted):
            return self._write_widened(term, term.type)
        convertible = [member for member in term.type if conversions.corresponding_member(ty, member, wanted)]
        if len(convertible) != 1 or convertible[0] == ty.sentinel(term.type):
            return self.code(conversions.convert_union(ty, term, wanted, f"to{self.types.label(wanted)}"), wanted)
        if wanted != (convertible[0],):
            return self.code(Term(Form.AS, (convertible[0],), (term,)), wanted)
        doc = Group(
            self.standalone_code(term).as_operand(P.ATOM), f".{self.types.case_name(convertible[0], term.type)}"
        )
        return (
            Code(Group(doc, f" == {self.types.atom_name(True)}"), P.COMPARE)
            if self.types.is_boxed(convertible[0], term.type)
            else Code(doc)
        )

    # --- forms --------------------------------------------------------------------------------------

    def _write_logic(self, term: Term) -> Code | None:
        """Write a literal, a name, a call, or a form of logic or arithmetic. Returns None for any other form."""
        args, data = term.args, term.data
        match term.form:
            case Form.LITERAL if isinstance(data, int):
                return Code(str(data).lower(), P.PREFIX if data < 0 else P.ATOM)
            case Form.LITERAL:
                self.types.text(term.type)
                return Code(self.types.atom_name(data))
            case Form.LOCAL:
                return Code(self.scope.bound[data])
            case Form.VARIABLE | Form.NEXT:
                return Code(self.names.value(("variable", data), data))
            case Form.CONSTANT:
                self.constants[data] = term.type
                return Code(self.names.value(data, data.word))
            case Form.CALL | Form.RECUR:
                return self.definitions.write_call(term)
            case Form.NOT if args[0].form in (Form.EQUAL, Form.IN, Form.IS) and (
                args[0].next or not self.scope.is_step
            ):
                return self._write_relation(args[0], negated=True)
            case Form.NOT:
                return Code(Group("not ", self.formula(args[0], P.NOT)), P.NOT)
            case Form.EQUAL if implied := self._implied_member(*args):
                return _infix(self._write_relation(term, negated=False).doc, "and", self.formula(implied, P.NOT), P.AND)
            case Form.EQUAL | Form.IN | Form.IS:
                return self._write_relation(term, negated=False)
            case Form.AND | Form.OR:
                sign, precedence = ("and ", P.AND) if term.form is Form.AND else ("or ", P.OR)
                least = P.AND if term.form is Form.AND else P.NOT
                parts = [part for operand in args for part in (Mark.BREAK, sign, self.formula(operand, least))]
                return Code(Group(*parts[2:]), precedence)
            case Form.IMPLIES:
                return _infix(self.formula(args[0], P.OR), "=>", self.formula(args[1], P.IMPLIES), P.IMPLIES)
            case Form.ARITHMETIC if data == "-" and args[0].form is Form.LITERAL and args[0].data == 0:
                return Code(Group("-", self.code(args[1], INT).as_operand(P.ATOM)), P.PREFIX)
            case Form.ARITHMETIC | Form.COMPARE:
                precedence_of_sign = P.COMPARE if term.form is Form.COMPARE else P.SUM if data in "+-" else P.PRODUCT
                left = self.code(args[0], INT).as_operand(max(precedence_of_sign, P.SUM))
                right = self.code(args[1], INT).as_operand(P(precedence_of_sign + 1))
                return Code(Group(left, f" {data}", Mark.GAP, right), precedence_of_sign)
            case Form.CHOOSE if data is not Choice.ANY and not self.ty.is_ordered(term.type):
                candidates = sets.image([(name := term.binds[0], args[0])], name.term, args[1])
                with suppress(ordering.InterleavedOrder):
                    return self.code(ordering.least_element(self.ty, candidates), term.type)
                with self.scope.block():
                    return self._write_binder(term, is_unique=True)
            case Form.FORALL | Form.EXISTS | Form.CHOOSE | Form.EXTREME | Form.SUM | Form.FOLD:
                with self.scope.block():
                    return self._write_binder(term)
        return None

    def _implied_member(self, field: Term, tag: Term) -> Term | None:
        """Return `m is R`, if only that record of a union can satisfy `m.type == tag`.

        A proof then skips the others.
        """
        if field.form is not Form.FIELD or tag.literal is None or field.size > logic.MAX_REPEATED_SIZE:
            return None
        record = self.ty.record_with_tag(field.args[0].type, field.data, tag.literal)
        return logic.has_member_type(field.args[0], record) if record else None

    def _write_relation(self, term: Term, *, negated: bool) -> Code:
        """Write an EQUAL, IN or IS term, or its negation."""
        both, (first, *others) = term.data, term.args
        right: Doc
        if term.form is Form.IS:
            left = self.standalone_code(first)
            is_optional = self.ty.sentinel(first.type)
            if both == is_optional or (is_optional and len(first.type) == 2):
                sign = "==" if both == is_optional else "!="
                right = "none"
            else:
                sign, right = "is", self.types.case_name(both, first.type)
        elif term.form is Form.IN:
            among, sign = others[0], "in"
            left = (
                self.standalone_code(first, both)
                if first.type == both or sets.item_type(among) != both
                else self.item_code(first, both)
            )
            is_range = among.form is Form.RANGE and both == INT
            right = (
                self.binder_set(among) if is_range else self.standalone_code(among, (SetOf(both),)).as_operand(P.SUM)
            )
        else:
            left, second = (self.code(side, both) for side in term.args)
            if left.needs_type:
                left, second = (
                    (self.definitions.force_type(left, both), second) if second.needs_type else (second, left)
                )
            sign, right = "==", second.as_operand(P.SUM)
        return _infix(left.as_operand(P.SUM), _OPPOSITES[sign] if negated else sign, right, P.COMPARE)

    def _write_binder(self, term: Term, *, is_unique: bool = False) -> Code:
        """Write a quantifier, a choice, an extreme, a sum or a fold.

        A choice is written so that a tie fails if it `is_unique`.
        """
        form = term.form
        word = "max" if is_unique else term.data if form is Form.EXTREME else form.name.lower()
        first = self.standalone_code(term.args[1], term.type).as_operand(P.IMPLIES) if form is Form.FOLD else ""
        bindings = [self.binding(term.binds[0], term.args[0])]
        while form in (Form.FORALL, Form.EXISTS) and term.args[1].form is form and not self.scope.is_step:
            term = term.args[1]
            bindings.append(self.binding(term.binds[0], term.args[0]))
        head = Group(f"{word} ", comma_list(bindings))
        body = term.args[-1]
        if form is Form.FOLD:
            head = Group(head, f" from {self.scope.bind(term.binds[1])} = ", first)
        if form in (Form.EXTREME, Form.CHOOSE):
            condition = self._where_clause(TRUE if form is Form.EXTREME else body, P.IMPLIES if is_unique else P.BINDER)
            return Code(Group(head, *condition, " by 0" * is_unique), P.BINDER)
        return Code(Group(head, ":", Mark.BREAK, self.code(body, term.type).doc), P.BINDER)

    def _write_set_form(self, term: Term, wanted: Type) -> Code | None:
        """Write a form about sets. Returns None for any other form."""
        args = term.args
        item = wanted[0].item if isinstance(wanted[0], SetOf) else ()
        match term.form:
            case Form.WHOLE:
                return Code(self.types.text(item))
            case Form.NUMBERS:
                name = sets.element_name("n", term)
                return self.code(Term(Form.IMAGE, term.type, (term, TRUE, name.term), binds=(name,)), wanted)
            case Form.SET:
                items = [self.item_code(element, item) for element in args]
                return Code(
                    comma_list((code.as_operand(P.SUM) for code in items), "{", "}"),
                    P.ATOM,
                    not items or items[0].needs_type,
                )
            case Form.RANGE:
                return Code(Group("(", self.binder_set(term), ")"))
            case Form.UNION | Form.MINUS | Form.INTERSECT:
                sign, precedence = _SET_OPERATORS[term.form]
                left, right = (self.code(operand, wanted) for operand in args)
                if left.needs_type and term.form is Form.UNION:
                    left, right = right, left
                return _infix(
                    left.as_operand(precedence), sign, right.as_operand(P(precedence + 1)), precedence
                )._replace(needs_type=left.needs_type)
            case Form.SUBSET:
                return _infix(
                    self.standalone_code(args[0], term.data).as_operand(P.SUM),
                    "subset",
                    self.code(args[1], term.data).as_operand(P.SUM),
                    P.COMPARE,
                )
            case Form.SIZE if args[0].form is Form.KEYS and len(sets.item_type(args[0])) > 1:  # it may be a type
                key = sets.element_name("key", args[0])
                return _call(
                    "size", self.standalone_code(Term(Form.IMAGE, args[0].type, (*args, TRUE, key.term), binds=(key,)))
                )
            case Form.SIZE:
                return _call("size", self.standalone_code(args[0]))
            case Form.SUBSETS:
                return _call("subsets", self.standalone_code(args[0]))
            case Form.ALL_FUNCTIONS:
                return self.code(args[1], wanted)
            case Form.KEY_TYPE:
                return Code(self.types.key_type_text(term.data))
            case Form.HAS_KEY:
                return Code(Group(self.place(Term(Form.INDEX, BOOL, args)), " != none"), P.COMPARE)
            case Form.KEYS if isinstance(
                sets.static_domain(term), Product
            ):  # a record is a set only after a bound name
                key = sets.element_name("k", term)
                return self.code(Term(Form.IMAGE, term.type, (term, TRUE, key.term), binds=(key,)), (SetOf(item),))
            case Form.KEYS if self.ty.is_total(member := args[0].type[0]):  # type: ignore[arg-type]
                keys = self.types.key_type_text(member)  # type: ignore[arg-type]
                return Code(f"({keys})" if ".." in keys else keys if keys.isidentifier() else self.types.name(item))
            case Form.KEYS:
                return _call("keys", self.standalone_code(args[0]))
            case Form.IMAGE:
                with self.scope.block():
                    return self._write_comprehension(term, item)
        return None

    def _write_comprehension(self, term: Term, item: Type) -> Code:
        bindings = comma_list([self.binding(*pair) for pair in zip(term.binds, term.args, strict=False)])
        condition, body = term.args[-2:]
        if [body.data] == [*term.binds] and body.type == item:
            return Code(Group("{", bindings, " |", Mark.GAP, self.formula(condition), "}"))
        code = self.code(body, item)
        return Code(
            Group("{", code.as_operand(P.SUM), Mark.GAP, "for ", bindings, *self._where_clause(condition), "}"),
            P.ATOM,
            code.needs_type,
        )

    def _where_clause(self, condition: Term, precedence: P = P.BINDER) -> Sequence[Doc | Mark]:
        return () if condition is TRUE else (Mark.GAP, "where ", self.formula(condition, precedence))

    def _write_function_form(self, term: Term, wanted: Type) -> Code:
        """Write a form about records, tuples, functions or sequences."""
        ty, args = self.ty, term.args
        member: Any = wanted[0]
        match term.form:
            case Form.FIELD:
                return Code(Group(self.place(args[0]), f".{field_name(term.data)}"))
            case Form.INDEX:
                is_partial = isinstance(whole := args[0].type[0], Map) and not ty.is_total(whole)
                return Code(Group("the ", self.place(term)), P.PREFIX) if is_partial else Code(self.place(term))
            case Form.RECORD:
                pairs = zip(member.fields, args, strict=True)
                fields = (
                    Group(f"{field_name(name)}: ", self.code(operand, ty.field_type(member, name)).doc)
                    for name, operand in pairs
                )
                return Code(comma_list(fields, f"{self.types.text(wanted)}(", ")"))
            case Form.WITH:
                return self.code(functions.expand_with(ty, args[0], term.data, args[1]), wanted)
            case Form.TUPLE:
                return self._write_tuple(term, member)
            case Form.FUNCTION:
                with self.scope.block():
                    return self._write_function(term, member)
            case Form.UPDATED:
                entry = map(self.item_code, args[1:], (ty.key_type(member) or INT, ty.value_type(member)))
                return _call("updated", self.code(args[0], wanted), *entry, typed_by_first=True)
            case Form.MERGE:
                return _call("merge", *(self.code(operand, wanted) for operand in args), typed_by_first=True)
            case Form.LENGTH:
                return _call("length", self.standalone_code(args[0]))
            case Form.APPEND:
                return _call("append", *map(self.code, args, (wanted, member.item)), typed_by_first=True)
            case Form.TAIL:
                return _call("tail", self.code(args[0], wanted), typed_by_first=True)
            case Form.CONCAT:
                left, right = (self.code(operand, wanted) for operand in args)
                return Code(
                    Group(left.as_operand(P.SUM), " +", Mark.GAP, right.as_operand(P.PRODUCT)), P.SUM, left.needs_type
                )
            case Form.SLICE:
                return Code(
                    Group(
                        self.standalone_code(args[0]).as_operand(P.ATOM),
                        "[",
                        self.binder_set(sets.interval(*args[1:])),
                        "]",
                    )
                )
            case Form.SELECT:
                with self.scope.block():
                    binding = self.binding(term.binds[0], args[0])
                    item = self.code(args[2], member.item).as_operand(P.SUM)
                    return Code(
                        Group("[", item, Mark.GAP, "for ", binding, *self._where_clause(args[1]), "]"), P.ATOM, True
                    )
        raise AssertionError(term.form)

    def _write_tuple(self, term: Term, member: Member) -> Code:
        if isinstance(member, Tuple) and len(member.items) == len(term.args):
            return _call(self.types.text((member,)), *map(self.code, term.args, member.items))
        if isinstance(member, Seq):
            return Code(
                comma_list((self.item_code(operand, member.item).as_operand(P.SUM) for operand in term.args), "[", "]"),
                P.ATOM,
                True,
            )
        if not isinstance(member, Map) or self.ty.is_total(member):
            sequence = Term(Form.AS, (Seq(self.ty.value_type(term.type[0])),), (term,))  # type: ignore[arg-type]
            is_fit = isinstance(member, Map) and term.args
            return (
                self.code(conversions.convert_member(self.ty, sequence, member), (member,))
                if is_fit
                else self.definitions.write_undefined((member,))
            )
        code = Code("[]", P.ATOM, True)
        for position, item in enumerate(term.args, 1):
            code = _call(
                "updated",
                code,
                self.code(number(position), member.key),
                self.item_code(item, member.value),
                typed_by_first=True,
            )
        return code

    def _write_function(self, term: Term, member: Member) -> Code:
        (keys, body), (key,) = term.args, term.binds
        if isinstance(member, Seq) and not functions.may_have_other_keys(term.type):
            domain = sets.static_domain(keys)
            binding = self.binding(key, domain.term if isinstance(domain, Interval) else keys.without_names)
            return Code(
                Group("[", self.code(body, member.item).as_operand(P.SUM), Mark.GAP, "for ", binding, "]"), P.ATOM, True
            )
        if not isinstance(member, Map):
            return self.code(conversions.convert_member(self.ty, term, member), (member,))
        is_total = self.ty.is_total(member)
        wide = Local(key.word, member.key)
        if is_total and sets.static_domain(keys) != member.domain:
            return self.code(conversions.convert_to_domain(self.ty, term, member), (member,))
        if is_total:
            domain_ = self.types.key_type_text(member)
            binding = f"{self.scope.bind(wide)} in {domain_}"
        else:
            listed_keys = keys.args[1] if keys.form is Form.ALL_FUNCTIONS else keys  # not a type narrower than the keys
            binding = self.binding(wide, logic.as_type(listed_keys, (SetOf(member.key),)))
        if wide.type == key.type:
            self.scope.bound[key] = self.scope.bound[wide]
        body = body if wide.type == key.type else Substitution({key: wide.term})(body)
        value = self.code(body, member.value) if is_total else self.standalone_code(body, member.value)
        return Code(Group("[", binding, " ->", Mark.GAP, value.doc, "]"), P.ATOM, value.needs_type or not is_total)


def _infix(left: Doc, sign: str, right: Doc, precedence: P) -> Code:
    return Code(
        Group(left, Mark.GAP, f"{sign} ", right)
        if " " not in sign and sign != "is"
        else Group(left, f" {sign} ", right),
        precedence,
    )


def _call(name: str, *arguments: Code, typed_by_first: bool = False) -> Code:
    """Write a call. With `typed_by_first`, it has the type of its first argument."""
    return Code(
        comma_list((argument.doc for argument in arguments), f"{name}(", ")"),
        P.ATOM,
        typed_by_first and arguments[0].needs_type,
    )
