"""Functions and methods that other languages have for collections, such as `len(s)` and `s.contains(x)`."""

import re
from collections.abc import Sequence

from quorate.language import types as t
from quorate.language.elaborate.context import ElaborationFailed, Scope
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.syntax import tree as s
from quorate.source import Span, replacing

_SIZES = "len Len size length Cardinality"
FORMS: tuple[tuple[str, type[t.Set | t.Seq | t.Map], str], ...] = (
    (_SIZES, t.Set, "size({0})"),
    (_SIZES, t.Seq, "length({0})"),
    ("isEmpty", t.Set, "{0} == {{}}"),
    ("isEmpty", t.Seq, "{0} == []"),
    ("contains", t.Set, "{1} in {0}"),
    ("contains", t.Seq, "{1} in {0}"),
    ("union", t.Set, "{0} union {1}"),
    ("intersect intersection", t.Set, "{0} intersect {1}"),
    ("exclude difference", t.Set, "{0} minus {1}"),
    ("subseteq issubset", t.Set, "{0} subset {1}"),
    ("powerset", t.Set, "subsets({0})"),
    ("append Append", t.Seq, "append({0}, {1})"),
    ("concat", t.Seq, "{0} + {1}"),
    ("head Head", t.Seq, "head({0})"),
    ("tail Tail", t.Seq, "tail({0})"),
    ("get", t.Map, "{0}[{1}]"),
    ("set put", t.Map, "updated({0}, {1}, {2})"),
)
"""The names, the kind of the collection, and the form here. The collection is the first operand."""

ADVICE = {
    "forall": "write `forall x in {0}: …`",
    "exists": "write `exists x in {0}: …`",
    "filter": "write `{{x in {0} | …}}`, or `[x for x in {0} where …]` for a sequence",
    "map": "write `{{… for x in {0}}}`, or `[… for x in {0}]` for a sequence",
    "mapBy": "write `[x in {0} -> …]`",
    "fold": "write `sum x in {0}: …`, or `fold x in {0} from total = 0: …` for a sequence",
    "oneOf": "write the statement `pick x in {0}`",
    "nth": "write `{0}[i]`, where the first position is 1",
    "keys": "write `keys({0})` for the keys whose value is not the default, such as `none` or 0",
    "len": "a map has a value for each key: `size(keys({0}))` counts those that are not the default",
}
"""For the calls that no form replaces."""

_FOREIGN_NAMES = {name for names, _, _ in FORMS for name in names.split()} | {*ADVICE}
_OPERATOR = re.compile(r"[^\w]|(?:in|is|not|union|minus|intersect|subset)\b")
_NEEDS_NO_PARENTHESES = s.Name | s.Number | s.Dot | s.Apply | s.Method | s.Subscript | s.SetDisplay | s.SeqDisplay


def report_if_foreign_call(
    ex: Expressions, code: str, message: str, word: s.Word, call: Span, operands: Sequence[s.ExprTree], scope: Scope
) -> None:
    """Report an invalid call with its form here, if another language has it for this kind of collection."""
    if word.text not in _FOREIGN_NAMES or not operands or any(isinstance(each, s.Labelled) for each in operands):
        return
    type_ = ex.infer_without_context(operands[0], scope).type
    kind = t.Set if isinstance(type_, t.Quorum) else type(type_)
    for names, wanted, form in FORMS:
        if word.text in names.split() and kind is wanted and len(re.findall(r"\{\d\}", form)) == len(operands):
            text, function = _replacement_text(form, call, operands), form.partition("(")[0]
            hidden = function in ex.symbols.names or function in scope.members
            fixes = replacing(call, text, safe=not hidden)
            ex.report.add(code, message, word.span, f"write `{text}`", fixes=fixes)
            raise ElaborationFailed
    if word.text in ADVICE and kind in (t.Set, t.Seq, t.Map):
        ex.report.error(code, message, word.span, ADVICE[word.text].format(operands[0].span.text))


def _replacement_text(form: str, call: Span, operands: Sequence[s.ExprTree]) -> str:
    """The form with these operands, and with the parentheses that an operator needs in the place of the call."""
    is_call = form.endswith(")")
    text = form.format(
        *(x.span.text if is_call or isinstance(x, _NEEDS_NO_PARENTHESES) else f"({x.span.text})" for x in operands)
    )
    before = call.source.line(call.line)[: call.column - 1]
    rest = (call.source.line(call.end_line)[call.end_column - 1 :], *call.source.lines[call.end_line :])
    after = next(filter(None, (line.partition("#")[0].strip() for line in rest)), "")
    alone = re.search(r"(?::=|\brequire|\bif)\s*$", before) and not _OPERATOR.match(after)
    return text if is_call or form == "{0}[{1}]" or alone else f"({text})"
