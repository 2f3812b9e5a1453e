"""Composition of specs: merges a file that `extends` others with them into one syntax tree.

Later stages see a single file. A spec inherits all declarations of its bases except instances. Its own declarations are
added, or take the place of inherited ones if they are marked `replace`, or add lines to inherited steps with `extend`.
If there are two bases, the second is applied as if it extended the first. If both replace the same declaration, the
spec must replace it again. The declarations of its components come before its own, so it can change them too.
"""

import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import lru_cache
from os.path import exists, normpath, realpath
from pathlib import Path
from typing import cast

from quorate.language.syntax import tree as s
from quorate.language.syntax.added_invariants import declare_invariants
from quorate.language.syntax.ambiguous_names import ambiguous_name_errors
from quorate.language.syntax.captured_words import captured_word_diagnostics
from quorate.language.syntax.components import (
    component_name_errors,
    hint_bound_type,
    instantiate_component,
    note_use,
    use_errors,
)
from quorate.language.syntax.deprecated import resolve_deprecated_names
from quorate.language.syntax.extended_steps import Step, extend_step, extension_mismatch_errors
from quorate.language.syntax.inherited_proofs import remove_uninherited_parts
from quorate.language.syntax.parser import parse, parse_head, parse_named_files, read_source
from quorate.language.syntax.visible_names import VisibleNames
from quorate.source import SUFFIXES, Diagnostic, Risky, Severity, Source, Span, SpecError, has_spec_suffix, most_similar
from quorate.support.frozen import frozen
from quorate.support.nesting import stack_limit

type Reader = Callable[[str], Source]
"""Returns the text of a file. Raises SpecError if the file cannot be read."""

MAX_COMPONENTS = 100  # of one spec, with those within components


def with_named_files(known: Sequence[Source], read: Reader) -> tuple[Source, ...]:
    """The sources, followed by the readable ones that they use or refine, directly or not, with their bases."""
    found = list(known)
    for source in found:
        for word in parse_named_files(source):
            with suppress(SpecError):
                paths = set(map(_path, found))
                found += [
                    new for new in source_with_bases(read(base_file(word, source)), read) if _path(new) not in paths
                ]
    return tuple(found)


def source_with_bases(source: Source, read: Reader) -> tuple[Source, ...]:
    """A source, followed by those of all specs that it extends, the nearest first.

    Parses only the lines that name files. Raises SpecError like `read`, and with Q0214 or Q0215 if a base is missing or
    the extension is cyclic.
    """
    return tuple(reversed(_sources_in_merge_order([source], read, {})))


def _sources_in_merge_order(before: list[Source], read: Reader, known: dict[str, list[Source]]) -> list[Source]:
    """The last source of `before` after all that it extends, in the order in which they are merged.

    Shared bases occur once. `before` is the chain of extensions that led to the last source; `known` caches results.
    """
    head = parse_head(before[-1])
    found: list[Source] = []
    for word in head.extends.bases if head is not None and head.extends is not None else ():
        base = _read_base(word, before, read)
        if (key := _canonical_path(base.name)) not in known:
            try:
                known[key] = _sources_in_merge_order([*before, base], read, known)
            except RecursionError:
                if len(before) > 1:
                    raise
                message = f"the chain of `extends` is too long: {stack_limit()}"
                raise SpecError([Diagnostic("Q0215", message, word.span, "merge some of these files")]) from None
        found += [source for source in known[key] if source.name not in [other.name for other in found]]
    return [*found, before[-1]]


def _canonical_path(name: str) -> str:
    """The same text for all paths to one entry of a directory."""
    return str(Path(realpath(Path(name).parent), Path(name).name))


def _read_base(word: s.Word, before: list[Source], read: Reader) -> Source:
    """The source that a spec extends."""
    name = base_file(word, before[-1])
    if _canonical_path(name) in (_canonical_path(source.name) for source in before):
        around = " extends ".join(f"`{Path(source.name).stem}`" for source in before)
        hint: str = Risky(f"{around} extends `{word.text}`: remove one of these `extends`")
        raise SpecError([Diagnostic("Q0215", f"`{word.text}` extends itself through other specs", word.span, hint)])
    return _read_named_file(word, before[-1], read, "base", "extended")


