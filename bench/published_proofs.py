"""`python -m bench.published_proofs DIRECTORY [NAME…]`: the CPU time to prove published protocols for every size.

`bench/modules/proofs.toml` lists the protocols. DIRECTORY has a checkout of each repository as OWNER+NAME. Our modules
extend the unedited originals, and each proof starts with an empty cache. With `--mutants`, a copy of each original gets
one mistake, for which `prove` must show a counterexample.
"""

import re
import tomllib
from collections.abc import Sequence
from pathlib import Path
from shutil import copy
from tempfile import TemporaryDirectory
from typing import NamedTuple

import click

from bench.cases import ROOT
from bench.measure import Capped, Failed, installed_quorate, run_capped
from bench.module_proofs import last_answer
from bench.proofs import from_empty_cache

TABLE = ROOT / "bench" / "modules" / "proofs.toml"
_COUNTEREXAMPLE = re.compile(r"\bis (?:violated|not preserved by)\b|^violated\b", re.MULTILINE)


class Mutant(NamedTuple):
    """A `mistake`: in a `file` of the original, each occurrence of `old` becomes `new`."""

    mistake: str
    file: str
    old: str
    new: str


class Protocol(NamedTuple):
    """A row of the table, which describes the fields."""

    name: str
    repository: str
    commit: str
    directory: str
    module: Path
    lemmas: Sequence[str]
    property: str
    mutant: Mutant
    note: str = ""

    def find_original(self, checkouts: Path) -> Path:
        home = checkouts / self.repository.replace("/", "+") / self.directory
        if not (home / self.mutant.file).is_file():
            raise Failed(f"{home / self.mutant.file} is missing: check out {self.repository} at {self.commit}")
        return home

    def count_lines(self) -> int:
        """Count the lines of our module, without its frame, comments and empty lines."""
        lines = self.module.read_text(encoding="utf-8").splitlines()
        return sum(not re.match(r"\s*($|\\\*|----|====|EXTENDS)", line) for line in lines)


def read_protocols(table: Path) -> list[Protocol]:
    return [
        Protocol(name, **(row | {"module": table.parent / row["module"], "mutant": Mutant(**row["mutant"])}))
        for name, row in tomllib.loads(table.read_text(encoding="utf-8")).items()
    ]


def run_proof(protocol: Protocol, original: Path, cap: float) -> Capped:
    arguments = [str(protocol.module), f"--library={original}", *(f"--lemma={each}" for each in protocol.lemmas)]
    with TemporaryDirectory() as cache:
        command = ["env", "COLUMNS=1000", *installed_quorate(cache), "prove", "--jobs=1", "--no-hunt"]
        return run_capped([*command, *arguments], cap)


def check_proof(protocol: Protocol, original: Path, cap: float) -> tuple[float, str]:
    """Return the CPU seconds of a proof, and its verdict with the assumptions. Raises Failed unless it is complete."""
    found = run_proof(protocol, original, cap)
    answer = last_answer(found, cap)
    if found.code != 0 or not answer.startswith("proved"):
        raise Failed(f"after {found.cpu:.0f} s: {answer}")
    return found.cpu, answer.partition("; not covered")[0]


def check_mutant(protocol: Protocol, original: Path, cap: float) -> tuple[float, str]:
    """Return the CPU seconds and the mistake of a mutant. Raises Failed unless `prove` shows a counterexample."""
    mutant = protocol.mutant
    text = (original / mutant.file).read_text(encoding="utf-8")
    if mutant.old not in text:
        raise Failed(f"{mutant.file} does not have `{mutant.old}`: check out {protocol.commit}")
    with TemporaryDirectory() as scratch:
        for path in original.glob("*.tla"):
            copy(path, scratch)
        Path(scratch, mutant.file).unlink()
        Path(scratch, mutant.file).write_text(text.replace(mutant.old, mutant.new), encoding="utf-8")
        found = run_proof(protocol, Path(scratch), cap)
    if found.code not in (1, 4) or not _COUNTEREXAMPLE.search(found.output):
        raise Failed(f"no counterexample after {found.cpu:.0f} s: {last_answer(found, cap)}")
    return found.cpu, f"not proved: {mutant.mistake}"


@click.command(help=__doc__)
@click.argument("directory", type=click.Path(exists=True, file_okay=False, resolve_path=True, path_type=Path))
@click.argument("names", nargs=-1)
@click.option("--mutants", is_flag=True, help="Try the mutants instead of the originals.")
@click.option("--raft", type=float, metavar="SECONDS", help="The CPU time of Raft's proof; by default it is measured.")
@click.option("--cap", default=16.0, show_default=True, help="The CPU time for each, as a multiple of Raft's proof.")
def main(directory: Path, names: Sequence[str], mutants: bool, raft: float | None, cap: float) -> None:
    protocols = {each.name: each for each in read_protocols(TABLE)}
    if unknown := [name for name in names if name not in protocols]:
        raise click.UsageError(f"`{unknown[0]}` is not one of {', '.join(protocols)}")
    raft = raft or from_empty_cache(ROOT, "raft")[0].seconds
    click.echo(f"Raft's proof takes {raft:.1f} CPU s\n")
    click.echo("| protocol | property | lines of lemmas | CPU s | times Raft | result |\n|---|---|--:|--:|--:|---|")
    check = check_mutant if mutants else check_proof
    failures = 0
    for protocol in (protocols[name] for name in names or protocols):
        try:
            seconds, result = check(protocol, protocol.find_original(directory), cap * raft)
            cells = f"{seconds:.1f} | {seconds / raft:.1f} | {result}"
        except Failed as failure:
            cells = f"| | FAILED: {failure}"
            failures += 1
        note = f" ({protocol.note})" if protocol.note else ""
        click.echo(f"| {protocol.name} | {protocol.property}{note} | {protocol.count_lines()} | {cells} |")
    raise SystemExit(bool(failures))


if __name__ == "__main__":
    main()
