"""`quorate tlc`: checks a module with the command line, the exit codes and the output of TLC."""

import os
from collections.abc import Sequence
from contextlib import ExitStack, closing
from dataclasses import replace
from typing import TYPE_CHECKING

import click

from quorate.cli.errors import limit_diagnostic, usage_error
from quorate.cli.output.console import Console
from quorate.cli.output.prints import show_prints
from quorate.cli.output.progress import SearchProgress
from quorate.cli.tlc.arguments import TlcArguments, Tool, module_path, parse_arguments
from quorate.cli.tlc.output import TlcConsole, TlcProgress, current_time, print_verdict
from quorate.cli.tlc.warnings import select_compatibility_warnings, select_sany_errors
from quorate.report.formats import tlc
from quorate.report.formats.tlc import TlcExit, TlcResult, tlc_error
from quorate.report.formats.tlc_messages import Code
from quorate.report.formats.tlc_parsers import sany_error_lines, sany_success_lines
from quorate.source import Diagnostic, SpecError, is_module
from quorate.support.budget import Budget, Stopped, Stopwatch
from quorate.support.resource_limits import ResourceGuard
from quorate.support.version import __version__
from quorate.tla import errors

if TYPE_CHECKING:
    from quorate.check.modules import ModuleCheck, ModuleInstance
    from quorate.search.progress import OnProgress
    from quorate.tla.resolve.expressions import Definition, Expr


