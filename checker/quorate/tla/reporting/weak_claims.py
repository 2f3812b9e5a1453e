"""The results that say less than their author probably thinks, because they depend only on the initial states."""

from dataclasses import replace

from quorate.source import Span
from quorate.tla.effects.printing import on_print
from quorate.tla.errors import Refusal
from quorate.tla.loading import LoadedModule, allow_deep_calls
from quorate.tla.reference import Evaluator
from quorate.tla.reporting.soundness import NO_BEHAVIOUR
from quorate.tla.resolve.initial_claims import INITIAL_KIND, find_state_properties
from quorate.verdict import PropertyResult, Status, Verdict
from quorate.verdict.check import UNSUPPORTED

_WORK = 2_000_000  # a few seconds, which only many initial states with a false premise need
_ONLY_INITIALLY = "only for the initial states"
_ADVICE = "to test it in all states, write `P ~> Q` or `[](P => …)`"


def with_weak_claims(verdict: Verdict, module: LoadedModule) -> Verdict:
    """Return the verdict with a message for each state formula under `PROPERTY`, and for each vacuous `P => <>Q`."""
    names = {word.text for word in module.model.config.properties}
    if not names:
        return verdict
    with allow_deep_calls(module.request.path):
        of_states = find_state_properties(module.model, module.request.without)

        def qualify(result: PropertyResult) -> PropertyResult:
            origin = result.name if result.name in names else result.name.rpartition("_")[0]
            is_unproved = module.request.for_proof and result.kind == "liveness" and result.status is Status.UNKNOWN
            if origin not in names or not (result.status is Status.HOLDS or result.code == UNSUPPORTED or is_unproved):
                return result
            if result.kind == INITIAL_KIND:
                return _add_message(result, _ONLY_INITIALLY) if origin in of_states else result
            is_temporal = result.kind == "liveness" or module.request.for_proof  # a proof has `P => []Q` as safety
            return _with_vacuity(result, origin, module) if is_temporal and result.message != NO_BEHAVIOUR else result

        return replace(verdict, properties=tuple(map(qualify, verdict.properties)))


def _add_message(result: PropertyResult, message: str) -> PropertyResult:
    if message in result.message:
        return result
    return replace(result, message="; ".join(filter(None, (result.message, message))))


def _with_vacuity(result: PropertyResult, origin: str, module: LoadedModule) -> PropertyResult:
    premises, is_all = _find_unmet_premises(origin, module)
    if not premises or not (is_all or result.name == origin):  # the conjunct can be in another part
        return result
    places = " and ".join(dict.fromkeys(span.place for span in premises))
    scope = " of the configuration" * module.request.for_proof
    message = f"vacuous: the premise at {places} is false in each initial state{scope}; {_ADVICE}"
    if not (is_all and result.name == origin):
        return _add_message(result, f"partly {message}")
    if result.vacuous:  # its message only says that the premise is never true
        result = replace(result, message="only within the constraints" * result.only_within_bounds)
    return replace(_add_message(result, message), vacuous=result.status is Status.HOLDS)


def _find_unmet_premises(name: str, module: LoadedModule) -> tuple[list[Span], bool]:
    """Return the premises of a property that no initial state meets, and whether each temporal conjunct has one.

    It uses a new evaluator, so the check's counted work, ambiguous `CHOOSE`s and printed output stay the same.
    """
    model = module.model
    reference = Evaluator(model.modules, model.config, model.order, is_exact=True)
    printer = on_print.set(None)
    try:
        with reference.work_limit(_WORK):
            return reference.find_unmet_premises(name)
    except Refusal:
        return [], False
    finally:
        on_print.reset(printer)
