"""Fair-lossy links in a system with windows. It gets its windows on plain links, and then those of `resending`.

The counterpart of a real run lets each message reappear just before its receipt. Any other message that is in transit
there has just been sent, so it is really in transit. Each step that passes its guards counts as enabled: if the real
one changes nothing, the counterpart takes it anyway, as in `resending`.

A message in a window stands for several real ones. If these are finitely many, and it is sent again and again, so is
one of them, which must arrive. So a handler can be idle only while its counter has a `Credit` for new numbers. A window
that moves renews it with each move. In any other, only the last number stands for infinitely many, and a step renews
the credit if it gives that number to one of the `sources`.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.counters import counter_in
from quorate.language.passes.fair_loss import with_arrivals
from quorate.language.passes.recurrences import is_added
from quorate.language.passes.resending import with_resending
from quorate.language.traverse import children, reached


def with_fair_links(spec: ir.Spec) -> ir.Spec:
    """The spec with its windows, and with these links. The ticks of recurrences do not touch them."""
    ticks, steps = ([a for a in spec.actions if is_added(a) == each] for each in (True, False))
    fair = replace(spec, network=spec.network and replace(spec.network, fair=True), actions=tuple(steps))
    resent = with_arrivals(with_resending(fair))
    return replace(resent, actions=(*resent.actions, *ticks))


def sources(spec: ir.Spec, counter: str) -> set[str | None]:
    """The variables from which messages get numbers of a counter that no message had. None stands for anything else."""
    own = {v.name for v in spec.variables if counter_in(v.type) == counter}

    def of(x: ir.Expr, *, is_copy: bool = False) -> Iterator[str | None]:
        match x:
            case ir.FieldOf(ir.Local(type=t.Message() as kind), field) if is_copy:
                yield from [None] * (counter_in(dict(t.fields(spec, kind))[field]) != counter)
            case ir.At(whole) | ir.Lift(whole) | ir.Unwrap(whole):
                yield from of(whole, is_copy=is_copy)
            case ir.Next() | ir.Binary("+" | "-") | ir.Const() | ir.NoneValue():
                yield from (name for each in children(x) for name in of(each))
            case _:
                yield x.name if isinstance(x, ir.Read) and x.name in own else None

    return {
        name
        for x in reached(spec, spec.actions)
        if isinstance(x, ir.Construct) and isinstance(x.type, t.Message)
        for value, (_, type_) in zip(x.fields, t.fields(spec, x.type), strict=True)
        if counter_in(type_) == counter
        for name in of(value, is_copy=True)
    }
