"""The condition under which a step breaks a goal, and rules that express it by the state before the step."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.infer.clauses.derivation.terms import Term, Terms
from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build
from quorate.language.traverse import rewrite_bottom_up, substitute, with_fresh_uids

_MAX_SIZE = 4_000  # of a formula; a chain of `let`s can double it again and again


def failure_conditions(terms: Terms, goal: ir.Expr, action: ir.ActionDecl) -> Iterator[Term]:
    """For each control path, the closed formula that it can be taken and makes the goal false."""
    goal = with_fresh_uids(terms.analysis.inline_calls(goal))
    reads = terms.analysis.variables_read(goal)
    paths = (path for path in cp.control_paths_of(terms.spec, action) if not path.writes.isdisjoint(reads))
    return filter(None, (_failure_condition(terms, goal, path) for path in paths))


def _failure_condition(terms: Terms, goal: ir.Expr, path: cp.Path) -> Term | None:
    values = {update.variable: update.value for update in path.updates}
    formula = build.not_(rewrite_bottom_up(goal, lambda e: values.get(e.name, e) if isinstance(e, ir.Read) else e))
    for item in reversed(path.items):
        if isinstance(item, cp.Guard):
            formula = build.all_of((item.condition, formula))
        elif isinstance(item, cp.Choose):
            formula = _exists((item.binder,), item.where, formula)
        elif isinstance(item, cp.Define):
            formula = substitute(formula, {item.binder.uid: item.value})
            if terms.intern(formula).size > _MAX_SIZE:
                return None
    formula = build.quantified("exists", path.parameters, formula) if path.parameters else formula
    return terms.intern(rewrite_bottom_up(terms.analysis.inline_calls(formula), _inline_let))


def _exists(names: tuple[ir.Binder, ...], where: ir.Expr | None, body: ir.Expr) -> ir.Expr:
    return ir.Quantified("exists", names, where, body, type=ty.Bool(), span=body.span)


def _inline_let(e: ir.Expr) -> ir.Expr:
    return substitute(e.body, {e.binder.uid: e.value}) if isinstance(e, ir.LetIn) else e


def instantiate_first(terms: Terms, whole: ir.Quantified, value: Term) -> Term:
    """The quantified formula with a value for its first name."""
    first, *rest = whole.binders
    tests = [] if first.domain is None else [build.compare(value.expr, "in", first.domain)]
    tests += [] if rest or whole.where is None else [whole.where]
    inner = replace(whole, binders=tuple(rest)) if rest else whole.body
    body = build.all_of((*tests, inner)) if whole.kind == "exists" else build.any_of((*map(build.not_, tests), inner))
    return terms.intern(substitute(body, {first.uid: value.expr}))


def expand_change(terms: Terms, term: Term) -> Term | None:
    """Move an operation inside of a change of a collection or a record. None if no rule applies."""
    match term:
        case Term(ir.Length, (Term(ir.Append, (whole, _)),)):
            return _successor(terms, terms.length(whole))
        case Term(ir.Length, (Term(ir.Prefix, (_, end)),)):
            return end
        case Term(ir.At, (Term(ir.Prefix, (whole, _)), key)):
            return terms.at(whole, key)
        case Term(ir.At, (Term(ir.Append, (whole, item)), key)):
            is_last = terms.compare(key, "==", _successor(terms, terms.length(whole)))
            parts = is_last.expr, item.expr, terms.at(whole, key).expr
            return terms.intern(ir.If(*parts, type=term.type, span=terms.make.span))
        case Term(parts=(Term(parts=(whole, value), expr=ir.WithField(field=written)),), expr=ir.FieldOf(field=name)):
            return value if written == name else terms.field(whole, name)
        case Term("==" | "!=", (a, b)) if _is_compared_by_fields(terms, a, b):
            pairs = zip(terms.fields(a), terms.fields(b), strict=True)
            is_equal = terms.all_of([terms.compare(x, "==", y) for x, y in pairs])
            return is_equal if term.operation == "==" else terms.negated(is_equal)
        case Term("in", (item, Term("minus" | "intersect" as operation, (a, b)))):
            in_a, in_b = terms.compare(item, "in", a), terms.compare(item, "in", b)
            return terms.all_of([in_a, terms.negated(in_b) if operation == "minus" else in_b])
        case Term("in", (item, Term(expr=ir.SetOf(names, where, member)))):
            is_member = build.compare(item.expr, "==", member)
            return terms.intern(_exists(names, where, is_member))
        case Term(parts=(domain, *rest), expr=ir.Quantified(kind, (first, *_)) as claim) if first.domain is not None:
            join = terms.all_of if kind == "forall" else terms.any_of
            if domain.operation == "union":
                return join([terms.with_parts(term, (part, *rest)) for part in domain.parts])
            if domain.operation is ir.SetLiteral:
                return join([instantiate_first(terms, claim, item) for item in domain.parts])
        case Term("subset", (part, whole)) if isinstance(part.expr, ir.Binary) or isinstance(whole.expr, ir.Binary):
            x = terms.make.binder(ty.component_types(whole.type)[0], part.expr)
            return terms.intern(build.quantified("forall", [x], build.compare(build.use(x), "in", whole.expr)))
        case Term(ir.SentMatch, (Term("union", sets), *given)):
            return terms.any_of([terms.with_parts(term, (part, *given)) for part in sets])
        case Term(parts=(Term(ir.SetLiteral, messages), *_), expr=ir.SentMatch() as pattern):
            return terms.any_of([match_message(terms, pattern, message) for message in messages])
        case Term(expr=ir.SentMatch(ir.SetOf(names, where, member)) as pattern):
            is_match = match_message(terms, pattern, terms.intern(member)).expr
            return terms.intern(_exists(names, where, is_match))
    return None


def match_message(terms: Terms, pattern: ir.SentMatch, message: Term) -> Term:
    """The formula that a message has the fields of a pattern."""
    pairs = zip(terms.fields(message), pattern.fields, strict=True)
    return terms.all_of([terms.compare(own, "==", terms.intern(given)) for own, given in pairs if given is not None])


def _successor(terms: Terms, x: Term) -> Term:
    if isinstance(x.type, ty.Int):
        return terms.arithmetic(x, "+", terms.constant(x.type, 1))
    return terms.intern(ir.Next(x.expr, type=x.type, span=terms.make.span))


def _is_compared_by_fields(terms: Terms, a: Term, b: Term) -> bool:
    operations = (a.operation, b.operation)
    return ir.Construct in operations and ir.Local not in operations and not ty.union_decl(terms.spec, a.type)
