"""A module has the states of a spec with processes, and symmetry only merges states that have the same verdicts."""

from pathlib import Path

import pytest
from quorate.export.tla import export
from quorate.language.passes.claims import without_liveness
from quorate.search.check import check
from quorate.search.options import Options

from tests.cases.headers import CASES
from tests.catalogue import loaded
from tests.export.tla_evaluator import Module, configuration
from tests.export.tla_syntax import first_error, parse
from tests.search.exploring import engine_named


@pytest.mark.costly(per_commit=3)
@pytest.mark.parametrize("path", sorted((CASES / "processes").glob("*.spec")), ids=lambda path: path.stem)
def test_a_module_with_processes_has_the_same_states(path: Path) -> None:
    spec = loaded(path).spec
    decl, engine = spec.instances[0], engine_named("interpreter")
    plain, symmetric = (
        check(spec, decl, Options(stop_at_first=False, symmetry=symmetry), engine=engine) for symmetry in (False, None)
    )
    assert [(p.name, p.status) for p in plain.properties] == [(p.name, p.status) for p in symmetric.properties]
    (exported,) = export(without_liveness(spec), [decl])
    assert first_error(parse(exported.text)) is None
    (settings,) = exported.configurations.values()
    module = Module(exported.text, configuration(settings))
    states = [state for level in module.levels() for state in level]
    assert plain.census is not None and len(states) == plain.census.states
    assert all(module.holds("TypeOK", state) for state in states)
