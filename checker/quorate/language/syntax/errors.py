"""Messages for syntax errors.

A `ParseFailure` records where the parser stopped and which tokens it would have accepted. `explain_parse_failure`
recognises common mistakes. For all others it lists what was expected, and shows the syntax of the construct.
"""

import re
from collections.abc import Sequence
from itertools import pairwise

from quorate.language.syntax import habits
from quorate.language.syntax.concurrency_habits import diagnose_concurrency_habit
from quorate.language.syntax.failure import ParseFailure
from quorate.language.syntax.idioms import diagnose_idiom
from quorate.language.syntax.keywords import BINARY, PREFIX, word_set
from quorate.source import Diagnostic, did_you_mean, most_similar, replacing


def explain_parse_failure(failure: ParseFailure) -> Diagnostic:
    """The diagnostic for a failure: a known mistake if one matches, otherwise what was expected."""
    mistakes = (
        _diagnose_misplaced_fair,
        _diagnose_extend_role,
        _diagnose_block,
        _diagnose_wrong_equals_sign,
        _diagnose_else_or_then,
        _diagnose_temporal_operator,
        _diagnose_first_word,
        _diagnose_misplaced_formula,
        _diagnose_colon_before_block,
        _diagnose_foreign_symbol_use,
        _diagnose_reserved_word,
    )
    if found := diagnose_concurrency_habit(failure):
        return found
    if found := _diagnose_choose(failure) or _diagnose_nested_option(failure) or diagnose_idiom(failure):
        return found
    found = next(filter(None, (known(failure) for known in mistakes)), None) or _expected_tokens_error(failure)
    if failure.index <= 1 and found.code in ("Q0102", "Q0106", "Q0111"):
        table = {"statement": habits.STATEMENTS, "item": habits.DECLARATIONS, "member": habits.DECLARATIONS}
        return habits.add_habit_advice(found, (*table.get(failure.start, ()), *habits.LINES), failure.line[0].span)
    near = (lexeme.span for lexeme in failure.line[max(failure.index - 1, 0) : failure.index + 1])
    return habits.add_habit_advice(found, habits.PHRASES, *near) if found.code == "Q0101" else found


# --- known mistakes of layout and lines -------------------------------------------------------------

_KEYWORDS = {
    "item": word_set(
        """spec sort order quorum enum record message network constant assume state ghost role action timeout procedure
        define after fair strongly invariant lemma step reachable terminal liveness proof instance replace extend
        initially refinement explicit folded private single type deprecated shared component"""
    ),
    "member": word_set(
        "durable volatile ghost on action timeout procedure process define fault buffered send replace extend"
    ),
    "statement": word_set(
        "fair strongly require let pick send sync if elif else skip assert call wait while for return"
    ),
    "instance_line": word_set("check allow expect constraint view engine scenario"),
    "premise_line": word_set("from unfolding induction decreases while least by"),
}
_PLACES = {
    "item": "a declaration",
    "member": "a member of a role",
    "statement": "a statement",
    "instance_line": "a line of an instance",
    "premise_line": "a line of a proof",
}
_EXAMPLES = {
    "item": "declarations start with a keyword such as `state`, `message`, `role`, `action` or `invariant`",
    "member": "a role contains `durable` and `volatile` fields, `on`, `action`, `process`, `define` and `fault`",
    "statement": "statements are `x := …`, `require`, `let`, `pick`, `send`, `if`, `skip` and calls such as `reset()`",
    "instance_line": "an instance contains `Name = value`, `crashes <= 1`, `check`, `allow deadlock` and `expect`",
    "premise_line": "list the properties that the proof uses: `from LemmaA, LemmaB`, or write `decreases {x in S | …}`",
}
_ELSEWHERE = {
    "item": "`{}` starts a declaration: remove the indentation",
    "member": "move `{}` into a `role`",
    "statement": "`{}` starts a statement: indent it below an `action`, `on` or `procedure`",
    "instance_line": "move `{}` into an `instance`",
    "premise_line": "move `{}` into a `proof`",
}


