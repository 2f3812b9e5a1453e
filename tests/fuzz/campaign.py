"""A campaign: the results of many random specs, counted for each construct of the language."""

import dataclasses
import os
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import partial

from quorate.language import ir
from quorate.source import SpecError

from tests.fuzz.accounts import Accounts, Skipped
from tests.fuzz.aggregate_specs import aggregates_text
from tests.fuzz.case import CLAIMS, Case, Finding
from tests.fuzz.certificate_specs import certificates_text
from tests.fuzz.checks import (
    centre,
    counting,
    dead_fields,
    deadlock,
    disk,
    evaluator,
    export,
    guidance,
    hunted_liveness,
    hunting,
    inference,
    instantiation,
    interruption,
    lifetimes,
    liveness,
    meaning,
    networks,
    portfolio,
    reduction,
    refinement,
    renaming,
    safety,
    sparse_maps,
    steering,
    temporal,
    unexpanded,
    validation,
    variants,
    views,
)
from tests.fuzz.checks.slow_steps import slow_steps_wait
from tests.fuzz.choice_specs import choices_text
from tests.fuzz.combined_specs import beyond_a_node_text, combined_text
from tests.fuzz.counter_specs import counters_text, sums_text
from tests.fuzz.counting_specs import counting_text
from tests.fuzz.disk_specs import disks_text
from tests.fuzz.formula_specs import formulas_text, quantifiers_text
from tests.fuzz.generate import spec_text
from tests.fuzz.graph_specs import graphs_text
from tests.fuzz.guard_specs import guards_text, signed_text
from tests.fuzz.hint_specs import hints_text
from tests.fuzz.liveness_specs import links_text, liveness_text
from tests.fuzz.map_specs import maps_text
from tests.fuzz.mapping_specs import mappings_text
from tests.fuzz.mutated_specs import mutated_text
from tests.fuzz.network_specs import networks_text
from tests.fuzz.partial_specs import arguments_text, extremes_text
from tests.fuzz.process_specs import processes_text
from tests.fuzz.protocol_specs import bounded_text, protocol_text
from tests.fuzz.queue_specs import queues_text
from tests.fuzz.range_specs import ranges_text
from tests.fuzz.refusals import tables
from tests.fuzz.request_specs import polls_text, requests_text
from tests.fuzz.step_formula_specs import paired_text, step_formulas_text, two_states_text
from tests.fuzz.step_specs import rearranged
from tests.fuzz.sugar_specs import sugar_text
from tests.fuzz.temporal_specs import temporal_text
from tests.fuzz.transit_specs import transit_text
from tests.fuzz.unbounded_specs import unbounded_text, wide_ranges_agree
from tests.fuzz.union_specs import unions_text
from tests.fuzz.value_specs import values_text

Check = Callable[[Case], Finding | None]

