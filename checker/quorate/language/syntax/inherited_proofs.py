"""Which parts of its bases' proofs a spec inherits: `with proof`, `without …`, and the line `private proof`.

The parts that it does not inherit are removed from the files before these are merged, so their names are free again.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from os.path import normpath
from typing import Any, TypeGuard

from quorate.language.syntax import tree as s
from quorate.source import Diagnostic, Risky, Severity, Source, did_you_mean

type LineageLookup = Callable[[s.Word, Source], frozenset[str]]
"""The paths of a base that a file names, and of all that this base extends."""


def remove_uninherited_parts(files: Sequence[s.File], line: LineageLookup, problems: list[Diagnostic]) -> list[s.File]:
    """The files in the order of merging, without what a later one does not inherit."""
    found: list[s.File] = []
    for file in files:
        if file.head is not None and (head := file.head.extends) is not None:
            found = _InheritanceFilter(head, file.source, line, problems).filter_files(found)
            if head.with_proof is not None and not _has_private_proof(file):
                found = list(
                    map(_make_proof_public, found)
                )  # its own extensions inherit them, since its lemmas need them
        found.append(file)
        problems += _private_proof_errors(found)
    return found


@dataclass
class _InheritanceFilter:
    """The effect of one `extends` on the files before it."""

    head: s.Extends
    source: Source
    line: LineageLookup
    problems: list[Diagnostic]

    def filter_files(self, files: list[s.File]) -> list[s.File]:
        head = self.head
        bare = self._paths_with_uninherited_proof(files)
        before = {name for file in files for name, _ in _declarations(file)}
        ghosts = _collect_ghosts(files)
        files = [_public_part(file) if _path(file) in bare else file for file in files]
        if head.without_proof:
            bare = frozenset(map(_path, files))
        if not bare and not head.left_out:
            return files
        declared = {name: tree for file in files for name, tree in _declarations(file)}
        words = [each for each in head.left_out if isinstance(each, s.Word)]
        proofs = [each.of for each in head.left_out if isinstance(each, s.LeftOutProof) and each.of is not None]
        items = (_unwrap_replace(item) for file in files for item in file.items)
        proved = {item.name.text for item in items if isinstance(item, s.ProofItem)}
        kept = self._validate_names(
            head.kept, declared, "lemma", lambda name: name in proved or _is_lemma(declared[name])
        )
        removal = _Removal(
            self._validate_names(
                words, declared, "lemma, ghost variable or definition", lambda name: _may_be_left_out(declared[name])
            ),
            self._validate_names(proofs, proved, "proof of", lambda _: True),
        )
        if head.with_proof is None and not head.without_proof:
            lost = (name for name in _assertion_names(files) if normpath(name.span.source.name) in bare)
            self.problems += (self._lost_assertion_warning(name) for name in lost if name.text not in removal.names)
        cut = [replace(removal, kept=kept) if _path(file) in bare else removal for file in files]
        files = [each.apply_to_file(file) for each, file in zip(cut, files, strict=True)]
        gone = before - {name for file in files for name, _ in _declarations(file)}
        rest = _Removal(frozenset(), frozenset(), missing=frozenset(gone), ghosts=ghosts)
        return [rest.apply_to_file(file) for file in files]

    def _lost_assertion_warning(self, name: s.Word) -> Diagnostic:
        message = f"the assertion `{name.text}` is not inherited, because a base has a private proof"
        hint = f"to keep it, add `without proof except {name.text}`; to omit it, add `without {name.text}`"
        return Diagnostic(
            "Q0218", message, self.head.span, hint, (("it is here", name.span),), severity=Severity.WARNING
        )

    def _paths_with_uninherited_proof(self, files: list[s.File]) -> frozenset[str]:
        """The paths of the files whose proof is not inherited, because it is private or that of another base."""
        wanted, lines = self.head.with_proof, {base.text: self.line(base, self.source) for base in self.head.bases}
        if wanted is None:
            private = {_path(file) for file in files if _has_private_proof(file)}
            return frozenset[str]().union(*(line for line in lines.values() if line & private))
        if wanted.base is None:
            return frozenset()
        if wanted.base.text not in lines:
            hint = f"name one of {', '.join(f'`{name}`' for name in lines)}"
            self.problems.append(Diagnostic("Q0220", f"`{wanted.base.text}` is not a base", wanted.base.span, hint))
            return frozenset()
        return frozenset[str]().union(*lines.values()) - lines[wanted.base.text]

    def _validate_names(
        self, words: Sequence[s.Word], known: Collection[str], what: str, fits: Callable[[str], bool]
    ) -> frozenset[str]:
        """The names that belong to a fitting declaration. Reports the others."""
        allowed = frozenset(filter(fits, known))
        for word in words:
            if word.text not in allowed:
                hint: str = Risky(did_you_mean(word.text, allowed) or "correct the name, or delete it")
                if word.text in known:
                    hint = "delete it: a spec inherits the whole protocol, and all properties other than lemmas"
                self.problems.append(Diagnostic("Q0220", f"no {what} `{word.text}` is inherited", word.span, hint))
        return allowed & {word.text for word in words}


@dataclass(frozen=True)
class _Ghosts:
    """The ghost variables by their qualified names, and the `fields` of records, which are assigned like a node's."""

    types: Mapping[str, s.TypeTree] = field(default_factory=dict)
    fields: frozenset[str] = frozenset()

    @property
    def names(self) -> frozenset[str]:
        return frozenset(self.types)


