"""Runs `pcal`, the translator of the TLA+ tools, without a network, and compares its translations with Quorate's."""

import subprocess
from collections.abc import Sequence
from pathlib import Path
from tempfile import TemporaryDirectory

from quorate.tla.pluscal.comparison import module_at, normal_units
from quorate.tla.pluscal.finding import find_algorithm
from quorate.tla.read.lexical import Text, module_starts, read_source, separate_comments
from quorate.tla.read.parsing import parse_code

from tests import loopback

_DRIVER = """
package pcal;
import java.nio.file.*;
import util.ToolIO;
public class TranslateAll {
    public static void main(String[] arguments) throws Exception {
        for (String file : Files.readAllLines(Path.of(arguments[0]))) {
            ToolIO.setMode(ToolIO.TOOL);
            ToolIO.reset();
            String messages;
            try {
                trans.runMe(new String[] {"-nocfg", file});
                messages = String.join(" ", ToolIO.getAllMessages());
            } catch (Throwable error) {
                messages = "Unrecoverable error: " + error;
            }
            System.out.println("result: " + messages.replaceAll("\\\\s+", " "));
        }
    }
}
"""


def run_pcal(jar: str, files: Sequence[Path]) -> list[str]:
    """Translate the files in place, in one JVM. Return the error for each, or an empty text."""
    with TemporaryDirectory() as directory:
        Path(directory, "TranslateAll.java").write_text(_DRIVER)
        Path(directory, "files").write_text("".join(f"{file.resolve()}\n" for file in files))
        path = f"{Path(jar).resolve()}:."
        for command in (
            ["javac", "-cp", path, "-d", ".", "TranslateAll.java"],
            ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", path, "pcal.TranslateAll", "files"],
        ):
            ran = subprocess.run(
                [*loopback.unshare(), *command], cwd=directory, capture_output=True, text=True, check=True, timeout=900
            )
    results = [line for line in ran.stdout.splitlines() if line.startswith("result: ")]
    assert len(results) == len(files), ran.stdout
    return ["" if "Translation completed" in line else line.partition("error:")[2].strip() or line for line in results]


def module_text(file: Path) -> Text:
    source = read_source(str(file))
    return separate_comments(source, module_starts(source)[0])


def normal_definitions(file: Path, *, translates: bool) -> dict[str, str]:
    """Return the normal form of each definition in the translation in a file. Raises BadAlgorithm.

    `translates`: take Quorate's translation of the algorithm instead.
    """
    algorithm = find_algorithm(text := module_text(file))
    assert algorithm is not None
    tree = parse_code((algorithm.insert_translation().text if translates else text).code)
    header = len("\n".join(text.code.split("\n")[: algorithm.header.line - 1]).encode())
    return {name: form.text for name, form in normal_units(module_at(tree, header)).items()}


def different_definitions(file: Path) -> list[str]:
    """Return the names in which the translation in a file differs from Quorate's, in meaning or in order."""
    theirs, ours = (normal_definitions(file, translates=each) for each in (False, True))
    names = [name for name in theirs | ours if theirs.get(name) != ours.get(name)]
    return names or [name for name, other in zip(theirs, ours, strict=True) if name != other]