SAFETY: Mapping[Check, int] = {
    safety.constants_exist: 1,
    safety.files_are_one: 1,
    variants.added_lines_agree: 1,
    safety.history_changes_nothing: 1,
    safety.bounded_runs_agree: 1,
    safety.induction_agrees: 1,
    safety.steps_agree: 1,
    safety.meanings_agree: 1,
    safety.proofs_hold: 1,
    validation.formulas_agree: 3,
    safety.compiled_code_agrees: 1,
    evaluator.evaluator_agrees: 1,
    meaning.findings_match_definitions: 1,
    meaning.compiled_findings_match_definitions: 11,
    hunting.hunts_agree: 5,
    reduction.reductions_agree: 17,
    deadlock.conditions_enable: 3,
    deadlock.no_deadlock_is_missed: 23,
    refinement.refinements_agree: 1,
    refinement.refinements_are_properties: 17,
    steering.steering_agrees: 11,
    export.export_agrees: 5,
    renaming.names_for_tla: 13,
    renaming.names_for_solvers: 7,
    renaming.names_for_c: 29,
    interruption.cuts_prove_nothing: 11,
    inference.repairs_hold: 19,
    instantiation.instances_prove_nothing_false: 7,
    unexpanded.unexpanded_code_agrees: 2,
    unexpanded.unexpanded_hunts_agree: 13,
}
LIVENESS: Mapping[Check, int] = {
    liveness.rankings_hold: 1,
    liveness.larger_bounds_agree: 1,
    liveness.bounds_hide_nothing: 1,
    liveness.abstraction_loses_no_run: 1,
    slow_steps_wait: 3,
    liveness.leads_show_nothing_false: 2,
    liveness.fair_runs_agree: 3,
    evaluator.evaluator_agrees: 3,
    export.export_agrees: 1,
    renaming.names_for_tla: 1,
    renaming.names_for_solvers: 3,
    renaming.names_for_c: 13,
    interruption.cuts_prove_nothing: 3,
    unexpanded.unexpanded_fair_runs_agree: 7,
}
LINKS: Mapping[Check, int] = {
    liveness.losses_agree: 1,
    liveness.abstraction_loses_no_run: 1,
    export.export_agrees: 3,
    liveness.fair_runs_agree: 5,
}
FORMULAS: Mapping[Check, int] = {export.export_agrees: 2, renaming.names_for_tla: 1, validation.formulas_agree: 3}
QUANTIFIERS: Mapping[Check, int] = {
    renaming.names_for_solvers: 1,
    interruption.cuts_prove_nothing: 5,
    instantiation.instances_prove_nothing_false: 3,
}
TEMPORAL: Mapping[Check, int] = {
    temporal.initial_states_agree: 1,
    temporal.temporal_forms_agree: 1,
    liveness.abstraction_loses_no_run: 1,
    slow_steps_wait: 3,
    meaning.findings_match_definitions: 1,
    liveness.fair_runs_agree: 4,
    safety.compiled_code_agrees: 3,
    evaluator.evaluator_agrees: 3,
    hunting.hunts_agree: 5,
    export.export_agrees: 3,
    reduction.reductions_agree: 17,
    unexpanded.unexpanded_code_agrees: 7,
}
HINTS: Mapping[Check, int] = {
    guidance.hints_prove_nothing_false: 1,
    validation.formulas_agree: 3,
    safety.proofs_hold: 3,
    safety.history_changes_nothing: 3,
    safety.induction_agrees: 5,
    safety.bounded_runs_agree: 5,
    export.export_agrees: 5,
    safety.compiled_code_agrees: 7,
    evaluator.evaluator_agrees: 3,
}
PROTOCOLS: Mapping[Check, int] = {reduction.reductions_agree: 1, deadlock.no_deadlock_is_missed: 5}
COUNTING: Mapping[Check, int] = {
    counting.sizes_are_removed_exactly: 1,
    counting.counts_hold: 1,
    instantiation.instances_prove_nothing_false: 7,
    validation.formulas_agree: 3,
    safety.meanings_agree: 1,
}
PARTIAL: Mapping[Check, int] = {
    safety.proofs_hold: 1,
    instantiation.instances_prove_nothing_false: 7,
    safety.meanings_agree: 1,
    safety.steps_agree: 1,
    safety.bounded_runs_agree: 3,
    safety.induction_agrees: 3,
    safety.compiled_code_agrees: 7,
    evaluator.evaluator_agrees: 3,
    export.export_agrees: 5,
    unexpanded.unexpanded_code_agrees: 5,
}
MAPPINGS: Mapping[Check, int] = {
    refinement.mappings_agree: 1,
    safety.easy_proofs_hold: 1,
    safety.proofs_hold: 6,
    safety.compiled_code_agrees: 7,
    evaluator.evaluator_agrees: 3,
    export.export_agrees: 5,
}
COMBINED: Mapping[Check, int] = {
    safety.compiled_code_agrees: 1,
    evaluator.evaluator_agrees: 1,
    disk.disks_agree: 1,
    reduction.reductions_agree: 1,
    deadlock.conditions_enable: 1,
    hunting.hunts_agree: 1,
    safety.proofs_hold: 1,
    safety.induction_agrees: 1,
    safety.steps_agree: 1,
    safety.bounded_runs_agree: 1,
    export.export_agrees: 1,
    liveness.fair_runs_agree: 1,
    liveness.rankings_hold: 1,
    liveness.larger_bounds_agree: 1,
    meaning.findings_match_definitions: 1,
    unexpanded.unexpanded_code_agrees: 3,
    unexpanded.unexpanded_hunts_agree: 7,
    unexpanded.unexpanded_fair_runs_agree: 5,
}
MUTATED: Mapping[Check, int] = {
    **COMBINED,
    safety.easy_proofs_hold: 1,
    safety.proofs_hold: 7,
    safety.induction_agrees: 3,
    disk.disks_agree: 3,
    reduction.reductions_agree: 2,
    export.export_agrees: 5,
}
VIEWS: Mapping[Check, int] = {
    views.cleared_views_hide_nothing: 1,
    views.compiled_views_agree: 1,
    views.hidden_noise_changes_nothing: 4,
}
CHOICES: Mapping[Check, int] = {
    **PARTIAL,
    safety.compiled_code_agrees: 1,
    evaluator.evaluator_agrees: 1,
    export.export_agrees: 1,
    validation.formulas_agree: 3,
    hunting.hunts_agree: 5,
}
GRAPHS: Mapping[Check, int] = {
    safety.proofs_hold: 1,
    safety.meanings_agree: 1,
    safety.bounded_runs_agree: 3,
    validation.formulas_agree: 1,
}
MAPS: Mapping[Check, int] = {
    sparse_maps.total_maps_agree: 1,
    safety.compiled_code_agrees: 2,
    evaluator.evaluator_agrees: 2,
    safety.proofs_hold: 3,
    export.export_agrees: 5,
    hunting.hunts_agree: 7,
    unexpanded.unexpanded_code_agrees: 4,
}
TWO_STATES: Mapping[Check, int] = {
    meaning.taken_matches_steps: 1,
    **COMBINED,
    safety.easy_proofs_hold: 1,
    safety.proofs_hold: 7,
    steering.steering_agrees: 5,
    views.hidden_noise_changes_nothing: 5,
}
UNBOUNDED: Mapping[Check, int] = {
    safety.easy_proofs_hold: 1,
    wide_ranges_agree: 1,
    validation.formulas_agree: 3,
    safety.bounded_runs_agree: 3,
    safety.induction_agrees: 5,
    export.export_agrees: 5,
    safety.compiled_code_agrees: 7,
    evaluator.evaluator_agrees: 3,
    reduction.reductions_agree: 11,
    inference.repairs_hold: 13,
    unexpanded.unexpanded_code_agrees: 11,
}
PROCESSES: Mapping[Check, int] = {
    safety.compiled_code_agrees: 1,
    reduction.reductions_agree: 1,
    safety.steps_agree: 3,
    safety.proofs_hold: 5,
    export.export_agrees: 5,
    hunting.hunts_agree: 7,
}

