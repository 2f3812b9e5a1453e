"""`after any`: ghost updates of every step, also of generated ones.

They become the last ghost updates of each action. The network of a proof has an action for each one of the declared
network, even if it changes nothing there, so both have the same updates. The steps that only fair runs have are not
steps of the spec, and get none.
"""

from dataclasses import replace

from quorate.language import ir
from quorate.language.elaborate.context import Symbols
from quorate.language.syntax import tree as s
from quorate.language.syntax.visible_names import ACTION_ANY
from quorate.language.traverse import body_with_fresh_uids


def is_after_any(symbols: Symbols, item: s.AfterItem) -> bool:
    """Whether the block is for every step. It is not if its file or a base has an action named `any`."""
    return [word.text for word in item.target] == ["any"] and not symbols.sees(item.span, ACTION_ANY)


def append_ghost_updates(action: ir.ActionDecl, updates: tuple[ir.Statement, ...]) -> ir.ActionDecl:
    """The action with these ghost updates after its own."""
    return (
        replace(action, ghost_updates=(*action.ghost_updates, *body_with_fresh_uids(updates, {})))
        if updates
        else action
    )
