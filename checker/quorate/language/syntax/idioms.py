"""Idioms of TLA+ and of programs that are syntax errors here, with translations. Each fix is a whole valid text."""

import re
from collections.abc import Iterator, Sequence
from itertools import accumulate, count, pairwise

from quorate.language.syntax import tree as s
from quorate.language.syntax.failure import ParseFailure
from quorate.language.syntax.keywords import BINARY, CONDITIONAL, PREFIX, word_set
from quorate.language.syntax.logical_lines import Lexeme
from quorate.source import Diagnostic, Edit, Fix, Source, Span, replacing

_BRACKETS = dict.fromkeys("([{", 1) | dict.fromkeys(")]}", -1)
_OPERATORS = {"div": "/", "mod": "%"}
_UPDATES = {sign: sign for sign in ("+", "-", "*", "/", "%", "union", "minus", "intersect")} | {"|": "union"}
_BEFORE_GROUP = BINARY | CONDITIONAL | PREFIX | word_set("require assert assume assuming elif where eventually to")


def diagnose_idiom(failure: ParseFailure) -> Diagnostic | None:
    """The diagnostic for an idiom at the failure, if there is one."""
    idioms = (
        _diagnose_word_operator,
        _diagnose_enabled,
        _diagnose_multi_key_map,
        _diagnose_big_union,
        _diagnose_subset_binding,
        _diagnose_trailing_for,
        _diagnose_refines,
        _diagnose_top_level_constraint,
        _diagnose_fair_without_any,
    )
    lines = (
        _diagnose_compound_assignment,
        _diagnose_delete,
        _diagnose_reply,
        _diagnose_unnamed_union,
        _diagnose_least_element_name,
        _diagnose_handler_name,
    )
    calls = (_diagnose_named_argument, _diagnose_generator_argument, _diagnose_typed_function)
    return next(filter(None, (idiom(failure) for idiom in (*lines, *idioms, *calls))), None)


def _error_with_replacement(message: str, span: Span, text: str, code: str = "Q0101", *, safe: bool) -> Diagnostic:
    return Diagnostic(code, message, span, f"write `{text}`", fixes=replacing(span, text, safe=safe))


def _span(lexemes: Sequence[Lexeme]) -> Span:
    return lexemes[0].span.to(lexemes[-1].span)


def _texts(lexemes: Sequence[Lexeme]) -> list[str]:
    return [lexeme.text for lexeme in lexemes]


def _bracketed_lexemes(line: Sequence[Lexeme], start: int) -> Sequence[Lexeme]:
    """The lexemes from an opening bracket to the one that closes it, or the single lexeme at `start`."""
    depths = list(accumulate(_BRACKETS.get(lexeme.text, 0) for lexeme in line[start:]))
    return line[start : start + depths.index(0) + 1] if 0 in depths else line[start:]


def unused_names(source: Source) -> Iterator[str]:
    """Short names that do not occur in the file."""
    used = set(re.findall(r"\w+", source.text))
    names = (f"{letter}{number or ''}" for number in count() for letter in "xyz")
    return (name for name in names if name not in used)


def _diagnose_word_operator(failure: ParseFailure) -> Diagnostic | None:
    """`x div 2` and `x + 1 mod 5`, where `mod` can apply to the sum"""
    if failure.found not in _OPERATORS or "*" not in failure.expected:
        return None
    return _error_with_replacement(
        f"`{failure.found}` is not an operator", failure.span, _OPERATORS[failure.found], safe=False
    )


