"""The main module of PySyncObj, as released or with the corrections of the case study."""

import inspect
from importlib import import_module
from types import ModuleType
from typing import Any

CORRECTIONS = (
    (
        "                if len(prevEntries) > 1:\n",
        "                known = 0\n"
        "                for ours, theirs in zip(prevEntries[1:], newEntries):\n"
        "                    if ours[2] != theirs[2]:\n"
        "                        break\n"
        "                    known += 1\n"
        "                prevLogIdx += known\n"
        "                prevEntries, newEntries = prevEntries[known:], newEntries[known:]\n"
        "                leaderCommitIndex = min(leaderCommitIndex, prevLogIdx + len(newEntries))\n"
        "                if newEntries and len(prevEntries) > 1:\n",
    ),
    (
        "            'type': 'next_node_idx',\n",
        "            'type': 'next_node_idx', 'term': self.__raftCurrentTerm,\n",
    ),
    (
        "            if message['type'] == 'next_node_idx':\n",
        "            if message['type'] == 'next_node_idx' and message['term'] == self.__raftCurrentTerm:\n",
    ),
    (
        "                if reset:\n",
        "                if reset and nextNodeIdx < self.__raftNextIndex[node]:\n",
    ),
)
"""Lines of `syncobj.py`, each with its replacement."""


def read_library(corrected: bool) -> str:
    """Return the source of the module `pysyncobj.syncobj`. The installed files do not change."""
    text = inspect.getsource(import_module("pysyncobj.syncobj"))
    for old, new in CORRECTIONS if corrected else ():
        if text.count(old) != 1:
            raise RuntimeError("the corrections are for another version: pip install pysyncobj==0.3.17")
        text = text.replace(old, new)
    return text


def load_library(corrected: bool) -> Any:
    """Return a new copy of the module `pysyncobj.syncobj`."""
    module = ModuleType("pysyncobj.syncobj")
    module.__package__ = "pysyncobj"
    exec(compile(read_library(corrected), "<pysyncobj.syncobj>", "exec"), vars(module))
    return module
