"""Reduction of a failing run to a small one: delta debugging (Zeller and Hildebrandt, TSE 2002)."""

from collections.abc import Callable, Iterable, Iterator


def deletions[Item](items: tuple[Item, ...]) -> Iterator[tuple[Item, ...]]:
    """Return the items without one stretch of them, the longest stretches first."""
    size = len(items)
    while size:
        for start in range(0, len(items), size):
            yield items[:start] + items[start + size :]
        size = (size + 1) // 2 if size > 1 else 0


def shrink[Plan, Run](
    run: Run,
    simpler: Callable[[Run], Iterable[Plan]],
    attempt: Callable[[Run, list[Plan]], Iterable[Run | None]],
    tries: int,
) -> Iterator[Run]:
    """Return ever smaller runs, until none of the `simpler` plans fails, or so many were tried.

    `attempt` gets the best run and some plans. For each plan, it returns its run if this is smaller and fails in the
    same way, and otherwise None.
    """
    position = 0  # large reductions come first, and those that have just failed are likely to fail again
    while True:
        plans = list(simpler(run))
        order = [*range(position, len(plans)), *range(min(position, len(plans)))][:tries]
        for number, better in zip(order, attempt(run, [plans[i] for i in order]), strict=True):
            tries -= 1
            if better is not None:
                run, position = better, number
                yield run
                break
        else:
            return
