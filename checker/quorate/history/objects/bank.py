"""The sequential specification of accounts with transfers, as in Jepsen's bank test."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from quorate.history.objects.base import Lookahead, Object, ObjectState, first_read, is_answer
from quorate.history.operations import Inconsistency, Operation
from quorate.history.values import Dictionary, content, literal

_Amounts = frozenset[tuple[str, int]]
"""The accounts whose amount is not 0."""


class _Transfer(NamedTuple):
    source: str
    target: str
    amount: int


class _Balances(NamedTuple):
    """The state of a bank. If the start is not known, the amounts are only the changes, until the first read."""

    amounts: _Amounts
    are_known: bool


class Bank(Object):
    """Accounts with `transfer`, and `read`, which returns all balances. An account that a read omits has 0.

    The start value is the balances, or only their `total`. Without one, any start balances will do.
    """

    operations = frozenset({"transfer", "read"})
    initial: _Balances = _Balances(frozenset(), False)
    accumulates = True

    def __init__(self, total: int | None = None, negative_balances: bool = False) -> None:
        self.total = total
        self.negative_balances = negative_balances

    def starting_at(self, value: Hashable) -> Bank:
        if type(value) is int:
            return Bank(value, self.negative_balances)
        other = super().starting_at(value)
        other.total = sum(amount for _, amount in other.initial.amounts)
        return other

    def state_of(self, value: Hashable) -> ObjectState:
        return _Balances(_not_zero(_balances(value, "the start value of a bank must be its total, or")), True)

    def suggested_start(self, operations: Sequence[Operation]) -> Hashable:
        return None

    def parsed(self, operation: Operation) -> Operation:
        if operation.f == "transfer":
            transfer = _transfer(operation.value)
            return replace(operation, value=transfer, result=transfer)
        if not operation.known:
            return operation
        return replace(operation, result=_balances(operation.result, "the result of a `read` of a bank must be"))

    def text(self, operation: Operation) -> str:
        if isinstance(transfer := operation.value, _Transfer):
            return f"{transfer.amount} from {transfer.source} to {transfer.target}"
        if not operation.known:
            return ""
        return f"gives {{{', '.join(f'{account}: {literal(amount)}' for account, amount in _read(operation))}}}"

    def nothing_to_check(self, operations: Sequence[Operation]) -> str:
        return "no read succeeded" if first_read(operations) is None else ""

    def notes(self, operations: Sequence[Operation]) -> tuple[str, ...]:
        first = first_read(operations)
        if first is None or self.total is not None:
            return ()
        return (f"the total, {_total(first)}, is that of the first read; `--initial` sets it",)

    def step(self, state: ObjectState, operation: Operation) -> tuple[ObjectState] | None:
        assert isinstance(state, _Balances)
        if isinstance(transfer := operation.value, _Transfer):
            amounts = Counter(dict(state.amounts))
            amounts[transfer.source] -= transfer.amount
            amounts[transfer.target] += transfer.amount
            return (_Balances(_not_zero(amounts.items()), state.are_known),)
        if not operation.known:
            return (state,)
        read = _Balances(_not_zero(_read(operation)), True)
        return (read,) if read == state or not state.are_known else None

    def lookahead(self, operations: Sequence[Operation]) -> Lookahead:
        return _Reads()

    def wrong_balances(self, operations: Sequence[Operation]) -> Inconsistency | None:
        """The first read with another total, or with a balance that is `null` or negative. No level allows it."""
        reads = sorted(filter(is_answer, operations), key=lambda o: o.end or 0)
        for read in reads:
            for account, amount in _read(read):
                if amount is None:
                    return Inconsistency(f"account {account} has no balance", (read,))
            total = _total(reads[0]) if self.total is None else self.total
            if _total(read) != total:
                part = (reads[0], read) if self.total is None else (read,)
                return Inconsistency(f"the balances add up to {_total(read)} instead of {total}", part)
            for account, amount in _read(read):
                if amount < 0 and not self.negative_balances:
                    return Inconsistency(f"account {account} has {amount} (`--negative-balances` allows this)", (read,))
        return None


class _Reads(Lookahead):
    def is_free(self, operation: Operation, state: ObjectState) -> bool:
        assert isinstance(state, _Balances)
        return operation.f == "read" and state.are_known

    def is_needed(self, operation: Operation) -> bool:
        return operation.f == "transfer"


def _read(operation: Operation) -> Any:
    return operation.result


def _total(read: Operation) -> int:
    return sum(amount or 0 for _, amount in _read(read))


def _not_zero(amounts: Iterable[tuple[str, int]]) -> _Amounts:
    return frozenset(item for item in amounts if item[1])


def _account(name: Hashable) -> str:
    """The name of an account as text, because the keys of a JSON object are strings."""
    return text if isinstance(text := content(name), str) else literal(name)


def _balances(value: Hashable, what: str) -> tuple[tuple[str, int], ...]:
    """The accounts with their balances, from a map or an array. Raises ValueError."""
    match content(value):
        case Dictionary(items):
            found: list[tuple[str, Any]] | None = [(_account(name), amount) for name, amount in items]
        case tuple(amounts):
            found = [(str(number), amount) for number, amount in enumerate(amounts)]
        case _:
            found = None
    if found is None or any(amount is not None and type(amount) is not int for _, amount in found):
        raise ValueError(f"{what} a map from accounts to integers")
    return tuple(sorted(found, key=lambda item: (len(item[0]), item[0])))


def _transfer(value: Hashable) -> _Transfer:
    value = content(value)
    match {content(name): item for name, item in value.items} if isinstance(value, Dictionary) else None:
        case {"from": source, "to": target, "amount": int(amount)}:
            return _Transfer(_account(source), _account(target), amount)
        case _:
            raise ValueError("the value of a `transfer` must be a map with `from`, `to` and an integer `amount`")
