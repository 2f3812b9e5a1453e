"""The C text of a program. No other module writes C.

No result depends on the implicit conversions of C: the operands of each operator are converted to one type of 64 bits.
"""

import struct
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import assert_never

from quorate.bounds import Bound
from quorate.native.compiler import code_tree as c
from quorate.native.compiler.footprints import GoalFootprint
from quorate.native.compiler.interchangeable_sorts import PermutedSort


def program_text(
    comments: Iterable[str],
    macros: Mapping[str, int],
    functions: Sequence[c.Function],
    sorts: Sequence[PermutedSort],
    footprints: Sequence[GoalFootprint] = (),
    parts: Sequence[int] = (),
    last_nodes: Sequence[Bound] = (),
    subroutines: Sequence[c.Function] = (),
) -> tuple[str, tuple[Bound, ...]]:
    """The text of a program, and the bounds that its steps can reach. Every function can call the `subroutines`."""
    printer = _Printer()
    lines = [f"{_Writer(printer, {}).signature(function)};" for function in subroutines]
    for function in functions:
        lines += printer.function(function, {name: name.name_hint for name in function.parameters})
    for function in subroutines:
        lines += printer.function(function, {})
    macros = {**macros, "BOUNDS": len(printer.bounds), **({"SORTS": len(sorts)} if sorts else {})}
    if bits := sum(1 << i for i, bound in enumerate(printer.bounds) if bound in last_nodes):
        macros["LAST_NODES"] = bits
    text = [
        *(f"// {comment}" for comment in comments),
        *(f"#define {name} {_constant(value, c.WORD)}" for name, value in macros.items()),
        '#include "model.h"',
        '#include "values.h"',
        "",
        *printer.arrays(),
        *(_permutation_arrays(sorts) if sorts else ()),
        *(_part_arrays(parts) if parts else ()),
        *(_footprint_arrays(footprints) if footprints else ()),
        "",
        *lines,
    ]
    return "\n".join(text), tuple(printer.bounds)


def _permutation_arrays(sorts: Sequence[PermutedSort]) -> Iterator[str]:
    """Arrays with the sizes of the permuted sorts, and with the permutations of each sort that allows only some."""
    yield f"static const uint8_t sort_sizes[SORTS] = {{{', '.join(str(sort.size) for sort in sorts)}}};"
    groups = []
    for number, sort in enumerate(sorts):
        if sort.rows is None:
            groups.append("{NULL, 0}")
            continue
        elements = ", ".join(str(element) for row in sort.rows for element in row)
        yield f"static const uint8_t group_{number}[] = {{{elements}}};"
        groups.append(f"{{group_{number}, {len(sort.rows)}}}")
    yield f"static const Group sort_groups[SORTS] = {{{', '.join(groups)}}};"


