"""Follows Java's class path, from which TLC can read modules, and code that replaces their operators."""

import os
import re
import zlib
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from urllib.parse import unquote, urlsplit
from zipfile import BadZipFile, ZipFile

from quorate.tla.errors import BadModule

_CLASSES_OF_KNOWN_JARS = frozenset({"tlc2/TLC.class", "tlc2/overrides/SequencesExt.class"})
"""One of the tools, and one of the CommunityModules."""
_MODULES_OF_KNOWN_JARS = frozenset({
    "Bags", "BagsExt", "Bitwise", "CSV", "Combinatorics", "DifferentialEquations", "DyadicRationals", "FiniteSets",
    "FiniteSetsExt", "FiniteSetsExtTheorems", "FiniteSetsExt_theorems", "Folds", "FoldsTheorems", "FunctionTheorems",
    "Functions", "GraphTheorems", "GraphViz", "Graphs", "HTML", "IOUtils", "Integers", "Json", "Naturals", "Quorum",
    "QuorumTheorems", "Randomization", "RealTime", "Reals", "Relation", "SVG", "Sequences", "SequencesExt",
    "SequencesExtTheorems", "ShiViz", "Statistics", "TLC", "TLCExt", "Toolbox", "UndirectedGraphs", "VectorClocks",
    "_DotTrace", "_JsonTrace", "_Possible", "_TLAPlusCounterExample", "_TLCActionTrace", "_TLCTESpec", "_TLCTrace",
    "_TLCTracePlain", "CBOR", "_CBORTrace",
})  # fmt: skip
"""Those that they ship. Somebody can have added others to such a jar."""
_APALACHE = "tla2sany/StandardModules/Apalache.tla"
_MODULES_OF_APALACHE = frozenset({_APALACHE, "tla2sany/StandardModules/Variants.tla"})
"""The jar of Apalache has the tools and these."""
_LIST_OF_OVERRIDES = "tlc2/overrides/TLCOverrides.class"
_MANIFEST = "META-INF/MANIFEST.MF"
_MAX_MANIFEST_BYTES = 16_000_000


def refuse_unread_files(
    class_path: Sequence[str], modules: Iterable[str], read_files: Iterable[str], earlier_directories: Sequence[str]
) -> None:
    """Raise BadModule if TLC can take one of these modules, or Java code for it, from the class path.

    It may take the `read_files`. One of them hides later copies, and the `earlier_directories` come first.
    """
    read_paths = {os.path.realpath(file) for file in read_files}
    wanted = {_LIST_OF_OVERRIDES}
    for name in modules:
        is_hidden = any(os.path.realpath(Path(each, f"{name}.tla")) in read_paths for each in earlier_directories)
        wanted.add(f"{name}.class")
        wanted.update(() if is_hidden else _module_files(name))
    todo, seen = [*_expand_wildcards(class_path)], set[str]()
    while todo:
        if (real_path := os.path.realpath(place := todo.pop(0))) in seen:
            continue
        seen.add(real_path)
        if os.path.isdir(place):
            members = {name for name in wanted | _CLASSES_OF_KNOWN_JARS if os.path.isfile(place / name)}
            wanted -= {name for name in members if os.path.realpath(place / name) in read_paths}
        else:
            members, manifest = _read_jar(place)
            todo[:0] = _list_manifest_entries(manifest, place)  # Java looks there before the next entry
        if found := (members & wanted) - _shipped_files(members):
            hint = "take it off the class path, and name a directory with its modules in `-DTLA-Library=DIR`"
            raise BadModule(f"TLC can read `{min(found)}` from `{place}`, which is not supported", None, hint)


def _shipped_files(members: set[str]) -> set[str]:
    """Return the files that a known jar with these members has by itself, and that are built in here."""
    if members.isdisjoint(_CLASSES_OF_KNOWN_JARS):
        return set()
    shipped = {_LIST_OF_OVERRIDES, *(file for name in _MODULES_OF_KNOWN_JARS for file in _module_files(name))}
    return shipped | _MODULES_OF_APALACHE if _APALACHE in members else shipped


def _module_files(name: str) -> tuple[str, str]:
    return f"{name}.tla", f"tla2sany/StandardModules/{name}.tla"


def _expand_wildcards(class_path: Sequence[str]) -> Iterator[Path]:
    for entry in map(Path, filter(None, class_path)):
        yield from sorted(entry.parent.glob("*.[jJ][aA][rR]")) if entry.name == "*" else [entry]


def _read_jar(jar: Path) -> tuple[set[str], str]:
    """Return the names of its files, and its manifest. Like Java, this skips a file that is not a jar."""
    if not os.path.isfile(jar):
        return set(), ""
    try:
        archive = ZipFile(jar)
    except OSError, BadZipFile:
        return set(), ""
    with archive:
        manifests = [member for member in archive.infolist() if member.filename.upper() == _MANIFEST]
        if sum(member.file_size for member in manifests) > _MAX_MANIFEST_BYTES:
            raise _manifest_error(jar)
        try:
            return {*archive.namelist()}, b"\n".join(map(archive.read, manifests)).decode("utf-8", "surrogateescape")
        except OSError, EOFError, BadZipFile, RuntimeError, zlib.error:
            raise _manifest_error(jar) from None


def _list_manifest_entries(manifest: str, jar: Path) -> Iterator[Path]:
    """Yield the places in `Class-Path`. They are URLs, and a line that begins with a blank continues the last."""
    unfolded = re.sub(r"\r\n?", "\n", manifest).replace("\n ", "")
    for url in " ".join(re.findall(r"(?im)^Class-Path:(.*)", unfolded)).split():
        try:
            parts = urlsplit(url)
        except ValueError:
            raise _manifest_error(jar) from None
        if parts.scheme not in ("", "file") or parts.netloc not in ("", "localhost") or "\0" in unquote(url):
            raise _manifest_error(jar)
        path = os.fsdecode(unquote(parts.path, errors="surrogateescape").encode("utf-8", "surrogateescape"))
        for home in (jar.parent, Path(os.path.realpath(jar)).parent):  # the jar can be a link
            yield Path(os.path.normpath(home / path))


def _manifest_error(jar: Path) -> BadModule:
    hint = "take the jar off the class path"
    return BadModule(f"the `Class-Path` in the manifest of `{jar}` cannot be followed", None, hint)
