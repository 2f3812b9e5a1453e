"""What the proof of a module covers, in its words."""

import re
from collections.abc import Iterator
from contextlib import suppress

from quorate.interpret.spans import span_text
from quorate.language import ir
from quorate.source import Span
from quorate.tla.errors import Refusal
from quorate.tla.importing.verdict_mapping import VerdictMapper
from quorate.tla.loading import ADDED_ASSUMPTION, LoadedModule
from quorate.tla.proof_mapping.free_constants import is_formula_of_constants
from quorate.tla.proof_mapping.ignored_errors import find_ignored_errors
from quorate.tla.proof_mapping.needed_facts import describe_unstated_facts
from quorate.tla.proof_mapping.printer import ModulePrinter
from quorate.tla.read.modules import Module
from quorate.tla.resolve.expressions import Expr, Op
from quorate.tla.resolve.model import Model
from quorate.tla.translate.behaviour.properties import Kind
from quorate.tla.translate.expressions.parameters import sort_elements
from quorate.tla.translate.typed.types import INT, Map, Member, SetOf, components, members_in
from quorate.tla.values.forms import ModelValue
from quorate.verdict import ProofScope

_NOTATION = {"== true": "= TRUE", "== false": "= FALSE", "==": "=", "size(": "Cardinality("}
_MAX_FORMULA_LENGTH = 80
_LOOSE_OPERATORS = Op.AND, Op.OR, Op.IMPLIES, Op.IFF, Op.EQUAL, Op.COMPARE, Op.IN, Op.SUBSET_EQ, Op.NOT, Op.IF
_SIMPLE_FORMULA = re.compile(r"\S+( \S+ \S+)?")
"""A name or one comparison, which needs no parentheses beside an `and`."""


def module_scope(spec: ir.Spec, runs: VerdictMapper, printer: ModulePrinter, module: LoadedModule) -> ProofScope:
    """Return the sizes that a proof covers, its assumptions, and what it does not cover."""
    written = runs.written
    assumed = [*dict.fromkeys(_assumption_texts(spec, runs, printer))]
    allowed = " that the assumptions allow" * bool(assumed or spec.initially)
    constants = [f"{word} \\in {values}" for word, values in _constant_types(spec, runs, printer).items()]
    groups = {"any number of {}": [sort.word for sort in written.sorts.values()], "any value of {}": constants}
    sizes = [words.format(", ".join(names)) + allowed for words, names in groups.items() if names]
    if written.types.limits:
        sizes.append("no bound on numbers and lengths")
    if names := ", ".join(dict.fromkeys(setting.name.text for setting in module.dropped)):
        sizes.append(f"all of {names}, which the configuration limits")
    users_modules = (source for source in runs.translation.model.modules.by_name.values() if not source.in_library)
    cases = ["a CASE takes its first true arm, as in TLC"] * any(
        re.search(r"\bCASE\b", x.text.code) for x in users_modules
    )
    unbounded = _name_unbounded_variables(runs)
    finite = [f"{unbounded}: finite in the initial state"] * bool(unbounded)
    assumptions = (*_model_value_assumptions(runs), *_finite_constants(runs), *finite, *cases, *assumed)
    return ProofScope(tuple(sizes), (), (), assumptions, tuple(_describe_uncovered(runs, module)))


def _constant_types(spec: ir.Spec, runs: VerdictMapper, printer: ModulePrinter) -> dict[str, str]:
    """Return the set of all values that the proof gives to each constant, by its name in the module."""
    names = (constant.name for constant in spec.constants if constant.origin is None)
    return {runs.written.constants[name].word: printer.constant_set(name).text for name in names}


