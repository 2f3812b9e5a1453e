"""`python -m bench.repositories DIRECTORY… --tlc JAR`: the whole CI of projects with modules of TLA+, beside TLC.

Each directory needs settings that list its modules, as `quorate init` writes them. `quorate ci` checks them all, and
TLC each configuration. `quorate tlc` also checks each, and must have TLC's exit code. The last column is the median
of the ratios of these single checks. Each command has one worker and an empty cache.
"""

import os
import shutil
from collections.abc import Sequence
from contextlib import chdir
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

import click
from quorate.ci.models import listed_models
from quorate.ci.settings import find_settings
from quorate.tla.request import Request

from bench.measure import Failed, first_run, jars_option, run
from bench.tlc import tlc_start

_DIRECTORY = click.Path(exists=True, file_okay=False, resolve_path=True, path_type=Path)
_TLC_VERDICTS = (0, 11, 12, 13)


def single_check_seconds(request: Request, jars: Sequence[Path]) -> tuple[float, float]:
    """The seconds of `quorate tlc`, and those of TLC."""
    module = Path(request.path).resolve()
    arguments = ["-config", str(request.config_path.resolve()), module.name]
    arguments += ["-deadlock"] * (not request.deadlock)
    libraries = [f"-DTLA-Library={os.pathsep.join(map(os.path.abspath, request.libraries))}"] * bool(request.libraries)
    theirs = run([*tlc_start(jars, module.parent, libraries), *arguments], module.parent, _TLC_VERDICTS)
    return first_run(["tlc", "-workers", "1", *libraries, *arguments], module.parent, [theirs.code]).cpu, theirs.cpu


def measure_project(directory: Path, jars: Sequence[Path]) -> str:
    with TemporaryDirectory() as scratch, chdir(home := shutil.copytree(directory, Path(scratch) / "project")):
        ours = first_run(["ci", "--jobs=1"], home, (0, 1)).cpu
        checks = [single_check_seconds(model.request, jars) for model in listed_models(find_settings(home))]
    if not checks:
        raise Failed("its settings list no module")
    theirs, single = sum(tlc for _, tlc in checks), median(tlc / quorate for quorate, tlc in checks)
    return f"| {directory.name} | {len(checks)} | {ours:.1f} | {theirs:.1f} | {theirs / ours:.1f} | {single:.1f} |"


@click.command(help=__doc__)
@click.argument("directories", type=_DIRECTORY, nargs=-1, required=True)
@jars_option(required=True)
def main(directories: Sequence[Path], jars: Sequence[Path]) -> None:
    click.echo("| repository | configurations | Quorate | TLC | ratio | of one check |\n|---|--:|--:|--:|--:|--:|")
    has_failed = False
    for directory in directories:
        try:
            click.echo(measure_project(directory, jars))
        except Failed as error:
            click.echo(f"{directory.name}: {error}", err=True)
            has_failed = True
    if has_failed:
        raise click.ClickException("some projects were not measured")


if __name__ == "__main__":
    main()
