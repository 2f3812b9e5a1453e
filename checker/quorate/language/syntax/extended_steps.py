"""Steps and procedures with the lines that an `extend` adds to them."""

from collections.abc import Iterator
from dataclasses import replace
from itertools import takewhile

from quorate.language.syntax import tree as s
from quorate.source import Diagnostic

Step = s.ActionItem | s.HandlerItem
type Body = tuple[s.StatementTree, ...]


def extend_step(base: Step, item: s.ExtendItem) -> Step:
    """The step with the lines of the extension. It keeps its head and its fairness.

    The guards at its beginning stay there, because the added lines may be undefined without them. Only an `inherited`
    within an `if` takes them along.
    """
    lines = item.body if _contains(item.body, s.InheritedStatement) else _insert_inherited_line(item)
    always = any(isinstance(line, s.InheritedStatement) for line in lines)
    first, rest = _split_leading_guards(base.body) if always else _split_leading_lines(base.body, s.FairStatement)
    added = s.ExtensionStatement(item.span, item.kind, item.name, item.names, lines, rest)
    return replace(base, body=(*first, added))


def _split_leading_guards(body: Body) -> tuple[Body, Body]:
    """The fairness and the guards with which a step begins, and its other lines.

    The lines of an earlier extension are split in two, so that both parts keep its names for the parameters.
    """
    first, rest = _split_leading_lines(body, s.FairStatement, s.RequireStatement)
    if not rest or not isinstance(earlier := rest[0], s.ExtensionStatement):
        return first, rest
    lines = tuple(line for line in earlier.body if earlier.inherited or not isinstance(line, s.InheritedStatement))
    guards, others = _split_leading_lines(lines, s.RequireStatement)
    if not others:
        more, rest = _split_leading_guards(rest[1:])
        return (*first, earlier, *more), rest
    if not guards:
        return first, rest
    return (*first, replace(earlier, body=guards, inherited=())), (replace(earlier, body=others), *rest[1:])


def _split_leading_lines(body: Body, *kinds: type[s.Tree]) -> tuple[Body, Body]:
    """The lines of these kinds with which a body begins, and the others."""
    first = tuple(takewhile(lambda line: isinstance(line, kinds), body))
    return first, body[len(first) :]


def _insert_inherited_line(item: s.ExtendItem) -> Body:
    """The lines of an extension, with `inherited` after the last one that has a guard or a choice."""
    guards = (i for i, line in enumerate(item.body, 1) if _contains(line, s.RequireStatement, s.PickStatement))
    place = max(guards, default=0)
    return (*item.body[:place], s.InheritedStatement(item.name.span), *item.body[place:])


def _contains(tree: object, *kinds: type[s.Tree]) -> bool:
    return any(isinstance(part, kinds) for part in s.walk(tree))


def extension_mismatch_errors(base: Step, item: s.ExtendItem) -> Iterator[Diagnostic]:
    """The errors in an extension that show when it is compared with the head of the step."""
    name = item.name.text
    note = (("it is declared here", (base.name if isinstance(base, s.ActionItem) else base.message).span),)
    if isinstance(base, s.ActionItem):
        own = [word.text for binding in base.parameters for word in binding.names]
        if base.kind == "process":
            message = f"`{name}` is a process, which cannot be extended"
            yield Diagnostic("Q0219", message, item.name.span, f"write it again after `replace process {name}`", note)
        elif base.kind != item.kind:
            message = f"`{name}` is declared with `{base.kind}`, not with `{item.kind}`"
            yield Diagnostic("Q0219", message, item.name.span, f"write `extend {base.kind} {name}`", note)
    else:
        own = [base.parameter.text if base.parameter is not None else "m"]
    if item.names and len(item.names) != len(own):
        message = f"`{name}` has {len(own)} parameter{'s' * (len(own) != 1)}, got {len(item.names)}"
        hint = f"name all of them, `({', '.join(own)})`, or delete the parentheses" if own else "delete the parentheses"
        yield Diagnostic("Q0219", message, item.names[0].span.to(item.names[-1].span), hint, note)