def _diagnose_compound_assignment(failure: ParseFailure) -> Diagnostic | None:
    """`x += 1` and `x++`"""
    line, at = failure.line, failure.index
    sign, rest = failure.found, line[at + 1 :]
    if failure.start != "statement" or ":=" not in failure.expected or sign not in _UPDATES:
        return None
    if sign in ("+", "-") and [each.text for each in rest if each.span.line == failure.span.line] == [sign]:
        line, operand = line[: at + 2], "1"  # a line that ends in an operator is joined with the next one
    elif len(rest) > 1 and rest[0].text == "=":
        operand = _span(rest[1:]).text
        operand = operand if len(_bracketed_lexemes(rest, 1)) == len(rest) - 1 else f"({operand})"
    else:
        return None
    depths = accumulate(_BRACKETS.get(lexeme.text, 0) for lexeme in line[:at])
    start = max((i + 1 for i, depth in enumerate(depths) if line[i].text == ":" and not depth), default=0)
    operator = (_UPDATES | {"+": "union", "-": "minus"} if operand.startswith("{") else _UPDATES)[sign]
    target = _span(line[start:at]).text
    text = f"{target} := {target} {operator} {operand}"
    return _error_with_replacement(
        f"`{sign}{rest[0].text}` is not an operator", _span(line[start:]), text, "Q0111", safe=True
    )


def _lexemes_after_first_word(failure: ParseFailure, *words: str) -> Sequence[Lexeme]:
    """The rest of a statement that starts with one of these words and a name, or else nothing."""
    if failure.start != "statement" or failure.index != 1 or failure.at_end or failure.first_word not in words:
        return ()
    return failure.line[1:] if failure.line[1].kind == "word" else ()


def _diagnose_delete(failure: ParseFailure) -> Diagnostic | None:
    """`delete m[k]`"""
    if not (rest := _lexemes_after_first_word(failure, "delete", "del", "remove")):
        return None
    message, whole = f"`{failure.first_word}` does not start a statement", _span(failure.line)
    if "from" in _texts(rest[1:-1]) and (at := _texts(rest).index("from", 1)) and rest[at - 1].text != ".":
        item, items = _span(rest[:at]).text, _span(rest[at + 1 :]).text
        return _error_with_replacement(message, whole, f"{items} := {items} minus {{{item}}}", "Q0106", safe=True)
    text = f"{_span(rest).text} := none"
    hint = f"write `{text}`; if the value is not an option, assign its default, such as `0` or `{{}}`"
    return Diagnostic("Q0106", message, whole, hint, fixes=replacing(whole, text, safe=False))


def _diagnose_reply(failure: ParseFailure) -> Diagnostic | None:
    """`reply Ack(x)`"""
    if not (rest := _lexemes_after_first_word(failure, "reply", "respond")):
        return None
    message, whole = f"`{failure.first_word}` does not start a statement", _span(failure.line)
    send = f"send {_span(rest).text}"
    if any(after.text == "to" and before.text != "." for before, after in pairwise(rest)):
        return _error_with_replacement(message, whole, send, "Q0106", safe=True)
    if name := _handler_message_name(whole):
        return _error_with_replacement(message, whole, f"{send} to {name}.from", "Q0106", safe=True)
    hint = f"write `{send} to m.from` in a handler that names its message, such as `on Request(m)`"
    return Diagnostic("Q0106", message, whole, hint)


def _handler_message_name(statement: Span) -> str | None:
    """The name of the message in the handler around a statement."""
    head = re.compile(r"\s*(?:(?:extend|replace) +)?(?:on +\w+ *\( *(\w+)|(?:on|action|timeout|procedure|after) +\w)")
    above = reversed(statement.source.lines[: statement.line - 1])
    return next((found[1] for line in above if (found := head.match(line))), None)


