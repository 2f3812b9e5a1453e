"""Prints what programs can use of a release, one line for each fact: `python surface.py PACKAGE`.

A later version keeps a release's surface if it prints all of its lines. This file must run with every release.
"""

import dataclasses
import enum
import inspect
import sys
from importlib import import_module
from importlib.util import find_spec

import click


def surface(package):
    root = import_module(f"{package}.cli.app").quorate
    context = click.Context(root)
    for name in root.list_commands(context):
        yield from _command(name, root.get_command(context, name))
    yield from (f"explain {name}" for name in import_module(f"{package}.explain").names())
    if find_spec(f"{package}.bundle") is not None:
        for page in import_module(f"{package}.bundle.manual").pages():
            yield from (f"explain {name}" for name in (page.name, *getattr(page, "other_names", ())))
    for part in ("", ".record"):
        if find_spec(package + part) is not None:
            module = import_module(package + part)
            for name in module.__all__:
                yield from _name(f"api{part}.{name}", getattr(module, name))


def _command(name, command):
    yield f"command {name}"
    for option in (each for each in command.params if isinstance(each, click.Option)):
        for flag in (*option.opts, *option.secondary_opts, *getattr(option, "former", ())):
            yield f"command {name} {flag}{'' if option.is_flag else ' VALUE'}"
            yield from (f"command {name} {flag} {choice}" for choice in getattr(option.type, "choices", ()))


def _name(path, thing):
    yield path
    if isinstance(thing, enum.EnumMeta):
        yield from (f"{path}.{member.name} = {member.value!r}" for member in thing)
    elif inspect.isfunction(thing):
        yield from _signature(path, thing)
    elif inspect.isclass(thing):
        if dataclasses.is_dataclass(thing):
            yield from (f"{path}.{field.name}" for field in dataclasses.fields(thing) if not field.name.startswith("_"))
        elif "__init__" in vars(thing):
            yield from _signature(path, thing.__init__)
        for name, member in vars(thing).items():
            if not name.startswith("_") and (inspect.isfunction(member) or isinstance(member, property)):
                yield from _name(f"{path}.{name}", member)


def _signature(path, function):
    parameters = inspect.signature(function).parameters.values()
    yield f"{path} requires {[each.name for each in parameters if each.default is each.empty]}"
    for place, each in enumerate(parameters):
        if each.kind is not each.KEYWORD_ONLY:
            yield f"{path} has {each.name} at {place}"
        if isinstance(each.default, bool | int | float | str | None):
            yield f"{path} has {each.name}={each.default!r}"
        else:
            yield f"{path} has {each.name}"


if __name__ == "__main__":
    print(*sorted(set(surface(sys.argv[1]))), sep="\n")
