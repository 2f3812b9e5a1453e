"""The Python API of Quorate: `quorate.load("paxos.spec").check("small")`.

Names are imported at their first use, so that `import quorate` is fast. docs/api.md describes them.
"""

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from quorate.api import Spec, as_text, load, loads
    from quorate.source import Diagnostic, SpecError
    from quorate.support.version import __version__ as __version__
    from quorate.verdict import Assurance, Outcome, PropertyResult, Status, Step, Trace, Verdict
    from quorate.verdict.program import ProgramVerdict
    from quorate.verdict.repair import NewLemma, ProofRepair

__all__ = [
    "Assurance",
    "Diagnostic",
    "NewLemma",
    "Outcome",
    "ProgramVerdict",
    "ProofRepair",
    "PropertyResult",
    "Spec",
    "SpecError",
    "Status",
    "Step",
    "Trace",
    "Verdict",
    "as_text",
    "load",
    "loads",
]

_HOMES = {
    "quorate.api": ("Spec", "as_text", "load", "loads"),
    "quorate.source": ("Diagnostic", "SpecError"),
    "quorate.support.version": ("__version__",),
    "quorate.verdict": ("Assurance", "Outcome", "PropertyResult", "Status", "Step", "Trace", "Verdict"),
    "quorate.verdict.program": ("ProgramVerdict",),
    "quorate.verdict.repair": ("NewLemma", "ProofRepair"),
}


def __getattr__(name: str) -> object:
    from importlib import import_module

    for home, names in _HOMES.items():
        if name in names:
            return getattr(import_module(home), name)
    raise AttributeError(f"module {__name__!r} has no attribute {name!r}")


def __dir__() -> list[str]:
    return __all__