def _read_named_file(word: s.Word, source: Source, read: Reader, noun: str, verb: str) -> Source:
    """The source of a base or a component. Raises SpecError with Q0214."""
    name = base_file(word, source)
    try:
        return read(name)
    except SpecError as error:
        hint = f"the {noun} must be the file `{name}`: its path starts at the directory of this spec"
        if (first := error.diagnostics[0]).code in ("Q0703", "Q0726"):
            hint = first.hint or hint
        elif first.code == "Q0701":
            command = ["quorate", "examples", word.text, "--out", str(Path(source.name).parent)]
            hint += f"; if it is an example, `{shlex.join(command)}` copies it"
        found = [
            Diagnostic("Q0214", f"`{word.text}` cannot be {verb}: {d.message}", word.span, hint)
            for d in error.diagnostics
        ]
        raise SpecError(found) from None


def base_file(word: s.Word, source: Source) -> str:
    """The file of a base. It has the suffix of the spec that extends it, so that a new file never takes its place."""
    here = Path(source.name)
    file = here.parent / (word.text + (here.suffix if here.suffix in SUFFIXES else SUFFIXES[0]))
    if has_spec_suffix(here) and here.suffix not in SUFFIXES and not exists(file):  # such as `.SPEC`
        file = file.with_suffix(here.suffix)
    if not word.text.startswith("../"):
        return str(file)
    is_elsewhere = exists(file) and realpath(file) != realpath(normpath(file))  # the directory is a symbolic link
    return realpath(file) if is_elsewhere else normpath(file)


def compose(source: Source, read: Reader = read_source) -> tuple[s.File, tuple[Diagnostic, ...]]:
    """One syntax tree for the source and all its bases and components, with the errors in all of them.

    Raises SpecError with Q0214 or Q0215 if a base is missing or the extension is cyclic, and with the syntax errors if
    one of them is in an `extends` or in the `invariants` of the source. Also raises it for errors in components.
    """
    _, *bases = source_with_bases(source, read)
    file, problems = combine_parsed_files(
        [*(parse_base(base.name, base.text) for base in reversed(bases)), parse(source)], read
    )
    return declare_invariants(file), problems


@lru_cache(maxsize=32)
def parse_base(name: str, text: str) -> tuple[s.File, tuple[Diagnostic, ...]]:
    """The syntax tree of a base. Many short specs of a project can extend the same long one."""
    return parse(Source(name, text))


def combine_parsed_files(
    parsed: Sequence[tuple[s.File, tuple[Diagnostic, ...]]],
    read: Reader = read_source,
    using: tuple[Source, ...] = (),
) -> tuple[s.File, tuple[Diagnostic, ...]]:
    """Merge parsed files into one, and return it with its errors. Each base comes before the spec that extends it.

    `read` returns the sources of components. `using` has those whose lines have led to these files.
    """
    texts = tuple(file.source for file, _ in reversed(parsed))
    problems = [problem for _, found in parsed for problem in found]
    if any(file.head is None and "extends" in file.broken for file, _ in parsed):
        raise SpecError(problems)
    lines = _lineages_by_path([file for file, _ in parsed])
    written = resolve_deprecated_names([file for file, _ in parsed], lines, problems)
    if errors := [*component_name_errors(written)]:
        raise SpecError([*problems, *errors])
    written = [_with_components(file, read, using) for file in written]
    components = tuple(each for file in written for each in file.components)
    before_merge = tuple(problems)  # a wrong binding also makes the merge fail
    files, whole = _inherit_and_merge(written, lines, problems)
    if errors := [hint_bound_type(error, components) for each in components for error in use_errors(each, whole)]:
        raise SpecError([*before_merge, *errors])

    def alone(file: s.File) -> s.File:
        bases = lines[_path(file.source)] - {_path(file.source)}
        return _inherit_and_merge([*(each for each in written if _path(each.source) in bases), file], lines, [])[1]

    problems += _replacement_conflict_errors(files, lines)
    problems += _lost_member_warnings(files, lines)
    problems += dict.fromkeys(ambiguous_name_errors(whole)) if components else ()
    visible = VisibleNames(written, alone, components)
    problems += captured_word_diagnostics(files, visible)
    used = {source.name: source for each in components for source in (each.alone.source, *each.alone.bases)}
    bases = (*texts[1:], *(source for name, source in used.items() if all(name != text.name for text in texts)))
    return replace(whole, bases=bases, sees=visible.sees, components=components), tuple(problems)


