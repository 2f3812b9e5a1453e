"""The rules for formulas, as in logic.h and binders.h. A formula becomes jumps, unless its value is needed."""

from abc import abstractmethod

from quorate.tla.direct.compiler.code import Env, Immediate, Unit, Word
from quorate.tla.direct.compiler.terms import COMPARISONS, FORMULAS, Term
from quorate.tla.direct.compiler.values import ValueWriter, operation_call, small_numbers_test, value_key
from quorate.tla.direct.encoding.image import FALSE, FIRST_NUMBER, Atoms, Omissions
from quorate.tla.direct.model.graph import Code, Kind

_MAX_COMPARED = 24
_USUAL_FORMS: dict[int, str] = {
    Kind.NUMBER: "IS_SMALL({0})",
    Kind.SET: "HAS_FORM({0}, SET)",
    Kind.FUNCTION: "HAS_FORM({0}, FUNCTION) || HAS_FORM({0}, SEQUENCE)",
}
_BRANCHING = FORMULAS | {Code.CASE, Code.LET}
_DECIDING = {
    **dict.fromkeys((Code.AND, Code.FORALL, Code.FORALL_VALUES), False),
    **dict.fromkeys((Code.OR, Code.EXISTS, Code.ENABLED), True),
}
"""The formulas that end at the first part with this truth, and then have it too."""


