"""Elaboration of refinements into ordinary properties, so that no engine has to know about them.

A refinement `R` becomes the step property `R`, the invariant `R.initially`, and a property `R.P` for each invariant,
lemma and liveness property `P` of the abstract spec. They read the *image* of each abstract variable, a definition.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.liveness import monitored_steps
from quorate.language.analyses.ranges import in_range_conditions
from quorate.language.elaborate import assertions
from quorate.language.elaborate.context import ElaborationFailed, Scope, Symbols
from quorate.language.elaborate.liveness import LivenessProperties
from quorate.language.elaborate.properties import Properties
from quorate.language.ir import build
from quorate.language.passes.history import HistoryErrors, without_assertions, without_history
from quorate.language.refinement.mapping import RefinementMapping, target_name
from quorate.language.refinement.names import initial_property_name, name_in_refinement
from quorate.language.refinement.steps import abstract_steps, primed_name, step_formula
from quorate.language.syntax import tree as s
from quorate.language.traverse import walk_parts, with_fresh_uids
from quorate.source import Span


@dataclass
class Refinements:
    """The refinements of one file. `abstracts` has the abstract spec of each, by its name, unless it has errors."""

    items: tuple[s.Declaration, ...]
    abstracts: Mapping[str, ir.Spec]
    symbols: Symbols
    found: list[_Refinement] = field(default_factory=list)

    def enter_generated_properties(self, properties: Properties, liveness: LivenessProperties) -> None:
        """Add the generated properties, so that proofs and instances can name them. Definitions must be complete."""
        self._enter_mappings()
        for each in self.found:
            properties.declared += each.properties
            liveness.declared += each.liveness
            liveness.scopes |= {p.name: [_scope_of_binders(c.binders) for c in p.clauses] for p in each.liveness}

    def _enter_mappings(self) -> None:
        """Elaborate each refinement. After an error, uses of the names of its properties are not reported."""
        named = [item.name for item in self.items if isinstance(item, s.PropertyItem | s.LivenessItem)]
        named += [name for item in self.items for name, _ in assertions.named_assertions_in(item)]
        taken = {name: symbol.span for name, symbol in self.symbols.names.items()}
        taken |= {word.text: word.span for word in named if word is not None}
        for item in self.items:
            if not isinstance(item, s.RefinementItem):
                continue
            name, abstract, before = item.name.text, self.abstracts.get(item.name.text), len(self.found)
            if name in taken:
                self.symbols.report_duplicate(item.name, taken[name])
            elif abstract is not None and not self.symbols.report_if_reserved(item.name):
                with self.symbols.report.continue_after_failure():
                    self.found.append(_Refinement(item, abstract, self.symbols))
            taken.setdefault(name, item.name.span)
            if len(self.found) == before:
                words = (part.text for each in self.items for part in s.walk(each) if isinstance(part, s.Word))
                self.symbols.broken |= {word for word in words if word.partition(".")[0] == name}

    def complete_spec(self, spec: ir.Spec) -> ir.Spec:
        """The elaborated spec, with all that the generated properties need."""
        if not self.found:
            return spec
        spec = replace(spec, definitions=(*spec.definitions, *(d for each in self.found for d in each.definitions)))
        starts = {initial_property_name(each.name) for each in self.found}
        properties = [p for each in self.found for p in each.properties]
        generated = [_initial_condition_as_invariant(p, spec) if p.name in starts else p for p in properties]
        own = (p for p in spec.properties if all(p is not each for each in properties))
        sources = (*spec.bases, *(x for each in self.found for x in (each.abstract.source, *each.abstract.bases)))
        return replace(
            spec,
            bases=tuple({source.name: source for source in sources}.values()),
            properties=(*own, *generated),
            instances=tuple(map(self._with_initial_state_checks, spec.instances)),
            refinements=tuple(each.parts for each in self.found),
        )

    def _with_initial_state_checks(self, instance: ir.InstanceDecl) -> ir.InstanceDecl:
        """The instance that also checks the initial states of each refinement whose steps it checks."""
        if instance.only is None:
            return instance
        starts = (initial_property_name(each.name) for each in self.found if each.name in instance.only)
        return replace(instance, only=tuple(dict.fromkeys((*instance.only, *starts))))


def _scope_of_binders(binders: Sequence[ir.Binder]) -> Scope:
    scope = Scope()
    for binder in binders:
        scope = scope.bind(binder.name, build.use(binder), binder.span)
    return scope


def _initial_condition_as_invariant(start: ir.Property, spec: ir.Spec) -> ir.Property:
    """A condition on the initial states as an invariant: it applies if the variables that matter are as in one."""
    analysis = Analysis(spec)

    def premise(clause: ir.Expr) -> Iterator[ir.Expr]:
        reads = analysis.variables_read(clause)
        while more := [
            found for found in map(analysis.variables_read, spec.initially) if found & reads and found - reads
        ]:
            reads = reads.union(*more)
        for v in spec.variables:
            if v.name in reads and v.initial is not None:
                now = build.read(v)
                yield build.compare(now, "==", with_fresh_uids(v.initial))
        yield from (with_fresh_uids(formula) for formula in spec.initially if analysis.variables_read(formula) <= reads)

    def conditional(clause: ir.Expr) -> ir.Expr:
        given = [*premise(clause)] if analysis.variables_read(clause) else []
        return replace(build.any_of([*map(build.not_, given), clause]), span=clause.span)

    return replace(start, clauses=tuple(map(conditional, start.clauses)))


class _Refinement:
    """The declarations that one refinement adds. Reports errors, and then raises ElaborationFailed."""

    def __init__(self, item: s.RefinementItem, abstract: ir.Spec, symbols: Symbols) -> None:
        self.item, self.name, self.symbols = item, item.name.text, symbols
        if abstract.messages:
            message = f"`{item.abstract.text}` has messages, so it cannot be refined"
            hint = "declare its messages as a `state` variable that is a set of records"
            symbols.report.error("Q0464", message, item.abstract.span, hint, ("here", abstract.messages[0].span))
        self.abstract = abstract = _without_unmapped_ghosts(abstract, {target_name(line) for line in item.lines})
        self._check_initial_property_name()
        self.mapping = RefinementMapping(item, abstract, symbols)
        self.mapping.enter_lines()
        self.translation, self.head = self.mapping.translation, item.name.span.to(item.abstract.span)
        images = [self._image_definition(variable) for variable in abstract.variables]
        self.now: dict[str, ir.Expr] = {
            variable.name: ir.Call(image.name, (), type=image.type, span=variable.span)
            for variable, image in zip(abstract.variables, images, strict=True)
        }
        steps = tuple(self._translate_steps())
        invariants, liveness = tuple(self._abstract_invariants()), tuple(filter(self._is_mappable, abstract.liveness))
        self.properties = (
            self._step_property(steps),
            self._initial_states_property(),
            *map(self._translate_invariant, invariants),
        )
        self.liveness = tuple(replace(self._copy(p), name=self.translation.name_of_copy(p.name)) for p in liveness)
        self.definitions = (*images, *self.translation.definitions)
        inherited = (*(p.name for p in invariants), *(p.name for p in liveness))
        types = self.translation.types.items()
        sorts = tuple((theirs.name, t.show(own)) for theirs, own in types if isinstance(theirs, t.Sort | t.Order))
        now = tuple(self.now.items())
        self.parts = ir.Refinement(self.name, self.head, abstract.source, now, steps, inherited, sorts)

    def _check_initial_property_name(self) -> None:
        start = initial_property_name(self.name)
        for p in (*self._abstract_invariants(), *self.abstract.liveness):
            if name_in_refinement(self.name, p.name) == start:
                message = f"`{start}` is already the property about the initial states of the refinement"
                note = ("the file is refined here", self.item.abstract.span)
                self.symbols.report.error("Q0202", message, p.span, f"rename the property `{p.name}`", note)

    def _copy[Part](self, part: Part) -> Part:
        return self.translation.copy(part, self.now)

    def _image_definition(self, variable: ir.VariableDecl) -> ir.DefinitionDecl:
        name, value = variable.name, self.mapping.images[variable.name]
        type_ = t.erase_ranges(self.translation.copy(variable.type))
        return ir.DefinitionDecl(
            name_in_refinement(self.name, name), self.mapping.span_of_mapping(name), (), type_, value
        )

    # --- steps

    def _translate_steps(self) -> Iterator[ir.AbstractStep]:
        state = {name: build.old(image) for name, image in self.now.items()}
        state |= {primed_name(name): image for name, image in self.now.items()}
        for step in abstract_steps(self.translation.abstract, self._report_unsupported):
            yield self.translation.copy(step, state)

    def _report_unsupported(self, what: str, span: Span) -> ElaborationFailed:
        hint, note = "use a range of integers in place of the order", ("the file is refined here", self.head)
        self.symbols.report.add("Q0464", f"{what} is not supported in a step of an abstract spec", span, hint, note)
        return ElaborationFailed()

    def _step_property(self, steps: Sequence[ir.AbstractStep]) -> ir.Property:
        same = [build.compare(image, "==", build.old(image)) for image in self.now.values()]
        stutters = build.all_of(same or [build.boolean(True, self.head)])
        moves = with_fresh_uids(build.any_of([stutters, *map(step_formula, steps)]))
        fits = (clause for variable in self.abstract.variables for clause in self._in_range_clauses(variable))
        return ir.Property(self.name, self.item.name.span, "step", (replace(moves, span=self.head), *fits))

    def _in_range_clauses(self, decl: ir.VariableDecl | ir.ConstantDecl) -> Iterator[ir.Expr]:
        """The clause that what stands for a variable or constant is within its ranges, if it has any."""
        value = ir.Read(decl.name, type=t.erase_ranges(decl.type), span=decl.span)
        if conditions := in_range_conditions(value, decl.type, self.abstract):
            yield _clause_at_line(self._copy(build.all_of(conditions)), self.mapping.span_of_mapping(decl.name))

    # --- initial states

    def _initial_states_property(self) -> ir.Property:
        abstract = self.abstract
        clauses = [clause for constant in abstract.constants for clause in self._in_range_clauses(constant)]
        clauses += [self._copy(clause) for p in abstract.properties if p.kind == "assume" for clause in p.clauses]
        for v in abstract.variables:
            clauses += self._in_range_clauses(v)
            if v.initial is not None:
                same = build.compare(self.now[v.name], "==", self._copy(v.initial))
                clauses.append(_clause_at_line(same, self.mapping.span_of_mapping(v.name)))
        clauses += map(self._copy, abstract.initially)
        stated = tuple(clauses) or (build.boolean(True, self.head),)
        return ir.Property(initial_property_name(self.name), self.item.name.span, "invariant", stated)

    # --- properties of the abstract spec

    def _abstract_invariants(self) -> Iterator[ir.Property]:
        starts = {initial_property_name(each.name) for each in self.abstract.refinements}
        return (p for p in self.abstract.properties if p.kind in ("invariant", "lemma") and p.name not in starts)

    def _translate_invariant(self, p: ir.Property) -> ir.Property:
        """The inherited property. It is never a lemma: only a spec with lemmas of its own is meant to be proved."""
        return ir.Property(self.translation.name_of_copy(p.name), p.span, "invariant", self._copy(p.clauses))

    def _is_mappable(self, p: ir.Liveness) -> bool:
        """Whether the property is about states only, and their images need no ghost state."""
        formulas = [part for part in walk_parts(p) if isinstance(part, ir.Read | ir.Call)]
        reads = frozenset[str]().union(*map(self.translation.abstract.variables_read, formulas))
        names_steps = p.excluded or p.slow or monitored_steps(p)
        return not names_steps and reads.isdisjoint(self.mapping.ghost_dependent)


def _without_unmapped_ghosts(abstract: ir.Spec, mapped: set[str]) -> ir.Spec:
    """The abstract spec without its ghost state and the properties about it, unless a line maps a ghost variable.

    Its `assert`s are never visible.
    """
    ghosts = {v.name for v in abstract.variables if v.kind == "ghost"}
    if ghosts & mapped:
        return without_assertions(abstract)
    if not ghosts:
        return abstract
    reads = Analysis(abstract).variables_read
    kept = tuple(p for p in abstract.properties if all(ghosts.isdisjoint(reads(clause)) for clause in p.clauses))
    return without_history(replace(abstract, properties=kept), errors=HistoryErrors.OF_SENDS)


def _clause_at_line(condition: ir.Expr, line: Span) -> ir.Expr:
    """A condition that is reported as this line of the mapping, with the condition itself as the reason."""
    return ir.And((condition,), type=t.Bool(), span=line)
