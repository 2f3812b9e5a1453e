"""`quorate explain`: prints the page of an error code or topic, or the list of all pages."""

from __future__ import annotations

from typing import TYPE_CHECKING

import click

from quorate.cli.errors import usage
from quorate.cli.exit_codes import Exit
from quorate.cli.output.console import Console

if TYPE_CHECKING:
    from quorate.report.text.style import Cell, Look


def _complete(_: click.Context, __: click.Parameter, incomplete: str) -> list[str]:
    from quorate.explain import names

    return [name for name in (*names(), "list") if name.lower().startswith(incomplete.lower())]


@click.command("explain")
@click.argument("name", metavar="CODE|TOPIC|list", shell_complete=_complete)
def command(name: str) -> Exit:
    """Explain an error code such as Q0201, or a topic such as exit-codes; `list` shows all."""
    from quorate.explain import names, page
    from quorate.report.text.style import table
    from quorate.source import did_you_mean

    console = Console()
    look = console.look
    if name == "list":
        console.out(table([[(p.code, "name"), (p.title, "plain")] for p in map(page, names())], look, indent=0))
        return Exit.OK
    try:
        found = page(name)
    except KeyError:
        hint = did_you_mean(name, names()) or "`quorate explain list` shows all codes and topics"
        raise usage("Q0718", f"there is no page `{name}`", hint) from None
    _, _, body = found.text.partition("\n")
    console.out(look.paint(f"{found.code}: {found.title}", "strong") + "\n" + body.rstrip())
    if found.code == "trust":
        console.out("\n" + _operations(look))
    return Exit.OK


def _operations(look: Look) -> str:
    """The table of operations: their syntax, their meaning in the interpreter and in logic, and where they are
    undefined.
    """
    from quorate.prove.logic.operations import OPERATIONS
    from quorate.report.text.style import table

    rows: list[list[Cell]] = [[(head, "strong") for head in ("in a spec", "interpreter", "logic")]]
    for o in OPERATIONS.values():
        if not o.examples:
            continue  # operations on networks of instances
        limits = f"; undefined where {o.undefined} ({', '.join(o.codes)})" if o.undefined else ""
        rows.append([(o.written, "name"), (o.value, "plain"), ((o.logic or "not in proofs") + limits, "plain")])
    return table(rows, look, indent=0)
