"""The Python API: loads specs, and checks, hunts in, simulates, proves and repairs them.

The package `quorate` exports the public names. All others may change.
"""

import os
from collections.abc import Sequence
from pathlib import Path

from quorate.api.specs import EngineName, Spec, spec_of
from quorate.language.load import load as load_file
from quorate.language.load import load_source
from quorate.source import Source, is_module
from quorate.verdict import Verdict
from quorate.verdict.program import ProgramVerdict
from quorate.verdict.repair import ProofRepair

__all__ = ["EngineName", "Spec", "as_text", "load", "loads"]


def load(
    path: str | os.PathLike[str],
    *,
    configs: Sequence[str | os.PathLike[str]] = (),
    libraries: Sequence[str | os.PathLike[str]] = (),
    retranslate: bool = False,
) -> Spec:
    """Reads a spec file, or a module of TLA+. Raises SpecError with all diagnostics if it has errors.

    For a module, `configs`, `libraries` and `retranslate` are like `--config`, `--library` and `--retranslate`.
    """
    if is_module(path):
        from quorate.api.modules import Module

        files = [os.fspath(x) for x in configs], [os.fspath(x) for x in libraries]
        return Module.read(os.fspath(path), *files, retranslate=retranslate)
    if retranslate:
        raise ValueError("`retranslate` is for modules of TLA+")
    if configs or libraries:
        raise ValueError("`configs` and `libraries` are for modules of TLA+")
    return spec_of(load_file(Path(path)))


def loads(text: str, name: str = "text.spec") -> Spec:
    """Reads a spec from a text. Diagnostics use `name` as the file name. Raises SpecError like `load`."""
    return spec_of(load_source(Source(name, text)))


def as_text(verdict: Verdict | ProofRepair | ProgramVerdict, *, full: bool = False, width: int = 100) -> str:
    """A verdict as the command line prints it, without colour. With `full`, traces show complete states."""
    from quorate.report.text import program, repair
    from quorate.report.text.style import Style
    from quorate.report.text.trace import View
    from quorate.report.text.verdicts import report

    if isinstance(verdict, ProgramVerdict):
        return program.report(verdict, Style(width), View(full))
    if isinstance(verdict, ProofRepair):
        return repair.report(verdict, Style(width), View(full))
    return report(verdict, Style(width), View(full))
