"""One solver for a series of similar queries. For an easy query, a new solver takes longer than the search.

The solver knows a formula only as the consequence of a new constant, its *switch*. A query assumes the switches of its
own formulas, and denies the others. So its unsat core is contradictory whatever the earlier queries were.
"""

import re
from collections.abc import Collection, Mapping, Sequence
from functools import lru_cache

import z3  # type: ignore[import-untyped]

from quorate.prove.solver.process.requests import Prove, SolverAnswer
from quorate.prove.solver.process.z3_answers import answer_of, check_assuming, keys_in_core, total_steps

_BY_RELEVANCE = 3  # Z3 then splits no cases in formulas that are switched off


class _Switch:
    """A constant, its negation, and the `implication` from the constant to a formula."""

    # Not `@frozen`, because the import of `dataclasses` would be a sixth of the start of a solver process.
    def __init__(self, on: z3.AstRef, off: z3.AstRef, implication: z3.AstRef, is_universal: bool) -> None:
        self.on = on
        self.off = off
        self.implication = implication
        self.is_universal = is_universal


class IncrementalSolver:
    """Parses each formula once. The universal ones, whose preparation takes longest, are `resident` in the solver."""

    def __init__(self, context: z3.Context, options: Mapping[str, int]) -> None:
        self.context, self.options, self.boolean = context, options, z3.BoolSort(context)
        self.switches: dict[tuple[str, ...], _Switch] = {}
        self.cores: list[set[_Switch]] = []
        self._restart()

    def _restart(self) -> None:
        self.solver = z3.SimpleSolver(ctx=self.context)
        self.solver.set(case_split=_BY_RELEVANCE, **self.options)
        self.resident: dict[_Switch, None] = {}

    def check(self, request: Prove) -> SolverAnswer:
        """The answer to a query. It needs no search if the query contains an earlier unsat core."""
        switches = self._ensure_switches(request["declarations"], [text for _, text in request["assertions"]])
        labels: dict[_Switch, str] = {}
        for switch, (label, _) in zip(switches, request["assertions"], strict=True):
            labels.setdefault(switch, label)
        if (core := next(filter(set(labels).issuperset, self.cores), None)) is not None:
            answer: SolverAnswer = {"answer": "unsat", "steps": total_steps(self.solver)}
        else:
            answer, core = self._solve_with_switches(labels, request["steps"])
        return answer if core is None else answer | {"used": sorted({labels[x] for x in core})}

    def _solve_with_switches(self, wanted: Collection[_Switch], steps: int) -> tuple[SolverAnswer, set[_Switch] | None]:
        new = [x for x in wanted if x.is_universal and x not in self.resident]
        self._assert_implications(new)
        self.resident |= dict.fromkeys(new)
        self.solver.push()
        self._assert_implications([x for x in wanted if not x.is_universal])
        assumed = [*(x.off for x in self.resident if x not in wanted), *(x.on for x in wanted)]
        result = check_assuming(self.solver, assumed, steps)
        answer, core = answer_of(self.solver, result), None
        if result == z3.unsat:
            self.cores.append(core := set(keys_in_core(self.solver, {x: x.on for x in wanted})))
        if result == z3.unknown and "incomplete" not in answer["reason"]:
            self._restart()  # no proof may depend on what an interrupted search has left behind
        else:
            self.solver.pop()
        return answer, core

    def _assert_implications(self, switches: Sequence[_Switch]) -> None:
        for x in switches:
            z3.Z3_solver_assert(self.context.ref(), self.solver.solver, x.implication.ast)

    def _ensure_switches(self, declarations: str, texts: Sequence[str]) -> list[_Switch]:
        """The switch of each formula. Equal texts are the same formula only if their names are declared alike."""
        declared = _declarations_by_name(declarations)
        keys = [(text, *[declared.get(name, "") for name in _quoted_names(text)]) for text in texts]
        if new := {key: key[0] for key in keys if key not in self.switches}:
            script = declarations + "".join(f"(assert {text})" for text in new.values())
            formulas = z3.parse_smt2_string(script, ctx=self.context)
            for i, key in enumerate(new):
                self.switches[key] = self._make_switch(z3.Z3_ast_vector_get(self.context.ref(), formulas.vector, i))
        return [self.switches[key] for key in keys]

    def _make_switch(self, formula: z3.Ast) -> _Switch:
        context = self.context.ref()
        on = z3.AstRef(z3.Z3_mk_fresh_const(context, "switch", self.boolean.ast), self.context)
        off = z3.AstRef(z3.Z3_mk_not(context, on.ast), self.context)
        implication = z3.AstRef(z3.Z3_mk_implies(context, on.ast, formula), self.context)
        return _Switch(on, off, implication, z3.Z3_is_quantifier_forall(context, formula))


def _declarations_by_name(declarations: str) -> dict[str, str]:
    """For each name, the line that declares it, followed by the lines of the sorts in it."""
    found: dict[str, str] = {}
    for line in declarations.split("\n"):
        whole = line + "".join([found.get(name, "") for name in _quoted_names(line)])
        for name in _quoted_names(line):
            found.setdefault(name, whole)
    return found


@lru_cache(4096)
def _quoted_names(text: str) -> tuple[str, ...]:
    """The names in a text. `smtlib_names` quotes all of them."""
    return tuple(dict.fromkeys(re.findall(r"\|[^|]*\|", text)))
