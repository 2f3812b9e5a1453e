"""The text of a `proof` of liveness."""

from collections.abc import Iterable, Sequence

from quorate.infer.rankings import formulas as f
from quorate.infer.rankings.candidates import Candidate
from quorate.infer.text.formulas import INDENT
from quorate.infer.text.naming_style import NamingStyle
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.formula_printer import FormulaPrinter, Precedence
from quorate.language.ir import build
from quorate.language.traverse import binders, subterms


class ProofWriter:
    """Prints the lines of the proof of a clause. Its methods raise TypeError for a formula that has no text."""

    def __init__(self, spec: ir.Spec, clause: ir.LeadsTo) -> None:
        self._style, self._clause = NamingStyle(spec), clause
        self._names = {binder.uid: binder.name for binder in clause.binders}

    def _printer(self, bound: Sequence[ir.Binder], *parts: ir.Expr) -> FormulaPrinter:
        exprs = (*parts, *(binder.domain for binder in bound if binder.domain is not None))
        inner = (binder for expr in exprs for part in subterms(expr) for binder in binders(part))
        return FormulaPrinter(self._style.spec, self._style.choose_names([*bound, *inner], self._names))

    def closed_text(self, candidate: Candidate) -> str:
        """A formula without free names that the front end accepts if it accepts the set."""
        bound = (*self._clause.binders, *candidate.binders)
        whole = build.quantified("exists", bound, candidate.condition) if bound else candidate.condition
        return self._printer((), whole).text(whole)

    def set_text(self, candidate: Candidate) -> str:
        bound = candidate.binders or (ir.Binder("b", ty.Bool(), None, self._clause.span),)
        printer = self._printer(bound, candidate.condition)
        names = ", ".join(printer.bindings_text([binder]) for binder in bound)
        return f"{{{names} | {printer.text(candidate.condition)}}}"

    def lines(
        self, sets: Sequence[Candidate], condition: ir.Expr | None, keys: Iterable[tuple[ir.Binder, ir.Expr]]
    ) -> list[str]:
        """The lines of the proof. The solver learns that some element has the least of each of the `keys`."""
        goal = Candidate((), f.negate(self._clause.goal))
        found = ["decreases " + f",\n{2 * INDENT}".join(map(self.set_text, (goal, *sets)))]
        if condition is not None:
            found.append(f"while {self._printer((), condition).text(condition)}")
        for positions in dict.fromkeys(each.least for each in sets if each.least is not None):
            name = ir.Binder("i", ty.Int(), positions, positions.span)
            found.append(self._least_line(name, build.use(name)))
        found += (self._least_line(name, key) for name, key in keys)
        return [INDENT + line for line in found]

    def _least_line(self, name: ir.Binder, key: ir.Expr) -> str:
        other = ir.Binder(name.name, name.type, name.domain, name.span)
        printer = self._printer((name, other), key)
        second = FormulaPrinter(printer.spec, {**printer.names, name.uid: printer.names[other.uid]})
        keys = (each.text(key, Precedence.SUM) for each in (printer, second))
        return f"least {printer.bindings_text([name, other])} by {' <= '.join(keys)}"
