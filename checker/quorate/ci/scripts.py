"""Reads from the scripts of a project which configurations they give to which modules.

No script is run or fully parsed. A variable can have any name that a script mentions, so no pair is missed.
"""

import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import product
from pathlib import Path

_END_OF_COMMAND = re.compile(r"\n|;|&&|\|")
_COMMENT = re.compile(r"(?:^|(?<=\s))#.*", re.M)
_EXPANSION = re.compile(
    r"\$?\{\{\s*([\w.-]+).*?\}\}"  # of GitHub and of `just`
    r"|\$\$?\([^()\n]*\$[({]?(\w+|[<*@^])[^()\n]*\)+"  # `$(basename $file)`
    r"|\$\$?[({](\w+)[^)}\n]*[)}]|\$\$?(\w+|[<*@^])"
)
_VARIABLE = re.compile(r"\$\{(\w+)\}")
_ASSIGNMENT = re.compile(r"(?<![\w-])(\w+) ?[:?+]?= ?(\S*)")
_BEFORE_NAME = re.compile(r".*=|.*\$[^/]*/")
"""The left side of an assignment, and directories up to a variable."""
_MENTION = re.compile(r"\$\w+|\$\*|[\w./*?-]+")
_VARYING = re.compile(r"\$\S*\.(tla|cfg)|\bfor\b|^\s*(export )?\w+=(?!.*-config)")
"""A command whose files can be used with other files than its own."""
_LISTING = re.compile(r"(\$\(|`)(ls|cat)\b|\bwhile\b.*\bread\b")
"""A source of names that the script does not mention."""
_ANY_MODULE = "${_module}"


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
        config = config if config.endswith(".tla") else _without_suffix(config) + ".cfg"
        module = _without_suffix(module) + ".tla"
        paths = ((os.path.abspath(base / config), os.path.abspath(base / module)) for base in bases)
        return [
            (config_file, by_path[path])
            for config_file, path in paths
            if path in by_path and os.path.isfile(config_file)
        ]

    for script, text in scripts.items():
        for names in dict.fromkeys(pair for command in _commands(text) for pair in _config_module_pairs(command)):
            pairs = resolve([script.parent], *names) or resolve([root], *names) or resolve(directories, *names)
            for config, module in pairs:
                if module not in by_config.setdefault(config, []):
                    by_config[config].append(module)
    return by_config


def possible_pairs(
    scripts: Iterable[str], modules: Sequence[Path], configs: Sequence[Path]
) -> Iterator[tuple[Path, Path]]:
    """Yield the pairs of a configuration and a module that the scripts may run, also in loops or through variables."""
    stems = {module.stem for module in modules}
    templates = dict[tuple[str, str], None]()
    mentions = set[str]()
    for text in scripts:
        templates |= dict.fromkeys(pair for command in _commands(text) for pair in _config_module_pairs(command))
        for command in _END_OF_COMMAND.split(_without_comments(text)):
            words = {word for word in _MENTION.findall(command) if not word.startswith("$") and "**" not in word}
            own_configs = [word for word in words if re.search(r"\w\.cfg$", word)]
            own_modules = [word for word in words if Path(word.removesuffix(".tla")).name in stems]
            if len(own_configs) == len(own_modules) == 1 and not _VARYING.search(command):
                templates[own_configs[0], own_modules[0]] = None  # as in the call of a function
            elif "-config" not in words or "$" in command or not own_modules:
                mentions |= words
        if _LISTING.search(_without_comments(text)):
            mentions.add("*.tla")
    templates[_ANY_MODULE, _ANY_MODULE] = None  # a command without `-config`
    for config_word, module_word in templates:
        config_names = _match_files(config_word, configs, _values(mentions, config_word, module_word, ".cfg"))
        module_names = _match_files(module_word, modules, _values(mentions, module_word, config_word, ".tla"))
        for (config_values, files), (module_values, namesakes) in product(config_names, module_names):
            if all(module_values.get(variable, value) == value for variable, value in config_values.items()):
                yield from ((config, nearest_file(namesakes, config)) for config in files)
                if config_word != _ANY_MODULE:  # a script can run each namesake, as in `$dir/M.tla`
                    yield from ((nearest_file(files, module), module) for module in namesakes)


