"""Writes `tla/library/words.json` from the jars that TLA2TOOLS and COMMUNITY_MODULES name.

Run `python -m tests.tla.recorded_words` to follow another version of TLC.
"""

import json
import os
from pathlib import Path
from zipfile import ZipFile

from quorate.source import Source
from quorate.tla.read import word_order
from quorate.tla.read.module_words import read_words
from quorate.tla.read.modules import _WITHOUT_OPERATORS, parse_file

LIBRARY = Path(word_order.__file__).parents[1] / "library"


def read_jars():
    """The text of each module. TLC prefers its own to one of the community."""
    texts = {}
    for variable, folder in (("COMMUNITY_MODULES", "."), ("TLA2TOOLS", "tla2sany/StandardModules")):
        with ZipFile(os.environ[variable]) as jar:
            paths = (Path(name) for name in jar.namelist())
            texts |= {
                path.stem: jar.read(path.as_posix()).decode().replace("\r\n", "\n")
                for path in paths
                if path.suffix == ".tla" and path.parent == Path(folder)
            }
    return texts


def derive_words():
    """The entries for the modules that Quorate offers, and for all that these import."""
    texts, entries = read_jars(), {}
    todo = [word_order.TRACE_MODULE, *_WITHOUT_OPERATORS, *(path.stem for path in LIBRARY.glob("*.tla"))]
    for name in todo:  # the list grows
        if name in texts and name not in entries:
            words = read_words(parse_file(Source(name, texts[name]), name, in_library=True)[0])
            assert not words.nested and not words.unordered, name
            lists = {key: " ".join(getattr(words, key)) for key in ("extends", "instances", "tokens")}
            entries[name] = {**lists, "strings": [*filter(word_order.PLAIN_WORD.fullmatch, words.strings)]}
            todo += (*words.extends, *words.instances)
    return entries


if __name__ == "__main__":
    lines = (f"{json.dumps(name)}: {json.dumps(entry)}" for name, entry in sorted(derive_words().items()))
    (LIBRARY / "words.json").write_text("{\n" + ",\n".join(lines) + "\n}\n")
