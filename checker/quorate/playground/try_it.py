"""The Markdown extension that adds "Try it" links to the documentation site. `zensical.toml` names it."""

from pathlib import Path
from typing import Any

from markdown import Extension  # type: ignore[import-untyped]
from markdown.preprocessors import Preprocessor  # type: ignore[import-untyped]

from quorate.playground.links import add_try_links

_BEFORE_FENCES = 35  # a priority of Python-Markdown


class _Links(Preprocessor):  # type: ignore[misc]
    def run(self, lines: list[str]) -> list[str]:
        context = self.md.preprocessors["rendering_context"]
        path = context.page.path
        parent = Path(context.config["root_dir"], f"{Path(path).parent}.md")  # `a.md` for `a/b.md`
        before = parent.read_text(encoding="utf-8") if parent.exists() else ""
        return add_try_links("\n".join(lines), "../" * path.count("/") + "playground/", before).split("\n")


class TryIt(Extension):  # type: ignore[misc]
    def extendMarkdown(self, md: Any) -> None:
        md.preprocessors.register(_Links(md), "try_it", _BEFORE_FENCES)