KINDS = {
    "safety": (spec_text, SAFETY),
    "disks": (disks_text, SAFETY),
    "values": (values_text, SAFETY),
    "liveness": (liveness_text, LIVENESS),
    "links": (links_text, LINKS),
    "requests": (requests_text, {liveness.rankings_hold: 1}),
    "polls": (polls_text, {liveness.rankings_hold: 1}),
    "formulas": (formulas_text, FORMULAS),
    "quantifiers": (quantifiers_text, QUANTIFIERS),
    "temporal": (temporal_text, TEMPORAL),
    "hints": (hints_text, HINTS),
    "protocols": (protocol_text, PROTOCOLS),
    "aggregates": (aggregates_text, {reduction.summaries_agree: 1}),
    "guards": (guards_text, {lifetimes.lifetimes_hold: 1, **PROTOCOLS}),
    "certificates": (certificates_text, {dead_fields.resets_change_nothing: 1, **PROTOCOLS}),
    "counting": (counting_text, COUNTING),
    "counters": (counters_text, {counting.counts_hold: 1, validation.formulas_agree: 3}),
    "sums": (sums_text, {counting.counts_hold: 1, validation.formulas_agree: 2}),
    "unbounded": (unbounded_text, UNBOUNDED),
    "ranges": (ranges_text, {safety.bounded_runs_agree: 1, safety.induction_agrees: 1}),
    "extremes": (extremes_text, PARTIAL),
    "arguments": (arguments_text, PARTIAL),
    "choices": (choices_text, CHOICES),
    "graphs": (graphs_text, GRAPHS),
    "sugar": (sugar_text, CHOICES),
    "huge-keys": (partial(sugar_text, huge=True), {safety.compiled_code_agrees: 1, safety.proofs_hold: 3}),
    "mappings": (mappings_text, MAPPINGS),
    "maps": (maps_text, MAPS),
    "unions": (
        unions_text,
        {safety.compiled_code_agrees: 1, evaluator.evaluator_agrees: 1, safety.proofs_hold: 3, export.export_agrees: 5},
    ),
    "combined": (combined_text, COMBINED),
    "views": (views.views_text, VIEWS),
    "turns": (portfolio.turns_text, {portfolio.turns_agree: 1}),
    "bounded": (bounded_text, {centre.smaller_centres_agree: 1}),
    "steps": (rearranged(spec_text), SAFETY),
    "late-guards": (rearranged(guards_text), {lifetimes.lifetimes_hold: 1, **PROTOCOLS}),
    "signed": (signed_text, {lifetimes.lifetimes_hold: 1, **PROTOCOLS}),
    "beyond-a-node": (beyond_a_node_text, {**COMBINED, slow_steps_wait: 1}),
    "late-liveness": (rearranged(liveness_text), LIVENESS),
    "networks": (networks_text, {networks.longer_forms_agree: 1, **MUTATED}),
    "queues": (queues_text, {**MUTATED, validation.formulas_agree: 1}),
    "transit": (transit_text, {validation.formulas_agree: 1, safety.easy_proofs_hold: 3}),
    "mutated": (mutated_text, MUTATED),
    "recurrence-pairs": (paired_text, {liveness.fair_runs_agree: 1}),
    "recurrences": (step_formulas_text, {**TEMPORAL, hunted_liveness.hunted_runs_are_fair: 8}),
    "two-states": (two_states_text, TWO_STATES),
    "processes": (processes_text, PROCESSES),
    "hunted": (hunted_liveness.hunted_text, {hunted_liveness.hunted_runs_are_fair: 1}),
}
"""For each kind of random specs: the text for a seed and a number, and the checks. A costly check gets only every n-th
spec."""

