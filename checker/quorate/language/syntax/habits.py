"""Habits from Python, TLA+, Quint and other languages, each with the form that it has here.

The tables are used only for text that has an error, so a spec can still declare any of these words.
"""

import re
from collections.abc import Iterable
from dataclasses import replace

from quorate.source import Diagnostic, Span, replacing
from quorate.support.frozen import frozen

_LONGEST_CONTEXT = 200  # characters


@frozen
class Habit:
    """A regular expression for text within a line, and the `forms` that can replace it, which can use its groups.

    The text before it must end with a match of `before`. Without `advice`, the hint is to write the first form. A
    `safe` form is a pure respelling. One whose meaning depends on precedence or on the text around it is not safe.
    """

    pattern: str
    advice: str = ""
    forms: tuple[str, ...] = ()
    safe: bool = False
    before: str = ""

    def match_at(self, start: Span) -> re.Match[str] | None:
        """The match that begins where the span begins."""
        line, column = start.source.line(start.line), start.column - 1
        found = re.compile(self.pattern).match(line, column)
        context = line[max(0, column - _LONGEST_CONTEXT) : column]
        return found if found and re.search(f"(?:{self.before})$", context) else None

    def add_advice(self, diagnostic: Diagnostic, start: Span, found: re.Match[str]) -> Diagnostic:
        """The diagnostic with the hint and the fixes for a match."""
        span = Span(start.source, start.line, start.column, start.line, found.end() + 1)
        forms = [found.expand(form) for form in self.forms]
        fixes = tuple(fix for form in forms for fix in replacing(span, form, safe=self.safe))
        return replace(diagnostic, hint=found.expand(self.advice) or f"write `{forms[0]}`", fixes=fixes)


def add_habit_advice(diagnostic: Diagnostic, habits: Iterable[Habit], *starts: Span) -> Diagnostic:
    """The diagnostic with the advice for the first habit that begins at one of these places, or else unchanged."""
    for habit in habits:
        for start in starts:
            if found := habit.match_at(start):
                return habit.add_advice(diagnostic, start, found)
    return diagnostic


def _safe_respelling(pattern: str, form: str, advice: str = "", before: str = "") -> Habit:
    return Habit(pattern, advice, (form,), True, before)


_FIRST, _LAST = r"^\s*", r"(?=\s*(?:#|$))"
_ALONE = r"(?![\w.\[])"  # the end of a word that is not used as a variable
_BULLET = r"(?:^|[=:(/\\\u2227\u2228])\s*"
_OPERAND = r"(?:\w(?<!\band)(?<!\bor)(?<!\bassuming)|[)\]}])\s*"
_EXCEPT = "assign the part: `m[k] := value` or `r.field := value`; in a formula, write `updated(m, k, value)`"
_CHOICE = "write an action for each alternative, or `pick first in Bool` and then `if first` and `else`"
_ALL = "write each part on a line of its own: a statement such as `require …` in a step, a formula in a property"
_RECORD = "declare `record Name(field: Type)`, and write `Name(field: value)`"
_STATE = "declare variables with `state`, and fields of a role with `durable` or `volatile`"
SLEEP = "in a process, write `wait`, which lets other steps happen for any time"
SPAWN = (
    "declare `process name(t in Thread)` in a role: one thread for each `t` then starts whenever its `require` allows"
)
_PRIME = "assign with `:=`, whose value later statements see; a `step` property reads the old state with `old(x)`"
_TUPLE = "write a sequence as `[a, b]`; for a tuple, declare a `record`"
_COMMENT = "comments begin with `#`"

_SAME_SYMBOLS = {
    "&&": "and", "||": "or", "∈": "in", "∉": "not in", "\u222a": "union", "∩": "intersect", "⊆": "subset",
    "∀": "forall", "∃": "exists", "≤": "<=", "≥": ">=", "≠": "!=", "⇒": "=>", "→": "->", "⇔": "<=>", "\u00d7": "*",
    "\u2212": "-", "=<": "<=", "<<>>": "[]", "\\in": "in", "\\notin": "not in",
    "\\A": "forall", "\\E": "exists", "\\cup": "union", "\\union": "union", "\\cap": "intersect",
    "\\intersect": "intersect", "\\subseteq": "subset", "\\o": "+", "\\leq": "<=", "\\geq": ">=",
}  # fmt: skip
_SIMILAR_SYMBOLS = {
    "/\\": "and", "\u2227": "and", "\\land": "and", "\\/": "or", "\u2228": "or", "\\lor": "or",  # also bullets
    "~": "not", "¬": "not", "\\lnot": "not", "\\div": "/", "===": "==", "!==": "!=",  # they can bind differently
    "<>": "!=", "/=": "!=",  # they have a second meaning
}  # fmt: skip
EQUIVALENTS = _SAME_SYMBOLS | _SIMILAR_SYMBOLS
"""The symbols that have another spelling here."""

