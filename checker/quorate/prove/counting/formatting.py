"""Facts about sizes as text, in the syntax of the language."""

from collections.abc import Iterable, Mapping

from quorate.prove.counting.linear import ONE, LinearSum, linear_combination, to_linear_sum
from quorate.prove.counting.regions import element_variable, membership_formula
from quorate.prove.counting.thresholds import Threshold
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import BuiltIn, FieldName, Sort, SpecVariable, Uninterpreted, show_sort
from quorate.prove.logic.terms import Term

_SIGNS = {"mul": "*", "div": "/", "mod": "%"}


def fact_text(sort: Sort, quorums: Mapping[Term, Threshold], conclusion: Term) -> str:
    """The fact as text, such as `size(A) > f and size(B) + f >= size(Node) => size(A intersect B) > 0`.

    The sets of the first quorum are A, A', and so on. For three weights, A has the greatest and A' the least.
    """
    x, names, premises = element_variable(sort), dict[Term, str](), list[LinearSum]()
    for letter, (quorum, threshold) in zip("ABC", quorums.items(), strict=False):
        *lower, top = threshold.level_memberships(quorum, x)
        names |= {top: letter} | {t.not_(s): letter + "'" * i for i, s in enumerate(lower, start=1)}
        sizes = {t.count((x,), t.not_(s)): -step for s, step in zip(lower, threshold.steps, strict=False)}
        sizes |= {t.count((x,), top): threshold.steps[-1], t.built_in("size", sort): sum(threshold.steps[:-1])}
        premises.append(linear_combination((1, sizes), (-1, dict(threshold.bound))))
    words = _SizeFormatter(names)
    then = (
        words.format_comparison(
            linear_combination((1, to_linear_sum(conclusion.args[1])), (-1, to_linear_sum(conclusion.args[0])))
        )
        if conclusion.args
        else "false"
    )
    return f"{' and '.join(map(words.format_comparison, premises))} => {then}" if premises else then


class _SizeFormatter:
    def __init__(self, names: Mapping[Term, str]) -> None:
        self.names = names

    def format_comparison(self, surplus: LinearSum) -> str:
        """The claim that the sum is at least zero."""
        is_strict = surplus.get(ONE) == -1
        parts = [(x, factor) for x, factor in surplus.items() if not (is_strict and x == ONE)]
        left, right = ([(x, sign * factor) for x, factor in parts if sign * factor > 0] for sign in (1, -1))
        return f"{self.format_sum(left)} {'>' if is_strict else '>='} {self.format_sum(right)}"

    def format_sum(self, parts: Iterable[tuple[Term, int]]) -> str:
        ordered = sorted(parts, key=lambda part: part[0] == ONE)
        texts = (
            str(k) if x == ONE else self.format_number(x) if k == 1 else f"{k} * {self.format_number(x)}"
            for x, k in ordered
        )
        return " + ".join(texts).replace("+ -", "- ") or "0"

    def format_number(self, x: Term) -> str:
        if x.op == "count":
            sort = x.bound[0].sort
            return f"size({self.format_set(membership_formula(x, element_variable(sort)), show_sort(sort))})"
        if x.op in _SIGNS:
            sides = (self.format_sum(to_linear_sum(a).items()) for a in x.args)
            return "(" + f" {_SIGNS[x.op]} ".join(f"({side})" if " " in side else side for side in sides) + ")"
        return f"size({show_sort(x.name.sort)})" if isinstance(x.name, BuiltIn) else _format_constant(x)

    def format_set(self, f: Term, whole: str, nested: bool = False) -> str:
        if f in self.names or (f.op not in ("and", "or", "not") and t.not_(f) not in self.names):
            return self.names.get(f) or (whole if f.op == "true" else _format_constant(f))
        if f.op == "or":
            text = " union ".join(self.format_set(a, whole, True) for a in f.args)
        else:
            parts = f.args if f.op == "and" else (f,)
            outside = [a for a in parts if a not in self.names and (a.op == "not" or t.not_(a) in self.names)]
            text = " intersect ".join(self.format_set(a, whole, True) for a in parts if a not in outside) or whole
            text += "".join(f" minus {self.format_set(t.not_(a), whole, True)}" for a in outside)
        return f"({text})" if nested else text


def _format_constant(x: Term) -> str:
    match x.name:
        case Uninterpreted(SpecVariable(name), path):
            return ".".join([name, *(part.name for part in path if isinstance(part, FieldName))])
        case _:
            return "…"
