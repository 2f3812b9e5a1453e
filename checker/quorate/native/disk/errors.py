"""The failures of a search on disk. Shards on other machines raise them as well, so they can be pickled."""

from quorate.search.answer import End


class DiskError(Exception):
    """An error for the user. The arguments are the code, the message and the hint of a diagnostic."""


class DamagedFile(DiskError):
    """A file is missing, or does not have the content that was written."""


class SearchSuspended(Exception):
    """The search must end here, and can be resumed."""

    def __init__(self, end: End) -> None:
        super().__init__(end)
        self.end = end


class ListsTooShort(Exception):
    """A state does not fit into the lists of the program."""


class ShardLost(Exception):
    """The process or the machine of a shard no longer answers."""


def unusable_error(
    path: object, reason: str, hint: str = "choose a new or empty directory on a local disk"
) -> DiskError:
    return DiskError("Q0761", f"`--disk`: `{path}` {reason}", hint)


def resume_error(path: object, reason: str, remedy: str = "repeat the original command with `--resume`") -> DiskError:
    hint = f"{remedy}, or start again in an empty directory"
    return DiskError("Q0762", f"the search in `{path}` cannot be resumed: {reason}", hint)


def damage_error(path: object) -> DamagedFile:
    hint = "restore the file and use `--resume`, or start again in an empty directory"
    return DamagedFile("Q0763", f"`{path}` is missing or damaged", hint)


def cluster_error(reason: str, hint: str) -> DiskError:
    return DiskError("Q0764", f"`--cluster`: {reason}", hint)
