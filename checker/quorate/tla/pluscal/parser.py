"""A recursive descent parser for the P-syntax (`begin … end`) and the C-syntax (braces)."""

from collections.abc import Callable, Iterable
from dataclasses import replace
from itertools import islice

from quorate.tla.errors import BadAlgorithm, TooLarge
from quorate.tla.pluscal import syntax as s
from quorate.tla.pluscal.cursor import PARALLEL, Cursor
from quorate.tla.pluscal.expressions import Expression
from quorate.tla.pluscal.tokens import Token

MAX_DEPTH = 100

_MEMBER = ("\\in", "∈")
_AFTER_NAME = ("{", ";", "variable", "variables", "define", "macro", "procedure", "fair", "process", "begin")
_LABEL_FAIRNESS = {"+": s.Fairness.STRONG, "-": s.Fairness.NONE}


def parse_algorithm(tokens: Iterable[Token]) -> s.Algorithm:
    """Parse the tokens that begin after the `--` of an algorithm. Raises a Refusal."""
    return _Parser(tokens).read_algorithm()


def is_start_of_algorithm(tokens: Iterable[Token]) -> bool:
    """Whether the tokens after a `--` are a header with a name, and then the first token of an algorithm."""
    cursor = Cursor(islice(tokens, 4))
    cursor.accept("fair")
    return bool(cursor.accept("algorithm")) and cursor.is_at_name and cursor.peek(1).text in _AFTER_NAME


