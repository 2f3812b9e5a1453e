"""Mutants of the specs of the gallery and the manual, in small instances, with features that they do not have."""

import re
from collections.abc import Callable, Iterator
from functools import cache
from random import Random

from quorate.interpret.instance import instantiate
from quorate.language import ir
from quorate.language import types as ty
from quorate.source import SpecError

from tests import pages
from tests.edits import replaced
from tests.fuzz.case import Case, items

MOST_LINES = 130
"""The lines of code of the largest spec. Larger ones take the interpreter seconds."""

NETWORKS = (
    *("lossy, duplicating, reordering", "reordering", "lossy, reordering", "fifo", "lossy, fifo", "fifo, breaking"),
    *("fair lossy, duplicating, reordering", "fair lossy, reordering", "fair lossy, fifo", "synchronous"),
)

MISTAKES = (
    (r"^( +)require .*", r"\1skip"),
    (r"^( +)(?:\S+ := |send ).*", r"\1skip"),
    (r"^( +)(\S+ := .*)\n\1(\S+ := .*|send .*)", r"\1\3\n\1\2"),
    (r"^( +)durable ", r"\1volatile "),
    (r"^( *)(?:strongly )?fair\b.*\n", ""),
    *((f" {old} ", f" {new} ") for old, new in (("<", "<="), (">=", ">"), (">", ">="), ("==", "!="), ("and", "or"))),
)

Change = Callable[[Case, Random], str]
"""The text of a changed spec. It may have errors, and raises IndexError if the spec has no place for the change."""


def mutated_text(seed: int, number: int) -> str:
    """The text of a spec with one instance, and up to six changes. The first line says where it is from."""
    random = Random(f"mutated {seed} {number}")
    name, text = random.choice(originals())
    case = Case(text)
    for change in random.sample(CHANGES, random.randint(2, 6)):
        case = _changed(case, change, random)
    return f"# A mutant of {name}.\n{_smaller(case, random).text}"


def _changed(case: Case, change: Change, random: Random) -> Case:
    """The spec with the change, or without it if the result has errors."""
    try:
        changed = Case(change(case, random))
        instantiate(changed.spec, changed.decl)
    except SpecError, IndexError:
        return case
    return changed


def _smaller(case: Case, random: Random) -> Case:
    for name, size in case.decl.sizes:
        small = f"    {name} = {min(size, random.choice((2, 2, 2, 3)))}"
        case = _changed(case, lambda c, _, n=name, s=small: re.sub(rf"(?m)^    {n} *= \d+$", s, c.text), random)
    return case


# --- originals


@cache
def originals() -> list[tuple[str, str]]:
    """The name and the text of each small spec that is complete in one file, with its first instance."""
    files = sorted((pages.ROOT / "specs").rglob("*.spec"))
    texts = [(path.relative_to(pages.ROOT).as_posix(), path.read_text(encoding="utf-8")) for path in files]
    texts += [(str(block), block.text) for block in pages.BLOCKS if block.kind == "good"]
    return [(name, whole) for name, text in texts for whole in _in_one_file(text)]


def _in_one_file(text: str) -> Iterator[str]:
    """The spec, after its base if it only adds to it. It has no expectations, and no proofs but rankings."""
    head, *parts = _declarations(text)
    if extends := re.fullmatch(r"spec \w+ extends (\w+)\n", head):
        head, *inherited = _declarations(pages.read(f"{extends[1]}.spec").text)
        if any(part.startswith(("replace ", "extend ", "role ")) for part in parts):
            return
        parts = [*(part for part in inherited if not part.startswith("instance ")), *parts]
    instances = [re.sub(r"(?m)^ +(expect|engine|check) .*\n", "", p) for p in parts if p.startswith("instance ")]
    others = [part for part in parts if not part.startswith(("instance ", "private proof"))]
    others = [part for part in others if not part.startswith("proof ") or " decreases " in part]
    whole = "".join([head, *others, *instances[:1]])
    if instances and " extends " not in head and whole.count("\n") <= MOST_LINES:
        yield whole


def _declarations(text: str) -> list[str]:
    return items(re.sub(r"\n+", "\n", re.sub(r"(?m) *#.*", "", text)))


# --- changes


def _somewhere(text: str, random: Random, old: str, new: str) -> str:
    """The text with one match of a pattern replaced."""
    match = random.choice(list(re.finditer(old, text, re.MULTILINE)))
    return text[: match.start()] + match.expand(new) + text[match.end() :]


def _declared(text: str, lines: str) -> str:
    return replaced(text, ("\ninstance ", f"\n{lines}\ninstance "))


