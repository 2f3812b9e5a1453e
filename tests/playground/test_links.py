"""The "Try it" links of the documentation open complete specs."""

import base64
import json
import re
import zlib
from types import SimpleNamespace

import markdown
import pytest
from quorate.playground.answers import Request, answer
from quorate.playground.links import add_try_links

from tests.catalogue import SPECS
from tests.pages import ROOT, blocks


def links(page: str, kind: str) -> list[str]:
    text, parent = ((ROOT / name).read_text("utf-8") for name in (page, "docs/language.md"))
    return re.findall(rf'href="there/#{kind}=(.*?)"', add_try_links(text, "there/", parent))


@pytest.mark.parametrize(
    "page",
    [
        "docs/tutorial.md",
        "docs/language.md",
        "docs/language/extending.md",
        "docs/language/liveness.md",
        "docs/language/components.md",
    ],
)
def test_additions_and_extensions_come_with_the_earlier_blocks(page: str) -> None:
    shown = [block for block in blocks(ROOT / page) if block.language == "spec" or block.mark.endswith(".spec")]
    assert shown
    for block, link in zip(shown, links(page, "spec"), strict=True):
        request = Request("lint", **json.loads(zlib.decompress(base64.urlsafe_b64decode(link + "=="))))
        assert request.text.endswith(block.text)
        assert [mark for mark in answer(request, print)["marks"] if mark["severity"] == "error"] == []


def test_the_gallery_links_to_each_example() -> None:
    assert {ROOT / "specs" / f"{name}.spec" for name in links("specs/README.md", "example")} == set(SPECS)


def test_the_site_links_from_a_nested_page_to_the_playground() -> None:
    page = "docs/language/liveness.md"
    site = markdown.Markdown(extensions=["fenced_code", "quorate.playground.try_it:TryIt"])
    context = SimpleNamespace(page=SimpleNamespace(path=page), config={"root_dir": ROOT}, run=lambda lines: lines)
    site.preprocessors.register(context, "rendering_context", 100)  # as Zensical does
    html = site.convert((ROOT / page).read_text("utf-8"))
    assert re.findall(r'href="../../playground/#spec=(.*?)"', html) == links(page, "spec") != []
