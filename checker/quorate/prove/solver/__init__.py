"""Solver processes and the strategies for them. The entry point is `discharge`.

Most obligations are easy, so the time goes into preparations and failed attempts. To keep both short:

* A batch of obligations shares a solver context, which costs as much as an easy query. Each query has a solver of its
  own, so it cannot use what another one assumed. Idle processes are used again, also for the next proof.
* Obligations about one property usually need the same facts. These are found for one, and then tried for the others.
* Lemmas about logs produce new terms without end, so early queries allow only short chains of quantifier instances.
* If Z3 finds no more instances, more triggers take milliseconds where instantiation from models takes seconds.
* If both fail, `instantiation` chooses the instances. It is slower for easy obligations, but needs no triggers.
* The SAT solver gets only the clauses that its queries depend on, in the direction in which they use them.

The SAT solver is that of Z3. CryptoMiniSat is no faster for Raft, and lacks wheels for some supported systems. The
package that has MiniSat bundles a solver whose licence forbids commercial use.

**The solver's limit is counted in its own steps,** so the load does not change which obligations are proved. A solver
that hangs is stopped after ten times the expected time plus half a minute.
"""
