"""The answers to requests about a document. None of them changes the state of the server."""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cached_property
from typing import Any

from lsprotocol import types as lsp

from quorate.formatting.formatter import format_source
from quorate.language.name_uses import Entity
from quorate.lsp.completion import completions
from quorate.lsp.index import Index
from quorate.lsp.keyword_help import construct_at
from quorate.lsp.modules import is_of_tla
from quorate.lsp.protocol import Converter, completion_item
from quorate.lsp.references import references
from quorate.lsp.rename import renamable_span, rename
from quorate.lsp.runs import REPAIR, CommandRun, Lens, Target, lenses, proof_answer
from quorate.lsp.workspace import Workspace
from quorate.source import UNSAFE, Edit, Source, Span, SpecError
from quorate.support.frozen import frozen


@frozen
class Document:
    """A document, and the state of the server when a request about it arrived."""

    name: str
    workspace: Workspace
    convert: Converter
    runs: Mapping[Target, CommandRun]
    client: lsp.TextDocumentClientCapabilities

    @cached_property
    def index(self) -> Index:
        return self.workspace.index(self.name)

    @property
    def lenses(self) -> Iterator[Lens]:
        return lenses(self.workspace.any_index(self.name), self.runs)

    def name_at(self, position: lsp.Position) -> tuple[Span, Entity] | None:
        return self.index.name_at(*self.convert.line_and_column(self.index.source, position))

    def renamable_span(self, position: lsp.Position) -> Span:
        return renamable_span(self.index, *self.convert.line_and_column(self.index.source, position))


def _hover(document: Document, params: lsp.HoverParams) -> lsp.Hover | None:
    index, wanted = document.index, document.client.hover
    if (name := document.name_at(params.position)) is not None:
        span, entity = name
        entry = index.declarations.get(entity)
        before, code, after = "", index.signature(entity), entry.comment if entry else ""
    elif (word := construct_at(index, *document.convert.line_and_column(index.source, params.position))) is not None:
        span, construct = word
        before, code, after = "\n\n".join(construct.paragraphs), construct.example, construct.manual_pointer
    else:
        return None
    if wanted is not None and lsp.MarkupKind.Markdown in (wanted.content_format or ()):
        kind, text = lsp.MarkupKind.Markdown, f"{before}\n\n```quorate\n{code}\n```\n\n{_escape_markdown(after)}"
    else:
        kind, text = lsp.MarkupKind.PlainText, f"{before}\n\n{code}\n\n{after}"
    return lsp.Hover(lsp.MarkupContent(kind, text.strip()), document.convert.range(span))


def _escape_markdown(comment: str) -> str:
    """A comment as Markdown without images and HTML, which could make the editor load a URL."""
    return re.sub(r"!(?=\[)|<(?=[A-Za-z])", r"\g<0> ", comment)


def _definition(document: Document, params: lsp.DefinitionParams) -> lsp.Location | None:
    found = document.name_at(params.position)
    span = document.index.definition(found[1]) if found is not None else None
    return document.convert.location(span) if span is not None else None


def _references(document: Document, params: lsp.ReferenceParams) -> list[lsp.Location] | None:
    if (name := document.name_at(params.position)) is None:
        return None
    found = references(document.workspace, name[0])
    return list(map(document.convert.location, found.spans if params.context.include_declaration else found.uses))


def _prepare_rename(document: Document, params: lsp.PrepareRenameParams) -> lsp.Range:
    return document.convert.range(document.renamable_span(params.position))


def _rename(document: Document, params: lsp.RenameParams) -> lsp.WorkspaceEdit:
    edits = rename(document.workspace, document.renamable_span(params.position), params.new_name)
    return document.convert.workspace_edit(edits)


def _symbols(document: Document, _: lsp.DocumentSymbolParams) -> list[lsp.DocumentSymbol] | list[lsp.SymbolInformation]:
    symbols = [document.convert.symbol(entry) for entry in document.index.outline]
    wanted = document.client.document_symbol
    if wanted is not None and wanted.hierarchical_document_symbol_support:
        return symbols
    return list(_flatten_symbols(document.convert.uri(document.name), symbols, None))


def _flatten_symbols(
    uri: str, symbols: Iterable[lsp.DocumentSymbol], container: str | None
) -> Iterator[lsp.SymbolInformation]:
    for symbol in symbols:
        location = lsp.Location(uri, symbol.range)
        yield lsp.SymbolInformation(location=location, name=symbol.name, kind=symbol.kind, container_name=container)
        yield from _flatten_symbols(uri, symbol.children or (), symbol.name)


def _completion(document: Document, params: lsp.CompletionParams) -> list[lsp.CompletionItem] | None:
    try:
        source = document.workspace.read(document.name)
    except SpecError:
        return None
    found = completions(document.workspace, source, *document.convert.line_and_column(source, params.position))
    return [completion_item(completion) for completion in found]


