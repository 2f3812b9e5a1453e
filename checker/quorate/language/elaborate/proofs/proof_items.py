"""The `proof` items of a file: what each proves, for which step, and from which premises."""

from dataclasses import dataclass, replace

from quorate.language import ir
from quorate.language.elaborate.context import ElaborationFailed, Scope, Symbols
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.proofs.folding import folded_definitions, unfolded_definitions
from quorate.language.elaborate.proofs.instances import HintElaborator
from quorate.language.elaborate.properties import Properties, is_liveness_proof, liveness_names
from quorate.language.elaborate.steps import Steps, parameter_scope
from quorate.language.elaborate.topological_order import format_cycle, sort_topologically
from quorate.language.syntax import tree as s
from quorate.language.traverse import statements


@dataclass
class Proofs:
    """The proofs within one state (`derived`), those for one step, and the definitions that stay folded in them."""

    items: tuple[s.Declaration, ...]
    expressions: Expressions
    steps: Steps
    properties: Properties
    derived: tuple[ir.Proof, ...] = ()
    by_step: tuple[ir.Proof, ...] = ()
    folded: tuple[str, ...] = ()

    @property
    def symbols(self) -> Symbols:
        return self.expressions.symbols

    def enter_all(self) -> None:
        heads = (item.extends for item in self.items if isinstance(item, s.SpecHead) and item.extends is not None)
        for word in (word for head in heads for word in head.kept):
            self.symbols.uses.record(word, "property")
        self.folded = folded_definitions(self.symbols, self.items)
        items = [
            item for item in self.items if isinstance(item, s.ProofItem) and not is_liveness_proof(item, self.items)
        ]
        found: dict[tuple[str, str], ir.Proof] = {}
        for item in sorted(items, key=lambda item: bool(item.step)):
            with self.symbols.report.continue_after_failure():
                proof = self._elaborate_proof(item)
                if self._check_is_first_proof(
                    item, found.get((proof.name, proof.action)) or found.get((proof.name, ""))
                ):
                    found[proof.name, proof.action] = proof
        by_step = [proof for proof in found.values() if proof.action]
        within = [step for step in self.steps.actions if step.interrupts or step.process_step]
        same = (replace(p, action=a.qualified) for p in by_step for a in within if a.family_name == p.action)
        self.by_step = (*(proof for proof in by_step if proof.action not in self.steps.families), *same)
        self.derived = tuple(proof for proof in found.values() if not proof.action)
        _, cycles = sort_topologically({proof.name: proof.premises for proof in self.derived})
        for cycle in cycles:
            hint = f"{format_cycle(cycle, 'from')}: remove one of these premises"
            self.symbols.report.add("Q0413", f"the proof of `{cycle[0]}` is circular", found[cycle[0], ""].span, hint)

    def _elaborate_proof(self, item: s.ProofItem) -> ir.Proof:
        """The proof. Errors in its premises and hints are reported; raises ElaborationFailed for one in its step."""
        goal = self._resolve_provable_property(item.name, steps_too=bool(item.step))
        premises = [(each, self._resolve_provable_property(each.name)) for each in item.premises]
        action, formulas = self._step_and_goal_formulas(item, goal)
        if action is not None and (family := self.steps.families.get(action.qualified)) and not family.is_aligned:
            if item.names:
                message, hint = "a proof cannot use the parameters of a called procedure", "delete the parentheses"
                self.symbols.report.error("Q0303", message, item.names[0].span, hint)
            action = replace(action, name=action.qualified, role=None, parameters=())
        scope = Scope() if action is None else parameter_scope(self.expressions, action, item.names, item.span)
        instances = [(each, p) for each, p in premises if each.arguments is not None and p is not None]
        clauses: tuple[ir.ClauseHints, ...] = ()
        if goal is not None and (instances or item.induction) and not self._has_errors(goal):
            usable = [(each, p) for each, p in instances if not self._has_errors(p)]
            clauses = HintElaborator(self.expressions, item, formulas, scope).elaborate_hints(usable)
        names = tuple(dict.fromkeys(each.name.text for each in item.premises))
        whole = {each.name.text for each in item.premises if each.arguments is None}
        hints = ir.Hints(
            clauses,
            parameters=action.parameters if action is not None and instances else (),
            instantiated=tuple(name for name in names if name not in whole),
            unfolded=unfolded_definitions(self.symbols, item),
        )
        is_about_steps = bool(item.step) or (goal is not None and goal.asserted is not None)
        step = action.qualified if action is not None else ir.EVERY_STEP if is_about_steps else ""
        return ir.Proof(item.name.text, item.name.span, names, step, hints)

    def _has_errors(self, p: ir.Property) -> bool:
        """Whether clauses of the property are missing because of an error."""
        trees = (item for item in self.items if isinstance(item, s.PropertyItem))
        return any(len(tree.clauses) != len(p.clauses) for tree in trees if tree.name and tree.name.text == p.name)

    def _step_and_goal_formulas(
        self, item: s.ProofItem, goal: ir.Property | None
    ) -> tuple[ir.ActionDecl | None, tuple[ir.Expr, ...]]:
        """The step that the proof is about, and the formulas to prove. An `assert` has its own step."""
        is_one = bool(item.step) and item.step[0].text != s.EVERY_STEP
        named = self.steps.resolve_head(item.step, "by") if is_one else None
        if goal is None or goal.asserted is None:
            return named, goal.clauses if goal else ()
        for action, updates in [(named, self.steps.after_any), *((a, a.ghost_updates) for a in self.steps.actions)]:
            for each in statements(updates):
                if isinstance(each, ir.Assign) and each.variable == goal.asserted:
                    if action is not None and action.process_step is not None and not action.interrupts:
                        action = self.steps.families[action.family_name].head
                    if action is not None and named not in (None, action):
                        message = f"`{goal.name}` is asserted after `{action.qualified}`, not after this step"
                        span = item.step[0].span.to(item.step[-1].span)
                        self.symbols.report.error("Q0427", message, span, f"write `by {action.qualified}`")
                    return action, (each.value,)
        raise ElaborationFailed  # the error in the `assert` is reported

    def _check_is_first_proof(self, item: s.ProofItem, known: ir.Proof | None) -> bool:
        """Whether this is the first proof of the property, or of the property for this step. Reports a second one."""
        if known is not None:
            note = ("the first one is here", known.span)
            hint = "list all premises in one proof"
            self.symbols.report.add("Q0202", f"`{item.name.text}` has two proofs", item.name.span, hint, note)
        return known is None

    def _resolve_provable_property(self, word: s.Word, steps_too: bool = False) -> ir.Property | None:
        """The invariant or lemma with this name. Reports any other name."""
        declared, report = self.properties.declared, self.symbols.report
        known = next((p for p in declared if p.name == word.text), None)
        with report.continue_after_failure():
            if word.text in liveness_names(self.items):
                message = f"`{word.text}` is a liveness property, not an invariant or lemma"
                report.error("Q0207", message, word.span, "delete it: proofs by induction cannot use it")
            if known is None:
                near = [p.name for p in declared if p.kind in ("invariant", "lemma")]
                self.symbols.fail_unknown_name(word, "invariant or lemma", near, "Q0207")
            self.symbols.uses.record(word, "property")
            if known.kind in ("invariant", "lemma") or (steps_too and known.kind == "step"):
                return known
            article = "an" if known.kind == "assume" else "a"
            message = f"`{word.text}` is {article} `{known.kind}`, not an invariant or lemma"
            hint = _HINT_BY_PROPERTY_KIND.get(known.kind, "declare a `lemma` instead")
            report.add("Q0207", message, word.span, hint, ("it is declared here", known.span))
        return None


_HINT_BY_PROPERTY_KIND = {
    "assume": "delete it: proofs always use all assumptions",
    "step": "declare a `lemma` instead; a `step` property can only have proofs `by` a step",
}
