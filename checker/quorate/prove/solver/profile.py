"""Where the time of a proof goes: CPU seconds and calls for each phase, in this process and in solver processes.

* start and front end: starting Python, and reading the specs
* obligations, text for solvers: the formulas for each property and control path, and their text
* start of solvers, solver queries: the solver processes, and the proofs for every size
* instantiation: the choice of instances for hard obligations, and their refutation
* second solver: cvc5, with `--recheck`
* grounding: formulas for a few elements of each sort, as clauses
* finite scopes: the SAT solver, which looks in them for counterexamples and hypotheses
* exploration: the instances of the file, if an obligation may be false
* kernel: the check of the plan and its results
* validation: the comparison of the network and the formulas with the interpreter
* cross-check: the interpreter's test of the proved properties
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from threading import Lock

from quorate.support.host import thread_time


@dataclass
class Profile:
    """The seconds and calls by phase. Several threads can add to it.

    `steps`: the work of solver queries and instantiation (see `budget`). `wasted`: the part that proved nothing.
    """

    phases: dict[str, tuple[float, int]] = field(default_factory=dict)
    lock: Lock = field(default_factory=Lock)
    steps: int = 0
    wasted: int = 0

    def add(self, phase: str, seconds: float) -> None:
        with self.lock:
            known = self.phases.get(phase, (0.0, 0))
            self.phases[phase] = known[0] + seconds, known[1] + 1

    def add_steps(self, steps: int, proved: bool) -> None:
        with self.lock:
            self.steps += steps
            self.wasted += 0 if proved else steps

    @contextmanager
    def phase(self, name: str) -> Iterator[None]:
        """Add the CPU time that this thread spends in the context."""
        start = thread_time()
        try:
            yield
        finally:
            self.add(name, thread_time() - start)

    def format_table(self) -> str:
        """The phases as lines of text, the longest first, and then the steps."""
        rows = sorted(self.phases.items(), key=lambda row: -row[1][0])
        return "\n".join(
            [f"{'phase':<22}{'CPU s':>8}{'calls':>8}"]
            + [f"{name:<22}{seconds:>8.2f}{calls:>8}" for name, (seconds, calls) in rows]
            + [f"solver steps: {self.steps:,}, of which {self.wasted:,} in failed queries"]
        )
