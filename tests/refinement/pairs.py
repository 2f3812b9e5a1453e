"""Pairs of an abstract and a refining spec, from text."""

from pathlib import Path
from textwrap import dedent

from quorate.language.load import LoadedSpec, load_source
from quorate.language.syntax.parser import read_source
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import Source
from quorate.verdict import Verdict

COUNTER = """
    state count: 0..3 = 0
    action add
        require count < 3
        count := count + 1
    invariant Small
        count <= 3
"""


def loaded(text: str, abstract: str = COUNTER, **others: str) -> LoadedSpec:
    """The spec with these declarations, which can refine the file `abstract` and the `others`."""
    texts = {"concrete": text, "abstract": abstract, **others}

    def read(name: str) -> Source:
        stem = Path(name).stem
        return Source(name, f"spec {stem.title()}\n{dedent(texts[stem])}") if stem in texts else read_source(name)

    return load_source(read("concrete.spec"), read=read)


def checked(text: str, abstract: str = COUNTER, instance: str = "", **others: str) -> Verdict:
    """The interpreter's verdict with all violations. `instance` has the lines of the instance, separated by `; `."""
    lines = "".join(f"    {line}\n" for line in ["allow deadlock", *filter(None, instance.split("; "))])
    spec = loaded(f"{dedent(text)}\ninstance i\n{lines}", abstract, **others).spec
    return check(spec, spec.instances[0], Options(stop_at_first=False))


def violated(verdict: Verdict) -> dict[str, int]:
    """The number of steps to each violation."""
    return {p.name: len(p.trace.steps) for p in verdict.violations if p.trace is not None}