def _diagnose_block(failure: ParseFailure) -> Diagnostic | None:
    """An unexpected or missing block."""
    head = failure.head
    if failure.found == "_INDENT":
        hint = "align it with the line above, or continue that line after an operator, a comma or an open bracket"
        return failure.diagnostic(f"unexpected indentation: `{head[0].text}` cannot have a block here", hint, "Q0102")
    if "_INDENT" in failure.expected and failure.found != "_NL":
        named = len(head) > 1 and head[0].text in _KEYWORDS["item"] | _KEYWORDS["member"]
        title = f"{head[0].text} {head[1].text}" if named else head[0].text
        hint = "indent the lines of its block by four spaces"
        return Diagnostic("Q0112", f"`{title}` has no block", head[0].span.to(head[-1].span), hint)
    return None


def _diagnose_else_or_then(failure: ParseFailure) -> Diagnostic | None:
    """`else` or `then` of a conditional expression used in an `if` statement, or the other way round."""
    if failure.start != "statement":
        return None
    if failure.index == 0 and failure.found in ("elif", "else"):
        return failure.diagnostic(f"`{failure.found}` without an `if` before it", "align it with its `if`")
    if failure.first_word == "else" and failure.found == "if":
        fixes = replacing(failure.line[0].span.to(failure.span), "elif", safe=True)
        return Diagnostic("Q0101", "`else if` is not a keyword", failure.span, "write `elif`", fixes=fixes)
    if failure.first_word in ("if", "elif") and failure.found == "then" and "_NL" in failure.expected:
        return failure.diagnostic(
            "an `if` statement has no `then`", "delete `then`; only the expression `if c then a else b` has one"
        )
    return None


def _diagnose_misplaced_fair(failure: ParseFailure) -> Diagnostic | None:
    """`fair` in the line that declares a step, or below a fault."""
    words_ = [lexeme.text for lexeme in failure.line[:3] if lexeme.text != "strongly"]
    if words_[:1] == ["fair"] and failure.start != "statement" and {*words_[1:2]} & {"action", "timeout", "on"}:
        hint = f"start the line with `{words_[1]}`, and write `fair` as the first line of its block"
        return Diagnostic("Q0423", "`fair` is a line of its own", failure.line[0].span, hint)
    below = failure.span.source.line(failure.span.line).split()
    if words_[:1] == ["fault"] and failure.found == "_INDENT" and below[0] in ("fair", "strongly"):
        hint = "delete this line: a fault may happen, but never has to; for the end of a partition, declare `fair heal`"
        return failure.diagnostic("a fault cannot be fair", hint, "Q0426")
    return None


def _diagnose_extend_role(failure: ParseFailure) -> Diagnostic | None:
    """`extend` before a role."""
    if failure.first_word == "extend" and failure.index == 1 and failure.found == "role":
        hint = "delete `extend`: the members below `role` are added to those of the base"
        return Diagnostic("Q0101", "a role is extended without `extend`", failure.line[0].span, hint)
    return None


