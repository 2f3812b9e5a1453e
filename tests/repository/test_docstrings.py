"""Each exception that a docstring names exists."""

import builtins
import re
from pathlib import Path

ROOT = Path(__file__).parents[2]
NOT_CLASSES = {"Java", "Python"}


def raised_names(code: str) -> set[str]:
    """Return the capitalised words after "raises" in each sentence of the docstrings, except quoted ones."""
    docstrings = " ".join(re.findall(r'"""(.*?""")', code, re.DOTALL))
    sentences = re.findall(r'\b[Rr]aises?\s([^."]*)', re.sub(r"`[^`\n]*`", "", docstrings))
    return set(re.findall(r"\b_?[A-Z][a-z]\w+", " ".join(sentences)))


def test_docstrings_name_only_exceptions_that_exist() -> None:
    files = {path: path.read_text(encoding="utf-8") for path in (ROOT / "checker" / "quorate").rglob("*.py")}
    classes = {name for code in files.values() for name in re.findall(r"class (\w+)[(:]", code)}
    known = classes | set(dir(builtins)) | NOT_CLASSES
    assert [(path.name, name) for path, code in files.items() for name in raised_names(code) - known] == []


def test_each_name_of_a_sentence_is_found() -> None:
    code = '"""Return a Value. Raises SpecError (Q0701) and\n    Gone if `Init` fails. Other text."""\nraise Code'
    assert raised_names(code) == {"SpecError", "Gone"}
