"""The hints of a proof that use the names of its goal: instances of premises, and `induction on`."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import Scope
from quorate.language.elaborate.formulas.arguments import Arguments
from quorate.language.elaborate.formulas.binders import binder_use
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.refinement.names import initial_property_name
from quorate.language.syntax import tree as s
from quorate.language.traverse import leading_forall_binders


@dataclass
class HintElaborator:
    """Elaborates the hints for the `clauses` that a proof is about. `step` has the parameters of its step.

    A hint applies to each clause whose leading `forall`s bind all names of the goal that it uses.
    """

    expressions: Expressions
    item: s.ProofItem
    clauses: tuple[ir.Expr, ...]
    step: Scope

    def elaborate_hints(self, premises: Sequence[tuple[s.Premise, ir.Property]]) -> tuple[ir.ClauseHints, ...]:
        report = self.expressions.report
        instances: list[list[ir.Instantiation]] = [[] for _ in self.clauses]
        for premise, lemma in premises:
            with report.continue_after_failure():
                used = {name.text for name in s.walk(premise.arguments) if isinstance(name, s.Name)}
                for i in self._clauses_binding_names(used, premise):
                    instances[i] += self._instantiate_premise(premise, lemma, self._hint_scope(i))
        induction: dict[int, tuple[int, ...]] = {}
        with report.continue_after_failure():
            induction = self._induction_positions()
        return tuple(
            ir.ClauseHints(leading_forall_binders(clause), tuple(instances[i]), induction.get(i, ()))
            for i, clause in enumerate(self.clauses)
        )

    def _quantified_names(self, clause: int) -> list[str]:
        return [binder.name for binder in leading_forall_binders(self.clauses[clause])]

    def _clauses_binding_names(self, used: set[str], hint: s.Tree) -> list[int]:
        """The clauses that bind all of these names that any clause binds."""
        each = [set(self._quantified_names(i)) for i in range(len(self.clauses))]
        needed = used & set[str]().union(*each)
        found = [i for i, names in enumerate(each) if needed <= names]
        if not found:
            listed = ", ".join(f"`{name}`" for name in sorted(needed))
            message = f"no clause of `{self.item.name.text}` binds all of {listed}"
            self.expressions.report.error("Q0429", message, hint.span, "write one hint for each clause")
        return found

    def _hint_scope(self, clause: int) -> Scope:
        """The scope of a hint. Names of the clause hide parameters of the step, unless the proof has named these."""
        scope = self.step
        for binder in leading_forall_binders(self.clauses[clause]):
            if (word := next((word for word in self.item.names if word.text == binder.name), None)) is not None:
                self.expressions.symbols.report_duplicate(word, binder.span)
            scope = scope.bind(binder.name, binder_use(binder, binder.span), binder.span)
        return scope

    def _instantiate_premise(self, premise: s.Premise, lemma: ir.Property, scope: Scope) -> Iterator[ir.Instantiation]:
        """The instances of the first clause with as many names as there are arguments, and of all with its types."""
        ex, trees = self.expressions, premise.arguments or ()
        is_start = lemma.name == initial_property_name(lemma.name.rpartition(".")[0])  # its clauses will get a premise
        names = [] if is_start else [leading_forall_binders(clause) for clause in lemma.clauses]
        note = (f"`{lemma.name}` is declared here", lemma.span)
        if not any(names):
            message = f"`{lemma.name}` takes no arguments: it does not begin with `forall`"
            ex.report.error("Q0429", message, premise.span, f"write just `{lemma.name}`", note)
        first = next((each for each in names if each and len(each) == len(trees)), max(names, key=len))
        trees = Arguments(ex, lemma.name, trees, premise.span, scope, (note,)).match_to_parameters(first)
        given = [(tree, b.type) for tree, b in zip(trees, first, strict=True) if not isinstance(tree, s.Wildcard)]
        values = iter(ex.check_each(given, scope, note))
        arguments = tuple(None if isinstance(tree, s.Wildcard) else next(values) for tree in trees)
        for i, each in enumerate(names):
            if [t.erase_ranges(b.type) for b in each] == [t.erase_ranges(b.type) for b in first]:
                yield ir.Instantiation(lemma.name, i, arguments, premise.span)

    def _induction_positions(self) -> dict[int, tuple[int, ...]]:
        """For each clause that binds the names after `induction on`: their positions."""
        symbols, words = self.expressions.symbols, self.item.induction
        bound = [name for i in range(len(self.clauses)) for name in self._quantified_names(i)]
        for word in words:
            if word.text not in bound:
                hint = f"use a name of the `forall` with which `{self.item.name.text}` begins"
                symbols.fail_unknown_name(word, "name", bound, "Q0429", hint)
        found: dict[int, tuple[int, ...]] = {}
        for i in self._clauses_binding_names({word.text for word in words}, words[0]) if words else ():
            found[i] = tuple(self._quantified_names(i).index(word.text) for word in words)
            for word, position in zip(words, found[i], strict=True):
                binder = leading_forall_binders(self.clauses[i])[position]
                symbols.uses.record_local(word, binder.span, binder.type)
                if not isinstance(binder.type, t.Order):
                    message = f"induction needs an element of an order, but `{word.text}` is `{t.show(binder.type)}`"
                    symbols.report.error("Q0429", message, word.span, "declare its type with `order`")
        return found