def _describe_uncovered(runs: VerdictMapper, module: LoadedModule) -> Iterator[str]:
    """Yield the words for all that a proof does not cover.

    A proof for an infinite set says nothing about a part of it, because a step can test for the end of that.
    """
    for setting in module.dropped:
        if setting.replacement:
            yield f"the setting {setting.name.text} <- {setting.replacement.text}"
        else:
            yield f"the value that the configuration gives to {setting.name.text}"
    if unbounded := _name_unbounded_variables(runs):
        yield f"infinite initial values of {unbounded}"
    yield from module.dropped_checks
    yield from (f"whether {x.subject} gives `{x.variable}` a value" for x in runs.translation.find_omissions())
    if names := dict.fromkeys(place.name for place in runs.translation.abstracted if not place.is_checked):
        yield f"errors in formulas with {' or '.join(names)}"
    if not runs.translation.is_machine_closed and any(x.kind is Kind.LIVENESS for x in runs.translation.properties):
        yield "whether any behaviour satisfies the fairness"
    yield from find_ignored_errors(runs.translation)
    yield from sorted(runs.translation.left_out & module.checked_names)


def _name_unbounded_variables(runs: VerdictMapper) -> str:
    """List the variables for which `Init` may allow an infinite value, as `s \\subseteq Nat` does."""
    translation, ty = runs.translation, runs.translation.ty
    chosen = (name for name in translation.model.variables if name not in translation.start.values)
    names = [
        x
        for x in chosen
        if ty.has_ranges(type_ := ty.variable_type(x)) and any(map(_is_collection, ty.all_members(type_)))
    ]
    return ", ".join(names)


def _is_collection(member: object) -> bool:
    return isinstance(member, SetOf | Map)


def _finite_constants(runs: VerdictMapper) -> Iterator[str]:
    """Yield that the sets of numbers and the functions on numbers among the constants are finite."""
    written = runs.written

    def may_be_infinite(member: Member) -> bool:
        return isinstance(member, SetOf | Map) and components(member)[0] == INT

    names = (name for name, type_ in written.constant_types.items() if any(map(may_be_infinite, members_in(type_))))
    if words := [written.constants[name].word for name in names]:
        yield f"{', '.join(words)}: finite"


def _model_value_assumptions(runs: VerdictMapper) -> Iterator[str]:
    identifiers = [x.word for x in runs.written.sorts.values() if ModelValue not in map(type, sort_elements(x))]
    if identifiers:
        yield f"{', '.join(identifiers)}: finite, not empty, and of values that occur nowhere else"
    if sorts := [sort.word for sort in runs.written.sorts.values() if sort.word not in identifiers]:
        yield f"{', '.join(sorts)}: finite, not empty, and of model values" + " that no two of them share" * bool(
            sorts[1:]
        )
    atoms = dict.fromkeys([*runs.written.types.atoms.values(), *runs.written.types.sentinels.values()])
    named = (atom.name for atom in atoms if isinstance(atom, ModelValue))
    if others := dict.fromkeys([*runs.translation.parameters.lone_values, *named]):
        yield f"{', '.join(others)}: different from all other values"


def _assumption_texts(spec: ir.Spec, runs: VerdictMapper, printer: ModulePrinter) -> Iterator[str]:
    """Yield the assumptions of the module as it writes them, and those of the translation."""
    for clause in _assumed_clauses(spec):
        span = runs.origin(clause.span.line)
        yield runs.translation.model.modules.one_line_text(span) if span else _setting_text(clause, printer, runs)


