"""Short checks of instances, which look for a violation before or after a proof.

A proof does not depend on the instances. So an instance with an error is skipped here, and only `quorate check` reports
it. Each function raises KeyboardInterrupt if its search is interrupted.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.search.check import check
from quorate.search.engine import Engine
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.source import SpecError
from quorate.verdict import Verdict


def try_search(search: Callable[[], Verdict]) -> Verdict | None:
    """Return the verdict of a search, or None if its instance has an error or its engine is unavailable."""
    try:
        verdict = search()
    except SpecError:
        return None
    if verdict.cut == "interrupted":
        raise KeyboardInterrupt
    return verdict


def try_instance(
    spec: ir.Spec, decl: ir.InstanceDecl, options: Options, engine: Engine, progress: OnProgress = None
) -> Verdict | None:
    """Check an instance on one thread, without its view and its own engine, and without a search for deadlocks."""
    plain = replace(decl, engine=None, view=None)
    return try_search(lambda: check(spec, plain, replace(options, deadlock=False, threads=1), progress, engine=engine))


def try_instances(
    spec: ir.Spec, decls: Iterable[ir.InstanceDecl], options: Options, engine: Engine, progress: OnProgress = None
) -> Iterator[tuple[ir.InstanceDecl, Verdict]]:
    """Yield each instance with its verdict, until they have together used up the time or the states of the options."""
    for decl in decls:
        if options.budget.is_late or (options.states is not None and options.states <= 0):
            return
        if (verdict := try_instance(spec, decl, options, engine, progress)) is not None:
            yield decl, verdict
            if options.states is not None:
                options = replace(options, states=options.states - verdict.census.states)
