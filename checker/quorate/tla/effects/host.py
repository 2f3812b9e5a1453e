"""What a module sees outside of its states. Both evaluators of a check share one host, so they see the same."""

import os
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from functools import cached_property
from random import Random
from typing import NamedTuple

from quorate.files import STANDARD_INPUT, open_stored, read_text
from quorate.source import Span, SpecError
from quorate.support.budget import Stopwatch
from quorate.tla.effects.access import AccessPolicy
from quorate.tla.effects.binary_values import MAX_BYTES, parse_binary
from quorate.tla.effects.json_values import parse_json
from quorate.tla.effects.operators import READS, RECORD_KEYS, SETTINGS_KEY, Effect
from quorate.tla.effects.printing import Printer, on_print
from quorate.tla.errors import Refusal, Undefined, Unsupported, unknown_statistic, whole_record_error
from quorate.tla.read.configuration import Configuration
from quorate.tla.read.modules import Modules
from quorate.tla.request import Request
from quorate.tla.values.forms import Function, Value, make_function


class LogLine(NamedTuple):
    file: str
    number: int
    text: str


class Host:
    """Serves files, environment variables, registers and random values. Its methods raise a Refusal without a place.

    `statistics` are those of a search that has ended. While `lines_read` is a set, the reference evaluator adds each
    line of a log of which it reads a field. `incomparable` has the places at which it has met values of different
    kinds, in their order.
    """

    def __init__(self, request: Request, modules: Modules, config: Configuration) -> None:
        code = "\n".join([_users_code(modules, config), *request.invariants])
        self._access = AccessPolicy(request, code)
        self._request = request
        self.asks_depth_first = request.asks_depth_first
        self.may_draw = "Random" in code
        self.may_set_registers = Effect.SET.value in code
        self.may_read_inputs = _mentions_inputs(code)
        self.may_read_logs = Effect.READ_LOG.value in code
        mode = "simulate" if request.simulates else "bfs"
        self.settings = Function(mode=mode, deadlock=config.check_deadlock, worker=1)
        self.statistics: Function | None = None
        self.registers: dict[int, Value] = {}
        self.has_exited = self.is_deciding = False
        self.draws = 0
        self.keyed_variables: Collection[str] | None = None  # only while draws are repeated
        self.clock: Stopwatch | None = None  # only if a search reads it, so that a printed time makes no sample
        self.incomparable: dict[Span, None] = {}
        self.lines_read: set[LogLine] | None = None
        self.printer: Printer | None = None
        self._random = Random(request.seed)
        self._files: dict[tuple[Effect, str], Value] = {}
        self._lines: dict[int, LogLine] = {}  # by the identity of their values, which `_files` keeps

    @property
    def seed(self) -> int:
        return self._request.seed

    @property
    def has_drawn(self) -> bool:
        return self.draws > 0

    @contextmanager
    def deciding_by_reference(self) -> Iterator[None]:
        """A block in which the reference evaluator takes TLC's place: it prints, and notes `incomparable` values.

        A replay does neither, because the evaluator in C has done so.
        """
        self.printer, self.is_deciding = on_print.get(), True
        try:
            yield
        finally:
            self.printer, self.is_deciding = None, False

    @contextmanager
    def restoring_registers(self) -> Iterator[None]:
        """A block after which the registers have their values from before, for the next search."""
        before = dict(self.registers)
        try:
            yield
        finally:
            self.registers = before

    @property
    def seed_of_keys(self) -> int:
        return self.seed % 2**31  # a number of a module

    @contextmanager
    def repeating_draws(self, variables: Collection[str]) -> Iterator[None]:
        """A block in which the `draws` of actions depend on these variables.

        It counts as one draw, because the evaluator in C does not report its own.
        """
        self.keyed_variables, self.draws = variables, self.draws + 1
        try:
            yield
        finally:
            self.keyed_variables = None

    def use_random(self) -> Random:
        """Return the random generator, and record that a value was drawn."""
        self.draws += 1
        return self._random

    # --- files and variables ------------------------------------------------------------------------

    @cached_property
    def environment(self) -> Value:
        return make_function(self._access.read_environment())

    def read_file(self, effect: Effect, name: str) -> Value:
        """Return the value of a JSON file, a log or a binary file. Each is read once."""
        if (effect, name) not in self._files:
            path = self._access.find_input(name)
            try:
                self._files[effect, name] = self._parse_file(effect, str(path))
            except Refusal:
                raise
            except SpecError as error:
                raise Undefined(error.diagnostics[0].message, None, error.diagnostics[0].hint) from None
        return self._files[effect, name]

    def _parse_file(self, effect: Effect, file: str) -> Value:
        path = os.path.abspath(file) if file == STANDARD_INPUT else file
        if effect is Effect.READ_BINARY:
            with open_stored(path) as stream, _naming_faults(f"`{file}`"):
                return parse_binary(stream.read(MAX_BYTES + 1))
        text = read_text(path)
        return self._parse_log(file, text) if effect is Effect.READ_LOG else _parse(text, f"`{file}`")

    def _parse_log(self, file: str, text: str) -> Value:
        numbered = enumerate(map(str.strip, text.split("\n")), 1)
        lines = [LogLine(file, number, line) for number, line in numbered if line]
        values = tuple(_parse(line.text, f"line {line.number} of `{file}`") for line in lines)
        for value, line in zip(values, lines, strict=True):
            if value and isinstance(value, tuple | Function):
                self._lines[id(value)] = line
        return values

    def record_line_access(self, table: object) -> None:
        """Record that the module looks into a value, if that is a line of a log."""
        if self.lines_read is not None and (line := self._lines.get(id(table))):
            self.lines_read.add(line)

    def write_file(self, effect: Effect, name: str, content: str | bytes) -> None:
        path = self._access.find_output(effect, name)
        if any(os.path.realpath(read) == os.path.realpath(name) for _, read in self._files):
            raise Unsupported(f"the module writes `{name}` after it has read it", None, "write another file")
        try:
            path.parent.mkdir(parents=True, exist_ok=True)
            with path.open("ab" if effect is Effect.APPEND_CSV else "wb") as file:
                file.write(content.encode(errors="replace") if isinstance(content, str) else content)
        except OSError as error:
            raise Undefined(f"`{name}` cannot be written: {error.strerror}", None, "check the path") from None

    # --- TLCGet and TLCSet --------------------------------------------------------------------------

    def tlc_get(self, key: Value) -> Value:
        statistics: Mapping[Value, Value] = self.statistics or {}
        match key:
            case int() if type(key) is int and key in self.registers:
                return self.registers[key]
            case "all":  # each has the value of the only worker
                return make_function({number: (value,) for number, value in self.registers.items()})
            case "duration" if self.clock:
                return int(self.clock.seconds)
            case str() if key in RECORD_KEYS:
                raise whole_record_error(key, None)
            case "diameter" | "distinct" | "queue" if key in statistics:
                return statistics[key]
            case str():
                raise unknown_statistic(f'TLCGet("{key}")', None)
        raise Undefined("this register has no value", None, "give it one, as in `ASSUME TLCSet(1, 0)`")

    def tlc_set(self, key: Value, value: Value) -> None:
        if type(key) is int and key >= 0:
            self.registers[key] = value
        elif key == "exit":
            self.has_exited |= value is True
        else:
            raise Unsupported("this `TLCSet` is not supported", None, 'set a register with a number, or `"exit"`')

    def read_field(self, key: str, field: Value) -> Value:
        """Return `TLCGet(key)[field]`, for one of the `RECORD_KEYS`."""
        record = self.settings if key == SETTINGS_KEY else self.statistics
        if record is None or field not in record:
            raise unknown_statistic(f'TLCGet("{key}").{field}', None)
        return record[field]


def _users_code(modules: Modules, config: Configuration) -> str:
    """Return the text of the user's modules and of the configuration, without comments."""
    return "\n".join([*(module.text.code for module in modules.by_name.values() if not module.in_library), config.code])


def may_read_inputs(modules: Modules, config: Configuration) -> bool:
    """Whether a model can depend on a file, a variable or the clock. Only its evaluation shows on which."""
    return _mentions_inputs(_users_code(modules, config))


def _mentions_inputs(code: str) -> bool:
    return '"duration"' in code or any(effect.value in code for effect in (Effect.ENVIRONMENT, *READS))


def _parse(text: str, subject: str) -> Value:
    with _naming_faults(subject):
        return parse_json(text, subject)


@contextmanager
def _naming_faults(subject: str) -> Iterator[None]:
    """A block in which a ValueError says what is wrong with the subject. Raises Undefined for it."""
    try:
        yield
    except ValueError as error:
        raise Undefined(f"{subject} {error}", None, "correct the file") from None