def nearest_file(files: Iterable[Path], origin: Path) -> Path:
    """Return the file that shares the most directories with another, and of those the one that is least deep."""

    def distance(file: Path) -> tuple[int, int]:
        return Path(os.path.relpath(file, origin.parent)).parts.count(os.pardir), len(file.parts)

    return min(files, key=distance)


def _values(mentions: set[str], word: str, partner: str, suffix: str) -> str:
    """Return a pattern for the values of the variables in a word for a file with this suffix."""
    files = {mention for mention in mentions if mention.endswith(suffix) and Path(mention).name != suffix}
    others = (mention for mention in mentions if not re.search(r"[*?]|\.(tla|cfg)$", mention))
    plain = {name for mention in others for name in (mention, *re.findall(r"\w+", mention))}  # as in `Lock.out`
    if {*_VARIABLE.findall(word)} & {*_VARIABLE.findall(partner)}:
        files = {mention for mention in mentions if mention.endswith((".tla", ".cfg"))}
    elif files and suffix == ".cfg" and not word.endswith(suffix):
        plain = set()
    names = {re.escape(Path(_without_suffix(mention)).name.lstrip("-")) for mention in files | plain}
    return "|".join(sorted(name.replace(r"\*", "[^/]*").replace(r"\?", "[^/]") for name in names if name)) or "(?!)"


def _match_files(word: str, files: Iterable[Path], values: str) -> list[tuple[dict[str, str], list[Path]]]:
    """Return the files that a word can name, grouped by the values that its variables have for them."""
    pattern, variables = r"(?:.*/)?", list[str]()
    for index, part in enumerate(_VARIABLE.split(re.sub(r"^(\.*/)+", "", _without_suffix(word)))):
        pattern += f"({values})" if index % 2 else re.escape(part).replace(r"\*", "[^/]*")
        variables += [part] * (index % 2)
    groups = dict[tuple[str, tuple[str, ...]], list[Path]]()
    for file in files:
        if match := re.fullmatch(pattern, Path(os.path.abspath(file)).with_suffix("").as_posix()):
            groups.setdefault((file.name, match.groups()), []).append(file)
    return [(dict(zip(variables, taken, strict=True)), group) for (_, taken), group in groups.items()]


def _commands(script: str) -> list[str]:
    """Return the commands without quotes, and with each variable as `${NAME}`. An alias of another one is replaced."""
    text = re.sub("[\"']", "", _EXPANSION.sub(_plain_variable, _without_comments(script)))
    assignments = _ASSIGNMENT.findall(text)
    for name, value in assignments:
        if "$" in value and len(value) < 200 and [other for other, _ in assignments].count(name) == 1:
            text = text.replace(f"${{{name}}}", value.rstrip(";"))
    return _END_OF_COMMAND.split(text)


def _without_comments(script: str) -> str:
    return _COMMENT.sub("", script).replace("\\\n", " ")


def _plain_variable(expansion: re.Match[str]) -> str:
    """All automatic variables of Make become one, because they have the same stem."""
    return "${" + re.sub(r"\W", "_", next(filter(None, expansion.groups()))) + "}"


def _config_module_pairs(command: str) -> Iterator[tuple[str, str]]:
    """Yield the word after `-config`, with each word of the command that can name the module."""
    words = [_BEFORE_NAME.sub("", word).strip("()`[],") for word in command.split()]
    if "-config" in words[:-1]:
        position = words.index("-config")
        later = words[position + 2 :]
        modules = [word for word in words[:position] + later if word.endswith(".tla")]
        modules = modules or [word for word in later if re.match(r"[A-Za-z_$./]", word)]
        yield from ((words[position + 1], module) for module in modules or [_ANY_MODULE])


def _without_suffix(word: str) -> str:
    return re.sub(r"\.(tla|cfg)$", "", word)
