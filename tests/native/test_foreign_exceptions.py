"""An exception of a caller's callback or signal handler must not leave a search running on freed memory."""

import threading

import pytest
from quorate.native.library import in_thread


def test_the_search_has_ended_when_the_exception_arrives():
    stopped, ended = threading.Event(), []
    with pytest.raises(ZeroDivisionError):
        in_thread(lambda: ended.append(stopped.wait(60)), lambda: 1 / 0, 0.01, lambda _: stopped.set())
    assert ended == [True]