def _diagnose_temporal_operator(failure: ParseFailure) -> Diagnostic | None:
    """A temporal operator outside of `liveness` or within a formula, or a line of `liveness` without one."""
    start, line, index = failure.start, failure.line, failure.index
    if start == "liveness_line" and failure.at_end and line[-1].text in ("always", "eventually"):
        hint = "write the formula on this line, or on the next one with more indentation"
        return Diagnostic("Q0113", f"`{line[-1].text}` needs a formula after it", line[-1].span, hint)
    if start == "liveness_line" and failure.at_end and "leads" in failure.expected:
        hint = "write `P leads to Q` or `eventually Q`; declare what is always true as an `invariant`"
        return Diagnostic("Q0113", "this line has no temporal operator", line[0].span.to(line[-1].span), hint)
    operators = [lexeme for lexeme in line[max(0, index - 2) : index] if lexeme.text in ("always", "eventually")]
    if [lexeme.text for lexeme in line[index : index + 2]] == ["leads", "to"]:
        operators = [line[index]]
    if not operators or not failure.found.isidentifier() or (start in _KEYWORDS and operators[0] is line[0]):
        return None
    last = operators[-1]
    shown = "leads to" if last.text == "leads" else last.text
    if start == "liveness_line":
        is_in_exists = line[0].text == "exists" and shown != "leads to"
        hint = _IN_EXISTS if is_in_exists else _NESTED[shown]
        return Diagnostic("Q0113", f"`{shown}` is not allowed here", last.span, hint)
    hint = "declare a property `liveness Name`, and move this line there"
    return Diagnostic("Q0113", f"`{shown}` is allowed only in `liveness` properties", last.span, hint)


_IN_EXISTS = (
    "begin with the temporal operator, as in `eventually always exists x in D: P`. That lets x change; "
    "to demand that each step keeps one, add `and old(P)`"
)
_NESTED = {
    "always": "write `always eventually Q`, `eventually always Q`, or an `invariant` for what is always true",
    "eventually": "write `P leads to Q`: whenever P is true, Q is true then or later",
    "leads to": "write one clause on each line: `P leads to Q`, and below it `Q leads to R`",
}


def _diagnose_first_word(failure: ParseFailure) -> Diagnostic | None:
    """A line whose first word is not allowed there."""
    start, first = failure.start, failure.line[0]
    if start not in _KEYWORDS or first.kind != "word" or failure.index > 1 or first.text in _KEYWORDS[start]:
        return None
    second_is_word = len(failure.line) > 1 and failure.line[1].kind == "word"
    if failure.index == 1 and not (second_is_word and failure.found == failure.line[1].text):
        return None
    if first.text in _EXPRESSION_WORDS or (failure.index == 1 and failure.line[1].text in _EXPRESSION_WORDS):
        return None
    places = [place for place, keywords in _KEYWORDS.items() if first.text in keywords]
    close = None
    if first.text == "state" and start == "member":
        hint = "declare fields of a role with `durable` or `volatile`"
    elif first.text in ("durable", "volatile") and start == "item":
        hint = f"move `{first.text}` into a `role`, or declare the variable with `state`"
    elif places:
        hint = _ELSEWHERE[places[0]].format(first.text)
    else:
        close = most_similar(first.text, _KEYWORDS[start])
        hint = did_you_mean(first.text, _KEYWORDS[start]) or _EXAMPLES[start]
    message = f"`{first.text}` does not start {_PLACES[start]}"
    return Diagnostic("Q0106", message, first.span, hint, fixes=replacing(first.span, close, safe=False))


_NO_STATEMENT = "a formula is not a statement"


def _diagnose_misplaced_formula(failure: ParseFailure) -> Diagnostic | None:
    """A formula in place of a statement or declaration."""
    start, line = failure.start, failure.line
    if start not in _KEYWORDS or line[0].text in _KEYWORDS[start]:
        return None
    whole, texts = line[0].span.to(line[-1].span), [lexeme.text for lexeme in line]
    if start == "item" and texts[0] == "forall" and "fair" not in texts:
        return Diagnostic("Q0106", f"this is not {_PLACES[start]}", whole, _EXAMPLES[start])
    if start == "statement" and failure.found == ",":
        return failure.diagnostic("an assignment has only one target", "write one line for each variable", "Q0111")
    if start == "statement" and line[0].text == "forall" and ":" in texts[: failure.index]:
        hint = "put `require` before it to make it a guard, or write `x[…] := …` or `send` after the colon"
        return None if "send" in texts or ":=" in texts else Diagnostic("Q0111", _NO_STATEMENT, whole, hint)
    if start == "statement" and (failure.index == 0 or ":=" in failure.expected):
        arrow = any(a.text == "<" and b.text == "-" for a, b in pairwise(line))
        hint = "put `require` before it to make it a guard, or assign with `:=`"
        return Diagnostic("Q0111", _NO_STATEMENT, whole, "write `:=` to assign" if arrow else hint)
    if failure.index == 0:
        return Diagnostic("Q0106", f"this is not {_PLACES[start]}", whole, _EXAMPLES[start])
    return None


