"""Facts about sizes as text, in the syntax of the language."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from quorate.prove.counting.linear import ONE, Sum, combined, linear
from quorate.prove.counting.regions import element, member
from quorate.prove.counting.thresholds import Threshold
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import BuiltIn, FieldName, Sort, Stored, Uninterpreted, show_sort
from quorate.prove.logic.terms import Term

_SIGNS = {"mul": "*", "div": "/", "mod": "%"}


def fact_text(sort: Sort, quorums: Mapping[Term, Threshold], conclusion: Term) -> str:
    """The fact as text, such as `size(A) > f and size(B) + f >= size(Node) => size(A intersect B) > 0`.

    The sets of the first quorum are A, A', and so on. For three weights, A has the greatest and A' the least.
    """
    x, names, premises = element(sort), dict[Term, str](), list[Sum]()
    for letter, (quorum, threshold) in zip("ABC", quorums.items(), strict=False):
        *lower, top = threshold.sets(quorum, x)
        names |= {top: letter} | {t.not_(s): letter + "'" * i for i, s in enumerate(lower, start=1)}
        sizes = {t.count((x,), t.not_(s)): -step for s, step in zip(lower, threshold.steps, strict=False)}
        sizes |= {t.count((x,), top): threshold.steps[-1], t.built_in("size", sort): sum(threshold.steps[:-1])}
        premises.append(combined((1, sizes), (-1, dict(threshold.bound))))
    words = _Words(names)
    then = (
        words.comparison(combined((1, linear(conclusion.args[1])), (-1, linear(conclusion.args[0]))))
        if conclusion.args
        else "false"
    )
    return f"{' and '.join(map(words.comparison, premises))} => {then}" if premises else then


class _Words:
    def __init__(self, names: Mapping[Term, str]) -> None:
        self.names = names

    def comparison(self, surplus: Sum) -> str:
        """The claim that the sum is at least zero."""
        is_strict = surplus.get(ONE) == -1
        parts = [(x, factor) for x, factor in surplus.items() if not (is_strict and x == ONE)]
        left, right = ([(x, sign * factor) for x, factor in parts if sign * factor > 0] for sign in (1, -1))
        return f"{self.sum(left)} {'>' if is_strict else '>='} {self.sum(right)}"

    def sum(self, parts: Iterable[tuple[Term, int]]) -> str:
        ordered = sorted(parts, key=lambda part: part[0] == ONE)
        texts = (str(k) if x == ONE else self.number(x) if k == 1 else f"{k} * {self.number(x)}" for x, k in ordered)
        return " + ".join(texts).replace("+ -", "- ") or "0"

    def number(self, x: Term) -> str:
        if x.op == "count":
            sort = x.bound[0].sort
            return f"size({self.set(member(x, element(sort)), show_sort(sort))})"
        if x.op in _SIGNS:
            sides = (self.sum(linear(a).items()) for a in x.args)
            return "(" + f" {_SIGNS[x.op]} ".join(f"({side})" if " " in side else side for side in sides) + ")"
        return f"size({show_sort(x.name.sort)})" if isinstance(x.name, BuiltIn) else _constant(x)

    def set(self, f: Term, whole: str, nested: bool = False) -> str:
        if f in self.names or (f.op not in ("and", "or", "not") and t.not_(f) not in self.names):
            return self.names.get(f) or (whole if f.op == "true" else _constant(f))
        if f.op == "or":
            text = " union ".join(self.set(a, whole, True) for a in f.args)
        else:
            parts = f.args if f.op == "and" else (f,)
            outside = [a for a in parts if a not in self.names and (a.op == "not" or t.not_(a) in self.names)]
            text = " intersect ".join(self.set(a, whole, True) for a in parts if a not in outside) or whole
            text += "".join(f" minus {self.set(t.not_(a), whole, True)}" for a in outside)
        return f"({text})" if nested else text


def _constant(x: Term) -> str:
    match x.name:
        case Uninterpreted(Stored(name), path):
            return ".".join([name, *(part.name for part in path if isinstance(part, FieldName))])
        case _:
            return "…"
