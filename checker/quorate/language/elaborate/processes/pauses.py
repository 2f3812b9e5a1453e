"""The pauses of a process and their names, from the syntax alone."""

from collections import Counter
from collections.abc import Callable, Iterator
from itertools import islice
from typing import Literal

from quorate.language.elaborate.context import Procedure, Role, Symbols
from quorate.language.elaborate.processes.heads import Pause, PauseKey, unused_name, without_qualifier
from quorate.language.syntax import tree as s

MAX_PAUSES = 200  # in one process, with those of each use of a procedure

type PauseTree = s.RemoteCallStatement | s.WaitStatement


def used_procedure(symbols: Symbols, tree: s.Tree, role: Role | None) -> Procedure | None:
    """The procedure of a statement `p(…)` or `let x = p(…)`."""
    match tree:
        case s.CallStatement(_, name) | s.LetStatement(value=s.Apply(_, name)):
            found = (role.members.get(name.text) if role else None) or symbols.names.get(name.text)
            return found if isinstance(found, Procedure) else None
        case _:
            return None


def find_in_procedure(
    symbols: Symbols, procedure: Procedure, is_wanted: Callable[[s.Tree], bool], seen: set[str] | None = None
) -> s.Tree | None:
    """A wanted part of a procedure, or of one that it uses without `call`. `seen` gets the names of those it reads."""
    todo, seen = [procedure], set() if seen is None else seen
    seen.add(procedure.qualified)
    for each in todo:  # the list grows
        for tree in reversed([*s.walk(each.item.body)]):
            if is_wanted(tree):
                return tree
            if (used := used_procedure(symbols, tree, each.role)) is not None and used.qualified not in seen:
                seen.add(used.qualified)
                todo.append(used)
    return None


def _is_pause(tree: s.Tree) -> bool:
    return isinstance(tree, s.RemoteCallStatement | s.WaitStatement)


def first_pause(symbols: Symbols, procedure: Procedure) -> s.Tree | None:
    if procedure.qualified not in symbols.first_pauses:
        seen = set[str]()
        found = find_in_procedure(symbols, procedure, _is_pause, seen)
        symbols.first_pauses.update(dict.fromkeys(seen) if found is None else {procedure.qualified: found})
    return symbols.first_pauses[procedure.qualified]


def name_pauses(symbols: Symbols, role: Role, item: s.ActionItem) -> dict[PauseKey, Pause]:
    """The pauses in the order of the text. A label that several of them have gets a number in each name."""
    found = dict(islice(_pauses_in(symbols, role, item.body), MAX_PAUSES + 1))
    if len(found) > MAX_PAUSES:
        message = f"`{item.name.text}` has more than {MAX_PAUSES} pauses, with those of each use of a procedure"
        symbols.report.error("Q0417", message, item.name.span, "use a loop, or split the process")
    labels = Counter(tree.label.text for tree in found.values() if tree.label is not None)
    taken, pauses, position, seen = {"idle", *labels}, {}, 1, Counter[str]()
    for key, tree in found.items():
        label = None if tree.label is None else tree.label.text
        if tree.label is not None and label == "idle":
            message = "`idle` is the position of a thread that does not run"
            symbols.report.add("Q0204", message, tree.label.span, "choose another label")
        if label is None:
            base = "wait" if isinstance(tree, s.WaitStatement) else without_qualifier(tree.called.name.text)
            name = unused_name(base, taken)
        else:
            seen[label] += 1
            name = label if labels[label] == 1 else unused_name(f"{label}_{seen[label]}", taken)
        word = tree.label or (tree.called.name if isinstance(tree, s.RemoteCallStatement) else tree)
        kind: Literal["call", "wait"] = "wait" if isinstance(tree, s.WaitStatement) else "call"
        pauses[key] = Pause(name, label, kind, position, tree.span, word.span)
        position += len(pauses[key].positions)
    return pauses


def _pauses_in(symbols: Symbols, role: Role, body: object) -> Iterator[tuple[PauseKey, PauseTree]]:
    todo: list[tuple[object, PauseKey]] = [(body, ())]
    while todo:
        part, uses = todo.pop()
        if isinstance(part, tuple):
            todo += ((each, uses) for each in reversed(part))
        elif isinstance(part, s.RemoteCallStatement | s.WaitStatement):
            yield (*uses, part.span), part
        elif isinstance(part, s.Tree) and (used := used_procedure(symbols, part, role)) is not None:
            if part.span in uses:
                message = f"the procedure `{used.item.name.text}` calls itself"
                symbols.report.error("Q0406", message, part.span, "procedures cannot be recursive: write a loop")
            if used.role is not None and first_pause(symbols, used) is not None:
                todo.append((used.item.body, (*uses, part.span)))
        elif isinstance(part, s.Tree):
            todo.append((tuple(vars(part).values()), uses))
