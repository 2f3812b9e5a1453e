"""`python -m bench.pluscal JAR DIRECTORY…`: Quorate's translation of each algorithm against that of `pcal`.

JAR is tla2tools.jar. The two are compared as syntax trees. Only where these differ, both are searched with the module's
configuration. The counts in brackets say what Quorate finds about the translations that the files already have.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory

import click
import quorate
from quorate.source import SpecError
from quorate.tla.pluscal.finding import find_algorithm

from tests.tla.pluscal.pcal import different_definitions, module_text, run_pcal

SECONDS = 20


def _files_with_algorithms(directory: Path) -> Iterator[Path]:
    for file in sorted(directory.rglob("*.tla")):
        try:
            if file.is_file() and b"algorithm" in file.read_bytes() and find_algorithm(module_text(file)):
                yield file
        except SpecError, IndexError:
            click.echo(f"{file}: not a module", err=True)


def _copy(file: Path, directory: Path) -> Path:
    """Copy a module. Labels are added, since its author may have run `pcal -label`."""
    directory.mkdir()
    content = file.read_bytes()
    options = b"" if b"PlusCal options" in content else b"\nPlusCal options (label)\n"
    (copy := directory / file.name).write_bytes(content + options)
    return copy


def _search(copy: Path, original: Path, *, retranslate: bool) -> object:
    model = quorate.load(
        copy, configs=[original.with_suffix(".cfg")], libraries=[original.parent], retranslate=retranslate
    )
    verdict = model.check(timeout=SECONDS)
    return None if verdict.cut else (verdict.census.states, [(each.name, each.status) for each in verdict.properties])


def _compare(copy: Path, original: Path, pcal_error: str) -> tuple[str, str]:
    """Return the class of the result, and its details."""
    try:
        names = different_definitions(copy)
    except SpecError as error:
        return ("both refuse", "") if pcal_error else ("only pcal translates", str(error))
    if pcal_error:
        return "only Quorate translates", pcal_error
    if not names:
        return "same tree", ""
    try:
        theirs, ours = (_search(copy, original, retranslate=retranslate) for retranslate in (False, True))
    except SpecError as error:
        return "other tree, not searched", f"{names}: {error}"
    return "same states" if theirs and theirs == ours else "other states, or no end", f"{names}: {theirs}, {ours}"


def _staleness(file: Path) -> str:
    algorithm = find_algorithm(module_text(file))
    assert algorithm is not None
    if not algorithm.has_translation:
        return "has no translation"
    mismatch = algorithm.compare().mismatch
    return mismatch.summary.kind.value if mismatch else "is current"


@click.command(help=__doc__)
@click.argument("jar", type=click.Path(exists=True, dir_okay=False))
@click.argument("directories", nargs=-1, required=True, type=click.Path(exists=True, file_okay=False, path_type=Path))
def main(jar: str, directories: Sequence[Path]) -> None:
    files = [(directory, file) for directory in directories for file in _files_with_algorithms(directory)]
    results = {directory: Counter[str]() for directory in directories}
    with TemporaryDirectory() as scratch:
        copies = [_copy(file, Path(scratch, str(number))) for number, (_, file) in enumerate(files)]
        for (directory, file), copy, error in zip(files, copies, run_pcal(jar, copies), strict=True):
            result, details = _compare(copy, file, error)
            results[directory].update([result, f"[{_staleness(file)}]"])
            if details:
                click.echo(f"{file}: {result}: {details}", err=True)
    for directory, counts in results.items():
        click.echo(f"{directory.name}: " + ", ".join(f"{counts[name]} {name}" for name in sorted(counts, reverse=True)))


if __name__ == "__main__":
    main()
