"""Variants: a spec is the same if an extension adds some lines of its steps."""

import re
from random import Random

from quorate.language.canonical import canonical_form
from quorate.language.load import load_source
from quorate.source import Source

from tests.fuzz.case import Case, Finding

_STEP = re.compile(r"^( *)(action|timeout|procedure|on) (\w+)(.*)\n((?:\1 +.*\n)+)", re.MULTILINE)


def added_lines_agree(case: Case) -> Finding | None:
    """The spec has the same typed form if guards and statements of its steps move to `extend`, or to their role."""
    random = Random(case.text)
    text, instance = case.text.split("\ninstance ")
    members = [f"on {m[3]}" if m[2] == "on" else m[3] for m in _STEP.finditer(text) if m[1] and m[3] != "restart"]
    inside, outside = [], []

    def split(step: re.Match[str]) -> str:
        margin, keyword, name, parameters, block = step.groups()
        lines = re.findall(rf"^{margin}    \S.*\n(?:{margin}    (?: |else).*\n)*", block, re.MULTILINE)
        names = re.findall(r"(?:^\(|, )(\w+)", parameters)
        if margin and not inside and _begins(lines[0], "require") and not {*names} & {*re.findall(r"\w+", lines[0])}:
            others = ", ".join(other for other in members if other.split()[-1] != name)
            inside.append(f"    {lines[0].strip()}{f' except {others}' if others else ''}\n")
            lines = [*lines[1:], f"{margin}    skip\n"]
        kept, added = _divided(lines, random)
        head = f"{margin}extend {keyword} {name}" + (f"({', '.join(names)})" if names and random.random() < 0.5 else "")
        (inside if margin else outside).append("".join([head, "\n", *added, f"{margin}    skip\n"]))
        return "".join([f"{margin}{keyword} {name}{parameters}\n", *kept, f"{margin}    skip\n"])

    base = Source("base.spec", _STEP.sub(split, text + "\n").replace("spec Random", "spec Base", 1))
    role = ["role Node\n", *inside] if inside else []
    variant = "".join(["spec Random extends base\n", *role, *outside, "instance ", instance])
    if canonical_form(load_source(Source("random.spec", variant), read=lambda _: base).spec) != canonical_form(
        case.spec
    ):
        return Finding("variants", "", f"the spec differs from this extension:\n{variant}of:\n{base.text}")
    return None


def _divided(lines: list[str], random: Random) -> tuple[list[str], list[str]]:
    """The lines that stay in the base, and those of the extension: some of the first guards, and some last lines."""
    guards = next((i for i, line in enumerate(lines) if not _begins(line, "require")), len(lines))
    first, end = random.randint(0, guards), random.randint(guards, len(lines))
    if any(_begins(line, "let", "pick") for line in lines[:end]):
        end = len(lines)  # the extension could not see these names
    margin = re.match(" *", lines[0])[0]
    needed = end > guards and any(_begins(line, "require", "pick") for line in lines[end:])
    place = [f"{margin}inherited\n"] * (needed or random.random() < 0.3)
    return [*lines[:first], *lines[guards:end]], [*lines[first:guards], *place, *lines[end:]]


def _begins(line: str, *words: str) -> bool:
    return line.split()[0] in words
