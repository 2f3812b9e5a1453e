"""From an action to statements, in the order in which TLC evaluates it: the first `x' = e` assigns, later ones test."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from quorate.source import Span
from quorate.tla.errors import Unsupported, describe_assignment
from quorate.tla.resolve.closures import Closure, closure_of_value
from quorate.tla.resolve.expressions import Expr, Level, Op
from quorate.tla.translate.expressions.context import Context
from quorate.tla.translate.operations import narrowing, sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.definedness import require_defined
from quorate.tla.translate.typed.statements import Statement, Verb, variables_primed, variables_written, walk_statements
from quorate.tla.translate.typed.substitution import Substitution
from quorate.tla.translate.typed.terms import FALSE, TRUE, UNDEFINED, Form, Term
from quorate.tla.translate.typed.types import RecursiveRecord

_MAX_INITIAL_DEPTH = 40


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


class ActionTranslator:
    """Translates actions to statements. A recursive one is unrolled `max_depth` times, and then fails."""

    def __init__(self, formulas: Context, variables: frozenset[str], deepest: int) -> None:
        self._formulas, self._variables, self._max_depth = formulas, variables, deepest
        self._is_initial = self._is_in_enabled = self._reads_unassigned = False

    def translate_step(self, conjuncts: Iterable[Closure]) -> list[Statement]:
        """Return the statements of a whole step. It fails where it leaves a variable without a value."""
        return self._translate_block([*map(_Conjunct, conjuncts)], frozenset(), is_last=True).statements

    def widen_by_init(self, conjuncts: Iterable[Closure]) -> bool:
        """Widen the types of the variables by their initial values.

        Returns whether each branch gives each variable a value before it reads it, so that the types have all values.
        """
        self._is_initial, self._reads_unassigned = True, False
        try:
            statements = self.translate_step(conjuncts)
        finally:
            self._is_initial = False
        return not self._reads_unassigned and all(
            statement.verb is not Verb.GUESS for statement in walk_statements(statements)
        )

    def translate_enabled(self, action: Closure) -> Term:
        """Return the formula for `ENABLED action`."""
        before = self._is_initial, self._is_in_enabled
        self._is_initial, self._is_in_enabled = False, True
        try:
            return self._enabling_condition(
                self._translate_block([_Conjunct(action)], frozenset(), is_last=True).statements, {}
            )
        finally:
            self._is_initial, self._is_in_enabled = before

    def _enabling_condition(self, statements: Sequence[Statement], new_values: Mapping[str, Term]) -> Term:
        """Return the condition that the statements have an outcome. `new_values` has the earlier assignments."""
        ty, parts = self._formulas.ty, list[Term]()
        for position, statement in enumerate(statements):
            self._formulas.count_work(statement.span)
            terms, rest = [*map(Substitution(after=new_values), statement.terms)], statements[position + 1 :]
            if statement.verb is Verb.COMPOSE:
                raise Unsupported("`ENABLED` of `\\cdot` is not supported", statement.span, "write out its guards")
            if any(term.open for term in terms):  # the new values would not reach its body
                raise Unsupported("a recursion calls itself within `ENABLED`", statement.span, "write out the guards")
            if statement.verb is Verb.ASSIGN:
                new_values = {**new_values, statement.variable: terms[0]}
            elif statement.name is not None:
                inner = logic.quantifier(
                    Form.EXISTS, statement.name, terms[0], self._enabling_condition(rest, new_values)
                )
                return logic.conjunction([*parts, inner])
            elif statement.blocks:
                tail = rest if variables_written([statement]) & variables_primed(rest) else []
                branches = [self._enabling_condition([*block, *tail], new_values) for block in statement.blocks]
                parts.append(logic.conditional(ty, *terms, *branches) if terms else logic.disjunction(branches))
                if tail:
                    break
            else:
                parts.append(
                    terms[0] if statement.verb is Verb.REQUIRE else logic.conditional(ty, terms[0], TRUE, UNDEFINED)
                )
        return logic.conjunction(parts)

    # --- blocks -------------------------------------------------------------------------------------

    def _translate_block(self, conjuncts: Sequence[_Conjunct], assigned: frozenset[str], *, is_last: bool) -> _Block:
        """Translate conjuncts in their order, after the `assigned` variables have new values.

        The block that `is_last` in its step fails if it leaves a variable without a value.
        """
        block, todo, span = _Block(assigned), [*reversed(conjuncts)], None
        while todo and not block.is_dead:
            closure, depth = todo.pop()
            self._formulas.count_work(span := closure.expr.span or span)
            assigns = closure.level >= (Level.STATE if self._is_initial else Level.ACTION) or self._must_run_as_action(
                closure
            )
            if (
                assigns
                and block.assigned != self._variables
                and (branches := self._apply_rule(self._split_branches, closure, block))
            ):
                return self._finish_with_branches(block, *branches, depth, todo[::-1], is_last)
            if closure.op is Op.COMPOSITION and is_last and not todo and not block.assigned:
                steps = tuple(self.translate_step([part]) for part in closure.parts)
                return replace(block, statements=[*block.statements, Statement(Verb.COMPOSE, span, (), steps)])
            if (
                is_last
                and self._is_free_to_change(closure, block)
                and all(later.level < Level.ACTION for later, _ in todo)
            ):
                continue
            if closure.op is Op.CALL and assigns and closure.operator()[0].is_recursive:
                depth += 1
                is_known = self._is_initial and closure.variables({}, primed=False) <= block.assigned
                assigns = not is_known and (self._is_initial or closure.level >= Level.ACTION)
            if self._is_initial and assigns and depth > _MAX_INITIAL_DEPTH:
                message = f"this recursion gives initial values, and may be more than {_MAX_INITIAL_DEPTH} calls deep"
                raise Unsupported(message, span, "choose the values with `\\in` before it")
            if depth > self._max_depth and self._is_in_enabled:
                message = f"within `ENABLED`, this recursion may be more than {self._max_depth} calls deep"
                raise Unsupported(message, span, "write out the guards of the action")
            if depth > self._max_depth and not self._is_initial:
                self._add_test(block, Verb.GUESS, FALSE, span)
            elif closure.op is Op.AND or (assigns and block.assigned != self._variables):
                todo += (
                    _Conjunct(part, depth) for part in reversed(self._apply_rule(self._add_conjunct, closure, block))
                )
            else:
                self._apply_rule(self._add_guard, closure, block)
        if is_last and not self._is_in_enabled and not block.is_dead and block.assigned != self._variables:
            self._add_test(block, Verb.GUESS, FALSE, span)
        return block

    def _must_run_as_action(self, guard: Closure) -> bool:
        """Whether a guard must run like an action. TLC follows each of its branches, and meets the assertions there."""
        return not (self._is_initial or self._is_in_enabled) and guard.asserts and guard.branches

    def _apply_rule[T](self, rule: Callable[[Closure, _Block], T], closure: Closure, block: _Block) -> T:
        """Apply a rule to a formula. If a type would be recursive, it is applied again with `narrowing`."""
        count = len(block.statements)
        assigned = block.assigned
        is_dead = block.is_dead
        try:
            return rule(closure, block)
        except RecursiveRecord as error:
            conditions, narrower = narrowing.exclude_record(self._formulas.ty, error.record, closure)
            if not conditions or self._is_initial or self._is_in_enabled:  # folding could drop the assertion
                raise
        block.statements[count:], block.assigned, block.is_dead = [], assigned, is_dead
        self._add_test(block, Verb.GUESS, logic.conjunction(conditions), closure.expr.span)
        return self._apply_rule(rule, narrower, block)

    def _is_free_to_change(self, closure: Closure, block: _Block) -> bool:
        """Whether it is `~UNCHANGED v` within `ENABLED`, and v has a variable that is still unassigned."""
        if not (self._is_in_enabled and closure.op is Op.NOT and closure.parts[0].op is Op.UNCHANGED):
            return False
        items = closure.parts[0].parts[0].tuple_items(mapped := self._formulas.mapped)
        return not {item.variable_name(mapped) for item in items} <= {None, *block.assigned}

    def _check_reads(self, closure: Closure, block: _Block) -> Closure:
        """Note or refuse the reads of unassigned variables in a formula, and return the formula.

        Its term is folded by types, but an unassigned variable can have any value.
        """
        if self._is_initial:
            self._reads_unassigned |= not closure.variables({}, primed=False) <= block.assigned
        elif self._is_in_enabled or self._formulas.parameters.for_proof:
            _require_assigned(closure.variables(self._formulas.mapped, primed=True), block, closure.expr.span)
        return closure

    def _add_conjunct(self, closure: Closure, block: _Block) -> Sequence[Closure]:
        """Add the statements for a formula that does not branch. Return the formulas that it leaves to do."""
        formulas = self._formulas
        parts = closure.parts
        span = closure.expr.span
        match closure.op:
            case Op.AND:
                return parts
            case Op.ANGLE:
                return [parts[0], closure.derive(Op.NOT, parts[1].expr)]
            case Op.CALL | Op.BOUND if (following := formulas.parameters.unfold_once(closure)) is not None:
                return [following]
            case Op.IF:
                return [parts[1 if formulas.formula(parts[0]) is TRUE else 2]]
            case Op.EXISTS:
                self._check_reads(parts[0], block)
                [(name, among)], body = formulas.bind_names(closure)
                self._add_statement(block, Statement(Verb.PICK, span, (among,), name=name))
                return [body]
            case Op.FORALL if not closure.variables(formulas.mapped, primed=not self._is_initial) <= block.assigned:
                if isinstance(values := formulas.parameters.evaluate_and_fix(parts[0]), frozenset):
                    return [closure.bind(closure_of_value(value)) for value in formulas.ty.order.sorted(values)]
                return [_forall_as_choice(closure)]
            case Op.FORALL if self._must_run_as_action(closure):
                return [_forall_as_choice(closure)]
            case Op.UNCHANGED:
                items = {item: item.variable_name(formulas.mapped) for item in parts[0].tuple_items(formulas.mapped)}
                unchanged = {name for name in items.values() if name} - block.assigned
                block.assigned |= unchanged
                for item, variable in items.items():
                    if variable not in unchanged:
                        self._check_reads(item.derive(Op.UNCHANGED, item.expr), block)
                        self._add_test(block, Verb.REQUIRE, formulas.unchanged(item), span)
                return []
            case Op.EQUAL | Op.IN | Op.SUBSET_EQ if (
                variable := self._assigned_variable(parts[0])
            ) and variable not in block.assigned:
                self._add_assignment(variable, closure, block)
                return []
        self._add_guard(closure, block)
        return []

    def _assigned_variable(self, closure: Closure) -> str | None:
        """Return the variable to which the left side of `=` or `\\in` can give a value, or None."""
        if self._is_initial:
            return closure.variable_name()
        return (
            whole.parts[0].variable_name(self._formulas.mapped) if (whole := closure.unfold()).op is Op.PRIME else None
        )

    def _add_assignment(self, variable: str, closure: Closure, block: _Block) -> None:
        formulas = self._formulas
        span = closure.expr.span
        source = self._check_reads(closure.parts[1], block)
        try:
            value = formulas.term(source) if closure.op is Op.EQUAL else formulas.set(source)
            if closure.op is not Op.EQUAL:
                among = sets.subsets(formulas.ty, value) if closure.op is Op.SUBSET_EQ else value
                value = (name := sets.element_name(f"new_{variable}", among)).term
                self._add_statement(block, Statement(Verb.PICK, span, (among,), name=name))
            formulas.ty.widen_variable(variable, value.type)
        except Unsupported as error:
            concerned = "" if f"`{variable}`" in error.message else f", in the value of `{variable}`"
            error.restate(error.message + concerned, error.span or span)
            raise
        if source.asserts and closure.op is Op.EQUAL:  # the assignment can move behind a guard
            self._add_test(block, Verb.ASSERT, require_defined(formulas.ty, value), span)
        if not (block.is_dead or (value.form is Form.VARIABLE and value.data == variable)):
            self._add_statement(block, Statement(Verb.ASSIGN, span, (value,), variable=variable))
        block.assigned |= {variable}

    def _add_guard(self, closure: Closure, block: _Block) -> None:
        if self._must_run_as_action(closure) and block.assigned != self._variables:
            message = "the translation of this could skip an `Assert` that TLC evaluates"
            raise Unsupported(message, closure.expr.span, "write `(…) = TRUE`, for which TLC skips it too")
        verb, formula = (Verb.ASSERT, closure.parts[0]) if closure.op is Op.ASSERT else (Verb.REQUIRE, closure)
        self._add_test(block, verb, self._formulas.formula(self._check_reads(formula, block)), closure.expr.span)

    def _add_test(self, block: _Block, verb: Verb, condition: Term, span: Span | None) -> None:
        """Add a statement with this verb for each conjunct of a condition."""
        for part in logic.conjuncts(condition):
            self._add_statement(block, Statement(verb, span, (part,)))
        block.is_dead |= FALSE in logic.conjuncts(condition)

    def _add_statement(self, block: _Block, statement: Statement) -> None:
        """Append a statement, or one that ends the block if a term or the chosen name has the empty type."""
        if not all(term.type for term in statement.terms):
            statement, block.is_dead = Statement(Verb.GUESS, statement.span, (FALSE,)), True
        elif statement.name is not None and not statement.name.type:
            never = logic.if_empty(statement.terms[0], FALSE)
            statement, block.is_dead = Statement(Verb.REQUIRE, statement.span, (never,)), True
        _require_assigned({name for term in statement.terms for name in term.next}, block, statement.span)
        block.statements.append(statement)

    # --- branches -----------------------------------------------------------------------------------

    def _split_branches(self, closure: Closure, block: _Block) -> tuple[Statement, list[list[Closure]]] | None:
        """Return an `if` or `either` that still lacks its blocks, and the formulas for each.

        None if it has no branches.
        """
        parts, span = closure.parts, closure.expr.span
        if closure.op in (Op.OR, Op.BOX):
            return Statement(Verb.EITHER, span), [[part] for part in parts]
        if closure.op not in (Op.IF, Op.IMPLIES):
            return None
        test = self._formulas.formula(self._check_reads(parts[0], block))
        if closure.op is Op.IF and (test is TRUE or test is FALSE):
            return None
        return Statement(Verb.IF, span, (test,)), [parts[1:2], parts[2:]]

    def _finish_with_branches(
        self,
        block: _Block,
        head: Statement,
        choices: list[list[Closure]],
        depth: int,
        rest: list[_Conjunct],
        is_last: bool,
    ) -> _Block:
        """Complete a block with a branching statement and the `rest`.

        The rest follows the branches, unless they assign different variables. Then each branch gets a copy.
        """

        def branches(tail: list[_Conjunct], is_last: bool) -> list[_Block]:
            todos = ([*(_Conjunct(formula, depth) for formula in choice), *tail] for choice in choices)
            return [self._translate_block(todo, block.assigned, is_last=is_last) for todo in todos]

        def assign_same_variables(translated: list[_Block]) -> bool:
            live = [branch for branch in translated if not branch.is_dead]
            return len({branch.assigned for branch in live}) < 2 and not any(branch.is_ragged for branch in live)

        if not assign_same_variables(translated := branches([], is_last and not rest)) and rest:
            translated, rest = branches(rest, is_last), []
        live = [branch for branch in translated if not branch.is_dead]
        blocks = [branch.statements for branch in translated if head.terms or not _is_disabled(branch.statements)]
        if len(blocks) > 1:
            self._add_statement(block, replace(head, blocks=tuple(blocks)))
        else:
            block.statements += blocks[0] if blocks else translated[0].statements
        if block.is_dead or not live:
            return replace(block, is_dead=True)
        if not rest:
            return _Block(live[0].assigned, block.statements, is_ragged=not assign_same_variables(translated))
        following = self._translate_block(rest, live[0].assigned, is_last=is_last)
        return replace(following, statements=block.statements + following.statements)


def _require_assigned(variables: set[str], block: _Block, span: Span | None) -> None:
    """Raise Unsupported if one of these primed variables has no value yet."""
    if missing := variables - block.assigned:
        name = min(missing).partition(" ")[0]  # that of an instance is followed by its place
        hint = "; ".join(describe_assignment(name, is_of_part=each) for each in (False, True))
        raise Unsupported(f"`{name}'` is read before it has a value", span, hint)


def _forall_as_choice(forall: Closure) -> Closure:
    """Rewrite `\\A x \\in S: A` so that any element of S gives the new values, and all elements test them."""
    whole, derive = forall.expr, forall.expr.derive
    among, body = whole.args
    some = Expr(Op.EXISTS, whole.args, whole.span, binds=whole.binds)
    failing = Expr(Op.EXISTS, (among, derive(Op.NOT, body)), whole.span, binds=whole.binds)
    is_inhabited = derive(Op.NOT, derive(Op.EQUAL, among, derive(Op.SET)))
    return forall.derive(Op.IMPLIES, is_inhabited, derive(Op.AND, some, derive(Op.NOT, failing)))


def _is_disabled(statements: Sequence[Statement]) -> bool:
    """Whether the statements end in `require false`, and nothing before that can fail."""
    is_false = bool(statements) and statements[-1].verb is Verb.REQUIRE and statements[-1].terms == (FALSE,)
    return is_false and not any(
        x.verb in (Verb.ASSERT, Verb.GUESS) or any(term.can_fail for term in x.terms)
        for x in walk_statements(statements)
    )
