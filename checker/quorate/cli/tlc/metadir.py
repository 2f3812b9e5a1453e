"""`-metadir`, `-checkpoint` and `-recover`, as a layer over the search of `check --disk`.

Each search that needs the disk gets a new directory, as in TLC. A plain check begins without one, so that a small model
neither writes files nor waits for the code that does. If memory runs out, it starts again with a directory.
"""

import os
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import replace
from functools import cache
from pathlib import Path

from quorate.check.checker import Method
from quorate.check.modules import ModuleCheck, ModuleInstance
from quorate.cli.errors import usage_error
from quorate.cli.tlc.arguments import TlcArguments
from quorate.cli.tlc.output import TlcConsole, current_time
from quorate.native.disk.storage import Storage
from quorate.report.formats.tlc_messages import Code, Message
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.source import SpecError
from quorate.verdict import Verdict

_OPTIONS_FILE = "quorate.options"
"""Marks a directory of `quorate tlc`, and has the options that `-recover` must repeat."""

_DEFAULT_MINUTES = 30
_START_AGAIN = "delete `-recover` to start again"
_HINTS = {
    "Q0714": "use smaller constants, or delete `-checkpoint`",
    "Q0761": "use a writable directory on a local disk for `-metadir`, and do not recover a search that still runs",
    "Q0762": f"use the module, the configuration and the options that started it, or {_START_AGAIN}",
    "Q0763": f"restore the file, or {_START_AGAIN}",
}
"""They replace the hints of a search on disk, which name the options of `check`."""

_Check = Callable[[Storage], Verdict]


def check_with_metadir(
    model: ModuleInstance, options: Options, progress: OnProgress, arguments: TlcArguments, console: TlcConsole
) -> ModuleCheck:
    """Run a check, which uses the disk if it must or if the arguments say so. Raises SpecError."""

    def check(storage: Storage) -> Verdict:
        return model.check(options, progress, Method(storage=storage)).verdict

    if arguments.recovers:
        return ModuleCheck(_recover(Path(arguments.recovers), check, model, arguments, console))
    if arguments.checkpoint_minutes:
        if not (obstacle := _find_obstacle(model, arguments)):
            return ModuleCheck(_start(check, arguments, console))
        console.note(f"note: `-checkpoint` has no effect with {obstacle}")
    in_memory = model.check(options, progress, Method(keeps_states=bool(arguments.states_file)))
    verdict = in_memory.verdict
    has_answer = verdict.failures and not arguments.continues
    if verdict.cut != "memory" or not verdict.census.frontier or has_answer:  # liveness has no frontier
        return in_memory
    if obstacle := _find_obstacle(model, arguments):
        notes = (*verdict.notes, f"the states cannot move to disk with {obstacle}")
        return replace(in_memory, verdict=replace(verdict, notes=notes))
    console.note(f"note: memory is full after {verdict.census.states:,} states; the search starts again with the disk")
    return ModuleCheck(_start(check, arguments, console))


def _find_obstacle(model: ModuleInstance, arguments: TlcArguments) -> str:
    """Return the option or the part of the module that needs all states in memory, or an empty text."""
    return "`-dump`" if arguments.states_file else model.find_obstacle_to_disk()


def _describe_options(arguments: TlcArguments) -> str:
    """Return the options that change a search, but not the identity of its checkpoints."""
    flags = {"-continue": arguments.continues, "-deadlock": not arguments.checks_deadlock}
    return " and ".join(f"{'with' if is_given else 'without'} `{flag}`" for flag, is_given in flags.items())


def _start(check: _Check, arguments: TlcArguments, console: TlcConsole) -> Verdict:
    from quorate.native.disk.local.directory import LOCK

    home = os.path.dirname(arguments.module) if os.path.isabs(arguments.module) else ""
    metadir = Path(arguments.metadir or os.path.join(home, "states"))
    with _directory_errors(metadir):
        directory = _create_directory(metadir)
        (directory / LOCK).touch()  # or the search would take the next file for a foreign one
        (directory / _OPTIONS_FILE).write_text(_describe_options(arguments))
    console.note(f"note: the files of this search are in `{directory}`")
    return _search_in(directory, check, arguments, console)


