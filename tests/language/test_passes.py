"""Each pass leaves a typed form in which every name is bound or declared, and no uid has two binders in one scope."""

from dataclasses import replace
from pathlib import Path

import pytest
from quorate.language import ir
from quorate.language.analyses.liveness import checked_liveness
from quorate.language.load import load
from quorate.language.passes import pipelines
from quorate.language.traverse import binders, children, expressions, walk_parts
from quorate.search.liveness.graphs import liveness_graph_specs

from tests.mutants import SPECS

LITTLE = sorted((Path(__file__).parents[1] / "native" / "little").glob("*.spec"))
GALLERY = [pytest.param(path, marks=pytest.mark.slow) for path in sorted((SPECS / "classic").glob("*.spec"))]


def faults(spec):
    """Sentences about the names in the actions, definitions, properties and initial states."""
    values = [each.name for each in (*spec.variables, *spec.constants)]
    definitions, procedures = ({each.name for each in part} for part in (spec.definitions, spec.procedures))
    yield from (f"`{name}` is declared twice" for name in set(values) if values.count(name) > 1)
    for part in walk_parts(replace(spec, instances=(), refinements=(), proofs=(), step_proofs=(), rankings=())):
        match part:
            case ir.Read(name) | ir.Assign(name) if name not in values:
                yield f"`{name}` is not declared"
            case ir.Call(name) if name not in definitions:
                yield f"`{name}` is not defined"
            case ir.Invoke(name) if name not in procedures:
                yield f"`{name}` is not a procedure"
    for formula in (*spec.initially, *(clause for each in spec.properties for clause in each.clauses)):
        yield from _in_expression(formula, frozenset())
    for definition in spec.definitions:
        yield from _in_expression(definition.body, frozenset(each.uid for each in definition.parameters))
    for owner in (*spec.actions, *spec.procedures):
        picks = tuple(ir.Pick(each, None, each.span) for each in owner.parameters)
        yield from _in_body((*picks, *owner.body, *getattr(owner, "ghost_updates", ())), frozenset())


def _in_body(body, scope):
    for statement in body:
        new = statement.binder if isinstance(statement, ir.Let | ir.Pick) else None
        inner = scope | {new.uid} if new else scope
        if new and new.uid in scope:
            yield f"`{new.name}` is bound twice"
        for expr in expressions(statement):
            yield from _in_expression(expr, inner if expr is getattr(statement, "where", None) else scope)
        if isinstance(statement, ir.Choice):
            for branch in (*(part for _, part in statement.branches), statement.otherwise):
                yield from _in_body(branch, scope)
        scope = inner


def _in_expression(expr, scope):
    if isinstance(expr, ir.Local) and expr.uid not in scope:
        yield f"`{expr.name}` is not bound"
    yield from (f"`{each.name}` is bound twice" for each in binders(expr) if each.uid in scope)
    for child in children(expr):
        yield from _in_expression(child, scope | {each.uid for each in binders(expr)})


@pytest.fixture
def passes_run(monkeypatch):
    """Makes the pipelines test the result of each pass. The list has the passes that have run."""
    run = []

    def apply_passes(spec, *passes):
        for each in passes:
            run.append(getattr(each, "func", each).__name__)
            spec = each(spec)
            assert [*faults(spec)] == [], run[-1]
        return spec

    monkeypatch.setattr(pipelines, "apply_passes", apply_passes)
    return run


@pytest.mark.costly(per_commit=16)
@pytest.mark.parametrize("path", [*LITTLE, *GALLERY], ids=lambda path: path.stem)
def test_each_pass_leaves_a_well_formed_spec(path, passes_run):
    spec = load(path).spec
    assert [*faults(spec)] == []
    pipelines.prepare_for_traces(spec)
    for decl in spec.instances:
        pipelines.prepare_for_instance(spec, decl)
        pipelines.prepare_for_stepping(spec, decl)
        if checked_liveness(spec, decl):
            assert [fault for graph in liveness_graph_specs(spec, decl)[1] for fault in faults(graph)] == []
    assert "without_history" in passes_run


def test_a_pass_that_drops_a_declaration_or_a_binder_is_noticed():
    spec = load(LITTLE[0]).spec
    assert any(each.endswith("is not declared") for each in faults(replace(spec, variables=())))
    unbound = tuple(replace(action, parameters=()) for action in spec.actions)
    assert any(each.endswith("is not bound") for each in faults(replace(spec, actions=unbound)))
