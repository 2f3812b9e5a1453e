"""Compares a complete reduced search with the interpreter: it must cover each state of some random runs."""

from collections.abc import Collection, Iterator, Sequence

from quorate.interpret.domains import Value
from quorate.interpret.interpreter import State
from quorate.native.compiler.lower.encoding import VALUATION_FIELD
from quorate.native.compiler.state_packing import TooLong, encode
from quorate.native.library import SearchEnd
from quorate.reduction.native.description import Description
from quorate.reduction.native.library import MAX_SAMPLES, ReducedSearch
from quorate.search.interpreted.sample import EnginesDiffer, SampledSteps, sample_work

_MAX_IMAGES = 100_000  # of all states under all renamings


def check_coverage(
    description: Description, running: ReducedSearch, found: Collection[int], renamings: int
) -> SearchEnd:
    """Test a complete search that has `found` these subjects. Returns how the test ended. Raises EnginesDiffer."""
    problem, runs = description.problem, list[list[State]]()
    sample = SampledSteps(problem, found, sample_work(running.counts().transitions) // 2)
    with sample.explore_then_check():
        sample.add_random_runs(runs)
    most = min(MAX_SAMPLES, _MAX_IMAGES // renamings)
    places = [(run, steps) for run in runs for steps in range(len(run))][:most]
    try:
        states = [*_pack_run_states(description, places)]
    except TooLong:
        raise EnginesDiffer(problem, "it has missed a state with a long collection") from None
    ending, missed = running.first_uncovered(states, [steps == 0 for _, steps in places])
    if missed is not None:
        raise EnginesDiffer(problem, f"it does not cover a state that {places[missed][1]} steps lead to")
    return ending


def _pack_run_states(description: Description, places: Sequence[tuple[Sequence[State], int]]) -> Iterator[bytes]:
    """The states at these places of runs, each with only the messages that are new in it."""
    regions, variables = description.program.regions, description.spec.variables
    fields = [
        regions.state.field_by_name.get(name) for name in (*(variable.name for variable in variables), VALUATION_FIELD)
    ]
    sets = {i for i, variable in enumerate(variables) if variable.kind == "sent"}
    codes: dict[tuple[int, Value], int] = {}
    for run, steps in places:
        number = 0
        for i, (field, whole) in enumerate(zip(fields, run[steps], strict=True)):
            value = whole - run[steps - 1][i] if steps and i in sets else whole
            if field is not None:
                if (i, value) not in codes:
                    codes[i, value] = encode(field.shape, value) << field.at
                number |= codes[i, value]
        yield number.to_bytes(8 * regions.words, "little")
