"""`export` and then `import` or a direct check keep the states and the violations of a spec."""

import pytest
from quorate.export.tla import export
from quorate.interpret.overrides import with_overrides
from quorate.language.load import load_source
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import Source, SpecError
from quorate.tla.direct.check import DirectCheck
from quorate.tla.importing.importer import Import
from quorate.tla.request import Request
from quorate.verdict import Status

from tests.catalogue import instance, loaded, one_in
from tests.export.test_tla import BY_NAME, LARGE, SMALL
from tests.fuzz.case import check_few
from tests.fuzz.generate import spec_text
from tests.tla.importing import run_search

_ALL = Options(stop_at_first=False, symmetry=False)
_LIVE = [("two_phase_commit_liveness", None, {}), ("ticket_lock_liveness", None, {})]


def assert_same(spec, decl, verdict, directory):
    """The export has a `TypeOK`, no `reachable` property, and allows each step that changes nothing."""
    (module,) = export(spec, [decl])
    for name, text in module.files.items():
        (directory / name).write_text(text)
    config = str(directory / next(iter(module.configurations)))
    request = Request(str(directory / f"{module.name}.tla"), config)
    imported = run_search(Import(request), lambda spec, decl: check(spec, decl, _ALL))
    return min(same_results(verdict, each) for each in (imported, DirectCheck(request).check(_ALL)))


def same_results(verdict, again):
    """The number of properties that are compared."""
    assert again.census.states == verdict.census.states
    results = {each.name: each.status for each in again.properties}
    for each in verdict.properties:
        stutters = each.kind == "step" and each.trace and each.trace.states[-1] == each.trace.states[-2]
        if each.name in results and each.status in (Status.HOLDS, Status.VIOLATED) and not stutters:
            assert results[each.name] is each.status, each.name
    return len(results.keys() & {each.name for each in verdict.properties})


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(("name", "of", "sizes"), [*SMALL, *_LIVE, *LARGE])
def test_a_spec_of_the_gallery_survives(name, of, sizes, tmp_path):
    spec = loaded(BY_NAME[name]).spec
    decl = with_overrides(spec, instance(spec, of) if of else spec.instances[0], sizes)
    assert assert_same(spec, decl, check(spec, decl, _ALL), tmp_path)


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("numbers", one_in(8, [range(i, i + 10) for i in range(0, 80, 10)]))
def test_random_specs_survive(numbers, tmp_path):
    compared = 0
    for number in numbers:
        try:
            spec = load_source(Source("random.spec", spec_text(77, number))).spec
            verdict = check_few(spec, spec.instances[0])
            export(spec, spec.instances[:1])
        except SpecError:
            continue
        if not verdict.cut and not any(each.code for each in verdict.violations):
            (directory := tmp_path / str(number)).mkdir()
            assert_same(spec, spec.instances[0], verdict, directory)
            compared += 1
    assert compared
