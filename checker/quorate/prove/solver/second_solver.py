"""Independent check of proved obligations: their text in SMT-LIB 2, and the answers of cvc5."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import closing
from functools import partial

from quorate.prove.solver.process.worker_pool import Child
from quorate.prove.solver.results import Discharged
from quorate.prove.solver.smtlib import comment
from quorate.prove.solver.threads import Threads
from quorate.support.frozen import frozen


@frozen
class Opinion:
    """The answer of cvc5 for an obligation: `unsat` agrees, `sat` contradicts, and anything else is undecided."""

    obligation: str
    answer: str


def files(results: Iterable[Discharged]) -> Iterator[tuple[str, str]]:
    """A file name and an SMT-LIB 2 text for each obligation that a solver proved; each text is unsatisfiable."""
    for number, r in enumerate(results, start=1):
        if r.script is not None:
            name = re.sub(r"[^A-Za-z0-9_.]+", "-", r.obligation.name).strip("-")[:80]
            yield f"{number:03}-{name}.smt2", f"{comment(r.obligation.name)}\n{r.script.text}"


def opinions(results: Iterable[Discharged], seconds: float, jobs: int) -> tuple[Opinion, ...] | None:
    """The answers of cvc5 for all obligations that a solver proved; None if cvc5 is not installed."""
    proved = [r for r in results if r.script is not None]
    threads: Threads[Discharged, Opinion] = Threads(jobs)
    with closing(threads):
        found = tuple(future.result() for future in [threads.submit(partial(_ask, seconds), r) for r in proved])
    return None if any(o.answer == "missing" for o in found) else found


def rechecked(results: Sequence[Discharged], seconds: float, jobs: int) -> tuple[tuple[Discharged, ...], tuple[str]]:
    """The results after a check with cvc5, and a note about it. An obligation that cvc5 contradicts is undecided."""
    checked = opinions(results, seconds, jobs)
    if checked is None:
        return tuple(results), ("the proof was not checked with cvc5, which is not installed",)
    if against := [o.obligation for o in checked if o.answer == "sat"]:
        why = "cvc5 contradicts its proof"
        kept = (Discharged(r.obligation, "unknown", reason=why) if r.obligation.name in against else r for r in results)
        return tuple(kept), (f"cvc5 contradicts: {', '.join(against)}",)
    undecided = [o.obligation for o in checked if o.answer != "unsat"]
    note = f"cvc5 agrees on {len(checked) - len(undecided)} of {len(checked)} obligations"
    return tuple(results), (note + (f"; undecided by cvc5: {', '.join(undecided)}" if undecided else ""),)


def _ask(seconds: float, r: Discharged) -> Opinion:
    assert r.script is not None
    with closing(Child()) as child:
        answer = child.ask({"op": "recheck", "text": r.script.text, "ms": int(seconds * 1000)}, seconds + 1.0)
    return Opinion(r.obligation.name, str(answer["answer"]))
