"""Elaboration of properties."""

from collections.abc import Callable
from dataclasses import dataclass, field

from quorate.language import ir
from quorate.language.elaborate import assertions
from quorate.language.elaborate.context import Scope, Symbols
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.syntax import tree as s

DEADLOCK = "Deadlock"  # the built-in property that some step is enabled


@dataclass
class Properties:
    """The properties of one file, in order."""

    items: tuple[s.Declaration, ...]
    symbols: Symbols
    expressions: Expressions
    declared: list[ir.Property] = field(default_factory=list)

    def enter_all(self, of_step: Callable[[], Scope]) -> None:
        seen: dict[str, s.Word] = {}
        for item in self.items:
            if isinstance(item, s.PropertyItem | s.LivenessItem) and item.name is not None:
                self._check_name(item.name, seen)
            if isinstance(item, s.PropertyItem):
                self._enter_property(item, of_step() if item.kind == "step" else Scope())
            for name, condition in assertions.named_assertions_in(item):
                self._check_name(name, seen)
                self.declared.append(assertions.lemma(name, condition))

    def _check_name(self, name: s.Word, seen: dict[str, s.Word]) -> None:
        """Report a name that is already declared."""
        if name.text == DEADLOCK:
            message = f"`{DEADLOCK}` is the name of a built-in property"
            self.symbols.report.add("Q0204", message, name.span, "rename it")
        elif name.text in seen:
            self.symbols.report_duplicate(name, seen[name.text].span)
        elif name.text in self.symbols.names:
            self.symbols.report_duplicate(name, self.symbols.names[name.text].span)
        else:
            self.symbols.report_if_reserved(name)
        seen.setdefault(name.text, name)

    def _enter_property(self, item: s.PropertyItem, scope: Scope) -> None:
        report = self.symbols.report
        clauses: list[ir.Expr] = []
        for clause in item.clauses:
            with report.continue_after_failure():
                clauses.append(self.expressions.check_boolean(clause, scope))
        if item.kind != "lemma":
            self.symbols.report_internal_access(scope.reads.internal)
        state, ghost = scope.reads.state, scope.reads.ghost
        if item.kind == "assume" and state is not None:
            hint = "declare conditions on the state as an `invariant`"
            report.add("Q0409", "an assumption cannot depend on the state", state.at, hint, *state.notes)
        elif item.kind in ("terminal", "reachable") and ghost is not None:
            hint = "ghost state can be used only in invariants, lemmas and `step` properties"
            report.add("Q0404", f"`{item.kind}` cannot depend on ghost state", ghost.at, hint, *ghost.notes)
        name, span = (
            (self._default_name(item.kind), item.span) if item.name is None else (item.name.text, item.name.span)
        )
        self.declared.append(ir.Property(name, span, item.kind, tuple(clauses), item.explicit))

    def _default_name(self, kind: str) -> str:
        """The name of a declaration without one: its keyword, unless a property has that name."""
        named = [item.name for item in self.items if isinstance(item, s.PropertyItem | s.LivenessItem)]
        named += [name for item in self.items for name, _ in assertions.named_assertions_in(item)]
        return f"unnamed {kind}" if any(name is not None and name.text == kind for name in named) else kind


def liveness_names(items: tuple[s.Declaration, ...]) -> frozenset[str]:
    return frozenset(item.name.text for item in items if isinstance(item, s.LivenessItem))


def is_liveness_proof(proof: s.ProofItem, items: tuple[s.Declaration, ...]) -> bool:
    """Whether the proof is one of a liveness property, by its lines or by the name of the property."""
    return bool(proof.ranking) or proof.name.text in liveness_names(items)
