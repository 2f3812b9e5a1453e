"""References to a name, in the bases of a spec and in the specs that extend them."""

from quorate.lsp.index import Index
from quorate.lsp.workspace import Workspace
from quorate.source import Span
from quorate.support.frozen import frozen

type Start = tuple[str, int, int]


@frozen
class References:
    """All occurrences of a name in order, and the indexes of all specs that contain or inherit one of them."""

    spans: tuple[Span, ...]
    indexes: tuple[Index, ...]

    @property
    def uses(self) -> tuple[Span, ...]:
        """The occurrences that are not declarations."""
        declared = {start_of(entry.span) for index in self.indexes for entry in index.entries if entry.entity}
        bound = {start_of(span) for index in self.indexes for span, e in index.occurrences.items() if span == e.binder}
        return tuple(span for span in self.spans if start_of(span) not in declared and start_of(span) not in bound)


def references(workspace: Workspace, name: Span) -> References:
    """The occurrences of the name at this position.

    A name in a base can refer to another declaration in each extension, because of `replace`. So the result is the
    transitive closure over all these specs.
    """
    found = {start_of(name): name}
    indexes: dict[str, Index] = {}
    count = 0
    while count < len(found):
        count = len(found)
        if files := {file for file, _, _ in found} - indexes.keys():
            indexes |= {file: workspace.index(file) for file in sorted(workspace.with_extensions(files))}
        text = name.text.rpartition("::")[2]
        for index in indexes.values():
            alike = [(span, e) for span, e in index.occurrences.items() if e.name.rpartition("::")[2] == text]
            entities = {entity for span, entity in alike if start_of(span) in found}
            found |= {start_of(span): span for span, entity in alike if entity in entities}
    return References(tuple(found[key] for key in sorted(found)), tuple(indexes.values()))


def start_of(span: Span) -> Start:
    """The file, line and column of a span."""
    return span.source.name, span.line, span.column
