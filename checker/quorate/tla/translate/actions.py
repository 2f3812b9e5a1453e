"""From an action to statements, in the order in which TLC evaluates it: the first `x' = e` assigns, later ones test."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple, TypeVar

from quorate.source import Span
from quorate.tla.errors import Unsupported
from quorate.tla.resolve.closures import Closure, known
from quorate.tla.resolve.expressions import Expr, Level, Op
from quorate.tla.translate import logic, narrowing, sets
from quorate.tla.translate.context import Context
from quorate.tla.translate.definedness import is_defined
from quorate.tla.translate.statements import Statement, Verb, nested, primed, writes
from quorate.tla.translate.substitution import Substitution
from quorate.tla.translate.terms import FALSE, TRUE, UNDEFINED, Form, Term
from quorate.tla.translate.types import RecursiveRecord

_T = TypeVar("_T")
_DEEPEST_INITIAL = 40


class _Conjunct(NamedTuple):
    """A formula, within so many calls of recursive actions."""

    closure: Closure
    depth: int = 0


@dataclass
class _Block:
    """Statements, after which these variables have new values. In a `ragged` block, that depends on the branch."""

    assigned: frozenset[str]
    statements: list[Statement] = field(default_factory=list)
    is_dead: bool = False
    is_ragged: bool = False


class Actions:
    """Translates actions. A recursive one is unrolled `deepest` times, and then fails."""

    def __init__(self, formulas: Context, variables: frozenset[str], deepest: int) -> None:
        self._formulas, self._variables, self._deepest = formulas, variables, deepest
        self._is_initial = self._is_hypothetical = self._reads_open_variable = False

    def step(self, conjuncts: Iterable[Closure]) -> list[Statement]:
        """The statements of a whole step. It fails where it leaves a variable without a value."""
        return self._block([*map(_Conjunct, conjuncts)], frozenset(), is_last=True).statements

    def start(self, conjuncts: Iterable[Closure]) -> bool:
        """Widens the types of the variables by their initial values.

        Returns whether each branch gives each variable a value before it reads it, so that the types have all values.
        """
        self._is_initial, self._reads_open_variable = True, False
        try:
            statements = self.step(conjuncts)
        finally:
            self._is_initial = False
        return not self._reads_open_variable and all(each.verb is not Verb.GUESS for each in nested(statements))

    def enabled(self, action: Closure) -> Term:
        before = self._is_initial, self._is_hypothetical
        self._is_initial, self._is_hypothetical = False, True
        try:
            return self._possible(self._block([_Conjunct(action)], frozenset(), is_last=True).statements, {})
        finally:
            self._is_initial, self._is_hypothetical = before

    def _possible(self, statements: Sequence[Statement], new: Mapping[str, Term]) -> Term:
        """Whether the statements have an outcome."""
        ty, parts = self._formulas.ty, list[Term]()
        for position, statement in enumerate(statements):
            self._formulas.spend(statement.span)
            terms, rest = [*map(Substitution(after=new), statement.terms)], statements[position + 1 :]
            if statement.verb is Verb.COMPOSE:
                raise Unsupported("`ENABLED` of `\\cdot` is not supported", statement.span, "write out its guards")
            if any(each.open for each in terms):  # the new values would not reach its body
                raise Unsupported("a recursion calls itself within `ENABLED`", statement.span, "write out the guards")
            if statement.verb is Verb.ASSIGN:
                new = {**new, statement.variable: terms[0]}
            elif statement.name is not None:
                inner = logic.quantified(Form.EXISTS, statement.name, terms[0], self._possible(rest, new))
                return logic.conjunction([*parts, inner])
            elif statement.blocks:
                tail = rest if writes([statement]) & primed(rest) else []
                branches = [self._possible([*block, *tail], new) for block in statement.blocks]
                parts.append(logic.conditional(ty, *terms, *branches) if terms else logic.disjunction(branches))
                if tail:
                    break
            else:
                parts.append(
                    terms[0] if statement.verb is Verb.REQUIRE else logic.conditional(ty, terms[0], TRUE, UNDEFINED)
                )
        return logic.conjunction(parts)

    # --- blocks -------------------------------------------------------------------------------------

    def _block(self, conjuncts: Sequence[_Conjunct], assigned: frozenset[str], *, is_last: bool) -> _Block:
        block, todo, span = _Block(assigned), [*reversed(conjuncts)], None
        while todo and not block.is_dead:
            closure, depth = todo.pop()
            self._formulas.spend(span := closure.expr.span or span)
            assigns = closure.level >= (Level.STATE if self._is_initial else Level.ACTION) or self._is_run(closure)
            if (
                assigns
                and block.assigned != self._variables
                and (branches := self._apply(self._branches, closure, block))
            ):
                return self._branched(block, *branches, depth, todo[::-1], is_last)
            if closure.op is Op.COMPOSITION and is_last and not todo and not block.assigned:
                steps = tuple(self.step([each]) for each in closure.parts)
                return replace(block, statements=[*block.statements, Statement(Verb.COMPOSE, span, (), steps)])
            if is_last and self._can_change(closure, block) and all(each.level < Level.ACTION for each, _ in todo):
                continue
            if closure.op is Op.CALL and assigns and closure.operator()[0].is_recursive:
                depth += 1
                is_known = self._is_initial and closure.variables({}, primed=False) <= block.assigned
                assigns = not is_known and (self._is_initial or closure.level >= Level.ACTION)
            if self._is_initial and assigns and depth > _DEEPEST_INITIAL:
                message = f"this recursion gives initial values, and may be more than {_DEEPEST_INITIAL} calls deep"
                raise Unsupported(message, span, "choose the values with `\\in` before it")
            if depth > self._deepest and self._is_hypothetical:
                message = f"within `ENABLED`, this recursion may be more than {self._deepest} calls deep"
                raise Unsupported(message, span, "write out the guards of the action")
            if depth > self._deepest and not self._is_initial:
                self._test(block, Verb.GUESS, FALSE, span)
            elif closure.op is Op.AND or (assigns and block.assigned != self._variables):
                todo += (_Conjunct(each, depth) for each in reversed(self._apply(self._conjunct, closure, block)))
            else:
                self._apply(self._guard, closure, block)
        if is_last and not self._is_hypothetical and not block.is_dead and block.assigned != self._variables:
            self._test(block, Verb.GUESS, FALSE, span)
        return block

    def _is_run(self, guard: Closure) -> bool:
        """Whether a guard must run like an action. TLC follows each of its branches, and meets the assertions there."""
        return not (self._is_initial or self._is_hypothetical) and guard.asserts and guard.branches

    def _apply(self, rule: Callable[[Closure, _Block], _T], closure: Closure, block: _Block) -> _T:
        """Applies a rule to a formula. If a type would be recursive, it is applied again with `narrowing`."""
        count, assigned, is_dead = len(block.statements), block.assigned, block.is_dead
        try:
            return rule(closure, block)
        except RecursiveRecord as error:
            conditions, narrower = narrowing.without(self._formulas.ty, error.record, closure)
            if not conditions or self._is_initial or self._is_hypothetical:  # folding could drop the assertion
                raise
        block.statements[count:], block.assigned, block.is_dead = [], assigned, is_dead
        self._test(block, Verb.GUESS, logic.conjunction(conditions), closure.expr.span)
        return self._apply(rule, narrower, block)

    def _can_change(self, closure: Closure, block: _Block) -> bool:
        """Whether it is `~UNCHANGED v` within `ENABLED`, and v has a variable that is still open."""
        if not (self._is_hypothetical and closure.op is Op.NOT and closure.parts[0].op is Op.UNCHANGED):
            return False
        items = closure.parts[0].parts[0].items(mapped := self._formulas.mapped)
        return not {each.variable(mapped) for each in items} <= {None, *block.assigned}

    def _read(self, closure: Closure, block: _Block) -> Closure:
        """A formula to evaluate. Its term is folded by types, but an open variable can have any value."""
        if self._is_initial:
            self._reads_open_variable |= not closure.variables({}, primed=False) <= block.assigned
        elif self._is_hypothetical or self._formulas.parameters.for_proof:
            _require_values(closure.variables(self._formulas.mapped, primed=True), block, closure.expr.span)
        return closure

    def _conjunct(self, closure: Closure, block: _Block) -> Sequence[Closure]:
        """Adds the statements for a formula that does not branch. Returns the formulas that it leaves to do."""
        formulas, parts, span = self._formulas, closure.parts, closure.expr.span
        match closure.op:
            case Op.AND:
                return parts
            case Op.ANGLE:
                return [parts[0], closure.derived(Op.NOT, parts[1].expr)]
            case Op.CALL | Op.BOUND if (following := formulas.parameters.behind(closure)) is not None:
                return [following]
            case Op.IF:
                return [parts[1 if formulas.formula(parts[0]) is TRUE else 2]]
            case Op.EXISTS:
                self._read(parts[0], block)
                [(name, among)], body = formulas.bounds(closure)
                self._add(block, Statement(Verb.PICK, span, (among,), name=name))
                return [body]
            case Op.FORALL if not closure.variables(formulas.mapped, primed=not self._is_initial) <= block.assigned:
                if isinstance(values := formulas.parameters.evaluated(parts[0]), frozenset):
                    return [closure.inside(known(each)) for each in formulas.ty.order.sorted(values)]
                return [_assigned_by_one(closure)]
            case Op.FORALL if self._is_run(closure):
                return [_assigned_by_one(closure)]
            case Op.UNCHANGED:
                items = {each: each.variable(formulas.mapped) for each in parts[0].items(formulas.mapped)}
                kept = {name for name in items.values() if name} - block.assigned
                block.assigned |= kept
                for item, variable in items.items():
                    if variable not in kept:
                        self._read(item.derived(Op.UNCHANGED, item.expr), block)
                        self._test(block, Verb.REQUIRE, formulas.unchanged(item), span)
                return []
            case Op.EQUAL | Op.IN | Op.SUBSET_EQ if (
                variable := self._target(parts[0])
            ) and variable not in block.assigned:
                self._assign(variable, closure, block)
                return []
        self._guard(closure, block)
        return []

    def _target(self, closure: Closure) -> str | None:
        if self._is_initial:
            return closure.variable()
        return whole.parts[0].variable(self._formulas.mapped) if (whole := closure.unfolded()).op is Op.PRIME else None

    def _assign(self, variable: str, closure: Closure, block: _Block) -> None:
        formulas, span, source = self._formulas, closure.expr.span, self._read(closure.parts[1], block)
        try:
            value = formulas.term(source) if closure.op is Op.EQUAL else formulas.set(source)
            if closure.op is not Op.EQUAL:
                among = sets.subsets(formulas.ty, value) if closure.op is Op.SUBSET_EQ else value
                value = (name := sets.each_of(f"new_{variable}", among)).term
                self._add(block, Statement(Verb.PICK, span, (among,), name=name))
            formulas.ty.assign(variable, value.type)
        except Unsupported as error:
            concerned = "" if f"`{variable}`" in error.message else f", in the value of `{variable}`"
            error.restate(error.message + concerned, error.span or span)
            raise
        if source.asserts and closure.op is Op.EQUAL:  # the assignment can move behind a guard
            self._test(block, Verb.ASSERT, is_defined(formulas.ty, value), span)
        if not (block.is_dead or (value.form is Form.VARIABLE and value.data == variable)):
            self._add(block, Statement(Verb.ASSIGN, span, (value,), variable=variable))
        block.assigned |= {variable}

    def _guard(self, closure: Closure, block: _Block) -> None:
        if self._is_run(closure) and block.assigned != self._variables:
            message = "the translation of this could skip an `Assert` that TLC evaluates"
            raise Unsupported(message, closure.expr.span, "write `(…) = TRUE`, for which TLC skips it too")
        verb, formula = (Verb.ASSERT, closure.parts[0]) if closure.op is Op.ASSERT else (Verb.REQUIRE, closure)
        self._test(block, verb, self._formulas.formula(self._read(formula, block)), closure.expr.span)

    def _test(self, block: _Block, verb: Verb, condition: Term, span: Span | None) -> None:
        for part in logic.conjuncts(condition):
            self._add(block, Statement(verb, span, (part,)))
        block.is_dead |= FALSE in logic.conjuncts(condition)

    def _add(self, block: _Block, statement: Statement) -> None:
        if not all(each.type for each in statement.terms):
            statement, block.is_dead = Statement(Verb.GUESS, statement.span, (FALSE,)), True
        elif statement.name is not None and not statement.name.type:
            never = logic.if_empty(statement.terms[0], FALSE)
            statement, block.is_dead = Statement(Verb.REQUIRE, statement.span, (never,)), True
        _require_values({name for each in statement.terms for name in each.next}, block, statement.span)
        block.statements.append(statement)

    # --- branches -----------------------------------------------------------------------------------

    def _branches(self, closure: Closure, block: _Block) -> tuple[Statement, list[list[Closure]]] | None:
        """A statement that still lacks its blocks, and the formulas for each."""
        parts, span = closure.parts, closure.expr.span
        if closure.op in (Op.OR, Op.BOX):
            return Statement(Verb.EITHER, span), [[each] for each in parts]
        if closure.op not in (Op.IF, Op.IMPLIES):
            return None
        test = self._formulas.formula(self._read(parts[0], block))
        if closure.op is Op.IF and (test is TRUE or test is FALSE):
            return None
        return Statement(Verb.IF, span, (test,)), [parts[1:2], parts[2:]]

    def _branched(
        self,
        block: _Block,
        head: Statement,
        choices: list[list[Closure]],
        depth: int,
        rest: list[_Conjunct],
        is_last: bool,
    ) -> _Block:
        """Completes a block. The rest follows the branches, unless they assign different variables."""

        def branches(tail: list[_Conjunct], is_last: bool) -> list[_Block]:
            todos = ([*(_Conjunct(each, depth) for each in choice), *tail] for choice in choices)
            return [self._block(todo, block.assigned, is_last=is_last) for todo in todos]

        def is_even(found: list[_Block]) -> bool:
            live = [each for each in found if not each.is_dead]
            return len({each.assigned for each in live}) < 2 and not any(each.is_ragged for each in live)

        if not is_even(found := branches([], is_last and not rest)) and rest:
            found, rest = branches(rest, is_last), []
        live = [each for each in found if not each.is_dead]
        blocks = [each.statements for each in found if head.terms or not _is_disabled(each.statements)]
        if len(blocks) > 1:
            self._add(block, replace(head, blocks=tuple(blocks)))
        else:
            block.statements += blocks[0] if blocks else found[0].statements
        if block.is_dead or not live:
            return replace(block, is_dead=True)
        if not rest:
            return _Block(live[0].assigned, block.statements, is_ragged=not is_even(found))
        following = self._block(rest, live[0].assigned, is_last=is_last)
        return replace(following, statements=block.statements + following.statements)


def _require_values(variables: set[str], block: _Block, span: Span | None) -> None:
    if missing := variables - block.assigned:
        name = min(missing).partition(" ")[0]  # that of an instance is followed by its place
        hint = f"put `{name}' = …` or `UNCHANGED {name}` before it"
        raise Unsupported(f"`{name}'` is read before it has a value", span, hint)


def _assigned_by_one(forall: Closure) -> Closure:
    """`\\A x \\in S: A` as a formula in which any element of S gives the new values, and all elements test them."""
    whole, made = forall.expr, forall.expr.derived
    among, body = whole.args
    some = Expr(Op.EXISTS, whole.args, whole.span, binds=whole.binds)
    failing = Expr(Op.EXISTS, (among, made(Op.NOT, body)), whole.span, binds=whole.binds)
    is_inhabited = made(Op.NOT, made(Op.EQUAL, among, made(Op.SET)))
    return forall.derived(Op.IMPLIES, is_inhabited, made(Op.AND, some, made(Op.NOT, failing)))


def _is_disabled(statements: Sequence[Statement]) -> bool:
    is_false = bool(statements) and statements[-1].verb is Verb.REQUIRE and statements[-1].terms == (FALSE,)
    return is_false and not any(
        x.verb in (Verb.ASSERT, Verb.GUESS) or any(each.can_fail for each in x.terms) for x in nested(statements)
    )
