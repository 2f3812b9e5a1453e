"""Random algorithms, each in both syntaxes. Names repeat between scopes, and some algorithms break a rule on labels."""

from random import Random
from typing import NamedTuple


class Both(NamedTuple):
    p: str
    c: str


def module(algorithm: str, name: str = "M", rest: str = "") -> str:
    return f"---- MODULE {name} ----\nEXTENDS Integers, Sequences, TLC\n(*\n{algorithm}\n*)\n{rest}\n====\n"


def _same(text: str) -> Both:
    return Both(text, text)


def _lines(parts: list[Both]) -> Both:
    return Both("\n".join(part.p for part in parts), "\n".join(part.c for part in parts))


def _block(keyword: str, head: Both, opening: str, body: Both) -> Both:
    return Both(f"{head.p} {opening}\n{body.p}\nend {keyword}", f"{head.c} {{\n{body.c}\n}}")


class RandomAlgorithm:
    def __init__(self, random: Random) -> None:
        self.random = random
        self.label_rate = random.choice([0, 0.2, 0.5, 0.9])
        self.procedures = {name: random.sample("uvi", random.randint(0, 2)) for name in "FG"[: random.randint(0, 2)]}
        self.macros = list[str]()
        self.variables, self.labels, self.may_return = ["x", "y"], list[str](), False

    def text(self) -> Both:
        random = self.random
        fairness = random.choice(["", "", "", "wf", "sf", "wfNext", "nof"])
        options = [fairness, *(o for o, p in [("label", 0.8), ("termination", 0.15)] if random.random() < p)]
        head = f"PlusCal options ({' '.join(options)})\n--{random.choice(['', '', 'fair '])}algorithm A"
        parts = [_same("variables x = 0, y \\in {0, 1}, f = <<0, 0>>;")]
        if random.random() < 0.3:
            parts.append(_block("define", _same("define"), "", _same("D == /\\ x = 0\n     /\\ y = 0")))
        for name in "MN"[: random.randint(0, 2)]:
            self.variables = ["x", "y", "target"]
            body = self.body(1, is_plain=True)
            parts.append(_block("macro", _same(f"macro {name}(target, amount)"), "begin", body))
            self.macros.append(name)
        parts += (self.procedure(name, parameters) for name, parameters in self.procedures.items())
        self.may_return = False
        if processes := "PQa"[: random.randint(0, 3)]:
            parts += (self.process(name, number) for number, name in enumerate(processes))
        else:
            body = self.routine([])
            parts.append(Both(f"begin\n{body.p}", f"{{\n{body.c}\n}}"))
        return _block("algorithm", _same(head), "", _lines(parts))

    def declarations(self, names: list[str], forms: list[str]) -> str:
        listed = ", ".join(name + self.random.choice(forms) for name in names)
        return f" variables {listed};" if names else ""

    def procedure(self, name: str, parameters: list[str]) -> Both:
        local = self.random.sample("jk", self.random.randint(0, 2))
        self.may_return = True
        head = f"procedure {name}({', '.join(each + self.random.choice(['', ' = 0']) for each in parameters)})"
        head += self.declarations(local, ["", " = x", *(f" = {each}" for each in parameters)])
        return _block("procedure", _same(head), "begin", self.routine(parameters + local))

    def process(self, name: str, number: int) -> Both:
        local = self.random.sample("ij", self.random.randint(0, 2))
        fair = self.random.choice(["", "fair ", "fair+ "])
        identity = self.random.choice([f"{name} = {10 * number}", f"{name} \\in {10 * number}..{10 * number + 1}"])
        variables = self.declarations(local, [" = 0", " \\in {x, 1}", ""])
        head = Both(f"{fair}process {identity}{variables}", f"{fair}process ({identity}){variables}")
        return _block("process", head, "begin", self.routine(local))

    def routine(self, local: list[str]) -> Both:
        self.variables, self.labels = ["x", "y", *local], []
        if self.random.random() < 0.25:
            label = self.label()
            loop = _block("while", Both(f"{label}while TRUE", f"{label}while (TRUE)"), "do", self.body(1))
            return Both(loop.p + ";", loop.c)
        return self.body(2)

    def label(self) -> str:
        unused = [name for name in ("a", "b", "c", "d", "e", "g", "h", "i", "a_", "P") if name not in self.labels]
        if not unused or self.random.random() >= self.label_rate:
            return ""
        self.labels.append(self.random.choice(unused))
        return f"{self.labels[-1]}:{self.random.choice(['', '', '', '', '+', '-'])} "

    def body(self, depth: int, *, is_plain: bool = False) -> Both:
        parts = []
        for _ in range(self.random.randint(1, 2 if is_plain else 3)):
            label = "" if is_plain else self.label()
            statement = self.statement(depth, is_plain=is_plain)
            parts.append(Both(f"{label}{statement.p};", f"{label}{statement.c};"))
        return _lines(parts)

    def number(self) -> str:
        name = self.random.choice(self.variables + ["amount"] * ("target" in self.variables))
        return self.random.choice([name, name, "1", f"1 - {name}", f"[x |-> {name}].x", f"IF {name} = 0 THEN 1 ELSE 0"])

    def condition(self) -> str:
        first, second, third = (f"{self.random.choice(self.variables)} = {self.random.randint(0, 1)}" for _ in "123")
        nested = f"\n  \\/ {first} /\\ (/\\ {second}\n{' ' * (10 + len(first))}/\\ TRUE)\n  \\/ {third}"
        return self.random.choice([first, f"{first} \\/ {second}", nested, f"\\E m, n \\in {{0}} : {first}"])

    def statement(self, depth: int, *, is_plain: bool) -> Both:
        random, variable = self.random, self.random.choice(self.variables)
        kinds = ["assign"] * 4 + ["parallel", "await", "assert", "print", "skip"] + ["macro"] * bool(self.macros)
        kinds += ["if", "else", "either", "with"] * (depth > 0) + ["while"] * (depth > 0 and not is_plain)
        if not is_plain or ("target" not in self.variables and random.random() < 0.3):
            kinds += ["goto"] + ["call"] * 2 * bool(self.procedures) + ["return"] * 2 * self.may_return
        match kind := random.choice(kinds):
            case "assign":
                return _same(f"{variable} := {self.number()}")
            case "parallel":
                return _same(f"f[1] := {self.number()} || {variable} := f[1] || f[2] := {self.number()}")
            case "await" | "assert" | "print":
                return _same(f"{kind} {self.condition()}")
            case "macro":
                return _same(f"{random.choice(self.macros)}({random.choice([variable, 'f[1]'])}, {self.number()})")
            case "goto":
                return _same(f"goto {random.choice([*self.labels, 'Done'])}")
            case "call":
                name = random.choice(list(self.procedures))
                after = random.choice(["", "", "; goto Done", *["; return"] * 2 * self.may_return])
                return _same(f"call {name}({', '.join(self.number() for _ in self.procedures[name])}){after}")
            case "skip" | "return":
                return _same(kind)
        return self.compound(kind, depth - 1, is_plain=is_plain)

    def compound(self, kind: str, depth: int, *, is_plain: bool) -> Both:
        test, first = self.condition(), self.body(depth, is_plain=is_plain or kind == "with")
        if kind == "with":
            bindings = f"w{depth} \\in {{{self.number()}}}, z{depth} = {self.number()}"
            return _block(kind, Both(f"with {bindings}", f"with ({bindings})"), "do", first)
        if kind in ("if", "while"):
            return _block(kind, Both(f"{kind} {test}", f"{kind} ({test})"), "then" if kind == "if" else "do", first)
        second = self.body(depth, is_plain=is_plain)
        if kind == "either":
            return Both(
                f"either\n{first.p}\nor\n{second.p}\nend either", f"either {{\n{first.c}\n}} or {{\n{second.c}\n}}"
            )
        p = f"if {test} then\n{first.p}\nelse\n{second.p}\nend if"
        return Both(p, f"if ({test}) {{\n{first.c}\n}} else {{\n{second.c}\n}}")
