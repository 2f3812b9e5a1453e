"""Conversions to and from the types of the Language Server Protocol."""

import os
from bisect import bisect_right
from collections.abc import Iterable, Mapping
from itertools import accumulate

from lsprotocol import types as lsp
from pygls.uris import from_fs_path, to_fs_path
from pygls.workspace import PositionCodec

from quorate.lsp.completion import Completion
from quorate.lsp.index import Index
from quorate.lsp.outline import OutlineEntry
from quorate.lsp.rename import group_by_file
from quorate.lsp.repairs import OpenProperty
from quorate.lsp.runs import Lens
from quorate.source import Diagnostic, Edit, Severity, Source, Span
from quorate.support.frozen import frozen

# The name of the icon for each kind of declaration. Symbols and completions use the same names.
_ICONS = {
    kind: icon
    for icon, kinds in {
        "Module": "spec instance component",
        "Class": "sort order quorum role type",
        "Enum": "enum",
        "EnumMember": "value",
        "Struct": "record",
        "Event": "message",
        "Constant": "constant",
        "Variable": "state shared ghost local",
        "Field": "field durable volatile",
        "Function": "define procedure",
        "Key": "label",
        "Method": "process action timeout on extend after initially",
        "Property": "invariant lemma step reachable terminal assume liveness proof refinement scenario",
        "Keyword": "keyword",
    }.items()
    for kind in kinds.split()
}


def name_of(uri: str) -> str:
    """The name of a document: its path, or its URI if it is not a file."""
    path = to_fs_path(uri) if uri.startswith("file:") else None
    return os.path.normpath(path) if path else uri


def completion_item(completion: Completion) -> lsp.CompletionItem:
    kind = lsp.CompletionItemKind[_ICONS[completion.kind]]
    order = f"{int(completion.kind == 'keyword')}{completion.text}"
    return lsp.CompletionItem(completion.text, kind=kind, detail=completion.signature or None, sort_text=order)


@frozen
class Converter:
    """The conversions that depend on the editor: how it counts columns, and how it spells the URIs of open files."""

    codec: PositionCodec
    uris: Mapping[str, str]

    def uri(self, name: str) -> str:
        return self.uris.get(name) or from_fs_path(name) or name

    def line_and_column(self, source: Source, position: lsp.Position) -> tuple[int, int]:
        ends = list(accumulate(map(self.codec.client_num_units, source.line(position.line + 1))))
        return position.line + 1, bisect_right(ends, position.character) + 1

    def range(self, span: Span) -> lsp.Range:
        def position(line: int, column: int) -> lsp.Position:
            return lsp.Position(line - 1, self.codec.client_num_units(span.source.line(line)[: column - 1]))

        return lsp.Range(position(span.line, span.column), position(span.end_line, span.end_column))

    def location(self, span: Span) -> lsp.Location:
        return lsp.Location(self.uri(span.source.name), self.range(span))

    def edits(self, edits: Iterable[Edit]) -> list[lsp.TextEdit]:
        return [lsp.TextEdit(self.range(edit.span), edit.text) for edit in edits]

    def workspace_edit(self, edits: Iterable[Edit]) -> lsp.WorkspaceEdit:
        return lsp.WorkspaceEdit({self.uri(name): self.edits(own) for name, own in group_by_file(edits).items()})

    def symbol(self, entry: OutlineEntry) -> lsp.DocumentSymbol:
        return lsp.DocumentSymbol(
            name=entry.label,
            kind=lsp.SymbolKind[_ICONS[entry.kind]],
            range=self.range(entry.whole),
            selection_range=self.range(entry.span),
            detail=entry.kind if entry.entity is not None else None,
            children=[self.symbol(member) for member in entry.members],
        )

    def command(self, lens: Lens) -> lsp.Command:
        arguments = [self.uri(lens.target.file), lens.target.instance]
        return lsp.Command(title=lens.title, command=lens.command, arguments=arguments)

    def unproved_warning(self, found: OpenProperty, index: Index) -> lsp.Diagnostic:
        where = self.range(found.span(index))
        return lsp.Diagnostic(where, found.message, lsp.DiagnosticSeverity.Warning, source="quorate")

    def diagnostic(self, found: Diagnostic, source: Source) -> lsp.Diagnostic:
        """A diagnostic for this source. An error in a base is shown at the `extends` line, with a link."""
        span, message, notes = found.span, found.message, found.notes
        if span is not None and span.source.name != source.name:
            message = f"{os.path.basename(span.source.name)}:{span.line}: {message}"
            notes = (("the error is here", span), *notes)
            span = next((place for _, place in reversed(notes) if place.source.name == source.name), None)
        is_error = found.severity is Severity.ERROR
        return lsp.Diagnostic(
            range=self.range(span or Span(source, 1, 1, 1, 1)),
            message=f"{message}\nhelp: {found.help}" if found.help else message,
            severity=lsp.DiagnosticSeverity.Error if is_error else lsp.DiagnosticSeverity.Warning,
            code=found.code,
            source="quorate",
            related_information=[lsp.DiagnosticRelatedInformation(self.location(at), text) for text, at in notes],
        )