def _with_components(file: s.File, read: Reader, using: tuple[Source, ...]) -> s.File:
    """The file with the declarations of its components before its own."""
    components: list[s.Component] = []
    for item in file.items:
        if isinstance(item, s.ComponentItem):
            components.append(instantiate_component(item, _compose_component(item, read, using)))
            if len(using) + _count_components(components) > MAX_COMPONENTS:
                raise SpecError([_too_many_components_error(item)])
    added = (item for each in components for item in each.qualified.items)
    return replace(file, items=(*added, *file.items), components=tuple(components))


def _count_components(components: Sequence[s.Component]) -> int:
    return sum(1 + _count_components(each.alone.components) for each in components)


def _too_many_components_error(item: s.ComponentItem) -> Diagnostic:
    message = f"a spec can have at most {MAX_COMPONENTS} components, with those within components"
    return Diagnostic("Q0222", message, item.name.span, "model many equal services as the nodes of one role")


def _compose_component(item: s.ComponentItem, read: Reader, using: tuple[Source, ...]) -> s.File:
    """The spec that a component names, with its own bases and components. Raises SpecError if it has errors."""
    source = _read_named_file(item.file, item.span.source, read, "component", "used")
    paths = [_canonical_path(each.name) for each in using]
    if (path := _canonical_path(source.name)) in paths:
        around = " uses ".join(f"`{_stem(each)}`" for each in (*using[paths.index(path) :], source))
        hint = Risky(f"{around}: remove one of these components")
        raise SpecError([Diagnostic("Q0215", f"`{item.file.text}` is a component of itself", item.file.span, hint)])
    if len(using) >= MAX_COMPONENTS:
        raise SpecError([_too_many_components_error(item)])
    try:
        parsed = [parse_base(each.name, each.text) for each in reversed(source_with_bases(source, read))]
        alone, problems = combine_parsed_files(parsed, read, (*using, source))
        if errors := [each for each in problems if each.severity is Severity.ERROR]:
            raise SpecError(errors)
    except SpecError as error:
        raise SpecError(error.diagnostics if using else note_use(error.diagnostics, item)) from None
    return alone


def _inherit_and_merge(
    written: Sequence[s.File], lines: Mapping[str, frozenset[str]], problems: list[Diagnostic]
) -> tuple[list[s.File], s.File]:
    """The files as the last one inherits them, and all of them merged into one."""
    files = remove_uninherited_parts(written, lambda base, source: _lineage_of_base(base, source, lines), problems)
    whole, last = s.File(files[0].source, ()), _extends_clause(files[-1])
    for file in files:
        extension = _Extension(_extends_clause(file), lines[_path(file.source)], last, file.components)
        whole = _apply_extension(whole, file, extension, problems)
    return files, whole


def _extends_clause(file: s.File) -> s.Extends | None:
    return file.head.extends if file.head is not None else None


def _stem(source: Source) -> str:
    return Path(source.name).stem


def _path(source: Source) -> str:
    return normpath(source.name)


def _lineages_by_path(files: Sequence[s.File]) -> dict[str, frozenset[str]]:
    """A map from the path of each file to the paths of the file itself and all its bases."""
    found: dict[str, frozenset[str]] = {}
    for file in files:
        bases = head.bases if (head := _extends_clause(file)) else ()
        name = _path(file.source)
        found[name] = frozenset({name}).union(*(_lineage_of_base(word, file.source, found) for word in bases))
    return found


def _lineage_of_base(base: s.Word, source: Source, lines: Mapping[str, frozenset[str]]) -> frozenset[str]:
    """The entry of a base. A reader can find it in another directory than the one that it was asked for."""
    path = normpath(base_file(base, source))
    path = next((name for name in lines if _canonical_path(name) == _canonical_path(path)), path)
    elsewhere = (line for name, line in lines.items() if Path(name).stem == Path(path).stem)
    return lines.get(path) or next(elsewhere, frozenset())