SYMBOLS = (
    Habit(r"/\\|\u2227|\\land\b", f"there are no bulleted lists; {_ALL}", before=_BULLET),
    Habit(
        r"\\/|\u2228|\\lor\b", f"there are no bulleted lists: write `(a) or (b)`; in a step, {_CHOICE}", before=_BULLET
    ),
    Habit("~>", forms=("leads to",)),
    Habit(r"\[\]<>", forms=("always eventually",)),
    Habit(r"<>\s*\[\]", forms=("eventually always",), before=rf"{_FIRST}|:\s*"),
    Habit("<>", forms=("eventually",), before=rf"{_FIRST}|[:>]\s*"),
    Habit("/=", "to divide, write `x := x / …`; to compare, write `!=`", ("!=",), before=rf"{_FIRST}[\w.\[\]]+\s*"),
    *(
        Habit(re.escape(symbol) + r"\b" * symbol[-1].isalpha(), forms=(own,), safe=symbol in _SAME_SYMBOLS)
        for symbol, own in EQUIVALENTS.items()
    ),
    Habit("[!@]", _EXCEPT, before=r"\bEXCEPT\b.*"),
    Habit("!", forms=("not",)),
    Habit("&", "write `and`, or `intersect` for sets", ("and", "intersect")),
    Habit(r"' *:?=(?![=>])", _PRIME, (" :=",), before=rf"{_FIRST}[\w.\[\]]+"),
    Habit("'", _PRIME, before=r"[\w)\]]"),
    Habit('"""', _COMMENT),
    Habit("[\"']", "declare an `enum`, and use its values"),
    _safe_respelling(f";{_LAST}", "", "delete it: a statement ends with its line"),
    Habit(";", "write each statement on a line of its own"),
    Habit("//", f"{_COMMENT}; to divide, write `/`", ("#", "/")),  # even a line that it begins can continue a division
    _safe_respelling(r"\\\*|/\*(?=(?:(?!\*/).)*\*/\s*$)", "#", _COMMENT),
    Habit(r"/\*", f"{_COMMENT}, and end with their line"),
    Habit(rf"\\(?![A-Za-z]|{_LAST})", forms=("minus",), before=_OPERAND),
    Habit(r"\\", "write `minus` for the difference of sets; to continue a line, end it with an operator"),
    Habit(r"\^", "powers are not supported"),
    Habit("[@$]", "names consist of letters, digits and `_`"),
)
"""At a symbol that the language does not have."""

LINES = (
    Habit(r"(?:import|include)\b|from [\w.]+ import\b", "to build on another spec, write `spec Name extends base`"),
    Habit(r"(?:use|INSTANCE)\b", "to use another spec under a name, write `component name of file`"),
    Habit(r"extends\b", "write it after the name of the spec: `spec Name extends base`"),
    Habit(r"EXTENDS\b", "numbers, sets and sequences are built in; for another spec, write `spec Name extends base`"),
    Habit(r"(?:module|-+ *MODULE)\b", "start the file with `spec` and a name"),
    Habit(r"\(\*", f"{_COMMENT}, and end with their line"),
    Habit(
        rf"(?:while|for){_ALONE}", "a loop is a statement of a `process`; in a formula, use `forall`, `sum` or `fold`"
    ),
    Habit(
        rf"(?:match|switch){_ALONE}", "test the case of a value with `if x is name`, and read its fields with `x.field`"
    ),
    Habit(r"return +[^\s#]", "the value of a `define` is its expression; `return` is a statement of a `procedure`"),
    Habit(r"assert +[^\s#]", "use `invariant` for a condition on all states, `require` for the guard of a step"),
    Habit(rf"(?i:var|variables?){_ALONE}", _STATE),
    Habit(
        r"(?i:init)\b",
        "write the initial value in the declaration, `state x: T = value`, or a formula after `initially`",
    ),
    Habit(r"process\b", "move the process into a `role`, whose nodes each run it"),
    Habit(r"(?:struct|class)\b", "declare a record: `record Vote(ballot: Ballot, value: Value)`"),
    Habit(r"property\b", "declare properties with `invariant`, `step`, `reachable` or `liveness`"),
    Habit(r"(?i:theorem)\b", "declare what is to be proved as an `invariant` or a `lemma`"),
    Habit(r"temporal\b", "declare what eventually happens with `liveness`, and what every step does with `step`"),
    Habit(r"eventually\b", "declare a property `liveness Name`, with this line indented below it"),
    Habit(r"always\b", "declare what is always true as an `invariant`"),
    Habit(r"fairness\b", "write `fair` as the first line of a step, or declare `fair step_name`"),
)
"""At the start of any line."""

