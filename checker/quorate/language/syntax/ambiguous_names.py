"""Names that could mean two things where a spec adds lines to a step or role of a component.

Parameters, and the members of a role that the component keeps, have no qualifier. The spec can declare the same name.
"""

from collections.abc import Iterator, Mapping

from quorate.language.syntax import tree as s
from quorate.language.syntax.extended_steps import Step
from quorate.language.syntax.qualified_names import is_private_name, step_with_open_parameters
from quorate.language.syntax.visible_names import declared_names
from quorate.source import Diagnostic


def ambiguous_name_errors(whole: s.File) -> Iterator[Diagnostic]:
    """The errors for names in the lines of the merged spec that both it and one of its components have there."""
    declared = dict(declared_names(whole.items))
    steps = {(role, *_name_of(step)): step for role, step in _declarations(whole) if isinstance(step, Step)}
    for role, item in _declarations(whole):
        if role:
            yield from _errors(item, role, None, declared)
        for tree in s.walk(item):
            if isinstance(tree, s.ExtensionStatement) and isinstance(item, Step) and not tree.names:
                yield from _errors(tree.body, role, item, declared)
            elif words := [word.text for word in step_with_open_parameters(tree)]:
                key = tuple(words) if len(words) > 1 else ("", *words)
                yield from _errors(tree, key[0], steps.get(key), declared)


def _declarations(file: s.File) -> Iterator[tuple[str, s.Tree]]:
    """The declarations at top level and in roles, each after the name of its role."""
    for item in file.items:
        yield from ((item.name.text, each) for each in item.members) if isinstance(item, s.RoleItem) else [("", item)]


def _name_of(step: Step) -> tuple[str, ...]:
    return (step.name.text,) if isinstance(step, s.ActionItem) else ("on", step.message.text)


def _parameters(step: Step | None) -> dict[str, s.Word]:
    if isinstance(step, s.ActionItem):
        return {word.text: word for binding in step.parameters for word in binding.names}
    return {step.parameter.text: step.parameter} if step is not None and step.parameter is not None else {}


def _errors(lines: object, role: str, step: Step | None, declared: Mapping[str, s.Word]) -> Iterator[Diagnostic]:
    """The errors in lines that can name the members of a role and the parameters of a step."""
    parameters = _parameters(step)
    for tree in s.walk(lines):
        if tree.span.source.qualifier or not isinstance(tree, s.Name | s.Apply | s.CallStatement):
            continue
        use = tree if isinstance(tree, s.Name) else tree.name
        text = use.text
        meanings = [*filter(None, (parameters.get(text), declared.get(f"{role}.{text}"), declared.get(text)))]
        theirs = next((word for word in meanings if is_private_name(word.span, text)), None)
        own = next((word for word in meanings if not word.span.source.qualifier), None)
        if theirs is None or own is None or own is parameters.get(text):
            continue
        if step is not None and text in parameters:
            what, hint = "a parameter", f"give the parameters other names, in parentheses after `{_name_of(step)[-1]}`"
        else:
            what, hint = f"a member of `{role}`", f"rename your `{text}`, or write `self.{text}` for the member"
        notes = ((f"it is {what} here", theirs.span), ("this spec declares it here", own.span))
        yield Diagnostic("Q0222", f"`{text}` can mean {what}, or a declaration of this spec", use.span, hint, notes)
