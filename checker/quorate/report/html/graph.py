"""Drawings of state graphs, for the HTML page and as DOT.

States with equal values of the chosen variables share a node, and steps of the same action between two nodes share an
arc. `layout` places the nodes, and `graph.html` is the template of the page.
"""

from collections.abc import Iterable, Mapping, Sequence

from quorate.report.html.diagram import COLORS
from quorate.report.html.graph_layout import Point, layout
from quorate.report.html.page import render
from quorate.report.text.state_changes import brief_text
from quorate.report.text.style import printable
from quorate.report.text.trace import event_text
from quorate.support.frozen import frozen
from quorate.support.plurals import count
from quorate.verdict import StateGraph, Variable
from quorate.verdict.values import BagValue, MapValue, RecordValue, SeqValue, SetValue, ShownValue, TlaLiteral

_MAX_LABELLED_NODES = 60
"""Up to this number of nodes, DOT shows values and events as labels; in larger graphs they are tooltips."""

_PALETTE = ("#1f6fc4", "#b3541e", "#2e7d4f", "#8a3fa8", "#a8326b", "#00757d", "#6d6a1c", "#565b9c")


@frozen
class GraphNode:
    """One node: the common values of its states, and their number.

    `depth` is that of its first state. `inner` counts the steps between its states, which are not drawn. `unexplored`
    means that the steps of some of its states were not explored.
    """

    number: int
    values: tuple[str, ...]
    states: int
    depth: int
    initial: bool
    violated: tuple[str, ...]
    unexplored: bool
    inner: int


@frozen
class Arc:
    """The steps of one action, by its number, from one node to another. `violates` has the step properties violated."""

    source: int
    target: int
    action: int
    events: tuple[str, ...]
    violates: tuple[str, ...]


@frozen
class Drawing:
    """Nodes in the order of their first states, arcs in the order of their first steps, actions, and variable names.

    For the search, `variables` has those of the `names`, and `values` has the value for each of their texts.
    """

    title: str
    names: tuple[str, ...]
    merged: bool
    states: int
    steps: int
    nodes: tuple[GraphNode, ...]
    arcs: tuple[Arc, ...]
    actions: tuple[str, ...]
    variables: tuple[Variable, ...]
    values: tuple[Mapping[str, ShownValue], ...]


def draw(graph: StateGraph, by: Sequence[str] | None = None) -> Drawing:
    """The drawing of a graph. If `by` names variables, states with equal values of them share a node.

    Raises KeyError for a name that is not a variable.
    """
    chosen = _variable_indices(graph, by)
    node_of, members = _group_states(graph, chosen, merge=by is not None)
    actions = {name: i for i, name in enumerate(dict.fromkeys(edge.step.action for edge in graph.edges))}
    events: dict[tuple[int, int, int], dict[str, None]] = {}
    violates: dict[tuple[int, int, int], set[str]] = {}
    inner = [0] * len(members)
    for edge in graph.edges:
        key = (node_of[edge.source], node_of[edge.target], actions[edge.step.action])
        if key[0] == key[1] and by is not None:
            inner[key[0]] += 1
            continue
        events.setdefault(key, {})[event_text(edge.step)] = None
        violates.setdefault(key, set()).update(edge.violates)
    nodes = tuple(
        GraphNode(
            number,
            values=tuple(printable(brief_text(graph.states[states[0]][i])) for i in chosen),
            states=len(states),
            depth=graph.depths[states[0]],
            initial=states[0] < graph.initial,
            violated=tuple(sorted({printable(name) for s in states for name in graph.violated[s]})),
            unexplored=any(s in graph.unexplored for s in states),
            inner=inner[number],
        )
        for number, states in enumerate(members)
    )
    return Drawing(
        title=printable(f"{graph.spec}, instance {graph.instance}"),
        names=tuple(printable(graph.variables[i].full_name) for i in chosen),
        merged=by is not None,
        states=len(graph.states),
        steps=len(graph.edges),
        nodes=nodes,
        arcs=tuple(Arc(*key, tuple(words), tuple(sorted(violates[key]))) for key, words in events.items()),
        actions=tuple(map(printable, actions)),
        variables=tuple(graph.variables[i] for i in chosen),
        values=tuple(
            {node.values[column]: graph.states[states[0]][i] for node, states in zip(nodes, members, strict=True)}
            for column, i in enumerate(chosen)
        ),
    )


def _variable_indices(graph: StateGraph, by: Sequence[str] | None) -> list[int]:
    if by is None:
        return list(range(len(graph.variables)))
    known = {name: i for i, v in enumerate(graph.variables) for name in (v.short_name, v.full_name)}
    return sorted({known[name] for name in by})


def _group_states(graph: StateGraph, chosen: list[int], *, merge: bool) -> tuple[dict[int, int], list[list[int]]]:
    """The node number of each state, and the states of each node."""
    classes: dict[object, list[int]] = {}
    for s, state in enumerate(graph.states):
        classes.setdefault(tuple(state[i] for i in chosen) if merge else s, []).append(s)
    members = list(classes.values())
    return {s: number for number, states in enumerate(members) for s in states}, members


def size_line(drawing: Drawing) -> str:
    """The size of the drawing, in one line."""
    nodes, states = len(drawing.nodes), drawing.states
    text = f"{count(states, 'state')}, {count(drawing.steps, 'step')}"
    if drawing.merged:
        text += f"; {count(nodes, 'node')} by {', '.join(drawing.names)}"
    if any(node.unexplored for node in drawing.nodes):
        text += "; steps beyond the depth limit are not drawn"
    return text


# --- DOT --------------------------------------------------------------------------------------------


