"""Writes the translation of an algorithm: its variables, `Init`, the actions, `Next` and `Spec`."""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from quorate.tla.errors import BadAlgorithm
from quorate.tla.pluscal import syntax as s
from quorate.tla.pluscal.actions import ActionWriter, Scope, first_label, quote_label
from quorate.tla.pluscal.calls import refuse_lost_parameters
from quorate.tla.pluscal.fairness import write_fairness
from quorate.tla.pluscal.labels import add_labels
from quorate.tla.pluscal.layout import Block, above, beside, bullet_list, conjunction, join_wrapped, word
from quorate.tla.pluscal.macros import expand_macros
from quorate.tla.pluscal.names import make_names_unique
from quorate.tla.pluscal.options import Options
from quorate.tla.pluscal.reading import DEFAULT_VALUE, Renaming
from quorate.tla.pluscal.steps import split_steps
from quorate.tla.pluscal.tokens import Token


class Translation(NamedTuple):
    block: Block
    renamings: list[Renaming]


def translate(algorithm: s.Algorithm, options: Options) -> Translation:
    """Return the declarations and definitions, and the names that they change. Raises a Refusal."""
    algorithm = add_labels(expand_macros(algorithm), options)
    refuse_lost_parameters(algorithm)
    algorithm, renamings = make_names_unique(algorithm)
    units = _Translator(algorithm, options).write_units()
    notes = (f"\\* The {each.description}." for each in renamings)
    return Translation(above(*notes, *(part for unit in units for part in (unit, ""))), renamings)


def has_done_step(algorithm: s.Algorithm, options: Options) -> bool:
    """Whether the translation stutters at the end of the algorithm. Raises a Refusal."""
    return _Translator(add_labels(expand_macros(algorithm), options), options).has_done_step


def never_terminates(algorithm: s.Algorithm) -> bool:
    """Whether no run can end, whatever the constants are. A set of processes may be empty. Raises a Refusal."""
    algorithm = expand_macros(algorithm)
    threads = (thread for thread in algorithm.threads if not (isinstance(thread, s.Process) and thread.is_set))
    return s.DONE not in _goto_targets(algorithm) and any(map(_is_infinite_loop, threads))


def _goto_targets(algorithm: s.Algorithm) -> set[str]:
    """Return the labels that a `goto` names. As for `pcal`, one in an unused macro counts."""
    bodies = [routine.body for routine in algorithm.routines] + [macro.body for macro in algorithm.macros]
    statements = (statement for body in bodies for statement in s.walk(body))
    jumps = (statement.then if isinstance(statement, s.Call) else statement for statement in statements)
    return {jump.target.text for jump in jumps if isinstance(jump, s.Goto)}


def _is_infinite_loop(routine: s.Routine) -> bool:
    first = routine.body[0]
    return len(routine.body) == 1 and isinstance(first, s.While) and first.condition.is_true


def _names(bindings: Iterable[s.Binding]) -> list[Token]:
    return [binding.name for binding in bindings]