def _diagnose_colon_before_block(failure: ParseFailure) -> Diagnostic | None:
    heads = (_KEYWORDS["item"] | word_set("on if elif else")) - word_set("state ghost constant")
    if failure.found == ":" and "_NL" in failure.expected and failure.first_word in heads:
        hint = "delete the colon, and indent the following lines"
        return failure.diagnostic("a colon is not allowed before a block", hint, "Q0110")
    return None


# --- known mistakes within a line -------------------------------------------------------------------

_VARIABLES = word_set("state ghost durable volatile")
_EXPRESSION_WORDS = BINARY | PREFIX | word_set("then where")


def _diagnose_wrong_equals_sign(failure: ParseFailure) -> Diagnostic | None:
    """`=`, `:=` and `==` confused."""
    first = failure.first_word
    match failure.found:
        case "=" if ":=" in failure.expected:
            hint = "write `:=` to assign, `let` before a new name, or `require` and `==` for a guard"
            return failure.diagnostic("`=` does not assign", hint, "Q0104", write=":=")
        case "=" if "==" in failure.expected:
            chained = failure.open_bracket_index is None and any(
                x.text in (":=", "=") for x in failure.line[: failure.index]
            )
            safe = not (chained and failure.start == "statement")  # `a := b = c` can mean two assignments
            return failure.diagnostic("`=` does not compare", "write `==` to compare", "Q0104", write="==", safe=safe)
        case ":=" | "==" if "=" in failure.expected:
            hint = "write `=`; `:=` assigns, and `==` compares"
            return failure.diagnostic(f"`{first}` needs `=` before its value", hint, "Q0104", write="=", safe=True)
        case ":=" if "==" in failure.expected:
            hint = "write `==` to compare; assignments are separate statements"
            return failure.diagnostic("`:=` is not allowed in a formula", hint, "Q0104", write="==")
        case "==" if ":=" in failure.expected:
            hint = "write `:=` to assign, or put `require` before it to make it a guard"
            return failure.diagnostic("a comparison is not a statement", hint, "Q0104", write=":=")
        case _:
            return None


def _diagnose_choose(failure: ParseFailure) -> Diagnostic | None:
    """`choose` with several names, or with `|` or `:` before its condition."""
    before: list[str] = []  # within the innermost open bracket
    outer: list[list[str]] = []
    for lexeme in failure.line[: failure.index]:
        if lexeme.text in ("(", "[", "{"):
            outer.append(before)
            before = []
        elif lexeme.text in (")", "]", "}") and outer:
            before = outer.pop()
        else:
            before.append(lexeme.text)
    if failure.found == "," and before[-2:-1] == ["choose"] and "in" in failure.expected:
        hint = "write a `choose` for each name, or choose a record: `choose p in {Pair(a, b) for a, b in S}`"
        return failure.diagnostic("`choose` binds only one name", hint)
    has_more = failure.index + 1 < len(failure.line)
    if failure.found in ("|", ":") and "choose" in before and "where" in failure.expected and has_more:
        return failure.diagnostic("the condition of `choose` follows `where`", f"write {_SYNTAX_EXAMPLES['choose']}")
    return None


def _diagnose_nested_option(failure: ParseFailure) -> Diagnostic | None:
    """An option of an option in parentheses."""
    rest = "".join(lexeme.text for lexeme in failure.line[failure.index :])
    if re.match(r"(\.\.[^?=,]*)?\?\)\?", rest):
        return failure.diagnostic("an option cannot contain another option", "write one `?`", "Q0311")
    return None


