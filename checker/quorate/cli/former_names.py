"""Options that had other names in earlier releases. An option that has no successor in its command is `hidden`."""

from __future__ import annotations

from collections.abc import Sequence
from copy import copy
from typing import Any

import click


class RenamedOption(click.Option):
    """An option that also accepts its `former` names. Help, completion and errors show only the present ones."""

    def __init__(self, names: Sequence[str], former: Sequence[str], **settings: Any) -> None:
        super().__init__(names, **settings)
        self.former = tuple(former)

    def add_to_parser(self, parser: Any, ctx: click.Context) -> None:
        super().add_to_parser(parser, ctx)
        alias = copy(self)
        alias.opts = list(self.former)
        click.Option.add_to_parser(alias, parser, ctx)


def hide_option(command: click.Command, name: str) -> None:
    """Removes a shared option from the help of one command, which still accepts it."""
    next(each for each in command.params if isinstance(each, click.Option) and name in each.opts).hidden = True
