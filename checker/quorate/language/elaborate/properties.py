"""Elaboration of properties and proofs."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from quorate.language import ir
from quorate.language.elaborate.context import Scope, Symbols
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.steps import Steps
from quorate.language.elaborate.topological_order import ordered, shown_cycle
from quorate.language.syntax import tree as s

DEADLOCK = "Deadlock"  # the built-in property that some step is enabled


@dataclass
class Properties:
    """The properties and proofs of one file, in order."""

    items: tuple[s.Declaration, ...]
    symbols: Symbols
    expressions: Expressions
    steps: Steps
    declared: list[ir.Property] = field(default_factory=list)
    proofs: tuple[ir.Proof, ...] = ()
    step_proofs: tuple[ir.Proof, ...] = ()

    def enter(self) -> None:
        seen: dict[str, s.Word] = {}
        for item in self.items:
            if isinstance(item, s.PropertyItem | s.LivenessItem) and item.name is not None:
                self._named(item.name, seen)
            if isinstance(item, s.PropertyItem):
                self._property(item)
        self._proofs()

    def _named(self, name: s.Word, seen: dict[str, s.Word]) -> None:
        """Report a name that is already declared."""
        if name.text == DEADLOCK:
            message = f"`{DEADLOCK}` is the name of a built-in property"
            self.symbols.report.add("Q0204", message, name.span, "rename it")
        elif name.text in seen:
            self.symbols.duplicate(name, seen[name.text].span)
        elif name.text in self.symbols.names:
            self.symbols.duplicate(name, self.symbols.names[name.text].span)
        else:
            self.symbols.reserved(name)
        seen.setdefault(name.text, name)

    def _property(self, item: s.PropertyItem) -> None:
        report = self.symbols.report
        clauses: list[ir.Expr] = []
        scope = Scope(old=item.kind == "step")
        for clause in item.clauses:
            with report.recovering():
                clauses.append(self.expressions.boolean(clause, scope))
        state, ghost = scope.reads.state, scope.reads.ghost
        if item.kind == "assume" and state is not None:
            hint = "declare conditions on the state as an `invariant`"
            report.add("Q0409", "an assumption cannot depend on the state", state.at, hint, *state.notes)
        elif item.kind in ("terminal", "reachable") and ghost is not None:
            hint = "ghost state can be used only in invariants, lemmas and `step` properties"
            report.add("Q0404", f"`{item.kind}` cannot depend on ghost state", ghost.at, hint, *ghost.notes)
        name, span = (item.kind, item.span) if item.name is None else (item.name.text, item.name.span)
        self.declared.append(ir.Property(name, span, item.kind, tuple(clauses)))

    # --- proofs -------------------------------------------------------------------------------------

    def _proofs(self) -> None:
        items = [item for item in self.items if isinstance(item, s.ProofItem) and not about_liveness(item, self.items)]
        proofs: dict[str, ir.Proof] = {}
        by_step: dict[tuple[str, str], ir.Proof] = {}
        for item in items:
            is_step = bool(item.step) and any(p.name == item.name.text and p.kind == "step" for p in self.declared)
            if is_step:
                self.symbols.uses.record(item.name, "property")
            for word in item.premises if is_step else (item.name, *item.premises):
                with self.symbols.report.recovering():
                    self._provable(word)
            if not item.step and self._is_first(item, proofs.get(item.name.text)):
                proofs[item.name.text] = _proof(item)
        for item in items:
            with self.symbols.report.recovering():
                if item.step:
                    action = self.steps.actions[self.steps.position(item.step, "by")].qualified
                    at = item.name.text, action
                    if self._is_first(item, by_step.get(at) or proofs.get(item.name.text)):
                        by_step[at] = _proof(item, action)
        within = [step for step in self.steps.actions if step.interrupts]
        same = (replace(p, action=a.qualified) for p in by_step.values() for a in within if a.family == p.action)
        self.step_proofs = (*by_step.values(), *same)
        _, cycles = ordered({name: proof.premises for name, proof in proofs.items()})
        for cycle in cycles:
            hint = f"{shown_cycle(cycle, 'from')}: remove one of these premises"
            message = f"the proof of `{cycle[0]}` is circular"
            self.symbols.report.add("Q0413", message, proofs[cycle[0]].span, hint)
        self.proofs = tuple(proofs.values())

    def _is_first(self, item: s.ProofItem, known: ir.Proof | None) -> bool:
        """Whether this is the first proof of the property, or of the property for this step. Reports a second one."""
        if known is not None:
            note = ("the first one is here", known.span)
            hint = "list all premises in one proof"
            self.symbols.report.add("Q0202", f"`{item.name.text}` has two proofs", item.name.span, hint, note)
        return known is None

    def _provable(self, word: s.Word) -> None:
        known = next((p for p in self.declared if p.name == word.text), None)
        if word.text in liveness_names(self.items):
            message = f"`{word.text}` is a liveness property, not an invariant or lemma"
            self.symbols.report.error("Q0207", message, word.span, "delete it: proofs by induction cannot use it")
        if known is None:
            near = [p.name for p in self.declared if p.kind in ("invariant", "lemma")]
            self.symbols.unknown(word, "invariant or lemma", near, "Q0207")
        self.symbols.uses.record(word, "property")
        if known.kind not in ("invariant", "lemma"):
            article = "an" if known.kind == "assume" else "a"
            message = f"`{word.text}` is {article} `{known.kind}`, not an invariant or lemma"
            hint = (
                "delete it: proofs always use all assumptions"
                if known.kind == "assume"
                else "declare a `lemma` instead"
            )
            self.symbols.report.error("Q0207", message, word.span, hint, ("it is declared here", known.span))


def liveness_names(items: tuple[s.Declaration, ...]) -> frozenset[str]:
    return frozenset(item.name.text for item in items if isinstance(item, s.LivenessItem))


def about_liveness(proof: s.ProofItem, items: tuple[s.Declaration, ...]) -> bool:
    """Whether the proof is one of a liveness property, by its lines or by the name of the property."""
    return bool(proof.ranking) or proof.name.text in liveness_names(items)


def _proof(item: s.ProofItem, action: str = "") -> ir.Proof:
    return ir.Proof(item.name.text, item.name.span, tuple(dict.fromkeys(w.text for w in item.premises)), action)
