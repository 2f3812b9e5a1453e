"""The layout of help texts: options in groups, and no line break at the hyphens in their names."""

from collections.abc import Iterable

import click

_HYPHEN = "\N{NON-BREAKING HYPHEN}"

_COLUMN = 22  # longer names of options get a line of their own
_UNGROUPED = 10  # a list of so many options needs no headings
_GROUPS = {
    "Everyday": "--instance --set --write --only --invariant --watch --coverage --continue --changed --fail-fast "
    "--grow --lemma --guesses --trace --map --model --consistency --outline --variable --hide --witness --full --html "
    "--nodes --preload --glue --workload --call --replay",
    "Limits": "--time-limit --solver-limit --memory --jobs --depth --max-states --window --walks --length "
    "--seeds --seconds --calm --operations --shrink --answer-limit",
    "Input": "--config --library --without --retranslate --only-specs --format --ignore --follow --initial "
    "--negative-balances --merge --concatenate",
    "Method": "--engine --deadlock --liveness --scenarios --look --symmetry --hash-compact --assurance --finite "
    "--k --recheck --hunt --first --no-invariants --seed --cache",
    "Steering": "--from --run --via --waypoints",
    "Long searches": "--disk --disk-space --resume --checkpoint --cluster --shards",
    "Output": "--json --brief --junit --sarif --gitlab --github --itf --dump --graph --dot --by --proof-graph --smt2 "
    "--out --list --profile --color --quiet --help",
}
"""A name has one meaning in all commands, and so it has one place in their help."""


class _WholeWords(click.HelpFormatter):
    def write_text(self, text: str) -> None:
        super().write_text(text.replace("-", _HYPHEN))

    def write_dl(self, rows: Iterable[tuple[str, str]], col_max: int = 30, col_spacing: int = 2) -> None:
        super().write_dl([(name, text.replace("-", _HYPHEN)) for name, text in rows], col_max, col_spacing)

    def getvalue(self) -> str:
        return super().getvalue().replace(_HYPHEN, "-")


class HelpContext(click.Context):
    formatter_class = _WholeWords


class GroupedCommand(click.Command):
    """A command whose help lists the options under headings, if there are many."""

    def format_options(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        options = [each for each in self.get_params(ctx) if isinstance(each, click.Option)]
        rows = {max(each.opts, key=len): row for each in options if (row := each.get_help_record(ctx))}
        if len(rows) <= _UNGROUPED:
            super().format_options(ctx, formatter)
            return
        width = max(len(names) for names, _ in rows.values() if len(names) <= _COLUMN)
        groups = {title: [rows.pop(n) for n in names.split() if n in rows] for title, names in _GROUPS.items()}
        with formatter.section("Options"):  # scripts read this one section, up to the first empty line
            for title, group in {**groups, "Other": list(rows.values())}.items():
                if group:
                    formatter.write(f" {title}:\n")
                    formatter.write_dl([(names.ljust(width), text) for names, text in group], col_max=width)
