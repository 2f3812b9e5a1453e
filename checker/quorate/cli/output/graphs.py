"""State graphs written by `quorate check`, with limits on their size."""

from typing import TYPE_CHECKING

from quorate.cli.errors import check_variables, usage_error
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import save_text
from quorate.cli.output.progress import SearchProgress
from quorate.source import SpecError
from quorate.support.frozen import frozen
from quorate.verdict import Assurance, StateGraph, Verdict

if TYPE_CHECKING:
    from quorate.check.checker import Checker
    from quorate.search.options import Options

MAX_DRAWN_NODES = 4_000
"""The maximal number of nodes. Larger drawings are unreadable, and slow in browsers."""

MAX_MERGED_STATES = 20_000
"""The maximal number of states that are merged into nodes."""


@frozen
class GraphRequest:
    """The requested graphs: files for DOT and HTML, and the variables by which states are merged."""

    dot: str | None
    page: str | None
    by: str | None

    @property
    def option(self) -> str:
        """The option that requested a graph, or an empty text."""
        return "--dot" if self.dot else "--graph" if self.page else ""

    def write(self, checker: Checker, options: Options, verdict: Verdict, console: Console) -> None:
        """Writes the graphs of an instance.

        Raises SpecError for too many states (Q0721) or unknown variables (Q0719).
        """
        from quorate.report.html.graph import draw, drawing_to_dot, graph_page
        from quorate.search.answer import TooManyStates

        most = MAX_MERGED_STATES if self.by else MAX_DRAWN_NODES
        counted = _exact_state_count(verdict)
        if counted is not None and counted > most:
            raise self._too_large_error(verdict.instance, f"{counted:,} states", most)
        try:
            with SearchProgress(console, f"graph of {verdict.instance}") as progress:
                graph = checker.state_graph(self.option, most, options, progress)
        except TooManyStates as many:
            raise self._too_large_error(verdict.instance, f"more than {many.seen:,} states", most) from None
        drawing = draw(graph, self._merge_variables(graph))
        if len(drawing.nodes) > MAX_DRAWN_NODES:
            raise self._too_large_error(
                verdict.instance, f"{len(drawing.nodes):,} nodes by {', '.join(drawing.names)}", MAX_DRAWN_NODES
            )
        if self.dot is not None:
            save_text(drawing_to_dot(drawing), self.dot)
        if self.page is not None:
            save_text(graph_page(drawing), self.page)

    def _merge_variables(self, graph: StateGraph) -> list[str] | None:
        if self.by is None:
            return None
        names = [name.strip() for name in self.by.split(",") if name.strip()]
        check_variables(names, graph.variables, "`--by`: there is no variable")
        return names

    def _too_large_error(self, instance: str, found: str, most: int) -> SpecError:
        ways = "use `--depth N` to draw only the first N steps, `--set` to make the instance smaller"
        ways += "" if self.by else ", or `--by VARIABLE` to merge states with the same value of a variable"
        return usage_error("Q0721", f"`{instance}` has {found}; at most {most:,} can be drawn", ways)


def _exact_state_count(verdict: Verdict) -> int | None:
    """The number of states, if the verdict is exhaustive and has merged none."""
    if verdict.assurance is Assurance.EXHAUSTIVE and not (
        verdict.census.symmetry or verdict.census.reduced or verdict.view
    ):
        return verdict.census.states
    return None