def _diagnose_foreign_symbol_use(failure: ParseFailure) -> Diagnostic | None:
    """Symbols of this language used as in another language."""
    previous = failure.previous_lexeme.text if failure.previous_lexeme is not None else ""
    in_formula = "and" in failure.expected
    match failure.found:
        case "not" if not in_formula and "forall" in failure.expected:
            return failure.diagnostic(f"`not` after `{previous}` needs parentheses", f"write `{previous} (not …)`")
        case "->" if in_formula:
            return failure.diagnostic("`->` is not an operator", "write `=>` for implication", write="=>")
        case "|" if in_formula:
            return failure.diagnostic("`|` is not an operator", "write `or`, or `union` for sets", write="or")
        case "?" if in_formula:
            return failure.diagnostic("`?` is not an operator", "write `if c then a else b`")
        case ".." if in_formula:
            return failure.diagnostic("a range needs parentheses here", "write `(low..high)`")
        case ":" if "in" in failure.expected and failure.first_word in word_set(
            "action timeout procedure process define"
        ):
            return failure.diagnostic(
                "parameters are declared with `in`, not `:`", f"write `{previous} in …`", write="in", safe=True
            )
        case found if previous == "." and found.isdigit():
            return failure.diagnostic("numbers must be integers", "scale the values to avoid fractions")
        case "_NL" if "=" in failure.expected and failure.index > 1 and failure.first_word in _VARIABLES:
            hint = "add `= value`, or `= any` to start with any value of the type"
            return failure.diagnostic(f"`{failure.line[1].text}` has no initial value", hint)
        case _:
            return None


def _diagnose_reserved_word(failure: ParseFailure) -> Diagnostic | None:
    if "NAME" in failure.expected and "forall" not in failure.expected and failure.found in _EXPRESSION_WORDS:
        return failure.diagnostic(
            f"`{failure.found}` is a reserved word and cannot be used as a name", "choose another name"
        )
    return None


# --- what was expected ------------------------------------------------------------------------------

