"""A random spec as the component of another one, which must then behave in the same way.

The outer spec binds some of its types and constants. It also declares the names that the component binds or gives to
the members of its roles, at top level or in a role, so that a captured name shows. Its own steps are never possible,
and must get no guard and no fairness from the component. Some have the names of groups of steps.
"""

import re
from random import Random

from quorate.language import ir
from quorate.language.element_names import element_prefixes
from quorate.language.load import load_source
from quorate.language.syntax import tree as s
from quorate.language.syntax.compose import compose
from quorate.language.syntax.parser import all_keywords, parse
from quorate.language.syntax.visible_names import declared_names
from quorate.source import Source
from quorate.verdict import Verdict

_WORD = re.compile(r"\w+(?:::\w+)*")
_GROUP_WORDS = ("handlers", "timeouts", "any")


def load_files(texts: dict[str, str], name: str) -> ir.Spec:
    """The spec with this name among files that exist only in memory."""
    sources = {f"{stem}.spec": Source(f"{stem}.spec", text) for stem, text in texts.items()}
    return load_source(sources[f"{name}.spec"], read=sources.__getitem__).spec


def outer_text(inner: ir.Spec, file: str, alias: str, rng: Random) -> str:
    """A spec that only uses `inner`, and has its instance. It keeps the names of the types that it binds."""
    items = parse(inner.source)[0].items
    roles = {item.name.text: item for item in items if isinstance(item, s.RoleItem)}
    roles = {name: role for name, role in roles.items() if "::" not in name}
    types = {item.name.text: item for item in items if isinstance(item, s.SortItem | s.OrderItem)}
    conditional = {name for name, role in roles.items() if any(fault.where for fault in _faults(role))}
    bound = [name for name in sorted({*types, *roles} - conditional) if rng.random() < 0.6]
    numbers = [
        c.name for c in inner.constants if re.search(rf"^constant {c.name}: (Int|Bool)$", inner.source.text, re.M)
    ]
    constants = [name for name in numbers if rng.random() < 0.6]
    lines = ["spec Outer", f"component {alias} of {file}", *(f"    {name} = {name}" for name in bound + constants)]
    lines += [types[name].span.text for name in bound if name in types]
    lines += [item.span.text for item in items if isinstance(item, s.ConstantItem) and item.name.text in constants]

    (instance,) = (item for item in items if isinstance(item, s.InstanceItem))
    names = _outer_names(inner, alias, {*bound, *constants})
    hostile = sorted(_local_names(items) - {word for line in instance.lines for word in _WORD.findall(line.span.text)})
    members = [name for name in hostile if inner.roles and rng.random() < 0.5]
    generated = {procedure.receiver for procedure in inner.called_procedures if procedure.role is None}
    for name in (role.name for role in inner.roles if role.name not in generated):
        if name in bound:
            lines += [f"{'single ' * roles[name].single}role {name}"]
            lines += [f"    {fault.span.text}" for fault in _faults(roles[name])]
            lines += [f"    define {member} = 7" for member in members]
        else:
            lines += [f"role {names[name]}"]
        lines += [f"    timeout own_{alias}", "        require false"]
    lines += [f"define {name} = 7" for name in hostile if name not in members]
    lines += [f"action {name}\n    require false" for name in _GROUP_WORDS]
    settings = (_WORD.sub(lambda word: names.get(word[0], word[0]), line.span.text) for line in instance.lines)
    return "\n".join([*lines, "instance small", *(f"    {line}" for line in settings), ""])


def _outer_names(inner: ir.Spec, alias: str, bound: set[str]) -> dict[str, str]:
    """The names that an instance of the outer spec has for the declarations and elements of the inner one."""
    declared = _declared(inner)
    members = {name.partition(".")[2] for name in declared if name.partition(".")[0] in bound}
    names = {name: f"{alias}::{name}" for name in members | {name for name in declared if "." not in name} - bound}
    sorts = [sort.name for sort in inner.sorts]
    before, after = element_prefixes(sorts), element_prefixes(names.get(sort, sort) for sort in sorts)
    elements = {f"{before[sort]}{i}": f"{after[names.get(sort, sort)]}{i}" for sort in sorts for i in range(10)}
    return {old: new for old, new in elements.items() if old not in declared} | names


def _faults(role: s.RoleItem) -> list[s.FaultItem]:
    return [member for member in role.members if isinstance(member, s.FaultItem)]


def _declared(spec: ir.Spec) -> set[str]:
    file, _ = compose(spec.source, {base.name: base for base in spec.bases}.__getitem__)
    return {name for name, _ in declared_names(file.items) if not name.endswith(".stopped")}


def _local_names(items: tuple[s.Declaration, ...]) -> set[str]:
    """The names that the spec binds or declares for values, except those with a meaning of their own."""
    names = {word.text for tree in s.walk(items) if isinstance(tree, s.Binding) for word in tree.names}
    kinds = s.LetStatement | s.VariableItem | s.DefineItem | s.ActionItem
    names |= {tree.name.text for tree in s.walk(items) if isinstance(tree, kinds)}
    built_in = {"head", "tail", "keys", "merge", "moved", "copies", "size", "length", "restart", "stopped"}
    built_in |= {*_GROUP_WORDS, *(name for name in names if name.startswith("own_"))}
    return {name for name in {*names, "m"} - all_keywords() - built_in if not re.fullmatch(r"[a-z_]+\d", name)}


def with_group_lines(spec: ir.Spec) -> str:
    """The text of the spec with each kind of line that is about many steps."""
    text = re.sub(r"^(single )?role .*\n", r"\g<0>    require true\n", spec.source.text, flags=re.M)
    steps = [action for action in spec.actions if action.kind in ("action", "timeout", "on")]
    steps = [step for step in steps if step.process_step is None or step.process_step.kind != "late"]
    lines = sorted({f"fair {step.role}" for step in steps if step.role})
    if any(step.kind == "on" for step in steps):
        lines += ["strongly fair handlers"]
    return "\n".join([text, *lines, ""])


def step_conditions(spec: ir.Spec) -> set[tuple[str, str, tuple[str, ...], tuple[str, ...]]]:
    """Each step with its guards and fairness as written, without qualifiers. Those of `outer_text` must have none."""
    found = set()
    for action in spec.actions:
        name = re.sub(r"\w+::", "", action.qualified)
        guards = tuple(each.span.text for each in action.body if isinstance(each, ir.Require) and not each.origin)
        guards = tuple(text for text in guards if text.startswith("require"))
        fairness = tuple(each.strength for each in action.fairness_conditions)
        is_added = ".own_" in name or name in _GROUP_WORDS
        if not is_added or (guards, fairness) != (("require false",), ()):
            found.add((name, action.kind, guards, fairness))
    return found


def summary(verdict: Verdict) -> tuple[object, ...]:
    """The counts and results of a verdict, without the qualifiers of names."""
    results = sorted((re.sub(r"\w+::", "", p.name), p.kind, p.status.value) for p in verdict.properties)
    return verdict.census.states, verdict.census.depth, results
