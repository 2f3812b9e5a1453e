"""The actions of the parser: what each rule or alias of `grammar.lark` becomes in the syntax tree.

If the parts of a rule are the fields of a tree, the rule is listed with the class of this tree. Other rules have a
method. Both get the span of the rule and its parts: names as words, numbers, trees, and the results of other rules, but
no keywords and no punctuation. A missing optional part is None. Methods check only what the grammar cannot express.
"""

import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import fields, replace
from typing import Any, cast

from lark import Transformer, v_args

from quorate.language.syntax import tree as s
from quorate.language.syntax.habits import STATEMENTS, add_habit_advice
from quorate.language.syntax.idioms import method_as_assignment
from quorate.source import Diagnostic, Span, SpecError
from quorate.support.frozen import frozen


@frozen
class Leaf:
    """A token with its position. `type` is its terminal in the grammar."""

    type: str
    text: str
    span: Span


@frozen
class Part:
    """The result of a rule that is not a tree, such as a tuple of trees."""

    span: Span
    value: Any


@frozen
class _Hint:
    """A part of a proof that begins with `from`, `unfolding` or `induction on`."""

    premises: tuple[s.Premise, ...] = ()
    unfolded: tuple[s.Word, ...] = ()
    induction: tuple[s.Word, ...] = ()


type ParsedSymbol = Leaf | Part | s.Tree | None
type Words = tuple[s.Word, ...]
type Trees = tuple[Any, ...]


def _values_of_symbols(symbols: Iterable[ParsedSymbol]) -> Iterator[Any]:
    for symbol in symbols:
        if isinstance(symbol, Part):
            yield symbol.value
        elif not isinstance(symbol, Leaf):
            yield symbol
        elif symbol.type in ("NAME", "LABEL"):
            yield s.Word(symbol.span, symbol.text)
        elif symbol.type == "NUMBER":
            yield int(symbol.text)


def _apply_rule_action(action: Callable[..., Any], symbols: list[ParsedSymbol], *given: Any) -> Part | s.Tree:
    present = [symbol for symbol in symbols if symbol is not None]
    span = present[0].span.to(present[-1].span)
    value = action(span, *given)
    return value if isinstance(value, s.Tree) else Part(span, value)


def _call_with_parts(
    action: Callable[..., Any], _rule: str, symbols: list[ParsedSymbol], _meta: object
) -> Part | s.Tree:
    return _apply_rule_action(action, symbols, *_values_of_symbols(symbols))


def _call_with_first_word(
    action: Callable[..., Any], _rule: str, symbols: list[ParsedSymbol], _meta: object
) -> Part | s.Tree:
    first = next(symbol.text for symbol in symbols if isinstance(symbol, Leaf))
    return _apply_rule_action(action, symbols, first, *_values_of_symbols(symbols[1:]))


def _call_with_symbols(
    action: Callable[..., Any], _rule: str, symbols: list[ParsedSymbol], _meta: object
) -> Part | s.Tree:
    return _apply_rule_action(action, symbols, *symbols)


def _action_with_trailing_list(tree: type[s.Tree]) -> Callable[..., s.Tree]:
    """The method for a rule that ends in a repetition, whose parts become the last field of the tree."""
    fixed, construct = len(fields(tree)) - 1, cast(Callable[..., s.Tree], tree)
    return lambda _self, *parts: construct(*parts[:fixed], parts[fixed:])


first_word = v_args(wrapper=_call_with_first_word)
"""For rules whose first word matters, such as `state` or `ghost`. Its text is passed before the parts after it."""

all_symbols = v_args(wrapper=_call_with_symbols)
"""For rules whose other keywords or punctuation matter. All symbols are passed as they are."""


