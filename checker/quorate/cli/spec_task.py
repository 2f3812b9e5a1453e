"""Arguments shared by `conform` and `generate`: a spec, its sizes and constants, and limits of the search."""

import functools
from collections.abc import Callable, Collection
from typing import TYPE_CHECKING, Any

import click

from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit
from quorate.cli.load_specs import read_specs
from quorate.cli.options import max_states_option, set_option, time_limit_option
from quorate.cli.output.console import Console
from quorate.language.ir import Spec
from quorate.source import SpecError
from quorate.support.frozen import frozen
from quorate.support.resource_limits import ResourceGuard

if TYPE_CHECKING:
    from quorate.tla.loading import LoadedModule
    from quorate.tla.request import ModuleOptions

_WORK_PER_ASSUMPTION = 1_000_000


@frozen
class SpecTask:
    path: str
    overrides: dict[str, str]
    states: int
    timeout: float | None

    def load(self, console: Console, irrelevant: Collection[str] = ()) -> Spec:
        """Loads the spec, and prints the warnings that are not `irrelevant`. Raises SpecError if it has errors."""
        with ResourceGuard(self.timeout):
            found = read_specs([self.path])
        console.diagnose(each for each in found.warnings if each.code not in irrelevant)
        if found.errors:
            raise SpecError(found.errors)
        return found.loaded[0][1].spec

    def load_module(self, choice: ModuleOptions, console: Console) -> LoadedModule:
        """Loads the module with its only configuration, and prints the warnings. Raises SpecError."""
        from quorate.ci.models import chosen_requests
        from quorate.tla.loading import LoadedModule, allow_deep_calls

        (request, *others), warnings = chosen_requests(self.path, choice)
        if others:
            names = ", ".join(str(each.config_path) for each in (request, *others))
            raise usage_error(
                "Q0713", f"`{self.path}` has several configurations", f"name one with `--config`: {names}"
            )
        with ResourceGuard(self.timeout), allow_deep_calls(self.path):
            module = LoadedModule(request, work=_WORK_PER_ASSUMPTION)
            module.model.check_constants()
            console.diagnose((*warnings, *module.warnings()))
        return module


def spec_task(
    *, overrides: str, states: int, states_help: str, timeout: str
) -> Callable[[Callable[..., Exit]], Callable[..., Exit]]:
    """Adds the argument SPEC and the options `--set`, `--max-states` and `--time-limit`, passed as one `task`.

    `overrides`, `states_help` and `timeout` are the help texts of the options, `states` is the default of
    `--max-states`.
    """

    def decorate(body: Callable[..., Exit]) -> Callable[..., Exit]:
        @click.argument("spec", type=click.Path(), metavar="SPEC")
        @set_option(overrides)
        @max_states_option(states_help, states)
        @time_limit_option(timeout)
        @functools.wraps(body)
        def command(spec: str, overrides: dict[str, str], states: int, timeout: float | None, **given: Any) -> Exit:
            return body(task=SpecTask(spec, overrides, states, timeout), **given)

        return command

    return decorate
