"""The manual's explanation and example of each construct of the language, for `quorate explain` and editors.

A paragraph, list item or table row explains the *forms* in the comment at its end: `<!--@max, max by-->`. A line of a
spec uses a form if it has these words in this order. The example is from the nearest spec with such a line.
"""

import re
from functools import cache
from itertools import islice

from quorate.bundle.manual import ManualPage, pages
from quorate.support.frozen import frozen

_MAX_LINES = 16
"""Of a longer spec, the example shows only a part."""

_SPEC = re.compile(r"^```spec\n(.*?)^```$", re.MULTILINE | re.DOTALL)
_VARIABLE = re.compile(r"^(?:state|shared|ghost|constant) (\w+).*", re.MULTILINE)
_MARKED = re.compile(r"(?:[*|] )?(?P<text>.*)<!--@(?P<forms>.*?)-->", re.DOTALL)


@frozen
class Construct:
    """A form, the paragraphs of Markdown that explain it, and a whole spec that uses it, each with its page."""

    form: str
    paragraphs: tuple[str, ...]
    page: ManualPage
    spec: str
    spec_page: ManualPage

    @property
    def line(self) -> str:
        """A line of the spec that uses the form, if possible at its start."""
        lines = [line for line in self.spec.splitlines() if _uses_form(line, self.form)]
        return next((line for line in lines if line.lstrip().startswith(self.form)), lines[0])

    @property
    def example(self) -> str:
        """The spec without its blank lines, or a part of it if it is long."""
        lines = [line for line in self.spec.splitlines() if line]
        origin = f"# from the spec {self.spec.split()[1]} in `quorate explain {self.spec_page.name}`"
        return "\n".join(lines if len(lines) <= _MAX_LINES else [origin, *_excerpt(self.spec, self.line)])

    @property
    def manual_pointer(self) -> str:
        return f"More: `quorate explain {self.page.name}`"


def _excerpt(spec: str, line: str) -> list[str]:
    """The paragraph with this line, after its global variables and the head of its role."""
    parts = [part.splitlines() for part in spec.split("\n\n")]
    use = next(i for i, part in enumerate(parts) if line in part)
    head = max(i for i in range(use + 1) if not parts[i][0].startswith(" "))
    shown = [*(parts[head] if head < use else ()), *parts[use]]
    if len(shown) <= 2:  # a declaration says little without the lines that use it
        for part in parts[use + 1 : use + 4]:
            if len(shown) + len(part) >= _MAX_LINES:
                break
            shown += part
    used = set(re.findall(r"\w+", " ".join(shown)))
    variables = (m[0] for m in _VARIABLE.finditer(spec) if m[1] in used and m[0] not in shown)
    return [*variables, *shown]


def _uses_form(code: str, form: str) -> bool:
    lines = (iter(re.findall(r"\.(?:from|to)\b|\w+|[<>:!=]+", line.partition("#")[0])) for line in code.splitlines())
    return any(all(word in rest for word in form.split()) for rest in lines)


@cache
def _sections() -> list[tuple[ManualPage, str]]:
    marked = (page for page in pages() if page.path.startswith("docs/") and "<!--@" in page.text)
    return [(page, section) for page in marked for section in page.text.split("\n##")]


@cache
def _explanations() -> dict[str, list[tuple[int, str]]]:
    """The paragraphs about each form, each with the number of its section."""
    found: dict[str, list[tuple[int, str]]] = {}
    for number, (_, section) in enumerate(_sections()):
        for marked in filter(None, map(_MARKED.match, re.split(r"\n\n|\n(?=[*|] )", section))):
            first, *cells = re.sub(r"\[([^\[\]]+)\]\([^)]*\)", r"\1", " ".join(marked["text"].split())).split(" | ")
            text = f"{first}: {cells[-1]}." if marked[0].startswith("|") else " | ".join([first, *cells])
            for form in marked["forms"].split(", "):
                found.setdefault(form, []).append((number, text))
    return found


def forms() -> list[str]:
    return list(_explanations())


def words() -> list[str]:
    """The words of all forms."""
    return sorted({word for form in forms() for word in form.split() if word.isalpha()})


def construct(form: str) -> Construct:
    numbers, paragraphs = zip(*_explanations()[form], strict=True)
    page = _sections()[numbers[0]][0]
    nearest = sorted(enumerate(_sections()), key=lambda each: (each[1][0] != page, abs(each[0] - numbers[0])))
    specs = (
        (spec, place) for _, (place, section) in nearest for spec in _SPEC.findall(section) if _uses_form(spec, form)
    )
    (example,) = islice(specs, 1)  # `next` would silently end the `map` of a caller if there is none
    return Construct(form, paragraphs, page, *example)


def find_constructs(name: str) -> list[Construct]:
    """The construct with this form, regardless of case, or else all whose forms contain it."""
    matching = [form for form in forms() if f" {name} ".lower() in f" {form} ".lower()]
    found = map(construct, [form for form in matching if len(form) == len(name)] or matching)
    return list({each.paragraphs: each for each in found}.values())


def construct_on_line(word: str, line: str) -> Construct | None:
    """The construct to which a word of this line belongs: that with the longest form."""
    matching = [form for form in forms() if word in form.split() and _uses_form(line, form)]
    return construct(max(matching, key=lambda form: len(form.split()))) if matching else None