def method_as_assignment(call: s.Method) -> Diagnostic | None:
    """The diagnostic for a statement such as `seen.add(x)`, if the method is a common one."""
    target = call.operand.span.text
    match call.name.text, [argument.span.text for argument in call.arguments]:
        case "add" | "insert", [item]:
            forms = {"set": f"{target} := {target} union {{{item}}}"}
        case "remove" | "discard" | "delete" | "erase", [item]:
            forms = {"set": f"{target} := {target} minus {{{item}}}", "map to options": f"{target}[{item}] := none"}
        case "append" | "push" | "push_back" | "enqueue", [item]:
            forms = {"sequence": f"{target} := {target} + [{item}]"}
        case "popleft" | "pop_front" | "dequeue", []:
            forms = {"sequence": f"{target} := tail({target})"}
        case "put" | "set" | "insert", [key, value]:
            forms = {"map": f"{target}[{key}] := {value}"}
        case "clear", []:
            forms = {"set": f"{target} := {{}}", "map or sequence": f"{target} := []"}
        case _:
            return None
    hint = "; ".join(f"for a {kind}, write `{text}`" for kind, text in forms.items())
    safe = len(forms) == 1 and len(call.arguments) < 2  # a list counts from 0, and `insert` shifts its items
    fixes = tuple(fix for text in forms.values() for fix in replacing(call.span, text, safe=safe))
    return Diagnostic("Q0111", f"`{call.span.text}` is not a statement", call.span, hint, fixes=fixes)


def _enclosing_call_lexemes(failure: ParseFailure) -> Sequence[Lexeme]:
    """The name and the parenthesised arguments of the call in which the parser stopped, or else nothing."""
    line, at = failure.line, failure.open_bracket_index
    if not at or line[at].text != "(" or line[at - 1].kind != "word" or line[at - 1].text in _BEFORE_GROUP:
        return ()
    return [line[at - 1], *_bracketed_lexemes(line, at)]


def _diagnose_named_argument(failure: ParseFailure) -> Diagnostic | None:
    """`Row(version = zero)`"""
    if (
        failure.found not in ("=", ":=")
        or "==" not in failure.expected
        or not (call := _enclosing_call_lexemes(failure))
    ):
        return None
    depths = accumulate(_BRACKETS.get(lexeme.text, 0) for lexeme in call)
    named = {
        sign.span: Edit(name.span.to(sign.span), f"{name.text}:")
        for depth, before, name, sign in zip(depths, call, call[1:], call[2:], strict=False)
        if depth == 1 and before.text in ("(", ",") and name.kind == "word" and sign.text == failure.found
    }
    if failure.span not in named:
        return None
    is_record = call[0].text[0].isupper()  # the argument of a definition can also be a comparison
    fixes: tuple[Fix, ...] = (Fix("Name the arguments with `:`", tuple(named.values()), safe=is_record),)
    hint = f"write `{named[failure.span].text} …`"
    if not is_record:
        fixes, hint = (*fixes, *replacing(failure.span, "==", safe=False)), f"{hint}, or `==` to compare"
    return Diagnostic("Q0104", f"`{failure.found}` does not name an argument", failure.span, hint, fixes=fixes)


def _diagnose_generator_argument(failure: ParseFailure) -> Diagnostic | None:
    """`all(e for x in S if c)`"""
    binders = {"all": "forall", "any": "exists", "sum": "sum"}
    if failure.found != "for" or not (call := _enclosing_call_lexemes(failure)) or call[0].text not in binders:
        return None
    at = [lexeme.span for lexeme in call].index(failure.span)
    rest = call[at + 1 : -1]
    if not rest or {"for", "then"} & {*_texts(rest)} or _texts(rest).count("if") > 1:
        return None
    bindings = re.sub(r"(?<![\w.])if\b", "where", _span(rest).text)
    text = f"({binders[call[0].text]} {bindings}: {_span(call[2:at]).text})"
    return _error_with_replacement("an argument cannot have `for`", _span(call), text, safe=True)


def _diagnose_typed_function(failure: ParseFailure) -> Diagnostic | None:
    """`def f(k: Key) = e`, whose parameters would be the next error"""
    line, at = failure.line, 1 if failure.first_word == "pure" else 0
    if failure.start == "statement" or _texts(line[at : at + 3 : 2]) not in (["def", "("], ["function", "("]):
        return None
    parameters = _bracketed_lexemes(line, at + 2)
    if failure.index or ":" not in _texts(parameters) or "=" not in _texts(line):
        return None
    text = f"define {line[at + 1].text}{re.sub(' ?: ?', ' in ', _span(parameters).text)}"
    message = f"`{failure.first_word}` does not start a declaration"
    return _error_with_replacement(message, line[0].span.to(parameters[-1].span), text, "Q0106", safe=True)