class _Parser(Cursor):
    _has_braces = False
    _depth = 0

    def read_algorithm(self) -> s.Algorithm:
        is_fair = bool(self.accept("fair"))
        self.expect("algorithm")
        name = self.read_name("the name of the algorithm")
        self._has_braces = bool(self.accept("{"))
        self.accept(";")
        variables = self._read_variables()
        definitions = self._read_define_block()
        macros = list[s.Macro]()
        procedures = list[s.Procedure]()
        processes = list[s.Process]()
        while self.is_at("macro", "procedure"):
            if self.is_at("macro"):
                macros.append(self._read_macro())
            else:
                procedures.append(self._read_procedure())
        if self.is_at("fair") and self.peek(1).text in ("{", "begin"):
            is_fair = bool(self.take())
        while self.is_at("fair", "process"):
            processes.append(self._read_process())
        if self.is_at("variable", "variables", "define", "macro", "procedure"):
            hint = "the order is: variables, `define`, macros, procedures, and then the processes or the body"
            raise BadAlgorithm(f"`{self.peek().text}` comes too late", self.peek().span, hint)
        main = None if processes else s.Routine(name, (), self._read_routine_body())
        if main and self._has_braces:
            self.accept(";")
        self._read_end("algorithm", is_closed=False)
        parts = tuple(macros), tuple(procedures), tuple(processes)
        return s.Algorithm(name, is_fair, variables, definitions, *parts, main, self.peek(-1).span)

    def _read_end(self, keyword: str, *, is_closed: bool = True) -> None:
        """Read `end keyword`, or else a brace unless the construct `is_closed` by that of its body."""
        if self._has_braces:
            if not is_closed:
                self.expect("}")
            return
        for text in ("end", keyword):
            if not self.accept(text):
                raise self.unexpected_token_error(f"`end {keyword}`")

    # --- declarations -------------------------------------------------------------------------------

    def _read_variables(self, *, allows_choice: bool = True) -> tuple[s.Binding, ...]:
        bindings = list[s.Binding]()
        while self.accept("variable", "variables"):
            bindings.append(self._read_binding(allows_choice=allows_choice))
            while self.accept(",", ";") and self.is_at_name:
                bindings.append(self._read_binding(allows_choice=allows_choice))
        return tuple(bindings)

    def _read_binding(self, *, allows_choice: bool = True, needs_value: bool = False) -> s.Binding:
        name = self.read_name("a name")
        if self.is_at(":=") or (self.is_at(*_MEMBER) and not allows_choice):
            raise self.unexpected_token_error(
                "`=`", None if self.is_at(":=") else "choose the value in the body, with `with`"
            )
        sign = self.expect("=", *_MEMBER) if needs_value else self.accept("=", *_MEMBER)
        return s.Binding(name, self.read_expression(), sign.text in _MEMBER) if sign else s.Binding(name)

    def _read_define_block(self) -> Expression | None:
        if not self.accept("define"):
            return None
        if self._has_braces:
            self.expect("{")
        definitions = self.read_definitions()
        self.accept(";")
        self._read_end("define", is_closed=False)
        self.accept(";")
        return definitions

    def _read_macro(self) -> s.Macro:
        self.take()
        name = self.read_name("the name of the macro")
        parameters = self._read_list(lambda: self.read_name("a parameter"))
        return s.Macro(name, parameters, self._read_closed_body("macro"))

    def _read_procedure(self) -> s.Procedure:
        self.take()
        name = self.read_name("the name of the procedure")
        parameters = self._read_list(lambda: self._read_binding(allows_choice=False))
        self.accept(";")
        variables = self._read_variables(allows_choice=False)
        return s.Procedure(name, variables, self._read_closed_body("procedure"), parameters)

    def _read_process(self) -> s.Process:
        fairness = s.Fairness.NONE
        if self.accept("fair"):
            fairness = s.Fairness.STRONG if self.accept("+") else s.Fairness.WEAK
        self.expect("process")
        is_parenthesised = self.expect("(") if self._has_braces else self.accept("(")
        head = self._read_binding(needs_value=True)
        if is_parenthesised:
            self.expect(")")
        self.accept(";")
        assert head.value is not None
        return s.Process(
            head.name, self._read_variables(), self._read_closed_body("process"), head.value, head.is_choice, fairness
        )

    def _read_list[Item](self, read_item: Callable[[], Item]) -> tuple[Item, ...]:
        self.expect("(")
        items = [] if self.is_at(")") else [read_item()]
        while self.expect(",", ")").text == ",":
            items.append(read_item())
        return tuple(items)

    # --- bodies -------------------------------------------------------------------------------------

    def _read_closed_body(self, keyword: str) -> s.Body:
        self.accept(";")
        body = self._read_routine_body()
        self._read_end(keyword)
        self.accept(";")
        return body

    def _read_routine_body(self) -> s.Body:
        if not self.is_at(opening := "{" if self._has_braces else "begin"):
            raise self.unexpected_token_error(f"`{opening}`")
        return self._read_body("begin")

    def _read_body(self, keyword: str = "") -> s.Body:
        """Read the statements after a keyword, which only the P-syntax has."""
        if self._has_braces:
            return self._read_labelled()
        if keyword:
            self.expect(keyword)
        if self.peek(-1).text in ("then", "else") and self.is_at("end", "else", "elsif"):
            return (s.Skip(self.peek(-1).span),)
        return self._read_statements("end", "else", "elsif", "or")

    def _read_statements(self, *ends: str) -> s.Body:
        statements = list[s.Statement]()
        while True:
            statements += self._read_labelled()
            statements[-1] = self._join_jump(statements[-1])
            is_separated = self.accept(";") or (self._has_braces and self.peek(-1).text in ("}", ";"))
            if self.is_at(*ends):
                return tuple(statements)
            if not is_separated:
                raise self.unexpected_token_error("`;`", "put it after the statement before this")

    def _join_jump(self, statement: s.Statement) -> s.Statement:
        """Add a `return` or `goto` to the call directly before it. A brace or a macro between them prevents that."""
        is_call = isinstance(statement, s.Call) and self.peek(-1).text == ")"
        if not (is_call and self.is_at(";") and self.peek(1).text in ("return", "goto")):
            return statement
        self.take()
        jump = self._read_statement()
        assert isinstance(statement, s.Call) and isinstance(jump, s.Return | s.Goto)
        return replace(statement, then=jump)

    def _read_labelled(self) -> s.Body:
        """Read one statement, or those in a pair of braces."""
        label = None
        if self.is_at_name and self.peek(1).text == ":":
            name = self.take()
            self.take()
            sign = self.accept(*_LABEL_FAIRNESS)
            label = s.Label(name, _LABEL_FAIRNESS[sign.text] if sign else None)
        self._increase_depth()
        if self._has_braces and self.accept("{"):
            first, *rest = self._read_statements("}")
            self.take()
        else:
            first, rest = self._read_statement(), []
        self._depth -= 1
        if label and first.label:
            raise BadAlgorithm("this statement has two labels", first.label.name.span, "delete one of them")
        return replace(first, label=label or first.label), *rest

    def _increase_depth(self) -> None:
        self._depth += 1
        if self._depth > MAX_DEPTH:
            message = f"these statements are nested more than {MAX_DEPTH} levels deep"
            raise TooLarge(message, self.peek().span, "move a part of them to a procedure")

    # --- statements ---------------------------------------------------------------------------------

    def _read_statement(self) -> s.Statement:
        span = self.peek().span
        if self.is_at_name:
            if self.peek(1).text == "(":
                return s.MacroCall(span, self.take(), self._read_list(self.read_expression))
            assignments = [self._read_assignment()]
            while self.accept(*PARALLEL):
                assignments.append(self._read_assignment())
            return s.Assign(span, tuple(assignments))
        if self.accept("await", "when"):
            return s.Await(span, self.read_expression())
        if self.accept("assert"):
            return s.Assert(span, self.read_expression())
        if self.accept("print"):
            return s.Print(span, self.read_expression())
        if self.accept("skip"):
            return s.Skip(span)
        if self.accept("return"):
            return s.Return(span)
        if self.accept("goto"):
            return s.Goto(span, self._read_goto_target())
        if self.accept("call"):
            return s.Call(span, self.read_name("a procedure"), self._read_list(self.read_expression))
        read_compound = {
            "if": self._read_if,
            "while": self._read_while,
            "either": self._read_either,
            "with": self._read_with,
        }
        if (keyword := self.peek().text) not in read_compound:
            is_empty = keyword in ("}", "end", "else", "or")
            raise self.unexpected_token_error("a statement", "write `skip` to do nothing" if is_empty else None)
        statement = read_compound[keyword]()
        self._read_end(keyword)
        return statement

    def _read_goto_target(self) -> Token:
        token = self.peek()
        if len(token.text) > 2 and token.text.startswith('"'):
            return Token(self.take().text[1:-1], token.span)
        return self.read_name("a label")

    def _read_assignment(self) -> s.Assignment:
        variable = self.read_name("a variable")
        selectors = list[Expression]()
        while self.is_at(".", "["):
            selectors.append(self.read_selector())
        if not self.accept(":=", "≔"):
            raise self.unexpected_token_error("`:=`", "an assignment is `x := 1`, and a condition is `await x = 1`")
        return s.Assignment(variable, tuple(selectors), self.read_expression())

    def _read_condition(self) -> Expression:
        if not self._has_braces:
            return self.read_expression()
        self.expect("(")
        condition = self.read_expression()
        self.expect(")")
        return condition

    def _accept_branch(self, keyword: str) -> bool:
        if self.is_at(";") and self.peek(1).text == keyword:
            self.take()
        return bool(self.accept(keyword))

    def _read_if(self) -> s.If:
        span, condition = self.take().span, self._read_condition()
        then, otherwise = self._read_body("then"), s.Body()
        if self.is_at("elsif") and not self._has_braces:
            self._increase_depth()
            otherwise = (self._read_if(),)
            self._depth -= 1
        elif self._accept_branch("else"):
            otherwise = self._read_body()
        return s.If(span, (then, otherwise), condition)

    def _read_while(self) -> s.While:
        span, condition = self.take().span, self._read_condition()
        return s.While(span, (self._read_body("do"),), condition)

    def _read_either(self) -> s.Either:
        span, bodies = self.take().span, [self._read_body()]
        while self._accept_branch("or"):
            bodies.append(self._read_body())
        if len(bodies) == 1:
            raise self.unexpected_token_error("`or`", "`either` needs at least two branches")
        return s.Either(span, tuple(bodies))

    def _read_with(self) -> s.With:
        span = self.take().span
        is_parenthesised = self.expect("(") if self._has_braces else self.accept("(")
        bindings = [self._read_binding(needs_value=True)]
        while self.accept(",", ";") and self.is_at_name:
            bindings.append(self._read_binding(needs_value=True))
        if is_parenthesised:
            self.expect(")")
        return s.With(span, (self._read_body("do"),), tuple(bindings))
