"""The names that the files of a gallery offer to extensions and to commands."""

from functools import cache

from quorate.language.syntax import tree as s
from quorate.language.syntax.compose import declaration_key
from quorate.language.syntax.inherited_proofs import private_proof_index
from quorate.language.syntax.parser import parse, read_source
from quorate.language.syntax.visible_names import declared_names


@cache
def public_names(path):
    """The instances of a file, and what it declares above `private proof`. It is only parsed."""
    file, problems = parse(read_source(path))
    assert not problems
    kept = (item for item in file.items if isinstance(item, s.InstanceItem | s.FormerNameItem))
    return frozenset(name for item in (*file.items[: private_proof_index(file)], *kept) for name in _names(item))


def _names(item):
    match item:
        case s.ReplaceItem(_, inner) | s.DeprecatedItem(_, inner):
            yield from _names(inner)
        case s.FormerNameItem(_, name):
            yield f"property {name.text}"
        case s.SpecHead(_, name, extends):
            yield f"spec {name.text}"
            yield from (f"extends {base.text}" for base in (extends.bases if extends else ()))
        case s.RoleItem(_, role, members):
            yield from (f"{name} of {role.text}" for member in members for name in _names(member))
        case s.EnumItem() | s.MessageItem():
            yield from (f"{declaration_key(item)[0]} {name}" for name, _ in declared_names([item]))
        case s.RecordItem(_, name, fields):
            yield from (f"record {name.text}.{field.name.text}" for field in fields)
        case _:
            yield " ".join(declaration_key(item))
            yield from (f"property {a.name.text}" for a in s.walk(item) if isinstance(a, s.AssertStatement) and a.name)


def listing(specs):
    """One line for each file in the directory, with its path and its names."""
    paths = sorted(specs.rglob("*.spec"))
    return "".join(f"{p.relative_to(specs).as_posix()}: {', '.join(sorted(public_names(p)))}\n" for p in paths)