def _format_document(document: Document, _: lsp.DocumentFormattingParams) -> list[lsp.TextEdit] | None:
    try:
        source = document.workspace.read(document.name)
        text = format_source(source)
    except SpecError:
        return None
    return document.convert.edits(_line_edits(source, text))


def _line_edits(source: Source, text: str) -> list[Edit]:
    """The edits that turn a source into a text: one for each changed line, unless the number of lines changes."""
    lines = text.split("\n")
    if len(lines) != len(source.lines):
        return [Edit(Span(source, 1, 1, len(source.lines), len(source.lines[-1]) + 1), text)]
    pairs = enumerate(zip(source.lines, lines, strict=True), 1)
    return [Edit(Span(source, number, 1, number, len(old) + 1), new) for number, (old, new) in pairs if old != new]


def _lenses(document: Document, _: lsp.CodeLensParams) -> list[lsp.CodeLens]:
    convert = document.convert
    return [lsp.CodeLens(convert.range(lens.span), convert.command(lens)) for lens in document.lenses]


def _code_actions(document: Document, params: lsp.CodeActionParams) -> list[lsp.CodeAction]:
    """The quick fixes on these lines, and the commands of their code lenses, for editors that do not show those."""
    only = params.context.only
    found: list[lsp.CodeAction] = []
    if (not only or lsp.CodeActionKind.QuickFix in only) and not is_of_tla(document.name):
        found += [*_quick_fixes(document, params.range), *_repair_actions(document, params.range)]
    if not only:
        here = (lens for lens in document.lenses if _touches(lens.span, params.range))
        found += [lsp.CodeAction(lens.title, command=document.convert.command(lens)) for lens in here]
    return found


def _quick_fixes(document: Document, lines: lsp.Range) -> Iterator[lsp.CodeAction]:
    source, convert = document.index.source, document.convert
    for diagnostic in document.index.diagnostics:
        for fix in diagnostic.fixes:
            if any(edit.span.source is source and _touches(edit.span, lines) for edit in fix.edits):
                places = f" ({len(fix.edits)} places)" if len(fix.edits) > 1 else ""
                yield lsp.CodeAction(
                    title=fix.title + places + ("" if fix.safe else f" ({UNSAFE})"),
                    kind=lsp.CodeActionKind.QuickFix,
                    diagnostics=[convert.diagnostic(diagnostic, source)],
                    is_preferred=fix.safe,  # editors apply a preferred fix without showing it
                    edit=convert.workspace_edit(fix.edits),
                )


def _repair_actions(document: Document, lines: lsp.Range) -> Iterator[lsp.CodeAction]:
    """The quick fix for a failed proof. It starts a search, because that takes too long for a request.

    The result of a search that the editor has not applied is offered on each line.
    """
    index, convert, kind = document.index, document.convert, lsp.CodeActionKind.QuickFix
    if (answer := proof_answer(index, document.runs)) is None:
        return
    marks = [convert.unproved_warning(each, index) for each in answer.unproved if _touches(each.span(index), lines)]
    if answer.repair is not None:
        edit = convert.workspace_edit(answer.repair.edits(index))
        yield lsp.CodeAction(f"Repair the proof: {answer.repair.title}", kind, marks, is_preferred=True, edit=edit)
    elif marks:
        lens = Lens(index.outline[0].head, "Search for the missing lemmas", REPAIR, Target(index.source.name, ""))
        yield lsp.CodeAction(lens.title, kind, marks, command=convert.command(lens))


def _touches(span: Span, lines: lsp.Range) -> bool:
    return span.line - 1 <= lines.end.line and lines.start.line <= span.end_line - 1


REQUESTS: dict[str, Callable[[Document, Any], object]] = {
    lsp.TEXT_DOCUMENT_HOVER: _hover,
    lsp.TEXT_DOCUMENT_DEFINITION: _definition,
    lsp.TEXT_DOCUMENT_REFERENCES: _references,
    lsp.TEXT_DOCUMENT_PREPARE_RENAME: _prepare_rename,
    lsp.TEXT_DOCUMENT_RENAME: _rename,
    lsp.TEXT_DOCUMENT_DOCUMENT_SYMBOL: _symbols,
    lsp.TEXT_DOCUMENT_COMPLETION: _completion,
    lsp.TEXT_DOCUMENT_FORMATTING: _format_document,
    lsp.TEXT_DOCUMENT_CODE_LENS: _lenses,
    lsp.TEXT_DOCUMENT_CODE_ACTION: _code_actions,
}
REQUESTS_FOR_MODULES = (lsp.TEXT_DOCUMENT_CODE_LENS, lsp.TEXT_DOCUMENT_CODE_ACTION)
"""The others get no answer, which leaves them to an extension for TLA+."""
OPTIONS = {lsp.TEXT_DOCUMENT_COMPLETION: lsp.CompletionOptions(trigger_characters=["."])}
