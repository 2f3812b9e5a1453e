"""A signal stops the work even if it arrives in a callback, or with a result that is discarded."""

import signal
import subprocess
import sys
import weakref

import pytest
from quorate.prove.validation import cross_check

PROGRAM = """
import ctypes, signal, sys, weakref
from quorate.cli.interrupts import Interrupts

class Noisy:
    def __del__(self):
        send()

def send(*_):
    {}

signal.signal(signal.SIGINT, signal.default_int_handler)
Interrupts().allow()
try:
    {}
    sys.exit(int("0".strip()))
except KeyboardInterrupt:
    print("stopped")
"""


def output_of(*lines):
    done = subprocess.run([sys.executable, "-c", PROGRAM.format(*lines)], capture_output=True, text=True, check=True)
    return done.stdout, done.stderr


@pytest.mark.parametrize("name", ["SIGINT", "SIGTERM"])
@pytest.mark.parametrize(
    "place", ["[Noisy(), Noisy()]", "r = weakref.ref(set(), send)", "ctypes.CFUNCTYPE(None)(send)()"]
)
def test_a_signal_in_a_callback_is_raised_after_it(name, place):
    assert output_of(f"signal.raise_signal(signal.{name})", place) == ("stopped\n", "")


def test_a_limit_that_is_reached_in_a_callback_prints_no_traceback():
    assert output_of("from quorate.support.budget import Stopped; raise Stopped('time')", "Noisy()") == ("", "")


def test_another_error_in_a_callback_is_still_printed():
    printed, errors = output_of("1 / 0", "Noisy()")
    assert not printed and "ZeroDivisionError" in errors


def test_the_time_limit_of_a_cross_check_is_not_lost_when_a_term_is_freed(monkeypatch):
    class Key:
        def __hash__(self):
            if callable(handler := signal.getsignal(signal.SIGVTALRM)):
                handler(signal.SIGVTALRM, sys._getframe())
            return 0

    terms = weakref.WeakValueDictionary({Key(): (term := set())})
    monkeypatch.setitem(globals(), "__name__", "quorate.terms")
    monkeypatch.setattr(signal, "setitimer", lambda *_: None)
    with cross_check._time_limit(1):
        monkeypatch.setattr(cross_check, "thread_time", lambda: float("inf"))
        del term
        assert not terms
        with pytest.raises(cross_check._OutOfTime):
            hash(Key())