class _Translator:
    def __init__(self, algorithm: s.Algorithm, options: Options) -> None:
        self._algorithm = algorithm
        self._options = options
        self._span = algorithm.name.span
        targets = _goto_targets(algorithm)
        self._has_pc = bool(options.keeps_pc or targets or algorithm.procedures) or not all(
            _is_infinite_loop(thread) and [label.fairness for label in thread.labels] == [None]
            for thread in algorithm.threads
        )
        self._may_end = options.keeps_pc or s.DONE in targets or not any(map(_is_infinite_loop, algorithm.threads))
        self.has_done_step = self._may_end if options.has_done_step is None else options.has_done_step and self._has_pc
        self._globals = [Token("pc", self._span)] if self._has_pc else []
        self._globals += _names(algorithm.variables)
        self._globals += [Token("stack", self._span)] if algorithm.procedures else []
        self._locals = [name for routine in algorithm.routines for name in _names(routine.declarations)]
        shared = (routine for routine in algorithm.routines if not isinstance(routine, s.Process) or routine.is_set)
        per_process = {name.text for routine in shared for name in _names(routine.declarations)}
        self._per_process = algorithm.control_variables | per_process if algorithm.processes else frozenset[str]()

    def _scope(self, identity: Block | None) -> Scope:
        variables = tuple(name.text for name in self._globals + self._locals)
        return Scope(variables, self._per_process, identity, self._algorithm.control_variables)

    def _scope_of(self, routine: s.Routine) -> Scope:
        if isinstance(routine, s.Process) and not routine.is_set:
            return self._scope(routine.identity.lay_out())
        return self._scope(word("self") if self._algorithm.processes else None)

    def _define(self, name: str, body: Block | str) -> Block:
        return beside(word(name, self._span), " == ", body)

    def write_units(self) -> Iterator[Block]:
        algorithm = self._algorithm
        bindings = [*algorithm.variables, *(b for routine in algorithm.routines for b in routine.declarations)]
        if unset := [binding.name for binding in bindings if binding.value is None]:
            yield beside("CONSTANT ", word(DEFAULT_VALUE, unset[0].span))
        if algorithm.definitions:
            yield from self._declare_variables(self._globals)
            yield algorithm.definitions.lay_out()
            yield from self._declare_variables(self._locals)
        else:
            yield from self._declare_variables(self._globals + self._locals)
        yield self._define("vars", beside("<< ", join_wrapped(self._scope(None).variables or [""]), " >>"))
        if algorithm.processes:
            brackets = [("()" if process.is_set else "{}", process.identity) for process in algorithm.processes]
            sets = [beside(pair[0], identity.lay_out(), pair[1]) for pair, identity in brackets]
            yield self._define("ProcSet", join_wrapped(sets, " \\cup"))
        yield self._define("Init", bullet_list("/\\", [*self._initial_conditions()] or ["TRUE"]))
        for routine in algorithm.routines:
            yield from self._write_actions(routine)
        is_done = '\\A self \\in ProcSet: pc[self] = "Done"' if algorithm.processes else 'pc = "Done"'
        if self.has_done_step:
            yield self._define("Terminating", bullet_list("/\\", [is_done, "UNCHANGED vars"]))
        if self._has_pc or algorithm.processes:
            yield self._define("Next", bullet_list("\\/", self._next_disjuncts()))
        fairness = write_fairness(algorithm, self._options, self._scope_of)
        yield self._define("Spec", conjunction([word("Init /\\ [][Next]_vars", self._span), *fairness]))
        if self._may_end:
            yield self._define("Termination", f"<>({is_done})")

    @staticmethod
    def _declare_variables(names: list[Token]) -> Iterator[Block]:
        if names:
            yield beside("VARIABLES ", join_wrapped([word(name.text, name.span) for name in names]))

    # --- the initial predicate ----------------------------------------------------------------------

    def _initial_conditions(self) -> Iterator[Block]:
        algorithm = self._algorithm
        yield from (self._initialise(binding, None) for binding in algorithm.variables)
        for routine in algorithm.routines:
            domain = word("ProcSet") if algorithm.processes else None
            if isinstance(routine, s.Process):
                domain = routine.identity.lay_out() if routine.is_set else None
            if domain is not None:
                self._refuse_choice_by_process(routine)
            yield from (self._initialise(binding, domain) for binding in routine.declarations)
        if algorithm.procedures:
            yield self._for_all_processes("stack", word("<< >>"))
        if self._has_pc and len(algorithm.threads) == 1:
            yield self._for_all_processes("pc", quote_label(first_label(algorithm.threads[0])))
        elif self._has_pc:
            first, *others = (
                beside(
                    "self \\in " if p.is_set else "self = ", p.identity.lay_out(), " -> ", quote_label(first_label(p))
                )
                for p in algorithm.processes
            )
            yield self._for_all_processes("pc", above(beside("CASE ", first), *(beside("  [] ", x) for x in others)))

    def _for_all_processes(self, variable: str, value: Block) -> Block:
        value = beside("[self \\in ProcSet |-> ", value, "]") if self._algorithm.processes else value
        return beside(word(variable, self._span), " = ", value)

    def _initialise(self, binding: s.Binding, domain: Block | None) -> Block:
        """Return the condition on a variable, which is a function if it has a domain of processes."""
        name = word(binding.name.text, binding.name.span)
        if domain is None:
            return beside(
                name, " \\in " if binding.is_choice else " = ", self._scope(None).write_initial_value(binding)
            )
        if binding.is_choice:
            any_process = beside("CHOOSE self \\in ", domain, " : TRUE")
            return beside(name, " \\in [", domain, " -> ", self._scope(any_process).write_initial_value(binding), "]")
        value = self._scope(word("self")).write_initial_value(binding)
        return beside(name, " = [self \\in ", domain, " |-> ", value, "]")

    def _refuse_choice_by_process(self, routine: s.Routine) -> None:
        """Raise BadAlgorithm if a set of initial values can differ by process, since all choose from the same."""
        may_differ = {"self", *self._per_process}
        for binding in routine.declarations:
            names = binding.value.names() if binding.value else ()
            differing = [name for name in names if name.text in may_differ]
            if not (binding.is_choice or differing):
                may_differ.discard(binding.name.text)
            elif binding.is_choice and (name := next((x for x in differing if x.text != "self"), None)):
                message = f"`pcal` would choose `{binding.name.text}` by the `{name.text}` of another process"
                raise BadAlgorithm(message, name.span, "choose the value in the first step, with `with`")

    # --- the next-state relation --------------------------------------------------------------------

    def _action_name(self, name: Token, routine: s.Routine) -> Block:
        """Return the name of an action of a routine, with its parameter if it has one."""
        has_self = routine.is_set if isinstance(routine, s.Process) else bool(self._algorithm.processes)
        return word(name.text + "(self)" * has_self, name.span)

    def _write_actions(self, routine: s.Routine) -> Iterator[Block]:
        writer = ActionWriter(self._algorithm, routine, self._scope_of(routine))
        steps = list(split_steps(routine.body, s.ERROR if isinstance(routine, s.Procedure) else s.DONE))
        is_main = routine is self._algorithm.main
        if not self._has_pc:
            name = Token("Next", steps[0].label.span) if is_main else routine.name
            yield beside(self._action_name(name, routine), " == ", writer.write_action(steps[0]))
            return
        for step in steps:
            yield beside(self._action_name(step.label, routine), " == ", writer.write_action(step))
        if not is_main:
            actions = join_wrapped([self._action_name(step.label, routine) for step in steps], " \\/")
            yield beside(self._action_name(routine.name, routine), " == ", actions)

    def _next_disjuncts(self) -> Iterator[Block]:
        algorithm = self._algorithm
        procedures = [self._action_name(procedure.name, procedure) for procedure in algorithm.procedures]
        if algorithm.main:
            labels = [self._action_name(label.name, algorithm.main) for label in algorithm.main.labels]
            yield join_wrapped(procedures + labels, " \\/")
        yield from (self._action_name(process.name, process) for process in algorithm.processes if not process.is_set)
        if procedures and algorithm.processes:
            yield beside("\\E self \\in ProcSet: ", join_wrapped(procedures, " \\/"))
        for process in algorithm.processes:
            if process.is_set:
                yield beside(
                    "\\E self \\in ", process.identity.lay_out(), ": ", self._action_name(process.name, process)
                )
        if self.has_done_step:
            yield word("Terminating", self._span)
