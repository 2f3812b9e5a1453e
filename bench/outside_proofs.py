"""`python -m bench.outside_proofs FILE...`: what `quorate infer` proves of specs that were not written for the prover.

Each case is a whole command with one solver process and an empty cache. Its limit is twice the time of Raft's proof.
"""

import json
from collections import Counter
from collections.abc import Sequence
from enum import Enum
from pathlib import Path
from tempfile import TemporaryDirectory

import click

from bench.measure import Failed, baseline_option, python, run
from bench.proofs import from_empty_cache

ROOT = Path(__file__).parent.parent

_FIRST_ANSWER = """
import sys
from quorate.language.load import load
from quorate.prove.prove import prove
from quorate.prove.options import ProofOptions
from quorate.support.processes import collect_garbage_rarely

collect_garbage_rarely()  # as the command does

def stop(now):
    if now.latest is not None and now.latest.how not in ("frame", "form", "refinement"):
        raise SystemExit

prove(load(sys.argv[1]).spec, ProofOptions(jobs=1), stop)
"""


class Result(Enum):
    PROVED = "proved"
    OPEN_RANGE = "proved, with an open range"
    FALSE = "false for some size"
    REFUSED = "an unsupported construct"
    UNDECIDED = "lemmas found, an obligation undecided"
    NO_LEMMA = "lemmas not found"
    NO_ANSWER = "no answer"


def infer(path: Path, limit: float) -> tuple[Result, float]:
    """The result for the properties of safety, and the CPU seconds."""
    with TemporaryDirectory() as cache:
        report = Path(cache) / "report.json"
        options = ("--jobs", "1", "--time-limit", f"{limit:g}", "--quiet", f"--json={report}")
        try:
            cpu = run([*python(ROOT, cache), "-m", "quorate", "infer", str(path), *options], codes=(0, 1, 2, 4)).cpu
        except Failed:
            return Result.NO_ANSWER, 0.0
        document = json.loads(report.read_text(encoding="utf-8"))
    if not document["verdicts"]:
        is_refused = any(each["code"] in ("Q0417", "Q0902") for each in document["diagnostics"])
        return Result.REFUSED if is_refused else Result.NO_ANSWER, cpu
    verdict, repair = document["verdicts"][0], document["repairs"][0]
    safety = [p for p in verdict["properties"] if p["kind"] != "liveness"]
    if {p["name"] for p in safety} <= {*repair["proved_properties"]}:
        return Result.OPEN_RANGE if repair["open_ranges"] else Result.PROVED, cpu
    if any(p["status"] == "violated" and p["kind"] != "lemma" for p in safety):
        return Result.FALSE, cpu
    if any(o["kind"] == "refused" for o in verdict.get("obligations", ())):
        return Result.REFUSED, cpu
    return Result.UNDECIDED if repair["undecided"] else Result.NO_LEMMA, cpu


def first_answer(path: Path) -> float:
    """The CPU seconds until a solver has answered an obligation."""
    with TemporaryDirectory() as cache:
        return run([*python(ROOT, cache), "-c", _FIRST_ANSWER, str(path)], codes=(0, 1)).cpu


@click.command()
@click.argument("paths", nargs=-1, required=True, type=click.Path(exists=True, path_type=Path))
@baseline_option("Another checkout of Quorate for the proof of Raft.", ROOT)
def main(paths: Sequence[Path], baseline: Path) -> None:
    """Prove the specs in PATHS, which are files or directories."""
    raft, results = from_empty_cache(baseline, "raft")[0].seconds, Counter[Result]()
    click.echo(f"Raft's proof takes {raft:.1f} CPU s\n\n| spec | first answer | time | result |\n|---|--:|--:|---|")
    for path in (each for given in paths for each in (sorted(given.glob("*.spec")) if given.is_dir() else [given])):
        result, cpu = infer(path, round(2 * raft))
        results[result] += 1
        click.echo(f"| {path} | {first_answer(path) / raft:.2f} | {cpu / raft:.2f} | {result.value} |")
    click.echo("\n" + "\n".join(f"{results[each]} {each.value}" for each in Result))


if __name__ == "__main__":
    main()
