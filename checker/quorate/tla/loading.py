"""Reads a module with its configuration, and tests its assumptions. A direct check and an import both begin here."""

from __future__ import annotations

import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import field
from enum import Enum
from pathlib import Path

from quorate.source import Diagnostic, Severity, Span
from quorate.support.frozen import frozen
from quorate.tla.configuration import Configuration, configuration
from quorate.tla.errors import BadConfiguration, TooLarge
from quorate.tla.lexical import read
from quorate.tla.modules import Modules
from quorate.tla.reference import Evaluator
from quorate.tla.resolve.model import Model
from quorate.tla.values import Order

_MOST_CALLS = 8000


@frozen
class Request:
    """A module, its configuration (by default beside it), and the directories with further modules.

    A spec that `is_kept` is for the user to edit and prove. Otherwise it has TLC's states, also under symmetry.
    """

    path: str
    config: str | None = None
    libraries: Sequence[str] = ()
    without: Sequence[str] = ()
    overrides: Mapping[str, str] = field(default_factory=dict)
    invariants: Sequence[str] = ()
    is_kept: bool = False
    unbounded: bool = False


class Doubt(Enum):
    """A reason why a result may differ from TLC's: the code, the message and the hint of its warning."""

    TIE = "Q1108", "this result depends on the order of values, so TLC may get another", "make the choice unique"
    UNCHECKED = "Q1109", "this assumption cannot be evaluated, so it is not checked", "make sure that it is true"
    HIDING = "Q1110", "this replaces an operator of a library, so TLC may get another result", "use a name of your own"
    WEAKER = "Q1111", "the spec may have weaker fairness than this", "confirm a violation of liveness with the module"
    CLASH = "Q1113", "this may compare values of different kinds, on which TLC stops", "make sure that the kinds agree"

    def at(self, places: Iterable[Span | None]) -> list[Diagnostic]:
        code, message, hint = self.value
        return [
            Diagnostic(code, message, each, hint, severity=Severity.WARNING) for each in dict.fromkeys(places) if each
        ]


class LoadedModule:
    """`unchecked` has the assumptions that cannot be evaluated with so much `work` for each.

    Raises a Refusal, also for a false assumption. For `is_exact`, see the evaluator.
    """

    def __init__(self, request: Request, *, is_exact: bool = False, work: int = sys.maxsize) -> None:
        modules, config = Modules(request.path, request.libraries), _configuration(request)
        order = Order([config.code, *(each.text.code for each in modules.by_name.values())])
        self.model = Model(modules, config, order)
        self.reference = Evaluator(modules, config, order, is_exact=is_exact)
        self.unchecked = self.reference.check_assumptions(work)

    @property
    def has_behaviour(self) -> bool:
        return bool(self.model.config.specification or self.model.config.init)

    def warnings(self) -> list[Diagnostic]:
        found = Doubt.UNCHECKED.at(self.unchecked) + Doubt.HIDING.at(self.model.hiding)
        if self.has_behaviour and (subscript := self.model.behaviour().subscript) and (span := subscript.expr.span):
            for name in self.model.outside_subscript():
                message = (
                    f"this subscript seems to lack `{name}`, which is assumed to change only in steps of the action"
                )
                hint = f"write a tuple of all variables, with `{name}`"
                found.append(Diagnostic("Q1112", message, span, hint, severity=Severity.WARNING))
        return found


@contextmanager
def deep_calls(path: str) -> Iterator[None]:
    """A block in which the definitions of a module can be nested deeply. Raises TooLarge if that is not enough."""
    limit = sys.getrecursionlimit()
    sys.setrecursionlimit(max(limit, _MOST_CALLS))
    try:
        yield
    except RecursionError:
        message = f"the definitions of `{path}` are nested too deeply, or are defined by themselves"
        raise TooLarge(message, None, f"simplify them; the limit is {_MOST_CALLS:,} nested calls of Python") from None
    finally:
        sys.setrecursionlimit(limit)


def _configuration(request: Request) -> Configuration:
    path = Path(request.config) if request.config else Path(request.path).with_suffix(".cfg")
    if not request.config and not path.is_file():
        others = ", ".join(sorted(each.name for each in path.parent.glob("*.cfg"))[:6])
        hint = (
            f"name one with `--config`: {others}" if others else "write it, with `SPECIFICATION Spec` and the constants"
        )
        raise BadConfiguration(f"there is no configuration `{path}`", None, hint)
    return configuration(read(str(path)), request.overrides)