def _diagnose_least_element_name(failure: ParseFailure) -> Diagnostic | None:
    """`order Token from first`"""
    if failure.expected != {"zero"} or failure.at_end:
        return None
    hint = "write `from zero`: `zero` is a fixed word, and names the least element of each such order"
    message = f"the least element of an order cannot be named `{failure.found}`"
    return failure.diagnostic(message, hint, write="zero", safe=failure.found == "0")


def _diagnose_handler_name(failure: ParseFailure) -> Diagnostic | None:
    """`fair Server on Vote` and `fair s0 on Vote`, as a run shows the step"""
    for at in (failure.index - 1, failure.index):
        name = failure.line[max(at - 1, 0) : at + 2]
        match _texts(failure.line[max(at - 2, 0) : at + 2]):
            case ["fair" | "after" | "no" | "taken" | "any", owner, "on", kind] if owner.isidentifier():
                message = "the name of a handler needs its role and a dot"
                if owner[0].isupper():
                    return _error_with_replacement(message, _span(name), f"{owner}.on {kind}", safe=True)
                hint = f"write `Role.on {kind}`, with the role of `{owner}` in place of `Role`"
                return Diagnostic("Q0101", message, _span(name), hint)
    return None


def _diagnose_unnamed_union(failure: ParseFailure) -> Diagnostic | None:
    """`state x: A | B`"""
    before = _texts(failure.line[: failure.index])
    declares = failure.first_word in (
        "state",
        "shared",
        "ghost",
        "durable",
        "volatile",
        "constant",
        "record",
        "message",
    )
    if failure.found != "|" or not declares or ":" not in before or "=" in before:
        return None
    return failure.diagnostic("a union of types needs a name", "declare `type Name = A | B`, and write `Name` here")


def _diagnose_enabled(failure: ParseFailure) -> Diagnostic | None:
    """`enabled step`"""
    word, step = failure.previous_lexeme, failure.found
    if word is None or word.text.lower() != "enabled" or failure.at_end or not step.isidentifier():
        return None
    hint = f"give the guards of `{step}` a name with `define can_{step} = …`, and use it here and in its `require`"
    return Diagnostic("Q0101", f"`{word.text}` is not an operator", word.span, hint)


def _diagnose_multi_key_map(failure: ParseFailure) -> Diagnostic | None:
    """`[p, q in Node -> e]` and `[p in P, q in Q -> e]`"""
    line, texts = failure.line, _texts(failure.line)
    around = (_bracketed_lexemes(line, i) for i in reversed(range(failure.index)) if texts[i] == "[")
    whole = next((each for each in around if any(lexeme.span == failure.span for lexeme in each)), None)
    if whole is None or failure.found not in ("->", ",") or "->" not in _texts(whole[:-2]):
        return None
    arrow = _texts(whole).index("->")
    keys = [key.partition(" in ") for key in _split_at_commas(whole[1:arrow])]
    if len(keys) < 2 or not keys[-1][2] or not all(name.isidentifier() for name, _, _ in keys):
        return None
    text, domain = _span(whole[arrow + 1 : -1]).text, ""
    for name, _, own in reversed(keys):
        domain = own or domain
        text = f"[{name} in {domain} -> {text}]"
    return _error_with_replacement("a map has one key; for several, nest maps", _span(whole), text, safe=True)


def _split_at_commas(lexemes: Sequence[Lexeme]) -> list[str]:
    """The texts between the commas that are not in brackets."""
    depths = accumulate(_BRACKETS.get(lexeme.text, 0) for lexeme in lexemes)
    commas = [i for i, depth in enumerate(depths) if lexemes[i].text == "," and not depth]
    parts = (lexemes[start + 1 : end] for start, end in zip([-1, *commas], [*commas, len(lexemes)], strict=True))
    return [_span(part).text if part else "" for part in parts]


