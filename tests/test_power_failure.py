"""What promises to survive a power failure must leave the cache of the drive, which on macOS needs `F_FULLFSYNC`."""

import errno
import fcntl
import os
import stat

import pytest
from quorate.native.disk.local import directory
from quorate.record import Recorder


def flushes(monkeypatch, error=0):
    """Act like macOS. The result collects whether each flushed descriptor is a directory."""
    found = []

    def control(descriptor, command):
        assert command == 51
        found.append(stat.S_ISDIR(os.fstat(descriptor).st_mode))
        if error:
            raise OSError(error, os.strerror(error))

    monkeypatch.setattr(fcntl, "F_FULLFSYNC", 51, raising=False)
    monkeypatch.setattr(fcntl, "fcntl", control)
    return found


@pytest.mark.parametrize("error", [0, errno.ENOTSUP])
def test_a_recorder_flushes_its_directory_and_each_step(error, tmp_path, monkeypatch):
    found = flushes(monkeypatch, error)
    with Recorder(tmp_path / "a", "a", lambda: {"x": 1}, sync=True) as recorder:
        recorder.event("tick")
        assert found == [True, False, False]


def test_a_failed_flush_is_an_error(tmp_path, monkeypatch):
    flushes(monkeypatch, errno.EIO)
    with pytest.raises(OSError, match="Input/output"):
        Recorder(tmp_path / "a", "a", dict, sync=True)


def test_a_checkpoint_is_flushed_after_its_states_and_before_its_name(tmp_path, monkeypatch):
    found, search = flushes(monkeypatch), directory.SearchDirectory(tmp_path)
    monkeypatch.setattr(directory, "encode", lambda _: b"")
    search.sync([])
    search.write_checkpoint(None)
    search.close()
    assert found == [True, False, True]
