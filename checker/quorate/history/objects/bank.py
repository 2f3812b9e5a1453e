"""The sequential specification of accounts with transfers, as in Jepsen's bank test."""

from collections import Counter
from collections.abc import Hashable, Iterable, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from quorate.history.objects.base import Lookahead, ObjectModel, ObjectState, first_read, is_completed_read
from quorate.history.operations import Inconsistency, Operation
from quorate.history.values import Dictionary, to_literal, untag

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


class Bank(ObjectModel):
    """Accounts with `transfer`, and `read`, which returns all balances. An account that a read omits has 0.

    The start value is the balances, or only their `total`. Without one, any start balances will do.
    """

    operations = frozenset({"transfer", "read"})
    initial: _Balances = _Balances(frozenset(), False)
    accumulates = True

    def __init__(self, total: int | None = None, negative_balances: bool = False) -> None:
        self.total = total
        self.negative_balances = negative_balances

    def with_initial(self, value: Hashable) -> Bank:
        if type(value) is int:
            return Bank(value, self.negative_balances)
        other = super().with_initial(value)
        other.total = sum(amount for _, amount in other.initial.amounts)
        return other

    def parse_state(self, value: Hashable) -> ObjectState:
        return _Balances(
            _nonzero_amounts(_parse_balances(value, "the start value of a bank must be its total, or")), True
        )

    def suggested_start(self, operations: Sequence[Operation]) -> Hashable:
        return None

    def parse_operation(self, operation: Operation) -> Operation:
        if operation.f == "transfer":
            transfer = _parse_transfer(operation.value)
            return replace(operation, value=transfer, result=transfer)
        if not operation.is_completed:
            return operation
        return replace(operation, result=_parse_balances(operation.result, "the result of a `read` of a bank must be"))

    def describe_operation(self, operation: Operation) -> str:
        if isinstance(transfer := operation.value, _Transfer):
            return f"{transfer.amount} from {transfer.source} to {transfer.target}"
        if not operation.is_completed:
            return ""
        return (
            f"gives {{{', '.join(f'{account}: {to_literal(amount)}' for account, amount in _read_result(operation))}}}"
        )

    def why_vacuous(self, operations: Sequence[Operation]) -> str:
        return "no read succeeded" if first_read(operations) is None else ""

    def notes(self, operations: Sequence[Operation]) -> tuple[str, ...]:
        first = first_read(operations)
        if first is None or self.total is not None:
            return ()
        return (f"the total, {_read_total(first)}, is that of the first read; `--initial` sets it",)

    def step(self, state: ObjectState, operation: Operation) -> tuple[ObjectState] | None:
        assert isinstance(state, _Balances)
        if isinstance(transfer := operation.value, _Transfer):
            amounts = Counter(dict(state.amounts))
            amounts[transfer.source] -= transfer.amount
            amounts[transfer.target] += transfer.amount
            return (_Balances(_nonzero_amounts(amounts.items()), state.are_known),)
        if not operation.is_completed:
            return (state,)
        read = _Balances(_nonzero_amounts(_read_result(operation)), True)
        return (read,) if read == state or not state.are_known else None

    def lookahead(self, operations: Sequence[Operation]) -> Lookahead:
        return _BankLookahead()

    def find_wrong_balances(self, operations: Sequence[Operation]) -> Inconsistency | None:
        """The first read with another total, or with a balance that is `null` or negative. No level allows it."""
        reads = sorted(filter(is_completed_read, operations), key=lambda o: o.end or 0)
        for read in reads:
            for account, amount in _read_result(read):
                if amount is None:
                    return Inconsistency(f"account {account} has no balance", (read,))
            total = _read_total(reads[0]) if self.total is None else self.total
            if _read_total(read) != total:
                part = (reads[0], read) if self.total is None else (read,)
                return Inconsistency(f"the balances add up to {_read_total(read)} instead of {total}", part)
            for account, amount in _read_result(read):
                if amount < 0 and not self.negative_balances:
                    return Inconsistency(f"account {account} has {amount} (`--negative-balances` allows this)", (read,))
        return None


class _BankLookahead(Lookahead):
    def is_safe_next(self, operation: Operation, state: ObjectState) -> bool:
        assert isinstance(state, _Balances)
        return operation.f == "read" and state.are_known

    def is_needed(self, operation: Operation) -> bool:
        return operation.f == "transfer"


def _read_result(operation: Operation) -> Any:
    return operation.result


def _read_total(read: Operation) -> int:
    return sum(amount or 0 for _, amount in _read_result(read))


def _nonzero_amounts(amounts: Iterable[tuple[str, int]]) -> _Amounts:
    return frozenset(item for item in amounts if item[1])


def _account_name(name: Hashable) -> str:
    """The name of an account as text, because the keys of a JSON object are strings."""
    return text if isinstance(text := untag(name), str) else to_literal(name)


def _parse_balances(value: Hashable, what: str) -> tuple[tuple[str, int], ...]:
    """The accounts with their balances, from a map or an array. Raises ValueError."""
    match untag(value):
        case Dictionary(items):
            found: list[tuple[str, Any]] | None = [(_account_name(name), amount) for name, amount in items]
        case tuple(amounts):
            found = [(str(number), amount) for number, amount in enumerate(amounts)]
        case _:
            found = None
    if found is None or any(amount is not None and type(amount) is not int for _, amount in found):
        raise ValueError(f"{what} a map from accounts to integers")
    return tuple(sorted(found, key=lambda item: (len(item[0]), item[0])))


def _parse_transfer(value: Hashable) -> _Transfer:
    value = untag(value)
    match {untag(name): item for name, item in value.items} if isinstance(value, Dictionary) else None:
        case {"from": source, "to": target, "amount": int(amount)}:
            return _Transfer(_account_name(source), _account_name(target), amount)
        case _:
            raise ValueError("the value of a `transfer` must be a map with `from`, `to` and an integer `amount`")
