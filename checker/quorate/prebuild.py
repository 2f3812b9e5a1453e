"""`python -m quorate.prebuild` adds the tables of the parser, and the C that no model changes, to a built package.

`setup.py` runs it for each wheel, with only the libraries that `build-system` in pyproject.toml requires. Each
installation from source waits for it, so it compiles only what a usual check needs. The rest is compiled at its first
use, as is everything if the compiler fails here.
"""

import shutil
import sys
from concurrent.futures import ThreadPoolExecutor

from quorate.hunt import novelty
from quorate.hunt.fair_walker import FairWalker
from quorate.language.syntax.parser import prebuild_tables
from quorate.native import build
from quorate.native.build import BREADTH_FIRST, FAIR_RUNS, BuildError, CompileJob
from quorate.native.evaluator import library as spec_evaluator
from quorate.native.kernels import QUICK, include_line, runtime_job
from quorate.native.walks.walker import Walker
from quorate.support import machine, prebuilt
from quorate.tla.direct.encoding import image
from quorate.tla.direct.evaluator.interface import Kernel

LEVEL_FOR_MODULES = "-O1"
"""It compiles in two thirds of the time of `-O2`, and searches as fast."""


def prebuilt_jobs() -> list[CompileJob]:
    """The programs of a wheel. Those that take longest to compile come first."""
    for_modules, for_specs = include_line(image.SOURCE), include_line(spec_evaluator.SOURCE)
    return [
        *(CompileJob(for_modules, defines, LEVEL_FOR_MODULES, file) for file, defines in (x.value for x in Kernel)),
        *map(runtime_job, (FairWalker.RUNTIME, novelty.SOURCE, Walker.RUNTIME)),
        *(CompileJob(for_specs, spec_evaluator.liveness_macros(sorts), QUICK, FAIR_RUNS) for sorts in range(3)),
        *(CompileJob(for_specs, spec_evaluator.safety_macros(view), QUICK, BREADTH_FIRST) for view in (False, True)),
    ]


def main() -> None:
    shutil.rmtree(prebuilt.DIRECTORY, ignore_errors=True)  # an earlier build may have left files
    prebuilt.DIRECTORY.mkdir()
    with ThreadPoolExecutor(machine.cores()) as pool:
        tables = pool.submit(prebuild_tables)
        try:
            build.prebuild_search()
            list(pool.map(build.prebuild, prebuilt_jobs()))
            build.prebuild(build.PROBE)  # it shows that the others exist
        except BuildError as error:
            print(f"warning: C code will be compiled at its first use, because {error}", file=sys.stderr)
        tables.result()


if __name__ == "__main__":
    main()
