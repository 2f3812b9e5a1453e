"""`python -m bench.long_checks DIRECTORY [NAME…]`: whole checks of public modules, beside TLC and everystate.

`bench/modules/long_checks.toml` lists the models. DIRECTORY has a checkout of each repository as OWNER+NAME. All tools
have one worker, stop at the same depth, and do not check for deadlocks. Times are CPU seconds. Quorate's cache is
empty, so its times include the compiler. Run this with a Python in which `pip install .` has built the evaluators.
"""

import json
import math
import re
import shutil
import tomllib
from collections.abc import Mapping, Sequence
from itertools import count
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import NamedTuple
from zipfile import ZipFile

import click

from bench.cases import ROOT
from bench.measure import Failed, Finished, first_run, jars_option, run
from bench.tlc import tlc_start, without_network

TABLE = ROOT / "bench" / "modules" / "long_checks.toml"
QUORATE, ON_DISK, TLC, EVERYSTATE = "Quorate", "with `--disk`", "TLC", "everystate"
PEERS = (TLC, EVERYSTATE)
WANTED_TLC_SECONDS = 180
SAMPLE_SECONDS = 10, 25
_ALLOW_COMPOSITION = "-Dtlc2.tool.impl.Tool.cdot=true"
_UNKNOWN = 4  # Quorate's exit code
_FILE = click.Path(exists=True, dir_okay=False, resolve_path=True, path_type=Path)


class Model(NamedTuple):
    """A row of the table, which describes the fields."""

    name: str
    repository: str
    commit: str
    directory: str
    module: str
    config: str = ""
    own_config: str = ""
    definitions: str = ""
    edits: Sequence[Mapping[str, str]] = ()
    depth: int | None = None
    init: str = "Init"
    next: str = "Next"


class Measurement(NamedTuple):
    """The distinct states and the CPU seconds of one command."""

    states: int
    seconds: float
    is_unknown: bool = False


def read_models(table: Path) -> list[Model]:
    return [Model(name, **row) for name, row in tomllib.loads(table.read_text(encoding="utf-8")).items()]


def prepare_copy(model: Model, checkouts: Path, home: Path) -> None:
    """Copy a model to `home`, and add two modules with configurations: `Whole`, and `Cut`, which ends at the depth."""
    original = checkouts / model.repository.replace("/", "+") / model.directory
    if not (original / f"{model.module}.tla").is_file():
        raise Failed(f"{original / model.module}.tla is missing: check out {model.repository} at {model.commit}")
    for file in (*original.rglob("*.tla"), *original.rglob("*.cfg")):  # the checkout may be read-only
        (home / file.relative_to(original)).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(file, home / file.relative_to(original))
    for edit in model.edits:
        text = (home / edit["file"]).read_text(encoding="utf-8")
        if edit["old"] not in text:
            raise Failed(f"{edit['file']} does not have `{edit['old']}`: check out {model.commit}")
        (home / edit["file"]).write_text(text.replace(edit["old"], edit["new"]), encoding="utf-8")

    def write(name: str, body: str, config: str) -> None:
        (home / f"{name}.tla").write_text(f"---- MODULE {name} ----\n{body}\n====\n", encoding="utf-8")
        (home / f"{name}.cfg").write_text(config, encoding="utf-8")

    config = model.own_config or (home / model.config).read_text(encoding="utf-8")
    write("Whole", f"EXTENDS {model.module}\n{model.definitions}", config)
    if model.depth is None:
        write("Cut", "EXTENDS Whole", config)
    else:  # a constraint would let the peers take the steps of one more level
        rest = re.sub(r"\b(?:SPECIFICATION|INIT|NEXT)\s+\w+", "", re.sub(r"\\\*.*", "", config))
        body = f'EXTENDS Whole, Naturals, TLC\nCutNext == TLCGet("level") <= {model.depth} /\\ {model.next}'
        write("Cut", body, f"INIT {model.init}\nNEXT CutNext\n{rest}")


