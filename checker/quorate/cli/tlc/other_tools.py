"""`pcal.trans` and `tla2sany.SANY`: the work of `pluscal` and of `lint`, with the output that their callers read."""

from __future__ import annotations

import os
from collections.abc import Sequence

from quorate.cli.commands.pluscal import translate_file
from quorate.cli.tlc.arguments import TlcArguments, Tool, module_path
from quorate.cli.tlc.output import TlcConsole
from quorate.cli.tlc.warnings import select_sany_errors
from quorate.report.formats.tlc import TlcExit
from quorate.report.formats.tlc_parsers import NO_ALGORITHM, pcal_error_lines, sany_error_lines, sany_success_lines
from quorate.source import Diagnostic, SpecError, printable
from quorate.tla.errors import NoAlgorithm
from quorate.tla.loading import check_syntax
from quorate.tla.request import Request


def run_other_tool(arguments: TlcArguments, console: TlcConsole) -> TlcExit:
    """Each error has the code 255, although SANY exits with 0 after some of them."""
    if arguments.tool is Tool.PCAL:
        return _translate(arguments.module, console)
    libraries = [*filter(os.path.isdir, [os.curdir, *arguments.libraries, *arguments.class_path])]
    for path in map(module_path, arguments.modules):
        if errors := _find_errors(Request(path, libraries=libraries)):
            console.print_result("\n".join(sany_error_lines(path, errors)))
            return TlcExit.OTHER
        console.print_result("\n".join(sany_success_lines([path])))
    return TlcExit.SUCCESS


def _find_errors(request: Request) -> Sequence[Diagnostic]:
    try:
        return select_sany_errors(check_syntax(request))
    except SpecError as error:
        return error.diagnostics


def _translate(file: str, console: TlcConsole) -> TlcExit:
    try:
        outcome = translate_file(file)
    except NoAlgorithm:
        console.print_result(NO_ALGORITHM)
    except SpecError as error:
        console.print_result("\n".join(pcal_error_lines(error.diagnostics[0])))
    else:
        console.print_result(f"Parsing completed.\nTranslation completed.\n{printable(file)}: {outcome}")
        return TlcExit.SUCCESS
    return TlcExit.OTHER