def _diagnose_big_union(failure: ParseFailure) -> Diagnostic | None:
    """`union {e for n in Node}`"""
    line, start = failure.line, failure.index - (failure.found == "{")
    if start < 0 or [text.lower() for text in _texts(line[start : start + 2])] != ["union", "{"]:
        return None
    sets, names = _bracketed_lexemes(line, start + 1), unused_names(failure.span.source)
    item, texts = next(names), _texts(sets)
    if texts.count("for") == 1 and "where" not in texts and 1 < (middle := texts.index("for")) < len(sets) - 2:
        text = f"{{{item} for {_span(sets[middle + 1 : -1]).text}, {item} in {_span(sets[1:middle]).text}}}"
    else:
        each = next(names)
        text = f"{{{item} for {each} in {_span(sets).text}, {item} in {each}}}"
    return _error_with_replacement(
        "`union` needs a set on each side", line[start].span.to(sets[-1].span), text, safe=True
    )


def _diagnose_subset_binding(failure: ParseFailure) -> Diagnostic | None:
    """`pick s subset e`"""
    if failure.found != "subset" or "in" not in failure.expected:
        return None
    rest = failure.line[failure.index :]
    depths = accumulate(_BRACKETS.get(lexeme.text, 0) for lexeme in rest)
    ends = (i for i, depth in enumerate(depths) if depth < 0 or (not depth and rest[i].text in (",", ":", "where")))
    whole = rest[: next(ends, len(rest))]
    if len(whole) < 2:
        return None
    return _error_with_replacement(
        "a name is bound with `in`", _span(whole), f"in subsets({_span(whole[1:]).text})", safe=True
    )


def _diagnose_trailing_for(failure: ParseFailure) -> Diagnostic | None:
    """`m[n] := e for each n in Node`"""
    before, after = failure.line[: failure.index], failure.line[failure.index + 1 :]
    after = after[1:] if _texts(after[:1]) in (["each"], ["all"]) else after
    if failure.start != "statement" or failure.found != "for" or "_NL" not in failure.expected or not after:
        return None
    if failure.first_word != "send" and ":=" not in _texts(before):
        return None
    text = f"forall {_span(after).text}: {_span(before).text}"
    return _error_with_replacement("a statement cannot end with `for`", _span(failure.line), text, safe=True)


def _diagnose_refines(failure: ParseFailure) -> Diagnostic | None:
    """`refines abstract`"""
    if failure.found not in ("refines", "implements") or failure.index + 1 >= len(failure.line):
        return None
    file = _span(failure.line[failure.index + 1 :]).text
    text = f"refinement Refines{re.sub(r'[^A-Za-z0-9]', '', file.title())} of {file}"
    if failure.first_word == "spec":
        return failure.diagnostic("a refinement is a declaration of its own", f"write `{text}` on another line")
    if failure.start != "item" or failure.index:
        return None
    return _error_with_replacement(
        f"`{failure.found}` does not start a declaration", _span(failure.line), text, "Q0106", safe=True
    )


def _diagnose_top_level_constraint(failure: ParseFailure) -> Diagnostic | None:
    """`constraint Name` as a declaration"""
    if (failure.start, failure.index, failure.found) != ("item", 0, "constraint"):
        return None
    hint = "write `constraint` and the formula on one line, indented below an `instance`"
    return failure.diagnostic("a state constraint belongs to an instance", hint, "Q0106")


def _diagnose_fair_without_any(failure: ParseFailure) -> Diagnostic | None:
    """`fair a or b`"""
    texts = _texts(failure.line[: failure.index])
    if failure.start != "item" or failure.found != "or" or "fair" not in texts or "any" in texts:
        return None
    steps = _span(failure.line[texts.index("fair") :])
    return _error_with_replacement(
        "a choice between steps needs `any`", steps, steps.text.replace("fair", "fair any", 1), safe=True
    )