@dataclass
class _Removal:
    """Removes the declarations with these `names`, the `proofs` of these properties, and what is about `missing` ones.

    If `kept` is given, all other lemmas and all proofs of other properties are removed, too. `ghosts` are all
    ghost variables, with the missing ones. `within` is the `after` block of the statements.
    """

    names: frozenset[str]
    proofs: frozenset[str]
    kept: frozenset[str] | None = None
    missing: frozenset[str] = frozenset()
    ghosts: _Ghosts = field(default_factory=_Ghosts)
    within: s.AfterItem | None = None

    def apply_to_file(self, file: s.File) -> s.File:
        return replace(file, items=self.apply_to_trees(file.items))

    def apply_to_trees(self, trees: Iterable[Any], role: str = "") -> tuple[Any, ...]:
        return tuple(self.apply_to_children(tree, role) for tree in trees if not self.is_removed(tree, role))

    def is_removed(self, tree: s.Tree, role: str) -> bool:
        match tree:
            case s.ReplaceItem(_, new):
                return self.is_removed(new, role)
            case s.ProofItem(_, name, _, premises):
                used = {name.text, *(premise.name.text for premise in premises)}
                is_lost = not used.isdisjoint(self.missing) or any(map(self._is_use_of_missing, s.walk(premises)))
                return is_lost or name.text in self.proofs or self._is_outside_kept_names(name)
            case s.PropertyItem(_, "lemma", s.Word() as name) | s.AssertStatement(_, s.Word() as name):
                return name.text in self.names or self._is_outside_kept_names(name)
            case s.VariableItem() | s.DefineItem():
                return _qualified_name(role, tree.name) in self.names
            case s.ForallStatement(_, _, _, statement):
                return self.is_removed(statement, role)
            case s.AssignStatement(_, target) if self.within is not None:
                assigned = _ghosts_assigned_by(target, self.within, self.ghosts)
                return bool(assigned) and assigned <= self.missing
            case s.FoldedItem(_, names):
                return all(word.text in self.missing for word in names)
            case _:
                return False

    def apply_to_children(self, tree: Any, role: str) -> Any:
        """The tree without its parts that are removed."""
        match tree:
            case s.ReplaceItem(_, new):
                return replace(tree, item=self.apply_to_children(new, role))
            case s.RoleItem(_, name, members):
                return replace(tree, members=self.apply_to_trees(members, name.text))
            case s.AfterItem():
                return replace(tree, body=replace(self, within=tree).apply_to_trees(tree.body))
            case s.ForallStatement(_, _, _, statement):
                return replace(tree, statement=self.apply_to_children(statement, role))
            case s.AssignStatement(_, target) if self.within is not None:
                if self.missing.isdisjoint(_ghosts_assigned_by(target, self.within, self.ghosts)):
                    return tree
                types = {name: self.ghosts.types[name] for name in self.missing & self.ghosts.names}
                return replace(tree, left_out=frozenset((types | dict(tree.left_out)).items()))  # the types decide
            case s.IfStatement(_, branches, otherwise):
                inner = tuple((condition, self.apply_to_trees(body)) for condition, body in branches)
                is_empty = not any(body for _, body in inner) and not self.apply_to_trees(otherwise)
                return (
                    s.SkipStatement(tree.span)
                    if is_empty
                    else s.IfStatement(tree.span, inner, self.apply_to_trees(otherwise))
                )
            case s.FoldedItem(_, names):
                return replace(tree, names=tuple(word for word in names if word.text not in self.missing))
            case s.ProofItem():
                return replace(tree, unfolded=tuple(word for word in tree.unfolded if word.text not in self.missing))
            case _:
                return tree

    def _is_outside_kept_names(self, name: s.Word) -> bool:
        return self.kept is not None and name.text not in self.kept

    def _is_use_of_missing(self, tree: s.Tree) -> bool:
        """Whether the tree is a use of a missing declaration. Fields and definitions of roles go by their own name."""
        match tree:
            case s.Name(_, text) | s.Apply(_, s.Word(_, text)):
                return any(name.rpartition(".")[2] == text for name in self.missing)
            case s.Dot(_, s.Name(), word) | s.Method(_, _, word):
                return any(name.endswith(f".{word.text}") for name in self.missing)
            case _:
                return False


