"""What the search tests: the steps of a module, and the conjuncts of all that its proof is about."""

from collections.abc import Container, Iterator
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from quorate.source import Span
from quorate.tla.direct.model.effects import EffectLowering, refuse_uses
from quorate.tla.direct.model.graph import Code, Node
from quorate.tla.direct.model.lowering import Env, Lowering
from quorate.tla.direct.model.system import Claim, ClaimLevel, System
from quorate.tla.errors import Refusal
from quorate.tla.loading import LoadedModule, read_configuration
from quorate.tla.request import ForProof
from quorate.tla.resolve.closures import Closure, is_liveness
from quorate.tla.resolve.expressions import Definition, Expr, Level, Op
from quorate.tla.resolve.model import Model, conjuncts


class Conjunct(NamedTuple):
    """A part of a claim, with a name such as `Safe.2`.

    The prover numbers them alike, but skips those that follow from the types of its translation.
    `written` is the place of the innermost conjunct that leads to it, if the claim has several.
    """

    name: str
    claim: Claim
    formula: Node
    written: Span | None = None


class _Part(NamedTuple):
    formula: Node
    written: Span | None


class SearchedModel:
    """The `system` of a module that is loaded for a proof, with the limits that keep its configured instance small.

    The `conjuncts` of lemmas come first, because a property often follows from them. The proof `has_other_premises`
    if it can make an invariant of a temporal formula that is not tested here. Raises a Refusal.
    """

    def __init__(self, module: LoadedModule) -> None:
        limited = replace(module.request, purpose=ForProof(keeps_limits=True))
        searched = LoadedModule(limited, is_exact=True, is_reloaded=True) if module.dropped else module
        self.reference, model = searched.reference, searched.model
        left_out = {*module.request.without, *(word.text for word in model.config.possible)}
        properties = [word for word in model.config.properties if word.text not in left_out]
        left_out.update(word.text for word in properties if is_liveness(model.formula_named(word)))
        self.system = system = _build_system(searched, left_out)
        claims = sorted(system.safety_claims, key=lambda claim: claim.name not in module.lemmas)
        self.conjuncts = [conjunct for claim in claims for conjunct in _split_claim(system, claim)]
        self.has_other_premises = any(_has_other_forms(model, claim.origin) for claim in system.liveness_claims)


def find_liveness_properties(model: Model, left_out: Container[str]) -> dict[str, Span | None]:
    """Return the properties that have a conjunct of liveness, with their places."""
    formulas = {word.text: model.formula_named(word) for word in model.config.properties if word.text not in left_out}
    return {name: each.expr.span for name, each in formulas.items() if any(map(is_liveness, conjuncts(each)))}


def _has_other_forms(model: Model, name: str) -> bool:
    """Whether a property may have a conjunct such as `P => []Q`, which is an invariant that is not written `[]P`."""
    words = (word for word in model.config.properties if word.text == name)
    return any(_may_be_invariant(model.formula_named(word)) for word in words)


def _may_be_invariant(formula: Closure, *, is_always: bool = False) -> bool:
    if formula.level is not Level.TEMPORAL:
        return is_always
    whole = formula.unfold()
    match whole.op:
        case _ if is_liveness(whole):
            return False
        case Op.AND | Op.FORALL:
            return any(_may_be_invariant(each, is_always=is_always) for each in whole.parts[whole.op is Op.FORALL :])
        case Op.ALWAYS if not is_always:
            return whole.parts[0].level is Level.TEMPORAL and _may_be_invariant(whole.parts[0], is_always=True)
        case Op.IMPLIES if is_always:  # `[](P => []Q)` is about steps
            return whole.parts[0].level is not Level.STATE
    return True


def _build_system(module: LoadedModule, left_out: set[str]) -> System:
    """Return the system with the constraints of the configuration, or without them if they have effects."""
    config, written = module.model.config, read_configuration(module.request)

    def build() -> System:
        assert module.host is not None
        effects = EffectLowering(module.model, module.reference, module.host)
        system = System(module.model, left_out, effects)
        uses = [*system.ordered, *system.draws, *effects.volatile, *effects.exits]
        refuse_uses(uses, "in a proof", "remove it")
        return system

    config.constraints, config.action_constraints = written.constraints, written.action_constraints
    try:
        with suppress(Refusal):
            return build()
    finally:
        config.constraints, config.action_constraints = [], []
    return build()


def _split_claim(system: System, claim: Claim) -> list[Conjunct]:
    words = [word for word in system.model.config.invariants if word.text == claim.name]
    parts = [*_split(system.lowering, system.model.formula_named(words[0]).expr, {})] if words else []
    if len(parts) < 2:
        return [Conjunct(claim.name, claim, claim.formula)]
    assert claim.level is ClaimLevel.IN_STATES
    return [Conjunct(f"{claim.name}.{number}", claim, *part) for number, part in enumerate(parts, 1)]


def _split(lowering: Lowering, whole: Expr, outer: Env) -> Iterator[_Part]:
    """Yield the conjuncts behind definitions, `\\A` and `=>`, as the translation for a proof does."""
    g, e, env = lowering.graph, whole, outer
    while e.op is Op.CALL and isinstance(e.data, Definition) and not e.facts.recursions and _is_about_states(e):
        operator = lowering.resolve_operator(e, env)
        e, env = e.data.body, lowering.body_env(operator, [lowering.lower_argument(each, env) for each in e.args])
    parts = list[_Part]()
    if e.op is Op.AND:
        inner = ((part, each.span) for each in e.args for part in _split(lowering, each, env))
        parts = [part._replace(written=part.written or span) for part, span in inner]
    elif e.op is Op.IMPLIES:
        otherwise = g.negation(lowering.lower(e.args[0], env))
        conclusions = _split(lowering, e.args[1], env)
        parts = [part._replace(formula=g.node(Code.OR, otherwise, part.formula)) for part in conclusions]
    elif e.op is Op.FORALL:
        (binder,), (name,) = e.binds, lowering.fresh_names_for(e, env, 1, 0)
        among, bodies = (
            lowering.lower_domain(binder, e.args[0], env),
            _split(lowering, e.args[1], {**env, binder: name}),
        )
        parts = [part._replace(formula=g.node(Code.FORALL, name, among, part.formula)) for part in bodies]
    yield from parts if len(parts) > 1 else [_Part(lowering.lower(whole, outer), None)]


def _is_about_states(call: Expr) -> bool:
    """Whether a call is a plain one that is not constant."""
    definition = call.data
    is_plain = definition.span is not None and not (definition.is_entry or definition.at or definition.is_variable)
    return is_plain and bool(call.facts.level or call.facts.free)