def describe_size_limit(
    of_prover: str, spec: ir.Spec, runs: VerdictMapper, printer: ModulePrinter, module: LoadedModule, *, is_saved: bool
) -> str:
    """Return the prover's limit on sizes, with all that the proof assumes beyond the user's checked assumptions."""
    limit = re.sub("|".join(map(re.escape, _NOTATION)), lambda sign: _NOTATION[sign[0]], of_prover)
    limit = _spell_out_settings(limit, runs)
    model, others = runs.translation.model, list[str]()
    modules = model.modules
    step_modules = _modules_of_steps(model)
    for clause in (
        assumed for assumed in _assumed_clauses(spec) if not _has_phrase(of_prover, span_text(assumed.span))
    ):
        if (span := runs.origin(clause.span.line)) is None:
            others += () if _is_distinctness(clause) else [_setting_text(clause, printer, runs)]
            continue
        is_added = span.source.name == ADDED_ASSUMPTION or (
            is_saved and not any(source.contains(span) for source in step_modules)
        )
        if is_added or any(whole and _shares_line(whole, span) for whole in module.unchecked):
            others += () if _has_phrase(limit, formula := modules.one_line_text(span)) else [formula]
    unlisted = {*_find_unlisted_additions(spec, runs, is_saved=is_saved and bool(step_modules))}
    others += describe_unstated_facts(runs.translation, _constant_types(spec, runs, printer), unlisted)
    if not others:
        return limit
    opening = f"{limit} and " if "it assumes " in limit else f"{limit}, and it assumes " if limit else "it assumes "
    is_alone = len(formulas := dict.fromkeys(others)) == 1 and "it assumes " not in limit
    return opening + " and ".join(x if is_alone or _SIMPLE_FORMULA.fullmatch(x) else f"({x})" for x in formulas)


def _find_unlisted_additions(spec: ir.Spec, runs: VerdictMapper, *, is_saved: bool) -> Iterator[Expr]:
    """Yield the conjuncts that `infer` or a saved proof adds to the assumptions, and that the spec has no clause for.

    The types make `Leader \\in Node` true, so the last line has it only if it counts as a fact that nothing implies.
    """
    model, listed = runs.translation.model, {runs.origin(clause.span.line) for clause in _assumed_clauses(spec)}
    for assumption in (*model.assumptions, *model.other_assumptions):
        span = assumption.span
        if span and (span.source.name == ADDED_ASSUMPTION or (is_saved and model.modules.root.contains(span))):
            with suppress(Refusal):
                yield from (part for part in assumption.body.conjuncts if part.span not in listed)


def _modules_of_steps(model: Model) -> set[Module]:
    """Return the module with the next-state action and those that it extends, unless that is the root."""
    modules = model.modules
    span = model.behaviour().next.expr.span
    homes = (module for module in modules.bases(modules.root) - {modules.root} if span and module.contains(span))
    return {base for home in homes for base in modules.bases(home)}


def _shares_line(first: Span, second: Span) -> bool:
    return first.source.name == second.source.name and first.line <= second.end_line and second.line <= first.end_line


def _has_phrase(sentence: str, phrase: str) -> bool:
    return f" {phrase} " in f"{sentence} "


def _assumed_clauses(spec: ir.Spec) -> Iterator[ir.Expr]:
    return (
        x
        for declared in spec.properties
        if declared.kind == "assume" and declared.origin is None
        for x in declared.clauses
    )


def _is_distinctness(clause: ir.Expr) -> bool:
    """Whether it says that two model values differ."""
    return isinstance(clause, ir.Binary) and clause.operator == "!=" and isinstance(clause.left, ir.Read)


def _setting_text(clause: ir.Expr, printer: ModulePrinter, runs: VerdictMapper) -> str:
    """Return the text of an assumed setting. One that has no formula is just a name."""
    return _spell_out_settings(clause.name, runs) if isinstance(clause, ir.Call) else printer.text(clause)


def _spell_out_settings(text: str, runs: VerdictMapper) -> str:
    """Return a text with `Node = 1..N` for `Node_is_Nodes`, if that setting is a short formula of other constants."""
    model, equations = runs.translation.model, dict[str, str]()
    for setting in (x for x in model.settings if not (x.parameters or x.facts.level) and x.body.op is Op.CALL):
        if is_formula_of_constants(setting) and not (named := setting.body.data).setting and named.body.span:
            formula = model.modules.one_line_text(named.body.span)
            if len(formula) <= _MAX_FORMULA_LENGTH:
                operand = f"({formula})" if named.body.op in _LOOSE_OPERATORS else formula
                equations[f"{setting.name}_is_{named.name}"] = f"{setting.name} = {operand}"
    return re.sub(r"\w+", lambda word: equations.get(word[0], word[0]), text)
