"""A TextMate grammar, which VS Code, JetBrains IDEs and other editors use for highlighting."""

from typing import Any

from quorate.highlighting.rules import Kind, TokenRule, rules

_SCOPES: dict[Kind, str] = {
    "comment": "comment.line.number-sign",
    "declaration": "storage.type",
    "declared": "entity.name.function",
    "keyword": "keyword.control",
    "operator": "keyword.operator.word",
    "value": "constant.language",
    "type": "entity.name.type",
    "number": "constant.numeric",
    "symbol": "keyword.operator",
}


def textmate_grammar() -> dict[str, Any]:
    """The grammar as JSON."""
    return {"name": "Quorate", "scopeName": "source.quorate", "patterns": [_pattern(rule) for rule in rules()]}


def _pattern(rule: TokenRule) -> dict[str, Any]:
    scopes = {str(i): {"name": f"{_SCOPES[kind]}.quorate"} for i, kind in enumerate(rule.kinds, 1) if kind in _SCOPES}
    return {"match": rule.pattern, "captures": scopes}
