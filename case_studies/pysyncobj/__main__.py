"""Record PySyncObj as released and with corrections, and check the traces against the spec."""

import argparse
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

from quorate.conform.conformance import ConformanceOptions, conform
from quorate.language import ir
from quorate.language.load import load
from quorate.verdict import Conformance, Conforms

from case_studies.pysyncobj.processes import stalls_and_kills
from case_studies.pysyncobj.schedules import lagging_follower, late_reply, repeated_entries

SPEC = Path(__file__).parents[2] / "specs" / "real" / "raft_pysyncobj.spec"

Run = Callable[[Path, bool], str | None]


def check(spec: ir.Spec, directory: Path, always_truncates: bool = False) -> Conformance:
    options = ConformanceOptions(overrides={"always_truncates": str(always_truncates).lower()})
    return conform(spec, sorted(map(str, directory.glob("*.ndjson"))), options=options)


def compare(spec: ir.Spec, run: Run, parent: Path) -> Iterator[str]:
    """The lines of the report about one run with both versions."""
    yield run.__name__
    for version in ("released", "corrected"):
        directory = parent / run.__name__ / version
        directory.mkdir(parents=True)
        outcome = run(directory, version == "corrected")
        yield f"  {version}: {_verdict(check(spec, directory))}" + (f"; {outcome}" if outcome else "")


def _verdict(found: Conformance) -> str:
    if found.answer is Conforms.YES:
        return f"all {found.events} events conform"
    if found.answer is Conforms.NO and found.fault is not None:
        return f"deviates at {Path(found.fault.file).name}:{found.fault.line}, {found.fault.action}"
    return f"unknown: {found.reason}"


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m case_studies.pysyncobj", description=__doc__)
    parser.add_argument("--directory", type=Path, help="keep the traces in this new directory")
    parser.add_argument("--processes", action="store_true", help="run three processes instead of fixed schedules")
    options = parser.parse_args()
    if options.directory is not None and options.directory.exists():
        parser.error(f"`{options.directory}` already exists")
    runs: list[Run] = [stalls_and_kills] if options.processes else [repeated_entries, late_reply, lagging_follower]
    spec = load(SPEC).spec
    with tempfile.TemporaryDirectory() as temporary:
        for run in runs:
            for line in compare(spec, run, options.directory or Path(temporary)):
                print(line, flush=True)


if __name__ == "__main__":
    main()
