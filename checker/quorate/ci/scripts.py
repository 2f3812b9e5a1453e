"""Reads from the scripts of a project which configurations they give to which modules."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

_END_OF_COMMAND = re.compile(r"\n|;|&&|\|")
_COMMENT = re.compile(r"(?:^|(?<=\s))#.*", re.M)
_UP_TO_VARIABLE = re.compile(r".*\$[^/]*/")


def scripted_modules(scripts: Mapping[Path, str], modules: Sequence[Path], project: Path) -> dict[str, list[Path]]:
    """Return for the absolute path of each configuration X the modules M of the commands with `-config X M`.

    A script can change its directory, so both paths are taken from each directory that has both files. That of the
    script and that of the project take precedence.
    """
    root = Path(os.path.abspath(project))
    by_path = {os.path.abspath(module): module for module in modules}
    directories = sorted({parent for path in by_path for parent in Path(path).parents if parent.is_relative_to(root)})
    by_config: dict[str, list[Path]] = {}

    def resolve(bases: Sequence[Path], config: str, module: str) -> list[tuple[str, Path]]:
        paths = ((os.path.abspath(base / config), os.path.abspath(base / module)) for base in bases)
        return [
            (config_file, by_path[path])
            for config_file, path in paths
            if path in by_path and os.path.isfile(config_file)
        ]

    for script, text in scripts.items():
        for names in dict.fromkeys(_config_module_pairs(text)):
            pairs = resolve([script.parent], *names) or resolve([root], *names) or resolve(directories, *names)
            for config, module in pairs:
                if module not in by_config.setdefault(config, []):
                    by_config[config].append(module)
    return by_config


def _config_module_pairs(script: str) -> Iterator[tuple[str, str]]:
    """Yield the file after each `-config`, with each word of its command that can name the module."""
    for command in _END_OF_COMMAND.split(_COMMENT.sub("", script).replace("\\\n", " ")):
        words = [_UP_TO_VARIABLE.sub("", re.sub("[\"']", "", word)).strip("()`") for word in command.split()]
        if "-config" in words[:-1]:
            position = words.index("-config")
            config = words[position + 1]
            others = words[:position] + words[position + 2 :]
            for word in [argument for argument in others if argument.endswith(".tla")] or words[position + 2 :]:
                yield (
                    config if config.endswith(".tla") else config.removesuffix(".cfg") + ".cfg",
                    word.removesuffix(".tla") + ".tla",
                )
