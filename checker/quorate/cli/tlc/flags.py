"""The forms that the flags of TLC have in Quorate, for users who type them from habit."""

from collections.abc import Sequence

from quorate.source import Diagnostic

_NEEDLESS = "leave it out"
_HINTS = {
    "workers": "write `--jobs N`; by default, all cores are used",
    "deadlock": "write `--no-deadlock`; `--deadlock` means the opposite",
    "config": "write `--config FILE`",
    "simulate": "use `quorate hunt`, or `quorate simulate --walks N --length N` for plain random walks",
    "depth": "write `--length N` with `quorate simulate`; `--depth N` of `quorate check` limits a whole search",
    "seed": "write `--seed N` with `quorate hunt` or `quorate simulate`",
    "continue": "write `--continue`",
    "coverage": "write `--coverage`, without a number",
    "dump": "write `--dump FILE` for the states, or `--dot FILE` for their graph",
    "dumptrace": "write `--json=FILE`, `--itf FILE.json` or `--html FILE`",
    "checkpoint": "write `--disk DIR --checkpoint TIME`",
    "metadir": "write `--disk DIR`; without it, the states stay in memory",
    "recover": "write `--disk DIR --resume`",
    "tool": "write `--json` for output that a program reads",
    "dfid": "write `--depth N`",
    "lncheck": f"{_NEEDLESS}: liveness is checked at the end, unless you write `--no-liveness`",
    "difftrace": f"{_NEEDLESS}: a run shows only the changes, unless you write `--full`",
    "nowarning": "write `--quiet`",
    **dict.fromkeys(("fp", "fpbits", "fpmem"), f"{_NEEDLESS}: whole states are stored, within `--memory SIZE`"),
    **dict.fromkeys(("modelcheck", "cleanup", "gzip", "terse", "maxsetsize", "nogeneratespecte", "view"), _NEEDLESS),
}


def flag_of_tlc(arguments: Sequence[str]) -> Diagnostic | None:
    """The error for the first argument that is a flag of TLC or of its Java, if there is one."""
    for word in arguments[: arguments.index("--") if "--" in arguments else None]:
        if hint := hint_for_flag(word):
            return Diagnostic("Q0712", f"`{word}` is a flag of TLC", hint=hint)
    return None


def hint_for_flag(word: str) -> str | None:
    """Return what to write for a flag in the other commands."""
    if word.startswith("-Xmx"):
        return "write `--memory SIZE`"
    if word.startswith("-DTLA-Library"):
        return "write `--library DIR`"
    return _HINTS.get(word[1:].lower()) if word.startswith("-") else None
