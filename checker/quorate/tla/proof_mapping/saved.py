"""A saved proof: a module that extends the user's with assumptions and lemmas. Importing this file loads no parser.

One of its comments has the options of the proof. It names the user's configuration, so no copy of that gets old.
A saved proof belongs to the module that it extends and to that configuration, whatever the name of its file is.
"""

import os
import re
import shlex
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import count
from pathlib import Path

from quorate.files import UnreadableFile, may_be_file
from quorate.source import Source, SpecError
from quorate.support.checksums import CONDITION, is_as_written, with_checksum
from quorate.support.frozen import frozen
from quorate.tla.errors import BadModule
from quorate.tla.read.lexical import Places, module_starts, read_source, separate_comments
from quorate.tla.request import ModuleOptions, Request
from quorate.verdict.repair import TextChange

_OPTIONS_MARK = "\\* quorate: prove"
_OPTIONS_LINE = re.compile(rf"^{re.escape(_OPTIONS_MARK)}\b(.*)$", re.MULTILINE)
_OPTIONS, _RETRANSLATE = ("--config", "--lemma", "--without"), "--retranslate"
_HEADING = f"\\* `quorate infer --write` has saved this proof, and replaces it {CONDITION}"
_EXTENDS = re.compile(r"\bEXTENDS\s+(\w+(?:\s*,\s*\w+)*)")


@frozen
class Additions:
    """What a search adds to a saved proof: modules to extend, declarations, and the options that apply to them."""

    libraries: Sequence[str]
    declarations: Sequence[str]
    options: ModuleOptions


# --- reading ----------------------------------------------------------------------------------------


def is_saved_proof(path: str | Path, if_unreadable: bool = False) -> bool:
    """Whether a file is a saved proof. `if_unreadable` is the answer for a file whose text is unknown."""
    try:
        return may_be_file(path) and _OPTIONS_LINE.search(read_source(str(path)).text) is not None
    except SpecError as error:
        return if_unreadable and isinstance(error, UnreadableFile)


def saved_proofs_in(directory: Path, if_unreadable: bool = False) -> list[str]:
    return [str(path) for path in sorted(directory.glob("*.tla")) if is_saved_proof(path, if_unreadable)]


def extended_modules(proof: str) -> list[str]:
    """Return the files beside a saved proof that it extends."""
    clause = _EXTENDS.search(_code_only(read_source(proof)))
    paths = (Path(proof).with_name(f"{name}.tla") for name in re.findall(r"\w+", clause[1] if clause else ""))
    return [str(path) for path in paths if may_be_file(path)]


def proved_module(saved: Request) -> str | None:
    """Return the name of the module that a saved proof is about: that of its configuration, or else its first one."""
    names = [Path(path).stem for path in extended_modules(saved.path)]
    return saved.config_path.stem if saved.config_path.stem in names else next(iter(names), None)


def with_saved_options(request: Request) -> Request:
    """Return the request with the options in its module, if that is a saved proof. Raises a Refusal for wrong ones."""
    if request.is_saved or not is_saved_proof(request.path):
        return request
    options = _read_options(read_source(request.path))
    configs = [os.path.normpath(Path(request.path).parent / config) for config in options.configs]
    saved_without = tuple(name for name in dict.fromkeys(options.without) if name not in request.without)
    return replace(
        request,
        config=request.config or next(iter(configs), None),
        lemmas=tuple(dict.fromkeys([*options.lemmas, *request.lemmas])),
        without=(*saved_without, *request.without),
        saved_without=saved_without,
        retranslate=request.retranslate or options.retranslate,
        is_saved=True,
    )


def saved_config(proof: str) -> Path:
    return with_saved_options(Request(proof)).config_path


def is_proof_of(proof: str, request: Request) -> bool:
    """Whether a saved proof is or extends the module of a request, and names its configuration."""
    modules = map(os.path.realpath, (proof, *extended_modules(proof)))
    if os.path.realpath(request.path) not in modules:
        return False
    return os.path.realpath(saved_config(proof)) == os.path.realpath(request.config_path)


def find_saved_proof(request: Request, list_proofs: Callable[[Path], list[str]] = saved_proofs_in) -> Request | None:
    """Return the request for the saved proof of a module with this configuration. Raises a Refusal if it has two."""
    if request.is_saved:
        return request
    proofs = [proof for proof in list_proofs(Path(request.path).parent) if is_proof_of(proof, request)]
    if proofs[1:]:
        message = f"`{proofs[0]}` and `{proofs[1]}` are both saved proofs for `{request.config_path}`"
        raise BadModule(message, None, "delete one of them")
    return with_saved_options(replace(request, path=proofs[0], config=None)) if proofs else None