DECLARATIONS = (
    _safe_respelling(r"(?:pure +)?(?:def|val|function)(?= +\w+ *(?:\([^()]*\))? *(?::[^=#]+)?=(?!=))", "define"),
    Habit(
        r"(?:pure +)?(?:def|function)\b",
        "write `define f(x in T) = …` for a value, `procedure p(x in T)` for statements",
    ),
    _safe_respelling(r"(?:const|CONSTANT)(?= +\w+ *:[^=#]*(?:#|$))", "constant"),
    Habit(r"(?:const|CONSTANTS?)\b", "write `constant N: Int`, `sort Node` for a set of names, or `define N = 3`"),
    Habit(r"Next *==", "there is no `Next`: declare each step as an `action`, and any of them can happen"),
    Habit(
        r"(?!Init\b|init\b)(\w+) *(?:\([^()]*\) *)?==?(?![=>])",
        r"write `define \1 = …` for a value, or declare an `action` or `invariant`",
    ),
)
"""At the start of a declaration or of a member of a role."""

STATEMENTS = (
    Habit(rf"(?:\w+\.)?[Ss]leep\(.*\){_LAST}|yield{_LAST}", SLEEP, ("wait",)),
    Habit(r"(?:\w+\.)?(?:create_task|ensure_future|gather|spawn|fork)\(", SPAWN),
    _safe_respelling(rf"pass{_LAST}", "skip"),
    _safe_respelling(r"(?:await|when)(?= +[\w(])", "require"),
    _safe_respelling(r"(?:val|const)(?= +\w+ *=)", "let"),
    Habit(
        r"var(?= +\w+ *=)", "write `let` for a value that does not change; declare a variable with `state`", ("let",)
    ),
    _safe_respelling(rf"nondet +(\w+) *= *([\w.\[\]]+)\.oneOf\(\){_LAST}", r"pick \1 in \2"),
    _safe_respelling(rf"nondet +(\w+) *= *oneOf\(([\w.\[\]]+)\){_LAST}", r"pick \1 in \2"),
    Habit(r"(?:nondet|with) +\(?(\w+)", r"write `pick \1 in …`, and the statements that use it below, without a block"),
    Habit(rf"either{_ALONE}|any *\{{", _CHOICE),
    Habit(r"all *\{", _ALL),
    Habit(
        rf"(?i:unchanged){_ALONE}", "a variable that is not assigned keeps its value: leave this out, or write `skip`"
    ),
    Habit(
        r"broadcast[ (]",
        "write `send M(…) to each n in Role`, with the role of the receivers; `where n != self` leaves out the sender",
    ),
    Habit(rf"goto{_ALONE}", "there is no `goto`: in a process, use `while`, `continue`, `break` and `return`"),
    Habit(
        rf"(?:raise|throw|try){_ALONE}",
        "there are no exceptions: `assert` reports an error, `require` disables the step, `return` ends a thread",
    ),
    Habit(r"print\(", "a step prints nothing: a run shows each change, and `--watch` shows any expression"),
)
"""At the start of a statement."""

