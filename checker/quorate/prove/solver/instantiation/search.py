"""The search for instances that contradict each other. In each round, every clause that the model violates adds a few.

So no clause waits for another one, and a long chain of instances is found before the short ones become too many.
"""

from collections.abc import Iterable
from itertools import cycle

import z3  # type: ignore[import-untyped]

from quorate.prove.solver.instantiation.clauses import Clause, prepare_clause
from quorate.prove.solver.instantiation.expressions import (
    Expression,
    ExpressionTable,
    parse_s_expressions,
    subexpressions,
)
from quorate.prove.solver.instantiation.ground import GroundSolver
from quorate.prove.solver.instantiation.matching import find_violated_instances
from quorate.prove.solver.instantiation.model import ModelReader, PartialModel
from quorate.prove.solver.process.requests import Instantiate, SolverAnswer
from quorate.support.work import Meter, TooCostly

_MAX_INSTANCES_WITH_NEW_TERMS, _MAX_INSTANCES_WITHOUT_NEW_TERMS = (
    3,
    16,
)  # instances of one clause in a round, with new terms and without
_CHARACTER_COST, _COMPLETION_COST, _VALUE_COST, _INSTANCE_COST = (
    3,
    4,
    30,
    600,
)  # the solver steps that take as long as one of these


def refute_by_instantiation(request: Instantiate, context: z3.Context) -> SolverAnswer:
    """`unsat` if instances of the assertions contradict each other, and otherwise `unknown`."""
    ground = GroundSolver(request["declarations"], request["assertions"], context, request["seed"])
    meter = Meter(request["steps"])
    z3.set_param("model.compact", False)  # it takes longer than reading the model
    try:
        _InstanceSearch(request, ground, meter).run()
    except TooCostly, RecursionError:
        meter.record_spent(max(0, meter.left))
    finally:
        z3.set_param("model.compact", True)
    return ground.build_answer(request.get("export", False)) | {"steps": meter.spent}


class _InstanceSearch:
    def __init__(self, request: Instantiate, ground: GroundSolver, meter: Meter) -> None:
        self.ground, self.meter, self.reader = ground, meter, ModelReader(ground)
        self.pool = ExpressionTable(ground.declarations, ground.comparisons)
        self.clauses: list[Clause] = []
        self.instances: dict[tuple[Clause, tuple[Expression, ...]], Expression] = {}
        self.least: dict[str, int] = {}
        """For an order: the assertion about its least element. Each term gets an instance, which saves rounds."""
        for number in ground.formulas:
            self._load_assertion(number, *request["assertions"][number])
        self.constants = [*self.pool.constants, *(x for x in self.pool.elements if not x.args)]
        self.arbitrary = [self.pool.apply(name) for name in ("0", *ground.arbitrary)]
        self.unlikely = [c for c in self.clauses if ground.labels[c.number] in request["unlikely"]]
        self.likely = [c for c in self.clauses if c not in self.unlikely]

    def _load_assertion(self, number: int, label: str, text: str) -> None:
        self.meter.spend(_CHARACTER_COST * len(text))
        pool, (binders, formula) = self.pool, self.ground.formulas[number]
        names = {name: pool.variable(name, sort) for name, sort in binders}
        variables, body = tuple(names.values()), pool.from_s_expression(parse_s_expressions(formula)[0], names)
        if label == "axioms" and not any(x.declared for x in subexpressions([body])):
            return  # the solver knows that orders are total
        if label == "axioms" and body.head in pool.comparisons and body.args[1:] == variables:
            self.least[variables[0].sort] = number
            return
        match parse_s_expressions(text) if label == "axioms" else None:
            case [["forall", _, ["!", _, ":pattern", [trigger, *_], *_]]]:
                found = prepare_clause(number, variables, body, [pool.from_s_expression(trigger, names)], pool)
            case _:
                found = prepare_clause(number, variables, body, [], pool)
        if found.variables:
            self.clauses.append(found)
        else:
            self._add_instance(found, (), 0)

    def run(self) -> None:
        """Add instances until they have no model, or one that violates no clause. Raises TooCostly."""
        for with_all in cycle((False, True)):
            if not self._check_satisfiable():
                return
            known, model = len(self.instances), self._build_partial_model()
            self._add_violated_instances(self.likely, model)
            if with_all or len(self.instances) == known:
                self._add_violated_instances(self.unlikely, model)
            if len(self.instances) == known:
                return

    def _add_violated_instances(self, clauses: Iterable[Clause], model: PartialModel) -> None:
        for each in clauses:
            for i, x in enumerate(find_violated_instances(each, model, self.meter)):
                if i < (_MAX_INSTANCES_WITH_NEW_TERMS if x.new_terms else _MAX_INSTANCES_WITHOUT_NEW_TERMS):
                    self._add_instance(each, x.terms, x.generation + 1)

    def _add_instance(self, of: Clause, terms: tuple[Expression, ...], generation: int) -> None:
        values = dict(zip(of.variables, terms, strict=True))
        self.instances[of, terms] = self.pool.substitute(of.body, values, generation)
        texts = [str(self.pool.substitute(x, values, generation)) for x in of.arguments]
        self.meter.spend(_INSTANCE_COST + sum(map(len, texts)))
        self.ground.add_instance(of.number, texts)

    def _check_satisfiable(self) -> bool:
        for x in self.pool.elements:
            if x.sort in self.least:
                self.ground.add_instance(self.least[x.sort], [str(x)])
        self.pool.elements.clear()
        self.meter.record_spent(self.ground.check(max(1, self.meter.left)))
        return bool(self.ground.result == z3.sat)

    def _build_partial_model(self) -> PartialModel:
        """The model, with only the instances whose terms are relevant. Most others are about refuted cases."""
        model = PartialModel(self.reader)
        waiting = [(terms, x) for (_, terms), x in self.instances.items()]
        for x in (*self.constants, *(x for terms, x in waiting if not terms)):
            model.mark_relevant(x)
        for x in self.arbitrary:
            if not model.elements[x.sort]:
                model.mark_relevant(x)
        model.mark_relevant_instances(waiting)
        self.meter.spend(_VALUE_COST * len(model.values) + _COMPLETION_COST * model.completions)
        return model
