"""The text of terms. Each is written at a wanted type, which can be wider or narrower than its own."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from quorate.support.frozen import frozen
from quorate.tla.translate import functions, logic, sets
from quorate.tla.translate.definedness import after
from quorate.tla.translate.substitution import Substitution
from quorate.tla.translate.terms import TRUE, Choice, Constant, Form, Local, Term, number
from quorate.tla.translate.types import (
    BOOL,
    INT,
    Elements,
    Interval,
    Map,
    Member,
    Product,
    Seq,
    SetOf,
    Sort,
    Tuple,
    Type,
    Types,
    has_union,
)
from quorate.tla.write import conversions, ordering
from quorate.tla.write.declarations import Declarations
from quorate.tla.write.definitions import Definitions
from quorate.tla.write.entries import changed_entry
from quorate.tla.write.layout import Doc, Group, Mark, flat, listed
from quorate.tla.write.names import Names, field_name
from quorate.tla.write.ranges import Ranges, without_sentinel
from quorate.tla.write.scope import Code, Scope
from quorate.tla.write.scope import Precedence as P

_GENERIC = frozenset({Form.SET, Form.IMAGE, Form.UNION, Form.TUPLE, Form.FUNCTION})
"""Forms that can be written at any member of their kind."""
_OF_SEQUENCES = frozenset({Form.APPEND, Form.CONCAT, Form.TAIL, Form.SELECT})
_JOINING = frozenset({Form.IF, Form.SET, Form.TUPLE, Form.UNION, Form.MINUS, Form.INTERSECT, Form.CONCAT, Form.MERGE})
"""Forms whose operands must agree in their type."""
_OPPOSITES = {"==": "!=", "in": "not in", "is": "is not", "!=": "=="}
_SET_OPERATORS = {Form.UNION: ("union", P.SUM), Form.MINUS: ("minus", P.SUM), Form.INTERSECT: ("intersect", P.PRODUCT)}


@frozen
class Style:
    """`unbounded`: numbers have no guessed ranges. `has_unique_choices`: `CHOOSE` is symmetric; a tie fails.

    If it `finds_ties`, a tie fails in each `CHOOSE` of the module among values other than numbers.
    `for_proof`: the keys of functions have no guessed ranges either.
    """

    unbounded: bool = False
    has_unique_choices: bool = False
    finds_ties: bool = False
    for_proof: bool = False


OLD = "old("


class Expressions:
    def __init__(self, ty: Types, names: Names, ranges: Ranges, style: Style) -> None:
        self._has_unique_choices, self._finds_ties = style.has_unique_choices, style.finds_ties
        self._for_proof = style.for_proof
        self.ty, self.names, self.scope = ty, names, Scope(names)
        self.types = Declarations(ty, names, ranges, self._interval, style.unbounded, style.for_proof)
        self.definitions = Definitions(self)
        self.constants: dict[Constant, Type] = {}

    def code(self, term: Term, wanted: Type) -> Code:
        if not term.type or not wanted:
            return self.definitions.undefined(wanted)
        if self.scope.is_step and term.reads and not term.next:
            with self.scope.block(is_step=False):
                inner = self.code(term, wanted)
            return Code(Group(OLD, inner.doc, ")"), P.ATOM, inner.needs_type)
        if code := self._transparent(term, wanted):
            return code
        if len(term.type) > 1 and term.type != wanted:
            return self._of_union(term, wanted)
        member = conversions.counterpart(self.ty, term.type[0], wanted)
        if term.type == wanted or (wanted == (member,) and self._adapts(term, member)):
            return self._of_logic(term) or self._of_sets(term, wanted) or self._of_functions(term, wanted)
        if member is None:
            return self.definitions.undefined(wanted)
        if len(wanted) > 1:
            return self._into_union(term, member, wanted)
        return self.code(conversions.between_members(self.ty, term, member), wanted)

    def closed(self, term: Term, wanted: Type | None = None) -> Code:
        """The text for a place that does not give it a type."""
        code = self.code(term, wanted := wanted or term.type)
        return self.definitions.typed(code, wanted) if code.needs_type else code

    def item(self, term: Term, wanted: Type) -> Code:
        """The text for a place that is first typed without its context. Different members of a union would clash."""
        joins = term.unnamed.form in _JOINING and term.unnamed.args
        return self.closed(term, wanted) if joins and has_union(wanted) else self.code(term, wanted)

    def formula(self, term: Term, precedence: P = P.BINDER) -> Doc:
        return self.code(term, BOOL).at(precedence)

    def domain(self, among: Term) -> Doc:
        """A set after the `in` of a bound name."""
        if among.form is Form.NUMBERS:
            return self.types.numbers(is_signed=among.data)
        if among.form is Form.RANGE:
            return Group(self.code(among.args[0], INT).at(P.SUM), "..", self.code(among.args[1], INT).at(P.SUM))
        if among.form is Form.KEYS and isinstance(domain := sets.domain(among), Interval | Product):
            return self.types.keys(among.args[0].type[0])  # type: ignore[arg-type]
        if among.form is Form.SET and sets.domain(among) == Elements(values=frozenset({False, True})):
            return "Bool"
        if among.form is Form.ALL_FUNCTIONS and isinstance(member := sets.item_type(among)[0], Map):
            domain = sets.domain(among.args[0])
            if self.ty.is_total(member) and (isinstance(domain, Interval) or self.ty.covers(domain, member.value)):
                values = self._interval(domain) if isinstance(domain, Interval) else self.types.text(member.value)
                return f"Map[{self.types.keys(member)}, {values}]"
        return self.closed(among).at(P.SUM)

    def binding(self, name: Local, among: Term) -> Doc:
        """`x in S`. It binds the name until the end of the enclosing block."""
        domain = self.domain(among)
        return Group(f"{self.scope.bind(name)} in ", domain)

    def place(self, term: Term) -> Doc:
        """A term as it is written before `:=` or a field, where an option needs no `the`."""
        if term.form is Form.INDEX and not (self.scope.is_step and term.reads and not term.next):
            keys = self.ty.keys(term.args[0].type[0])  # type: ignore[arg-type]
            return Group(self.closed(term.args[0]).at(P.ATOM), "[", self.code(term.args[1], keys).doc, "]")
        if term.form is Form.AS and without_sentinel(self.ty, term.args[0].type) == term.type:
            term = term.args[0]
        return self.closed(term).at(P.ATOM)

    def _interval(self, domain: Interval) -> str:
        with self.scope.block(is_new=True):
            named = (
                domain.term.form is Form.NAMED and not domain.term.data.local and domain.term.args[0].form is Form.RANGE
            )
            return flat(self.domain(domain.term if named else domain.term.unnamed))

    # --- conversions --------------------------------------------------------------------------------

    def _transparent(self, term: Term, wanted: Type) -> Code | None:
        """The text of a form that passes the wanted type on."""
        match term.form, term.args:
            case Form.IF | Form.FUNCTION, _ if self._for_proof and (code := self._entry_update(term, wanted)):
                return code
            case Form.IF, (test, yes, no):
                first, second = self.code(yes, wanted), self.code(no, wanted)
                head = Group("if ", self.formula(test, P.IMPLIES), Mark.GAP, "then ", first.at(P.IMPLIES))
                tail = second.doc.parts if no.form is Form.IF and isinstance(second.doc, Group) else (second.doc,)
                return Code(Group(head, Mark.BREAK, "else ", *tail), P.BINDER, first.needs_type)
            case Form.LET, _:
                return self.definitions.let(term, wanted)
            case Form.NAMED, _:
                return self.definitions.named(term, wanted)
            case Form.PRIMED, (operand,):
                with self.scope.block(is_step=False):
                    return self.code(operand, wanted)
            case Form.AS, (operand,) if term.type == wanted or self.ty.join(operand.type, term.type) == term.type:
                return self.code(operand, wanted)
        return None

    def _entry_update(self, cases: Term, wanted: Type) -> Code | None:
        member = wanted[0]
        is_partial = wanted == cases.type == (member,) and isinstance(member, Map) and not self.ty.is_total(member)
        if not is_partial or self.scope.is_step or not (entry := changed_entry(cases)):
            return None
        assert isinstance(member, Map)
        whole, key, values = self.closed(entry[0]), self.item(entry[1], member.key), member.value

        def value(case: Term) -> Doc:
            match case.form, case.args:
                case Form.IF, (test, yes, no):
                    head = Group("(if ", self.formula(test, P.IMPLIES), Mark.GAP, "then ", value(yes))
                    return Group(head, Mark.BREAK, "else ", value(no), ")")
                case Form.UPDATED, (_, _, new):
                    return self.item(new, values).at(P.IMPLIES)
                case Form.FUNCTION, _:
                    return "none"
            return Group(whole.at(P.ATOM), "[", key.doc, "]")

        return _call("updated", whole, key, Code(value(cases)))

    def _adapts(self, term: Term, member: Member | None) -> bool:
        own = term.type[0]
        if isinstance(own, Map) and isinstance(member, Map) and term.form in (Form.UPDATED, Form.MERGE):
            return own.domain == member.domain or not (self.ty.is_total(own) or self.ty.is_total(member))
        return term.form in _GENERIC or (
            isinstance(own, Seq) and isinstance(member, Seq) and term.form in (*_OF_SEQUENCES, Form.UPDATED)
        )

    def _into_union(self, term: Term, member: Member, union: Type) -> Code:
        if member == (sentinel := self.ty.sentinel(union)) and sentinel is not None:
            known = after(self.ty, [term], logic.atom(self.ty, sentinel.atom))
            return self.code(known, union) if term.can_fail else Code("none", P.ATOM, True)
        if self.types.is_boxed(member, union):
            names = [self.types.atom(each) for each in (True, False)]
            return Code(Group("if ", self.formula(term, P.IMPLIES), " then {} else {}".format(*names)), P.BINDER, True)
        if term.form in (Form.SET, Form.TUPLE):
            return self.code(term, (member,))._replace(needs_type=True)
        return self._widened(term, (member,))

    def _widened(self, term: Term, own: Type) -> Code:
        """The text for a place with a wider type, which must not become that of the results of a `fold`."""
        code = self.code(term, own)
        needs_own = code.needs_type or term.form is Form.FOLD
        return (self.definitions.typed(code, own) if needs_own else code)._replace(needs_type=True)

    def _of_union(self, term: Term, wanted: Type) -> Code:
        ty, plain = self.ty, without_sentinel(self.ty, term.type)
        if wanted == plain:
            return Code(Group("the ", self.closed(term).at(P.ATOM)), P.PREFIX)
        if term.type == without_sentinel(ty, wanted):
            return self._widened(term, term.type)
        kept = [member for member in term.type if conversions.counterpart(ty, member, wanted)]
        if len(kept) != 1 or kept[0] == ty.sentinel(term.type):
            return self.code(conversions.between_unions(ty, term, wanted, f"to{self.types.label(wanted)}"), wanted)
        if wanted != (kept[0],):
            return self.code(Term(Form.AS, (kept[0],), (term,)), wanted)
        doc = Group(self.closed(term).at(P.ATOM), f".{self.types.case(kept[0], term.type)}")
        return (
            Code(Group(doc, f" == {self.types.atom(True)}"), P.COMPARE)
            if self.types.is_boxed(kept[0], term.type)
            else Code(doc)
        )

    # --- forms --------------------------------------------------------------------------------------

    def _of_logic(self, term: Term) -> Code | None:
        args, data = term.args, term.data
        match term.form:
            case Form.LITERAL if isinstance(data, int):
                return Code(str(data).lower(), P.PREFIX if data < 0 else P.ATOM)
            case Form.LITERAL:
                self.types.text(term.type)
                return Code(self.types.atom(data))
            case Form.LOCAL:
                return Code(self.scope.bound[data])
            case Form.VARIABLE | Form.NEXT:
                return Code(self.names.value(("variable", data), data))
            case Form.CONSTANT:
                self.constants[data] = term.type
                return Code(self.names.value(data, data.word))
            case Form.CALL | Form.RECUR:
                return self.definitions.call(term)
            case Form.NOT if args[0].form in (Form.EQUAL, Form.IN, Form.IS) and (
                args[0].next or not self.scope.is_step
            ):
                return self._relation(args[0], negated=True)
            case Form.NOT:
                return Code(Group("not ", self.formula(args[0], P.NOT)), P.NOT)
            case Form.EQUAL if implied := self._implied_member(*args):
                return _infix(self._relation(term, negated=False).doc, "and", self.formula(implied, P.NOT), P.AND)
            case Form.EQUAL | Form.IN | Form.IS:
                return self._relation(term, negated=False)
            case Form.AND | Form.OR:
                sign, precedence = ("and ", P.AND) if term.form is Form.AND else ("or ", P.OR)
                least = P.AND if term.form is Form.AND else P.NOT
                parts = [part for each in args for part in (Mark.BREAK, sign, self.formula(each, least))]
                return Code(Group(*parts[2:]), precedence)
            case Form.IMPLIES:
                return _infix(self.formula(args[0], P.OR), "=>", self.formula(args[1], P.IMPLIES), P.IMPLIES)
            case Form.ARITHMETIC if data == "-" and args[0].form is Form.LITERAL and args[0].data == 0:
                return Code(Group("-", self.code(args[1], INT).at(P.ATOM)), P.PREFIX)
            case Form.ARITHMETIC | Form.COMPARE:
                own = P.COMPARE if term.form is Form.COMPARE else P.SUM if data in "+-" else P.PRODUCT
                left, right = self.code(args[0], INT).at(max(own, P.SUM)), self.code(args[1], INT).at(P(own + 1))
                return Code(Group(left, f" {data}", Mark.GAP, right), own)
            case Form.CHOOSE if data is Choice.WRITTEN and self._finds_ties and term.type != INT:
                with self.scope.block():
                    return self._loop(ordering.without_greater_numbers(self.ty, term), is_unique=True)
            case Form.CHOOSE if data is not Choice.ANY and not self.ty.is_ordered(term.type):
                candidates = sets.image([(name := term.binds[0], args[0])], name.term, args[1])
                with suppress(ordering.Unordered):
                    return self.code(ordering.first(self.ty, candidates), term.type)
                with self.scope.block():
                    return self._loop(term, is_unique=True)
            case Form.FORALL | Form.EXISTS | Form.CHOOSE | Form.EXTREME | Form.SUM | Form.FOLD:
                with self.scope.block():
                    return self._loop(term)
        return None

    def _implied_member(self, field: Term, tag: Term) -> Term | None:
        """`m is R`, if only that record of a union can satisfy `m.type == tag`. A proof then skips the other ones."""
        if field.form is not Form.FIELD or tag.literal is None or field.size > logic.SMALL:
            return None
        record = self.ty.tagged(field.args[0].type, field.data, tag.literal)
        return logic.is_member(field.args[0], record) if record else None

    def _relation(self, term: Term, *, negated: bool) -> Code:
        both, (first, *others) = term.data, term.args
        right: Doc
        if term.form is Form.IS:
            left, is_optional = self.closed(first), self.ty.sentinel(first.type)
            if both == is_optional or (is_optional and len(first.type) == 2):
                sign, right = "==" if both == is_optional else "!=", "none"
            else:
                sign, right = "is", self.types.case(both, first.type)
        elif term.form is Form.IN:
            among, sign = others[0], "in"
            left = (
                self.closed(first, both)
                if first.type == both or sets.item_type(among) != both
                else self.item(first, both)
            )
            is_range = among.form is Form.RANGE and both == INT
            right = self.domain(among) if is_range else self.closed(among, (SetOf(both),)).at(P.SUM)
        else:
            left, second = (self.code(each, both) for each in term.args)
            if left.needs_type:
                left, second = (self.definitions.typed(left, both), second) if second.needs_type else (second, left)
            sign, right = "==", second.at(P.SUM)
        return _infix(left.at(P.SUM), _OPPOSITES[sign] if negated else sign, right, P.COMPARE)

    def _loop(self, term: Term, *, is_unique: bool = False) -> Code:
        """A choice is written so that a tie fails if it `is_unique`, or must be symmetric."""
        if (form := term.form) is Form.CHOOSE and self._has_unique_choices:
            is_unique |= any(isinstance(each, Sort) for each in self.ty.parts(term.type))
        word = "max" if is_unique else term.data if form is Form.EXTREME else form.name.lower()
        first = self.closed(term.args[1], term.type).at(P.IMPLIES) if form is Form.FOLD else ""
        bindings = [self.binding(term.binds[0], term.args[0])]
        while form in (Form.FORALL, Form.EXISTS) and term.args[1].form is form and not self.scope.is_step:
            term = term.args[1]
            bindings.append(self.binding(term.binds[0], term.args[0]))
        head, body = Group(f"{word} ", listed(bindings)), term.args[-1]
        if form is Form.FOLD:
            head = Group(head, f" from {self.scope.bind(term.binds[1])} = ", first)
        if form in (Form.EXTREME, Form.CHOOSE):
            condition = self._where(TRUE if form is Form.EXTREME else body, P.IMPLIES if is_unique else P.BINDER)
            return Code(Group(head, *condition, " by 0" * is_unique), P.BINDER)
        return Code(Group(head, ":", Mark.BREAK, self.code(body, term.type).doc), P.BINDER)

    def _of_sets(self, term: Term, wanted: Type) -> Code | None:
        args, item = term.args, wanted[0].item if isinstance(wanted[0], SetOf) else ()
        match term.form:
            case Form.WHOLE:
                return Code(self.types.text(item))
            case Form.NUMBERS:
                name = sets.each_of("n", term)
                return self.code(Term(Form.IMAGE, term.type, (term, TRUE, name.term), binds=(name,)), wanted)
            case Form.SET:
                items = [self.item(each, item) for each in args]
                return Code(
                    listed((each.at(P.SUM) for each in items), "{", "}"), P.ATOM, not items or items[0].needs_type
                )
            case Form.RANGE:
                return Code(Group("(", self.domain(term), ")"))
            case Form.UNION | Form.MINUS | Form.INTERSECT:
                sign, own = _SET_OPERATORS[term.form]
                left, right = (self.code(each, wanted) for each in args)
                if left.needs_type and term.form is Form.UNION:
                    left, right = right, left
                return _infix(left.at(own), sign, right.at(P(own + 1)), own)._replace(needs_type=left.needs_type)
            case Form.SUBSET:
                return _infix(
                    self.closed(args[0], term.data).at(P.SUM),
                    "subset",
                    self.code(args[1], term.data).at(P.SUM),
                    P.COMPARE,
                )
            case Form.SIZE if args[0].form is Form.KEYS and len(sets.item_type(args[0])) > 1:  # it may be a type
                key = sets.each_of("key", args[0])
                return _call("size", self.closed(Term(Form.IMAGE, args[0].type, (*args, TRUE, key.term), binds=(key,))))
            case Form.SIZE:
                return _call("size", self.closed(args[0]))
            case Form.SUBSETS:
                return _call("subsets", self.closed(args[0]))
            case Form.ALL_FUNCTIONS:
                return self.code(args[1], wanted)
            case Form.KEY_TYPE:
                return Code(self.types.keys(term.data))
            case Form.HAS_KEY:
                return Code(Group(self.place(Term(Form.INDEX, BOOL, args)), " != none"), P.COMPARE)
            case Form.KEYS if isinstance(sets.domain(term), Product):  # a record is a set only after a bound name
                key = sets.each_of("k", term)
                return self.code(Term(Form.IMAGE, term.type, (term, TRUE, key.term), binds=(key,)), (SetOf(item),))
            case Form.KEYS if self.ty.is_total(member := args[0].type[0]):  # type: ignore[arg-type]
                keys = self.types.keys(member)  # type: ignore[arg-type]
                return Code(f"({keys})" if ".." in keys else keys if keys.isidentifier() else self.types.name(item))
            case Form.KEYS:
                return _call("keys", self.closed(args[0]))
            case Form.IMAGE:
                with self.scope.block():
                    return self._image(term, item)
        return None

    def _image(self, term: Term, item: Type) -> Code:
        bindings = listed([self.binding(*pair) for pair in zip(term.binds, term.args, strict=False)])
        condition, body = term.args[-2:]
        if [body.data] == [*term.binds] and body.type == item:
            return Code(Group("{", bindings, " |", Mark.GAP, self.formula(condition), "}"))
        code = self.code(body, item)
        return Code(
            Group("{", code.at(P.SUM), Mark.GAP, "for ", bindings, *self._where(condition), "}"),
            P.ATOM,
            code.needs_type,
        )

    def _where(self, condition: Term, precedence: P = P.BINDER) -> Sequence[Doc | Mark]:
        return () if condition is TRUE else (Mark.GAP, "where ", self.formula(condition, precedence))

    def _of_functions(self, term: Term, wanted: Type) -> Code:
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
                    Group(f"{field_name(name)}: ", self.code(each, ty.field(member, name)).doc) for name, each in pairs
                )
                return Code(listed(fields, f"{self.types.text(wanted)}(", ")"))
            case Form.WITH:
                return self.code(functions.with_field(ty, args[0], term.data, args[1]), wanted)
            case Form.TUPLE:
                return self._tuple(term, member)
            case Form.FUNCTION:
                with self.scope.block():
                    return self._function(term, member)
            case Form.UPDATED:
                entry = map(self.item, args[1:], (ty.keys(member) or INT, ty.values(member)))
                return _call("updated", self.code(args[0], wanted), *entry, first=True)
            case Form.MERGE:
                return _call("merge", *(self.code(each, wanted) for each in args), first=True)
            case Form.LENGTH:
                return _call("length", self.closed(args[0]))
            case Form.APPEND:
                return _call("append", *map(self.code, args, (wanted, member.item)), first=True)
            case Form.TAIL:
                return _call("tail", self.code(args[0], wanted), first=True)
            case Form.CONCAT:
                left, right = (self.code(each, wanted) for each in args)
                return Code(Group(left.at(P.SUM), " +", Mark.GAP, right.at(P.PRODUCT)), P.SUM, left.needs_type)
            case Form.SLICE:
                return Code(Group(self.closed(args[0]).at(P.ATOM), "[", self.domain(sets.interval(*args[1:])), "]"))
            case Form.SELECT:
                with self.scope.block():
                    binding = self.binding(term.binds[0], args[0])
                    item = self.code(args[2], member.item).at(P.SUM)
                    return Code(Group("[", item, Mark.GAP, "for ", binding, *self._where(args[1]), "]"), P.ATOM, True)
        raise AssertionError(term.form)

    def _tuple(self, term: Term, member: Member) -> Code:
        if isinstance(member, Tuple) and len(member.items) == len(term.args):
            return _call(self.types.text((member,)), *map(self.code, term.args, member.items))
        if isinstance(member, Seq):
            return Code(listed((self.item(each, member.item).at(P.SUM) for each in term.args), "[", "]"), P.ATOM, True)
        if not isinstance(member, Map) or self.ty.is_total(member):
            sequence = Term(Form.AS, (Seq(self.ty.values(term.type[0])),), (term,))  # type: ignore[arg-type]
            is_fit = isinstance(member, Map) and term.args
            return (
                self.code(conversions.between_members(self.ty, sequence, member), (member,))
                if is_fit
                else self.definitions.undefined((member,))
            )
        code = Code("[]", P.ATOM, True)
        for position, item in enumerate(term.args, 1):
            code = _call(
                "updated", code, self.code(number(position), member.key), self.item(item, member.value), first=True
            )
        return code

    def _function(self, term: Term, member: Member) -> Code:
        (keys, body), (key,) = term.args, term.binds
        if isinstance(member, Seq) and not functions.may_have_other_keys(term.type):
            domain = sets.domain(keys)
            binding = self.binding(key, domain.term if isinstance(domain, Interval) else keys.unnamed)
            return Code(
                Group("[", self.code(body, member.item).at(P.SUM), Mark.GAP, "for ", binding, "]"), P.ATOM, True
            )
        if not isinstance(member, Map):
            return self.code(conversions.between_members(self.ty, term, member), (member,))
        is_total, wide = self.ty.is_total(member), Local(key.word, member.key)
        if is_total and sets.domain(keys) != member.domain:
            return self.code(conversions.on_domain(self.ty, term, member), (member,))
        if is_total:
            domain_ = self.types.keys(member)
            binding = f"{self.scope.bind(wide)} in {domain_}"
        else:
            listed_keys = keys.args[1] if keys.form is Form.ALL_FUNCTIONS else keys  # not a type narrower than the keys
            binding = self.binding(wide, logic.as_type(listed_keys, (SetOf(member.key),)))
        if wide.type == key.type:
            self.scope.bound[key] = self.scope.bound[wide]
        body = body if wide.type == key.type else Substitution({key: wide.term})(body)
        value = self.code(body, member.value) if is_total else self.closed(body, member.value)
        return Code(Group("[", binding, " ->", Mark.GAP, value.doc, "]"), P.ATOM, value.needs_type or not is_total)


def _infix(left: Doc, sign: str, right: Doc, precedence: P) -> Code:
    return Code(
        Group(left, Mark.GAP, f"{sign} ", right)
        if " " not in sign and sign != "is"
        else Group(left, f" {sign} ", right),
        precedence,
    )


def _call(name: str, *arguments: Code, first: bool = False) -> Code:
    """With `first`, the call has the type of its first argument."""
    return Code(listed((each.doc for each in arguments), f"{name}(", ")"), P.ATOM, first and arguments[0].needs_type)
