"""Edits of the text of a spec. `str.replace` changes nothing if its pattern is gone, and the test may still pass."""


def replaced(text: str, *edits: tuple[str, str], count: int = -1) -> str:
    """Return the text after each pair of old and new text is applied in turn. Each old text must occur."""
    for old, new in edits:
        if not old or old not in text:
            raise AssertionError(f"the pattern {old!r} does not occur in this text:\n{text}")
        text = text.replace(old, new, count)
    return text