CHECKS = {check.__name__: check for _, checks in KINDS.values() for check in checks}

ALIKE = 3
"""The maximum number of similar findings that are shown, because they may have different causes."""

OUTCOMES = ("proved", "violated", "undecided")


class Campaign:
    """`constructs` counts, for each construct, the properties of specs that have it, by outcome. `refused` are specs
    with errors or without an instance that can be explored; `unsupported`, for each check, those beyond an engine.

    With `only`, it runs these checks on each spec, and no others.
    """

    def __init__(self, seed: int, only: Collection[str] = ()) -> None:
        self.seed, self.only = seed, only
        self.seconds: Counter[str] = Counter()
        self.checked: Counter[str] = Counter()
        self.specs = self.refused = 0
        self.outcomes: Counter[str] = Counter()
        self.constructs: dict[str, Counter[str]] = {}
        self.unsupported: Counter[str] = Counter()
        self.accounts = Accounts()
        self.findings: list[Finding] = []

    def compare(self, number: int, kind: str = "safety") -> tuple[Finding, str] | None:
        """Run the checks on one spec, up to the first new finding."""
        text_of, checks = KINDS[kind]
        names = {check.__name__: period for check, period in checks.items()}
        due = [name for name, period in names.items() if (name in self.only if self.only else number % period == 0)]
        return self.compare_text(text_of(self.seed, number), due)

    def compare_text(self, text: str, checks: Iterable[str]) -> tuple[Finding, str] | None:
        """Run the checks with these names on a spec, up to the first new finding."""
        self.specs += 1
        case = self._case(text)
        if case is None:
            self.refused += 1
            return None
        for name in checks:
            finding = self.check(name, case)
            alike = sum(
                finding is not None and (f.check, f.what) == (finding.check, finding.what) for f in self.findings
            )
            if finding is not None and alike < ALIKE:
                self.findings.append(finding)
                return finding, text
        self._count(case)
        return None

    def examine(self, text: str, check: str) -> Finding | None:
        """The finding of one check in a spec."""
        case = self._case(text)
        return None if case is None else self.check(check, case)

    def still(self, finding: Finding, text: str) -> bool:
        """Whether a smaller spec shows the same disagreement."""
        found = self.examine(text, finding.check)
        return found is not None and found.what == finding.what

    def check(self, name: str, case: Case) -> Finding | None:
        """The finding of the check with this name. An exception in an engine is a finding, too."""
        start = _processor_time()
        try:
            found = CHECKS[name](case)
        except (SpecError, TimeoutError) as error:
            self.unsupported[name] += 1
            return case.beyond(error)
        except Exception as error:
            return Finding(name, type(error).__name__, f"{name}: {type(error).__name__}: {error}")
        finally:
            self.accounts.enter(name, case.entries)
            case.entries.clear()
            self.checked[name] += 1
            self.seconds[name] += _processor_time() - start
        return found and dataclasses.replace(found, check=name)

    def _case(self, text: str) -> Case | None:
        """The spec, if it has no errors and an instance that can be explored."""
        case = None
        try:
            case = Case(text)
            if case.is_small and case.written:
                return case
            reason = "too many initial states"
        except SpecError as error:
            reason = f"the spec has the error {error.diagnostics[0].code}"
        except ValueError as error:
            if case is not None:
                return case  # it comes from a search, so a check reports it
            reason = str(error)
        return self.accounts.enter("all checks", [Skipped(reason)])

    def _count(self, case: Case) -> None:
        false = {name for each in case.explored for name in each.false}
        used = sorted(set(constructs(case.spec)))
        for p in case.spec.claims:
            if p.kind in (*CLAIMS, "liveness"):
                outcome = "violated" if p.name in false else "proved" if p.name in case.proved else "undecided"
                self.outcomes[outcome] += 1
                for construct in used:
                    self.constructs.setdefault(construct, Counter())[outcome] += 1

    def progress(self) -> str:
        counts = ", ".join(f"{self.outcomes[outcome]} {outcome}" for outcome in OUTCOMES)
        specs = f"{self.specs} specs ({self.refused} refused) in {_processor_time():.0f} s of processor time"
        return f"{specs}, {len(self.findings)} findings; properties: {counts}"

    def table(self) -> str:
        """All counts, with one line for each check and each construct, and the accounts."""
        lines = [self.progress()]
        lines.append(f"{'check':<30}{'specs':>11}{'beyond it':>11}{'seconds':>11}")
        for name, count in self.checked.items():
            lines.append(f"{name:<30}{count:>11}{self.unsupported[name]:>11}{self.seconds[name]:>11.1f}")
        lines.append(f"{'properties of specs with':<30}" + "".join(f"{outcome:>11}" for outcome in OUTCOMES))
        for construct, counts in sorted(self.constructs.items()):
            lines.append(f"{construct:<30}" + "".join(f"{counts[outcome]:>11}" for outcome in OUTCOMES))
        return "\n".join([*lines, *tables(self.accounts), "\nnot compared", *self.accounts.omissions()])