def run_quorate(model: Model, home: Path, *, with_disk: bool = False) -> Measurement:
    with TemporaryDirectory() as scratch:
        report = Path(scratch) / "report.json"
        options = ["--jobs=1", "--no-deadlock", f"--json={report}", *[f"--disk={scratch}/states"] * with_disk]
        options += [f"--depth={model.depth}"] * (model.depth is not None)
        done = first_run(["check", "Whole.tla", *options], home, (0, _UNKNOWN))
        (verdict,) = json.loads(report.read_bytes())["verdicts"]
    return Measurement(verdict["census"]["states"], done.cpu, done.code == _UNKNOWN)


def run_peer(home: Path, start: Sequence[str], module: str = "Cut") -> Finished:
    """Run a program that has TLC's options."""
    return run([*start, "-deadlock", "-config", f"{module}.cfg", f"{module}.tla"], home)


def parse_peer(done: Finished) -> Measurement:
    counts = re.findall(r"(\d+) distinct states found", done.output.replace(",", ""))
    if not counts:
        raise Failed(f"no count of states in: {done.output.strip()[-200:]}")
    return Measurement(int(counts[-1]), done.cpu)


def measure_model(
    model: Model, home: Path, jars: Sequence[Path], everystate: Path | None, *, with_disk: bool
) -> dict[str, Measurement]:
    """Return the result of each tool. A peer that fails is reported and left out."""
    row = {QUORATE: run_quorate(model, home)}
    if with_disk:
        row[ON_DISK] = run_quorate(model, home, with_disk=True)
    starts = {TLC: [*tlc_start(jars, home, [_ALLOW_COMPOSITION]), "-lncheck", "final"]} if jars else {}
    starts |= (
        {EVERYSTATE: [*without_network(), str(everystate), _ALLOW_COMPOSITION, "-workers", "1"]} if everystate else {}
    )
    for peer, start in starts.items():
        try:
            row[peer] = parse_peer(run_peer(home, start))
        except Failed as error:
            click.echo(f"{model.name}, {peer}: {error}", err=True)
    return row


def estimate_depth(model: Model, home: Path, jars: Sequence[Path]) -> str:
    """Describe the depth at which TLC needs about three minutes, by its speed in short runs and Quorate's counts.

    The speed is that between the ends of two runs, which leaves out the start of Java and most of its compiling.
    """
    starts = (tlc_start(jars, home, [_ALLOW_COMPOSITION, f"-Dtlc2.TLC.stopAfter={x}"]) for x in SAMPLE_SECONDS)
    runs = [run_peer(home, start, "Whole") for start in starts]
    short, long = map(parse_peer, runs)
    if long.states <= short.states:
        return f"no depth: all {long.states:,} states take TLC {long.seconds:.0f} s"
    seconds_per_state = (long.seconds - short.seconds) / (long.states - short.states)
    if seconds_per_state <= 0:
        raise Failed("the longer run of TLC took less time: repeat this on a quiet machine")
    levels = re.findall(r"state graph search is (\d+)", runs[-1].output)
    states, seconds = dict[int, int](), dict[int, float]()
    for depth in count(max(int(levels[-1]) - 1, 0) if levels else 0):
        states[depth] = run_quorate(model._replace(depth=depth), home).states
        seconds[depth] = max(long.seconds + (states[depth] - long.states) * seconds_per_state, 1)
        if states[depth] == states.get(depth - 1):
            return f"no depth: all {states[depth]:,} states take TLC about {seconds[depth]:.0f} s"
        if seconds[depth] >= WANTED_TLC_SECONDS:
            break
    best = min(seconds, key=lambda depth: abs(math.log(seconds[depth] / WANTED_TLC_SECONDS)))
    return f"depth = {best}: {states[best]:,} states take TLC about {seconds[best]:.0f} s"


