"""The names of definitions after `folded` and `unfolding`."""

from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import BrokenName, Definition, ElaborationFailed, Symbols
from quorate.language.syntax import tree as s


def folded_definitions(symbols: Symbols, items: tuple[s.Declaration, ...]) -> tuple[str, ...]:
    """The qualified names of the definitions in all `folded` lines."""
    found: dict[str, None] = {}
    for word in (word for item in items if isinstance(item, s.FoldedItem) for word in item.names):
        with symbols.report.continue_after_failure():
            decl = _resolve_definition(symbols, word)
            for parameter in decl.parameters:
                if _has_collection(symbols, parameter.type):
                    message = f"`{word.text}` cannot be folded: `{parameter.name}` contains a set, map or sequence"
                    hint = "fold a definition that gets the node or the index at which this value is stored"
                    symbols.report.error("Q0428", message, word.span, hint, ("it is declared here", parameter.span))
            found[decl.name] = None
    return tuple(found)


def unfolded_definitions(symbols: Symbols, proof: s.ProofItem) -> tuple[str, ...]:
    """The qualified names of the definitions that a proof unfolds. They need not be folded."""
    found: dict[str, None] = {}
    for word in proof.unfolded:
        with symbols.report.continue_after_failure():
            found[_resolve_definition(symbols, word).name] = None
    return tuple(found)


def _resolve_definition(symbols: Symbols, word: s.Word) -> ir.DefinitionDecl:
    """The definition `name` or `Role.name`."""
    owner, _, name = word.text.rpartition(".")
    role = symbols.roles.get(owner)
    if role is not None:
        symbols.uses.record(s.Word(word.span, owner))
        last = replace(word.span, line=word.span.end_line, column=word.span.end_column - len(name))
        symbol = symbols.lookup_member(s.Word(last, name), role)
    else:
        known = symbols.lookup(word)
        symbol = known if isinstance(known, Definition | BrokenName) else None
    if isinstance(symbol, Definition) and symbol.decl is not None:
        return symbol.decl
    if isinstance(symbol, Definition | BrokenName) or name in symbols.broken:
        raise ElaborationFailed
    members = (member for each in symbols.roles.values() for member in each.members.values())
    names = [each.qualified for each in (*symbols.names.values(), *members) if isinstance(each, Definition)]
    in_role = [each for each in names if each.endswith(f".{word.text}")]
    hint = f"it is in a role: write `{in_role[0]}`" if in_role else "only a `define` can be folded"
    symbols.fail_unknown_name(word, "definition", () if in_role else names, "Q0428", hint)


def _has_collection(symbols: Symbols, type_: t.Type) -> bool:
    for part in t.types_in(type_):
        if isinstance(part, t.Record | t.Message):
            declared = symbols.records if isinstance(part, t.Record) else symbols.messages
            if any(_has_collection(symbols, each) for _, each in declared[part.name].fields):
                return True
    return any(isinstance(part, t.Set | t.Map | t.Seq) for part in t.types_in(type_))
