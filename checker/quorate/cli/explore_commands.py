"""The commands of `quorate explore`: each calls a method of the session and prints the result."""

import re
from collections.abc import Callable, Iterator
from dataclasses import field, replace
from typing import TYPE_CHECKING, Any

from quorate.check.steering.saved_runs import SavedRun, run_from_trace
from quorate.check.steps.thread_patterns import split_joined_steps
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import save_document
from quorate.cli.output.progress import SearchProgress
from quorate.cli.output.spec_files import edit_in_place
from quorate.debugger.saving import scenario_insertion
from quorate.debugger.session import Session
from quorate.debugger.walk import NamedStep, Walk, command_error
from quorate.interpret.evaluation_errors import guard_recursion
from quorate.interpret.instance import selected_instances
from quorate.interpret.watching import Watcher
from quorate.language.ir import InstanceDecl, Spec
from quorate.language.load import load, load_source
from quorate.language.syntax.parser import read_source
from quorate.report.arrivals import arrival_marks
from quorate.report.formats.json import trace_to_json
from quorate.report.formats.ordered_nodes import with_node_places
from quorate.report.text.conform import obstacle_lines
from quorate.report.text.exploration import deadlock_reason, labelled_lines, witness_lines
from quorate.report.text.state_changes import brief_text
from quorate.report.text.style import Cell, printable, table
from quorate.report.text.trace import View, effect_texts, event_text, render_trace, state_lines
from quorate.search.answer import ERROR, Answer, End
from quorate.source import SpecError, did_you_mean, is_module
from quorate.support.frozen import frozen
from quorate.support.plurals import count
from quorate.tla.request import ModuleOptions
from quorate.verdict import PropertyResult, Status, Trace

if TYPE_CHECKING:
    from quorate.check.modules import ModuleInstance


@frozen
class SessionSetup:
    """The subject of a session: a file, and an instance (None: the first) with overrides. `states` limits `run_until`.

    `recorded` is the run to begin with, which may be about another version of the file.
    """

    path: str
    instance: str | None
    overrides: dict[str, str]
    states: int | None
    recorded: SavedRun | None = None
    invariants: tuple[str, ...] = ()
    watches: tuple[str, ...] = ()
    modules: ModuleOptions = field(default_factory=ModuleOptions)

    def load_module(self, console: Console) -> ModuleInstance:
        """The instance of a module: the one that is named, or else that of the recorded run, or else the first."""
        from quorate.check.modules import ModuleInstance
        from quorate.ci.models import chosen_requests

        names = [] if self.instance is None else [self.instance]
        choice = replace(self.modules, instances=names, overrides=self.overrides, invariants=self.invariants)
        requests, warnings = chosen_requests(self.path, choice)
        recorded = (each for each in requests if self.recorded and each.instance == self.recorded.instance)
        found = ModuleInstance(next(recorded, requests[0]))
        console.diagnose([*warnings, *found.warnings])
        for word in found.module.model.config.postcondition:
            console.note(f"the postcondition `{word.text}` is not evaluated here; `quorate check` does that")
        return found

    def select_instance(self, spec: Spec) -> InstanceDecl:
        """The instance. If there is a recorded one, it has the same name and sizes, as far as the spec has them."""
        if self.recorded is not None:
            return self.recorded.instance_in(spec, self.instance, self.overrides)
        return selected_instances(spec, [] if self.instance is None else [self.instance], self.overrides)[0]


