"""`python -m bench.module_proofs endive|examples DIRECTORY [NAME…]`: what is proved of modules of TLA+.

`endive` is for a checkout of will62794/endive. `infer` gets each protocol with its property alone, and again with the
`ASSUME`s that it proposes. `examples` is for tlaplus/Examples. `prove` gets the inductive invariants of the authors,
and the constants of their configurations. Each command may take twice as long as the proof of the gallery's Raft.
"""

from __future__ import annotations

import json
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

import click

from bench.cases import ROOT
from bench.measure import Failed, python, run
from bench.proofs import from_empty_cache

_OURS = ROOT / "bench" / "modules"
_PROPERTIES = re.compile(
    r"\b(?:INVARIANTS?|PROPERTY|PROPERTIES)\b.*?(?=\b(?:CONSTANT|SPECIFICATION|INIT|NEXT)|\Z)", re.S
)
_ANSWER = re.compile(r"^(?:\S+: )?((?:proved|unknown|violated|error)\b.*)", re.MULTILINE)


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


def answer(verb: str, case: Case, assumptions: Sequence[str], limit: int) -> tuple[str, float, list[str]]:
    """The last line of a command, its CPU seconds, and the assumptions that it proposes."""
    with TemporaryDirectory() as scratch:
        module = Path(scratch) / "Main.tla"
        module.write_text(
            "\n".join(["---- MODULE Main ----", f"EXTENDS {', '.join(case.bases)}", *assumptions, "===="])
        )
        module.with_suffix(".cfg").write_text(f"{case.config}\nINVARIANTS {' '.join(case.invariants)}\n")
        start = ["timeout", "-k9", str(limit), "env", "COLUMNS=400", *python(ROOT, scratch), "-m", "quorate"]
        try:
            done = run([*start, verb, str(module), "--library", str(case.home), "--no-hunt"], codes=range(5))
        except Failed:
            return "no answer", limit, []
    return _ANSWER.findall(done.output)[-1], done.cpu, re.findall(r"add to the module: (.*)", done.output)


@click.command(help=__doc__)
@click.argument("collection", type=click.Choice(["endive", "examples"]))
@click.argument("checkout", type=click.Path(exists=True, file_okay=False, resolve_path=True, path_type=Path))
@click.argument("names", nargs=-1)
@click.option("--raft", type=float, metavar="SECONDS", help="The CPU time of Raft's proof; by default it is measured.")
def main(collection: str, checkout: Path, names: Sequence[str], raft: float | None) -> None:
    raft, results = raft or from_empty_cache(ROOT, "raft")[0].seconds, Counter[str]()
    verb, cases = ("infer", endive_cases) if collection == "endive" else ("prove", example_cases)
    click.echo(f"Raft's proof takes {raft:.1f} CPU s\n\n| module | time | result |\n|---|--:|---|")
    for case in (each for each in cases(checkout) if not names or each.bases[-1] in names):
        text, seconds, proposed = answer(verb, case, (), round(2 * raft))
        if proposed:
            text, seconds, _ = answer(verb, case, proposed, round(2 * raft))
        is_proved = re.search(r"(?:^|is )proved(?: for every size|, but)", text) and seconds <= 2 * raft
        results["not proved" if not is_proved else "proved with a setting fixed" if "but" in text else "proved"] += 1
        click.echo(f"| {case.bases[-1]} | {seconds / raft:.2f} | {text}{' (with its ASSUME)' * bool(proposed)} |")
    click.echo("\n" + "\n".join(f"{number} {result}" for result, number in sorted(results.items())))


if __name__ == "__main__":
    main()
