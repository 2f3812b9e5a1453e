"""A hunt from the end of a saved run, through waypoints."""

import itertools
from collections.abc import Collection, Iterator
from dataclasses import replace
from functools import partial
from random import Random

from quorate.check.steering.route import Route, follow_route
from quorate.check.steering.searches import Solve
from quorate.hunt.hunt import conclude_hunt, hunt_problem
from quorate.hunt.rounds import Hunt, run_rounds
from quorate.language import ir
from quorate.search.answer import Answer
from quorate.search.capabilities import Unavailable, needs_compiler_error
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import OnProgress
from quorate.verdict import Verdict


def hunt_along(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    route: Route,
    plan: Hunt,
    options: Options,
    progress: OnProgress = None,
    witnesses: Collection[str] = (),
) -> Verdict:
    """Hunt along a route, and return the verdict as `hunt` does. Also raises SpecError like `follow_route`."""
    attempts = _hunt_attempts(plan) if route.waypoints else [partial(_run_hunt, plan)]
    try:
        verdict = follow_route(
            spec, decl, route, attempts, options, progress, partial(hunt_problem, witnesses=witnesses)
        )
    except Unavailable as reason:
        raise needs_compiler_error("a hunt", reason) from None
    verdict = replace(verdict, seed=plan.seed)
    return conclude_hunt(verdict, spec, decl) if verdict.violations else verdict


def _hunt_attempts(plan: Hunt) -> Iterator[Solve]:
    """Yield hunts with ever more rounds, and with new seeds, so that they reach each waypoint in other states."""
    seeds = Random(plan.seed)
    for number in itertools.count(1) if plan.rounds is None else [1]:
        rounds = plan.rounds or number * len(plan.portfolio)
        yield partial(_run_hunt, replace(plan, seed=seeds.getrandbits(64), rounds=rounds))


def _run_hunt(plan: Hunt, problem: Problem, options: Options, progress: OnProgress) -> Answer:
    return run_rounds(problem, plan, options, progress)
