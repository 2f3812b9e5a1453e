"""`python -m bench.histories`: the CPU time and the memory that `quorate history` needs for long, correct histories."""

import json
import random
import tempfile
from collections import deque
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import click

from bench.measure import python, run

ROOT = Path(__file__).parent.parent
CLIENTS, KEYS = 5, 100


def events(model: str, operations: int) -> Iterator[dict[str, Any]]:
    """Clients whose operations overlap, and take effect when they complete. A set is read once, at the end."""
    rng = random.Random(1)
    registers: dict[int, int] = {}
    items: deque[int] = deque()
    running: dict[int, tuple[str, Any]] = {}
    begun = 0
    while begun < operations or running:
        process = rng.randrange(CLIENTS)
        if process in running:
            f, value = running.pop(process)
            if f == "write":
                registers[value[0]] = value[1]
            elif f == "read":
                value = list(items) if model == "set" else [value[0], registers.get(value[0])]
            elif f == "dequeue":
                value = items.popleft() if items else None
            else:
                items.append(value)
            yield {"process": process, "type": "ok", "f": f, "value": value}
        elif begun < operations:
            begun += 1
            key = rng.randrange(KEYS)
            choices: dict[str, list[tuple[str, Any]]] = {
                "kv": [("write", [key, begun]), ("read", [key, None])],
                "queue": [("enqueue", begun), ("dequeue", None)],
                "set": [("add", begun) if begun < operations else ("read", None)],
            }
            f, value = running[process] = rng.choice(choices[model])
            yield {"process": process, "type": "invoke", "f": f, "value": value}


@click.command()
@click.option("--model", type=click.Choice(["kv", "queue", "set"]), default="kv", show_default=True)
@click.option("--operations", default=1_000_000, show_default=True, help="The larger size; the other is a tenth.")
def main(model: str, operations: int) -> None:
    """Check a history of five clients in two sizes, and print the ratio of the CPU times."""
    seconds = []
    with tempfile.TemporaryDirectory() as directory:
        path = Path(directory) / "history.ndjson"
        for size in (operations // 10, operations):
            with path.open("w", encoding="utf-8") as file:
                file.writelines(json.dumps(event) + "\n" for event in events(model, size))
            finished = run([*python(ROOT), "-m", "quorate", "history", "--model", model, str(path)])
            seconds.append(finished.cpu)
            click.echo(f"{model}, {size:,} operations: {finished.cpu:.2f} CPU s, {finished.memory / 1e6:,.0f} MB")
    click.echo(f"ten times the operations take {seconds[1] / seconds[0]:.1f} times as long")


if __name__ == "__main__":
    main()
