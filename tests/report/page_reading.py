"""A strict HTML parser for tests: every element must be closed where it was opened, and scripts are kept separate."""

from html.parser import HTMLParser

VOID = {"meta", "input", "br", "hr", "link", "img"}


class Reading(HTMLParser):
    """The content of a page: its elements, its text by block, and the text of its scripts."""

    def __init__(self, text: str) -> None:
        super().__init__(convert_charrefs=True)
        self.open: list[str] = []
        self.tags: list[tuple[str, dict[str, str | None]]] = []
        self.lines: list[str] = [""]
        self.scripts: list[tuple[dict[str, str | None], str]] = []
        self.feed(text)
        self.close()
        assert self.open == [], "elements that are never closed"

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.tags.append((tag, dict(attrs)))
        if tag not in VOID:
            self.open.append(tag)
        if tag == "script":
            self.scripts.append((dict(attrs), ""))
        if tag in ("p", "li", "h1", "h2", "tr", "option", "legend", "label", "summary"):
            self.lines.append("")

    def handle_startendtag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.tags.append((tag, dict(attrs)))

    def handle_endtag(self, tag: str) -> None:
        assert self.open and self.open[-1] == tag, f"</{tag}> closes <{self.open[-1:]}>"
        self.open.pop()
        if tag in ("title", "th", "td"):
            self.lines[-1] += "  "

    def handle_data(self, data: str) -> None:
        if "script" in self.open:
            attrs, text = self.scripts[-1]
            self.scripts[-1] = (attrs, text + data)
        elif "style" not in self.open and "title" not in self.open:
            self.lines[-1] += " ".join(data.split()) + (" " if data[-1:].isspace() else "")

    @property
    def text(self) -> str:
        return "\n".join(line.strip() for line in self.lines if line.strip())

    def values(self, attribute: str) -> list[str]:
        return [value for _, attrs in self.tags if (value := attrs.get(attribute)) is not None]
