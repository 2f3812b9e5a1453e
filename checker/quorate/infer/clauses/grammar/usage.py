"""Which terms the text of a spec uses together. A lemma mostly compares and nests what the spec does."""

from collections.abc import Iterator

from quorate.infer.clauses.grammar.phrases import Head
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import children, walk_parts

_COMPARISONS = ("==", "!=", "<", "<=", ">", ">=", "subset")


class Usage:
    """The related heads: the spec compares them, assigns one to the other, or puts a term in a place."""

    def __init__(self, spec: ir.Spec) -> None:
        self._spec = spec
        self._related: set[tuple[Head, Head]] = set()
        self._copies: set[tuple[Head, Head]] = set()
        self._named: dict[int, list[ir.Expr]] = {}
        self._definitions = {each.name: each for each in spec.definitions}
        parts = list(walk_parts((spec.actions, spec.procedures, spec.definitions, spec.properties)))
        procedures = {each.name: each for each in spec.procedures}
        for part in parts:
            if isinstance(part, ir.Let | ir.LetIn):
                self._named[part.binder.uid] = [part.value]
            elif isinstance(part, ir.Invoke):
                for binder, argument in zip(procedures[part.procedure].parameters, part.arguments, strict=True):
                    self._named.setdefault(binder.uid, []).append(argument)
        for part in parts:
            if isinstance(part, ir.Assign):
                self._assign(part.variable, part.value)
            elif isinstance(part, ir.Binary) and part.operator in _COMPARISONS:
                for head in self.heads(part.left):
                    self._relate(head, part.right)
            if isinstance(part, ir.Node):
                for place, argument in self.places(part):
                    self._relate(place, argument)
        keys = (each.key for each in parts if isinstance(each, ir.At | ir.WithAt))
        stored = {head for key in keys for head in self._operands(key) if head not in {c.name for c in spec.constants}}
        self._indices = self._with_copies(stored)

    def is_index(self, number: ir.Expr) -> bool:
        """Whether a number names a place, and is not an amount: the spec computes a key from it or from a copy."""
        return not self._indices.isdisjoint(self.heads(number))

    def _operands(self, number: ir.Expr) -> list[Head]:
        """The heads of the numbers from which an expression is computed."""
        match number:
            case ir.Binary() | ir.Divide() | ir.Call() if isinstance(number.type, ty.Int):
                return [head for part in children(number) for head in self._operands(part)]
            case ir.Local(uid=uid):
                return [head for value in self._named.get(uid, ()) for head in self._operands(value)]
            case _:
                return self.heads(number) if isinstance(number.type, ty.Int) else []

    def _with_copies(self, heads: set[Head]) -> set[Head]:
        while more := {target for target, source in self._copies if source in heads} - heads:
            heads |= more
        return heads

    def are_related(self, a: Head, b: Head) -> bool:
        return a == b or (a, b) in self._related or (b, a) in self._related

    def heads(self, expr: ir.Node) -> list[Head]:
        """The heads of the terms whose value an expression may have."""
        match expr:
            case ir.Read(name=name):
                return [name]
            case ir.Call(name=name):
                body = self._definitions[name].body
                return self.heads(body) if is_alias(self._definitions[name]) else [name]
            case (
                ir.Lift(operand=operand) | ir.Unwrap(operand=operand) | ir.Old(operand=operand) | ir.LetIn(body=operand)
            ):
                return self.heads(operand)
            case ir.FieldOf(operand=ir.Local(type=ty.Message(kind)), field=field):
                return [f"{kind}.{field}"]
            case ir.FieldOf(operand=ir.Local(type=ty.Record(kind), uid=uid), field=field) if uid not in self._named:
                return [f"{kind}.{field}"]
            case ir.FieldOf(ir.Unwrap(ir.FieldOf(ir.Local() as item), type=ty.Record(kind)), field) if ty.union_decl(
                self._spec, item.type
            ):
                return [f"{kind}.{field}"]
            case ir.FieldOf(operand=operand, field=field):
                return [f"{head}.{field}" for head in self.heads(operand)]
            case ir.At(operand=operand):
                return [f"{head}[]" for head in self.heads(operand)]
            case ir.Length(operand=operand) | ir.Size(operand=operand):
                return [f"#{head}" for head in self.heads(operand)]
            case ir.If(then=then, otherwise=otherwise):
                return self.heads(then) + self.heads(otherwise)
            case ir.Local(uid=uid):
                return [head for value in self._named.get(uid, ()) for head in self.heads(value)]
            case _:
                return []

    def places(self, expr: ir.Node) -> Iterator[tuple[Head, ir.Expr]]:
        """The arguments of the outermost operation, each with the head of its place."""
        match expr:
            case ir.At(operand=whole, key=key) | ir.WithAt(operand=whole, key=key):
                yield from ((f"key of {head}", key) for head in self.heads(whole))
            case ir.Binary(operator="in", left=item, right=whole):
                yield from ((f"key of {head}", item) for head in self.heads(whole))
            case ir.Call(name=name, arguments=arguments):
                definition = self._definitions[name]
                yield from ((f"{name}({i})", argument) for i, argument in enumerate(arguments))
                given = {b.uid: argument for b, argument in zip(definition.parameters, arguments, strict=True)}
                for part in walk_parts(definition.body) if is_alias(definition) else ():
                    for place, key in self.places(part) if isinstance(part, ir.At) else ():
                        yield place, given.get(key.uid, key) if isinstance(key, ir.Local) else key
            case (
                ir.Construct(type=ty.Message() | ty.Record() as kind, fields=fields)
                | ir.SentMatch(messages=ir.Node(type=ty.Set(ty.Message() as kind)), fields=fields)
            ):
                named = zip(ty.fields(self._spec, kind), fields, strict=True)
                yield from ((f"{kind.name}.{name}", field) for (name, _), field in named if field is not None)
            case _:
                return

    def _relate(self, head: Head, expr: ir.Expr) -> None:
        for other in self.heads(expr):
            self._related.add((head, other))

    def _assign(self, target: Head, value: ir.Expr) -> None:
        match value:
            case ir.WithAt(value=part) | ir.MapOf(body=part):
                self._assign(f"{target}[]", part)
            case ir.WithField(field=field, value=part):
                self._assign(f"{target}.{field}", part)
            case ir.Lift(operand=part):
                self._assign(target, part)
            case ir.If(then=then, otherwise=otherwise):
                self._assign(target, then)
                self._assign(target, otherwise)
            case ir.Construct(type=ty.Record() as kind, fields=fields):
                for (name, _), part in zip(ty.fields(self._spec, kind), fields, strict=True):
                    self._assign(f"{target}.{name}", part)
            case _:
                self._relate(target, value)
                self._copies.update((target, head) for head in self.heads(value))
                if isinstance(value, ir.Append):
                    self._copies.update((f"{target}[]", head) for head in self.heads(value.item))
                if isinstance(value.type, ty.Map | ty.Seq):
                    for head in self.heads(value):
                        self._related.add((f"{target}[]", f"{head}[]"))


def is_alias(definition: ir.DefinitionDecl) -> bool:
    """Whether a definition is another name for the entries of a variable."""
    body = definition.body
    while isinstance(body, ir.At) and isinstance(body.key, ir.Local):
        body = body.operand
    return isinstance(body, ir.Read)
