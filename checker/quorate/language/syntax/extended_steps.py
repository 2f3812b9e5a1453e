"""Steps and procedures with the lines that an `extend` adds to them."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from itertools import takewhile
from typing import TypeAlias

from quorate.language.syntax import tree as s
from quorate.source import Diagnostic

Step: TypeAlias = s.ActionItem | s.HandlerItem
Body: TypeAlias = tuple[s.StatementTree, ...]


def extended(base: Step, item: s.ExtendItem) -> Step:
    """The step with the lines of the extension. It keeps its head and its fairness.

    The guards at its beginning stay there, because the added lines may be undefined without them. Only an `inherited`
    within an `if` takes them along.
    """
    lines = item.body if _contains(item.body, s.InheritedStatement) else _with_inherited(item)
    always = any(isinstance(line, s.InheritedStatement) for line in lines)
    kept = (s.FairStatement, s.RequireStatement) if always else (s.FairStatement,)
    first = tuple(takewhile(lambda line: isinstance(line, kept), base.body))
    added = s.ExtensionStatement(item.span, item.kind, item.name, item.names, lines, base.body[len(first) :])
    return replace(base, body=(*first, added))


def _with_inherited(item: s.ExtendItem) -> Body:
    """The lines of an extension, with `inherited` after the last one that has a guard or a choice."""
    guards = (i for i, line in enumerate(item.body, 1) if _contains(line, s.RequireStatement, s.PickStatement))
    place = max(guards, default=0)
    return (*item.body[:place], s.InheritedStatement(item.name.span), *item.body[place:])


def _contains(tree: object, *kinds: type[s.Tree]) -> bool:
    return any(isinstance(part, kinds) for part in s.walk(tree))


def misfits(base: Step, item: s.ExtendItem) -> Iterator[Diagnostic]:
    """The errors in an extension that show when it is compared with the head of the step."""
    name = item.name.text
    note = (("it is declared here", (base.name if isinstance(base, s.ActionItem) else base.message).span),)
    if isinstance(base, s.ActionItem):
        own = [word.text for binding in base.parameters for word in binding.names]
        if base.kind != item.kind:
            message = f"`{name}` is declared with `{base.kind}`, not with `{item.kind}`"
            yield Diagnostic("Q0219", message, item.name.span, f"write `extend {base.kind} {name}`", note)
    else:
        own = [base.parameter.text if base.parameter is not None else "m"]
    if item.names and len(item.names) != len(own):
        message = f"`{name}` has {len(own)} parameter{'s' * (len(own) != 1)}, got {len(item.names)}"
        hint = f"name all of them, `({', '.join(own)})`, or delete the parentheses" if own else "delete the parentheses"
        yield Diagnostic("Q0219", message, item.names[0].span.to(item.names[-1].span), hint, note)
