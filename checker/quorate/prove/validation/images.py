"""The relation between the states of a spec as it is declared, and those of the spec of its proof.

In an image of a declared state, the variables have the same values, but bags have become sets. The messages of a bag or
queue that the proof lacks are among those that were sent, or for an outbox among those that wait in the node.
Any node may have old connections, which the proof lacks too.
"""

from collections import defaultdict
from collections.abc import Collection

from quorate.interpret.domains import Domains, Value
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.language import types as ty
from quorate.prove.validation.samples import Sampler, messages_in

type _Messages = list[tuple[str, Value]]  # each with its kind


class ImageRelation:
    """The relation in one instance. `domains` are those of the declared spec, and `sampler` is for the proof's."""

    def __init__(self, domains: Domains, sampler: Sampler) -> None:
        self.domains, self.rng, self.meter = domains, sampler.rng, sampler.meter
        self.variables = domains.spec.variables
        self.places = {v.name: i for i, v in enumerate(sampler.spec.variables)}

    def is_image(self, state: State, image: State) -> bool:
        self.meter.spend(len(state))
        return all(
            _bags_to_sets(v.type, value) == image[self.places[v.name]]
            if v.name in self.places
            else all(message in self._possible_messages(v, kind, image) for kind, message in messages_in(v.type, value))
            for v, value in zip(self.variables, state, strict=False)
        )

    def random_preimage(self, image: State) -> State:
        """A random declared state that has this image."""
        self.meter.spend(len(image))
        return (*(self._random_declared_value(v, image) for v in self.variables), 0)

    def _possible_messages(self, v: ir.VariableDecl, kind: str, image: State) -> Collection[Value]:
        """The messages of a kind that can be in a bag or queue that the proof lacks."""
        if v.role is None:
            return frozenset(image[self.places[f"sent {kind}"]])
        waiting = image[self.places[f"{v.role}.queued {kind}"]]
        return {message for node, own in enumerate(waiting) for message in own if message[-2] == node}

    def _random_declared_value(self, v: ir.VariableDecl, image: State) -> Value:
        match v.type:
            case ty.Bag(ty.Message(kind)) if v.name in self.places:
                return self._random_bag(kind, image[self.places[v.name]], (1, 1, 2))
            case ty.Bag(ty.Message(kind)):
                return self._random_bag(kind, self._possible_messages(v, kind, image), (0, 1, 1, 2))
            case ty.Map(_, ty.Bag(ty.Message(kind))):
                return tuple(self._random_bag(kind, own, (1, 2)) for own in image[self.places[v.name]])
            case ty.Map(sender, ty.Map(receiver, ty.Queue(kinds))):
                self.meter.spend(self.domains.size(sender) * self.domains.size(receiver))
                copies = (0, 1, 1, 2) if v.role is None else (0, 1, 1)  # an outbox has no more than the node's bag
                bags = {kind: self._random_bag(kind, self._possible_messages(v, kind, image), copies) for kind in kinds}
                messages = [(kind, message) for kind in kinds for message, n in bags[kind] for _ in range(n)]
                queues: defaultdict[Value, _Messages] = defaultdict(list)
                for kind, message in self.rng.sample(messages, len(messages)):
                    queues[message[-2:]].append((kind, message))
                senders, receivers = (self.domains.values(end, v.span) for end in (sender, receiver))
                return tuple(tuple(tuple(queues[a, b]) for b in receivers) for a in senders)
            case ty.Map(nodes, ty.Bool()) if v.kind == "fault" and v.name not in self.places:
                return tuple(self.rng.random() < 0.25 for _ in range(self.domains.size(nodes)))
            case _:
                return image[self.places[v.name]]

    def _random_bag(self, kind: str, messages: Collection[Value], copies: tuple[int, ...]) -> Value:
        self.meter.spend(5 + 3 * len(messages))
        listed = sorted(messages, key=self.domains.optional_sort_key(ty.Message(kind)))
        return tuple((message, n) for message in listed if (n := self.rng.choice(copies)))


def _bags_to_sets(type_: ty.Type, value: Value) -> Value:
    match type_:
        case ty.Bag():
            return frozenset(message for message, _ in value)
        case ty.Map(_, ty.Bag() as bag):
            return tuple(_bags_to_sets(bag, own) for own in value)
        case _:
            return value
