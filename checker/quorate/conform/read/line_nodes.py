"""The node that wrote a line of a text log, if the pattern does not name it. Several nodes can share one file."""

import re
from collections.abc import Collection
from pathlib import Path

from quorate.conform.read.events import TraceLine
from quorate.files import read_error
from quorate.support.frozen import frozen

PATH_HINT = r"begin the map file with a pattern for the path, such as `file = '(?P<node>[^/]+)/[^/]+$'`"

_PLAIN_NAME = re.compile(r"[^\d.]*\d{0,5}|\d{1,3}(\.\d{1,3}){3}")  # it cannot contain a date or a second number
_SUFFIXES = re.compile(r"(\.(log|txt|out)([.-][\d_.-]*\d)?)?(\.(gz|bz2|xz|zst))?$", re.IGNORECASE)

_LEVEL = re.compile(
    r"trace|debug|info|notice|warn(ing)?|error|fatal|critical|fine(r|st)?|severe|[tdiwef]", re.IGNORECASE
)
_USUAL_PREFIXES = (
    re.compile(r"(?P<node>[A-Za-z][\w.@-]*) +\| "),  # docker compose logs
    re.compile(r"\[pod/(?P<node>[^]]+)\] "),  # kubectl logs --prefix
    re.compile(r"(?P<node>[\w./-]+)\.log:"),  # grep
)
"""These only cause an error: the name can also be that of a thread, and a node that is split in two hides faults."""


@frozen
class NodePatterns:
    """The keys of a map file that find nodes. Each has the group `node`.

    `file` is searched in the path of a log, and `prefix` at the start of a line. `identity` finds a name that is the
    same in all lines of a node. `one_node`: the map file says that no line has a prefix.
    """

    file: re.Pattern[str] | None = None
    prefix: re.Pattern[str] | None = None
    identity: re.Pattern[str] | None = None
    one_node: bool = False

    def node_in_path(self, file: str) -> str:
        """The node in the path of a log. Raises SpecError (Q1004)."""
        if self.file is None:
            return _SUFFIXES.sub("", Path(file).name)
        if not (found := self.file.search(file)) or not found["node"]:
            raise read_error("Q1004", file, "`file` in the map file finds no node in this path", PATH_HINT)
        return found["node"]

    def split_prefix(self, text: str) -> tuple[str | None, str]:
        """The node in the prefix of a line, and the rest of the line."""
        found = self.prefix.match(text) if self.prefix else None
        return (found["node"], text[found.end() :]) if found and found["node"] else (None, text)


class LineNodes:
    """The nodes of the events of one file. `in_paths` are the nodes in the paths of all logs.

    All logs share `owners`, which has the node of each id so far.
    """

    def __init__(self, patterns: NodePatterns, file: str, in_paths: Collection[str], owners: dict[str, str]) -> None:
        self._owners = owners
        self._patterns, self._node = patterns, patterns.node_in_path(file)
        self._unclear = patterns.file is None and _may_be_rotated(self._node, in_paths)
        self._has_prefix: dict[bool, int] = {}  # each of these has the first line with such a value
        self._prefixes: dict[re.Pattern[str], tuple[str, int]] = {}
        self._identities: dict[str, tuple[str, int]] = {}

    def node_of_line(self, where: TraceLine) -> str:
        """The node of a line with an event. Raises SpecError (Q1004) if the events of two nodes can be confused."""
        prefix, _ = self._patterns.split_prefix(where.text)
        self._has_prefix.setdefault(prefix is not None, where.line)
        if len(self._has_prefix) > 1:
            message = (
                f"`prefix` of the map file matches line {self._has_prefix[True]}, but not {self._has_prefix[False]}"
            )
            raise where.error("Q1004", message, "change `prefix`, or give each node a file of its own")
        if prefix is None:
            self._check_file(where)
        self._check_identity(prefix or self._node, where)
        return prefix or self._node

    def _check_file(self, where: TraceLine) -> None:
        if self._unclear:
            hint = "begin the map file with a pattern for the node, such as `file = '(?P<node>[^/._-]+)[^/]*$'`"
            raise read_error(
                "Q1004", where.file, f"`{self._node}` can be a node, or a rotated log of another one", hint
            )
        for usual in () if self._patterns.one_node else _USUAL_PREFIXES:
            if (found := usual.match(where.text)) and not _LEVEL.fullmatch(found["node"]):
                first, line = self._prefixes.setdefault(usual, (found["node"], where.line))
                if first != found["node"]:
                    message = f"this line is from `{found['node']}`, but line {line} of the same file is from `{first}`"
                    hint = (
                        f"begin the map file with `prefix = '{usual.pattern}'` if these are nodes, else `prefix = ''`"
                    )
                    raise where.error("Q1004", message, hint)

    def _check_identity(self, node: str, where: TraceLine) -> None:
        if self._patterns.identity and (found := self._patterns.identity.search(where.text)) and found["node"]:
            first, line = self._identities.setdefault(node, (found["node"], where.line))
            if first != found["node"]:
                message = f"`{node}` has the id {found['node']} here, but {first} in line {line}"
                hint = "give each node a file of its own, or set `prefix` in the map file to a pattern for its name"
                raise where.error("Q1004", message, hint)
            if (owner := self._owners.setdefault(first, node)) != node:
                hint = "if they are one node, join their logs, and let `prefix` in the map file find the same name"
                raise where.error("Q1004", f"`{node}` and `{owner}` both have the id {first}", hint)


def _may_be_rotated(name: str, names: Collection[str]) -> bool:
    return any(
        not _PLAIN_NAME.fullmatch(name) or re.search(rf"(^|[\W_]){re.escape(other)}($|[\W_]|(?<!\d)\d)", name)
        for other in names
        if other != name
    )
