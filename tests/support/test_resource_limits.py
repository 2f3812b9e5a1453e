"""A guard never outlives its `with` statement."""

import signal
import sys

import pytest
from quorate.support.budget import Stopped
from quorate.support.resource_limits import ResourceGuard


def stop():
    raise Stopped("time")


def test_a_signal_at_the_end_of_the_work_leaves_no_timer():
    def signal_on_exit(frame, event, _):
        if event == "call" and frame.f_code.co_name == "__exit__":
            signal.raise_signal(signal.SIGALRM)

    before = signal.getsignal(signal.SIGALRM)
    try:
        with ResourceGuard(600, tick=stop):
            sys.setprofile(signal_on_exit)
    finally:
        sys.setprofile(None)
        timer = signal.setitimer(signal.ITIMER_REAL, 0)
    assert (timer, signal.getsignal(signal.SIGALRM)) == ((0, 0), before)


def test_a_signal_during_the_work_stops_it():
    with pytest.raises(Stopped), ResourceGuard(600, tick=stop):
        signal.raise_signal(signal.SIGALRM)
    assert signal.getitimer(signal.ITIMER_REAL) == (0, 0)
