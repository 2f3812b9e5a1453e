"""Loads small models for their errors and warnings."""

from pathlib import Path

from quorate.source import Diagnostic, SpecError
from quorate.tla.loading import LoadedModule
from quorate.tla.request import Request

from tests.tla.importing import written


def diagnostics_of(directory: Path, text: str, **request: object) -> list[Diagnostic]:
    """The errors of loading a model, or else its warnings."""
    try:
        return LoadedModule(Request(written(directory, text), **request)).warnings()
    except SpecError as error:
        return [*error.diagnostics]
