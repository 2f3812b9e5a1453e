"""The state of the language server: open documents, their diagnostics, and running checks.

Only the event loop changes this state. One worker thread elaborates snapshots of it, so that the loop can report syntax
errors in the meantime.
"""

import asyncio
import gc
import logging
import signal
from collections.abc import Awaitable, Callable, Coroutine, Iterable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any
from uuid import uuid4

from lsprotocol import types as lsp
from pygls.exceptions import JsonRpcException, JsonRpcInvalidRequest
from pygls.lsp.server import LanguageServer
from pygls.protocol import LanguageServerProtocol

from quorate.lsp.edited_syntax import errors_near_edit
from quorate.lsp.modules import ModuleIndex, is_of_tla
from quorate.lsp.protocol import Converter, name_of
from quorate.lsp.rename import RequestRefused
from quorate.lsp.requests import OPTIONS, REQUESTS, REQUESTS_FOR_MODULES, Document
from quorate.lsp.runs import CHECK, GRACE_SECONDS, PROVE, REPAIR, SHOW, STOP, CommandRun, Target, proof_answer, targets
from quorate.lsp.workspace import Workspace
from quorate.source import Diagnostic, Source, SpecError

REPORT = "quorate/report"
"""The notification with an HTML report, for clients with the initialization option `showsReports`."""

_POLL = 0.1  # seconds between tests whether a process has ended


def serve(version: str) -> bool:
    """Answer an editor on standard input and output. Returns whether it has requested the shutdown."""
    server = Server(version)

    def end(number: int, _: object) -> None:
        # An exception would not end the thread that waits for input.
        server.close()
        signal.signal(number, signal.SIG_DFL)
        signal.raise_signal(number)

    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, end)
    logging.getLogger("pygls.protocol.json_rpc").addFilter(_is_unexpected)
    # The caches hold many objects, so a full garbage collection is a noticeable pause. Make it rare.
    gc.freeze()
    gc.set_threshold(5000, 1, 500)
    try:
        server.start_io()
    finally:
        server.close()
    return server.is_shut_down


def _is_unexpected(record: logging.LogRecord) -> bool:
    """False for the traceback of a refused request, whose reason the user sees in the editor."""
    error = record.exc_info[1] if record.exc_info else None
    return not (isinstance(error, JsonRpcException) and error.code == lsp.LSPErrorCodes.RequestFailed)


class _Protocol(LanguageServerProtocol):
    def handle_message(self, message: Any) -> None:
        """Refuse a request after `shutdown`, as the specification says. pygls would not answer it."""
        if self._shutdown and hasattr(message, "id") and hasattr(message, "method"):
            self._send_response(message.id, error=JsonRpcInvalidRequest("the server is shut down").to_response_error())
        else:
            super().handle_message(message)