def _replacement_conflict_errors(files: Sequence[s.File], lines: Mapping[str, frozenset[str]]) -> Iterator[Diagnostic]:
    """Reports declarations replaced by two unrelated files, unless a file that extends both replaces them again."""
    latest: dict[Key, dict[str, Span]] = {}  # for each declaration, the replacements that no extension has replaced
    for file in files:
        name = _path(file.source)
        for wanted, span in _replaced_declarations(file).items():
            unrelated = {other: at for other, at in latest.get(wanted, {}).items() if other not in lines[name]}
            latest[wanted] = unrelated | {name: span}
    for wanted, replacements in latest.items():
        if len(replacements) < 2:
            continue
        *_, one, other = replacements.items()
        head = _extends_clause(files[-1])
        assert head is not None
        message = f"`{Path(one[0]).stem}` and `{Path(other[0]).stem}` both replace `{_format_key(wanted)}`"
        first_line = other[1].source.lines[other[1].line - 1].partition("#")[0].strip()
        where = f"in `role {wanted[-1]}` of" if other[1].column > 1 else "in"
        hint = f"decide which declaration is used: write one that starts with `{first_line}` {where} this file"
        notes = tuple((f"`{Path(name).stem}` replaces it here", span) for name, span in (one, other))
        yield Diagnostic("Q0217", message, head.span, hint, notes)


def _lost_member_warnings(files: Sequence[s.File], lines: Mapping[str, frozenset[str]]) -> Iterator[Diagnostic]:
    """Warns if a base replaces a member of a role that an unrelated, earlier base has replaced as a whole."""
    head, roles = _extends_clause(files[-1]), dict[str, tuple[s.File, Span]]()
    for file in files:
        for wanted, span in _replaced_declarations(file).items():
            if wanted[0] == "role":
                roles[wanted[1]] = file, span
            elif head is not None and wanted[-2:-1] == ("of",) and wanted[-1] in roles:
                other, there = roles[wanted[-1]]
                if _path(other.source) not in lines[_path(file.source)] and wanted not in _replaced_declarations(
                    files[-1]
                ):
                    first, second = _stem(other.source), _stem(file.source)
                    message = f"`{second}` replaces `{_format_key(wanted)}`, so the version of `{first}` is lost"
                    hint = "decide which declaration is used: replace it in this file"
                    notes = ((f"`{first}` replaces the role here", there), ("it is replaced here", span))
                    yield Diagnostic("Q0218", message, head.span, hint, notes, severity=Severity.WARNING)


def _replaced_declarations(file: s.File) -> dict[Key, Span]:
    """The declarations that a file replaces. Members of roles include the name of the role."""
    found: dict[Key, Span] = {}
    for item in file.items:
        if isinstance(item, s.ReplaceItem):
            found[declaration_key(item)] = item.span
        elif isinstance(item, s.RoleItem):
            inner = (member for member in item.members if isinstance(member, s.ReplaceItem))
            found |= {(*declaration_key(member), "of", item.name.text): member.span for member in inner}
    return found


def _apply_extension(base: s.File, file: s.File, extension: _Extension, problems: list[Diagnostic]) -> s.File:
    kept = tuple(item for item in base.items if not isinstance(item, s.SpecHead | s.InstanceItem))
    items = _merge_declarations(kept, file.items, extension, problems)
    return s.File(file.source, cast(tuple[s.Declaration, ...], items), base.broken | file.broken)


type AnyDeclaration = s.Declaration | s.RoleDeclaration
type Key = tuple[str, ...]


@frozen
class _Extension:
    """The `extends` clause of a file, and the paths of the file itself and all its bases."""

    head: s.Extends | None
    line: frozenset[str]
    last: s.Extends | None  # the clause of the file that is being loaded
    components: tuple[s.Component, ...]

    @property
    def origins(self) -> list[s.Word]:
        """The names of the bases and components, whose declarations the file can change."""
        return [*(self.head.bases if self.head is not None else ()), *(each.item.name for each in self.components)]

    def is_in_lineage(self, item: s.Tree) -> bool:
        """Whether the declaration comes from this file, its bases or a component, not from an unrelated base."""
        return bool(item.span.source.qualifier) or _path(item.span.source) in self.line


def _merge_declarations(
    base: tuple[AnyDeclaration, ...],
    new: tuple[AnyDeclaration, ...],
    extension: _Extension,
    problems: list[Diagnostic],
    role: str = "",
) -> tuple[AnyDeclaration, ...]:
    """The declarations of a base combined with new ones, which are added, replace others, or extend a role."""
    merging = _DeclarationMerger(list(base), extension, problems, role)
    for item in new:
        merging.add(item)
    return tuple(merging.items)