def _processor_time() -> float:
    """The seconds that this process and its compilers have used."""
    used = os.times()
    return used.user + used.system + used.children_user + used.children_system


def constructs(spec: ir.Spec) -> Iterator[str]:
    """The names of the constructs in a spec: kinds of expressions, statements, types, steps, state and properties."""
    todo: list[object] = [
        getattr(spec, f.name) for f in dataclasses.fields(spec) if f.name not in ("span", "source", "bases")
    ]
    while todo:
        part = todo.pop()
        if isinstance(part, tuple):
            todo += part
        elif dataclasses.is_dataclass(part):
            yield _name(part)
            todo += [getattr(part, f.name) for f in dataclasses.fields(part) if f.compare]


def _name(part: object) -> str:
    match part:
        case ir.Binary(operator=operator):
            return f"operator {operator}"
        case ir.ActionDecl(kind=kind):
            return f"step {kind}"
        case ir.VariableDecl(kind=kind):
            return f"state {kind}"
        case ir.Property(kind=kind):
            return f"property {kind}"
        case ir.Quantified(kind=kind) | ir.Extreme(kind=kind):
            return kind
        case ir.Network(kind=kind, lossy=lossy):
            return f"network {'lossy ' * lossy}{kind}"
        case _:
            name = type(part).__name__
            return f"type {name}" if type(part).__module__.endswith("types") else name