def require_java_operators(jars: Sequence[Path]) -> None:
    """Refuse the CommunityModules without their operators in Java, which would make TLC look slow."""
    names = set[str]()
    for jar in jars:
        with ZipFile(jar) as archive:
            names.update(archive.namelist())
    if "SequencesExt.tla" in names and "tlc2/overrides/SequencesExt.class" not in names:
        raise click.UsageError("the CommunityModules lack `tlc2/overrides/`: use the jar of a release, or add them")


def format_header(tools: Sequence[str]) -> str:
    names = [name for tool in tools for name in ([tool, "ratio"] if tool in PEERS else [tool])]
    return f"| model | depth | states | {' | '.join(names)} | same count |\n|---|{'--:|' * (len(names) + 2)}---|"


def format_row(model: Model, row: Mapping[str, Measurement], tools: Sequence[str]) -> str:
    ours = row[QUORATE]
    cells = [model.name + " (unknown)" * ours.is_unknown, "all" if model.depth is None else str(model.depth)]
    cells.append(f"{ours.states:,}")
    for tool in tools:
        cells.append(f"{row[tool].seconds:.1f}" if tool in row else "fails")
        if tool in PEERS:
            cells.append(f"{row[tool].seconds / ours.seconds:.1f}" if tool in row else "")
    others = "; ".join(f"{tool} has {each.states:,}" for tool, each in row.items() if each.states != ours.states)
    cells.append(f"no: {others}" if others else "yes" if len(row) > 1 else "")
    return f"| {' | '.join(cells)} |"


def format_summary(peer: str, rows: Sequence[Mapping[str, Measurement]]) -> str:
    ratios = [row[peer].seconds / row[QUORATE].seconds for row in rows if peer in row]
    figures = f"median {median(ratios):.1f}, lowest {min(ratios):.1f}" if ratios else "no ratio"
    return f"{peer} over Quorate, in {len(ratios)} of {len(rows)} models: {figures}"


@click.command(help=__doc__)
@click.argument("directory", type=click.Path(exists=True, file_okay=False, path_type=Path))
@click.argument("names", nargs=-1)
@click.option("--table", type=_FILE, default=TABLE, help="Another table of models.")
@jars_option(required=False)
@click.option("--everystate", type=_FILE, help="The program everystate.")
@click.option("--disk/--no-disk", default=True, help="Also measure Quorate with `--disk`; this is the default.")
@click.option("--estimate", is_flag=True, help="Only print the depth at which TLC needs about three minutes.")
def main(
    *,
    directory: Path,
    names: Sequence[str],
    table: Path,
    jars: Sequence[Path],
    everystate: Path | None,
    disk: bool,
    estimate: bool,
) -> None:
    models = {each.name: each for each in read_models(table)}
    if unknown := [name for name in names if name not in models]:
        raise click.UsageError(f"`{unknown[0]}` is not in the table, which has {', '.join(models)}")
    if estimate and not jars:
        raise click.UsageError("`--estimate` needs `--tlc tla2tools.jar`")
    require_java_operators(jars)
    tools = [QUORATE, *[ON_DISK] * disk, *[TLC] * bool(jars), *[EVERYSTATE] * bool(everystate)]
    rows = list[dict[str, Measurement]]()
    has_failed = False
    if not estimate:
        click.echo(format_header(tools))
    for model in (models[name] for name in names or models):
        try:
            with TemporaryDirectory() as scratch:
                prepare_copy(model, directory, Path(scratch))
                if estimate:
                    click.echo(f"{model.name}: {estimate_depth(model, Path(scratch), jars)}")
                else:
                    rows.append(measure_model(model, Path(scratch), jars, everystate, with_disk=disk))
                    click.echo(format_row(model, rows[-1], tools))
        except Failed as error:
            has_failed = True
            click.echo(f"{model.name}: {error}", err=True)
    for peer in (tool for tool in tools if tool in PEERS and rows):
        click.echo(format_summary(peer, rows))
    if has_failed or any(len(row) < len(tools) for row in rows):
        raise click.ClickException("some commands were not measured")


if __name__ == "__main__":
    main()
