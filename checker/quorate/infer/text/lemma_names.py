"""Names for lemmas, from the messages, fields and values that they mention: `PromiseMeansBallotAtMostPromised`.

A bare word, such as `Voted`, says that something is true, present or not empty. Each other claim has its relation or
its negation in the name, so that no name says the opposite of its lemma.
"""

import re
from collections.abc import Container, Iterable, Iterator, Sequence
from itertools import count

from quorate.infer.text.implications import Implication, is_blank, negate_readably
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.formula_printer import strip_lift
from quorate.language.syntax.keywords import TYPES
from quorate.language.threads import PositionTest, as_position_test
from quorate.language.traverse import subterms
from quorate.verdict.agenda import NO_DEADLOCK
from quorate.verdict.check import ERROR_NAMES

_RELATIONS = {
    # with a subject on both sides, only on the right, only on the left, and with the same one on both
    "==": ("{left}Is{right}", "{right}", "{left}", "Same{left}"),
    "!=": ("{left}IsNot{right}", "Other{right}", "Other{left}", "Different{left}"),
    "<": ("{left}{verb}Below{right}", "Below{right}", "Above{left}", "{left}{verb}Ordered"),
    "<=": ("{left}{verb}AtMost{right}", "AtMost{right}", "AtLeast{left}", "{left}{verb}Ordered"),
    "in": ("{left}{verb}In{right}", "{right}", "With{left}", "{left}{verb}InItself"),
    "subset": ("{left}{verb}PartOf{right}", "AllIn{right}", "WithAll{left}", "{left}{verb}Nested"),
}
_MIRRORED = {"<": "Above", "<=": "AtLeast"}
_ENDS = {"from": "Sender", "to": "Receiver"}
_LONGEST = 40  # characters
_RESERVED = TYPES | {NO_DEADLOCK.name, *ERROR_NAMES.values()}


def lemma_name(spec: ir.Spec, clauses: Sequence[Implication], taken: Container[str]) -> str:
    """The shortest name for clauses with equal premises that is not taken.

    If that is too long, it describes only the first clause, or only the topic. A part of a disjunction would be false.
    """
    topics = _distinct(map(_subject, (*clauses[0].premises, *clauses[0].conclusions)))
    about = (f"About{'And'.join(topics[: i + 1])}" for i in range(len(topics)))
    names = (
        _short_names(_candidate_names(spec, clauses))
        or _short_names(_candidate_names(spec, clauses[:1]))
        or _short_names(about)
        or ["Lemma"]
    )
    numbered = (f"{names[0]}{number}" for number in count(2))
    return next(name for choices in (names, numbered) for name in choices if name not in taken)


def _short_names(names: Iterable[str]) -> list[str]:
    legal = (f"About{name}" if name[:1].isdigit() or name in _RESERVED else name for name in names)
    return [name for name in legal if len(name) <= _LONGEST]


def _candidate_names(spec: ir.Spec, clauses: Sequence[Implication]) -> Iterator[str]:
    clause, first = clauses[0], clauses[0].conclusions[0]
    domains = (_subject(binder.domain) for binder in clause.binders if binder.domain is not None)
    premises = sorted(clause.premises, key=_starts_a_range)
    causes = _distinct([*domains, *(_describe_literal(spec, premise) for premise in premises)])
    causes = causes or _distinct(map(_variable_comparison_word, clause.premises))
    effects = _distinct("Or".join(_describe_literals(spec, each.conclusions)) for each in clauses)
    effect, alone = "And".join(effects[:2]), len(effects) == len(clause.conclusions) == 1
    if not causes:
        yield _unconditional_name(spec, first) if alone else effect or "Lemma"
    if alone and len(causes) == 1 and (bound := _bound_of_optional(clause.premises, first)):
        yield bound
    is_absence = isinstance(first, ir.Binary) and first.operator == "==" and is_blank(strip_lift(first.right))
    least = max(1, len(causes)) if is_absence else 1  # with fewer, "no entries" would seem to be always true
    for number in range(least, len(causes) + 1):
        cause = "And".join(causes[:number])
        match first:
            case ir.Binary("==", left) if not effect:
                link = "With" if left in _keys(clause.premises) else "Per"
                yield f"One{_camel(ty.show(left.type))}{link}{cause}"
            case ir.Binary("<" | "<=") if not effect:
                yield "OrderOf" + "And".join(causes[: number + 1])
            case _ if not effect:
                yield f"{cause}Means{_variable_comparison_word(first)}"
            case _ if effect == cause:
                yield f"{cause}IsClosed"
            case _ if alone and (opposite := _describe_literal(spec, negate_readably(first))) in causes[:number]:
                yield f"{cause}Excludes{'Other' * (number == 1)}{opposite}"
            case ir.Not(operand) if alone and not as_position_test(spec, first):
                yield f"{cause}Excludes{_describe_literal(spec, operand)}"
            case _:
                yield f"{cause}Means{effect}"


