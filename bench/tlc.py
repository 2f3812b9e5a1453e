"""Whole commands of TLC.

TLC looks up a host for its statistics. So it runs only in a new network namespace, which has no route.
"""

import os
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from quorate.export.tla import export
from quorate.interpret.instance import selected_instances
from quorate.language.load import load

from bench.cases import Case
from bench.measure import Failed, Sample, run

JAVA_FLAGS = ("-XX:+UseParallelGC", "-Xmx2g")
"""The garbage collector that TLC recommends."""


def tlc_command(case: Case, jar: Path, scratch: Path) -> Iterator[Sample]:
    """TLC on what `quorate export` writes, with all properties. The export is not timed."""
    if not jar.is_file():
        raise Failed(f"`{jar}` is not a file")
    spec = load(case.spec).spec
    decls = selected_instances(spec, [case.instance], {name: str(size) for name, size in case.sizes.items()})
    modules = export(spec, decls)
    for module in modules:
        (scratch / f"{module.name}.tla").write_text(module.text, encoding="utf-8")
        (configuration,) = module.configurations.values()
        (scratch / f"{module.name}.cfg").write_text(configuration, encoding="utf-8")
    yield from tlc_samples([jar], [(each.name, each.name) for each in modules], case.states, scratch)


def tlc_samples(jars: Sequence[Path], models: Sequence[tuple[str, str]], states: int, home: Path) -> Iterator[Sample]:
    """All of TLC with one worker, from the start of Java, on modules with their configurations in the directory `home`.

    The times are sums over the models. The first one must have so many states.
    """
    tlc = tlc_start(jars, home)
    while True:
        runs = [run([*tlc, "-config", f"{configuration}.cfg", module], home) for module, configuration in models]
        counts = re.findall(r"(\d+) states generated (\d+) distinct states", runs[0].output.replace(",", ""))
        if not counts or int(counts[-1][1]) != states:
            raise Failed(f"did not find {states:,} states")
        cpu, wall = sum(each.cpu for each in runs), sum(each.wall for each in runs)
        yield Sample(states, int(counts[-1][0]), cpu, wall, max(each.memory for each in runs), 0.0)


def tlc_start(jars: Sequence[Path], home: Path, flags: Sequence[str] = ()) -> list[str]:
    """The command that starts TLC with one worker and without a network. `flags` are for Java."""
    return [*java_start(jars, home, flags), "tlc2.TLC", "-workers", "1", "-noGenerateSpecTE", "-cleanup"]


def java_start(jars: Sequence[Path], home: Path, flags: Sequence[str] = ()) -> list[str]:
    """The words before the name of a class, such as TLC's or SANY's, that run it without a network."""
    java = ["java", *JAVA_FLAGS, *flags, f"-Djava.io.tmpdir={home}", "-cp", os.pathsep.join(map(str, jars))]
    return [*without_network(), *java]


def without_network() -> list[str]:
    """The words before a command that give it a new network namespace. Raises Failed if there are none."""
    for words in (["unshare", "--net"], ["unshare", "--net", "--user", "--map-root-user"]):
        with suppress(Failed):
            run([*words, "true"])
            return words
    raise Failed("not run: it needs a network namespace, and `unshare --net` fails")
