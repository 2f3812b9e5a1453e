"""The names of steps as reports print them, and the parts of such a name that a user types.

`propose(b: 1, q: {a0, a1})` consists of the word `propose` and two arguments. A shorter name, such as `propose(b: 1)`
or `propose`, fits all steps that have its words and arguments.
"""

import re
from collections.abc import Callable, Iterator, Sequence

from quorate.interpret.process_events import is_of_process
from quorate.language import ir
from quorate.report.formats.step_names import event_with_stored_maps, with_node_numbers
from quorate.report.text.trace import event_text
from quorate.support.frozen import frozen
from quorate.verdict import Step

_ARGUMENT = re.compile(r"(\w+(?:::\w+)*)[:=](?![:=])(.*)", re.DOTALL)
_OTHER_NODE = ("from", "to", "reaches")  # the node after such a word is not the one that takes the step


def notation_of(text: str) -> Callable[[Step], str]:
    """How the text names steps. As in saved runs, it can write maps without arrows, and ordered nodes as numbers."""
    event = event_with_stored_maps if "[" in text and "->" not in text else event_text

    def name(step: Step) -> str:
        named, numbered = event(step), event(with_node_numbers(step))
        return numbered if numbered != named and matching_indices(text, [named, numbered]) == [1] else named

    return name


def matching_indices(text: str, names: Sequence[str], picks: frozenset[str] = frozenset()) -> list[int]:
    """The positions of the names that the text refers to: those equal to it, or else all that it fits.

    The names of disabled steps may lack arguments for values that the step would pick. `picks` has their names.
    """
    compact = "".join(text.split())
    equal = [i for i, name in enumerate(names) if "".join(name.split()) == compact]
    wanted = parse_step_name(text)
    return equal or [i for i, name in enumerate(names) if wanted.fits(parse_step_name(name), picks)]


def actions_named(spec: ir.Spec, text: str) -> list[int]:
    """The numbers of the actions whose steps the text can refer to, because it has the words for them.

    Those of processes have `thread_patterns` instead.
    """
    words = parse_step_name(text).words
    written = ((i, action) for i, action in enumerate(spec.actions) if not is_of_process(spec, action))
    return [i for i, action in written if _action_words(action) <= words]


@frozen
class StepName:
    """The words of a name, and its arguments: each with its own name, which may be empty, and its value as text."""

    words: frozenset[str]
    arguments: tuple[tuple[str, str], ...]

    def fits(self, full: StepName, picks: frozenset[str]) -> bool:
        """Whether the name `full` of a step has these words and arguments. It may lack those of `picks`."""
        known = dict(full.arguments)
        missing = picks - known.keys()
        return self.words <= full.words and all(
            name in missing or known.get(name) == value if name else (value,) == tuple(known.values())[i : i + 1]
            for i, (name, value) in enumerate(self.arguments)
        )


def parse_step_name(text: str) -> StepName:
    words: set[str] = set()
    arguments: list[tuple[str, str]] = []
    step, _, picked = text.partition(" with ")  # a handler with values that it picks: `a0 on Prepare with b = 1`
    before = ""
    for piece in split_outside_brackets(step, " "):
        word, _, inner = piece.partition("(")
        word = word.strip(":,|;")
        words.add(f"{before} {word}" if before in _OTHER_NODE else word)
        before = word
        arguments += map(parse_argument, split_outside_brackets(inner.removesuffix(")"), ","))
    arguments += map(parse_argument, split_outside_brackets(picked, ","))
    return StepName(frozenset(words - {""}), tuple(arguments))


def parse_argument(text: str) -> tuple[str, str]:
    """The name of an argument, which may be empty, and its value without blanks."""
    compact = "".join(text.split())
    named = _ARGUMENT.fullmatch(compact)
    return (named[1], named[2]) if named else ("", compact)


def split_outside_brackets(text: str, separator: str) -> Iterator[str]:
    """The parts of the text between separators that are not in brackets. Empty parts are left out."""
    depth, begin = 0, 0
    for i, character in enumerate(text):
        depth += (character in "([{") - (character in ")]}")
        if character == separator and depth == 0:
            yield from filter(None, [text[begin:i].strip()])
            begin = i + 1
    yield from filter(None, [text[begin:].strip()])


def _action_words(action: ir.ActionDecl) -> frozenset[str]:
    """The words that distinguish the steps of an action from those of others, and from expressions."""
    match action.kind:
        case "on":
            return frozenset({"on", str(action.message)})
        case "lose":
            return frozenset({str(action.message), "lost"})
        case "crash":
            return frozenset({"crashes"})
        case "stop":
            return frozenset({"stops"})
        case "lie":
            return frozenset({"acts"})
        case "partition":
            return frozenset({"longer", "reaches"} if action.role else {"partition"})
        case "heal":
            return frozenset({"reaches", "again"} if action.role else {"heals"})
        case "action" | "timeout":
            return frozenset(action.name.split())  # such as `next round`
