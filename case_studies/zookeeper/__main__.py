"""Record three ZooKeeper servers while their leaders are killed, and check the logs, the disks and the history."""

import argparse
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

from quorate.cli import run
from quorate.cli.exit_codes import Exit, worst_exit_code

from case_studies.zookeeper.adapter import translate
from case_studies.zookeeper.recording import SERVERS, Unsupported, find
from case_studies.zookeeper.trace import Origin

ROOT = Path(__file__).parents[2]
INFO_SPEC = ROOT / "specs" / "logs" / "zookeeper_info.spec"
SPEC = ROOT / "specs" / "zab_concurrent.spec"

ISOLATED = ("setpriv", "--pdeathsig=KILL", "unshare", "--map-root-user", "--net", "--pid", "--kill-child")
"""The kernel ends all processes of the PID namespace when this program ends, even by `kill -9`."""


def check_info(directory: Path) -> Exit:
    print("== INFO lines")
    logs = [str(find(directory, f"{server}.log")) for server in SERVERS]
    return Exit(run(["conform", str(INFO_SPEC), "--map", str(INFO_SPEC.with_suffix(".toml")), *logs]))


def check_history(directory: Path) -> Exit:
    print("\n== clients")
    return Exit(run(["history", "--consistency", "sequential", str(find(directory, "history.ndjson"))]))


def check_trace(directory: Path, trace: Path, excused: bool) -> Exit:
    found = translate(directory, excused)
    print("\n== disks", *found.disk_faults or ["no transaction is repeated, or differs between disks"], sep="\n")
    print("\n== TRACE lines")
    for origin in Origin:
        _print_counts(
            f"{origin} events", Counter(each["action"] for each in found.events if each["x-origin"] is origin)
        )
    _print_counts("lines without an event", found.unused)
    print()
    found.save(trace)
    code = Exit(run(["conform", str(SPEC), str(trace), "--window", str(len(found.events) + 1)]))
    return worst_exit_code([code, Exit.VIOLATED]) if found.disk_faults else code


def _print_counts(title: str, counts: Counter[str]) -> None:
    print(f"{title}: {counts.total()}", *(f"{count:8} {name}" for name, count in counts.most_common()), sep="\n")


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python -m case_studies.zookeeper", description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    record = commands.add_parser("record", help="record a run in a new directory, and check it")
    record.add_argument("--kills", type=int, choices=range(1, 6), default=2, help="leaders to kill (default: 2)")
    record.add_argument("--calm", action="store_true", help="pause the clients while a server joins")
    for command in (record, commands.add_parser("check", help="check an existing recording")):
        command.add_argument("directory", type=Path)
        command.add_argument("--trace", type=Path, help="keep the translated events in this file")
        command.add_argument("--excuse-4643", action="store_true", help="move an early write of the epoch to its place")
    return parser


def main(arguments: Sequence[str]) -> Exit:
    options = _parser().parse_args(arguments)
    directory: Path = options.directory
    try:
        if options.command == "record":
            directory.mkdir(parents=True)
            cluster = [sys.executable, "-m", "case_studies.zookeeper.cluster", str(directory.resolve())]
            load = [str(options.kills), "calm" if options.calm else "busy"]
            if subprocess.run([*ISOLATED, *cluster, *load], cwd=ROOT).returncode != 0:
                return Exit.USAGE
        with tempfile.TemporaryDirectory() as temporary:
            trace = options.trace or Path(temporary, "trace.ndjson")
            codes = [check_info(directory), check_history(directory)]
            return worst_exit_code([*codes, check_trace(directory, trace, options.excuse_4643)])
    except (Unsupported, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return Exit.USAGE
    except KeyboardInterrupt:
        return Exit.INTERRUPTED


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
