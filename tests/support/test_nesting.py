"""The stack for deeply nested definitions. Each test has its own process, because a fault would end it."""

import platform
import subprocess
import sys

import pytest

CALLS_THROUGH_C = """
from quorate.support.nesting import large_stack

def depth(_=None):
    try:
        return 1 + max(map(depth, [None]))
    except RecursionError:
        return 0

with large_stack():
    with large_stack():
        pass
    inside = depth()
print(inside, depth())
"""


@pytest.mark.skipif(platform.libc_ver()[0] != "glibc", reason="needs Linux")
def test_calls_through_c_can_use_the_large_stack_and_end_with_an_error():
    done = subprocess.run([sys.executable, "-c", CALLS_THROUGH_C], capture_output=True, text=True, check=True)
    inside, afterwards = map(int, done.stdout.split())
    assert inside > 30_000 and 1_000 < afterwards <= 8_192
