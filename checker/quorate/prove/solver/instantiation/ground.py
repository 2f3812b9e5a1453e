"""A solver for the ground assertions of a script, and for instances of its universal ones.

It reads each order as the integers with `<=`. This is sound without quantifiers: ground formulas mention finitely many
elements, and every finite total order embeds in the integers.
"""

import re
from collections.abc import Sequence

import z3  # type: ignore[import-untyped]

from quorate.prove.solver.process.requests import SolverAnswer
from quorate.prove.solver.process.z3_answers import check_assuming, total_steps

_SORT = re.compile(r"\(declare-sort (\|[^|]*\|) 0\)")
_COMPARISON = re.compile(r"\(declare-fun (\|le [^|]*\|) \((\|[^|]*\|) \2\) Bool\)")
_BINDER = re.compile(r"\((\|[^|]*\|) (\|[^|]*\||\w+)\)")
_UNIVERSAL = re.compile(
    rf"\(forall \((?P<binders>(?:{_BINDER.pattern} ?)+)\) (?:\(! (?P<annotated>.*?) :pattern .*\)|(?P<body>.*))\)"
)


class GroundSolver:
    """`formulas`: the variables with their sorts, and the body, of each assertion that has no inner quantifier.

    `comparisons`: the order of each `<=`. `arbitrary`: a new constant of each sort, since sorts are not empty.
    """

    def __init__(
        self, declarations: str, assertions: Sequence[tuple[str, str]], context: z3.Context, seed: int
    ) -> None:
        self.arbitrary = {f"|some {sort[1:]}": sort for sort in _SORT.findall(declarations)}
        self.declarations = declarations + "".join(f"(declare-const {x} {sort})" for x, sort in self.arbitrary.items())
        self.comparisons: dict[str, str] = dict(_COMPARISON.findall(declarations))
        opened = enumerate(_split_universal(text) for _, text in assertions)
        self.formulas = {i: f for i, f in opened if "(forall " not in f[1] and "(exists " not in f[1]}
        self.labels = [label for label, _ in assertions]
        self.switches = {label: f"core {i}" for i, label in enumerate(self.labels)}
        self.assumed = [z3.Bool(name, context) for name in self.switches.values()]
        self.terms: dict[tuple[str, str], None] = {}
        self.instances: list[tuple[str, str]] = []
        self.waiting: list[str] = []
        self.context, self.result = context, z3.unknown
        self.solver = z3.SimpleSolver(ctx=context)
        self.solver.set(auto_config=False, relevancy=0, random_seed=seed)
        self.solver.set("arith.solver", 2)  # the simplex solver finds models faster than the default
        self.steps_taken = total_steps(self.solver)
        self.parser = z3.ParserContext(context)
        text = _COMPARISON.sub(r"(define-fun \1 ((a Int) (b Int)) Bool (<= a b))", self.declarations)
        for order in self.comparisons.values():
            text = text.replace(f"(declare-sort {order} 0)", f"(define-sort {order} () Int)")
        self.with_integers = text
        self.parser.from_string(text + "".join(f"(declare-const |{name}| Bool)" for name in self.switches.values()))

    def add_instance(self, number: int, terms: Sequence[str]) -> None:
        """Assume an assertion with these terms for its variables."""
        variables, body = self.formulas[number]
        pairs = list(zip(variables, terms, strict=True))
        self.terms |= {(term, sort): None for (_, sort), term in pairs}
        values = "".join(f"({name} {term})" for (name, _), term in pairs)
        instance = f"(let ({values}) {body})" if values else body
        self.instances.append((self.labels[number], instance))
        self.waiting.append(f"(=> |{self.switches[self.labels[number]]}| {instance})")

    def check(self, steps: int) -> int:
        """Set the `result` for the instances so far, and return the steps that this took."""
        self.solver.add(self.parser.from_string(f"(assert (and true {' '.join(self.waiting)}))"))
        self.waiting.clear()
        self.result = check_assuming(self.solver, self.assumed, steps)
        before, self.steps_taken = self.steps_taken, total_steps(self.solver)
        return self.steps_taken - before

    def build_answer(self, export: bool = False) -> SolverAnswer:
        """Whether the assertions are refuted. Raises Z3Exception if a term does not have the sort of its variable.

        With `export`, the answer has a text with which another solver checks both the sorts and the refutation.
        """
        if self.result != z3.unsat:
            return {"answer": "unknown"}
        typed = (f"(define-fun |term {i}| () {sort} {term})" for i, (term, sort) in enumerate(self.terms))
        sorts = "\n".join([self.declarations, *typed])
        z3.parse_smt2_string(sorts, ctx=self.context)
        core = {x.decl().name() for x in self.solver.unsat_core()}
        used = sorted(label for label, name in self.switches.items() if name in core)
        if not export:
            return {"answer": "unsat", "used": used}
        instances = (f"(assert {instance})" for label, instance in self.instances if label in used)
        lines = ["(set-logic QF_ALL)", "(push 1)", sorts, "(pop 1)", self.with_integers, *instances, "(check-sat)"]
        return {"answer": "unsat", "used": used, "text": "\n".join(lines)}


def _split_universal(formula: str) -> tuple[list[tuple[str, str]], str]:
    found = _UNIVERSAL.fullmatch(formula)
    return (_BINDER.findall(found["binders"]), found["annotated"] or found["body"]) if found else ([], formula)