def _limited(text: str, name: str, most: int) -> str:
    return text if f"    {name} <= " in text else f"{text}    {name} <= {most}\n"


def _situation(case: Case, random: Random) -> str:
    """A formula that is true in some states."""
    clauses = [clause for p in case.spec.properties if p.kind == "reachable" for clause in p.clauses]
    return f"({' '.join(random.choice(clauses).span.text.split())})"


def mistake(case: Case, random: Random) -> str:
    steps = [item for item in items(case.text) if item.startswith(("role ", "action ", "timeout ", "fair "))]
    step = random.choice(steps)
    old, new = random.choice([each for each in MISTAKES if re.search(each[0], step, re.MULTILINE)])
    return replaced(case.text, (step, _somewhere(step, random, old, new)))


def fault(case: Case, random: Random) -> str:
    kind, role = random.choice(("crash", "stop", "partition", "link", "byzantine")), random.choice(case.spec.roles).name
    text = _limited(case.text, "crashes" if kind in ("crash", "stop") else "partitions", 1)
    if kind == "byzantine":
        text, kind = _declared(text, f"constant traitor: {role}"), "byzantine where self == traitor"
    return _somewhere(text, random, rf"^role {role}\n", rf"\g<0>    fault {kind}\n")


def network(case: Case, random: Random) -> str:
    text = _somewhere(case.text, random, "^network .*", f"network {random.choice(NETWORKS)}")
    return _limited(text, "messages", random.choice((2, 3, 4)))


def disk(case: Case, random: Random) -> str:
    field = random.choice([v for v in case.spec.variables if v.kind == "durable"])
    lines = [f"buffered {field.short_name}"]
    lines += [f"send {message.name} after sync" for message in case.spec.messages if random.random() < 0.3]
    members = "".join(f"    {line}\n" for line in lines)
    return _limited(_somewhere(case.text, random, rf"^role {field.role}\n", rf"\g<0>{members}"), "crashes", 1)


def sync(case: Case, random: Random) -> str:
    return _limited(_somewhere(case.text, random, r"^( {8,})(?:\w+ := |send ).*\n", r"\1sync\n\g<0>"), "crashes", 1)


def constraint(case: Case, random: Random) -> str:
    return f"{case.text}    constraint not {_situation(case, random)}\n"


def other_start(case: Case, random: Random) -> str:
    """One variable starts with any value, but not in a situation that is to be reached."""
    small = [v for v in case.spec.variables if v.kind in ("state", "durable") and _is_small(v)]
    text = _somewhere(
        case.text, random, rf"^( *(?:state|durable) {random.choice(small).short_name}:.*?) = .*", r"\1 = any"
    )
    return _declared(text, f"initially not {_situation(case, random)}")


def _is_small(variable: ir.VariableDecl) -> bool:
    type_ = variable.type.value if variable.role else variable.type
    return isinstance(type_, ir.Bool | ir.Enum | ir.Order | ir.Sort)


def initial_messages(case: Case, random: Random) -> str:
    """Messages of one kind: a field of a simple type has one value, and each of the others has all."""
    message, bound = random.choice(case.spec.messages), []

    def value(type_: ir.Type) -> str:
        simple = {ir.Bool: random.choice(("true", "false")), ir.Option: "none", ir.Set: "{}", ir.Seq: "[]"}
        if type(type_) not in simple:
            bound.append(f"x{len(bound)} in {ty.show(type_)}")
        return simple.get(type(type_), f"x{len(bound) - 1}")

    send = f"send {message.name}({', '.join(value(type_) for _, type_ in message.fields)})"
    send += "".join(f" {end} {value(type_)}" for end, type_ in message.layout[len(message.fields) :])
    return _declared(case.text, f"initially forall {', '.join(bound)}: {send}" if bound else f"initially {send}")


def liveness(case: Case, random: Random) -> str:
    steps = [a.qualified for a in case.spec.actions if a.kind in ("action", "timeout", "on", "heal") and not a.fairness]
    lines = [f"{random.choice(('fair', 'fair', 'strongly fair'))} {step}" for step in steps if random.random() < 0.85]
    form = random.choice(
        ("eventually", "always eventually", "eventually always", f"{_situation(case, random)} leads to")
    )
    lines += ["liveness Arrives", f"    {form} {random.choice(('', 'not '))}{_situation(case, random)}"]
    return _declared(case.text, "\n".join(lines))


CHANGES: tuple[Change, ...] = (
    *(mistake, mistake, fault, fault, network, network, disk, sync),
    *(constraint, other_start, initial_messages, liveness),
)
