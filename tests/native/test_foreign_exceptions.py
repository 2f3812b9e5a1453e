"""An exception of a caller's callback or signal handler must not leave a search running on freed memory."""

import sys
import threading
from itertools import count

import psutil
import pytest
from quorate.native.build import STACK_BYTES, use_large_stacks
from quorate.native.library import run_in_thread


def test_the_search_has_ended_when_the_exception_arrives():
    stopped, ended = threading.Event(), []
    with pytest.raises(ZeroDivisionError):
        run_in_thread(lambda: ended.append(stopped.wait(60)), lambda: 1 / 0, 0.01, lambda _: stopped.set())
    assert ended == [True]


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="needs Linux")
def test_an_error_keeps_no_stack_of_a_thread():
    use_large_stacks()
    errors, reserved = [], []
    for _ in range(8):
        with pytest.raises(ZeroDivisionError) as error:
            run_in_thread(lambda: 1 / 0, lambda: None, 1, lambda _: None)
        errors.append(error)
        reserved.append(psutil.Process().memory_info().vms)
    assert reserved[-1] - reserved[0] < 4 * STACK_BYTES


@pytest.mark.parametrize("moment", range(24))
def test_an_interrupt_at_any_moment_of_the_wait_stops_the_function(moment):
    """Python raises it when a function begins, or when one of C returns."""
    stopped, causes, results, passed = threading.Event(), [], [], count()

    def interrupt(frame, event, _):
        if event in ("call", "c_return") and next(passed) == moment:
            raise KeyboardInterrupt

    def stop(cause):
        causes.append(cause)
        stopped.set()

    def watch():
        if not causes:
            sys.setprofile(interrupt)

    def wait():
        results.append(run_in_thread(lambda: stopped.wait(60), watch, 0.001, stop))

    (waiting := threading.Thread(target=wait, daemon=True)).start()
    waiting.join(60)
    assert (results, causes) == ([True], ["interrupted"])


def test_the_function_never_begins_after_an_interrupt_while_its_thread_starts(monkeypatch):
    has_begun, start = threading.Event(), threading.Thread.start

    def interrupted(thread):
        start(thread)
        raise KeyboardInterrupt

    monkeypatch.setattr(threading.Thread, "start", interrupted)
    with pytest.raises(KeyboardInterrupt):
        run_in_thread(has_begun.set, lambda: None, 0.01, lambda _: None)
    assert not has_begun.wait(0.1)
