"""The text of a clause, on one line or broken into several, with the names that the spec uses for variables."""

from collections.abc import Iterator, Sequence

from quorate.infer.text.implications import Implication, to_implication
from quorate.infer.text.naming_style import NamingStyle
from quorate.language import ir
from quorate.language.formula_printer import FormulaPrinter
from quorate.language.traverse import binders, subterms
from quorate.support.frozen import frozen

WIDTH = 100
INDENT = "    "


@frozen
class ClauseText:
    """The parts of a clause between which a line can end. `head` is its quantifier, or empty."""

    head: str
    premises: tuple[str, ...]
    conclusions: tuple[str, ...]
    connective: str = "or"

    @property
    def line(self) -> str:
        return " ".join(filter(None, [self.head, *self._left, *self._right]))

    @property
    def _left(self) -> list[str]:
        return [*(f"{text} and" for text in self.premises[:-1]), *(f"{text} =>" for text in self.premises[-1:])]

    @property
    def _right(self) -> list[str]:
        return [*(f"{text} {self.connective}" for text in self.conclusions[:-1]), self.conclusions[-1]]

    def lines(self) -> Iterator[str]:
        """The lines in a lemma. They end after the quantifier, then after `=>`, and then wherever they must."""
        if len(INDENT + self.line) <= WIDTH:
            yield INDENT + self.line
            return
        indent = 2 * INDENT if self.head else INDENT
        yield from [INDENT + self.head] if self.head else []
        if len(body := indent + " ".join([*self._left, *self._right])) <= WIDTH:
            yield body
        elif self.premises:
            yield from fill_lines(self._left, indent, 2 * INDENT)
            yield from fill_lines(self._right, indent + INDENT, indent + INDENT)
        else:
            yield from fill_lines(self._right, indent, 2 * INDENT)


def fill_lines(parts: Sequence[str], first: str, later: str) -> list[str]:
    """Lines with as many parts as fit. `first` starts the first line, and `later` each other one."""
    lines = [first + parts[0]]
    for part in parts[1:]:
        if len(lines[-1]) + 1 + len(part) <= WIDTH:
            lines[-1] += f" {part}"
        else:
            lines.append(later + part)
    return lines


def format_clause(style: NamingStyle, clause: Implication) -> ClauseText:
    parts = (*(b.domain for b in clause.binders if b.domain is not None), *clause.premises, *clause.conclusions)
    inner = [binder for part in parts for each in subterms(part) for binder in binders(each)]
    printer = FormulaPrinter(style.spec, style.choose_names([*clause.binders, *inner]))
    head = f"forall {printer.bindings_text(clause.binders)}:" if clause.binders else ""
    premises = tuple(printer.conjunct_texts(clause.premises, False))
    match clause.conclusions:
        case (ir.And((_, *_) as items),):
            return ClauseText(head, premises, tuple(printer.conjunct_texts(items, True)), "and")
        case (only,) if not premises:
            return ClauseText(head, premises, (printer.text(only),))
        case _:
            return ClauseText(head, premises, tuple(printer.disjunct_texts(clause.conclusions, True)))


def clause_text(spec: ir.Spec, formula: ir.Expr) -> str:
    """A closed formula about the spec as one line of a lemma."""
    return clause_texts(spec, [formula])[0]


def clause_texts(spec: ir.Spec, formulas: Sequence[ir.Expr]) -> tuple[str, ...]:
    style = NamingStyle(spec)
    return tuple(format_clause(style, to_implication(style, formula)).line for formula in formulas)