@v_args(wrapper=_call_with_parts)
class Builder(Transformer[Any, Any]):
    """Builds the trees of `quorate.language.syntax.tree`. Raises `SpecError` for errors that the grammar allows."""

    # --- parts shared by many rules -----------------------------------------------------------------

    def _pass_through(self, _span: Span, part: Any) -> Any:
        return part

    meets = after_names = parameter = clause = premise_line = after_steps = else_block = for_messages = _pass_through
    default = _pass_through
    from_role = to_role = from_value = where = requiring = by = sent_from = sent_to = result = measure = _pass_through
    by_word = until = _pass_through

    def _as_tuple(self, _span: Span, *parts: Any) -> Trees:
        return parts

    names = fields = members = clauses = instance_lines = block = elif_branch = bindings = arguments = to_value = (
        _as_tuple
    )
    case = initial_lines = step_patterns = refinement_lines = mapped = property_names = proof_by = _as_tuple
    premise_lines = hints = scenario_lines = component_lines = _as_tuple

    def _true_if_present(self, _span: Span) -> bool:
        return True

    from_zero = after_sync = without_faults = _true_if_present

    def parameters(self, _span: Span, bindings: Trees | None) -> Trees:
        return bindings or ()

    # --- declarations -------------------------------------------------------------------------------

    spec_head = s.SpecHead
    component = s.ComponentItem
    component_line = s.ComponentLine
    replace = s.ReplaceItem
    deprecated = s.DeprecatedItem
    former_name = s.FormerNameItem
    sort = s.SortItem
    order = s.OrderItem
    quorum = s.QuorumItem
    record = s.RecordItem
    type_item = _action_with_trailing_list(s.TypeItem)
    field = s.Parameter
    constant = s.ConstantItem
    variable = first_word(s.VariableItem)
    role = s.RoleItem
    fault = s.FaultItem
    buffered = s.BufferedItem
    wait = s.WaitItem
    role_guard = _action_with_trailing_list(s.GuardItem)
    handler = s.HandlerItem
    property = terminal = first_word(s.PropertyItem)

    bases = without = _as_tuple
    of_base = of_property = kept = _pass_through
    with_proof = s.WithProof
    left_out_proof = s.LeftOutProof
    private_proof = s.PrivateProofItem

    def explicit_lemma(self, span: Span, name: s.Word, clauses: Trees) -> s.PropertyItem:
        return s.PropertyItem(span, "lemma", name, clauses, explicit=True)

    def base_in_directory(self, span: Span, name: s.Word) -> s.Word:
        return s.Word(span, f"{span.text.rpartition('/')[0]}/{name.text}")

    def extends(self, span: Span, bases: Words, with_proof: s.WithProof | None, without: Trees | None) -> s.Extends:
        *left_out, kept = without or (None,)
        found = s.Extends(span, bases, with_proof, tuple(left_out), kept or ())
        if kept and not found.without_proof:
            hint = "write `without proof except …` to inherit only these lemmas"
            raise SpecError([Diagnostic("Q0101", "`except` needs `without proof`", kept[0].span, hint)])
        return found

    def enum(self, span: Span, name: s.Word, *cases: tuple[s.Word, Trees | None]) -> s.EnumItem:
        fields = tuple(own or () for _, own in cases)
        return s.EnumItem(span, name, tuple(value for value, _ in cases), fields if any(fields) else ())

    def ordered_enum(self, span: Span, name: s.Word, *cases: s.Word) -> s.EnumItem:
        return s.EnumItem(span, name, cases, is_ordered=True)

    def message(
        self, span: Span, name: s.Word, fields: Trees | None, sender: s.Word | None, receiver: s.Word | None
    ) -> s.MessageItem:
        return s.MessageItem(span, name, fields or (), sender, receiver)

    def network(self, span: Span, *parts: Any) -> s.NetworkItem:
        *flags, messages = parts
        return s.NetworkItem(span, tuple(flags), messages or ())

    def single_role(self, span: Span, name: s.Word, members: Trees = ()) -> s.RoleItem:
        return s.RoleItem(span, name, members, single=True)

    def network_flag(self, span: Span, first: s.Word, second: s.Word | None, by: s.Word | None) -> s.Word:
        if second is not None and first.text != "fair":
            hint = f"write `{first.text}, {second.text}`"
            raise SpecError([Diagnostic("Q0101", f"expected `,` before `{second.text}`", second.span, hint)])
        text = first.text if second is None else f"fair {second.text}"
        return s.Word(span, text if by is None else f"{text} by {by.text}")

    def assume(self, span: Span, expression: s.ExprTree, clauses: Trees | None) -> s.PropertyItem:
        if clauses is None:
            return s.PropertyItem(span, "assume", None, (expression,))
        return s.PropertyItem(span, "assume", _block_name("assume", expression, clauses), clauses)

    def assume_block(self, span: Span, clauses: Trees) -> s.PropertyItem:
        return s.PropertyItem(span, "assume", None, clauses)

    def initially(self, span: Span, first: Any, lines: Trees | None) -> s.InitiallyItem:
        if lines is None:
            return self.initially_block(span, (first,))
        return replace(self.initially_block(span, lines), name=_block_name("initially", first, lines))

    def initially_block(self, span: Span, lines: Trees) -> s.InitiallyItem:
        sending = s.SendStatement | s.ForallStatement
        clauses = tuple(line for line in lines if not isinstance(line, sending))
        return s.InitiallyItem(span, None, clauses, tuple(line for line in lines if isinstance(line, sending)))

    @first_word
    def action(self, span: Span, kind: Any, name: s.Word, parameters: Trees | None, body: Trees) -> s.ActionItem:
        return s.ActionItem(span, kind, name, parameters or (), body)

    def procedure(
        self, span: Span, name: s.Word, parameters: Trees | None, result: s.TypeTree | None, body: Trees
    ) -> s.ActionItem:
        return s.ActionItem(span, "procedure", name, parameters or (), body, result=result)

    def define(
        self, span: Span, name: s.Word, parameters: Trees | None, result: s.TypeTree | None, body: s.ExprTree,
        measure: s.ExprTree | None,
    ) -> s.DefineItem:  # fmt: skip
        return s.DefineItem(span, name, parameters or (), body, result, measure)

    def after(self, span: Span, target: Words, names: Words | None, body: Trees) -> s.AfterItem:
        return s.AfterItem(span, target, names or (), body)

    @all_symbols
    def extension(self, span: Span, _extend: Leaf, kind: Any, *rest: ParsedSymbol) -> s.ExtendItem:
        name, names, body = _values_of_symbols(rest)
        if isinstance(body[0], s.FairStatement):
            hint = "declare it outside of the step and of its role, as in `fair enter` or `fair Server.on Vote`"
            raise SpecError([Diagnostic("Q0423", "`extend` cannot change the fairness of a step", body[0].span, hint)])
        return s.ExtendItem(span, kind.text, name, names or (), body)

    @all_symbols
    def after_target(self, _span: Span, *symbols: Leaf) -> Words:
        return tuple(s.Word(leaf.span, leaf.text) for leaf in symbols if leaf.text != ".")

    excepted = after_target

    @first_word
    def fair_step(
        self, span: Span, word: str, target: Words, names: Words | None, where: s.ExprTree | None
    ) -> s.FairItem:
        return s.FairItem(span, word == "strongly", target, names or (), where)

    @first_word
    def fair_choice(self, span: Span, word: str, steps: Trees, where: s.ExprTree | None) -> s.FairChoiceItem:
        return s.FairChoiceItem(span, word == "strongly", steps, where)

    def fair_for_each(
        self, span: Span, bindings: Trees, where: s.ExprTree | None, inner: s.FairChoiceItem
    ) -> s.FairChoiceItem:
        if inner.bindings:
            hint = "bind all names at once, as in `forall p in P, q in Q: fair any step(p, q)`"
            raise SpecError([Diagnostic("Q0101", "`fair any` can follow only one `forall`", inner.span, hint)])
        return replace(inner, span=span, bindings=bindings, condition=where)

    step_pattern = s.StepPattern

    @all_symbols
    def step_name(self, span: Span, *symbols: Leaf | None) -> Words:
        """The words of the name. Outside of a role, they are a single name."""
        words = tuple(word for word in _values_of_symbols(symbols) if word is not None)
        in_role = any(symbol is not None and symbol.text == "." for symbol in symbols)
        return words if in_role else (s.Word(span, " ".join(word.text for word in words)),)

    # --- liveness properties and proofs -------------------------------------------------------------

    assuming = s.AssumingLine
    assuming_no = s.AssumingNoLine
    assuming_slow = s.AssumingSlowLine
    assuming_recurring = s.AssumingRecurringLine
    liveness = _action_with_trailing_list(s.LivenessItem)
    decreases = _action_with_trailing_list(s.DecreasesLine)
    while_true = s.WhileLine
    least = s.LeastLine
    taken = s.Taken

    def leads_to(self, span: Span, premise: s.ExprTree, goal: s.ExprTree) -> s.TemporalClause:
        return s.TemporalClause(span, "leads to", premise, goal)

    def eventually(self, span: Span, goal: s.ExprTree) -> s.TemporalClause:
        return s.TemporalClause(span, "eventually", None, goal)

    def always_eventually(self, span: Span, goal: s.ExprTree) -> s.TemporalClause:
        return s.TemporalClause(span, "always eventually", None, goal)

    def eventually_always(self, span: Span, goal: s.ExprTree) -> s.TemporalClause:
        return s.TemporalClause(span, "eventually always", None, goal)

    def if_initially(self, span: Span, condition: s.ExprTree, inner: s.TemporalClause) -> s.TemporalClause:
        return replace(inner, span=span, initially=(condition, *inner.initially))

    def initially_always(self, span: Span, condition: s.ExprTree, goal: s.ExprTree) -> s.TemporalClause:
        return s.TemporalClause(span, "always", None, goal, initially=(condition,))

    def for_each(
        self, span: Span, bindings: Trees, where: s.ExprTree | None, inner: s.TemporalClause
    ) -> s.TemporalClause:
        conditions = inner.conditions if where is None else (where, *inner.conditions)
        return replace(inner, span=span, bindings=(*bindings, *inner.bindings), conditions=conditions)

    premise = s.Premise
    folded = s.FoldedItem

    def every_step(self, span: Span) -> s.Word:
        return s.Word(span, s.EVERY_STEP)

    def by_every_step(self, _span: Span, word: s.Word) -> tuple[Words, None]:
        return (word,), None

    def premises(self, _span: Span, *premises: s.Premise) -> _Hint:
        return _Hint(premises=premises)

    def unfolding(self, _span: Span, names: Words) -> _Hint:
        return _Hint(unfolded=names)

    def induction(self, _span: Span, names: Words) -> _Hint:
        return _Hint(induction=names)

    def proof(self, span: Span, name: s.Word, by: Trees | None, hints: Trees, lines: Trees | None) -> s.ProofItem:
        return self.proof_block(span, name, by, (hints, *(lines or ())))

    def proof_block(self, span: Span, name: s.Word, by: Trees | None, lines: Trees) -> s.ProofItem:
        step, names = by or ((), None)
        hints: list[_Hint] = [hint for line in lines if isinstance(line, tuple) for hint in line]
        return s.ProofItem(
            span,
            name,
            step,
            premises=tuple(each for hint in hints for each in hint.premises),
            ranking=tuple(line for line in lines if not isinstance(line, tuple)),
            names=names or (),
            unfolded=tuple(word for hint in hints for word in hint.unfolded),
            induction=tuple(word for hint in hints for word in hint.induction),
        )

    def choices(self, span: Span, *parts: Any) -> s.Choices:
        *bindings, condition = parts
        return s.Choices(span, tuple(bindings), condition)

    def by_strong(self, span: Span, step: Words, arguments: Trees | None, source: s.Word) -> s.ByStrongLine:
        return s.ByStrongLine(span, step, arguments or (), source)

    # --- refinements --------------------------------------------------------------------------------

    refinement = s.RefinementItem
    refinement_line = s.MappingLine

    def property_name(self, span: Span, *parts: s.Word) -> s.Word:
        return s.Word(span, ".".join(part.text for part in parts))

    # --- instances ----------------------------------------------------------------------------------

    instance = s.InstanceItem
    map_entry = s.MapEntry
    map_display = _action_with_trailing_list(s.MapDisplay)
    quorum_of_size = s.QuorumOfSize
    limit = s.Limit
    check = s.CheckLine
    allow_deadlock = s.AllowDeadlock
    allow_unchecked_errors = s.AllowUncheckedErrors
    constraint = s.ConstraintLine
    view = _action_with_trailing_list(s.ViewLine)
    view_without = _action_with_trailing_list(s.ViewWithoutLine)
    engine = s.EngineLine

    def check_without_lemmas(self, span: Span) -> s.CheckLine:
        return s.CheckLine(span, ())

    def setting(self, span: Span, name: s.Word, *values: s.ExprTree) -> s.Setting | s.QuorumListed:
        members = tuple(_set_of_names(value) for value in values)
        if all(members):
            return s.QuorumListed(span, name, members)
        if len(values) > 1:
            wrong = next(value for value, names in zip(values, members, strict=True) if not names)
            hint = "write quorums as sets of elements: `Q = {a0, a1}, {a1, a2}`"
            raise SpecError([Diagnostic("Q0101", "only a quorum can have several values", wrong.span, hint)])
        return s.Setting(span, name, values[0])

    def expect_states(self, span: Span, number: int) -> s.ExpectLine:
        return s.ExpectLine(span, "states", None, number)

    def expect_symmetric_states(self, span: Span, number: int) -> s.ExpectLine:
        return s.ExpectLine(span, "states up to symmetry", None, number)

    def expect_violated(self, span: Span, name: s.Word, steps: int | None) -> s.ExpectLine:
        return s.ExpectLine(span, "violated", name, steps)

    def expect_hunted(self, span: Span, name: s.Word) -> s.ExpectLine:
        return s.ExpectLine(span, "hunted", name, None)

    def expect_unreachable(self, span: Span, name: s.Word) -> s.ExpectLine:
        return s.ExpectLine(span, "unreachable", name, None)

    scenario = s.ScenarioBlock
    asserted = s.AssertLine

    def possible_step(self, span: Span, step: str) -> s.StepLine:
        return s.StepLine(span, step, is_blocked=False)

    def blocked_step(self, span: Span, step: str) -> s.StepLine:
        return s.StepLine(span, step, is_blocked=True)

    @all_symbols
    def step_text(self, _span: Span, *parts: Leaf) -> str:
        """The name of a step, whatever blanks and line breaks it is written with."""
        return re.sub(r"(?<=[(\[{.]) | (?=[)\]}.,:;])|(?<=\w) (?=\()", "", " ".join(part.text for part in parts))

    # --- statements ---------------------------------------------------------------------------------

    require = s.RequireStatement
    let = s.LetStatement
    pick = s.PickStatement
    skip = s.SkipStatement
    assertion = s.AssertStatement
    inherited = s.InheritedStatement
    for_all = s.ForallStatement

    def unnamed_assertion(self, span: Span, condition: s.ExprTree) -> s.AssertStatement:
        return s.AssertStatement(span, None, condition)

    @first_word
    def fair(self, span: Span, word: str, where: s.ExprTree | None) -> s.FairStatement:
        return s.FairStatement(span, word == "strongly", where)

    def assign(self, span: Span, target: s.ExprTree, value: s.ExprTree) -> s.AssignStatement:
        place: object = target
        while isinstance(place, s.Dot | s.Subscript):
            place = place.operand
        if not isinstance(place, s.Name):
            message = f"`{target.span.text}` cannot be assigned to"
            hint = "assign to a variable, a field (`x.f := …`) or an entry (`x[k] := …`)"
            raise SpecError([Diagnostic("Q0111", message, target.span, hint)])
        return s.AssignStatement(span, target, value)

    def send(
        self,
        span: Span,
        message: s.Word,
        arguments: Trees | None,
        sender: s.ExprTree | None,
        receiver: Trees | None,
        after_sync: bool | None,
    ) -> s.SendStatement:
        arguments, sender = _extract_endpoint_argument("from", arguments, sender)
        if receiver is None:
            arguments, named = _extract_endpoint_argument("to", arguments, None)
            receiver = None if named is None else (named,)
        statement = s.SendStatement(span, message, arguments or (), sender, *(receiver or ()))
        return replace(statement, after_sync=bool(after_sync))

    def sync(self, span: Span, fields: Words | None) -> s.SyncStatement:
        return s.SyncStatement(span, fields or ())

    def to_each(self, _span: Span, each: s.Binding, where: s.ExprTree | None) -> Trees:
        return None, each, where

    def call(self, span: Span, called: s.ExprTree) -> s.CallStatement:
        if isinstance(called, s.Apply):
            return s.CallStatement(span, called.name, called.arguments)
        if isinstance(called, s.Method) and (known := method_as_assignment(called)):
            raise SpecError([known])
        if isinstance(called, s.Name):
            hint = f"call a procedure with parentheses: `{called.text}()`"
        elif isinstance(called, s.Method):
            hint = "a role's procedure can be called only in that role, without a node before it; "
            hint += "in a process, write `call` before that of another node; "
            hint += "for a condition, start the line with `require`"
        else:
            hint = "assign (`x := …`), or start the line with `require`, `let`, `pick` or `send`"
        error = Diagnostic("Q0111", f"`{called.span.text}` is not a statement", called.span, hint)
        if not re.search(rf"\bprocedure +{re.escape(called.span.text)}\b", span.source.text):
            error = add_habit_advice(error, STATEMENTS, called.span)
        if re.search(r"\bextends\b", span.source.text):  # a base may have a procedure with this name
            error = replace(error, fixes=tuple(replace(fix, safe=False) for fix in error.fixes))
        raise SpecError([error])

    def if_statement(self, span: Span, condition: s.ExprTree, body: Trees, *rest: Trees | None) -> s.IfStatement:
        *elifs, otherwise = rest
        branches = ((condition, body), *(branch for branch in elifs if branch is not None))
        return s.IfStatement(span, branches, otherwise or ())

    # --- statements of processes --------------------------------------------------------------------

    thread_variable = s.ThreadVariable
    while_loop = s.WhileStatement
    for_loop = s.ForStatement
    return_statement = s.ReturnStatement
    jump = first_word(s.JumpStatement)
    pause_until = s.WaitStatement
    let_value = s.LetStatement

    def remote_call(self, span: Span, called: s.ExprTree, without_faults: bool | None) -> s.RemoteCallStatement:
        if not isinstance(called, s.Apply | s.Method):
            text = called.span.text
            hint = f"write `call {text}()`" if isinstance(called, s.Name | s.Dot) else "write `call name(…)`"
            raise SpecError([Diagnostic("Q0101", "`call` needs a procedure with its arguments", called.span, hint)])
        return s.RemoteCallStatement(span, called, bool(without_faults))

    def let_call(
        self, span: Span, variable: s.Word, called: s.ExprTree, without_faults: bool | None
    ) -> s.RemoteCallStatement:
        return replace(self.remote_call(span, called, without_faults), variable=variable)

    def named_pause(self, span: Span, label: s.Word, pause: s.RemoteCallStatement | s.WaitStatement) -> s.Tree:
        return replace(pause, span=span, label=label)

    def fallback(self, _span: Span, value: s.ExprTree) -> dict[str, s.ExprTree]:
        return {"value": value}

    def handled(self, span: Span, statement: Any, handler: Any) -> s.HandledStatement:
        match handler:
            case {"value": s.Apply(place, s.Word(_, "return") as word, arguments)}:
                return s.HandledStatement(span, statement, (s.CallStatement(place, word, arguments),))
            case {"value": value}:
                return s.HandledStatement(span, statement, (), value)
            case _:
                return s.HandledStatement(span, statement, handler if isinstance(handler, tuple) else (handler,))

    # --- binders and types --------------------------------------------------------------------------

    binding = s.Binding
    named_type = first_word(s.NamedType)
    range = s.RangeType
    unbounded = s.UnboundedType
    option = s.OptionType

    def member_of(self, span: Span, name: s.Word, domain: s.DomainTree) -> s.Binding:
        return s.Binding(span, (name,), domain)

    @first_word
    def generic(self, span: Span, name: str, *arguments: s.TypeTree) -> s.GenericType:
        return s.GenericType(span, name, arguments)

    def optional_range(self, span: Span, low: s.ExprTree, high: s.ExprTree) -> s.OptionType:
        return s.OptionType(span, s.RangeType(low.span.to(high.span), low, high))

    def option_domain(self, span: Span, item: s.ExprTree) -> s.OptionType:
        if not isinstance(item, s.Name):
            hint = "only a type can be optional: `Name?`"
            raise SpecError([Diagnostic("Q0101", "`?` after an expression", span, hint)])
        return s.OptionType(span, s.NamedType(item.span, item.text))

    # --- expressions --------------------------------------------------------------------------------

    number = s.Number
    name = first_word(s.Name)
    wildcard = s.Wildcard
    labelled = s.Labelled
    apply = s.Apply
    dot = s.Dot
    method = s.Method
    subscript = s.Subscript
    slice = s.Slice
    suffix = s.Suffix
    unary = first_word(s.Unary)
    conditional = s.Conditional
    quantifier = first_word(s.Quantifier)
    extremum = first_word(s.Extremum)
    range_set = s.RangeSet
    set_filter = s.SetFilter
    set_display = _action_with_trailing_list(s.SetDisplay)
    seq_display = _action_with_trailing_list(s.SeqDisplay)
    set_image = s.SetImage
    map_image = s.MapImage
    seq_image = s.SeqImage
    is_case = s.Is
    choose = s.Choose
    total = s.Sum
    fold = s.Fold
    reach = s.Reach

    def is_not_case(self, span: Span, operand: s.ExprTree, case: s.Word) -> s.Unary:
        return s.Unary(span, "not", s.Is(span, operand, case))

    def in_range(self, span: Span, item: s.ExprTree, operator: str, low: s.ExprTree, high: s.ExprTree) -> s.ExprTree:
        if operator not in ("in", "not in"):
            return s.Comparison(span, (item, s.RangeSet(low.span.to(high.span), low, high)), (operator,))
        between = s.Comparison(span, (low, item, high), ("<=", "<="), is_range=True)
        return between if operator == "in" else s.Unary(span, "not", between)

    def group(self, span: Span, inner: s.ExprTree) -> s.ExprTree:
        return replace(inner, span=span)

    @all_symbols
    def operation(self, span: Span, left: s.ExprTree, operator: Leaf, right: s.ExprTree) -> s.BinaryOperation:
        return s.BinaryOperation(span, operator.text, left, right)

    def disjunction(self, span: Span, *items: s.ExprTree) -> s.Connective:
        return s.Connective(span, "or", items)

    def conjunction(self, span: Span, *items: s.ExprTree) -> s.Connective:
        return s.Connective(span, "and", items)

    def comparison(self, span: Span, *parts: Any) -> s.Comparison:
        return s.Comparison(span, parts[::2], parts[1::2])

    @all_symbols
    def comparator(self, _span: Span, *words: Leaf) -> str:
        return " ".join(word.text for word in words)

    @first_word
    def sent(
        self, span: Span, word: str, message: s.Word, arguments: Trees | None, sender: s.ExprTree | None,
        receiver: s.ExprTree | None,
    ) -> s.Sent | s.SentDomain:  # fmt: skip
        if arguments is None and sender is None and receiver is None:
            return s.SentDomain(span, message, word == "flying")
        fields, sender = _extract_endpoint_argument("from", arguments, sender)
        fields, receiver = _extract_endpoint_argument("to", fields, receiver)
        names_only_ends = arguments and not fields  # `sent M(from: n)` is `sent M from n`
        return s.Sent(span, message, None if names_only_ends else fields, sender, receiver, word == "flying")


