"""`python -m bench.liveness_proofs [PATH…]`: the designs whose liveness `quorate infer --write` proves by itself.

A path is a spec or a directory of specs; the default is `bench/live_designs`. Each search runs on a copy, with one
solver process and four times the CPU time of Raft's proof. A design counts as proved only if `quorate prove` then
accepts the saved file without the cache.

`NAME_broken.spec` is the twin of `NAME.spec` with a real livelock or stuck state. The twin of each proved design gets
the same search. The exit code is 1 if a twin is proved or a command has an error.
"""

import sys
from collections import Counter
from collections.abc import Sequence
from enum import Enum
from pathlib import Path
from shutil import copy
from tempfile import TemporaryDirectory

import click
from quorate.language.load import load
from quorate.prove.liveness.unsupported import unsupported_reason

from bench.cases import ROOT
from bench.inference import PATIENCE
from bench.measure import run_capped
from bench.proofs import from_empty_cache

_QUORATE = (sys.executable, "-m", "quorate")
_DESIGNS = ROOT / "bench" / "live_designs"
_TWIN = "_broken"


class Answer(Enum):
    REFUSED = "refused"
    NOT_PROVED = "not proved"
    LATE = "not proved in time"
    PROVED = "proved"
    ERROR = "error"


def infer_and_prove(limit: float, saved: Path | None, path: Path) -> tuple[Answer, float, str]:
    """The answer for a design, the CPU seconds of its search, and the reason for an error."""
    spec = load(path).spec
    if any(unsupported_reason(spec, property_) for property_ in spec.liveness):
        return Answer.REFUSED, 0.0, ""
    with TemporaryDirectory() as directory:
        for base in spec.bases:
            copy(base.name, directory)
        own = (copy(path, directory), "--jobs=1", "--no-cache")
        search = ("infer", *own, "--write", f"--time-limit={10 * PATIENCE * limit:g}")  # a tenth is for liveness
        found = run_capped([*_QUORATE, *search], limit)
        if saved is not None:
            (saved / f"{path.stem}.txt").write_text(found.output, encoding="utf-8")
            copy(own[0], saved)
        if found.cpu > limit:
            return Answer.LATE, found.cpu, ""
        if found.code in (1, 4):
            return Answer.NOT_PROVED, found.cpu, ""
        if found.code != 0:
            return Answer.ERROR, found.cpu, f"`infer` ended with code {found.code}"
        if code := run_capped([*_QUORATE, "prove", *own], limit).code:
            return Answer.ERROR, found.cpu, f"`prove` ended with code {code} for the saved file"
        return Answer.PROVED, found.cpu, ""


@click.command()
@click.argument("paths", nargs=-1, type=click.Path(exists=True, path_type=Path))
@click.option("--cap", type=click.FloatRange(0, min_open=True), metavar="SECONDS", help="The CPU time for each spec.")
@click.option("--save", type=click.Path(exists=True, file_okay=False, path_type=Path), help="Keep files and reports.")
def main(paths: Sequence[Path], cap: float | None, save: Path | None) -> None:
    """Prints the answer and the CPU seconds for each design, and then the number of each answer."""
    limit = cap or 4 * from_empty_cache(ROOT, "raft")[0].seconds
    specs = (each for at in paths or [_DESIGNS] for each in (sorted(at.rglob("*.spec")) if at.is_dir() else [at]))
    designs, twins, total = Counter[Answer](), Counter[Answer](), 0.0

    def attempt(path: Path, counts: Counter[Answer]) -> tuple[Answer, float]:
        answer, seconds, reason = infer_and_prove(limit, save, path)
        counts[answer] += 1
        click.echo(f"{path.stem:40}{answer.value:20}{seconds:6.1f}  {reason}".rstrip())
        return answer, seconds

    click.echo(f"Each spec gets {limit:.0f} CPU s\n\n{'spec':40}{'answer':20}{'CPU s':>6}")
    for path in (each for each in specs if not each.stem.endswith(_TWIN)):
        answer, seconds = attempt(path, designs)
        total += seconds
        if answer is Answer.PROVED and (twin := path.with_stem(path.stem + _TWIN)).exists():
            attempt(twin, twins)
    click.echo(f"\n{designs.total()} designs in {total:.0f} CPU s: {_summary(designs)}")
    click.echo(f"{twins.total()} broken twins of the {designs[Answer.PROVED]} proved designs: {_summary(twins)}")
    if twins[Answer.PROVED]:
        raise click.ClickException("a broken twin is proved, so the prover is unsound or the twin is correct")
    if (designs + twins)[Answer.ERROR]:
        raise click.ClickException("a command had an error")


def _summary(counts: Counter[Answer]) -> str:
    return ", ".join(f"{counts[each]} {each.value}" for each in Answer)


if __name__ == "__main__":
    main()