def _ghosts_assigned_by(target: s.ExprTree, block: s.AfterItem, ghosts: _Ghosts) -> frozenset[str]:
    """The ghost variables that an assignment in the block may change. Several roles may have a field."""
    match target:
        case s.Name(_, text):
            role = None if block.names else _role_of("self", block)
            return ghosts.names & {f"{role}.{text}" if role else text} or ghosts.names & {text}
        case s.Dot(_, s.Name(_, node), word) if (role := _role_of(node, block)) is not None:
            return ghosts.names & {_qualified_name(role, word)}
        case s.Dot(_, operand, word):
            of_nodes = frozenset(name for name in ghosts.names if name.endswith(f".{word.text}"))
            may_be_record = word.text in ghosts.fields or not of_nodes
            return of_nodes | _ghosts_assigned_by(operand, block, ghosts) if may_be_record else of_nodes
        case s.Subscript():
            return _ghosts_assigned_by(target.operand, block, ghosts)
        case _:
            return frozenset()


def _role_of(name: str, block: s.AfterItem) -> str | None:
    """The role of the block's step, if this is the name of its node."""
    node = block.names[0].text if block.names else "self"
    return block.target[0].text if name == node and len(block.target) > 1 else None


def _collect_ghosts(files: Sequence[s.File]) -> _Ghosts:
    trees = (tree for file in files for tree in s.walk(file.items))
    return _Ghosts(
        {name: tree.type for file in files for name, tree in _declarations(file) if _is_ghost(tree)},
        frozenset(tree.name.text for tree in trees if isinstance(tree, s.Parameter)),
    )


def _declarations(file: s.File) -> Iterator[tuple[str, s.Tree]]:
    """The properties, variables and definitions of a file, by their qualified names."""
    for item in map(_unwrap_replace, file.items):
        role, trees = (
            (item.name.text, map(_unwrap_replace, item.members)) if isinstance(item, s.RoleItem) else ("", iter([item]))
        )
        for tree in s.walk(item) if isinstance(item, s.AfterItem) else trees:
            if isinstance(tree, s.PropertyItem | s.AssertStatement | s.VariableItem | s.DefineItem) and tree.name:
                yield _qualified_name(role, tree.name), tree


def _assertion_names(files: Sequence[s.File]) -> list[s.Word]:
    """The names of the assertions in the `after` blocks that no file replaces."""
    blocks: list[s.AfterItem] = []
    for item in (item for file in files for item in file.items):
        if isinstance(new := _unwrap_replace(item), s.AfterItem):
            blocks = [*(each for each in blocks if new is item or each.target != new.target), new]
    return [
        tree.name for block in blocks for tree in s.walk(block) if isinstance(tree, s.AssertStatement) and tree.name
    ]


def _unwrap_replace(item: s.Tree) -> s.Tree:
    return item.item if isinstance(item, s.ReplaceItem) else item


def _qualified_name(role: str, name: s.Word) -> str:
    return f"{role}.{name.text}" if role else name.text


def _is_lemma(tree: s.Tree) -> bool:
    return isinstance(tree, s.AssertStatement) or (isinstance(tree, s.PropertyItem) and tree.kind == "lemma")


def _is_ghost(tree: s.Tree) -> TypeGuard[s.VariableItem]:
    return isinstance(tree, s.VariableItem) and tree.kind == "ghost"


def _may_be_left_out(tree: s.Tree) -> bool:
    """Whether a spec can do without this declaration of its base."""
    return _is_lemma(tree) or _is_ghost(tree) or isinstance(tree, s.DefineItem)


def _path(file: s.File) -> str:
    return normpath(file.source.name)


# --- private proofs ---------------------------------------------------------------------------------


def private_proof_index(file: s.File) -> int:
    """The position of the line `private proof`, or the number of items if there is none."""
    return next((i for i, item in enumerate(file.items) if isinstance(item, s.PrivateProofItem)), len(file.items))