def _extract_endpoint_argument(
    name: str, arguments: Trees | None, end: s.ExprTree | None
) -> tuple[Trees | None, s.ExprTree | None]:
    """The other arguments of a message, and its sender or receiver. Reports print these as `M(from: a, to: b)`."""
    for each in arguments or ():
        if end is None and isinstance(each, s.Labelled) and each.label.text == name:
            return tuple(other for other in arguments or () if other is not each), each.value
    return arguments, end


def _block_name(keyword: str, first: s.Tree, lines: Trees) -> s.Word:
    """The name between `assume` or `initially` and its block. The grammar reads it as a formula."""
    if not isinstance(first, s.Name):
        message = f"an `{keyword}` cannot have both a formula on its line and a block"
        hint = "move all formulas into the block, or end the first line with an operator"
        raise SpecError([Diagnostic("Q0101", message, lines[0].span, hint)])
    return s.Word(first.span, first.text)


def _set_of_names(value: s.ExprTree) -> tuple[s.Word, ...]:
    """The names of the elements in `{a0, a1}` or `{0, 1}`; empty for all other expressions."""
    if not isinstance(value, s.SetDisplay):
        return ()
    words = (_element_word(item) for item in value.items)
    found = tuple(word for word in words if word is not None)
    return found if len(found) == len(value.items) else ()


def _element_word(item: s.ExprTree) -> s.Word | None:
    match item:
        case s.Name(span, text):
            return s.Word(span, text)
        case s.Number(span, number):
            return s.Word(span, str(number))
        case _:
            return None
