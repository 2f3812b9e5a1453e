"""`python -m bench.module_proofs endive|examples|LIST DIRECTORY [NAME…]`: what is proved of modules of TLA+.

`endive` is for a checkout of will62794/endive. `infer` gets each protocol with its property alone. `examples` is for
tlaplus/Examples. `prove` gets the inductive invariants of the authors, and the constants of their configurations. Each
command may take twice the CPU time of the proof of the gallery's Raft.

LIST is a file with tabs and the columns `repository` and `module`, and optionally `configuration`. DIRECTORY has each
repository as OWNER+NAME. `infer` gets each module as it is, and four times the CPU time of Raft's proof.
"""

import csv
import json
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

import click

from bench.cases import ROOT
from bench.measure import Capped, installed_quorate, run_capped
from bench.proofs import from_empty_cache

_OURS = ROOT / "bench" / "modules"
_PROPERTIES = re.compile(
    r"\b(?:INVARIANTS?|PROPERTY|PROPERTIES)\b.*?(?=\b(?:CONSTANT|SPECIFICATION|INIT|NEXT)|\Z)", re.S
)
_ANSWER = re.compile(r"^(?:\S+: )?((?:proved|unknown|violated|error)\b.*)", re.MULTILINE)
_FIXED = re.compile(r"_is_|_are_|at most|more than|= (?!TRUE|FALSE)(?<![<>]= )|<= ")
"""Words for a limit on the sizes. A switch, a lower bound or intersecting quorums leave all sizes."""


class Case(NamedTuple):
    """A module that extends the `bases` in a directory is proved, with the behaviour and constants of a `config`."""

    home: Path
    bases: Sequence[str]
    config: str
    invariants: Sequence[str]


def endive_cases(checkout: Path) -> Iterator[Case]:
    for path in sorted((checkout / "benchmarks").glob("*.config.json")):
        given = json.loads(path.read_text(encoding="utf-8"))
        constants = "\n".join(given["constants"]) if isinstance(given["constants"], list) else given["constants"]
        yield Case(path.parent, [path.name.partition(".")[0]], f"INIT Init NEXT Next\n{constants}", [given["safety"]])


def example_cases(checkout: Path) -> Iterator[Case]:
    for line in (_OURS / "examples.txt").read_text(encoding="utf-8").splitlines():
        if line and not line.startswith("#"):
            config, bases, invariants = line.split()
            path = checkout / "specifications" / config
            text = re.sub(r"\(\*.*?\*\)|\\\*[^\n]*", "", path.read_text(encoding="utf-8"), flags=re.S)
            yield Case(path.parent, bases.split(","), _PROPERTIES.sub("", text), invariants.split(","))


def arguments_for(case: Case, scratch: Path) -> list[str]:
    """Write the module of a case, and return the arguments that name it."""
    module = scratch / "Main.tla"
    module.write_text(f"---- MODULE Main ----\nEXTENDS {', '.join(case.bases)}\n====\n")
    module.with_suffix(".cfg").write_text(f"{case.config}\nINVARIANTS {' '.join(case.invariants)}\n")
    return [str(module), "--library", str(case.home), "--no-hunt"]


def listed_modules(table: Path, directory: Path, lemmas: Path | None) -> Iterator[tuple[str, list[str]]]:
    """Yield the name of each module, and its arguments."""
    for row in csv.DictReader(table.read_text(encoding="utf-8").splitlines(), delimiter="\t", quoting=csv.QUOTE_NONE):
        home = directory / row["repository"].replace("/", "+")
        module = home / row["module"]
        arguments = [str(module), *(["--config", str(home / own)] if (own := row.get("configuration")) else [])]
        if lemmas and (given := lemmas / f"{module.stem}.txt").is_file():
            arguments += "--lemma", given.read_text(encoding="utf-8")
        yield module.stem, arguments


def answer(command: Sequence[str], cap: float) -> tuple[str, float]:
    """Return the last line of a command with an empty cache, and its CPU seconds. It is killed at the `cap`."""
    with TemporaryDirectory() as cache:
        found = run_capped(["env", "COLUMNS=1000", *installed_quorate(cache), *command, "--jobs=1"], cap)
    return last_answer(found, cap), found.cpu


def last_answer(found: Capped, cap: float) -> str:
    answers = _ANSWER.findall(found.output)
    return answers[-1] if answers and found.cpu <= cap else "no answer"


def classify(text: str) -> str:
    if "no lemma or ranking can prove" in text:
        return "proved, apart from liveness"
    if not (found := re.search(r"(?:^|is )proved(?: for every size|, but ([^;]*))", text)):
        return "not proved"
    return "proved with a setting fixed" if _FIXED.search(found[1] or "") else "proved"


_DIRECTORY = click.Path(exists=True, file_okay=False, resolve_path=True, path_type=Path)


@click.command(help=__doc__)
@click.argument("collection")
@click.argument("directory", type=_DIRECTORY)
@click.argument("names", nargs=-1)
@click.option("--raft", type=float, metavar="SECONDS", help="The CPU time of Raft's proof; by default it is measured.")
@click.option("--cap", type=float, metavar="SECONDS", help="The CPU time for each module.")
@click.option("--lemmas", type=_DIRECTORY, help="For a LIST, a directory with a formula NAME.txt for some modules.")
def main(
    collection: str, directory: Path, names: Sequence[str], raft: float | None, cap: float | None, lemmas: Path | None
) -> None:
    cases = {"endive": endive_cases, "examples": example_cases}.get(collection)
    if cases is None and not Path(collection).is_file():
        raise click.UsageError(f"`{collection}` is neither `endive`, `examples` nor a file")
    cap = cap or (2 if cases else 4) * (raft or from_empty_cache(ROOT, "raft")[0].seconds)
    verb, results = "prove" if collection == "examples" else "infer", Counter[str]()
    click.echo(f"Each module gets {cap:.0f} CPU s\n\n| module | CPU s | result |\n|---|--:|---|")
    with TemporaryDirectory() as scratch:
        if cases:
            modules = ((each.bases[-1], arguments_for(each, Path(scratch))) for each in cases(directory))
        else:
            modules = (each for each in listed_modules(Path(collection), directory, lemmas))
        for name, arguments in (each for each in modules if not names or each[0] in names):
            text, seconds = answer([verb, *arguments], cap)
            results[classify(text)] += 1
            click.echo(f"| {name} | {seconds:.1f} | {text} |")
    click.echo("\n" + "\n".join(f"{number} {result}" for result, number in sorted(results.items())))


if __name__ == "__main__":
    main()