def _has_private_proof(file: s.File) -> bool:
    return private_proof_index(file) < len(file.items)


def _public_part(file: s.File) -> s.File:
    return replace(file, items=file.items[: private_proof_index(file)])


def _make_proof_public(file: s.File) -> s.File:
    return replace(file, items=tuple(item for item in file.items if not isinstance(item, s.PrivateProofItem)))


def _private_proof_errors(files: Sequence[s.File]) -> Iterator[Diagnostic]:
    """Errors for what the last file has below `private proof`, although its extensions would differ without it.

    These are the errors that the text shows. Before a proof, `language.private_proofs` also compares the meaning.
    """
    file, start = files[-1], private_proof_index(files[-1])
    if not _has_private_proof(file):
        return
    ghosts, needed = _collect_ghosts(files), _titles_needed_by_protocol(list(map(_public_part, files)))
    public = [
        (role, _unwrap_replace(tree))
        for each in files
        for role, tree in _declarations_with_roles(_public_part(each).items)
    ]
    fixed = {_describe_replaced_name(role, tree) for role, tree in public if not _may_be_private(role, tree)} - {None}
    left_out = _left_out_names(file)
    anew = left_out & _titles_needed_by_protocol(files) if left_out else set()

    def error(message: str, tree: s.Tree, hint: str = "move it above `private proof`") -> Diagnostic:
        line = tree.span.source.line(tree.span.line)
        span = replace(tree.span, end_line=tree.span.line, end_column=len(line) + 1)
        note = ("the proof begins here", file.items[start].span)
        return Diagnostic("Q0221", message, span, hint, (note,))

    for role, tree in _declarations_with_roles(file.items[start + 1 :]):
        new = _unwrap_replace(tree)
        title = _title(role, new)
        changes = [(tree, title)] if tree is not new else []
        changes += [(each, name) for each, names in _assignments(new, ghosts) for name in sorted(names)]
        if not _may_be_private(role, new):
            yield error("this declaration cannot be part of a private proof", tree)
        elif tree is not new and (taken := _describe_replaced_name(role, new)) in fixed:
            yield error(f"a private proof cannot replace {taken}", tree)
            continue
        for each in _unnamed_assertions(new):
            hint = "write `assert Name: …` to make it a lemma, or move it above `private proof`"
            yield error("an assertion in a private proof needs a name", each, hint)
        if title in anew:
            yield error(f"a private proof cannot declare `{title}` anew: the protocol or a property uses it", tree)
        for place, name in changes:
            if name in needed:
                yield error(f"a private proof cannot change `{name}`: the protocol or a property depends on it", place)


def _left_out_names(file: s.File) -> set[str]:
    """The names after `without`."""
    extends = file.head.extends if file.head is not None else None
    return {word.text for word in (extends.left_out if extends else ()) if isinstance(word, s.Word)}


def _may_be_private(role: str, tree: s.Tree) -> bool:
    """Whether a private proof may have a declaration of this kind, or replace one."""
    return _title(role, tree) is not None or _is_about_proofs(tree)


def _describe_replaced_name(role: str, tree: s.Tree) -> str | None:
    """What a declaration replaces, if declarations of several kinds can replace each other."""
    match tree:
        case s.PropertyItem(name=s.Word() as name) | s.LivenessItem(name=name) | s.RefinementItem(name=name):
            return f"the property `{name.text}`"
        case s.VariableItem() | s.ConstantItem():
            return f"`{_qualified_name(role, tree.name)}`, which is part of the protocol"
        case _:
            return None


def without_proof(file: s.File) -> s.File:
    """The file without lemmas, named assertions, proofs and instances."""
    items = tuple(item for item in file.items if not isinstance(item, s.FoldedItem | s.InstanceItem))
    return _Removal(frozenset(), frozenset(), kept=frozenset()).apply_to_file(replace(file, items=items))


