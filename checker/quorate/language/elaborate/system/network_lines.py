"""Elaboration of the `network` lines: the default network, and those for some kinds of messages."""

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import Literal

from quorate.language import ir
from quorate.language.elaborate.context import ElaborationFailed, Symbols
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.system import messages
from quorate.language.name_uses import Alternatives
from quorate.language.syntax import tree as s
from quorate.source import Risky

FLAGS = ("lossy", "fair lossy", "fair lossy by kind", "duplicating", "reordering", "fifo", "breaking", "synchronous")


def enter_networks(ex: Expressions, items: Sequence[s.NetworkItem], *, for_proofs: bool) -> None:
    """Give each kind of messages its network."""
    symbols, report = ex.symbols, ex.report
    if symbols.messages:  # in case the default network has an error, or is not needed
        symbols.network = ir.Network("set", False)
    defaults, others = [item for item in items if not item.messages], [item for item in items if item.messages]
    for extra in defaults[1:]:
        note = ("the first network is here", defaults[0].span)
        report.add("Q0405", "the network is declared twice", extra.span, Risky("delete one of them"), note)
    listed = _resolve_listed_kinds(ex, others)
    rest = [name for name in symbols.messages if name not in listed]
    for item in (*defaults[:1], *others):
        with report.continue_after_failure():
            network = replace(_network_from_flags(symbols, item), messages=tuple(word.text for word in item.messages))
            if network.synchronous and others:
                message = "a `synchronous` network must carry all messages, because all nodes share the rounds"
                report.error("Q0441", message, others[0].span, "keep only one `network` line, without `for`")
            _check_endpoints(symbols, network, network.messages or rest)
            network = network_for_proofs(network) if for_proofs else network
            if item.messages:
                symbols.other_networks += (network,)
            else:
                symbols.network = network
    if rest and not defaults and "network" not in symbols.broken:
        hint = "add `network lossy, duplicating, reordering`, or a more reliable network"
        message = f"`{rest[0]}` has no `network`" if others else "this spec declares messages, but no `network`"
        report.add("Q0405", message, symbols.messages[rest[0]].span, hint)


def _resolve_listed_kinds(ex: Expressions, items: Sequence[s.NetworkItem]) -> Collection[str]:
    """The kinds of messages after `for`. Reports unknown and repeated ones."""
    found: dict[str, s.Word] = {}
    for word in (word for item in items for word in item.messages):
        with ex.report.continue_after_failure():
            messages.resolve_message(ex, word)
            if (first := found.setdefault(word.text, word)) is not word:
                inherited = first.span.source is not word.span.source
                hint = "`replace` the line of the base" if inherited else "name it in only one place"
                note = ("the first one is here", first.span)
                ex.report.error("Q0441", f"`{word.text}` is given a network twice", word.span, hint, note)
    return found


def _network_from_flags(symbols: Symbols, item: s.NetworkItem) -> ir.Network:
    report = symbols.report
    flags = {word.text for word in item.flags}
    for word in item.flags:
        if word.text not in FLAGS:
            hint = "use one of " + ", ".join(f"`{k}`" for k in FLAGS) + "; TCP is `fifo, breaking`"
            symbols.fail_with_suggestion(
                word, Alternatives(FLAGS), "Q0405", f"`{word.text}` is not a property of networks", hint
            )
    span = item.flags[0].span.to(item.flags[-1].span)
    if "synchronous" in flags:
        if len(flags) > 1:
            hint = "write `network synchronous`: messages arrive in the round in which they are sent"
            report.error("Q0405", "`synchronous` cannot be combined with other properties", span, hint)
        return ir.Network("bag", False, span, synchronous=True)
    if "fifo" in flags and flags & {"duplicating", "reordering"}:
        report.error(
            "Q0405", "`fifo` cannot be combined with `duplicating` or `reordering`", span, Risky("delete one of them")
        )
    if "breaking" in flags and "fifo" not in flags:
        report.error(
            "Q0405", "`breaking` requires `fifo`", span, "add `fifo`: a crash then empties the channels of the node"
        )
    if "duplicating" in flags and "reordering" not in flags:
        report.error("Q0405", "`duplicating` requires `reordering`", span, "add `reordering`")
    if not flags & {"fifo", "reordering"}:
        report.error(
            "Q0405", "the order of messages is not specified", span, "add `reordering`, `fifo` or `synchronous`"
        )
    kind: Literal["set", "bag", "fifo"] = "bag"
    if "duplicating" in flags:
        kind = "set"
    elif "fifo" in flags:
        kind = "fifo"
    by_kind = "fair lossy by kind" in flags
    fair = by_kind or "fair lossy" in flags
    return ir.Network(kind, fair or "lossy" in flags, span, "breaking" in flags, fair=fair, by_kind=by_kind)


def _check_endpoints(symbols: Symbols, network: ir.Network, kinds: Collection[str]) -> None:
    """Report messages without a receiver if the network does not duplicate, and without a sender if it is fifo."""
    if network.kind == "set":
        return
    lacking = False
    for name, decl in symbols.messages.items():
        short = decl.receiver is None or (network.kind == "fifo" and decl.sender is None)
        if short and name in kinds and name in symbols.handled:
            lacking = True
            needs = "a sender and a receiver" if network.kind == "fifo" else "a receiver"
            form = f"message {name}(…) {'from R ' if network.kind == 'fifo' else ''}to S"
            assert network.span is not None
            note = ("the network is here", network.span)
            message = f"in this network, the message `{name}` needs {needs}"
            symbols.report.add("Q0411", message, decl.span, f"declare it as `{form}`", note)
    if lacking:
        raise ElaborationFailed


def network_for_proofs(network: ir.Network) -> ir.Network:
    """The network that proofs use: the set of all messages sent, or for rounds the set of those in transit."""
    if network.synchronous:
        return replace(network, kind="round", abstract=True)
    return replace(network, kind="set", abstract=network.kind != "set")