@dataclass
class _DeclarationMerger:
    """The state of a merge: the declarations of a base (or the members of a `role`), followed by the new ones.

    A `replace` that is probably a mistake is only a warning (Q0218), because released versions accepted it.
    """

    items: list[AnyDeclaration]
    extension: _Extension
    problems: list[Diagnostic]
    role: str
    taken: dict[Key, Span] = field(default_factory=dict)  # declarations replaced or extended so far

    def add(self, item: AnyDeclaration) -> None:
        match item:
            case s.ReplaceItem(_, new):
                self._replace(new, item.span)
            case s.RoleItem():
                self._add_role(item)
            case s.ExtendItem():
                self._extend_step(item)
            case s.HandlerItem(message=s.Word(text="restart"), parameter=None):
                self._add_restart(item)
            case _:
                self.items.append(item)

    def _add_restart(self, item: s.HandlerItem) -> None:
        """Adds `on restart`. A node that a component shares runs the lines of both."""
        for position in self._positions_with_same_key(item)[:1]:
            first = self.items[position]
            if isinstance(first, s.HandlerItem) and (first.span.source.qualifier or item.span.source.qualifier):
                lines = (s.InheritedStatement(item.message.span), *item.body)
                self.items[position] = extend_step(first, s.ExtendItem(item.span, "on", item.message, (), lines))
                return
        self.items.append(item)

    def _add_role(self, role: s.RoleItem) -> None:
        """Adds the members to those that the role has in the base."""
        position = (
            next(iter(self._positions_with_same_key(role)), None) if declaration_key(role) not in self.taken else None
        )
        known = self.items[position] if position is not None else None
        base = known if isinstance(known, s.RoleItem) else replace(role, members=())
        members = _merge_declarations(base.members, role.members, self.extension, self.problems, role.name.text)
        whole = replace(base, single=base.single or role.single, members=cast(tuple[s.RoleDeclaration, ...], members))
        if position is None:
            self.items.append(whole)
            return
        if _are_in_same_file(base, role):
            message = f"this file declares the role `{role.name.text}` twice"
            self._report("Q0218", message, role.span, "join the two declarations", ("the first is here", base.span))
        self.items[position] = whole
        if not role.span.source.qualifier:
            self.taken[declaration_key(role)] = role.span

    def _extend_step(self, item: s.ExtendItem) -> None:
        wanted = declaration_key(item)
        shown, position = _format_key(wanted), next(iter(self._positions_with_same_key(item)), None)
        if wanted in self.taken:
            self._report_changed_twice(wanted, item.span)
        elif position is None or _are_in_same_file(self.items[position], item):
            self._report(
                "Q0219", f"`{shown}` cannot be extended: it is not inherited", item.span, self._missing_step_hint(item)
            )
        else:
            self.taken[wanted] = item.span
            base = self.items[position]
            assert isinstance(base, s.ActionItem | s.HandlerItem)
            self.problems += extension_mismatch_errors(base, item)
            self.items[position] = extend_step(base, item)

    def _missing_step_hint(self, item: s.ExtendItem) -> str:
        """A hint for the extension of a step that the base does not have here."""
        if not self.extension.origins:
            return "write the lines into the step itself, or start the file with `spec Name extends base`"
        if self._positions_with_same_key(item):
            return "this file declares it: write the lines into the step itself"
        for role in self.items:
            if isinstance(role, s.RoleItem) and declaration_key(item) in map(declaration_key, role.members):
                return f"move it below a line `role {role.name.text}`"
        steps = {declaration_key(old)[-1]: old for old in self.items if isinstance(old, s.ActionItem | s.HandlerItem)}
        near = most_similar(item.name.text, steps) if item.name.text not in steps else item.name.text
        if near is None:
            return Risky("correct the name, or delete `extend` to declare a new step")
        step = steps[near]
        hint = f"write `extend {step.kind if isinstance(step, s.ActionItem) else 'on'} {near}`"
        return hint if near == item.name.text else Risky(hint)

    def _report_changed_twice(self, wanted: Key, span: Span) -> None:
        note = ("it is first changed here", self.taken[wanted])
        self._report(
            "Q0202", f"`{_format_key(wanted)}` is changed twice", span, "combine both in one declaration", note
        )

    def _positions_with_same_key(self, new: AnyDeclaration) -> list[int]:
        """The inherited declarations with the key of a new one, or else those of its own file if it extends another.

        Those of the file's own bases come before those of a base that it is only combined with.
        """
        found = [i for i, item in enumerate(self.items) if declaration_key(item) == declaration_key(new)]
        inherited = [i for i in found if not _are_in_same_file(self.items[i], new)]
        own = [i for i in inherited if self.extension.is_in_lineage(self.items[i])]
        return own or (inherited if inherited or self.extension.head is None else found)

    def _replace(self, new: AnyDeclaration, span: Span) -> None:
        wanted = declaration_key(new)
        shown = _format_key(wanted)
        found = self._positions_with_same_key(new)
        positions = [i for i in found if self._protected_part(self.items[i]) is None]
        other = _declaration_kind(self.items[positions[0]]) if positions else ""
        if not self.extension.origins:
            message = f"`{shown}` replaces nothing: this spec does not extend another"
            self._report("Q0216", message, span, "delete `replace`, or start the file with `spec Name extends base`")
        elif not positions and found and (part := self._protected_part(self.items[found[0]])):
            self._report_protected(part, span)
        elif not positions or (_declaration_kind(new) == "liveness") != (other == "liveness"):
            bases = " or ".join(f"`{word.text}`" for word in self.extension.origins)
            message = f"`{shown}` replaces nothing: there is no such {_declaration_kind(new)} in {bases}"
            hint = f"it is declared as `{other}`: write `replace {other} {shown}`"
            self._report("Q0216", message, span, hint if other else Risky("delete `replace`, or correct the name"))
        elif wanted in self.taken:
            self._report_changed_twice(wanted, span)
        else:
            self.taken[wanted] = span
            self._warn_of_loss(new, [self.items[i] for i in positions], span)
            if isinstance(new, Step) and isinstance(old := self.items[positions[0]], Step):
                new = replace(new, owner=old.owner)
            self.items[positions[0]] = self._unwrap_replacing_role(new) if isinstance(new, s.RoleItem) else new
            if isinstance(new, s.AfterItem | s.GuardItem | s.FairChoiceItem | s.ProofItem):  # these can be repeated
                self.items = [item for i, item in enumerate(self.items) if i not in positions[1:]]

    def _protected_part(self, old: AnyDeclaration) -> s.Tree | None:
        """A part of a declaration that comes from a component which a `replace` of it does not name."""
        words = " ".join((self.role, *declaration_key(old))).split()
        named = {"", *(word.partition("::")[0] for word in words if "::" in word)}
        parts = (old, *_extensible_parts(old))
        return next((part for part in parts if part.span.source.qualifier.partition("::")[0] not in named), None)

    def _report_protected(self, part: s.Tree, span: Span) -> None:
        source = part.span.source
        message = f"this `replace` would remove lines of the component `{source.qualifier.partition('::')[0]}`"
        hint = Risky(f"delete `replace` to keep them, or replace them in a spec that extends `{_stem(source)}`")
        self._report("Q0222", message, span, hint, ("the component has this", part.span))

    def _unwrap_replacing_role(self, role: s.RoleItem) -> s.RoleItem:
        """A role that replaces another. It inherits nothing, so `replace` before a member just declares it."""
        for member in role.members:
            why = "a role that is replaced inherits nothing"
            if isinstance(member, s.ExtendItem):
                message = f"`{_format_key(declaration_key(member))}` cannot be extended: {why}"
                self._report("Q0219", message, member.span, Risky("delete `replace` before `role`"))
            elif isinstance(member, s.ReplaceItem):
                message = f"`{_format_key(declaration_key(member))}` replaces nothing: {why}"
                self._report("Q0218", message, member.span, Risky("delete `replace` here, or before `role`"))
        members = (member.item if isinstance(member, s.ReplaceItem) else member for member in role.members)
        return replace(role, members=cast(tuple[s.RoleDeclaration, ...], tuple(members)))

    def _warn_of_loss(self, new: AnyDeclaration, candidates: list[AnyDeclaration], span: Span) -> None:
        """Warns if a replacement removes something that its author may want to keep."""
        old, shown = candidates[0], _format_key(declaration_key(new))
        note = ("this is replaced", old.span)
        if _are_in_same_file(old, new):
            message = f"`{shown}` replaces a declaration of the same file"
            self._report("Q0218", message, span, "delete the first declaration and `replace`", note)
        elif _declaration_kind(new) != _declaration_kind(old):
            message = f"the {_declaration_kind(new)} `{shown}` replaces the {_declaration_kind(old)} of this name"
            self._report(
                "Q0218", message, span, f"write `replace {_declaration_kind(old)} {shown}`, or choose a new name", note
            )
        elif len(candidates) > 1 and len(declaration_key(new)) == 1:
            message = f"`replace {shown}` replaces the first of {len(candidates)} without a name"
            self._report("Q0218", message, span, f"give them names: `{shown} Name`", note)
        elif lost := [part for part in _extensible_parts(old) if not self.extension.is_in_lineage(part)]:
            here, there = _stem(span.source), _stem(lost[0].span.source)
            message = f"`{here}` replaces the {_declaration_kind(new)} `{shown}`, so the changes of `{there}` are lost"
            note = (f"`{there}` changes it here", lost[0].span)
            where = self.extension.last.span if self.extension.last else span  # warnings about bases are not shown
            self._report("Q0218", message, where, f"name `{here}` before `{there}` after `extends`", note)

    def _report(self, code: str, message: str, span: Span, hint: str, *notes: tuple[str, Span]) -> None:
        if span.end_line > span.line:
            span = Span(span.source, span.line, span.column, span.line, len(span.source.line(span.line)) + 1)
        severity = Severity.WARNING if code == "Q0218" else Severity.ERROR
        self.problems.append(Diagnostic(code, message, span, hint, notes, severity=severity))