# Tokens that may follow an expression, the most informative first.
_CLOSING = (":", "then", "else", "|", "->", ")", "]", "}", "=", ":=", "_NL")
_BINDERS = word_set("sum fold reach choose")  # names, unless a binding follows
_FIRST_WORDS = word_set(
    "deprecated explicit folded private assert unfolding induction process call wait"
)  # names, except at line start
# The syntax of each construct, by its first word.
_SYNTAX_EXAMPLES = {
    "spec": "`spec Name`, or `spec Name extends base`, or `spec Name extends base, another`",
    "without": "`without LemmaA, proof of P` or `without proof except LemmaA`; in an instance, `check without lemmas`",
    "replace": "`replace` and a new declaration of something that the extended spec declares",
    "deprecated": "`deprecated` before a lemma, a definition or a proof, or `deprecated FormerName = Property`",
    "extend": "`extend action propose(b, v)` or `extend on Prepare(m)`, without types, and with statements below",
    "except": "`require not busy except finish, on Reset`",
    "sort": "`sort Value`",
    "order": "`order Ballot` or `order Term from zero`",
    "quorum": "`quorum Quorum of Acceptor`",
    "enum": "`enum Phase = idle, waiting`",
    "type": "`type Slot = 1..N` or `type Msg = Fetch | Reply`",
    "record": "`record Vote(ballot: Ballot, value: Value)`",
    "message": "`message Promise(ballot: Ballot) from Acceptor to Proposer`",
    "network": "`network lossy, duplicating, reordering`",
    "constant": "`constant N: Int`",
    "assume": "`assume N > 0`",
    "state": "`state count: 0..N = 0`",
    "shared": "`shared now: Time = 0`",
    "ghost": "`ghost seen: Set[Ballot] = {}`",
    "durable": "`durable promised: Ballot? = none`",
    "volatile": "`volatile leading: Bool = false`",
    "fault": "`fault stop`, or `fault stop where self in faulty`",
    "buffered": "`buffered log, last`, with durable fields of the role",
    "sync": "`sync`, or `sync log` for a buffered field",
    "single": "`single role Db`, with its members on indented lines below",
    "role": "`role Acceptor`, with its members on indented lines below",
    "on": "`on Prepare(m)`, with statements on indented lines below",
    "action": "`action propose(b in Ballot, v in Value)`, with statements on indented lines below",
    "timeout": "`timeout expire(n in Node)`, with statements on indented lines below",
    "procedure": "`procedure accept(v in Value)`, with statements on indented lines below",
    "process": "`process handle` or `process handle(t in Thread)`, with statements on indented lines below",
    "call": "`call put(k, v)` or `let x = call n.get(k)`, optionally with `on timeout …` or `without faults`",
    "wait": "`wait` or `wait until condition`, optionally with `on timeout …`",
    "define": "`define chosen(v in Value) = …`",
    "fair": "`fair`, `strongly fair` or `fair where condition` in a step, or `fair step_name` outside of it",
    "strongly": "`strongly fair`",
    "liveness": "`liveness RequestsAreAnswered`, with lines such as `P leads to Q` below",
    "assuming": "`assuming condition`, `assuming no Server.crash` or `assuming slow timeouts`",
    "always": "`always eventually condition`",
    "eventually": "`eventually condition`",
    "leads": "`P leads to Q`",
    "decreases": "`decreases {x in S | condition}, {x in S, y in T | condition}`",
    "least": "`least m, n in S by before(m, n)`",
    "after": "`after prepare(b)` or `after Acceptor.on Accept(a, m)`, with statements on indented lines below",
    "invariant": "`invariant Agreement`, with formulas on indented lines below",
    "lemma": "`lemma OneVote`, with formulas on indented lines below",
    "step": "`step TermsGrow`, with formulas on indented lines below",
    "reachable": "`reachable SomethingIsChosen`, with formulas on indented lines below",
    "terminal": "`terminal`, with formulas on indented lines below",
    "proof": "`proof Agreement from LemmaA, LemmaB`",
    "explicit": "`explicit lemma Descent`, with formulas on indented lines below",
    "folded": "`folded lacks, Server.agrees`, with the names of definitions",
    "private": "`private proof`, alone",
    "unfolding": "`unfolding lacks, misses`",
    "induction": "`induction on t`",
    "assert": "`assert condition` or `assert Name: condition`; the guard of a step is `require condition`",
    "instance": "`instance small`, with lines such as `Acceptor = 3` below",
    "require": "`require promised < m.ballot`",
    "let": "`let x = value`",
    "pick": "`pick v in Value where free(v)`",
    "send": "`send Promise(m.ballot, voted) to m.from`",
    "skip": "`skip`, alone",
    "initially": "`initially x <= y` or `initially send Token to first`; in `liveness`, `initially P: eventually Q`",
    "component": "`component leases of lease_service`, with lines such as `Client = Node` below",
    "refinement": "`refinement Implements of abstract_file`, with lines such as `x = value` below",
    "constraint": "`constraint length(queue) <= 2`",
    "view": "`view produced - consumed` or `view without count, Server.history`",
    "engine": "`engine plain`",
    "check": "`check Agreement, Validity`",
    "allow": "`allow deadlock` or `allow unchecked errors`",
    "expect": "`expect states 3921`, `expect violated Agreement after 12 steps` or `expect unreachable Done`",
    "forall": "`forall x in S: condition`",
    "exists": "`exists x in S: condition`",
    "max": "`max x in S by x.key`",
    "min": "`min x in S by x.key`",
    "sum": "`sum x in S: value`",
    "fold": "`fold x in sequence from total = 0: total + x`",
    "choose": "`choose x in S where condition`",
    "reach": "`reach x in {first} by neighbours[x]`",
    "sent": "`sent Promise(b, _) from a`",
    "{": "`{a, b}`, `{x in S | condition}` or `{value for x in S where condition}`",
    "[": "`[a, b]` or `[k in K -> value]`",
    "if": "`if c then a else b`",
}