class _RawCommand(click.Command):
    """A command that gets its arguments unchanged. Click would read `-checkpoint` as a row of short options."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        asks_for_help = not {"-h", "-help", "--help"}.isdisjoint(args)
        return super().parse_args(ctx, ["--help"] if asks_for_help else ["--", *args])


@click.command("tlc", cls=_RawCommand, options_metavar="[OPTIONS OF TLC]")
@click.argument("words", nargs=-1, metavar="MODULE")
def command(words: tuple[str, ...]) -> int:
    """Check a TLA+ module with the options, the exit codes and the output of TLC.

    In a script, write `quorate tlc` in place of `java -jar tla2tools.jar`, or only in place of `java`. Options that
    only tune Java or TLC have no effect. Any other option that is not listed here is refused. In place of `java`,
    it also runs `pcal.trans FILE` and `tla2sany.SANY FILE...`.

    \b
      -config FILE             The configuration; default: MODULE.cfg.
      -DTLA-Library=DIR:DIR    Also look for modules here.
      -deadlock                Do not report deadlocks.
      -inv EXPR                Add this invariant.
      -invlevel N              Show a run with N states, as a violation.
      -continue                Find a violation for each property.
      -workers N               Number of cores to use; default: all.
      -Dtlc2.TLC.stopAfter=N   Fail after N seconds, or end a -simulate without num.
      -simulate [num=N]        Take random walks; also -depth N, -seed N.
      -coverage N              Show how often each action is taken.
      -dump [dot] FILE         Write the states, or their graph.
      -dumpTrace json FILE     Write the counterexample.
      -metadir DIR             The place for states on disk; default: states.
      -checkpoint MINUTES      Save the search so often.
      -recover DIR/TIME        Continue a saved search.
      -tool                    Mark each message with its code, for programs.
      -nowarning               Print no progress and no harmless warnings.
    """
    clock = Stopwatch()
    if words in (("-version",), ("--version",)):  # programs test for Java in this way, and read the quoted number
        write = Console().note if words == ("-version",) else Console().print_result
        write(f'quorate {__version__}, in place of java version "21"')
        return TlcExit.SUCCESS
    try:
        arguments = parse_arguments(words, os.environ)
    except SpecError as error:
        Console().diagnose(error.diagnostics)
        return TlcExit.COMMAND_LINE
    console = TlcConsole(quiet=not arguments.shows_warnings, has_markers=arguments.has_markers)
    if arguments.tool is not Tool.TLC:
        from quorate.cli.tlc.other_tools import run_other_tool

        return run_other_tool(arguments, console)
    console.print_messages(tlc.opening_messages(__version__, arguments.seed if arguments.simulates else None))
    try:
        with show_prints(console.print_result), ResourceGuard():  # which makes a shortage of memory a `Stopped`
            code = _check_and_dump(arguments, console)
    except (SpecError, Stopped) as error:
        code = _print_error(_describe_error(error), _diagnostics_of(error), arguments, console)
    if code is not TlcExit.INTERRUPTED:
        console.print_messages([tlc.finish_message(clock.seconds, current_time())])
    return code


def _check_and_dump(arguments: TlcArguments, console: TlcConsole) -> TlcExit:
    """Print the verdict, and write the dumps. Raises SpecError or Stopped if there is no verdict."""
    from quorate.cli.tlc.dumps import write_dumps
    from quorate.cli.tlc.inputs import load_model

    with SearchProgress(console, arguments.module), ResourceGuard(arguments.limit_seconds):
        model = load_model(arguments)
    if mistakes := select_sany_errors(warnings := model.warnings):
        return _print_error(tlc.BAD_MODULE, mistakes, arguments, console)
    console.print_parsing(sany_success_lines(each.name for each in model.sources if is_module(each.name)))
    _refuse_unfit_options(arguments, model)
    compatibility = select_compatibility_warnings(warnings)  # the search can add or resolve some, so they follow it
    console.diagnose(each for each in warnings if each not in compatibility)
    console.print_messages(tlc.starting_messages(current_time()))
    budget = Budget(arguments.limit_seconds)
    with ExitStack() as searches:
        with TlcProgress(console, model.name) as progress, ResourceGuard(arguments.limit_seconds):
            done = searches.enter_context(closing(_search(model, arguments, budget, progress, console)))
        verdict = done.verdict
        replace(console, quiet=False).diagnose(compatibility := select_compatibility_warnings(model.warnings))
        console.diagnose(each for each in model.warnings if each not in (*warnings, *compatibility))
        result = tlc.tlc_result(verdict, compatibility, continues=arguments.continues)
        if result.code is not TlcExit.SUCCESS:  # a success is announced only after the dumps
            print_verdict(verdict, result, compatibility, arguments, console)
        if verdict.cut != "interrupted":
            try:
                with SearchProgress(console, f"dump of {model.name}") as progress:
                    write_dumps(arguments, model, verdict, done.kept, budget, progress)
            except (SpecError, Stopped) as error:
                failure = tlc_error(result.code or TlcExit.OTHER, "A dump is not written.")
                return _print_error(failure, _diagnostics_of(error), arguments, console)
    if result.code is TlcExit.SUCCESS:
        print_verdict(verdict, result, compatibility, arguments, console)
    return result.code


def _refuse_unfit_options(arguments: TlcArguments, model: ModuleInstance) -> None:
    """Raise SpecError if an option cannot do for this configuration what it does in TLC."""
    config = model.module.model.config
    if not arguments.shows_warnings and (write := _find_write_in_steps(model)):
        message = "with `-nowarning`, TLC may evaluate this call more often, so it is not supported"
        raise errors.Unsupported(message, write.span, "delete `-nowarning`")
    if arguments.simulates:
        if not model.module.has_behaviour:
            hint = "add `SPECIFICATION`, or `INIT` and `NEXT`"
            raise errors.BadConfiguration("`-simulate` needs a behaviour, and the configuration has none", None, hint)
    elif arguments.asks_depth_first and config.view and not config.postcondition:
        message = f"`StateDeque` can change which states `VIEW {config.view.text}` hides, and is not supported with it"
        raise usage_error("Q0712", message, "delete the option to search breadth-first, or delete the view")


def _find_write_in_steps(model: ModuleInstance) -> Expr | Definition | None:
    """Return a call in the specification that changes a register or a file."""
    from quorate.tla.direct.model.effects import is_write
    from quorate.tla.resolve.expressions import walk_reachable

    resolved = model.module.model
    words = filter(None, (resolved.config.specification, resolved.config.init, resolved.config.next))
    return next(filter(is_write, walk_reachable([resolved.formula_named(word).expr for word in words])), None)


def _search(
    model: ModuleInstance, arguments: TlcArguments, budget: Budget, progress: OnProgress, console: TlcConsole
) -> ModuleCheck:
    from quorate.check.modules import ModuleCheck
    from quorate.cli.tlc.metadir import check_with_metadir
    from quorate.search.options import Options
    from quorate.search.walks import ENDLESS, Walks

    options = Options(budget=budget, stop_at_first=not arguments.continues, threads=arguments.workers)
    if not arguments.simulates:
        return check_with_metadir(model, options, progress, arguments, console)
    number = ENDLESS if arguments.walks is None else arguments.walks * (arguments.workers or 1)
    walks = Walks(number, arguments.walk_length, arguments.seed)
    return ModuleCheck(model.simulate(walks, options, progress))


def _print_error(
    result: TlcResult, diagnostics: Sequence[Diagnostic], arguments: TlcArguments, console: TlcConsole
) -> TlcExit:
    if result is tlc.BAD_MODULE and console.has_markers:
        console.print_parsing(sany_error_lines(module_path(arguments.module), diagnostics))
        diagnostics = ()
    console.print_messages(result.messages)
    console.diagnose(diagnostics)
    return result.code


def _diagnostics_of(error: SpecError | Stopped) -> Sequence[Diagnostic]:
    return error.diagnostics if isinstance(error, SpecError) else [limit_diagnostic(error, is_tlc=True)]


def _describe_error(error: SpecError | Stopped) -> TlcResult:
    """Return what TLC reports for an error that leaves no verdict."""
    match error:
        case errors.BadModule() | errors.BadAlgorithm() | errors.UnknownName():
            return tlc.BAD_MODULE
        case errors.BadConfiguration():
            return tlc_error(TlcExit.CONFIGURATION, "The configuration is not valid.")
        case errors.FalseAssertion():
            return tlc.FALSE_ASSERTION
        case errors.FalseAssumption():
            place = f" {error.span.place}" if error.span else ""
            return tlc_error(TlcExit.ASSUMPTION, f"Assumption{place} is false.", Code.FALSE_ASSUMPTION)
        case errors.Undefined():
            return tlc.NO_VALUE
        case _:
            return tlc_error(TlcExit.OTHER, "The check has not ended.")