def drawing_to_dot(drawing: Drawing) -> str:
    """The drawing in DOT. Initial states have a double border, and states that violate a property are red."""
    lines = [
        f"// {drawing.title}: {size_line(drawing)}",
        *(f"// {_PALETTE[i % COLORS]}: {name}" for i, name in enumerate(drawing.actions)),
        f"digraph {_dot_string(drawing.title)} {{",
        '  node [shape=box, style="rounded,filled", fillcolor="#ffffff", fontname=Helvetica, fontsize=11];',
        "  edge [fontname=Helvetica, fontsize=9];",
    ]
    few = len(drawing.nodes) <= _MAX_LABELLED_NODES or drawing.merged
    lines += [f"  s{node.number} [{_dot_node(drawing, node, few)}];" for node in drawing.nodes]
    lines += [f"  s{arc.source} -> s{arc.target} [{_dot_arc(drawing, arc, few)}];" for arc in drawing.arcs]
    return "\n".join([*lines, "}", ""])


def _dot_node(drawing: Drawing, node: GraphNode, few: bool) -> str:
    lines = [f"{name} = {value}" for name, value in zip(drawing.names, node.values, strict=True)]
    lines += [f"violates {name}" for name in node.violated]
    lines += [f"{node.states} states"] if node.states > 1 else []
    label = lines if few else [str(node.number)]
    parts = [f"label={_dot_string(*label)}", f"tooltip={_dot_string(*lines)}"]
    parts += ["peripheries=2"] if node.initial else []
    parts += ['color="#b3261e", penwidth=2, fillcolor="#fdecea"'] if node.violated else []
    parts += ['style="rounded,filled,dashed"'] if node.unexplored else []
    return ", ".join(parts)


def _dot_arc(drawing: Drawing, arc: Arc, few: bool) -> str:
    color = _PALETTE[arc.action % COLORS]
    label = arc.events if few else (drawing.actions[arc.action],)
    parts = [f'color="{color}"', f'fontcolor="{color}"', f"label={_dot_string(*label)}"]
    parts += [f"edgetooltip={_dot_string(*arc.events)}"] if not few else []
    parts += [f"penwidth=2.5, headlabel={_dot_string(*(f'violates {name}' for name in arc.violates))}"] * bool(
        arc.violates
    )
    return ", ".join(parts)


def _dot_string(*lines: str) -> str:
    """A DOT string with left-aligned lines."""
    escaped = [line.replace("\\", "\\\\").replace('"', '\\"') for line in lines]
    return '"' + (escaped[0] if len(escaped) == 1 else "".join(f"{line}\\l" for line in escaped)) + '"'


# --- the page ---------------------------------------------------------------------------------------


def graph_page(drawing: Drawing) -> str:
    """The drawing as an HTML page that stands alone; the same for the same drawing."""
    forward = [(arc.source, arc.target) for arc in drawing.arcs]
    places = layout([node.depth for node in drawing.nodes], forward)
    data = {
        "names": drawing.names,
        "fields": [variable.role and printable(variable.short_name) for variable in drawing.variables],
        "values": [{text: _value_tree(value) for text, value in values.items()} for values in drawing.values],
        "nodes": [[node.values, node.depth, node.states, node.inner, node.violated] for node in drawing.nodes],
        "arcs": [[arc.source, arc.target, arc.action, arc.events, arc.violates] for arc in drawing.arcs],
        "actions": drawing.actions,
        "colors": COLORS,
    }
    return render(
        "graph.html",
        "graph.js",
        title=drawing.title,
        heading=size_line(drawing),
        drawing=drawing,
        places=places,
        paths=[_svg_path(places[arc.source], places[arc.target], arc.source == arc.target) for arc in drawing.arcs],
        width=max((p.x for p in places), default=0.0) + 60,
        height=max((p.y for p in places), default=0.0) + 60,
        data=data,
        colors=COLORS,
    )


def _value_tree(value: ShownValue) -> object:
    """Return a value as the search of `graph.js` reads it. A scalar is its text, and a string keeps its quotes."""
    match value:
        case SetValue(items):
            return {"kind": "set", "entries": [[None, _value_tree(item)] for item in items]}
        case SeqValue(items, first):
            return {"kind": "sequence", "entries": _entry_trees(enumerate(items, first))}
        case RecordValue(name, fields) if fields:
            return {"kind": "record", "name": printable(name), "entries": _entry_trees(fields)}
        case BagValue(items):
            return {"kind": "map", "entries": _entry_trees(items), "rest": "0"}
        case MapValue(entries, sparse):
            return {
                "kind": "map",
                "entries": _entry_trees(entries),
                **({"rest": {"kind": "default"}} if sparse else {}),
            }
        case TlaLiteral(bool(truth)):
            return brief_text(truth)
        case _:
            return printable(brief_text(value))


def _entry_trees(entries: Iterable[tuple[ShownValue, ShownValue]]) -> list[list[object]]:
    return [[_value_tree(key), _value_tree(entry)] for key, entry in entries]


def _svg_path(a: Point, b: Point, loop: bool) -> str:
    """An arc as a path: downwards straight, to its own node as a loop, else bent, so that there and back are two."""
    if loop:
        return f"M{a.x + 8},{a.y - 5} c26,-22 26,32 0,10"
    if b.y > a.y:
        return f"M{a.x},{a.y} L{b.x},{b.y}"
    if b.y == a.y:  # around the nodes between them: above to the right, and below to the left
        step = 1 if b.x > a.x else -1
        y = a.y - step * min(40, abs(b.x - a.x) / 4)
        return f"M{a.x},{a.y} C{a.x + 14 * step},{y} {b.x - 14 * step},{y} {b.x},{b.y}"
    side = 46 if b.x <= a.x else -46
    return f"M{a.x},{a.y} Q{round((a.x + b.x) / 2 + side, 1)},{round((a.y + b.y) / 2, 1)} {b.x},{b.y}"