def _expected_tokens_error(failure: ParseFailure) -> Diagnostic:
    previous = failure.previous_lexeme
    place = f" after `{previous.text}`" if previous is not None else ""
    stop = "the line ends too early" if failure.at_end else f"unexpected `{failure.found}`"
    return failure.diagnostic(
        f"{stop}: expected {_describe_expected_tokens(failure)}{place}",
        _syntax_hint(failure) or _fallback_hint(failure),
    )


def _fallback_hint(failure: ParseFailure) -> str:
    """A hint for a failure outside of all constructs in `_SYNTAX_EXAMPLES`."""
    if "forall" in failure.expected and failure.previous_lexeme is not None:
        last = failure.previous_lexeme.text
        return "complete the expression, or delete `,`" if last == "," else f"complete the expression after `{last}`"
    if "_NL" in failure.expected:
        joined = ", or put an operator such as `and` there" if "and" in failure.expected else ""
        return f"start a new line before `{failure.found}`{joined}"
    return "complete the line; see `quorate explain Q0101`"


def _describe_expected_tokens(failure: ParseFailure) -> str:
    """What the parser would have accepted, the most informative first."""
    expected, previous = failure.expected, failure.previous_lexeme
    if "the" in expected:
        return "a type or a set" if "Set" in expected else "an expression"
    if {"NAME", "NUMBER", "("} <= expected:
        return "a type" if previous is not None and previous.text in (":", "[", ",") else "a number"
    if {":", "="} <= expected and failure.first_word == "define":
        return "`=`"
    closing = [text for text in _CLOSING if text in expected and not (text == "->" and "]" in expected)]
    if closing and closing[0] in (")", "]", "}") and "," in expected:
        closing.insert(0, ",")
    if "and" in expected or "*" in expected:
        operator = "an operator" if "and" in expected else ""
        return " or ".join(filter(None, (_format_token_list(closing), operator)))
    return _format_token_list([*closing, *sorted(expected - {*closing, "?"})])


def _format_token_list(names: Sequence[str]) -> str:
    """The list `a`, `b` or `c`, with a description of tokens that have no text."""
    layout = {
        "NAME": "a name", "NUMBER": "a number", "_NL": "the end of the line", "_INDENT": "an indented block",
        "_DEDENT": "the end of the block", "$END": "the end of the block",
    }  # fmt: skip
    shown = list(dict.fromkeys(layout.get(name, f"`{name}`") for name in names))
    return " or ".join(filter(None, (", ".join(shown[:-1]), *shown[-1:])))


def _syntax_hint(failure: ParseFailure) -> str | None:
    """The syntax of the innermost construct around the failure."""
    closed = 0  # brackets closed between this lexeme and the failure
    for position in range(failure.index - 1, -1, -1):
        text = failure.line[position].text
        is_display = text == "{" or (text == "[" and (position == 0 or failure.line[position - 1].kind != "word"))
        is_keyword = text.isalpha() and text in _SYNTAX_EXAMPLES and not (text == "if" and failure.start == "statement")
        is_keyword &= text not in _BINDERS or "in" in [each.text for each in failure.line[position + 2 : position + 5]]
        is_keyword &= not (position == 1 and failure.first_word == "extend")
        is_keyword &= text not in _FIRST_WORDS or position == 0
        is_keyword &= not (text in ("on", "timeout") and failure.start == "statement")
        is_keyword &= not (failure.first_word == "spec" and text in ("proof", "except"))
        is_keyword &= not (text == "step" and failure.line[position - 1].text == "every")
        if text in (")", "]", "}"):
            closed += 1
        elif text in ("(", "[", "{") and closed:
            closed -= 1
        elif is_display or (is_keyword and not closed):
            return f"the syntax is {_SYNTAX_EXAMPLES[text]}"
    return None