class FormulaWriter(ValueWriter):
    """Writes C for formulas. `atoms` decide which values are certainly comparable."""

    def __init__(self, unit: Unit, width: int, atoms: Atoms, omissions: Omissions) -> None:
        super().__init__(unit, width, omissions)
        self._first_string, self._has_types = len(atoms.types), any(atoms.types)

    @abstractmethod
    def jump_if_enabled(self, action: Term, env: Env, to: str) -> None:
        """Jump if a statement has a step."""

    def jump_on(self, term: Term, env: Env, to: str, *, on: bool) -> None:
        if not self.f.is_reached:
            return
        is_inline = bool(term.reads) and self.is_compiled(term) and not term.has_own_function
        if is_inline and term.code in _BRANCHING and value_key(term, env) not in self.f.computed:
            self.jump_by_rule(term, env, to, on=on)
            return
        word = self.value(term, env)
        if term.code not in FORMULAS:
            self.f.require(f"IS_BOOLEAN({word})")
        self.f.jump(to, f"{word} == {'TRUE' if on else 'FALSE'}_VALUE")

    def jump_by_rule(self, formula: Term, env: Env, to: str, *, on: bool) -> None:
        parts = formula.parts
        self.unit.check_size()
        self.compiled.add(formula)
        match formula.code:
            case Code.NOT:
                self.jump_on(parts[0], env, to, on=not on)
            case Code.CASE:
                for arm in self.arms(formula, env):
                    self.jump_on(arm, env, to, on=on)
            case Code.LET:
                self.jump_on(parts[2], self.let_env(formula, env), to, on=on)
            case code if code in _DECIDING and on == _DECIDING[code]:
                self._jump_on_deciding_part(formula, env, to)
            case code if code in _DECIDING:
                with self.f.block() as found:
                    self._jump_on_deciding_part(formula, env, found)
                    self.f.jump(to)
            case _:
                condition = self._condition(formula, env)
                self.f.jump(to, condition if on else f"!({condition})")

    def _jump_on_deciding_part(self, formula: Term, env: Env, to: str) -> None:
        """Jump at the first part, element or step that decides a formula."""
        if formula.code is Code.ENABLED:
            self.jump_if_enabled(formula.parts[0], env, to)
        elif formula.code in (Code.AND, Code.OR):
            for part in formula.parts:
                self.jump_on(part, env, to, on=_DECIDING[formula.code])
        else:
            name, among, body = formula.parts
            if formula.code is Code.FORALL_VALUES:
                over = self.value(among, env)
                self.f.require(_USUAL_FORMS[Kind.FUNCTION].format(over))
            else:
                over = self.value_with_form(among, env)
            with self.f.search_loop(over, to) as (item, decided):
                self.jump_on(body, {**env, name.register: item}, decided, on=_DECIDING[formula.code])

    def _condition(self, formula: Term, env: Env) -> str:
        """Return C for the truth of a formula that evaluates all its parts."""
        match formula.code:
            case Code.OR_OF_ALL | Code.EXISTS_OF_ALL:
                return self._eager_disjunction(formula, env)
            case Code.IFF:
                return " == ".join(self._boolean_value(each, env) for each in formula.parts)
            case Code.ASSIGNED:
                if not all(each.register in env for each in formula.parts):
                    self.f.fail()
                return "true"
            case Code.IN if atoms := self._listed_atoms(formula.parts[1]):
                return self._atom_membership_test(formula, self.value(formula.parts[0], env), atoms)
        words = self.operands(formula, env)
        first = words[0]
        general = f"{operation_call(formula, words)} == TRUE_VALUE"
        match formula.code:
            case Code.EQUAL | Code.SAME:
                return self.equality_test(formula, first, words[1])
            case Code.IS_SEQUENCE:
                return f"HAS_FORM({first}, SEQUENCE)"
            case Code.OF_KIND | Code.PERHAPS_OF_KIND if formula.detail in _USUAL_FORMS:
                return f"{_USUAL_FORMS[formula.detail].format(first)} || {general}"
            case Code.BETWEEN:
                return (
                    f"RARE(!({small_numbers_test(words)})) ? {general} : {words[1]} <= {first} && {first} <= {words[2]}"
                )
            case code if code in COMPARISONS:
                return f"RARE(!({small_numbers_test(words)})) ? {general} : {first} {COMPARISONS[code]} {words[1]}"
        return general

    def _boolean_value(self, term: Term, env: Env) -> Word:
        word = self.value(term, env)
        self.f.require(f"IS_BOOLEAN({word})")
        return word

    def _eager_disjunction(self, formula: Term, env: Env) -> Word:
        """Return a local that says whether some part or element is true, after all of them are evaluated."""
        f, any_true = self.f, self.f.new_local()

        def note(part: Term, inner: Env) -> None:
            with f.block() as skipped:
                self.jump_on(part, inner, skipped, on=False)
                f.add(f"{any_true} = true;")

        if formula.code is Code.OR_OF_ALL:
            for part in formula.parts:
                note(part, env)
        else:
            name, among, body = formula.parts
            with f.loop(self.value_with_form(among, env)) as item:
                note(body, {**env, name.register: item})
        return any_true

    # --- comparisons, which only the evaluator may make if the values may be incomparable-----------

    def equality_test(self, term: Term, a: Word, b: Word) -> str:
        """Return C for the comparison that a term makes."""
        compare = "are_same" if term.code in (Code.SAME, Code.KEEP) else "are_equal"
        general = f"m->services->{compare}(m, {term.number}, {a}, {b})"
        return f"{a} == {b} || (RARE(!({self._comparable_test(a, b)})) && {general})"

    def _comparable_test(self, a: Word, b: Word) -> str:
        a, b = (b, a) if isinstance(a, Immediate) else (a, b)
        if not isinstance(b, Immediate):
            numbers = small_numbers_test([a, b])
            return numbers if self._has_types else f"(IS_ATOM({a}) && IS_ATOM({b})) || ({numbers})"
        if b.word >= FALSE:
            return f"IS_SMALL({a})" if b.word >= FIRST_NUMBER else f"IS_BOOLEAN({a})"
        return "false" if self._has_types else "true" if b.word < self._first_string else f"IS_ATOM({a})"

    def _listed_atoms(self, term: Term) -> list[int]:
        """Return the elements of a short list of strings and model values without types, or else none."""
        is_short = term.code is Code.SET and len(term.parts) <= _MAX_COMPARED and not self._has_types
        are_atoms = is_short and all(each.is_immediate and each.word < FALSE for each in term.parts)
        return sorted(each.word for each in term.parts) if are_atoms else []

    def _atom_membership_test(self, membership: Term, word: Word, atoms: list[int]) -> str:
        listed = Word(f"m->services->interpret(m, {membership.parts[1].number})")
        general = f"RARE(!IS_ATOM({word})) && {operation_call(membership, [word, listed])} == TRUE_VALUE"
        return " || ".join([*(f"{word} == {Immediate.from_word(each)}" for each in atoms), f"({general})"])