def _recover(
    directory: Path, check: _Check, model: ModuleInstance, arguments: TlcArguments, console: TlcConsole
) -> Verdict:
    from quorate.native.disk.local.directory import CHECKPOINT

    refusal = f"the search in `{directory}` cannot be resumed"
    if not all(os.path.isfile(directory / name) for name in (_OPTIONS_FILE, CHECKPOINT)):
        hint = f"name the directory of one search, such as `states/26-01-31-12-00-00.000`, or {_START_AGAIN}"
        raise usage_error("Q0762", f"`-recover`: `{directory}` has no checkpoint of `quorate tlc`", hint)
    if obstacle := _find_obstacle(model, arguments):
        raise usage_error("Q0762", f"{refusal} with {obstacle}", _HINTS["Q0762"])
    with _directory_errors(directory):
        options = (directory / _OPTIONS_FILE).read_text(errors="replace")
    if options != _describe_options(arguments):
        raise usage_error("Q0762", f"{refusal}: it was started {options}", _HINTS["Q0762"])
    console.print_messages([Message(Code.RECOVERY_START, f"Starting recovery from checkpoint {directory}{os.sep}")])
    return _search_in(directory, check, arguments, console)


def _search_in(directory: Path, check: _Check, arguments: TlcArguments, console: TlcConsole) -> Verdict:
    """Check with a directory, which remains only if it has a checkpoint that can be of use.

    A check can end without a search on disk, and must then keep the checkpoint that it has not resumed.
    """
    from quorate.native.disk.local.directory import CHECKPOINT
    from quorate.tla.direct.results.verdicts import was_resumed

    minutes = arguments.checkpoint_minutes

    @cache  # one line is enough, although a search on disk saves each level
    def name_checkpoint() -> None:
        if minutes != 0 and not arguments.recovers:
            console.print_messages([Message(Code.CHECKPOINT_START, f"Checkpointing of run {directory}")])

    interval, is_used_up = 60 * (minutes or _DEFAULT_MINUTES), False
    try:
        storage = Storage(directory, resume=bool(arguments.recovers), interval=interval, on_checkpoint=name_checkpoint)
        verdict = check(storage)
        is_own = not arguments.recovers or was_resumed(verdict)
        is_used_up = is_own and not (verdict.cut or verdict.failures)
        return replace(verdict, notes=tuple(note for note in verdict.notes if "`--resume`" not in note))
    except SpecError as error:
        raise _with_options_of_tlc(error) from None
    finally:
        is_wanted = bool(arguments.recovers) or minutes != 0
        if is_used_up or not (is_wanted and os.path.exists(directory / CHECKPOINT)):
            _delete_search(directory)
        else:
            name_checkpoint()


def _with_options_of_tlc(error: SpecError) -> SpecError:
    first = error.diagnostics[0]
    if first.code not in _HINTS:
        return error
    return usage_error(first.code, first.message.removeprefix("`--disk`: "), _HINTS[first.code])


def _delete_search(directory: Path) -> None:
    """Delete the files of a search, unless another one has taken them over. Any other file keeps the directory."""
    from quorate.native.disk.errors import DiskError, SearchSuspended
    from quorate.native.disk.local.directory import SearchDirectory

    with suppress(DiskError, SearchSuspended, OSError):
        with closing(SearchDirectory(directory)) as files:
            (directory / _OPTIONS_FILE).unlink(missing_ok=True)
            files.delete_search()
        directory.rmdir()


def _create_directory(metadir: Path) -> Path:
    """Return a new directory that is named after the time."""
    metadir.mkdir(parents=True, exist_ok=True)
    while True:
        directory = metadir / current_time().strftime("%y-%m-%d-%H-%M-%S.%f")[:-3]
        with suppress(FileExistsError):  # another search has started in the same millisecond
            directory.mkdir()
            return directory


@contextmanager
def _directory_errors(directory: Path) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        message = f"`{directory}` cannot be used: {(error.strerror or str(error)).lower()}"
        raise usage_error("Q0761", message, _HINTS["Q0761"]) from None
