"""Mutants: copies of specs with a bug, which the checker must find.

A `.mutant` file has comment lines (`#`), a line `base FILE` with the name of a file in `specs/`, hunks in which `+ `
lines replace the `- ` lines before them, and an `instance mutant` block with the expected violation. The replaced lines
must occur exactly once in the base. The mutant is the base without its instances, with the replacements and the new
instance, which ends at that violation.
"""

import re
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from quorate.source import Source

SPECS = Path(__file__).parent.parent / "specs"
MUTANTS = tuple(sorted((Path(__file__).parent / "mutants").glob("*.mutant")))


@dataclass(frozen=True)
class Mutant:
    """A mutated spec. Its only instance is named `mutant` and expects the violation.

    The source has a name in the directory of its base, so that it can extend the same files.
    """

    name: str
    base: Path
    source: Source


@cache
def load_mutant(path: Path) -> Mutant:
    """Return the mutant that the file describes. Raises ValueError if it does not fit its base."""
    text = path.read_text(encoding="ascii")
    head, instance = _split_at_instance(text, path)
    bases = re.findall(r"^base (\S+)$", head, re.MULTILINE)
    if len(bases) != 1:
        raise ValueError(f"{path.name}: one line `base FILE` is needed")
    base = SPECS / bases[0]
    mutated = base.read_text(encoding="ascii")
    hunks = _hunks(head)
    if not hunks:
        raise ValueError(f"{path.name}: nothing is replaced")
    for old, new in hunks:
        if (count := mutated.count(old)) != 1:
            raise ValueError(f"{path.name}: the old lines occur {count} times in {base.name}:\n{old}")
        mutated = mutated.replace(old, new)
    source = Source(
        str(base.with_name(path.name)), _without_instances(mutated) + instance + "    allow unchecked errors\n"
    )
    return Mutant(path.stem, base, source)


def is_proved(base: Path) -> bool:
    """Whether a spec has lemmas or proofs, or inherits them from the spec that it extends."""
    text = base.read_text(encoding="ascii")
    if re.search(r"^(lemma|proof) ", text, re.MULTILINE):
        return True
    extends = re.search(r"^spec \w+ extends ([\w,./ ]+?)$", text, re.MULTILINE)
    bases = re.findall(r"[\w./]+", extends[1]) if extends and "without proof" not in extends[1] else []
    return any(is_proved(base.parent / f"{name}.spec") for name in bases)


def _split_at_instance(text: str, path: Path) -> tuple[str, str]:
    head, mark, rest = text.partition("\ninstance mutant\n")
    if not mark:
        raise ValueError(f"{path.name}: an `instance mutant` is needed")
    return head, mark[1:] + rest


def _hunks(head: str) -> list[tuple[str, str]]:
    """Return pairs of old and new text, each of whole lines."""
    found: list[tuple[str, str]] = []
    for match in re.finditer(r"^((?:- .*\n?)+)((?:\+ .*\n?)*)", head, re.MULTILINE):
        old, new = ("".join(f"{line[2:]}\n" for line in part.splitlines()) for part in match.groups())
        found.append(("\n" + old, "\n" + new))
    return found


def _without_instances(text: str) -> str:
    return re.sub(r"^instance \S+\n(?:(?: .*)?\n)*", "", text, flags=re.MULTILINE)
