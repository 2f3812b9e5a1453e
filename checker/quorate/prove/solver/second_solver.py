"""Independent check of proved obligations: their text in SMT-LIB 2, and the answers of cvc5.

cvc5 does not find the quantifier instances for the hardest obligations, so it gets those that `instantiation` finds.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import closing
from dataclasses import replace
from functools import partial
from importlib.util import find_spec

from quorate.prove.solver.budget import hang_timeout_seconds, seconds_to_steps
from quorate.prove.solver.phases import Query
from quorate.prove.solver.process.requests import Recheck
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.queries import QuerySession, QueryWriter
from quorate.prove.solver.results import DischargeResult
from quorate.prove.solver.smtlib import Script, smtlib_comment
from quorate.prove.solver.strategies import ENCODINGS
from quorate.prove.solver.threads import DaemonThreadPool
from quorate.support.host import install_command

_SHARES = (0.01, 0.05, 0.2)  # of the work for an obligation, for each attempt in a round


def smtlib_files(results: Iterable[DischargeResult]) -> Iterator[tuple[str, str]]:
    """A file name and an SMT-LIB 2 text for each obligation that a solver proved; each text is unsatisfiable."""
    for number, r in enumerate(results, start=1):
        if r.script is not None:
            name = re.sub(r"[^A-Za-z0-9_.]+", "-", r.obligation.name).strip("-")[:80]
            yield f"{number:03}-{name}.smt2", f"{smtlib_comment(r.obligation.name)}\n{r.script.text}"


def recheck_with_cvc5(
    results: Sequence[DischargeResult], writer: QueryWriter, seconds: float, jobs: int
) -> tuple[tuple[DischargeResult, ...], tuple[str]]:
    """The results after a check with cvc5, and a note about it. A solver's proof remains only if cvc5 confirms it."""
    proved = [r for r in results if r.status == "proved"]
    solved = [r for r in proved if not r.obligation.decided]
    if find_spec("cvc5") is None:
        unconfirmed = {
            r.obligation: "its proof is not confirmed, since cvc5 is not installed" for r in solved or proved
        }
        note = f"`--recheck` needs cvc5: install it with `{install_command('cvc5')}`"
    else:
        threads: DaemonThreadPool[str] = DaemonThreadPool(jobs)
        with closing(threads):
            futures = {r.obligation: threads.submit(partial(_ask_cvc5, writer, seconds, r)) for r in solved}
            answers = {o: future.result() for o, future in futures.items()}
        unconfirmed = {o: "cvc5 does not confirm its proof" for o, answer in answers.items() if answer != "unsat"}
        note = f"cvc5 agrees on {len(answers) - len(unconfirmed)} of {len(answers)} obligations"
        if against := [o for o, answer in answers.items() if answer == "sat"]:
            unconfirmed |= dict.fromkeys(against, "cvc5 contradicts its proof")
            note = f"cvc5 contradicts: {', '.join(o.name for o in against)}"
    undecided = {o: DischargeResult(o, "unknown", reason=reason) for o, reason in unconfirmed.items()}
    return tuple(undecided.get(r.obligation, r) for r in results), (note,)


def _ask_cvc5(writer: QueryWriter, seconds: float, r: DischargeResult) -> str:
    """The answer of cvc5 for an obligation: `unsat` agrees, `sat` contradicts, and anything else is undecided."""
    with closing(SolverProcess(writer.profile)) as child:
        requests = _recheck_requests(QuerySession(writer, child), seconds, r)
        answers = (child.ask(request, hang_timeout_seconds(request["steps"]))["answer"] for request in requests)
        return next((answer for answer in answers if answer in ("unsat", "sat")), "unknown")


def _recheck_requests(session: QuerySession, seconds: float, r: DischargeResult) -> Iterator[Recheck]:
    """Texts that Z3 has refuted, the most promising first. The obligation holds if one of them is unsatisfiable."""
    assert r.script is not None and r.query is not None
    if ENCODINGS[r.query.encoding].style.skolem:  # the same search finds the same instances again
        yield from _ground_instance_requests(session, r.script, replace(r.query, seconds=seconds))
    o = r.obligation
    unused = {f.name for f in o.facts}.difference(r.used)
    core = replace(r.script, assertions=tuple(a for a in r.script.assertions if a[0] not in unused))
    for seed, share in enumerate(_SHARES):
        yield Recheck(op="recheck", text=core.text, enumerate=True, steps=seconds_to_steps(share * seconds))
        query = Query("instances", "all", share * seconds, seed)
        yield from _ground_instance_requests(
            session, session.writer.write_script(o, [f for f in o.facts if f.name in r.used], query), query
        )
    yield Recheck(op="recheck", text=r.script.text, enumerate=False, steps=seconds_to_steps(seconds))


def _ground_instance_requests(session: QuerySession, script: Script, query: Query) -> Iterator[Recheck]:
    """The ground instances that refute a script, if the query finds them."""
    limit = seconds_to_steps(query.seconds)
    if text := session.ask_solver(script, query, limit, export=True).get("text"):
        yield Recheck(op="recheck", text=text, enumerate=False, steps=limit)
