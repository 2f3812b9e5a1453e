"""The store of all caches: damage, failed writes, and the deletion of old entries."""

import os
from pathlib import Path

import pytest
from quorate.support import store as module
from quorate.support.digests import digest, source_digest
from quorate.support.store import Store


@pytest.mark.parametrize("content", [b"", b"\n", b"two\nlines\n", bytes(range(256))])
def test_entry_is_returned_whole_or_not_at_all(tmp_path, content):
    store = Store(tmp_path / "new")
    path = store.put("a", content)
    assert store.get("a") == content and store.path("a") == path and store.get("b") is None
    whole = path.read_bytes()
    for at in range(len(whole)):
        for damaged in (whole[:at], whole[:at] + bytes([whole[at] ^ 1]) + whole[at + 1 :]):
            path.write_bytes(damaged)
            assert store.get("a") is None and store.path("a") is None


def test_entry_under_another_name_is_damaged(tmp_path):
    store = Store(tmp_path)
    store.put("a", b"proved").rename(tmp_path / "b")
    assert store.get("b") is None


def test_failed_write_keeps_the_old_entry_and_leaves_no_file(tmp_path, monkeypatch):
    def full(path, content):
        path.write_text("half")
        raise OSError("no space left")

    store = Store(tmp_path)
    store.put("a", b"old")
    monkeypatch.setattr(Path, "write_bytes", full)
    assert store.put("a", b"new") is None
    assert store.get("a") == b"old" and os.listdir(tmp_path) == ["a"]


def test_least_recently_used_entries_are_deleted_but_no_other_files(tmp_path, monkeypatch):
    monkeypatch.setattr(module, "_MAX_ENTRIES", 5)
    store, names = Store(tmp_path), [digest(str(number)) + ".so" for number in range(5)]
    (tmp_path / "notes.txt").touch()
    os.utime(tmp_path / "notes.txt", (0, 0))
    for age, name in enumerate(names[:4]):
        os.utime(store.put(name, b"x"), (1000 + age, 1000 + age))
    store.get(names[0])
    store.put(names[4], b"x")
    assert set(os.listdir(tmp_path)) == {"notes.txt", names[0], *names[2:]}


def test_source_digest_covers_python_the_grammar_and_c(tmp_path):
    (tmp_path / "below").mkdir()
    found = set()
    for name in ("a.py", "below/b.lark", "below/c.c", "d.h", "ignored.pyc"):
        (tmp_path / name).write_text("x")
        found.add(source_digest.__wrapped__(tmp_path))
    assert len(found) == 4
