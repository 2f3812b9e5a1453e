"""`python -m bench.originals EXAMPLES JAR…`: whole commands of Quorate and of TLC, each on a spec written for it.

EXAMPLES is a checkout of tlaplus/Examples. TLC checks its modules with their configurations, and needs the JARs of
tla2tools and of the CommunityModules. Quorate checks the specs of `specs/classic` with the same states, and compiles
them first. Both use one worker and no symmetry.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from shutil import copytree

import click

from bench.__main__ import rows
from bench.cases import ROOT, Case
from bench.measure import Sample
from bench.tlc import tlc_samples
from bench.tools import quorate_command


@dataclass(frozen=True)
class Original:
    """An instance of `specs/classic`, and its module and configuration in a directory of tlaplus/Examples."""

    spec: str
    instance: str
    states: int
    directory: str
    module: str
    configuration: str = ""

    @property
    def case(self) -> Case:
        path = ROOT / "specs" / "classic" / f"{self.spec}.spec"
        return Case(f"{self.spec}, {self.instance}", path, self.instance, {}, None, None, self.states)

    def with_tlc(self, examples: Path, jars: Sequence[Path], scratch: Path) -> Iterator[Sample]:
        copytree(examples / "specifications" / self.directory, scratch, dirs_exist_ok=True)
        return tlc_samples(jars, [(self.module, self.configuration or self.module)], self.states, scratch)


ORIGINALS = (
    Original("alternating_bit", "two", 240, "SpecifyingSystems/TLC", "MCAlternatingBit"),
    Original("write_through_cache", "one_address", 5_196, "SpecifyingSystems/CachingMemory", "MCWriteThroughCache"),
    Original("disruptor", "two_readers", 14_365, "Disruptor", "Disruptor_MPMC", "Disruptor_MPMC_liveliness"),
    Original("readers_writers", "three", 21_527, "ReadersWriters", "MC"),
    Original("disruptor", "three_readers", 112_929, "Disruptor", "Disruptor_MPMC"),
    Original("ewd998_messages", "three", 321_370, "ewd998", "EWD998PCal"),
)


@click.command(help=__doc__)
@click.argument("examples", type=click.Path(exists=True, file_okay=False, path_type=Path))
@click.argument("jars", nargs=-1, required=True, type=click.Path(exists=True, resolve_path=True, path_type=Path))
@click.option("--runs", type=click.IntRange(1), default=1, help="Print the medians of this many runs.")
def main(examples: Path, jars: Sequence[Path], runs: int) -> None:
    click.echo("| instance | states | Quorate, CPU s | TLC, CPU s | ratio | ratio of wall times |\n|---|" + "--:|" * 5)
    for original in ORIGINALS:
        case = original.case
        tools = {"Quorate": partial(quorate_command, case), "TLC": partial(original.with_tlc, examples, jars)}
        ours, theirs = (sample for _, sample in rows(tools.items(), runs))
        if isinstance(ours, str) or isinstance(theirs, str):
            raise click.ClickException(f"{case.name}: {ours if isinstance(ours, str) else theirs}")
        ratios = f"{theirs.cpu / ours.cpu:.1f} | {theirs.wall / ours.wall:.1f}"
        click.echo(f"| {case.name} | {case.states:,} | {ours.cpu:.1f} | {theirs.cpu:.1f} | {ratios} |")


if __name__ == "__main__":
    main()
