"""`python -m bench.long_checks M.tla[:CONFIG]… --tlc JAR`: whole checks of modules that hold, beside TLC.

Both tools have one worker, and do not check for deadlocks. They must find the same number of states. Quorate's
cache is empty. Times are CPU seconds, with those of the compiler.
"""

import json
import re
import shutil
from collections.abc import Sequence
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import Any, NamedTuple

import click

from bench.measure import Failed, first_run, jars_option, run
from bench.tlc import tlc_start


class Row(NamedTuple):
    """The seconds of one module, and the `kind` of its check."""

    name: str
    kind: str
    states: int
    tlc: float
    in_memory: float
    with_disk: float

    @property
    def ratio(self) -> float:
        return self.tlc / self.in_memory

    def __str__(self) -> str:
        times = f"{self.in_memory:.1f} | {self.with_disk:.1f} | {self.tlc:.0f} | {self.ratio:.0f}"
        return f"| {self.name} | {self.kind} | {self.states:,} | {times} |"


def check_module(module: Path, config: Path, *, with_disk: bool) -> tuple[dict[str, Any], float]:
    """Return Quorate's verdict as JSON, and its seconds."""
    with TemporaryDirectory() as scratch:
        report = Path(scratch) / "report.json"
        options = ["--config", str(config), "--jobs=1", "--no-deadlock", f"--json={report}"]
        options += [f"--disk={scratch}/states"] * with_disk
        seconds = first_run(["check", str(module), *options]).cpu
        (verdict,) = json.loads(report.read_bytes())["verdicts"]
    return verdict, seconds


def measure_module(module: Path, config: Path, jars: Sequence[Path]) -> Row:
    verdict, in_memory = check_module(module, config, with_disk=False)
    stored, with_disk = check_module(module, config, with_disk=True)
    with TemporaryDirectory() as scratch:
        home = shutil.copytree(module.parent, Path(scratch) / "model")
        theirs = run(
            [*tlc_start(jars, home), "-deadlock", "-lncheck", "final", "-config", str(config), module.stem], home
        )
    states = int(re.findall(r"(\d+) distinct states found", theirs.output.replace(",", ""))[-1])
    if {verdict["census"]["states"], stored["census"]["states"]} != {states}:
        raise Failed(f"TLC finds {states:,} states in `{module}`, and Quorate another number")
    has_liveness = any(each["kind"] == "liveness" for each in verdict["properties"])
    is_symmetric = any("is symmetric in" in note for note in verdict["notes"])
    kind = "liveness" if has_liveness else "safety, with a symmetry that was found" if is_symmetric else "safety"
    return Row(module.stem, kind, states, theirs.cpu, in_memory, with_disk)


@click.command(help=__doc__)
@click.argument("models", nargs=-1, required=True)
@jars_option(required=True)
def main(models: Sequence[str], jars: Sequence[Path]) -> None:
    rows = list[Row]()
    click.echo("| module | check | states | Quorate | with `--disk` | TLC | ratio |\n|---|---|--:|--:|--:|--:|--:|")
    for name, _, config in (each.partition(":") for each in models):
        module = Path(name).resolve()
        try:
            rows.append(measure_module(module, module.parent / (config or f"{module.stem}.cfg"), jars))
            click.echo(rows[-1])
        except Failed as error:
            click.echo(f"{name}: {error}", err=True)
    for kind in dict.fromkeys(each.kind for each in rows):
        ratios = [each.ratio for each in rows if each.kind == kind]
        click.echo(f"{kind}: median {median(ratios):.0f}, lowest {min(ratios):.0f}")
    if len(rows) < len(models):
        raise click.ClickException("some models were not measured")


if __name__ == "__main__":
    main()
