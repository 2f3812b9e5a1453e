"""Elaboration of liveness properties, their proofs, and the fairness of steps that are declared elsewhere."""

from collections.abc import Collection, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import count
from typing import Literal

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.liveness import is_about_steps, match_any_step
from quorate.language.elaborate.context import ElaborationFailed, Scope, StateAccesses, Symbols
from quorate.language.elaborate.formulas.arguments import Arguments
from quorate.language.elaborate.formulas.binders import bind_all, item_type
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.processes.step_names import StepFamily
from quorate.language.elaborate.properties import is_liveness_proof
from quorate.language.elaborate.steps import Steps, parameter_scope, qualified_step_name
from quorate.language.elaborate.system.step_patterns import StepPatterns
from quorate.language.elaborate.topological_order import format_cycle, sort_topologically
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.language.syntax.qualified_names import is_private_name
from quorate.language.traverse import with_fresh_uids
from quorate.source import Risky, Span

_FORMS: dict[str, Literal["eventually always", "always"]] = {
    "eventually always": "eventually always",
    "always": "always",
}

_HANDLERS = "handlers"


@dataclass
class LivenessProperties:
    """The liveness properties of one file with their proofs, in order.

    `scopes` has the bound names of each clause, for the properties whose clauses have no errors.
    """

    items: tuple[s.Declaration, ...]
    symbols: Symbols
    expressions: Expressions
    steps: Steps
    declared: list[ir.Liveness] = field(default_factory=list)
    rankings: list[ir.Ranking] = field(default_factory=list)
    scopes: dict[str, list[Scope]] = field(default_factory=dict)
    _taken: dict[Span, tuple[s.Taken, Scope, Sequence[ir.Expr]]] = field(default_factory=dict)  # by clause

    def enter_all(self) -> None:
        """Elaborate all formulas. Names of steps are resolved later, because formulas decide which steps there are."""
        for item in self.items:
            if isinstance(item, s.LivenessItem):
                self._enter_property(item)
        for item in self.items:
            if isinstance(item, s.ProofItem) and is_liveness_proof(item, self.items):
                with self.symbols.report.continue_after_failure():
                    self._enter_proof(item)
        self._report_cycles()

    # --- properties ---------------------------------------------------------------------------------

    def _enter_property(self, item: s.LivenessItem) -> None:
        clauses: list[ir.LeadsTo] = []
        scopes: list[Scope] = []
        assumed: list[ir.Expr] = []
        excluded: list[str] = []
        recurring: list[ir.Recurrence] = []
        slow: list[ir.SlowStep] = []
        for line in item.lines:
            with self.symbols.report.continue_after_failure():
                match line:
                    case s.TemporalClause():
                        clause, scope = self._elaborate_clause(line)
                        clauses.append(clause)
                        scopes.append(scope)
                    case s.AssumingLine(_, condition):
                        assumed.append(self._elaborate_formula(condition, Scope(old=True)))
                    case s.AssumingRecurringLine(_, tree):
                        # `eventually` has the conditions on its names in the goal
                        once, _ = self._elaborate_clause(replace(tree, operator="eventually"))
                        recurring.append(ir.Recurrence(once.binders, once.goal, once.taken, once.span))
                    case s.AssumingNoLine(_, step):
                        excluded.append(qualified_step_name(step))
                    case s.AssumingSlowLine():
                        slow += self._elaborate_slow_steps(line)
        written = sum(isinstance(line, s.TemporalClause) for line in item.lines)
        if len(scopes) == written:
            self.scopes[item.name.text] = scopes
        if not written:
            message = f"`{item.name.text}` has only assumptions"
            hint = "add a line such as `P leads to Q` or `eventually Q`"
            self.symbols.report.add("Q0424", message, item.name.span, hint)
        always = next((clause for clause in clauses if clause.form == "always"), None)
        if always and (assumed or excluded or recurring or slow):
            message = "`always` is about all states, so `assuming`, which holds from some point on, does not apply"
            self.symbols.report.add("Q0424", message, always.span, "move this line to a property of its own")
        of_states = tuple(formula for formula in assumed if not is_about_steps(formula))
        stated = ir.Liveness(item.name.text, item.name.span, tuple(clauses), of_states, tuple(excluded))
        of_steps = tuple(filter(is_about_steps, assumed))
        self.declared.append(replace(stated, assumed_of_steps=of_steps, recurring=tuple(recurring), slow=tuple(slow)))

    def _elaborate_slow_steps(self, line: s.AssumingSlowLine) -> list[ir.SlowStep]:
        report, name = self.symbols.report, qualified_step_name(line.step)
        for network in map(self.symbols.network_of, self.symbols.messages):
            if network.synchronous:
                hint = "delete the line: a round already waits for its messages"
                report.error("Q0436", "`assuming slow` does not apply to a `synchronous` network", line.span, hint)
        if name == "timeouts" and name not in self.steps.positions:
            actions = [a for a in self.steps.actions if a.kind == "timeout" and self.steps.covers(line.span, a)]
            scope = Scope()
            if line.names:
                report.error("Q0303", "`timeouts` has no parameters", line.span, "name one timeout instead")
            if not actions and not self.steps.failed and not self.symbols.broken:
                hint = "declare a step with `timeout`, or name an action: `assuming slow tick`"
                report.error("Q0436", "the spec has no timeouts", line.step[0].span, hint)
        else:
            actions = [self.steps.resolve_head(line.step, "assuming slow")]
            scope = parameter_scope(self.expressions, actions[0], line.names or (), line.span)
            if actions[0].kind not in ("action", "timeout", "on"):
                hint = f"if it must end, write `assuming no {name}`"
                report.error("Q0436", f"`{name}` is a fault, which cannot be slow", line.span, hint)
        condition = None if line.condition is None else self._elaborate_formula(line.condition, scope)
        if (family := self.steps.families.get(name)) is not None:
            actions = [action for action in self.steps.actions if action.qualified in family.members]
            return [
                ir.SlowStep(a.qualified, condition and family.formula_for(a, condition), line.span) for a in actions
            ]
        return [ir.SlowStep(action.qualified, condition, line.span) for action in actions]

    def _elaborate_clause(self, tree: s.TemporalClause) -> tuple[ir.LeadsTo, Scope]:
        """The clause, and the scope with its bound names. Conditions on these names become part of the formulas."""
        ex = self.expressions
        binders, scope = bind_all(ex, tree.bindings, Scope())
        conditions = [ex.check_boolean(condition, scope) for condition in tree.conditions]
        if (state := scope.reads.state) is not None:
            hint = "use constants here, and write conditions on the state before `leads to`"
            message = "the choice of these names cannot depend on the state"
            self.symbols.report.add("Q0409", message, state.at, hint, *state.notes)
        scope = replace(scope, reads=StateAccesses())
        premise, goal = self.symbols.report.run_both(
            lambda: self._elaborate_premise(tree, scope), lambda: self._elaborate_goal(tree, scope, conditions)
        )
        start = [self._elaborate_formula(formula, scope) for formula in tree.initially]
        taken: tuple[ir.StepMatch, ...] = ()
        trigger: tuple[ir.StepMatch, ...] = ()
        if premise is not None and is_about_steps(premise):
            trigger, premise = self._steps_satisfying(premise, conditions), build.boolean(True, premise.span)
        if is_about_steps(goal):
            of_all = tree.operator in _FORMS
            taken = self._steps_satisfying(build.not_(goal) if of_all else goal, conditions)
            goal = build.boolean(of_all, goal.span)
        if conditions and premise is not None:
            premise = build.all_of([*conditions, premise])
        elif conditions:
            goal = build.any_of([*map(build.not_, conditions), goal])
        initially = build.all_of([*conditions, *start]) if start else None
        clause = ir.LeadsTo(binders, premise, goal, tree.span, _FORMS.get(tree.operator, "eventually"), initially)
        return replace(clause, taken=taken, trigger=trigger), scope

    def _steps_satisfying(self, formula: ir.Expr, conditions: Sequence[ir.Expr]) -> tuple[ir.StepMatch, ...]:
        return (match_any_step(build.all_of([*map(with_fresh_uids, conditions), formula])),)

    def _elaborate_goal(self, tree: s.TemporalClause, scope: Scope, conditions: Sequence[ir.Expr]) -> ir.Expr:
        if not isinstance(tree.goal, s.Taken):
            return self._elaborate_formula(tree.goal, replace(scope, old=True))
        if tree.operator in _FORMS:
            message, hint = f"`taken` cannot follow `{tree.operator}`", "write `always eventually taken …`"
            self.symbols.report.error("Q0424", message, tree.goal.span, hint)
        self._taken[tree.span] = tree.goal, scope, conditions
        return build.boolean(False, tree.goal.span)

    def _elaborate_premise(self, tree: s.TemporalClause, scope: Scope) -> ir.Expr | None:
        if tree.premise is not None:
            return self._elaborate_formula(tree.premise, replace(scope, old=True))
        return build.boolean(True, tree.span) if tree.operator in ("always eventually", "eventually always") else None

    def _elaborate_formula(self, tree: s.ExprTree, scope: Scope, *, in_proof: bool = False) -> ir.Expr:
        own = replace(scope, reads=StateAccesses())
        found = self.expressions.check_boolean(tree, own)
        self.symbols.report_internal_access(None if in_proof else own.reads.internal)
        self._report_ghost_reads(own)
        return found

    def _report_ghost_reads(self, scope: Scope) -> None:
        if (ghost := scope.reads.ghost) is not None:
            hint = "use a `state` variable, or a field of a role; only lemmas can read ghost state"
            message = "a liveness property and its proof cannot depend on ghost state"
            self.symbols.report.add("Q0404", message, ghost.at, hint, *ghost.notes)

    # --- proofs -------------------------------------------------------------------------------------

    def _enter_proof(self, item: s.ProofItem) -> None:
        name = item.name
        self._resolve_property(name)
        self._check_is_ranking(item)
        if not (scopes := self.scopes.get(name.text)):
            raise ElaborationFailed
        earlier = [r for r in self.rankings if r.name == name.text]
        if len(earlier) == len(scopes):
            message = f"`{name.text}` has {'two proofs' if len(earlier) == 1 else 'more proofs than clauses'}"
            hint, note = "write all lines for a clause in one proof", ("the first one is here", earlier[0].span)
            self.symbols.report.error("Q0202", message, name.span, hint, note)
        ranking, scope = ir.Ranking(name.text, name.span, (), clause=len(earlier)), scopes[len(earlier)]
        for line in item.ranking:
            with self.symbols.report.continue_after_failure():
                ranking = self._add_ranking_line(line, ranking, scope)
        self.rankings.append(ranking)

    def _resolve_property(self, word: s.Word) -> ir.Liveness:
        known = {p.name: p for p in self.declared}
        if word.text not in known and word.text in self.symbols.not_values:
            hint = "invariants and lemmas are proved by induction: delete the proof, or name lemmas with `from`"
            self.symbols.report.error("Q0207", f"`{word.text}` is not a liveness property", word.span, hint)
        if word.text not in known:
            self.symbols.fail_unknown_name(word, "liveness property", known, "Q0207")
        self.symbols.uses.record(word, "property")
        return known[word.text]

    def _check_is_ranking(self, item: s.ProofItem) -> None:
        """Report a proof without a ranking, or with parts of an inductive proof."""
        report, name = self.symbols.report, item.name
        inductive = (*item.step, *item.premises) or item.unfolded or item.induction
        if inductive or not item.ranking:
            hint = "write `decreases {x in S | …}` below it, with sets that shrink until the goal is reached"
            message = f"`{name.text}` is a liveness property, which is proved with `decreases`"
            extra = inductive or (name,)
            report.error("Q0425", message, extra[0].span.to(extra[-1].span), f"{hint}; lemmas are used without `from`")
        if not any(isinstance(line, s.DecreasesLine | s.ByStrongLine) for line in item.ranking):
            hint = "add the sets that shrink until the goal is reached: `decreases {x in S | …}`"
            report.error("Q0425", f"the proof of `{name.text}` has no `decreases`", name.span, hint)

    def _add_ranking_line(self, line: s.RankingLine, ranking: ir.Ranking, scope: Scope) -> ir.Ranking:
        """The proof with one more line."""
        match line:
            case s.DecreasesLine(span, trees):
                self._check_once(span, "decreases", ranking.sets)
                sets: list[ir.RankingSet] = []
                for tree in trees:
                    with self.symbols.report.continue_after_failure():
                        sets.append(self._elaborate_ranking_set(tree, scope))
                return replace(ranking, sets=tuple(sets))
            case s.WhileLine(span, condition):
                self._check_once(span, "while", ranking.condition)
                return replace(ranking, condition=self._elaborate_formula(condition, scope, in_proof=True))
            case s.LeastLine():
                return replace(ranking, least=(*ranking.least, self._elaborate_least(line, scope)))
            case s.ByStrongLine(span):
                self._check_once(span, "by strong", ranking.strong)
                return replace(ranking, strong=self._elaborate_by_strong(line, scope))

    def _check_once(self, span: Span, keyword: str, known: object) -> None:
        if known:
            message = f"this proof has two lines `{keyword}`"
            self.symbols.report.error("Q0202", message, span, "combine them in one line")

    def _elaborate_ranking_set(self, tree: s.ExprTree | s.Choices, scope: Scope) -> ir.RankingSet:
        ex, own = self.expressions, replace(scope, reads=StateAccesses())
        match tree:
            case s.SetFilter(span, binding, condition):
                bindings: tuple[s.Binding, ...] = (binding,)
            case s.Choices(span, bindings, condition):
                pass
            case _:
                found = ex.infer_without_context(tree, own)
                _reject_number(ex, found)
                self._report_ghost_reads(own)
                element = ir.Binder("x", item_type(ex, found), found, tree.span)
                return ir.RankingSet((element,), None, tree.span)
        binders, inner = bind_all(ex, bindings, own)
        where = ex.check_boolean(condition, inner)
        self._report_ghost_reads(own)
        if len(binders) < len(bindings):
            raise ElaborationFailed
        return ir.RankingSet(binders, where, span)

    def _elaborate_least(self, line: s.LeastLine, scope: Scope) -> ir.Least:
        own = replace(scope, reads=StateAccesses())
        if len(line.binding.names) != 2:
            hint = "name the least element and any other one: `least m, n in S by before(m, n)`"
            self.symbols.report.error("Q0307", "`least` binds two names", line.binding.span, hint)
        binders, inner = bind_all(self.expressions, (line.binding,), own)
        if len(binders) < 2:
            raise ElaborationFailed
        order = self.expressions.check_boolean(line.order, inner)
        self._report_ghost_reads(own)
        return ir.Least(binders[0], binders[1], order, line.span)

    def _elaborate_by_strong(self, line: s.ByStrongLine, scope: Scope) -> ir.StrongStep:
        own = replace(scope, reads=StateAccesses())
        action = self.steps.resolve_head(line.step, "by strong")
        if action.qualified in self.steps.families:
            message = f"`by strong` needs one step, and `{action.qualified}` stands for those of a process"
            self.symbols.report.error("Q0425", message, line.span, "use `decreases`")
        source = self._resolve_property(line.source)
        parameters = action.parameters
        given = Arguments(self.expressions, action.qualified, line.arguments, line.span).match_to_parameters(parameters)
        pairs = [(a, p.type) for a, p in zip(given, parameters, strict=True)]
        arguments = self.expressions.check_each(pairs, own)
        if (state := own.reads.state) is not None:
            message = "the step must be the same during the whole run, so its arguments cannot depend on the state"
            hint = "use constants, and the names that the property binds"
            self.symbols.report.error("Q0409", message, state.at, hint, *state.notes)
        return ir.StrongStep(action.qualified, arguments, source.name, line.span)

    def _report_cycles(self) -> None:
        sources: dict[str, list[str]] = {r.name: [] for r in self.rankings}
        for ranking in self.rankings:
            if ranking.strong is not None:
                sources[ranking.name].append(ranking.strong.source)
        spans = {r.name: r.span for r in self.rankings}
        for cycle in sort_topologically(sources)[1]:
            hint = f"{format_cycle(cycle, 'from')}: prove one of them with `decreases`"
            self.symbols.report.add("Q0413", f"the proof of `{cycle[0]}` is circular", spans[cycle[0]], hint)

    # --- names of steps -----------------------------------------------------------------------------

    def resolve_step_names(self, actions: Sequence[ir.ActionDecl]) -> tuple[ir.ActionDecl, ...]:
        """The actions with the fairness that `fair` declarations give them. Reports unknown steps."""
        found = {action.qualified: action for action in actions}
        networks = ((name, self.symbols.network_of(name)) for name in self.symbols.messages)
        lost = {f"lose {name}" for name, its in networks if its.abstract or (its.fair and name in self.symbols.handled)}
        patterns = StepPatterns(self.expressions, self.steps, found)
        numbers, named = count(), self.steps.heads(actions)
        groups = self._step_groups(found)
        of_groups: list[tuple[list[str], ir.Fairness]] = []
        for item in self.items:
            with self.symbols.report.continue_after_failure():
                match item:
                    case s.FairChoiceItem():
                        for name, fairness in patterns.elaborate_fair_choice(item, next(numbers)):
                            found[name] = self.steps.fairness.add_condition(found[name], fairness)
                    case s.FairItem(_, _, (word,)) if word.text in groups and not self._names_step((word,), found):
                        own = [name for name in groups[word.text] if self.steps.covers(item.span, found[name])]
                        of_groups.append((own, self._elaborate_group_fairness(item, groups[word.text])))
                    case s.FairItem(_, _, target) if family := self.steps.families.get(qualified_step_name(target)):
                        self.symbols.uses.record_step_name(target)
                        found |= self._apply_fair_line_to_family(item, family, found, numbers)
                    case s.FairItem(_, _, target):
                        if qualified_step_name(target) not in found:
                            self.steps.fail_unknown_step(target, "fair", [*named, *filter(groups.get, groups)])
                        action = self._apply_fair_line(item, self.steps.resolve_step(target, "fair", found))
                        found[action.qualified] = action
                    case s.LivenessItem(_, _, lines):
                        for step in (line.step for line in lines if isinstance(line, s.AssumingNoLine)):
                            if qualified_step_name(step) not in {*named, *lost}:
                                self.steps.fail_unknown_step(step, "assuming no", [*named])
                            self.symbols.uses.record_step_name(step)
        for group, fairness in sorted(of_groups, key=lambda each: each[1].strength == "weak"):  # the stronger line wins
            found |= {name: self.steps.fairness.with_group_fairness(found[name], fairness) for name in group}
        found = {name: self.steps.fairness.with_network_fairness(action) for name, action in found.items()}
        found = {name: self.steps.processes.with_fairness_for_each_request(a, numbers) for name, a in found.items()}
        self._check_strong_steps(found)
        self._check_written_faults(found.values())
        for i, property_ in enumerate(self.declared):
            within = [a.qualified for a in actions if not _other_names(a).isdisjoint(property_.excluded)]
            with self.symbols.report.continue_after_failure():
                clauses = tuple(self._with_taken_steps(clause, patterns) for clause in property_.clauses)
                recurring = tuple(self._with_taken_steps(each, patterns) for each in property_.recurring)
                excluded = (*(name for name in property_.excluded if name not in self.steps.families), *within)
                stated = replace(property_, clauses=clauses, excluded=excluded, recurring=recurring)
                self.declared[i] = replace(stated, unawaited=self._unawaited_steps(property_, found.values()))
        return tuple(found.values())

    def _unawaited_steps(self, property_: ir.Liveness, actions: Iterable[ir.ActionDecl]) -> tuple[str, ...]:
        """The fair steps outside of a component, which could otherwise stop its slow steps for good."""
        fair = (action for action in actions if action.fairness and property_.slow)
        return tuple(a.qualified for a in fair if not any(self.steps.covers(line.span, a) for line in property_.slow))

    def _with_taken_steps[Line: (ir.LeadsTo, ir.Recurrence)](self, clause: Line, patterns: StepPatterns) -> Line:
        return (
            replace(clause, taken=patterns.elaborate_taken(*self._taken[clause.span]))
            if clause.span in self._taken
            else clause
        )

    def _step_groups(self, actions: Mapping[str, ir.ActionDecl]) -> dict[str, list[str]]:
        """The steps that `handlers` and each role stand for after `fair`."""
        own = (each for each in actions.values() if each.kind in ("action", "timeout", "on") and not each.is_fault)
        steps = [each for each in own if each.process_step is None or each.process_step.kind != "late"]
        groups = {_HANDLERS: [action.qualified for action in steps if action.kind == "on"]}
        return groups | {role: [a.qualified for a in steps if self._role_of(a) == role] for role in self.symbols.roles}

    def _role_of(self, action: ir.ActionDecl) -> str | None:
        """The role that takes a step, or whose thread has called it."""
        process = action.process_step and action.process_step.process
        return self.symbols.processes[process].role if process else action.role

    def _names_step(self, words: tuple[s.Word, ...], steps: Container[str]) -> bool:
        """Whether a step takes the word for a group, such as `handlers`. It cannot take it from a component."""
        name = qualified_step_name(words)
        return (name in steps or name in self.steps.failed) and not is_private_name(words[0].span, name)

    def _elaborate_group_fairness(self, item: s.FairItem, group: Sequence[str]) -> ir.Fairness:
        report, word = self.symbols.report, item.target[0]
        is_role = word.text in self.symbols.roles
        if is_role:
            self.symbols.uses.record(word)
        if not group and (self.steps.failed or self.symbols.broken):
            raise ElaborationFailed
        if not group:
            message = f"`{word.text}` has no action, timeout or handler" if is_role else "the spec has no handlers"
            report.error("Q0423", message, word.span, Risky("delete the line"))
        if item.names or item.where is not None:
            message = f"`{word.text}` stands for many steps, so it cannot have parameters or `where`"
            hint = f"give such a step a line of its own, as in `fair {group[0]} where …`"
            report.error("Q0423", message, item.span, hint)
        return self.steps.fairness.elaborate_declaration(item, Scope())

    def _apply_fair_line(self, item: s.FairItem, action: ir.ActionDecl) -> ir.ActionDecl:
        span = item.target[0].span.to(item.target[-1].span)
        self.steps.fairness.check_may_be_fair(action, span)
        self.steps.fairness.check_not_already_fair(action, span)
        return self.steps.fairness.add_condition(action, self._elaborate_fair_line(item, action))

    def _apply_fair_line_to_family(
        self, item: s.FairItem, family: StepFamily, actions: Mapping[str, ir.ActionDecl], numbers: Iterator[int]
    ) -> Iterator[tuple[str, ir.ActionDecl]]:
        """Make each step of a name fair, except for faults. One that is fair through another name keeps that too."""
        members = [actions[name] for name in (*family.members, *family.calls) if not actions[name].is_fault]
        if not members:
            self.steps.fairness.check_may_be_fair(replace(family.head, is_fault=True), item.span)
        declared = self._elaborate_fair_line(item, family.head)
        for action in members:
            fairness = family.fairness_for(action, declared)
            if action.is_fair_alone:
                alone = ir.FairChoice((action.qualified,), tuple(range(len(action.parameters))), next(numbers))
                fairness = replace(fairness, choice=alone)
            yield action.qualified, self.steps.fairness.add_condition(action, fairness)

    def _elaborate_fair_line(self, item: s.FairItem, action: ir.ActionDecl) -> ir.Fairness:
        report, span = self.symbols.report, item.target[0].span.to(item.target[-1].span)
        scope = parameter_scope(self.expressions, action, item.names, item.span)
        links = len(self.symbols.links)
        fairness = self.steps.fairness.elaborate_declaration(item, scope)
        if len(self.symbols.links) > links:  # the steps that change the state of links are complete
            hint = "write `fair where …` as the first line of the step"
            report.error("Q0423", "the condition of this declaration cannot use `reaches`", span, hint)
        return fairness

    def _check_written_faults(self, actions: Collection[ir.ActionDecl]) -> None:
        """Report a `crash` or `stop` that a fair thread must take. A fault is never fair, so it could stay there."""
        fair = {a.process_step.name: a.fairness.span for a in actions if a.process_step and a.fairness}
        due = (a for a in actions if a.origin is ir.Origin.DUE_FAULT and a.interrupts != "timeout")
        for span, (kind, name) in {a.span: (a.kind, a.process_step.name) for a in due if a.process_step}.items():
            if name in fair:
                message = f"a fair process cannot have a pause between `on timeout` and `{kind}`"
                hint = f"a fault never has to happen: write `{kind}` before the pause, or leave with `return`"
                self.symbols.report.add("Q0426", message, span, hint, ("it is made fair here", fair[name]))

    def _check_strong_steps(self, actions: dict[str, ir.ActionDecl]) -> None:
        """Report proofs by the strong fairness of a step that is not strongly fair."""
        for ranking in self.rankings:
            strong = ranking.strong
            fairness = actions[strong.action].fairness if strong is not None else None
            if strong is not None and (fairness is None or fairness.strength != "strong" or fairness.choice):
                message = f"`{strong.action}` is not strongly fair"
                hint = "write `strongly fair` as the first line of this step"
                note = ("the step is declared here", actions[strong.action].span)
                self.symbols.report.add("Q0425", message, strong.span, hint, note)


def _other_names(action: ir.ActionDecl) -> set[str]:
    """The names after `assuming no` that exclude a part of a step or process. A timeout that crashes has both."""
    names = {action.family_name} if action.interrupts or action.process_step else set()
    return names | {action.process_step.name} if action.process_step and action.interrupts == "timeout" else names


def _reject_number(ex: Expressions, found: ir.Expr) -> None:
    """Report a number or an element of an order, which cannot be a ranking itself."""
    text = found.span.text
    match found:
        case ir.Size(operand=operand):
            hint = f"write the set itself: `decreases {operand.span.text}`"
        case ir.Node(type=t.Order(name)):
            hint = f"write the set of the smaller values: `{{x in {name} | x < {text}}}`"
        case ir.Node(type=t.Int()):
            hint = f"write the set of the smaller values, such as `{{x in 0..9 | x < {text}}}`"
        case _:
            return
    ex.report.error("Q0306", f"`{text}` is a number, and `decreases` needs a set", found.span, hint)