class Commands:
    """The commands for one session, which begins with the recorded steps."""

    def __init__(self, console: Console, setup: SessionSetup) -> None:
        self.console, self.setup = console, setup
        self._refused: tuple[Trace, str] | None = None  # a run, and the step with which it could not be repeated
        self.session = self._open_session()
        with self.session.recursion_guard():
            if setup.recorded is not None:
                self._replay_run(setup.recorded)
            for text in setup.watches:
                self.session.watch(text)
            self._show_watched()

    def _open_session(self) -> Walk[Any]:
        """A new session, for the file as it is now."""
        if is_module(self.setup.path):
            from quorate.debugger.module_session import ModuleSession

            return ModuleSession(self.setup.load_module(self.console))
        loaded = load(self.setup.path, invariants=self.setup.invariants)
        self.console.diagnose(loaded.warnings)
        spec = Watcher(loaded.spec, self.setup.watches).spec
        decl = self.setup.select_instance(spec)
        with guard_recursion(spec):
            return Session(spec, decl)

    def greeting_text(self) -> str:
        """The instance, and how to begin."""
        session = self.session
        others = "There are several initial states; `start 2` selects the second.\n" * session.has_other_starts
        return f"{printable(session.title)}\n{others}Press Enter for the enabled steps, or type `help`."

    def completions(self, text: str) -> list[str]:
        """The commands and names that begin with the text."""
        return [name for name in sorted({*COMMANDS, *self.session.names}) if name.startswith(text)]

    def run(self, line: str) -> bool:
        """Run one command, and return whether to continue. Raises SpecError if it is wrong."""
        word, _, rest = line.partition(" ")
        with self.session.recursion_guard():
            if word in COMMANDS and not (line == "scenario" and line in self.session.names):
                command = COMMANDS[word]
                rest = rest.strip()
                if rest and not command.argument:
                    raise command_error(f"`{word}` takes no argument", f"for an expression, write `eval {line}`")
                if not rest and command.argument and not command.argument.startswith("["):
                    raise command_error(f"`{word}` needs an argument", f"write `{word} {command.argument}`")
                command.run(self, rest)
            elif line.isdecimal():
                steps = self.session.steps()
                self._take_step(steps[_parse_number(line, 1, len(steps), "enabled step") - 1])
            elif line:
                for text in split_joined_steps(line):
                    self._step_or_value(text)
        return word != "quit"

    # --- steps --------------------------------------------------------------------------------------

    def list_steps(self, text: str) -> None:
        self._list_enabled(text, changes=False)

    def list_changes(self, text: str) -> None:
        self._list_enabled(text, changes=True)

    def _list_enabled(self, text: str, *, changes: bool) -> None:
        wanted = self.session.steps_named(text) if text else self.session.steps()
        rows: list[list[Cell]] = []
        for number, step in enumerate(self.session.steps(), start=1):
            if step in wanted:
                rows.append([(str(number), "soft"), (step.name, "strong")])
                if changes:
                    rows[-1].append((self._effects_text(self.session.preview(step), 1) or "no change", "plain"))
        self._print(table(rows, self.console.style, right=frozenset({0})) if rows else "  no step is enabled")
        disabled = self.session.disabled_steps()
        if disabled.bounds:
            self._print_indented(f"bounds of the instance disable more steps: {', '.join(map(str, disabled.bounds))}")
        for error in disabled.errors:
            self._print_indented(
                f"a step is undefined: {error.message} ({error.span.place})" if error.span else error.message
            )

    def _effects_text(self, trace: Trace, n: int) -> str:
        return "; ".join(effect_texts(trace, n, self.console.style))

    def _step_or_value(self, line: str) -> None:
        """Take the step that the line names, or print the value of an expression."""
        if not self.session.is_step(line):
            self._value_or_typo(line)
            return
        match self.session.steps_named(line):
            case [step]:
                self._take_step(step)
            case []:
                raise command_error(f"`{line}` is not enabled", f"`why {line}` shows the reason")
            case several:
                names = ", ".join(f"`{step.name}`" for step in several[:3])
                more = ", …" if len(several) > 3 else ""
                raise command_error(
                    f"`{line}` fits {len(several)} steps: {names}{more}", "add arguments, or use its number"
                )

    def _value_or_typo(self, line: str) -> None:
        try:
            self.value(line)
        except SpecError:
            word, names = re.split(r"\W", line, maxsplit=1)[0], self.session.names
            near = did_you_mean(word, [*COMMANDS, *names])
            if near is None or word in names:
                raise
            raise command_error(f"`{word}` is not a command, a step or a value", near) from None

    def _take_step(self, step: NamedStep[Any]) -> None:
        self.session.take(step)
        self._show_since(self.session.position - 1)

    def _show_since(self, position: int) -> None:
        """Print the steps after a state of the run, and the watched expressions."""
        trace = self.session.trace
        marked = arrival_marks(trace)
        rows: list[list[Cell]] = []
        for n, step in enumerate(trace.steps[position:], start=position + 1):
            rows.append([(str(n), "soft"), (event_text(step), "strong"), (self._effects_text(trace, n), "plain")])
            if n in marked:
                rows.append([("", "soft"), (f"  ! {marked[n]}", "warn")])
        if rows:
            self._print(table(rows, self.console.style, right=frozenset({0})))
        self._show_watched()

    def explain_disabled(self, text: str) -> None:
        found = self.session.explain_steps(text)
        for reasons in found:
            if reasons.enabled:
                names = ", ".join(f"`{name}`" for name in reasons.enabled[:3])
                more = f" and {len(reasons.enabled) - 3} more" if len(reasons.enabled) > 3 else ""
                self._print_indented(f"enabled: {names}{more}")
            for obstacle in reasons.obstacles:
                self._print("\n".join(obstacle_lines(obstacle, self.console.style)))
        if not found:
            self._print_indented("every action has an enabled step")

    # --- the run ------------------------------------------------------------------------------------

    def show_path(self, _: str) -> None:
        self._print(render_trace(self.session.watched_trace, self.console.style))

    def go_back(self, text: str) -> None:
        position = self.session.position
        self._go_to(position - _parse_number(text or "1", 1, position, "step to take back"))

    def jump(self, text: str) -> None:
        self._go_to(_parse_number(text, 0, self.session.length, "state of the run"))

    def go_to_start(self, text: str) -> None:
        if text:
            self.session.restart(_parse_number(text, 1, None, "initial state"))
        self._go_to(0)

    def _go_to(self, position: int) -> None:
        self.session.go_to(position)
        self._print_indented(f"state {position} of {self.session.length}")
        self._show_watched()

    def run_until(self, text: str) -> None:
        position = self.session.position
        with SearchProgress(self.console, "until") as progress:
            answer = self.session.run_until(text, self.setup.states, progress)
        if self.session.position > position:
            self._show_since(position)
        elif answer.end is End.INTERRUPTED:
            raise KeyboardInterrupt(_not_found_message(answer))
        else:
            self._print_indented(_not_found_message(answer))

    def reload(self, _: str) -> None:
        old = self.session
        run, watched = run_from_trace(old.trace), old.watched
        self.session = self._open_session()
        old.close()
        self._replay_run(run)
        for text in watched:
            try:
                self.session.watch(text)
            except SpecError as error:
                self.console.diagnose(error.diagnostics)
        self._show_watched()

    def _replay_run(self, run: SavedRun) -> None:
        """Repeat the steps of a run, and print where that ends."""
        run = self.session.adapt_saved_run(run)
        done, steps = self.session.repeat_saved_run(run), len(run.steps)
        self._refused = None if done == steps else (self.session.trace, run.steps[done])
        if done == steps:
            self._print_indented(f"state {done}: all steps were repeated")
        else:
            name = run.steps[done]
            self._print_indented(
                f"state {done}: the next step, `{name}`, is not enabled; `why {name}` shows the reason"
            )

    def save(self, text: str) -> None:
        save_document(with_node_places(trace_to_json(self.session.watched_trace)), text, self.console)

    def save_scenario(self, name: str) -> None:
        session, trace = self.session, self.session.trace
        if not isinstance(session, Session):
            raise command_error("a module of TLA+ has no scenarios", "`save FILE` saves the run")
        if not re.fullmatch(r"[A-Za-z]\w*", name, re.ASCII):
            raise command_error(f"`{name}` is not a name", "write, for example, `scenario LateVote`")
        lines = [event_text(step, "scenario") for step in trace.steps]
        if self._refused is not None and self._refused[0] == trace:
            lines.append(f"blocked {self._refused[1]}")
        source = read_source(self.setup.path)
        change = scenario_insertion(load_source(source).spec, session.decl.name, name, lines)
        edit_in_place(self.setup.path, [source], [change])
        self._print(change.text.lstrip("\n"))
        self._print_indented(f"saved in the instance {session.decl.name} of {self.setup.path}")

    # --- values -------------------------------------------------------------------------------------

    def value(self, text: str) -> None:
        shown, clauses = self.session.value(text)
        self._print(f"  {brief_text(shown)}")
        for clause in clauses:
            if not (clause.witnesses or any(part.witnesses or part.because for part in clause.because)):
                continue  # the text says it all
            self._print("\n".join(witness_lines(clause, self.console.style, 4)))

    def show_state(self, _: str) -> None:
        trace = self.session.trace
        self._print("\n".join(state_lines(trace, len(trace.steps), self.console.style, View(full=True))))

    def watch(self, text: str) -> None:
        if text:
            self.session.watch(text)
        self._show_watched()

    def unwatch(self, text: str) -> None:
        self.session.unwatch(_parse_number(text, 1, len(self.session.watched), "watched expression"))

    def _show_watched(self) -> None:
        for number, text in enumerate(self.session.watched, start=1):
            try:
                shown = brief_text(self.session.value(text)[0])
            except SpecError as error:
                shown = f"undefined ({error})"
            self._print_indented(f"watch {number}: {text.strip()} = {shown}")

    def check_properties(self, _: str) -> None:
        results = self.session.properties()
        for result in results:
            if result.status is not Status.HOLDS:
                self._print("\n".join(self._result_lines(result)))
        held = sum(result.status is Status.HOLDS for result in results)
        self._print_indented(f"{held} of {len(results)} properties hold in this state")

    def _result_lines(self, result: PropertyResult) -> Iterator[str]:
        if result.kind == "deadlock" and result.status is Status.VIOLATED:
            yield f"  Deadlock: {deadlock_reason(result)}"
            return
        yield f"  {result.name} is {'undefined: ' + result.message if result.message else 'false'}"
        for clause in result.clauses:
            yield from labelled_lines("fails:", clause.text, clause.place, self.console.style)
            yield from witness_lines(clause, self.console.style, 11)

    # --- output -------------------------------------------------------------------------------------

    def help(self, _: str) -> None:
        steps = self.session.steps()
        example = f", such as `{steps[0].name}`" if steps else ""
        rows: list[list[Cell]] = [
            [("N", "strong"), ("take step N of the list that `steps` prints", "plain")],
            [("STEP", "strong"), (f"take this step{example}; you can omit arguments if only one step fits", "plain")],
            [("EXPR", "strong"), ("show the value of an expression of the language in the current state", "plain")],
        ]
        rows += [[(f"{name} {c.argument}".rstrip(), "strong"), (c.help, "plain")] for name, c in COMMANDS.items()]
        self._print(table(rows, self.console.style))

    def quit(self, _: str) -> None:
        """Do nothing: `run` ends the session."""

    def _print_indented(self, text: str) -> None:
        self._print("\n".join(self.console.style.indent_lines(printable(text), 2)))

    def _print(self, text: str) -> None:
        if text:
            self.console.print_result(text)


