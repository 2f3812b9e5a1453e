"""Writes the files of `-dump` and `-dumpTrace`."""

from collections.abc import Iterable, Sequence
from pathlib import Path

from quorate.check.modules import ModuleInstance
from quorate.cli.errors import usage_error
from quorate.cli.output.output_files import make_directory, save_pieces
from quorate.cli.tlc.arguments import TlcArguments
from quorate.report.formats.tlc_files import dot_lines, dump_entries, trace_json
from quorate.search.answer import TooManyStates
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.support.budget import Budget
from quorate.support.resource_limits import ResourceGuard
from quorate.tla.direct.search.stored_states import StoredStates
from quorate.verdict import StateGraph, Verdict

_MAX_GRAPH_STATES = 200_000


def write_dumps(
    arguments: TlcArguments,
    model: ModuleInstance,
    verdict: Verdict,
    kept: Sequence[StoredStates],
    budget: Budget,
    progress: OnProgress,
) -> None:
    """Write the files that the arguments ask for. Without a counterexample, there is no file for it.

    Raises SpecError if a file cannot be written, and Stopped if the search for the graph exceeds the budget.
    """
    traces = [failure.trace for failure in verdict.failures if failure.trace]
    if arguments.trace_file and traces:
        _save([trace_json(traces[0])], arguments.trace_file)
    if arguments.states_file:
        _save(dump_entries([*kept[-1].model.variables], kept[-1].states()) if kept else (), arguments.states_file)
    if arguments.graph_file and not verdict.cut:
        styles = arguments.graph_styles
        graph = _explore_graph(model, verdict, budget, progress)
        lines = dot_lines(graph, has_labels="actionlabels" in styles, has_colors="colorize" in styles)
        _save(lines, arguments.graph_file)


def _explore_graph(model: ModuleInstance, verdict: Verdict, budget: Budget, progress: OnProgress) -> StateGraph:
    """After a violation, the graph ends one step beyond the search, because the whole can be infinite."""
    if not (verdict.census.states or verdict.failures):
        return StateGraph(model.name, verdict.instance, (), (), (), 0, (), (), frozenset())
    options = Options(budget=budget, depth=verdict.census.depth + 1 if verdict.failures else None)
    try:
        with ResourceGuard(budget.seconds_left, strict=True):
            return model.state_graph("-dump dot", _MAX_GRAPH_STATES, options, progress, tests_claims=False)
    except TooManyStates:
        message = f"`-dump dot` writes at most {_MAX_GRAPH_STATES:,} states"
        raise usage_error("Q0721", message, "use smaller constants, or `-dump FILE` for only the states") from None


def _save(pieces: Iterable[str], target: str) -> None:
    make_directory(Path(target).parent)
    save_pieces((piece.encode(errors="replace") for piece in pieces), target)
