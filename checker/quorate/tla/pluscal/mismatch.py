"""The warning about a translation that is not known to be that of its algorithm."""

import shlex

from quorate.source import Diagnostic, Severity, Span
from quorate.support.frozen import frozen
from quorate.tla.pluscal.options import FairnessOption
from quorate.verdict.translations import Staleness, StaleTranslation


@frozen
class Mismatch:
    """How a translation differs from its algorithm. At most one of the details is given.

    `name` is the first definition or variable that differs. If only the `fairness` differs, and is that of this option,
    `pcal` may have had the option on its command line. `error` says why the two cannot be compared.
    It has a `fix` unless the algorithm is invalid. Text that `is_unchecked` looks like an algorithm, and no
    translation was made from it or compared with it.
    """

    span: Span
    name: str = ""
    fairness: FairnessOption | None = None
    error: str = ""
    fix: str | None = None
    is_unchecked: bool = False

    @property
    def summary(self) -> StaleTranslation:
        kind = Staleness.OTHER_FAIRNESS if self.fairness else Staleness.DIFFERS
        if self.error or self.is_unchecked:
            kind = Staleness.NOT_COMPARED
        return StaleTranslation(self.span.source.name, kind)

    @property
    def warning(self) -> Diagnostic:
        command = shlex.join(["quorate", "pluscal", self.span.source.name])
        hint = f"run `{command}`, or check only the algorithm with `--retranslate`"
        message = "the translation differs from its algorithm" + (f" in `{self.name}`" if self.name else "")
        if self.fairness:
            message = (
                f"the translation has the fairness of `pcal -{self.fairness.value}`, and not that of its algorithm"
            )
            hint = f"if you want that fairness, add the comment `PlusCal options ({self.fairness.value})`; or {hint}"
        elif self.error:
            message = f"the translation cannot be compared with its algorithm: {self.error}"
            hint = self.fix or f"correct the algorithm, and run `{command}`"
        elif self.is_unchecked:
            message = "this looks like an algorithm, but the model does not use a translation of it"
            hint = (
                "to check it, make it the module's only algorithm, in `(* --algorithm Name … *)`, and remove other "
                "definitions of its `Spec`; or else delete it"
            )
        return Diagnostic("Q1131", message, self.span, hint, severity=Severity.WARNING)
