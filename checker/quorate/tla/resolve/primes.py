"""Finds the parameters whose arguments an operator can evaluate in the next state."""

from collections.abc import Sequence

from quorate.tla.resolve.expressions import Binder, Definition, Expr, Op, walk_reachable


def primed_parameters(operators: Sequence[Definition]) -> set[Binder]:
    """Return the names that a prime can reach in these operators, which may be passed to each other, or their callees.

    In `\\E n \\in 1..k : f[n]' = 0`, it reaches `n` but not `k`.
    """
    expressions = [each for each in walk_reachable([*operators]) if isinstance(each, Expr)]
    calls = [each for each in expressions if each.op is Op.CALL]
    passed = [*operators, *(each.data for each in expressions if each.op is Op.LAMBDA)]
    primed = {
        name for each in expressions if each.op in (Op.PRIME, Op.UNCHANGED, Op.COMPOSITION) for name in each.facts.free
    }
    size = 0
    while size < len(primed):
        size = len(primed)
        may_passed_prime = any(parameter in primed for each in passed for parameter in each.parameters)
        for call in calls:
            for position, argument in enumerate(call.args):
                if call.data.parameters[position] in primed if isinstance(call.data, Definition) else may_passed_prime:
                    primed |= argument.facts.free
    return primed