class Server(LanguageServer):
    def __init__(self, version: str) -> None:
        super().__init__("quorate", version, lsp.TextDocumentSyncKind.Full, protocol_cls=_Protocol)
        self.is_shut_down = False
        self._shows_reports = False
        self._specs = Workspace()
        self._uris: dict[str, str] = {}
        self._runs: dict[Target, CommandRun] = {}
        self._worker = ThreadPoolExecutor(1)
        self._tasks: set[asyncio.Task[None]] = set()
        self._diagnosing: asyncio.Task[None] | None = None
        self._register()

    def _register(self) -> None:
        events: dict[str, Callable[[Any], None]] = {
            lsp.INITIALIZE: self._initialize,
            lsp.SHUTDOWN: self._shut_down,
            lsp.TEXT_DOCUMENT_DID_OPEN: self._open_document,
            lsp.TEXT_DOCUMENT_DID_CHANGE: self._change_document,
            lsp.TEXT_DOCUMENT_DID_CLOSE: self._close_document,
            lsp.TEXT_DOCUMENT_DID_SAVE: lambda _: self._diagnose(),
            lsp.WORKSPACE_DID_CHANGE_WATCHED_FILES: lambda _: self._diagnose(),
        }
        for method, handler in events.items():
            self.feature(method)(partial(handler))  # pygls sets attributes, which a bound method cannot have
        for method, answer in REQUESTS.items():
            self._register_request(method, answer)
        commands = {
            CHECK: self._start_run,
            PROVE: self._start_run,
            REPAIR: self._repair,
            STOP: self._stop_run,
            SHOW: self._show_report,
        }
        for name, action in commands.items():
            self._register_command(name, action)

    def _register_request(self, method: str, answer: Callable[[Document, Any], object]) -> None:
        async def handler(params: Any) -> object:
            name = name_of(params.text_document.uri)
            if is_of_tla(name) and method not in REQUESTS_FOR_MODULES:
                return None
            client = self.client_capabilities.text_document or lsp.TextDocumentClientCapabilities()
            document = Document(name, self._specs, self._converter(), dict(self._runs), client)
            try:
                return await self._run_in_worker(answer, document, params)
            except RequestRefused as reason:
                raise JsonRpcException(str(reason), lsp.LSPErrorCodes.RequestFailed) from None

        self.feature(method, OPTIONS.get(method))(handler)

    def _register_command(self, name: str, action: Callable[[Target], Awaitable[None]]) -> None:
        async def handler(uri: str, instance: str) -> None:
            target = Target(name_of(uri), instance)
            try:
                await action(target)
            except (RequestRefused, OSError) as reason:
                self._show_message(f"{target.title}: {reason}", lsp.MessageType.Error)

        self.command(name)(handler)

    def close(self) -> None:
        """End all checks, and delete their files."""
        while self._runs:
            self._runs.popitem()[1].close()

    def _initialize(self, params: lsp.InitializeParams) -> None:
        options = params.initialization_options
        self._shows_reports = isinstance(options, dict) and options.get("showsReports") is True

    def _shut_down(self, _: None) -> None:
        self.is_shut_down = True
        for task in self._tasks:
            task.cancel()
        self.close()

    def _converter(self) -> Converter:
        return Converter(self.workspace.position_codec, dict(self._uris))

    async def _run_in_worker[T](self, function: Callable[..., T], *arguments: object) -> T:
        return await asyncio.get_running_loop().run_in_executor(self._worker, function, *arguments)

    def _start_task(self, work: Coroutine[None, None, None]) -> asyncio.Task[None]:
        task = asyncio.create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._forget_task)
        return task

    def _forget_task(self, task: asyncio.Task[None]) -> None:
        self._tasks.discard(task)
        if not task.cancelled() and (error := task.exception()) is not None:
            self._show_message(
                f"Q0720: internal error ({error!r}); please report it with the spec", lsp.MessageType.Error
            )

    def _show_message(self, text: str, kind: lsp.MessageType) -> None:
        self.window_show_message(lsp.ShowMessageParams(kind, text))

    # --- documents and diagnostics ------------------------------------------------------------------

    def _open_document(self, params: lsp.DidOpenTextDocumentParams) -> None:
        name = name_of(params.text_document.uri)
        self._uris[name] = params.text_document.uri
        self._specs = self._specs.with_text(name, params.text_document.text)
        self._diagnose(name)

    def _change_document(self, params: lsp.DidChangeTextDocumentParams) -> None:
        name, before = name_of(params.text_document.uri), self._specs
        self._specs = before.with_text(name, self.workspace.get_text_document(params.text_document.uri).source)
        with suppress(SpecError):  # the index has this error
            source = self._specs.read(name)
            if not is_of_tla(name) and (errors := errors_near_edit(before.read(name), source)):
                self._publish(source, errors)
        self._diagnose(name)

    def _close_document(self, params: lsp.DidCloseTextDocumentParams) -> None:
        name = name_of(params.text_document.uri)
        self._specs = self._specs.without_text(name)
        self._uris.pop(name, None)
        for target in [target for target in self._runs if target.file == name]:
            self.thread_pool.submit(self._runs.pop(target).close)
        self.text_document_publish_diagnostics(lsp.PublishDiagnosticsParams(params.text_document.uri, []))
        self._diagnose()

    def _diagnose(self, first: str = "") -> None:
        """Update the diagnostics of all open documents, because they may extend the one that has changed."""
        if self._diagnosing is not None:
            self._diagnosing.cancel()
        self._diagnosing = self._start_task(self._publish_all(sorted(self._uris, key=lambda name: name != first)))

    async def _publish_all(self, names: Iterable[str]) -> None:
        for name in names:
            index = await self._run_in_worker(self._specs.any_index, name)
            if isinstance(index, ModuleIndex):
                if name not in index.unsaved:  # until then, the editor moves the last diagnostics with the text
                    self._publish(index.source, await self._run_in_worker(index.lint))
                continue
            answer = proof_answer(index, self._runs)
            marks = [self._converter().unproved_warning(each, index) for each in answer.unproved] if answer else []
            self._publish(index.source, index.diagnostics, marks)
        if self._runs:
            self._refresh_lenses()

    def _publish(self, source: Source, diagnostics: Iterable[Diagnostic], marks: Iterable[lsp.Diagnostic] = ()) -> None:
        convert, uri = self._converter(), self._uris[source.name]
        found = [*(convert.diagnostic(diagnostic, source) for diagnostic in diagnostics), *marks]
        version = self.workspace.get_text_document(uri).version
        self.text_document_publish_diagnostics(lsp.PublishDiagnosticsParams(uri, found, version))

    # --- checks and proofs --------------------------------------------------------------------------

    async def _start_run(self, target: Target, repairs: bool = False) -> None:
        """Start a run without waiting for it, because some editors block until a command returns."""
        index = await self._run_in_worker(self._specs.any_index, target.file)
        if isinstance(index, ModuleIndex):
            if index.unsaved:
                raise RequestRefused(f"save {', '.join(Path(name).name for name in index.unsaved)} first")
        elif index.spec is None:
            raise RequestRefused(f"the spec has errors: {index.diagnostics[0].message}")
        if target not in targets(index):
            raise RequestRefused("there is no such instance")
        if (last := self._runs.get(target)) is not None:
            if last.answer is None:
                return
            self._runs.pop(target).close()
        self._runs[target] = run = CommandRun(target, index, repairs)
        self._refresh_lenses()
        self._start_task(self._finish_run(target, run))

    async def _finish_run(self, target: Target, run: CommandRun) -> None:
        bar = self._start_task(self._show_progress(target, run)) if run.repairs else None
        try:
            while run.is_running:
                await asyncio.sleep(_POLL)
        finally:
            if bar is not None:
                bar.cancel()
        answer = await self._run_in_worker(run.read_answer)
        title = await self._title(target, run)
        if self._runs.get(target) is not run:
            return
        run.answer = answer
        self._refresh_lenses()
        if not target.instance:
            self._diagnose(target.file)
        if answer.repair is not None and await self._apply_repair(target):
            return
        self._show_message(
            f"{title}: {answer.text}", lsp.MessageType.Info if answer.passed else lsp.MessageType.Warning
        )
        # A report beside the text is also replaced after a success, because it may show an older violation.
        if answer.page is not None and not run.stopped and (self._shows_reports or not answer.passed):
            self._open_report(title, answer.page)

    async def _repair(self, target: Target) -> None:
        """Apply the repair that was found for the current text, or else search for one."""
        if is_of_tla(target.file):
            raise RequestRefused("for a module, run `quorate infer` in a terminal")
        index = await self._run_in_worker(self._specs.index, target.file)
        answer = proof_answer(index, self._runs)
        if answer is None or answer.repair is None:
            await self._start_run(Target(target.file, ""), repairs=True)
        elif not await self._apply_repair(target):
            raise RequestRefused("the editor has not applied the repair: choose it among the quick fixes")

    async def _apply_repair(self, target: Target) -> bool:
        """Ask the editor to apply the repair, unless the text has changed. Returns whether it has done so."""
        specs = self._specs
        index = await self._run_in_worker(specs.index, target.file)
        answer, workspace = proof_answer(index, self._runs), self.client_capabilities.workspace
        if (
            answer is None
            or answer.repair is None
            or specs is not self._specs
            or not (workspace and workspace.apply_edit)
        ):
            return False
        edit = self._converter().workspace_edit(answer.repair.edits(index))
        done = await self.workspace_apply_edit_async(lsp.ApplyWorkspaceEditParams(edit, "Repair the proof"))
        if done.applied:
            result = "repaired, and proved for every size" if answer.repair.data["proved"] else "partly repaired"
            self._show_message(f"{target.title}: {result}", lsp.MessageType.Info)
        return bool(done.applied)

    async def _show_progress(self, target: Target, run: CommandRun) -> None:
        """Show the progress of a run until this task is cancelled. The user can stop the run there."""
        window, bars, token = self.client_capabilities.window, self.work_done_progress, uuid4().hex
        if window is None or not window.work_done_progress:
            return
        try:
            await bars.create_async(token)
        except JsonRpcException:
            return
        bars.begin(token, lsp.WorkDoneProgressBegin(f"Repairing {target.title}", cancellable=True))
        try:
            shown = ""
            while not bars.tokens[token].cancelled():
                if (text := run.progress) != shown:
                    bars.report(token, lsp.WorkDoneProgressReport(message=(shown := text)))
                await asyncio.sleep(_POLL)
            await self._stop_run(target)
        finally:
            bars.end(token, lsp.WorkDoneProgressEnd())

    async def _stop_run(self, target: Target) -> None:
        if (run := self._runs.get(target)) is not None:
            run.stop()
            asyncio.get_running_loop().call_later(GRACE_SECONDS, run.kill)

    async def _show_report(self, target: Target) -> None:
        run = self._runs.get(target)
        if run is None or run.answer is None or run.answer.page is None:
            raise RequestRefused("there is no report")
        self._open_report(await self._title(target, run), run.answer.page)

    async def _title(self, target: Target, run: CommandRun) -> str:
        index = await self._run_in_worker(self._specs.any_index, target.file)
        return target.title if run.is_about(index) else f"{target.title} (before your last changes)"

    def _open_report(self, title: str, page: Path) -> None:
        window = self.client_capabilities.window
        if self._shows_reports:
            self.protocol.notify(REPORT, {"title": title, "html": page.read_text(encoding="utf-8")})
        elif window is not None and window.show_document is not None and window.show_document.support:
            self.window_show_document(lsp.ShowDocumentParams(page.as_uri(), external=True))
        else:
            self._show_message(f"{title}: the report is in {page}", lsp.MessageType.Info)

    def _refresh_lenses(self) -> None:
        workspace = self.client_capabilities.workspace
        if workspace is not None and workspace.code_lens is not None and workspace.code_lens.refresh_support:
            self.workspace_code_lens_refresh(None)