@frozen
class _Command:
    """A command: its `argument` as the help shows it, in brackets if it is optional, and the method that runs it."""

    argument: str
    help: str
    run: Callable[[Commands, str], None]


COMMANDS = {
    "steps": _Command("[STEP]", "list the enabled steps, or those that STEP fits", Commands.list_steps),
    "changes": _Command("[STEP]", "the same, with the changes that each step makes", Commands.list_changes),
    "why": _Command(
        "[STEP]",
        "show the `require` line that disables a step; default: all disabled actions",
        Commands.explain_disabled,
    ),
    "back": _Command("[N]", "go back N steps; default: 1", Commands.go_back),
    "jump": _Command("N", "go to state N of the run, also forwards", Commands.jump),
    "start": _Command("[N]", "go to the start, or begin a new run in initial state N", Commands.go_to_start),
    "path": _Command("", "show the steps up to the current state", Commands.show_path),
    "until": _Command("EXPR", "search for the nearest state in which EXPR is true, and go there", Commands.run_until),
    "eval": _Command("EXPR", "show the value of EXPR, also if it looks like a command or a step", Commands.value),
    "watch": _Command("[EXPR]", "show the value of EXPR after each step", Commands.watch),
    "unwatch": _Command("N", "stop showing watched expression N", Commands.unwatch),
    "state": _Command("", "show all variables", Commands.show_state),
    "check": _Command("", "show the properties that are false in the current state", Commands.check_properties),
    "reload": _Command("", "read the file again, and repeat the steps", Commands.reload),
    "save": _Command("FILE", "save the run up to here, for `quorate show FILE --html PAGE`", Commands.save),
    "scenario": _Command("NAME", "add the run up to here to the instance, as a test", Commands.save_scenario),
    "help": _Command("", "show this list", Commands.help),
    "quit": _Command("", "end the exploration", Commands.quit),
}


