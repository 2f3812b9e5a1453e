"""The names of control paths in scenarios."""

from collections.abc import Iterable, Iterator

from quorate.conform.stepping.action_bodies import statements
from quorate.interpret.process_events import step_title
from quorate.language import ir
from quorate.language.control_paths import Branch, control_paths_of
from quorate.language.passes.pipelines import prepare_for_traces
from quorate.language.traverse import free_uids
from quorate.source import Span


class PathLabels:
    """Names of control paths. They consist of the branches taken, without those that only update ghost variables."""

    def __init__(self, spec: ir.Spec) -> None:
        self.spec = prepare_for_traces(spec)
        self.actions = {action.qualified: action for action in self.spec.actions}
        self._titles = {name: step_title(self.spec, action) for name, action in self.actions.items()}
        self._known = {name: frozenset(_conditions(self.spec, a)) for name, a in self.actions.items()}

    def title(self, action: str) -> str:
        """The name of an action in goals. The actions that stand for the same line of a process share it."""
        return self._titles.get(action, action)

    def path(self, action: str, branches: Iterable[Branch]) -> str:
        """The name of the path that takes these branches."""
        label = self.label(action, branches)
        return f"{self.title(action)}: {label}" if label else self.title(action)

    def label(self, action: str, branches: Iterable[Branch]) -> str:
        return "; ".join(text for text, condition in branches if self.is_branch(action, condition))

    def is_branch(self, action: str, condition: Span) -> bool:
        """Whether the condition at this position is part of the names."""
        return condition in self._known[action]

    def all_paths(self) -> Iterator[str]:
        for name, action in self.actions.items():
            yield from (self.path(name, path.branches) for path in control_paths_of(self.spec, action))


def _conditions(spec: ir.Spec, action: ir.ActionDecl) -> Iterator[Span]:
    """The positions of all conditions of branches. Their text is not enough: ghost updates can have the same text."""
    lines = [*statements(spec, action.body)]
    late = {each.binder.uid for each in lines if isinstance(each, ir.Pick) and each.binder.origin is ir.Origin.LATE}
    for statement in lines:
        if isinstance(statement, ir.Choice):  # those that leave a late request are not in the source
            yield from (condition.span for condition, _ in statement.branches if late.isdisjoint(free_uids(condition)))
