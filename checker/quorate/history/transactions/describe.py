"""Anomalies in words, with one example for each name."""

from collections.abc import Mapping, Sequence

from quorate.history.transactions.dependencies import Dependency, FoundAnomaly
from quorate.history.transactions.reading import KeyAccess, Transaction
from quorate.history.values import show_key, show_value
from quorate.verdict import Anomaly

MEANINGS = {
    "garbage-read": "a read of a value that was never written",
    "duplicate-elements": "an append took effect twice",
    "future-read": "a transaction reads its own later write",
    "internal": "a read contradicts its own transaction",
    "incompatible-order": "the elements of a list have no single order",
    "G0": "a cycle of writes",
    "G1a": "a read from an aborted transaction",
    "G1b": "a read of an intermediate value",
    "G1c": "a cycle of reads and writes",
    "fractured-read": "a transaction sees only some writes of another one",
    "lost-update": "two transactions update the same version",
    "G-single": "a cycle with one missed write",
    "G-nonadjacent": "a cycle with several missed writes, none directly after another",
    "G2-item": "a cycle with two missed writes in a row",
}


def describe_anomalies(
    findings: Sequence[FoundAnomaly], transactions: Sequence[Transaction], lists: bool
) -> tuple[Anomaly, ...]:
    """For each name, the example with the fewest transactions. The most severe anomaly comes first."""
    by_name: dict[str, list[FoundAnomaly]] = {}
    for finding in sorted(findings, key=lambda f: (list(MEANINGS).index(f.kind), len(f.transactions))):
        by_name.setdefault(finding.name, []).append(finding)
    return tuple(_describe_anomaly(same[0], len(same), transactions, lists) for same in by_name.values())


def _describe_anomaly(finding: FoundAnomaly, count: int, transactions: Sequence[Transaction], lists: bool) -> Anomaly:
    names = {i: f"T{number}" for number, i in enumerate(finding.transactions, start=1)}
    reasons = [_describe_edge(edge, names, lists) for edge in finding.cycle]
    if any(edge.assumed for edge in finding.cycle):
        reasons.append("No read shows the assumed order of writes. Each other order also gives a forbidden cycle.")
    texts = tuple(_describe_transaction(transactions[i], lists) for i in finding.transactions)
    return Anomaly(finding.name, MEANINGS[finding.kind], count, texts, tuple(reasons or [finding.text]))


def _describe_transaction(transaction: Transaction, lists: bool) -> str:
    outcome = {"ok": "", "fail": ", failed", "info": ", outcome unknown"}[transaction.outcome]
    accesses = "; ".join(_describe_access(access, lists) for access in transaction.accesses)
    return f"{accesses} (process {transaction.process}{outcome}, {transaction.place})"


def _describe_access(access: KeyAccess, lists: bool) -> str:
    key, value = show_key(access.key), show_value(access.value)
    if access.is_read and lists and value.endswith("..."):  # the last elements identify the version
        value = f"[..., {show_value(access.value[-3:])[1:]}"
    return f"read {key} gives {value}" if access.is_read else f"{'append' if lists else 'write'} {key} {value}"


def _describe_edge(edge: Dependency, names: Mapping[int, str], lists: bool) -> str:
    first, second = names[edge.source], names[edge.target]
    key, old, new = f"key {show_key(edge.key)}", show_value(edge.old), show_value(edge.new)
    wrote = "appended" if lists else "wrote"
    text = {
        "ww": f"{first} {wrote} {old} to {key}, and {second} {wrote} {new} later",
        "wr": f"{first} {wrote} {old} to {key}, and {second} read it",
        "rw": f"{first} read {key} and missed {new}, which {second} {wrote}",
        "process": f"the same process completed {first} before it began {second}",
        "realtime": f"{first} completed before {second} began",
    }[edge.kind]
    if edge.reader is not None:
        text = f"{names[edge.reader]} saw {first}, which wrote {old} to {key}, but read {new}, which {second} wrote"
    assumption = f" (assuming that {old} is older than {new})" if edge.assumed else ""
    return f"{first} before {second} ({edge.kind}): {text}{assumption}"
