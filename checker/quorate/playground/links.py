"""Links that open a spec in the playground. `playground/src/link.js` reads and writes the same format."""

import base64
import json
import re
import zlib
from collections.abc import Mapping

_BLOCK = re.compile(
    r"^(?:<!-- (?P<how>file|added to): (?P<name>\S+\.spec) -->\n)?```(?P<language>\w*)[^\n]*\n(?P<text>.*?)^```$",
    re.MULTILINE | re.DOTALL,
)
_HEAD = re.compile(r"^spec +(?P<name>\w+)", re.MULTILINE)
_NAMES_FILES = re.compile(r"^(spec +\w+ +extends|component)\b", re.MULTILINE)
_IN_GALLERY = re.compile(r"^\| \[[\w/*]+\]\((?P<example>[\w/]+)\.spec\)", re.MULTILINE)


def link_fragment(name: str, text: str, files: Mapping[str, str] | None = None) -> str:
    """The part of a link from `#` on, for a spec with its file name and the files that it can extend."""
    content = json.dumps({"name": name, "text": text, "files": dict(files or {})})
    return "#spec=" + base64.urlsafe_b64encode(zlib.compress(content.encode(), 9)).decode().rstrip("=")


def add_try_links(page: str, address: str, parent: str = "") -> str:
    """A Markdown page with a "Try it" link after each spec, to the playground at `address`.

    A block after `<!-- added to: NAME -->` opens the whole file so far. A spec can extend or use earlier specs of the
    page, and those of its `parent` page.
    """
    files: dict[str, str] = {}

    def link(to: str) -> str:
        return f'<a class="try-it" href="{address}{to}">Try it</a>'

    def linked(block: re.Match[str]) -> str:
        if block["language"] != "spec" and not block["name"]:
            return block[0]
        text = (files[block["name"]] if block["how"] == "added to" else "") + block["text"]
        head = _HEAD.search(text)
        name = block["name"] or _file_name(head["name"] if head else "Example")
        to = link_fragment(name, text, files if _NAMES_FILES.search(text) else None)
        files[name] = text
        return f"```quorate\n{block['text']}```\n\n{link(to)}\n"  # for Pygments, `spec` is the language of RPM

    for block in _BLOCK.finditer(parent):
        linked(block)
    return _IN_GALLERY.sub(lambda line: f"{line[0]} · {link('#example=' + line['example'])}", _BLOCK.sub(linked, page))


def _file_name(spec: str) -> str:
    """`narrow_bridge.spec` for `NarrowBridge`."""
    return re.sub(r"(?<!^)(?=[A-Z])", "_", spec).lower() + ".spec"
