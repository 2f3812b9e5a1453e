"""Splits a labelled body into steps: for each label, the statements that run up to the next label."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.support.frozen import frozen
from quorate.tla.pluscal import syntax as s
from quorate.tla.pluscal.tokens import Token


@frozen
class Step:
    """The statements that run from a label. The body has no labels or loops, and each path ends with one jump."""

    label: Token
    body: s.Body


def split_steps(body: s.Body, successor: str) -> Iterator[Step]:
    """Yield the steps of all labels in a body, after which control goes to the label `successor`."""
    for position, statement in enumerate(body):
        next_label = next((index for index in range(position + 1, len(body)) if body[index].label), len(body))
        rest = body[position + 1 : next_label + 1]
        if statement.label:
            label = statement.label.name
            yield Step(label, _statements_until_label((replace(statement, label=None), *rest), successor, label))
        if isinstance(statement, s.While):
            assert statement.label is not None
            yield from _split_branches(statement.bodies, statement.label.name.text)
        elif isinstance(statement, s.If):
            yield from _split_branches(statement.bodies, _next_label(rest, successor))
        elif isinstance(statement, s.Either):
            for inner in statement.bodies:
                yield from split_steps(inner, _next_label(rest, successor))


def _split_branches(bodies: tuple[s.Body, ...], successor: str) -> Iterator[Step]:
    """Yield the steps of each body from its first label on, and then those nested in the statements before that.

    This is the order of `pcal`. It matters because TLC orders strings, and so breaks ties, by their first occurrence.
    """
    starts = [next((index for index, statement in enumerate(body) if statement.label), len(body)) for body in bodies]
    for body, start in zip(bodies, starts, strict=True):
        yield from split_steps(body[start:], successor)
    for body, start in zip(bodies, starts, strict=True):
        yield from split_steps(body[:start], _next_label(body[start:], successor))


def _next_label(rest: s.Body, successor: str) -> str:
    """Return where control goes after a statement that may end its step. The next one then has a label."""
    return rest[0].label.name.text if rest and rest[0].label else successor


def _statements_until_label(body: s.Body, successor: str, step: Token) -> s.Body:
    """Return the statements before the first label, with a jump at the end of each path."""

    def goto(label: str) -> s.Goto:
        return s.Goto(step.span, Token(label, step.span))

    for position, statement in enumerate(body):
        before, rest = body[:position], body[position + 1 :]
        if statement.label:
            return *before, goto(statement.label.name.text)
        if isinstance(statement, s.While):
            iteration = _statements_until_label(statement.bodies[0], step.text, step)
            if statement.condition.is_true:
                return iteration
            return (
                s.If(statement.span, (iteration, _statements_until_label(rest, successor, step)), statement.condition),
            )
        if s.may_end_step(statement):
            after = _next_label(rest, successor)
            if isinstance(statement, s.Compound):
                statement = replace(
                    statement, bodies=tuple(_statements_until_label(b, after, step) for b in statement.bodies)
                )
            elif isinstance(statement, s.Call) and not statement.then:
                statement = replace(statement, then=goto(after))
            return *before, statement
    return *body, goto(successor)
