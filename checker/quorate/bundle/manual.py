"""The pages of the manual, and their text for a reader who has a terminal but no checkout."""

import posixpath
import re
from collections.abc import Container
from functools import cache

from quorate import explain
from quorate.bundle import ROOT
from quorate.support.frozen import frozen

_PATTERNS = ("README.md", "docs/**/*.md", "specs/*.md", "models/*.md", "*.md", "docs/**/*.json")
_DIRECTORY_PAGES = {"specs/README.md": "gallery", "models/README.md": "models"}
_TOPICS = {"docs/results.md": ("exit-codes",)}
"""The other names of pages, for topics that users look for."""
_FENCED = re.compile(r"(^```.*?^```$)", re.MULTILINE | re.DOTALL)
_MARKUP = re.compile(r"^(?:<!--.*?-->|<picture>.*?</picture>)\n|<!--@.*?-->", re.MULTILINE | re.DOTALL)
_REFERENCE = re.compile(r"\[(?P<label>[^\[\]]+)\]\((?P<link>[^)#:]*)(?:#[^)]*)?\)|`(?P<path>[\w/.-]+\.(?:md|json))`")


@frozen
class ManualPage:
    """A page with its path in the repository, such as `docs/language/types.md`."""

    path: str

    @property
    def name(self) -> str:
        """The argument of `quorate explain`, such as `language/types`. A topic of that command keeps its name."""
        whole = _DIRECTORY_PAGES.get(self.path, self.path.removesuffix(".md").lower())
        short = whole.removeprefix("docs/")
        return whole if short in explain.names() else short

    @property
    def other_names(self) -> tuple[str, ...]:
        return _TOPICS.get(self.path, ())

    @property
    def text(self) -> str:
        return (ROOT / self.path).read_text(encoding="utf-8")

    @property
    def title(self) -> str:
        return self.text.partition("\n")[0].removeprefix("# ") if self.path.endswith(".md") else "JSON schema"

    def file_listing(self, file: str) -> str:
        """The content of the fenced block that the page marks with `<!-- file: FILE -->`."""
        _, _, rest = self.text.partition(f"<!-- file: {file} -->\n```")
        assert rest, f"{self.path} does not show {file}"
        return rest.partition("\n")[2].partition("```\n")[0]


@cache
def pages() -> tuple[ManualPage, ...]:
    """All pages, the README first."""
    paths = (path.relative_to(ROOT).as_posix() for pattern in _PATTERNS for path in sorted(ROOT.glob(pattern)))
    return tuple(map(ManualPage, dict.fromkeys(paths)))


def find(name: str) -> ManualPage | None:
    """The page with this name or path, regardless of case. Its directories and the suffix `.md` are optional."""
    wanted = name.lower().removesuffix(".md")
    named = [page for page in pages() if page.name == wanted]
    paths = [(page.path.lower().removesuffix(".md"), page) for page in pages()]
    paths += [(f"docs/{other}", page) for page in pages() for other in page.other_names]
    named += [page for path, page in paths if f"/{path}".endswith(f"/{wanted}")]
    return next(iter(named), None)


def render_for_terminal(text: str, directory: str = "", included: Container[ManualPage] = ()) -> str:
    """Markdown without comments and pictures, in which each reference to a page is the command that prints it.

    Links are relative to `directory`. Fenced blocks are not changed. A link to one of the `included` pages, which
    the reader already has, becomes its label.
    """

    def reference(match: re.Match[str]) -> str:
        if match["path"]:
            return _explain_command(match["path"]) or match[0]
        if not match["link"]:  # a heading of this page
            return match["label"]
        path = posixpath.normpath(posixpath.join(directory, match["link"]))
        return (
            match["label"] if ManualPage(path) in included else f"{match['label']} ({_explain_command(path) or path})"
        )

    parts = _FENCED.split(text)
    parts[::2] = [_REFERENCE.sub(reference, _MARKUP.sub("", prose)) for prose in parts[::2]]
    return "".join(parts)


def _explain_command(path: str) -> str | None:
    if path.startswith("checker/quorate/explain/"):
        return f"`quorate explain {posixpath.basename(path).removesuffix('.md')}`"
    page = ManualPage(path)
    return f"`quorate explain {page.name}`" if page in pages() else None
