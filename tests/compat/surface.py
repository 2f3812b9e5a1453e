"""What programs can use of Quorate, one line for each fact.

`python -m tests.compat.surface` prints the part that the manual names. `surface.txt` has it for the last release.
"""

import dataclasses
import enum
import inspect
import re
from pathlib import Path

import click
import quorate
import quorate.record
from quorate import explain
from quorate.bundle import manual
from quorate.cli import app

ROOT = Path(__file__).parents[2]


def surface():
    """Yield each fact with the words that the manual must have to promise it."""
    context = click.Context(app.quorate)
    for name in app.quorate.list_commands(context):
        yield from _command_facts(name, app.quorate.get_command(context, name))
    pages = (name for page in manual.pages() for name in (page.name, *page.other_names))
    yield from ((f"explain {name}", {name}) for name in (*explain.names(), *pages))
    for module in (quorate, quorate.record):
        for name in module.__all__:
            yield from _api_facts(f"{module.__name__}.{name}", getattr(module, name), {name})


def documented_surface():
    """Return the facts whose words are all in the code blocks and code spans of the README and `docs/`."""
    text = "\n".join(path.read_text(encoding="utf-8") for path in (ROOT / "README.md", *ROOT.glob("docs/**/*.md")))
    code = " ".join(re.findall(r"^```.*?^```|`[^`\n]+`", text, re.MULTILINE | re.DOTALL))
    words = {word for pattern in (r"[\w/-]+", r"\w+", r"\w+\(") for word in re.findall(pattern, code)}
    words.update(re.findall(r"Q\d{4}", text))
    return sorted({fact for fact, needed in surface() if needed <= words})


def _command_facts(name, command):
    yield f"command {name}", {name}
    for option in (each for each in command.params if isinstance(each, click.Option)):
        for flag in (*option.opts, *option.secondary_opts):
            yield f"command {name} {flag}{'' if option.is_flag else ' VALUE'}", {name, flag}
            for choice in getattr(option.type, "choices", ()):
                yield f"command {name} {flag} {choice}", {name, flag, choice}


def _api_facts(path, thing, words):
    yield path, words
    if isinstance(thing, enum.EnumMeta):
        yield from ((f"{path}.{member.name} = {member.value!r}", words) for member in thing)
    elif inspect.isfunction(thing):
        yield from _signature_facts(path, thing, words)
    elif inspect.isclass(thing):
        if dataclasses.is_dataclass(thing):
            yield from ((f"{path}.{field.name}", {field.name}) for field in dataclasses.fields(thing))
        elif "__init__" in vars(thing):
            yield from _signature_facts(path, thing.__init__, {f"{thing.__name__}("})
        for name, member in vars(thing).items():
            if not name.startswith("_") and (inspect.isfunction(member) or isinstance(member, property)):
                yield from _api_facts(f"{path}.{name}", member, {name})


def _signature_facts(path, function, words):
    parameters = inspect.signature(function).parameters.values()
    yield f"{path} requires {[each.name for each in parameters if each.default is each.empty]}", words
    for place, each in enumerate(parameters):
        if each.kind is not each.KEYWORD_ONLY:
            yield f"{path} has {each.name} at {place}", {*words, each.name}
        default = f"={each.default!r}" if isinstance(each.default, bool | int | float | str | None) else ""
        yield f"{path} has {each.name}{default}", {*words, each.name}


if __name__ == "__main__":
    print(*documented_surface(), sep="\n")