def _bound_of_optional(premises: Sequence[ir.Expr], literal: ir.Expr) -> str:
    """A name such as `CachedVersionIsAtLeastFloor`, if the only premise is that the record on one side exists."""
    match premises, literal:
        case [ir.Binary("!=", optional, none)], ir.Binary("<" | "<=" as operator, low, high) if is_blank(
            strip_lift(none)
        ):
            sides = ((low, "Below" if operator == "<" else "AtMost", high), (high, _MIRRORED[operator], low))
            for side, relation, other in sides:
                match strip_lift(side):
                    case ir.FieldOf(ir.Unwrap(record)) if record == optional and _subject(other):
                        name = f"{_subject(side)}Is{relation}{_subject(other)}{_offset_word(other)}"
                        return name if _subject(other) != _subject(side) else ""
                    case _:
                        pass
    return ""


def _starts_a_range(premise: ir.Expr) -> bool:
    """Whether a premise is like `zero < i`, which says less than the end of the range."""
    return isinstance(premise, ir.Binary) and is_blank(premise.left) and isinstance(premise.right, ir.Local)


def _unconditional_name(spec: ir.Spec, literal: ir.Expr) -> str:
    """The name of a lemma without premises."""
    sentence, word = _describe_literal(spec, literal, "Is"), _describe_literal(spec, literal)
    is_equation = (
        isinstance(literal, ir.Binary)
        and word == f"{_subject(literal.left)}Is{_subject(literal.right) or _number_word(literal.right)}"
    )
    if is_equation or (sentence != word and not isinstance(literal, ir.Not)):
        return sentence
    claim = f"Never{_describe_literal(spec, literal.operand)}" if isinstance(literal, ir.Not) else f"Always{word}"
    keys = _distinct(map(_subject, _keys([literal])))
    variables = [part.uid for part in subterms(literal) if isinstance(part, ir.Local)]
    reflexive = len(variables) == 2 and variables[0] == variables[1] and not keys
    return claim + ("ForItself" if reflexive else _add_prefix("For", "And".join(keys)))


def _keys(literals: Iterable[ir.Expr]) -> list[ir.Expr]:
    return [part.key for literal in literals for part in subterms(literal) if isinstance(part, ir.At)]


def _distinct(words: Iterable[str]) -> list[str]:
    return [word for word in dict.fromkeys(words) if word]


def _describe_literals(spec: ir.Spec, literals: Iterable[ir.Expr]) -> list[str]:
    return _distinct(_describe_literal(spec, literal) for literal in literals)


def _describe_literal(spec: ir.Spec, literal: ir.Expr, verb: str = "") -> str:
    """The meaning of a literal in a few words; empty if it only compares variables. `verb` precedes a relation."""
    if test := as_position_test(spec, literal):
        return _describe_positions(test)
    match literal:
        case ir.Not(operand):
            return _add_prefix("Not", _describe_literal(spec, operand))
        case ir.And(items):
            used = [part.operand for part in subterms(literal) if isinstance(part, ir.Unwrap)]
            claims = [x for x in items if not (isinstance(x, ir.Binary) and x.operator == "!=" and x.left in used)]
            return "And".join(_describe_literals(spec, claims or items)[:2])
        case ir.Or(items):
            return "Or".join(_describe_literals(spec, items))
        case ir.Binary("=>", left, right):
            return (
                "If".join(_describe_literals(spec, (right, left)))
                if _describe_literal(spec, right)
                else _describe_literal(spec, negate_readably(left))
            )
        case ir.Binary("<=>", left, right):
            return "Iff".join(_describe_literals(spec, (left, right)))
        case ir.Quantified(_, (ir.Binder(domain=ir.BagItems() as messages),), _, ir.Const()):
            return _subject(messages)
        case ir.Quantified(_, (first, *_), _, body):
            return _add_prefix("Quorum" if isinstance(first.type, ty.Quorum) else "", _describe_literal(spec, body))
        case ir.Binary("in", ir.Construct(type=ty.Message(name))):
            return _camel(name)
        case ir.Ahead(first, second):
            return f"{_subject(first)}Before{_subject(second)}"
        case ir.Binary("<", ir.Const(0), value) if subject := _subject(value):
            return f"{subject}{verb}AboveZero"
        case ir.Binary(operator) if operator in _RELATIONS:
            return _describe_comparison(spec, literal, verb)
        case ir.Read() | ir.At() | ir.FieldOf() | ir.Call() | ir.SentMatch():
            return _subject(literal)
        case _:
            return _add_prefix("RuleFor", _subject(literal))