def _parse_number(text: str, low: int, high: int | None, what: str) -> int:
    """A number from `low` to `high` that a user typed."""
    number = int(text) if text.isascii() and text.isdecimal() and len(text) < 10 else None
    if number is None or number < low or (high is not None and number > high):
        known = f"from {low} to {high}" if high is None or high >= low else ""
        raise command_error(
            f"there is no {what} `{text}`", f"give a number {known}" if known else f"there is no {what} here"
        )
    return number


def _not_found_message(answer: Answer) -> str:
    """Why `run_until` did not go to another state."""
    subjects = {found.subject for found in answer.found}
    if 0 in subjects:
        return "the condition is already true in the current state"
    reduced = " up to symmetry" if answer.symmetry else ""
    states = f"{count(answer.states, 'state')}{reduced} to depth {answer.depth:,} from here"
    if answer.end is End.COMPLETE and ERROR in subjects:
        return f"not found, but may be reachable: false in {states}, and an undefined operation hides later states"
    if answer.end is End.COMPLETE:
        bounds = f"; bounds of the instance disable steps: {', '.join(sorted(map(str, answer.bounds)))}"
        return f"not reachable from here in this instance: false in all {states}" + bounds * bool(answer.bounds)
    reason = {End.STATES: "limit of `--max-states`", End.MEMORY: "out of memory", End.INTERRUPTED: "interrupted"}
    ended = reason.get(answer.end, answer.end.value)
    return f"not found, but may be reachable: the search ended after {states} ({ended})"
