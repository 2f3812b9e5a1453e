"""What the warnings about a module mean for a command that stands in for TLC."""

from collections.abc import Iterable
from dataclasses import replace

from quorate.source import Diagnostic, Severity
from quorate.tla.mistakes import MISTAKE_CODES

_HARMLESS = frozenset({"Q1112", "Q1131", "Q1132", "Q1133"}) | MISTAKE_CODES
"""The likely mistakes of the author, and the warnings about PlusCal. TLC checks the same model."""
_REFUSED_BY_SANY = "Q1120"


def select_compatibility_warnings(warnings: Iterable[Diagnostic]) -> list[Diagnostic]:
    """Return the warnings with which TLC's result may differ."""
    return [each for each in warnings if each.code not in _HARMLESS]


def select_sany_errors(warnings: Iterable[Diagnostic]) -> list[Diagnostic]:
    """Return as errors the warnings for which TLC refuses the module."""
    return [replace(each, severity=Severity.ERROR) for each in warnings if each.code == _REFUSED_BY_SANY]
