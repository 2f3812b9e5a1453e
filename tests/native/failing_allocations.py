"""A program that repeats a command, and lets the first, the second, … allocation of the C runtimes fail.

    python failing_allocations.py DIRECTORY ARGUMENT...

An allocation is a call of `calloc` and its relatives, of `mmap` or of `pthread_create`. The program prints one line
of JSON for each run, with the exit code and the output. No allocation fails in the last run. NUMBER in an argument
stands for the number of the run.
"""

import contextlib
import ctypes
import io
import itertools
import json
import sys
from pathlib import Path

from quorate.cli import run
from quorate.native import build

COUNTER = """
long until_failure;
int fails(void) { return __atomic_sub_fetch(&until_failure, 1, __ATOMIC_RELAXED) == 0; }
"""

HEADER = """
#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/mman.h>
int fails(void);
#define malloc(...) (fails() ? NULL : malloc(__VA_ARGS__))
#define calloc(...) (fails() ? NULL : calloc(__VA_ARGS__))
#define realloc(...) (fails() ? NULL : realloc(__VA_ARGS__))
#define posix_memalign(...) (fails() ? ENOMEM : posix_memalign(__VA_ARGS__))
#define mmap(...) (fails() ? MAP_FAILED : mmap(__VA_ARGS__))
#define pthread_create(...) (fails() ? EAGAIN : pthread_create(__VA_ARGS__))
"""


def main(directory: Path, *arguments: str) -> None:
    counter = ctypes.CDLL(build.build(build.CompileJob(COUNTER, (), "-O1", kernel=None))._name, ctypes.RTLD_GLOBAL)
    until_failure = ctypes.c_long.in_dll(counter, "until_failure")
    (directory / "failing.h").write_text(HEADER)
    build.FLAGS = (*build.FLAGS, "-include", str(directory / "failing.h"))
    build._SEARCH_OPTIONS = (*build._SEARCH_OPTIONS, "-include", str(directory / "failing.h"))
    for number in itertools.count(1):
        until_failure.value, output = number, io.StringIO()
        with contextlib.redirect_stdout(output), contextlib.redirect_stderr(output):
            code = run([argument.replace("NUMBER", str(number)) for argument in arguments])
        print(json.dumps([code, " ".join(output.getvalue().split())]), flush=True)
        if until_failure.value > 0:
            return


if __name__ == "__main__":
    main(Path(sys.argv[1]), *sys.argv[2:])