def _part_arrays(masks: Sequence[int]) -> Iterator[str]:
    """The arrays for the parts of a state with these bits; see parts.h."""
    pieces: list[str] = []
    starts = [0]
    for mask in masks:
        words = ((at // 64, mask >> at & ((1 << 64) - 1)) for at in range(0, mask.bit_length(), 64))
        pieces += (f"{{{word}, {_word_literal(bits)}}}" for word, bits in words if bits)
        starts.append(len(pieces))
    yield f"#define PARTS {len(masks)}"
    yield f"#define PIECES {len(pieces)}"
    yield f"static const uint64_t part_pieces[PIECES][2] = {{{', '.join(pieces)}}};"
    yield f"static const uint32_t part_starts[PARTS + 1] = {{{', '.join(map(str, starts))}}};"


def _footprint_arrays(footprints: Sequence[GoalFootprint]) -> Iterator[str]:
    """The array of footprints, with the arrays of their masks."""
    for number, footprint in enumerate(footprints):
        states = ("{{" + _word_literals(mask, mask.bit_length()) + "}}" for mask in footprint.masks)
        yield f"static const State masks_{number}[] = {{{', '.join(states)}}};"
    rows = (f"{{{_word_literal(each.goals)}, {len(each.masks) - 1}, masks_{n}}}" for n, each in enumerate(footprints))
    yield f"#define FOOTPRINTS {len(footprints)}"
    yield f"static const Footprint footprints[FOOTPRINTS] = {{{', '.join(rows)}}};"


@dataclass
class _Printer:
    """Writes functions, and collects the tables and bounds that they use."""

    tables: dict[c.Table, str] = field(default_factory=dict)
    bounds: list[Bound] = field(default_factory=list)

    def function(self, function: c.Function, names: dict[c.Name, str]) -> Iterator[str]:
        """The lines of a function. Parameters that are not in `names` get new identifiers."""
        writer = _Writer(self, names)
        if function.comment:
            yield f"// {function.comment}"
        yield writer.signature(function)
        yield "{"
        yield from _indent(writer.capture_lines(lambda: writer.write_body(function.body)))
        yield "}"
        yield ""

    def table(self, table: c.Table) -> str:
        """The name of the constant array for a table."""
        return self.tables.setdefault(table, f"table_{len(self.tables) + 1}_{c.identifier(table.name_hint)}")

    def bound(self, bound: Bound) -> int:
        """The index of a bound."""
        if bound not in self.bounds:
            self.bounds.append(bound)
        return self.bounds.index(bound)

    def arrays(self) -> Iterator[str]:
        """The definitions of the tables that the functions use."""
        for table, name in self.tables.items():
            yield f"static const uint64_t {name}[] = {{{_word_literals(table.bits, table.width)}}};"


def _indent(lines: Sequence[str]) -> Iterator[str]:
    return (f"    {line}" for line in lines)


def _word_literal(value: int) -> str:
    return f"UINT64_C({value:#x})"


def _word_literals(bits: int, width: int) -> str:
    count = (max(1, width) + 63) // 64
    packed = (bits & ((1 << 64 * count) - 1)).to_bytes(8 * count, "little")
    return ", ".join(map(_word_literal, struct.unpack(f"<{count}Q", packed)))


def _constant(value: int, type_: str) -> str:
    if 0 <= value < 1 << 15:
        return str(value)
    return f"INT64_C({value})" if type_ == c.SIGNED else _word_literal(value % (1 << 64))


def _is_call(operator: str) -> bool:
    return operator.isidentifier() and operator not in (c.SIGNED, c.WORD)


def _cast_text(term: c.Term, text: str, type_: str) -> str:
    """The text of a term, with this type in C. Only a small number remains an `int`."""
    match term:
        case c.Constant(value):
            return _constant(value, type_)
        case c.Block(_, value) | c.CachedValue(_, value):
            return _cast_text(value, text, type_)
        case c.Operation(operator) if _is_call(operator):
            return f"({type_}){text}"
        case _:
            return text if c.type_of(term) == type_ or text.isdigit() else f"({type_}){text}"


def _cast_operands(type_: str, terms: Sequence[c.Term], texts: Sequence[str]) -> list[str]:
    """The texts of operands, such that C computes with them in this type."""
    first, *others = converted = [_cast_text(term, text, type_) for term, text in zip(terms, texts, strict=True)]
    return [f"({type_}){first}", *others] if all(map(str.isdigit, converted)) else converted


type RowAddress = tuple[str, str]
"""A row as the arguments `words, start` of the functions in values.h."""


@dataclass
class _Writer:
    """Writes one function, line by line. If a term needs statements, they are written before the line that uses it."""

    printer: _Printer
    names: dict[c.Name, str]
    rows: dict[c.Name, RowAddress] = field(default_factory=dict)
    taken: set[str] = field(default_factory=set)
    lines: list[str] = field(default_factory=list)
    exits: list[str] = field(default_factory=list)

    def fresh_name(self, name_hint: str) -> str:
        """A new identifier. It ends with an underscore, so it cannot be a name of C or of model.h."""
        base = c.identifier(name_hint)
        base = base if base[:1].isalpha() else f"x{base}"
        name, count = f"{base}_", 1
        while name in self.taken:
            count += 1
            name = f"{base}_{count}_"
        self.taken.add(name)
        return name

    def declare(self, name: c.Name) -> str:
        self.names[name] = self.fresh_name(name.name_hint)
        return self.names[name]

    def signature(self, function: c.Function) -> str:
        """The signature of the function. It declares the parameters."""
        return f"static inline {function.type} {function.name}({', '.join(map(self.parameter, function.parameters))})"

    def parameter(self, name: c.Name) -> str:
        if name.type == c.OUTPUT:
            self.rows[name] = self.fresh_name(name.name_hint), "0"
            return f"{c.OUTPUT}{self.rows[name][0]}, unsigned {self.fresh_name('zero')} UNUSED"
        if name.type != c.ROW:
            return f"{name.type}{'' if name.type.endswith('*') else ' '}{self.names.get(name) or self.declare(name)}"
        words, start = self.rows[name] = self.fresh_name(name.name_hint), self.fresh_name(f"{name.name_hint} at")
        return f"{c.ROW}{words}, unsigned {start}"

    def capture_lines(self, write: Callable[[], object]) -> list[str]:
        """The lines that `write` produces. They are returned instead of added to the function."""
        outside, self.lines = self.lines, []
        write()
        inner, self.lines = self.lines, outside
        return inner

    def write_block(self, head: str, lines: Sequence[str]) -> None:
        self.lines += [f"{head} {{".lstrip(), *_indent(lines), "}"]

    # --- statements

    def write_body(self, body: c.Body) -> None:
        for statement in body:
            self.write_statement(statement)

    def write_statement(self, statement: c.Statement) -> None:
        match statement:
            case c.Let(name, value) if c.is_row(value):
                base, at = self.row_address(value)
                if not at.isdigit():
                    offset = self.fresh_name(f"{name.name_hint} at")
                    self.lines.append(f"const unsigned {offset} = {at};")
                    at = offset
                self.rows[name] = (base, at)
            case c.Let(name, value):
                text = self.term_text(value)
                self.lines.append(f"const {name.type} {self.declare(name)} = {text};")
            case c.Declare(name, start, 0):
                text = self.term_text(start)
                self.lines.append(f"{name.type} {self.declare(name)} = {text};")
            case c.Declare(name, start, width):
                source = None if start == c.ZERO else self.argument_text(start)
                row = self.fresh_name(name.name_hint)
                self.rows[name] = (row, "0")
                self.lines.append(f"uint64_t {row}[{(width + 63) // 64}] = {{0}};")
                if source is not None:
                    self.lines.append(f"copy_row({row}, 0, {source}, {width});")
            case c.StateCopy(name, start):
                state = self.fresh_name(name.name_hint)
                if c.type_of(start) in (c.STATE, c.IMAGE):
                    self.lines.append(f"State {state} = *{self.term_text(start)};")
                else:
                    source = self.argument_text(start)
                    self.lines += [f"State {state};", f"copy_row({state}.w, 0, {source}, 64 * STATE_WORDS);"]
                self.names[name] = f"(&{state})"
            case c.Assign(name, value):
                self.lines.append(f"{self.names[name]} = {self.term_text(value)};")
            case c.Put():
                self.write_put(statement)
            case c.CallStatement(call):
                self.lines.append(f"{self.term_text(call)};")
            case c.IfStatement():
                self.write_if(statement)
            case c.Loop(name, source, body):
                self.write_loop(name, source, lambda: self.write_body(body))
            case c.Attempt(body):
                self.write_attempt(body)
            case c.Leave():
                self.lines.append(f"goto {self.exits[-1]};" if self.exits else "return;")
            case c.Return(value):
                self.lines.append(f"return {self.term_text(value)};")
            case _:
                assert_never(statement)

    def write_put(self, put: c.Put) -> None:
        at = self.term_text(put.at)
        value = self.argument_text(put.value)
        if put.width == 0:
            return
        if not c.is_row(put.to):
            variable = self.term_text(put.to)
            if put.blank:
                self.lines.append(f"{variable} |= (uint64_t){value} << {at};")
            else:
                self.lines.append(f"store(&{variable}, {at}, {put.width}, {value});")
            return
        base, start = self.row_address(put.to)
        at = _add_offsets(start, at)
        if c.is_row(put.value):
            self.lines.append(f"copy_row({base}, {at}, {value}, {put.width});")
        elif put.word is not None:
            self.lines.append(f"store_in_word(&{base}[{put.word}], {at}, {put.width}, {value});")
        elif put.width == 1 and put.value == c.TRUE:
            self.lines.append(f"put_bit({base}, {at});")
        else:
            self.lines.append(f"store({base}, {at}, {put.width}, {value});")

    def write_if(self, when: c.IfStatement) -> None:
        condition = self.term_text(when.condition)
        then = self.capture_lines(lambda: self.write_body(when.then))
        otherwise = self.capture_lines(lambda: self.write_body(when.otherwise))
        if (
            len(then) == 1
            and not otherwise
            and isinstance(when.then[-1], c.Leave | c.Return | c.CallStatement | c.Assign)
        ):
            self.lines.append(f"if ({condition}) {then[0]}")
            return
        self.write_block(f"if ({condition})", then)
        if otherwise:
            self.write_block("else", otherwise)

    def write_loop(self, name: c.Name, source: c.Source, write: Callable[[], None]) -> None:
        """A loop whose body is written by `write`."""
        match source:
            case c.Range(start, end):
                first, last = self.term_text(start), self.term_text(end)
                index = self.declare(name)
                head = f"for ({name.type} {index} = {first}; {index} < {last}; {index}++)"
            case c.Members(of, width) if c.is_row(of):
                row = self.argument_text(of)
                head = f"FOR_EACH_BIT_IN_ROW({self.declare(name)}, {row}, {width})"
            case c.Members(of):
                mask = self.term_text(of)
                head = f"FOR_EACH_BIT({self.declare(name)}, {mask})"
        self.write_block(head, self.capture_lines(write))

    def write_attempt(self, body: c.Body) -> None:
        label = self.fresh_name("next")
        self.exits.append(label)
        lines = self.capture_lines(lambda: self.write_body(body))
        self.exits.pop()
        lines.append(f"{label}:;")
        if self.lines:
            self.write_block("", lines)
        else:
            self.lines = lines

    # --- terms

    def term_text(self, term: c.Term) -> str:
        """A C expression for a word. The lines that it needs are written first."""
        match term:
            case c.Name():
                return self.names[term]
            case c.Operation():
                return self.operation(term)
            case c.Constant():
                return _constant(term.value, term.type)
            case c.Bound(bound):
                return str(self.printer.bound(bound))
            case c.Bits(of, at, width) if c.is_row(of):
                base, start = self.row_address(of)
                return _load(base, _add_offsets(start, self.term_text(at)), width)
            case c.Bits(of, at, width):
                (word,) = _cast_operands(c.WORD, [of], [self.term_text(of)])
                return _bits(word, self.term_text(at), width)
            case c.Select():
                return self.select(term)
            case c.Exists(name, source, condition, every=every):
                return self.exists(name, source, condition, every)
            case c.Filter(name, source, condition):
                mask = self.fresh_name("mask")
                self.lines.append(f"uint64_t {mask} = 0;")
                self.write_loop(
                    name,
                    source,
                    lambda: self.write_if_true(condition, [f"{mask} |= UINT64_C(1) << {self.names[name]};"]),
                )
                return mask
            case c.Block(body, value):
                self.write_body(body)
                return self.term_text(value)
            case c.CachedValue(_, value):
                return self.term_text(value)
            case c.Table() | c.Part():
                raise AssertionError("a row is not a word")
            case _:
                assert_never(term)

    def operation(self, operation: c.Operation) -> str:
        operator, operands = operation.operator, operation.operands
        if _is_call(operator):
            return f"{operator}({', '.join(map(self.argument_text, operands))})"
        texts = [self.term_text(each) for each in operands]
        match operator, texts:
            case "<<", [left, right]:
                return f"((uint64_t){left} << {right})"
            case _, [_, _] if operator in c.COMPARISONS:
                left, right = (
                    _cast_operands(c.SIGNED, operands, texts) if c.SIGNED in map(c.type_of, operands) else texts
                )
                return f"({left} {operator} {right})"
            case _, [_, _]:
                left, right = _cast_operands(c.type_of(operation), operands, texts)
                return f"({left} & ~{right})" if operator == "&~" else f"({left} {operator} {right})"
            case "!", [only]:
                return f"!{only}"
            case _, [only]:
                return f"({operator}){only}"
            case _:
                raise AssertionError(operator)

    def argument_text(self, term: c.Term) -> str:
        """A term as an argument of a function. A row needs two arguments."""
        return (
            ", ".join(self.row_address(term)) if c.is_row(term) and c.type_of(term) != c.STATE else self.term_text(term)
        )

    def row_address(self, term: c.Term) -> RowAddress:
        """The array that contains a row, and the position of its first bit."""
        match term:
            case c.Name() if term in self.rows:
                return self.rows[term]
            case c.Name():
                return f"{self.names[term]}->w", "0"
            case c.Table():
                return self.printer.table(term), "0"
            case c.Part(of, at):
                base, start = self.row_address(of)
                return base, _add_offsets(start, self.term_text(at))
            case c.Operation("row", (word,)):
                return f"(const uint64_t[]){{{self.term_text(word)}}}", "0"
            case c.Block(body, value):
                self.write_body(body)
                return self.row_address(value)
            case c.CachedValue(_, value):
                return self.row_address(value)
            case _:
                raise AssertionError("a word is not a row")

    def select(self, select: c.Select) -> str:
        condition, type_ = self.term_text(select.condition), c.type_of(select)
        (then, yes), (otherwise, no) = self.capture_term(select.then), self.capture_term(select.otherwise)
        is_and = type_ == c.BOOL and select.otherwise == c.FALSE
        is_or = type_ == c.BOOL and select.then == c.TRUE
        if type_ != c.BOOL:
            yes, no = _cast_operands(type_, [select.then, select.otherwise], [yes, no])
        if not then and not otherwise:
            return f"({condition} {f'&& {yes}' if is_and else f'|| {no}' if is_or else f'? {yes} : {no}'})"
        result = self.fresh_name("test" if type_ == c.BOOL else "choice")
        if is_and or is_or:
            self.lines.append(f"bool {result} = {condition};")
            lines, text = (then, yes) if is_and else (otherwise, no)
            self.write_block(f"if ({'' if is_and else '!'}{result})", [*lines, f"{result} = {text};"])
        else:
            self.lines.append(f"{type_} {result};")
            self.write_block(f"if ({condition})", [*then, f"{result} = {yes};"])
            self.write_block("else", [*otherwise, f"{result} = {no};"])
        return result

    def capture_term(self, term: c.Term) -> tuple[list[str], str]:
        """The lines that a term needs, without writing them, and its text."""
        texts: list[str] = []
        lines = self.capture_lines(lambda: texts.append(self.term_text(term)))
        return lines, texts[0]

    def exists(self, name: c.Name, source: c.Source, condition: c.Term, every: bool) -> str:
        found, done = self.fresh_name("found"), self.fresh_name("done")
        self.lines.append(f"bool {found} = false;")
        settle = [f"{found} = true;"] if every else [f"{found} = true;", f"goto {done};"]
        self.write_loop(name, source, lambda: self.write_if_true(condition, settle))
        if not every:
            self.lines.append(f"{done}:;")
        return found

    def write_if_true(self, condition: c.Term, then: Sequence[str]) -> None:
        """Write lines that run if a condition holds. They can be inside its loops and run several times."""
        match condition:
            case c.Block(body, value):
                self.write_body(body)
                self.write_if_true(value, then)
            case c.Select(test, inner, c.Constant(0)):
                self.write_block(
                    f"if ({self.term_text(test)})", self.capture_lines(lambda: self.write_if_true(inner, then))
                )
            case c.Exists(name, source, inner):
                self.write_loop(name, source, lambda: self.write_if_true(inner, then))
            case _:
                self.write_block(f"if ({self.term_text(condition)})", then)


def _bits(word: str, shift: str, width: int) -> str:
    """Bits of a word."""
    return f"({word if shift == '0' else f'{word} >> {shift}'} & {_constant((1 << width) - 1, c.WORD)})"


def _load(base: str, at: str, width: int) -> str:
    """Bits of an array. Most are in a known word, and the compiler would take long to inline thousands of calls."""
    if at.isdigit() and 0 < width <= 64 - int(at) % 64:
        word, shift = divmod(int(at), 64)
        return ("(bool)" if width == 1 else "") + _bits(f"{base}[{word}]", str(shift), width)
    return f"has_bit({base}, {at})" if width == 1 else f"load({base}, {at}, {width})"


def _add_offsets(left: str, right: str) -> str:
    """The sum of two offsets."""
    if left.isdigit() and right.isdigit():
        return str(int(left) + int(right))
    return right if left == "0" else left if right == "0" else f"({left} + {right})"
