"""Functions of C with forward jumps, which know the terms that are computed on each way to a line."""

from collections.abc import Callable, Hashable, Iterable, Iterator
from contextlib import contextmanager
from itertools import count


class Word(str):
    """C for a value, which costs next to nothing and does not change."""

    __slots__ = ()


class LocalVariable(Word):
    __slots__ = ()


class Register(Word):
    """Code that changes the register of a variable restores it before any other code reads this word."""

    __slots__ = ()

    @staticmethod
    def at(number: int) -> Register:
        return Register(f"r[{number}]")


class Immediate(Word):
    __slots__ = ()

    @staticmethod
    def from_word(word: int) -> Immediate:
        return Immediate(f"{word}u")

    @property
    def word(self) -> int:
        return int(self[:-1])


NO_VALUE = Immediate.from_word(0)

type Env = dict[int, Word]
"""The value of each register that has one."""

type _Known = dict[Hashable, Word]


def array_literal(words: Iterable[Word]) -> str:
    return f"(Value[]){{{', '.join(words) or NO_VALUE}}}"


class Function:
    """A function that is being written. Lines that nothing reaches are dropped."""

    def __init__(self) -> None:
        self.lines: list[str] = []
        self.computed: _Known = {}
        self.is_reached = True
        self._declarations: list[str] = []
        self._arriving: dict[str, _Known] = {}
        self._numbers = count(1)

    def add(self, *lines: str) -> None:
        if self.is_reached:
            self.lines += lines

    def add_terminator(self, line: str) -> None:
        """Add a line that does not go on to the next one."""
        self.add(line)
        self.is_reached = False

    def new_local(self, value: str = "0", kind: str = "Value ") -> LocalVariable:
        name = LocalVariable(f"t{next(self._numbers)}")
        if self.is_reached:
            self._declarations.append(f"{kind}{name} UNUSED;")
            self.lines.append(f"{name} = {value};")
        return name

    def new_plan(self, numbers: Iterable[int]) -> str:
        """Return the name of a constant list; see `serve_execute` in services.h."""
        name = f"plan{next(self._numbers)}"
        if self.is_reached:
            self._declarations.append(f"static const uint32_t {name}[] = {{{', '.join(map(str, numbers))}}};")
        return name

    def require(self, condition: str) -> None:
        """Make the evaluation undefined unless a condition on words is true."""
        if condition not in self.computed:
            self.add(f"if (RARE(!({condition}))) fail(m);")
            self.computed[condition] = NO_VALUE

    def fail(self) -> Word:
        """Make the evaluation undefined, and return a word for the lines that are then dropped."""
        self.add_terminator("fail(m);")
        return NO_VALUE

    def new_label(self) -> str:
        return f"l{next(self._numbers)}"

    def jump(self, label: str, condition: str | None = None) -> None:
        if self.is_reached:
            self._record_jump(label)
            self.add(f"if ({condition}) goto {label};" if condition else f"goto {label};")
            self.is_reached = condition is not None

    def place_label(self, label: str) -> None:
        if label in self._arriving:
            if self.is_reached:
                self._record_jump(label)
            self.computed, self.is_reached = self._arriving.pop(label), True
            self.add(f"{label}:;")

    def _record_jump(self, label: str) -> None:
        """Note that control reaches a label. Only terms that are computed on each way there stay known."""
        other = self._arriving.get(label)
        self._arriving[label] = {**self.computed} if other is None else dict(other.items() & self.computed.items())

    @contextmanager
    def block(self) -> Iterator[str]:
        """Yield the label of the end of a block."""
        yield (end := self.new_label())
        self.place_label(end)

    @contextmanager
    def loop(self, over: Word) -> Iterator[LocalVariable]:
        """Repeat a block for each item of a stored value, and yield the item."""
        at = self.new_local(f"ITEMS({over})", "const Value *")
        end = self.new_local(f"{at} + LENGTH({over})", "const Value *")
        again = self.new_label()
        self.add(f"{again}: UNUSED;")
        with self.block() as done:
            self.jump(done, f"{at} == {end}")
            self.add("SPEND(2);")
            yield self.new_local(f"*{at}++")
            self.add_terminator(f"goto {again};")

    @contextmanager
    def search_loop(self, over: Word, found: str) -> Iterator[tuple[LocalVariable, str]]:
        """Open a `loop` that also yields a label for an item that decides it. Such an item leads to `found`.

        The later items may have to be evaluated first; see `needs_all_elements` in reordering.h.
        """
        is_decided = self.new_local()
        with self.loop(over) as item, self.block() as undecided:
            with self.block() as decided:
                yield item, decided
                self.jump(undecided)
            self.jump(found, f"!NEEDS_ALL_ITEMS({over})")
            self.add(f"{is_decided} = true;")
        self.jump(found, is_decided)

    def text(self, head: str) -> str:
        lines = ["Value *const r UNUSED = m->registers;", " ".join(self._declarations), *self.lines]
        return "\n".join([head, "{", *(f"    {each}" for each in lines if each), "}"])


class Unit:
    """The functions of a file, each after those that it calls.

    `check_lines` gets the number of lines, and may raise.
    """

    def __init__(self, watch: Callable[[int], None]) -> None:
        self.texts: list[str] = []
        self.function = Function()
        self._names: dict[Hashable, str] = {}
        self._check_lines, self._lines = watch, 0

    def name_for(self, key: Hashable) -> tuple[str, bool]:
        """Return the name of the function for a key, and whether it still has to be defined."""
        is_new = key not in self._names
        return self._names.setdefault(key, f"f{len(self._names)}"), is_new

    @contextmanager
    def define_function(self, head: str) -> Iterator[Function]:
        """Make `function` a new one during a `with` block, and then add its text to the file."""
        outer, self.function = self.function, Function()
        yield self.function
        self.check_size()
        self._lines += len(self.function.lines)
        self.texts.append(self.function.text(head))
        self.function = outer

    def check_size(self) -> None:
        self._check_lines(self._lines + len(self.function.lines))


class Parameters:
    """The words that a caller passes to a function. The function reads registers by itself."""

    def __init__(self) -> None:
        self._arguments: list[Word] = []

    def pass_registers(self, env: Env, registers: Iterable[int]) -> Env:
        """Return some registers of a caller as the function sees them."""
        return {k: self._pass_word(env[k]) for k in registers if k in env}

    def _pass_word(self, word: Word) -> Word:
        if isinstance(word, Register):
            return word
        self._arguments.append(word)
        return LocalVariable(f"p{len(self._arguments)}")

    @property
    def declarations(self) -> str:
        return "".join(f", Value p{i + 1} UNUSED" for i in range(len(self._arguments)))

    @property
    def names(self) -> str:
        return "".join(f", p{i + 1}" for i in range(len(self._arguments)))

    @property
    def arguments(self) -> str:
        return "".join(f", {each}" for each in self._arguments)
