"""The options of the solver, which `quorate prove` and `quorate infer` share."""

from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING

import click

from quorate.cli.options import jobs_option, parse_duration, parse_memory
from quorate.cli.output.report_files import combine_options
from quorate.source import is_module
from quorate.support.budget import UNLIMITED, Budget
from quorate.support.frozen import frozen
from quorate.support.machine import cores

if TYPE_CHECKING:
    from quorate.prove.options import ProofOptions

solver_options = combine_options(
    click.option(
        "--solver-limit",
        "timeout",
        callback=parse_duration,
        metavar="SECONDS",
        help="Work for each obligation, in seconds of an idle core; default: 20.",
    ),
    click.option("--seed", type=click.IntRange(0), default=0, metavar="N", help="Seed of the solver."),
    click.option(
        "--memory",
        callback=parse_memory,
        metavar="SIZE",
        help="Memory limit, such as 2G. On Linux, it includes the solvers.",
    ),
    jobs_option(),
    click.option("--cache/--no-cache", default=True, help="Reuse earlier proofs."),
    click.option("--hunt/--no-hunt", default=True, help="Hunt briefly for a violation if an obligation fails."),
)


@frozen
class SolverOptions:
    """The values of `solver_options`, and of the further options that `prove` has for the solver."""

    timeout: float | None
    seed: int
    memory: int | None
    jobs: int | None
    cache: bool
    hunt: bool
    only: tuple[str, ...] = ()
    smt2: str | None = None
    recheck: bool = False
    profile: bool = False

    @property
    def may_reuse_verdict(self) -> bool:
        """Whether an earlier proof can be the answer. Each option that is not named here asks for other work."""
        return self == SolverOptions(self.timeout, self.seed, self.memory, self.jobs, cache=True, hunt=self.hunt)

    def load_time_limit(self, files: Sequence[str]) -> float | None:
        """The limit of the solver also ends a spec that takes too long to load. A translation can need much longer."""
        return None if any(map(is_module, files)) else self.timeout

    def proof_options(self, total: Budget = UNLIMITED) -> ProofOptions:
        """Return the options of one proof with this budget."""
        from quorate.check.engines import engine
        from quorate.prove.options import Audit, ProofOptions, Recall
        from quorate.report.formats.cache import VerdictCache

        return ProofOptions(
            self.timeout or 20.0,
            total=total,
            seed=self.seed,
            jobs=self.jobs or cores(),
            cache=self.cache,
            only=self.only,
            audit=Audit(Path(self.smt2) if self.smt2 else None, self.recheck),
            recall=Recall(VerdictCache.default() if self.cache and not self.profile else None),
            engine=engine("auto"),
        )
