"""Independent check of proved obligations: their text in SMT-LIB 2, and the answers of cvc5."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import closing
from functools import partial

from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.results import Discharged
from quorate.prove.solver.smtlib import comment
from quorate.prove.solver.threads import Threads
from quorate.support.host import install_command

_DOUBTS = {"sat": "cvc5 contradicts its proof", "missing": "its proof is not confirmed, since cvc5 is not installed"}


def files(results: Iterable[Discharged]) -> Iterator[tuple[str, str]]:
    """A file name and an SMT-LIB 2 text for each obligation that a solver proved; each text is unsatisfiable."""
    for number, r in enumerate(results, start=1):
        if r.script is not None:
            name = re.sub(r"[^A-Za-z0-9_.]+", "-", r.obligation.name).strip("-")[:80]
            yield f"{number:03}-{name}.smt2", f"{comment(r.obligation.name)}\n{r.script.text}"


def rechecked(results: Sequence[Discharged], seconds: float, jobs: int) -> tuple[tuple[Discharged, ...], tuple[str]]:
    """The results after a check with cvc5, and a note about it. A solver's proof remains only if cvc5 confirms it."""
    proved = [r for r in results if r.status == "proved" and not r.obligation.decided]
    threads: Threads[str] = Threads(jobs)
    with closing(threads):
        answers = [future.result() for future in [threads.submit(partial(_ask, seconds, r)) for r in proved]]
    doubts = {r.obligation.name: answer for r, answer in zip(proved, answers, strict=True) if answer != "unsat"}

    def confirmed(r: Discharged) -> Discharged:
        if (answer := doubts.get(r.obligation.name)) is None:
            return r
        return Discharged(r.obligation, "unknown", reason=_DOUBTS.get(answer, "cvc5 does not confirm its proof"))

    note = f"cvc5 agrees on {len(answers) - len(doubts)} of {len(answers)} obligations"
    if against := [name for name, answer in doubts.items() if answer == "sat"]:
        note = f"cvc5 contradicts: {', '.join(against)}"
    elif "missing" in doubts.values():
        note = f"`--recheck` needs cvc5: install it with `{install_command('cvc5')}`"
    return tuple(map(confirmed, results)), (note,)


def _ask(seconds: float, r: Discharged) -> str:
    """The answer of cvc5 for an obligation: `unsat` agrees, `sat` contradicts, and anything else is undecided."""
    assert r.script is not None
    with closing(SolverProcess()) as child:
        answer = child.ask({"op": "recheck", "text": r.script.text, "ms": int(seconds * 1000)}, seconds + 1.0)
    return answer["answer"]