def _extensible_parts(item: AnyDeclaration) -> Iterator[s.Tree]:
    """The parts of a declaration that other files can have added: members of a role, and lines of steps."""
    yield from item.members if isinstance(item, s.RoleItem) else ()
    yield from (part for part in s.walk(item) if isinstance(part, s.ExtensionStatement))


def _are_in_same_file(one: AnyDeclaration, other: AnyDeclaration) -> bool:
    """Whether both come from one file, and from one use of it as a component."""
    first, second = one.span.source, other.span.source
    return _path(first) == _path(second) and first.qualifier == second.qualifier


def _format_key(wanted: Key) -> str:
    return " ".join(wanted[1:]) or wanted[0]


def _declaration_kind(item: AnyDeclaration) -> str:
    if isinstance(item, s.LivenessItem):
        return "liveness"
    if isinstance(item, s.RefinementItem):
        return "refinement"
    return item.kind if isinstance(item, s.PropertyItem) else declaration_key(item)[0]


def declaration_key(item: AnyDeclaration) -> Key:
    """The kind and name of a declaration. A replacement has the same key as the declaration that it replaces."""
    match item:
        case s.ActionItem(_, "procedure", name) | s.ExtendItem(_, "procedure", name):
            return "procedure", name.text
        case s.HandlerItem(_, message) | s.ExtendItem(_, "on", message):
            return "handler", "on", message.text
        case s.ActionItem() | s.ExtendItem():
            return "action", item.name.text
        case s.GuardItem():
            return "guard", "require"
        case s.FaultItem(_, kind):
            return "fault", kind.text
        case s.BufferedItem(_, fields):
            return "buffered line", fields[0].text
        case s.WaitItem(_, message):
            return "line", "send", message.text, "after sync"
        case s.AfterItem(_, target):
            return "after", *(word.text for word in target)
        case s.FairItem(_, _, target):
            return "fair", *(word.text for word in target)
        case s.FairChoiceItem(_, _, steps):
            return "fair", "any", " or ".join(" ".join(word.text for word in step.target) for step in steps)
        case s.InitiallyItem(_, name):
            return ("initially",) if name is None else ("initially", name.text)
        case s.ProofItem(_, name, step):
            return "proof", name.text, *(word.text for word in step)
        case s.PropertyItem(name=s.Word() as name) | s.LivenessItem(name=name) | s.RefinementItem(name=name):
            return "property", name.text
        case s.PropertyItem(_, kind):
            return (kind,)
        case s.NetworkItem(_, _, messages):
            return ("network line", "network", "for", messages[0].text) if messages else ("network",)
        case s.FoldedItem(_, names):
            return "folded line", names[0].text
        case s.PrivateProofItem():
            return ("private proof",)
        case s.ReplaceItem(_, new) | s.DeprecatedItem(_, new):
            return declaration_key(new)
        case s.VariableItem() | s.ConstantItem():
            return "state", item.name.text
        case _:
            return type(item).__name__.removesuffix("Item").lower(), item.name.text
