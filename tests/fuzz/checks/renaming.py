"""Renaming: no verdict changes if the names of a spec are those that generated SMT-LIB, C or TLA+ uses for itself."""

import re
from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from importlib.resources import files
from random import Random

from quorate.export.tla import export
from quorate.language.element_names import element_prefixes
from quorate.language.syntax import keywords
from quorate.native.compiler.program import generate
from quorate.source import SpecError
from quorate.verdict import Status, Verdict

from tests.fuzz.case import ALL_FINDINGS, INCOMPLETE, NO_RANKING, Case, Finding
from tests.fuzz.checks.export import export_agrees
from tests.fuzz.checks.liveness import fair_runs_agree
from tests.fuzz.checks.safety import bounded_runs_agree, compiled_code_agrees
from tests.native.agreeing import question_of

WORD = re.compile(r"\b[A-Za-z]\w*")

_GRAMMAR = "".join(f.read_text() for f in files("quorate.language.syntax").iterdir() if f.name.endswith(".lark"))
LANGUAGE = keywords.word_set(
    "append length old size next prev moved stopped reaches majority crashes timeouts partitions messages lossy "
    "duplicating reordering synchronous fifo breaking crash stop partition link byzantine synced queued restart"
).union(re.findall(r'"(\w+)"', _GRAMMAR), keywords.BINARY, keywords.VALUES, keywords.TYPES)
"""The words that are not names."""

SMT = "abs distinct div mod rem ite xor select store as par match Array Real String BitVec goal axioms marks case value"
C = "int char long static const return struct main errno NULL linux unix bool assert memcpy stdin EOF INFINITY"
TLA = "Sequences Naturals Len Head Nat Cardinality IF CASE DOMAIN SUBSET WF_x Init Next vars None Some Unreached"
"""Words with a meaning in each language, which a generated text need not contain."""


def names_for_solvers(case: Case) -> Finding | None:
    """Each obligation has the same result with the words of its own SMT-LIB text as names."""
    if not case.has_proofs:
        return case.skip(NO_RANKING)
    expected, text = case.proof.verdict, case.proof.text

    def same_proof(other: Case) -> Finding | None:
        try:
            found = other.prove()
        except SpecError as error:
            return Finding("", "refused", f"prove refuses the spec: {error}")
        for before, after in zip(expected.obligations, found.obligations, strict=True):
            if {before.status, after.status} == {Status.HOLDS, Status.VIOLATED}:
                return Finding("", "", f"prove: `{after.name}` is {after.status.value}, before {before.status.value}")
            if before.status is not after.status:
                case.excuse("an obligation is decided with only one choice of names")
        if other.spec.liveness or Random(other.text).random() < 0.8:
            return case.skip("bounded model checking gets only a sample")
        return bounded_runs_agree(other)

    return _renamed(case, re.sub(r";.*", "", text) + SMT, same_proof)


def names_for_c(case: Case) -> Finding | None:
    """Native code agrees with the interpreter with the words of its own program as names."""
    text = generate(question_of(case.spec, case.decl, ALL_FINDINGS), 4, True).text
    check = fair_runs_agree if case.spec.liveness else compiled_code_agrees
    return _renamed(case, re.sub(r"//.*|/\*.*?\*/", "", text) + C, check)


def names_for_tla(case: Case) -> Finding | None:
    """The export agrees with the interpreter with the words of its own module as names, or with very long ones."""
    exported = export(case.spec, [case.decl])[-1]
    return _renamed(case, re.sub(r"\\\*.*", "", "".join(exported.files.values())) + TLA, export_agrees, long=0.5)


def _renamed(case: Case, text: str, check: Callable[[Case], Finding | None], long: float = 0.0) -> Finding | None:
    """The finding of the interpreter or of a check, after renaming. Raises SpecError if the language refuses a name."""
    new = hostile(case, text, long)
    other = case.variant(WORD.sub(lambda word: new.get(word[0], word[0]), case.text))
    before, after = (_summary(each.written.verdict) for each in (case, other))
    differs = before != after and not case.written.verdict.cut
    if before != after and not differs:
        case.excuse(f"names change the order of states, and {INCOMPLETE}")
    found = Finding("", "interpreter", f"interpreter: {after}\nbefore: {before}") if differs else check(other)
    names = ", ".join(f"{old} as {name}" for old, name in new.items())
    return found and replace(found, said=f"{found.said}\nwith {names}")


def hostile(case: Case, text: str, long: float) -> dict[str, str]:
    """A word of the text for each name of the spec. Variables and properties get the most frequent words most often.

    Sometimes a few names stay, so that others can clash with what is derived from them. `long`: the share of the names
    that get a long ending.
    """
    random, spec = Random(case.text), case.spec
    sorts = [sort.name for sort in spec.sorts]
    element = re.compile(rf"\b(?:{'|'.join(element_prefixes(sorts).values())})\d+\b")
    elements = set(element.findall(case.text[case.text.rindex("\ninstance ") :])) if sorts else set()
    names = [word for word in dict.fromkeys(WORD.findall(case.text)) if word not in LANGUAGE | elements]
    first = {*(v.short_name for v in spec.variables), *(p.name for p in spec.claims)}
    stay = random.choice((0.0, 0.0, 0.3))
    changed = [name for name in names if random.random() >= stay]
    changed.sort(key=lambda name: random.random() - 0.7 * (name in first))
    counts = Counter(word for word in WORD.findall(text) if word not in LANGUAGE and word not in names)
    words = sorted(counts, key=lambda word: random.expovariate(counts[word] ** 0.5))
    new = {
        name: word + "_long" * random.randint(2, 8) * (random.random() < long)
        for name, word in zip(changed, [*words, *(f"{name}_" for name in changed)], strict=False)
    }
    before, after = element_prefixes(sorts), element_prefixes(new.get(sort, sort) for sort in sorts)
    moved = {before[sort]: after[new.get(sort, sort)] for sort in sorts}
    return new | {name: re.sub(r"\D+", lambda prefix: moved[prefix[0]], name) for name in sorted(elements)}


def _summary(verdict: Verdict) -> object:
    """The parts of a verdict that contain no names."""
    results = [(p.kind, p.status.value, p.trace and len(p.trace.steps)) for p in verdict.properties]
    return verdict.assurance.value, verdict.census.states, verdict.census.transitions, results
