"""A saved proof: a module that extends the user's with assumptions and lemmas. Importing this file loads no parser.

One of its comments has the options of the proof. It names the user's configuration, so no copy of that gets old.
"""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from quorate.source import Source, Span
from quorate.tla.errors import BadModule
from quorate.tla.lexical import read
from quorate.tla.request import Request

_MARK = "\\* quorate: prove"
_OPTIONS_LINE = re.compile(rf"^{re.escape(_MARK)}\b(.*)$", re.MULTILINE)
_OPTIONS = ("--config", "--lemma", "--without")
_HEADING = "\\* `quorate infer --write` has saved this proof, and can replace it. The next line has its options."


def saved_path(request: Request) -> Path:
    """Return the file for the proof of a request: `LockProved.tla`, or `LockProved_five.tla` for `five.cfg`."""
    module, config = Path(request.path), request.config_path.stem
    if request.is_saved:
        return module
    suffix = "" if config == module.stem else "_" + re.sub(r"\W", "_", config, flags=re.ASCII)
    return module.with_name(f"{module.stem}Proved{suffix}.tla")


def is_saved_proof(path: str | Path) -> bool:
    return os.path.isfile(path) and _OPTIONS_LINE.search(read(str(path)).text) is not None


def with_saved_options(request: Request) -> Request:
    """Return the request with the options in its module, if that is a saved proof. Raises a Refusal for wrong ones."""
    if request.is_saved or not is_saved_proof(request.path):
        return request
    options = _read_options(read(request.path))
    configs = [os.path.normpath(Path(request.path).parent / each) for each in options["--config"]]
    return replace(
        request,
        config=request.config or next(iter(configs), None),
        lemmas=tuple(dict.fromkeys([*options["--lemma"], *request.lemmas])),
        without=tuple(dict.fromkeys([*options["--without"], *request.without])),
        is_saved=True,
    )


def find_saved_proof(request: Request) -> Request | None:
    """Return the request for the saved proof of a module with this configuration, if there is one."""
    if request.is_saved:
        return request
    saved = with_saved_options(replace(request, path=str(saved_path(request)), config=None))
    is_same = os.path.realpath(saved.config_path) == os.path.realpath(request.config_path)
    if not (saved.is_saved and is_same):
        return None
    if not re.search(rf"(?m)^EXTENDS {re.escape(base := Path(request.path).stem)}\b", read(saved.path).text):
        raise BadModule(f"`{saved.path}` does not extend `{base}`", None, f"begin a line with `EXTENDS {base}`")
    return saved


def _read_options(source: Source) -> dict[str, list[str]]:
    line = _OPTIONS_LINE.search(source.text)
    assert line is not None
    try:
        words = shlex.split(line[1])
    except ValueError:
        words = [line[1]]
    if len(words) % 2 or not {*words[::2]} <= {*_OPTIONS}:
        number = source.text.count("\n", 0, line.start()) + 1
        hint = f"write only {', '.join(f'`{each}`' for each in _OPTIONS)}, each with one value"
        raise BadModule(
            "these options of a proof are not valid", Span(source, number, 1, number, len(line[0]) + 1), hint
        )
    pairs = [*zip(words[::2], words[1::2], strict=True)]
    return {option: [value for name, value in pairs if name == option] for option in _OPTIONS}


def saved_text(request: Request, libraries: Sequence[str], declarations: Sequence[str], lemmas: Sequence[str]) -> str:
    """Return the module that has these declarations and names these lemmas. A saved proof keeps what it has."""
    path = saved_path(request)
    pairs = [("--config", Path(os.path.relpath(request.config_path, path.parent)).as_posix())]
    pairs += (("--lemma", each) for each in lemmas)
    pairs += (("--without", each) for each in request.without)
    options = f"{_MARK} {shlex.join(word for pair in pairs for word in pair)}"
    if request.is_saved:
        text = _OPTIONS_LINE.sub(lambda _: options, read(request.path).text, count=1)
        text = re.sub(r"(?m)^EXTENDS [^\n]*\w$", lambda line: ", ".join([line[0], *libraries]), text, count=1)
    else:
        bases = ", ".join([Path(request.path).stem, *libraries])
        text = f"---- MODULE {path.stem} ----\n{_HEADING}\n{options}\nEXTENDS {bases}\n\n====\n"
    end = [*re.finditer("={4,}", text)][-1].start()
    return text[:end] + "".join(f"{each}\n\n" for each in declarations) + text[end:]