def _describe_positions(test: PositionTest) -> str:
    """The first of the positions, or of the others if these are fewer: `AtUpdate`, `NotIdle`, `FromAfterGet`."""
    is_negative = (ir.IDLE in test.values and len(test.values) > 1) or test.negation.values == {ir.IDLE}
    values = test.negation.values if is_negative else test.values
    first = test.process.positions[min(values, default=ir.IDLE)]
    has_several = len({test.process.positions[each].name for each in values}) > 1
    word = "After" if first.kind == "done" else "From" if has_several else "" if first.kind == "idle" else "At"
    return "Not" * is_negative + word + _camel(first.name)


def _describe_comparison(spec: ir.Spec, literal: ir.Binary, verb: str) -> str:
    left, right, value = _subject(literal.left), _subject(literal.right), strip_lift(literal.right)
    if literal.operator in ("==", "!="):
        equal = literal.operator == "=="
        if isinstance(value, ir.Const) and isinstance(value.type, ty.Enum):
            case = _camel(next(enum.values[value.value] for enum in spec.enums if enum.name == value.type.name))
            return case if equal else f"Not{case}"
        if isinstance(value, ir.Const) and isinstance(value.type, ty.Bool):
            return _add_prefix("" if equal == value.value else "Not", left)
        if is_blank(value) and (not isinstance(value, ir.Const) or value.value == 0):
            return _add_prefix("No" if equal else "", left)
        if equal and left and any(isinstance(part, ir.Size | ir.Fold) for part in subterms(literal)):
            return f"{left}{verb}Counted"
    if literal.operator in _MIRRORED and left and right:
        left, right = left + _offset_word(literal.left), right + _offset_word(literal.right)
    if right and literal.operator in _MIRRORED and (number := _number_word(literal.left)):
        return f"{right}{verb}{_MIRRORED[literal.operator]}{number}"
    if left and not right:
        right = _number_word(value)
    both, only_right, only_left, same = _RELATIONS[literal.operator]
    form = (same if left == right else both) if left and right else only_left if left else only_right if right else ""
    return form.format(left=left, right=right, verb=verb)


def _offset_word(expr: ir.Expr) -> str:
    """The second operand of a sum or difference, without which the name of a comparison would be false."""
    match strip_lift(expr):
        case ir.Binary("+" | "-" as operator, left, right) if _subject(left):
            return _add_prefix("Plus" if operator == "+" else "Minus", _subject(right) or _number_word(right))
        case _:
            return ""


def _number_word(expr: ir.Expr) -> str:
    """An integer other than 0 as a part of a name; empty for any other expression."""
    match strip_lift(expr):
        case ir.Const(value, type=ty.Int()) if value:
            return str(value).replace("-", "Minus")
        case ir.Binary("-", ir.Const(0), operand):
            return _add_prefix("Minus", _number_word(operand))
        case _:
            return ""


def _variable_comparison_word(literal: ir.Expr) -> str:
    """The meaning of a comparison of two variables."""
    if not isinstance(literal, ir.Binary):
        return ""
    adjective = {"==": "Same", "!=": "Different", "<": "Lower", "<=": "Lower"}.get(literal.operator, "")
    return adjective + _camel(ty.show(literal.left.type))


def _add_prefix(prefix: str, word: str) -> str:
    return word and prefix + word


def _subject(expr: ir.Expr) -> str:
    """The first message, definition, variable or field of a message that the expression mentions."""
    if (
        isinstance(value := strip_lift(expr), ir.Const)
        and value.value == 0
        and isinstance(value.type, ty.Order | ty.Int)
    ):
        return "Zero"
    for part in subterms(expr):
        match part:
            case ir.QueueLength(ir.InTransit(kind=name)):
                return f"{_camel(name)}Copies"
            case ir.InTransit(kind=name) | ir.Read(type=ty.Set(ty.Message(name))) | ir.FieldOf(ir.Local(), name):
                return _ENDS.get(name) or _camel(name)
            case ir.FieldOf(ir.Unwrap(record), name) if name != ty.CASE:
                return _subject(record) + _camel(name)
            case ir.Read(name) if name.count(".") > 2:  # a part of a call, such as `Node.elect.update.result`
                return _camel(" ".join(name.split(".")[-2:]))
            case ir.Read(name) | ir.Call(name):
                return _camel(name.rpartition(".")[2])
            case _:
                pass
    return ""


def _camel(name: str) -> str:
    return "".join(word[0].upper() + word[1:] for word in re.findall(r"[^\W_]+", name))