def _read_options(source: Source) -> ModuleOptions:
    line = _OPTIONS_LINE.search(source.text)
    assert line is not None
    try:
        words = shlex.split(line[1])
    except ValueError:
        words = [line[1]]
    paired = [word for word in words if word != _RETRANSLATE]
    place = Places(source).span(*line.span())
    if len(paired) % 2 or not {*paired[::2]} <= {*_OPTIONS}:
        hint = f"write only `{_RETRANSLATE}`, and {', '.join(f'`{name}`' for name in _OPTIONS)}, each with one value"
        raise BadModule("these options of a proof are not valid", place, hint)
    pairs = [*zip(paired[::2], paired[1::2], strict=True)]
    configs, lemmas, without = ([value for name, value in pairs if name == option] for option in _OPTIONS)
    if configs[1:]:
        raise BadModule("a saved proof has only one `--config`", place, "save a proof for each configuration")
    return ModuleOptions(configs, without=without, lemmas=lemmas, retranslate=_RETRANSLATE in words)


def _code_only(source: Source) -> str:
    """Return the text with blanks in place of all that is not the code of its module. Each offset stays."""
    narrow = Source(source.name, re.sub(r"[^\n -~]", " ", source.text))
    return separate_comments(narrow, next(iter(module_starts(narrow)), 0)).code


# --- writing ----------------------------------------------------------------------------------------


def saved_path(request: Request) -> Path:
    """Return the file for the proof of a request: the one that it has, or else one that no other proof has."""
    if saved := find_saved_proof(request):
        return Path(saved.path)
    return next(path for path in _usual_paths(request) if not is_saved_proof(path))


def _usual_paths(request: Request) -> Iterator[Path]:
    """Yield `LockProved.tla`, or `LockProved_five.tla` for `five.cfg`, and then this name with numbers."""
    module = Path(request.path)
    config = request.config_path.stem
    suffix = "" if config == module.stem else "_" + re.sub(r"\W", "_", config, flags=re.ASCII)
    for number in count(1):
        yield module.with_name(f"{module.stem}Proved{suffix}{f'_{number}' if number > 1 else ''}.tla")


def is_unedited(proof: str) -> bool:
    """Whether a saved proof still has the text that `new_proof_text` has returned."""
    return is_as_written(read_source(proof).text)


def new_proof_text(path: Path, request: Request, additions: Additions) -> str:
    """Return the text of a saved proof that extends the module of a request."""
    config = Path(os.path.relpath(request.config_path, path.parent)).as_posix()
    options = shlex.join(["--config", config, *_new_option_words(additions.options, ModuleOptions())])
    bases = ", ".join([Path(request.path).stem, *additions.libraries])
    head = f"---- MODULE {path.stem} ----\n{_HEADING}.\n{_OPTIONS_MARK} {options}\nEXTENDS {bases}"
    return with_checksum("\n\n".join([head, *additions.declarations, "====\n"]))


def proof_insertions(proof: str, additions: Additions) -> list[TextChange]:
    """Return the changes that add to a saved proof, in order. They delete nothing."""
    source = read_source(proof)
    code, places = _code_only(source), Places(source)
    words = _new_option_words(additions.options, _read_options(source))
    texts = {len(code.rstrip().rstrip("=")): "".join(f"{declaration}\n\n" for declaration in additions.declarations)}
    if words and (line := _OPTIONS_LINE.search(source.text)):
        texts[line.end()] = f" {shlex.join(words)}"
    if clause := _EXTENDS.search(code):
        texts[clause.end()] = "".join(f", {name}" for name in additions.libraries)
    spans = ((places.span(offset, offset), text) for offset, text in sorted(texts.items()))
    return [TextChange(at.line, at.column, at.line, at.column, text) for at, text in spans]


def _new_option_words(options: ModuleOptions, saved: ModuleOptions) -> list[str]:
    """Return the command-line words for the options that the saved ones lack."""
    pairs = [("--lemma", name) for name in options.lemmas if name not in saved.lemmas]
    pairs += (("--without", name) for name in options.without if name not in saved.without)
    flags = [_RETRANSLATE] if options.retranslate and not saved.retranslate else []
    return [*(word for pair in dict.fromkeys(pairs) for word in pair), *flags]
