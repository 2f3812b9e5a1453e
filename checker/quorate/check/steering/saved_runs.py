"""Saved runs: how they are read, and how the interpreter repeats them.

Steps are matched by name, and saved states only select between steps of the same name. So a run can be repeated in a
changed spec or a larger instance, and no state from a file is trusted.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import chain

from quorate.interpret.instance import selected_instances
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.replay import TraceWriter
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language.elaborate.instances import LIMITS
from quorate.language.passes.links import is_fair_set
from quorate.language.passes.round_ends import FAULTS_END
from quorate.language.passes.slow_steps import SLOWING
from quorate.report.formats.itf import value_to_itf
from quorate.report.formats.saved import read_json, saved_results, unsuitable_file_error
from quorate.report.formats.step_names import stored_event
from quorate.report.stored_names import lost_message_type
from quorate.source import Diagnostic, SpecError, did_you_mean
from quorate.support.frozen import frozen
from quorate.verdict import MapValue, ShownValue, Trace, Verdict


@frozen
class SavedRun:
    """The names of the steps of a run, and its states with values as in ITF. The first state also has the constants.

    `about` is the property that the run shows, in the `instance` with these `sizes`. They are empty if unknown.
    """

    steps: tuple[str, ...]
    states: tuple[Mapping[str, object], ...]
    about: str = ""
    instance: str = ""
    sizes: tuple[tuple[str, str], ...] = ()

    def without_fair_steps(self, spec: ir.Spec) -> SavedRun:
        """Return the run without the steps that only the fair runs of the spec have.

        A loss can be left out, since a lost message is never received.
        """
        kinds = [decl.name for decl in spec.messages if is_fair_set(spec.network_of(decl.name))]
        added = FAULTS_END, SLOWING
        kept = [n for n, name in enumerate(self.steps) if name not in added and lost_message_type(name) not in kinds]
        states = (self.states[0], *(self.states[n + 1] for n in kept))
        return replace(self, steps=tuple(self.steps[n] for n in kept), states=states)

    def instance_in(self, spec: ir.Spec, name: str | None, overrides: Mapping[str, str]) -> ir.InstanceDecl:
        """Return the instance of this name, or else that of the run, or else the first.

        It has the sizes of the run, except for the `overrides`. Raises SpecError.
        """
        settable = {decl.name for decl in (*spec.sorts, *spec.orders, *spec.constants)} | set(LIMITS)
        sizes = {size_name: size for size_name, size in self.sizes if size_name in settable and size.isdecimal()}
        if name is None and self.instance in [decl.name for decl in spec.instances]:
            name = self.instance
        return selected_instances(spec, [] if name is None else [name], {**sizes, **overrides})[0]

    def misfit_error(self, instance: str, spec: str, sizes: Mapping[str, str], why: str) -> SpecError:
        """Return the error (Q0742) for an instance with these sizes that does not have the run."""
        other = ", ".join(f"{name} = {size}" for name, size in self.sizes if sizes.get(name, size) != size)
        hint = (
            f"the run was saved with {other}" if other else "`quorate explore SPEC --from FILE` shows how far it fits"
        )
        message = f"the saved run does not fit the instance `{instance}` of `{spec}`: {why}"
        return SpecError([Diagnostic("Q0742", message, hint=hint)])


# --- reading ----------------------------------------------------------------------------------------


def read_run(file: str, about: str | None = None, instances: Collection[str] = ()) -> SavedRun:
    """Read a file with verdicts, a trace, or a trace in ITF, and return the run that `choose_run` selects.

    Raises SpecError.
    """
    match data := read_json(file):
        case {"vars": _, "states": list(states), **rest}:
            runs: Iterable[SavedRun] = [_run_from_itf(file, rest.get("#meta"), states)]
        case _:
            runs = runs_in(saved_results(file, data))
    return choose_run(runs, f"`{file}`", about, instances)


def runs_in(saved: Sequence[Verdict] | Trace) -> Iterator[SavedRun]:
    """Yield the run of a trace, or the runs of verdicts: first the counterexamples, and then the witnesses."""
    if isinstance(saved, Trace):
        yield run_from_trace(saved)
        return
    results = [(p, verdict) for verdict in saved for p in verdict.properties]
    for p, verdict in sorted(results, key=lambda pair: pair[0] not in pair[1].violations):
        if p.trace is not None:
            yield replace(run_from_trace(p.trace), about=p.name, instance=verdict.instance, sizes=verdict.sizes_of(p))


def run_from_trace(trace: Trace) -> SavedRun:
    names = [variable.full_name for variable in trace.variables]
    states = [dict(zip(names, map(value_to_itf, state), strict=True)) for state in trace.states]
    states[0] |= {name: value_to_itf(value) for name, value in trace.constants}
    return SavedRun(tuple(map(stored_event, trace.steps)), tuple(states))


def choose_run(runs: Iterable[SavedRun], place: str, about: str | None, instances: Collection[str]) -> SavedRun:
    """Return the first run that is `about` a property (any, for None), preferring runs of these instances.

    Raises SpecError (Q0717), whose message calls the origin of the runs `place`.
    """
    ordered = sorted(runs, key=lambda run: run.instance not in instances)
    for run in ordered:
        if about in (None, run.about):
            return run
    if not ordered or about is None:
        hint = "save one with `quorate check --json=FILE`, or with `save FILE` in `quorate explore`"
        raise SpecError([Diagnostic("Q0717", f"{place} does not contain a counterexample or a witness", hint=hint)])
    names = list(dict.fromkeys(run.about for run in ordered if run.about))
    available_text = (
        f"it has runs for {', '.join(f'`{name}`' for name in names)}" if names else "its only run has no name"
    )
    raise SpecError(
        [Diagnostic("Q0717", f"{place} has no run for `{about}`", hint=did_you_mean(about, names) or available_text)]
    )


def _run_from_itf(file: str, meta: object, states: Sequence[object]) -> SavedRun:
    values = tuple(state for state in states if isinstance(state, dict))
    steps = []
    for state in values[1:]:
        match state:
            case {"#meta": {"event": str(name)}}:
                steps.append(name)
    if len(states) != len(steps) + 1 or len(states) != len(values):
        raise unsuitable_file_error(f"`{file}` is not a trace that `--itf` has written: it does not name each step")
    match meta:
        case {"property": str(about), "instance": str(instance), "sizes": dict(sizes)}:
            return SavedRun(tuple(steps), values, about, instance, tuple((k, str(v)) for k, v in sizes.items()))
        case _:
            return SavedRun(tuple(steps), values)


# --- repeating --------------------------------------------------------------------------------------


@frozen
class ReplayedRun(Run):
    """The steps of a saved run, as far as they are enabled. `differences` has, for each state, the variables and
    constants whose values are not the saved ones. `is_cut_off`: a constraint cuts the last state off."""

    differences: tuple[tuple[str, ...], ...] = ()
    is_cut_off: bool = False


def replay_run(interpreter: Interpreter, run: SavedRun) -> ReplayedRun:
    """Repeat the steps of a run as far as possible. The instance must have an initial state."""
    start, start_differences = _closest_state(interpreter, interpreter.initial(), run.states[0])
    if start_differences and not run.steps and interpreter.cut_interpreter is not None:
        left_out, others = _closest_state(
            interpreter, chain([start], interpreter.cut_interpreter.initial()), run.states[0]
        )
        return ReplayedRun(left_out, (), (others,), is_cut_off=left_out != start)
    state, taken, differences, is_cut_off = start, list[EnabledStep](), [start_differences], False
    writer = TraceWriter(interpreter, start)
    for name, saved in zip(run.steps, run.states[1:], strict=True):
        cut = list(interpreter.constraint_cut_steps(state)) if len(taken) + 1 == len(run.steps) else []
        enabled = (step for step in chain(interpreter.steps(state), cut) if isinstance(step, EnabledStep))
        named = [step for step in enabled if stored_event(writer.show_step(state, step)) == name]
        if not named:
            break
        state, different = _closest_state(interpreter, (step.state for step in named), saved)
        taken.append(next(step for step in named if step.state == state))
        differences.append(different)
        is_cut_off = taken[-1] in cut
    return ReplayedRun(start, tuple(taken), tuple(differences), is_cut_off)


def _closest_state(
    interpreter: Interpreter, states: Iterable[State], saved: Mapping[str, object]
) -> tuple[State, tuple[str, ...]]:
    """Return the first state with the fewest differences from a saved one, and the names that differ."""
    best = None
    for state in states:
        writer, constants = (
            TraceWriter(interpreter, state),
            interpreter.instance.open_constants(interpreter.valuation_index(state)),
        )
        shown = dict(zip((variable.full_name for variable in writer.variables), writer.show_state(state), strict=True))
        shown |= {name: writer.show_constant(name, value) for name, value in constants}
        different = tuple(
            name for name, value in shown.items() if name in saved and not _matches_saved(value, saved[name])
        )
        if best is None or len(different) < len(best[1]):
            best = state, different
        if not different:
            break
    assert best is not None
    return best


def _matches_saved(value: ShownValue, saved: object) -> bool:
    """Return whether a value is the saved one. A map can have other keys, if the instance has another size."""
    match value, saved:
        case MapValue(entries, sparse=False), {"#map": list(pairs)}:
            by_key = {repr(pair[0]): pair[1] for pair in pairs if isinstance(pair, list) and len(pair) == 2}
            return all(
                _matches_saved(item, by_key[key]) for at, item in entries if (key := repr(value_to_itf(at))) in by_key
            )
        case _:
            return bool(value_to_itf(value) == saved)
