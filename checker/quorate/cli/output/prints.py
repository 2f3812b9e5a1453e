"""Shows what a module of TLA+ prints with `Print` and `PrintT`."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager

from quorate.source import Span, SpecError

MAX_LINES = 1000
"""For a command whose result is a report, which more lines would bury."""


@contextmanager
def show_prints(write: Callable[[str], None], most_lines: int | None = None) -> Iterator[None]:
    """A block in which each place of a module prints each of its lines once.

    How often a search evaluates an expression depends on its memos, so repeated lines would mean nothing.
    """
    from quorate.tla.effects.printing import on_print

    printed, failures = set[int](), list[SpecError]()

    def print_line(span: Span | None, line: str) -> bool:
        if failures or (most_lines is not None and len(printed) > most_lines):
            return False
        if (key := hash((span and span.place, line))) not in printed:
            printed.add(key)
            is_over = most_lines is not None and len(printed) > most_lines
            try:
                write(f"the module prints more than {most_lines:,} lines; `quorate tlc` shows all" if is_over else line)
            except SpecError as error:  # a thread of the search cannot raise it
                failures.append(error)
        return True

    token = on_print.set(print_line)
    try:
        yield
    finally:
        on_print.reset(token)
    if failures:
        raise failures[0]
