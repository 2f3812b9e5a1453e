"""`pcal.trans` and `tla2sany.SANY`: the work of `pluscal` and of `lint`, with the output that their callers read."""

import os
import re
from collections.abc import Sequence
from pathlib import Path

from quorate.cli.commands.pluscal import translate_file
from quorate.cli.errors import usage_error
from quorate.cli.tlc.arguments import TlcArguments, Tool, module_path
from quorate.cli.tlc.output import TlcConsole
from quorate.cli.tlc.warnings import select_sany_errors
from quorate.report.formats.tlc import TlcExit
from quorate.report.formats.tlc_parsers import NO_ALGORITHM, pcal_error_lines, sany_error_lines, sany_success_lines
from quorate.source import Diagnostic, Source, SpecError, printable
from quorate.tla.errors import NoAlgorithm
from quorate.tla.loading import check_syntax, module_sources
from quorate.tla.pluscal.options import read_options
from quorate.tla.pluscal.reading import DEFAULT_VALUE
from quorate.tla.read.configuration import parse_configuration
from quorate.tla.read.embedded import is_own_configuration
from quorate.tla.read.lexical import read_source
from quorate.tla.request import Request


def run_other_tool(arguments: TlcArguments, console: TlcConsole) -> TlcExit:
    """Each error has the code 255, although SANY exits with 0 after some of them."""
    if arguments.tool is Tool.PCAL:
        return _translate(arguments.module, console, writes_config=arguments.writes_config)
    libraries = [*filter(os.path.isdir, [os.curdir, *arguments.libraries, *arguments.class_path])]
    for path in map(module_path, arguments.modules):
        files, errors = _parse(Request(path, libraries=libraries, replaces_tlc=True))
        if errors:
            console.print_result("\n".join(sany_error_lines(path, errors)))
            return TlcExit.OTHER
        console.print_result("\n".join(sany_success_lines(files)))
    return TlcExit.SUCCESS


def _parse(request: Request) -> tuple[list[str], Sequence[Diagnostic]]:
    """Return the user's files that a module consists of, and their errors."""
    try:
        return [source.name for source in module_sources(request)], select_sany_errors(check_syntax(request))
    except SpecError as error:
        return [], error.diagnostics


def _translate(file: str, console: TlcConsole, *, writes_config: bool) -> TlcExit:
    try:
        outcome = translate_file(file)
        if writes_config:
            _complete_config(module_path(file))
    except NoAlgorithm:
        console.print_result(NO_ALGORITHM)
    except SpecError as error:
        console.print_result("\n".join(pcal_error_lines(error.diagnostics[0])))
    else:
        console.print_result(f"Parsing completed.\nTranslation completed.\n{printable(file)}: {outcome}")
        return TlcExit.SUCCESS
    return TlcExit.OTHER


def _complete_config(module: str) -> None:
    """Add the lines that `pcal` writes to the configuration of a module, and change no other. Raises SpecError."""
    source, path = read_source(module), f"{module.removesuffix('.tla')}.cfg"
    if not (options := read_options(source)).writes_config or is_own_configuration(Path(module)):
        return  # a new file would hide the configuration in the module
    try:
        config = parse_configuration(read_source(path) if os.path.exists(path) else Source(path, ""), {})
    except SpecError:  # a check reports it
        return
    lines = ["SPECIFICATION Spec"] * (not config.specification and not config.init)
    is_listed = any(word.text == "Termination" for word in config.properties)
    if options.termination and not is_listed and not config.init:  # `INIT` and `NEXT` lack the fairness for it
        lines.append("PROPERTY Termination")
    has_default = re.search(rf"^\s*CONSTANTS?\s+{DEFAULT_VALUE}\b", source.text, re.MULTILINE)
    if has_default and all(setting.name.text != DEFAULT_VALUE for setting in config.settings):
        lines.append(f"CONSTANT {DEFAULT_VALUE} = {DEFAULT_VALUE}")
    if not lines:
        return
    try:
        with open(path, "a") as file:
            file.writelines(f"{line}\n" for line in [*[""] * bool(file.tell()), *lines])
    except OSError as error:
        raise usage_error("Q0715", f"`{path}` cannot be written: {error.strerror}", "add `-nocfg`") from None