def without_private_proof(file: s.File, bases: Sequence[s.File]) -> s.File:
    """The lines above `private proof`, and the new definitions, types and ghosts below that they or the bases name."""
    public, private = _public_part(file), file.items[private_proof_index(file) + 1 :]
    words = {word for each in (*bases, public) for item in without_proof(each).items for word in _words_in(item)}
    kinds = s.DefineItem | s.RecordItem | s.EnumItem | s.TypeItem | s.VariableItem
    new = (tree for role, tree in _declarations_with_roles(private) if _title(role, tree) not in _left_out_names(file))
    rest, named = [tree for tree in new if isinstance(tree, kinds)], set[int]()
    while more := [tree for tree in rest if id(tree) not in named and not words.isdisjoint(_declared_words(tree))]:
        named.update(map(id, more))
        words.update(*map(_words_in, more))

    def kept(trees: Iterable[Any]) -> Iterator[Any]:
        for tree in trees:
            if id(tree) in named:
                yield tree
            elif isinstance(tree, s.RoleItem) and (members := tuple(kept(tree.members))):
                yield replace(tree, members=members)

    return replace(file, items=(*public.items, *kept(private)))


def _declared_words(tree: s.DefineItem | s.RecordItem | s.EnumItem | s.TypeItem | s.VariableItem) -> set[str]:
    return {word.text for word in (tree.name, *(tree.values if isinstance(tree, s.EnumItem) else ()))}


def _titles_needed_by_protocol(files: Sequence[s.File]) -> set[str]:
    """The titles of the declarations on which the protocol and its properties may depend, judging by their words."""
    trees = [(role, _unwrap_replace(tree)) for file in files for role, tree in _declarations_with_roles(file.items)]
    ghosts, words, found = _collect_ghosts(files), set[str](), set[str]()
    uses: dict[str, set[str]] = defaultdict(set)
    blocks: dict[str, set[str]] = defaultdict(set)
    for role, tree in trees:
        title = _title(role, tree)
        if title is None:
            words |= set() if _is_about_proofs(tree) else _words_in(tree)
        elif isinstance(tree, s.AfterItem):
            for each in _unnamed_assertions(tree):
                words |= _words_in(each) | _context_words(tree)
                found.add(title)
            for each, names in _assignments(tree, ghosts):
                for name in names:
                    uses[name] |= _words_in(each) | _context_words(tree)
                    blocks[name].add(title)
        else:
            uses[title] |= _words_in(tree)
    while more := {title for title in uses if title.rpartition(".")[2] in words} - found:
        found |= more
        words = words.union(*map(uses.__getitem__, more))
    return found.union(*map(blocks.__getitem__, found))


def _assignments(tree: s.Tree, ghosts: _Ghosts) -> Iterator[tuple[s.Tree, frozenset[str]]]:
    """The assignments of an `after` block, each with the variables that it may change."""
    if isinstance(tree, s.AfterItem):
        statements = (each for each in s.walk(tree) if isinstance(each, s.AssignStatement))
        yield from ((each, _ghosts_assigned_by(each.target, tree, ghosts)) for each in statements)


def _unnamed_assertions(tree: s.Tree) -> Iterator[s.Tree]:
    """The assertions of an `after` block that are not lemmas. `assert(e)` is parsed as a call."""
    for each in s.walk(tree) if isinstance(tree, s.AfterItem) else ():
        match each:
            case s.AssertStatement(_, None) | s.CallStatement(_, s.Word(_, "assert")):
                yield each


def _context_words(block: s.AfterItem) -> set[str]:
    """The words of a block outside of its assignments and assertions."""
    own = (each for each in s.walk(block) if isinstance(each, s.AssignStatement | s.AssertStatement))
    return _words_in(block, {id(part) for each in own for part in s.walk(each)})


def _words_in(tree: s.Tree, apart_from: Collection[int] = ()) -> set[str]:
    parts = [each for each in s.walk(tree) if id(each) not in apart_from]
    types = {each.name for each in parts if isinstance(each, s.NamedType)}
    return types | {each.text for each in parts if isinstance(each, s.Word | s.Name)}


def _declarations_with_roles(items: Iterable[s.Declaration]) -> Iterator[tuple[str, s.Tree]]:
    """The declarations, and in place of a role its members, each with its role."""
    for item in items:
        yield from ((item.name.text, each) for each in item.members) if isinstance(item, s.RoleItem) else [("", item)]


def _is_about_proofs(tree: s.Tree) -> bool:
    return _is_lemma(tree) or isinstance(tree, s.ProofItem | s.FoldedItem | s.InstanceItem | s.SpecHead)


def _title(role: str, tree: s.Tree) -> str | None:
    """The name of a declaration that can serve a proof as well as the protocol and its properties."""
    match tree:
        case s.AfterItem(_, target):
            return f"after {'.'.join(word.text for word in target)}".replace(".on.", ".on ")
        case s.DefineItem() | s.RecordItem() | s.EnumItem() | s.TypeItem() | s.VariableItem(_, "ghost"):
            return _qualified_name(role, tree.name)
        case _:
            return None
