"""The files that TLC writes for `-dump`, `-dump dot` and `-dumpTrace json`."""

import json
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from operator import add
from pathlib import PurePath
from typing import Any

from quorate.support.identity_cache import cache_by_identity
from quorate.verdict import MapValue, Place, SeqValue, SetValue, ShownValue, StateGraph, Step, Trace, Variable
from quorate.verdict.values import TlaLiteral, show, show_with

_COLORS = 12  # of the scheme `paired12` of Graphviz
_quoted = json.JSONEncoder(ensure_ascii=False).encode


def dump_entries(names: Sequence[str], states: Iterable[Iterable[ShownValue]]) -> Iterator[str]:
    format_state = state_formatter(names)
    for number, state in enumerate(states, 1):
        yield f"State {number}:\n{format_state(state)}\n\n"


def dot_lines(graph: StateGraph, *, has_labels: bool, has_colors: bool) -> Iterator[str]:
    """Initial states are filled. The labels and colours of edges are those of their actions."""
    yield "strict digraph DiskGraph {\n"
    yield 'node [shape=box,style=rounded]\nedge [colorscheme="paired12"]\n'
    format_state = state_formatter([variable.name for variable in graph.variables])
    for number, values in enumerate(graph.states):
        label = _quoted(format_state(values))
        yield f"{number} [label={label}{',style = filled' if number < graph.initial else ''}]\n"
    colors: dict[str, int] = {}
    texts: dict[int, str] = {}  # by the identity of a step, since edges share them
    for edge in graph.edges:
        if id(step := edge.step) not in texts:
            label = _quoted(action_label(step) if has_labels else "")
            color = colors.setdefault(step.action, len(colors) % _COLORS + 1) if has_colors else "black"
            texts[id(step)] = f'label={label},color="{color}",fontcolor="{color}"'
        yield f"{edge.source} -> {edge.target} [{texts[id(step)]}];\n"
    yield "}\n"


def trace_json(trace: Trace) -> str:
    """States are numbered from 1. The last action of a loop leads to an earlier number.

    A run that stutters forever ends with a step from its last state to itself. As in TLC, it repeats the last action.
    """
    trace = close_loop_early(trace)
    states: list[Any] = [
        [number, {name: _to_plain_json(value) for name, value in _state_by_name(trace.variables, values).items()}]
        for number, values in enumerate(trace.states, 1)
    ]
    visited = states
    if trace.loop and trace.loop_from is not None:
        states = states[:-1]
        visited = [*states, states[trace.loop_from]]
    actions = [[visited[n], _action_json(step), visited[n + 1]] for n, step in enumerate(trace.steps)]
    if trace.loop_from == len(trace.steps):
        actions.append([states[-1], actions[-1][1] if actions else {"name": "Stuttering"}, states[-1]])
    names = [variable.name for variable in trace.variables]
    return json.dumps({"counterexample": {"action": actions, "state": states}, "vars": names}) + "\n"


def _state_by_name(variables: Sequence[Variable], values: Sequence[ShownValue]) -> dict[str, ShownValue]:
    return {variable.name: value for variable, value in zip(variables, values, strict=True)}


def state_formatter(names: Sequence[str]) -> Callable[[Iterable[ShownValue]], str]:
    """Return a function from the values of these variables to a formula. It prints each shared value only once."""
    bullet = "/\\ " if len(names) > 1 else ""
    prefixes, show_once = [f"{bullet}{name} = " for name in names], cache_by_identity(show_with)
    return lambda values: "\n".join(map(add, prefixes, map(show_once, values)))


def action_label(step: Step) -> str:
    arguments = ",".join(show(value) for _, value in step.arguments[: step.body.parameters if step.body else None])
    return f"{step.action}({arguments})" if arguments else step.action


def action_extent(step: Step, place: Place) -> tuple[int, int, int, int]:
    """Without a `body`, it is the rest of the line."""
    return step.body.extent if step.body else (place.line, place.column, place.line, len(place.text.rstrip()))


def close_loop_early(trace: Trace) -> Trace:
    """Return the same infinite run, with its loop moved back for as long as it ends like the steps before it."""
    while (start := trace.loop_from) and trace.loop and trace.states[start - 1] == trace.states[-2]:
        trace = replace(trace, states=trace.states[:-1], steps=trace.steps[:-1], loop_from=start - 1)
    return trace


def _action_json(step: Step) -> dict[str, Any]:
    action: dict[str, Any] = {"name": step.action}
    if place := step.place:
        ends = dict(zip(("beginLine", "beginColumn", "endLine", "endColumn"), action_extent(step, place), strict=True))
        action["location"] = {**ends, "module": PurePath(place.file).stem}
    if step.arguments:
        action["parameters"] = [name for name, _ in step.arguments]
        action["context"] = {name: _to_plain_json(value) for name, value in step.arguments}
    return action


def _to_plain_json(value: ShownValue) -> Any:
    """Convert a value as the module `Json` does: sets and sequences to arrays, and other functions to objects."""
    match value:
        case TlaLiteral(literal):
            return literal
        case SetValue(items) | SeqValue(items):
            return [*map(_to_plain_json, items)]
        case MapValue(entries):
            return {_json_key(key): _to_plain_json(entry) for key, entry in entries}
        case int():
            return value
        case _:
            return show(value)


def _json_key(key: ShownValue) -> str:
    return key.value if isinstance(key, TlaLiteral) and isinstance(key.value, str) else show(key)