_CONDITIONAL = "write `if c then a else b`"
PHRASES = (
    Habit(r"implies\b", forms=("=>",), before=_OPERAND),
    Habit(r"iff\b", forms=("<=>",), before=_OPERAND),
    _safe_respelling(r"if\b(?![^#]*\belse\b)", "where", before=r"\bfor \w+ in .*[\w)\]}]\s*"),
    Habit(r"if\b(?=[^#]*\belse\b)(?![^#]*\bthen\b)|IF\b", _CONDITIONAL),
    Habit(r"\w|\(", _CONDITIONAL, before=r"\S\s*\bif \([^()]*\) *"),
    _safe_respelling(r"\|->", "->", before=r"\[\w+ in [^\[\]]*"),
    Habit(r"\|->", _RECORD),
    Habit(r"with +(\w+) *=", r"assign the field, as in `r.\1 := …`, or build a new record", before=_OPERAND),
    Habit(r"EXCEPT\b|\.\.\.\w", _EXCEPT),
    Habit(r":(?=[^#]*\bfor\b)", "write a map as `[k in K -> value]`", before=r"\{ *\w+ *"),
    Habit(r":|\{(?= *\w+ *:)", _RECORD, before=r"\{ *\w+ *|^type \w+ *= *"),
    Habit("<<", _TUPLE),
    Habit(r"\*\*", "powers are not supported"),
    Habit(
        r"lambda\b|LAMBDA\b", "functions are not values: name one with `define`, or write a map, `[k in K -> value]`"
    ),
    Habit(r"LET\b", "write a statement `let x = …` in a step, and use a `define` in a formula"),
    Habit(r"CASE\b", "write `if c then a else if d then b else e`"),
    Habit(r"CHOOSE\b", "write `choose x in S where …` for a fixed element, or the statement `pick x in S` for any"),
    _safe_respelling(r"SUBSET +(\w+)(?![\w.\[(])", r"subsets(\1)"),
    Habit(r"DOMAIN\b", "write `keys(m)` for a map to options, and `1..length(s)` for a sequence"),
    Habit(r"(?:all|and) *\{", "join the formulas with `and`"),
    Habit(r"(?:any|or) *\{", f"join formulas with `or`; for statements, {_CHOICE}", before=r"(?<!= )"),
    Habit(
        r"= *(?:all|any)? *\{", "write the statements on indented lines below, without `=`", before=r"^\s*action [^=]*"
    ),
    Habit(rf"\{{{_LAST}", "a block has no braces: indent its lines", before=r"^\s*(?:if|elif|else|action|role)\b.*"),
    _safe_respelling(r"(state|var) +(?=\w+ *:)", "", r"delete `\1`", before=r"^\s*(?:durable|volatile|shared|ghost) +"),
    Habit(r"is +\d", "write `==`: `is` tests the case of an enum"),
    Habit(r"->", "write the type of a map as `Map[K, V]`", before=r"^\s*(?:state|durable|volatile) \w+ *:[^=]*"),
)
"""Where the parser stopped, or at the word or symbol before."""

VALUES = (
    _safe_respelling(r"(?:None|NONE|null|NULL|Null|nil|Nil|NIL)\b", "none"),
    _safe_respelling(r"(?:True|TRUE)\b", "true"),
    _safe_respelling(r"(?:False|FALSE)\b", "false"),
    Habit(r"(?:all|everyone)\b", "write `to each n in Role`, with the role of the receivers", before=r"\bto +"),
    Habit(r"(?:Set|set)\(", "write a set as `{}` or `{a, b}`"),
    Habit(r"(?:List|list|tuple)\(", _TUPLE),
    Habit(r"(?:Map|dict)\(", "write a map as `[k in K -> value]`, or `[]` if each value is the default"),
    Habit(r"Some\(", "write the value alone: a `T` fits where a `T?` is expected"),
    Habit(r"range\(", "write `low..high`, which includes both ends: `range(n)` is `0..n - 1`"),
    Habit(r"abs\(", "write `max(x, -x)`"),
)
"""At an unknown name in an expression."""

IS_NONE = (
    _safe_respelling(r"is +not +(?:None|none)\b", "!= none"),
    _safe_respelling(r"is +(?:None|none)\b", "== none"),
)
IDENTITY = (_safe_respelling(r"is +not\b", "!="), _safe_respelling(r"is\b", "=="))
"""At an `is` that tests no case of an enum."""

TYPES = (
    _safe_respelling(r"(?:bool|boolean|Boolean|BOOLEAN)\b", "Bool"),
    _safe_respelling(r"(?:int|integer|Integer)\b", "Int"),
    _safe_respelling(r"set(?=\[)", "Set"),
    _safe_respelling(r"(?:dict|Dict|map)(?=\[)", "Map"),
    _safe_respelling(r"(?:Optional|Option)\[(\w+)\]", r"\1?"),
    Habit(r"(?:list|List)\b", "write `Seq[0..3, T]`, with the range of its lengths"),
    Habit(r"(?:str|string|String|STRING)\b", "there are no strings: declare an `enum`, or a `sort` for names"),
)
"""At an unknown name of a type."""
