"""The options of a translation, which a file gives as `PlusCal options (wf, label)`."""

import re
from dataclasses import replace
from enum import Enum

from quorate.source import Source, Span, did_you_mean
from quorate.support.frozen import frozen
from quorate.tla.errors import BadAlgorithm
from quorate.tla.read.lexical import Places

_STATEMENT = re.compile(r"(?<!\S)PlusCal(?![^\W\d])\S*\s+options\b(?:\s*\(([^()]*)\))?")
"""As in `pcal`, a blank must precede it, and only the first `PlusCal options` counts, even if no list follows."""
_WITHOUT_EFFECT = ("unixEOL", "debug")
_WITH_VALUE = ("labelRoot", "lineWidth", "version")
_OTHER_OPTIONS = ("termination", "label", "reportLabels", "noDoneDisjunct")


class FairnessOption(Enum):
    WEAK = "wf"
    STRONG = "sf"
    NEXT = "wfNext"
    NONE = "nof"


@frozen
class Options:
    """The options of a translation.

    `termination` is the place of this option.
    Unless it `keeps_pc`, the translation of infinite loops has no `pc`. By default, `has_done_step` is derived.
    """

    fairness: FairnessOption | None = None
    termination: Span | None = None
    adds_labels: bool = False
    label_root: str = "Lbl_"
    keeps_pc: bool = False
    has_done_step: bool | None = None
    writes_config: bool = True


def read_options(source: Source) -> Options:
    """Return the options in a file. Raises BadAlgorithm."""
    options = Options()
    statement = _STATEMENT.search(source.text)
    if statement is None or statement[1] is None:
        return options
    words = re.compile(r"[^\s,]+").finditer(source.text, *statement.span(1))
    fairness_options = {option.value: option for option in FairnessOption}
    for match in words:
        name = match[0].removeprefix("-")
        span = Places(source).span(*match.span())
        value = ""
        if name in _WITH_VALUE:
            value = argument[0] if (argument := next(words, None)) else ""
            if not re.fullmatch(r"[A-Za-z_]\w*" if name == "labelRoot" else r"\d{1,9}(\.\d{1,9})?", value):
                what = "a name" if name == "labelRoot" else "a number"
                raise BadAlgorithm(f"the option `{name}` needs {what}", span, "write it after the option")
        if name in fairness_options:
            if options.fairness not in (None, fairness_options[name]):
                raise BadAlgorithm(f"`{name}` is a second option for fairness", span, "delete one of them")
            options = replace(options, fairness=fairness_options[name])
        elif name == "termination":
            options = replace(options, termination=span)
        elif name in ("label", "reportLabels"):
            options = replace(options, adds_labels=True)
        elif name == "nocfg":
            options = replace(options, writes_config=False)
        elif name == "labelRoot":
            options = replace(options, label_root=value)
        elif name == "noDoneDisjunct":
            options = replace(options, has_done_step=False)
        elif name == "version":
            options = replace(options, keeps_pc=float(value) < 1.5 and not re.fullmatch(r"1\.1\d", value))
        elif name not in (*_WITHOUT_EFFECT, *_WITH_VALUE):
            hint = did_you_mean(name, (*fairness_options, *_WITH_VALUE, *_OTHER_OPTIONS)) or "delete it"
            raise BadAlgorithm(f"`{name}` is not an option of PlusCal that a file can have", span, hint)
    return options
