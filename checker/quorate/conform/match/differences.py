"""The differences between a step and an event, as sentences for the report."""

from collections.abc import Iterator
from contextlib import suppress

from quorate.conform.match.event_matching import Difference, EventMatcher, SentMessages, are_copies, differing_parts
from quorate.conform.resolve.events import ResolvedEvent
from quorate.conform.resolve.patterns import MessagePattern, group_copies
from quorate.conform.resolve.places import END
from quorate.conform.stepping.folding import UndecidedStep, surely_equal
from quorate.conform.stepping.single_step import TakenStep
from quorate.interpret.display import to_value
from quorate.interpret.domains import Value
from quorate.interpret.interpreter import State
from quorate.language import types as ty
from quorate.language.passes.call_records import RESULT, call_parts, ended_call, pick_name
from quorate.verdict import MapValue, ShownValue, show

_MAX_VALUE_LENGTH = 120  # characters of a value in a sentence
_MAX_DIFFERENCES = 8  # that a report shows for one step


def count_differences(matcher: EventMatcher, resolved: ResolvedEvent, before: State, done: TakenStep) -> int:
    """The number of differences between the step and the event."""
    return len(_named_differences(matcher, resolved, before, done))


def differences(
    matcher: EventMatcher, resolved: ResolvedEvent, before: State, done: TakenStep | None
) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """The names of the fields and messages in which a step differs from the event, and the differences as
    sentences. Without a step, the event is compared with the state."""
    found = _named_differences(matcher, resolved, before, done)
    found = list(dict.fromkeys(found))  # the copies of a broadcast differ alike
    sentences = [sentence for _, sentence in found[:_MAX_DIFFERENCES]]
    if len(found) > _MAX_DIFFERENCES:
        sentences.append(f"and {len(found) - _MAX_DIFFERENCES:,} more")
    return tuple(sorted({name for name, _ in found})), tuple(sentences)


def describe_message(matcher: EventMatcher, pattern: MessagePattern) -> str:
    """The known fields of a message, as text."""
    layout = matcher.resolver.reader.fields(ty.Message(pattern.kind))
    given = [(layout[i][0], _show_value(matcher, layout[i][1], value)) for i, value in pattern.places]
    inside = ", ".join(f"{name}: {value}" for name, value in given if name not in ("from", "to"))
    to = "".join(f" to {value}" for name, value in given if name == "to")
    return pattern.kind + (f"({inside})" if inside else "") + to


def _named_differences(
    matcher: EventMatcher, resolved: ResolvedEvent, before: State, done: TakenStep | None
) -> list[tuple[str, str]]:
    after, verb = (before, "was") if done is None else (done.taken.state, "would be")
    found: list[tuple[str, str]] = []
    with suppress(UndecidedStep):
        for each in matcher.differing_fields(resolved, before, after):
            found.append((each[0].partition("[")[0].rpartition(".")[2], _describe_difference(matcher, each, verb)))
        has_sent_all = bool(found) and resolved.core is not None and not resolved.sent  # in earlier steps of an input
        if done is not None and resolved.sent is not None and not has_sent_all:
            found += _message_differences(matcher, resolved, matcher.sent_messages(before, done))
        if done is not None:
            picks = matcher.mismatched_picks(resolved, done)
            found += [_pick_difference(matcher, resolved, done, name) for name in picks]
    return found


def _pick_difference(matcher: EventMatcher, resolved: ResolvedEvent, done: TakenStep, name: str) -> tuple[str, str]:
    spec = matcher.driver.spec
    procedure = ended_call(spec.actions[done.taken.action])
    parts = {pick_name(procedure, part): part for part in call_parts(spec, procedure)} if procedure else {}
    if name not in parts:
        return name, f"it would pick another value for `{name}`"
    binder, value = next(each for each in done.taken.choices if each[0].name == name)
    traced = next(each.picks[name] for each in resolved.candidates if each.action == done.taken.action)[binder.type]
    subject = RESULT if parts[name] == RESULT else f"`{parts[name]}`"
    return parts[name], _describe_difference(matcher, (subject, value, traced, binder.type), "would be")


def _describe_difference(matcher: EventMatcher, difference: Difference, verb: str) -> str:
    place, new, traced, type_ = difference
    return f"{place} {verb} {_show_value(matcher, type_, new)}; the trace has {_show_value(matcher, type_, traced)}"


def _message_differences(
    matcher: EventMatcher, resolved: ResolvedEvent, sent: SentMessages
) -> Iterator[tuple[str, str]]:
    """The differences between the messages that a step sends and those of the event."""
    if next(matcher.assignments(resolved, sent), None) is not None:
        return
    left, missing = list(sent), []
    patterns = [pattern for _, pattern in resolved.sent or ()]
    for pattern in (patterns[copies[0]] for copies in group_copies(patterns)):
        equal = next((m for kind, m in left if pattern.kind == kind and pattern.fits(m)), None)
        if equal is not None:
            _remove_message(left, pattern, equal)
        else:
            missing.append(pattern)
    if not left and not missing:
        yield "the messages", "it would send these messages in another order, or to other nodes"
    is_partial = resolved.core is not None and bool(left)  # other steps of an input can send the rest
    if is_partial:
        missing.sort(key=lambda each: not any(each.places[-1:] == ((len(m) - 1, m[-1]),) for _, m in left if m))
    for pattern in missing:
        if (similar := pattern.closest(left)) is None and not is_partial:
            yield pattern.kind, f"it would not send {describe_message(matcher, pattern)}, which the trace has"
        elif similar is not None:
            _remove_message(left, pattern, similar)
            yield from _field_differences(matcher, pattern, similar)
    for kind, message in left:
        text = describe_message(matcher, MessagePattern(kind, tuple(enumerate(message))))
        yield kind, f"it would send {text}, which the trace does not have"


def _field_differences(matcher: EventMatcher, pattern: MessagePattern, message: Value) -> Iterator[tuple[str, str]]:
    layout = matcher.resolver.reader.fields(ty.Message(pattern.kind))
    for i, value in pattern.places:
        if not surely_equal(message[i], value):
            name = f"{pattern.kind}.{layout[i][0]}"
            for each in differing_parts(matcher.domains, name, layout[i][1], message[i], value):
                yield name, _describe_difference(matcher, each, "would be")


def _show_value(matcher: EventMatcher, type_: ty.Type, value: Value) -> str:
    if value is END:
        return "none"
    text = show(_without_none(to_value(matcher.domains, type_, value)))
    return text if len(text) <= _MAX_VALUE_LENGTH else text[: _MAX_VALUE_LENGTH - 3] + "..."


def _without_none(value: ShownValue) -> ShownValue:
    """A map without the keys whose value is `none`."""
    return (
        MapValue(tuple(each for each in value.entries if each[1] is not None)) if isinstance(value, MapValue) else value
    )


def _remove_message(left: list[tuple[str, Value]], pattern: MessagePattern, message: Value) -> None:
    """Remove a message, and its other copies if it goes to all nodes."""
    left.remove((pattern.kind, message))
    if pattern.to_all:
        left[:] = [each for each in left if not are_copies(each, (pattern.kind, message))]
