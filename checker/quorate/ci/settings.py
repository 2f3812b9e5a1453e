"""The settings of a project: the table `[tool.quorate]` of `pyproject.toml`, or the file `quorate.toml`.

Unknown settings are errors. msgspec does not check them, because its messages have no suggestion or fix.
"""

import os
import posixpath
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import field, fields, replace
from fnmatch import fnmatchcase
from functools import partial
from pathlib import Path
from typing import Any, Literal, get_args

from quorate.ci.digests import read_text_prefix
from quorate.files import may_be_file, read_toml
from quorate.source import Diagnostic, SpecError, is_configuration, is_module, most_similar
from quorate.support.frozen import frozen
from quorate.support.units import bytes_of, seconds_of

Required = Literal["sampled", "bounded", "exhaustive", "proved"]

FILES = ("quorate.toml", "pyproject.toml")
_FORMER_NAMES = {"timeout": "time-limit"}


@frozen
class JobLimits:
    """Limits and requirements for an instance or proof.

    `timeout` is in seconds, `memory` in bytes, `depth` in steps. With a `depth`, the verdict is bounded. With `hunt`,
    the instance is not explored, but hunted in for so many rounds. `assurance` is the required assurance of an
    instance; `proved` also requires a proof of the spec, with all its liveness properties. With `look`, an instance of
    a spec that holds gets a short look beyond its bounds.
    """

    timeout: float = 600.0
    memory: int | None = None
    depth: int | None = None
    assurance: Required = "exhaustive"
    hunt: int = 0
    look: bool = True


@frozen
class Override:
    """Limits for the instances that match a pattern, `FILE` or `FILE:INSTANCE`."""

    match: str
    values: Mapping[str, Any]


@frozen
class ModuleTable:
    """Modules of TLA+ and their configurations, as patterns. Without any, a module has the one of its own name."""

    path: str
    configs: tuple[str, ...] = ()
    libraries: tuple[str, ...] = ()
    without: tuple[str, ...] = ()
    deadlock: bool = True
    expect_violated: tuple[str, ...] = ()
    lemmas: tuple[str, ...] = ()
    retranslate: bool = False
    limits: Mapping[str, Any] = field(default_factory=dict)


@frozen
class ProjectSettings:
    """The settings of a project. Paths and patterns are relative to `root`.

    `skip` has patterns `FILE` or `FILE:INSTANCE`, and `baseline` has known failures `FILE:INSTANCE:PROPERTY`. For a
    proof, the instance is `proof`.
    """

    root: Path = field(default_factory=Path.cwd)
    file: Path | None = None
    paths: tuple[str, ...] = (".",)
    skip: tuple[str, ...] = ()
    baseline: tuple[str, ...] = ()
    deny_warnings: bool = False
    limits: JobLimits = JobLimits()
    overrides: tuple[Override, ...] = ()
    modules: tuple[ModuleTable, ...] = ()

    def relative(self, file: str | Path) -> str:
        """Return the path of a file from the root, as patterns have it. A link may lead into the project."""
        path = Path(os.path.abspath(file))
        if not path.is_relative_to(self.root) and path.parent.resolve().is_relative_to(self.root):
            path = path.parent.resolve() / path.name
        return Path(os.path.relpath(path, self.root)).as_posix()

    def skips(self, file: str | Path) -> bool:
        """Return whether `skip` has a file as a whole."""
        return any(matches_pattern(pattern, self.relative(file), "") for pattern in self.skip)

    def skips_directory(self, directory: Path) -> bool:
        """Return whether `skip` has a directory, or all files in it."""
        return self.skips(directory) or self.skips(directory / "*")

    def limits_of(self, path: str, name: str, module_limits: Mapping[str, Any] | None = None) -> JobLimits:
        """Return the limits of an instance. `path` is relative to the root.

        The last override wins, also over the `module_limits`.
        """
        limits = replace(self.limits, **module_limits or {})
        for override in self.overrides:
            if matches_pattern(override.match, path, name):
                limits = replace(limits, **override.values)
        return limits

    def with_limits(self, **given: object) -> ProjectSettings:
        """Return the settings, overridden by the limits of a command line that are not None."""
        values = {name: value for name, value in given.items() if value is not None}
        return replace(self, overrides=(*self.overrides, Override("*", values))) if values else self

    def baseline_patterns(self, path: str, name: str) -> tuple[str, ...]:
        """Return the patterns of the baseline for the properties of an instance that have known violations."""
        entries = [pattern.split(":", 2) for pattern in self.baseline]
        return tuple(
            parts[2] if len(parts) == 3 else "*"
            for parts in entries
            if matches_pattern(":".join(parts[:2]), path, name)
        )


def matches_pattern(pattern: str, path: str, name: str, violation: str = "*") -> bool:
    """Return whether a pattern matches an instance of a file and a violation in it. Missing parts match everything."""
    file, *rest = pattern.split(":", 2)  # the name of a component's property has `::`
    wanted = [posixpath.normpath(file), *rest]
    return all(
        fnmatchcase(actual, part_pattern) for actual, part_pattern in zip((path, name, violation), wanted, strict=False)
    )


# --- reading ----------------------------------------------------------------------------------------


def find_settings(start: Path, named: Path | None = None) -> ProjectSettings:
    """Return the settings in the file `named`, or those of the project that contains a directory, or the defaults.

    Raises SpecError (Q0731) if a file is unreadable or invalid.
    """
    if named is not None:
        return read_settings(named, _load_table(named) or {})
    for directory in (start, *start.parents):
        for name in FILES:
            path = directory / name
            if may_be_file(path) and not _is_foreign(path) and (table := _load_table(path)) is not None:
                return read_settings(path, table)
        if (directory / ".git").exists():
            break
    return ProjectSettings(root=start)


def inner_settings(directory: Path, outer: ProjectSettings) -> ProjectSettings | None:
    """Return the settings in a directory, unless the `outer` ones skip their file. Raises SpecError (Q0731)."""
    for path in (directory / name for name in FILES):
        if not (os.path.lexists(path) and may_be_file(path)) or outer.skips(path):
            continue
        if not _is_foreign(path) and (table := _load_table(path)) is not None:
            return read_settings(path, table)
    return None


def _is_foreign(path: Path) -> bool:
    """A `pyproject.toml` that does not mention Quorate need not be valid, as in a template."""
    with suppress(SpecError):  # reading its table reports this
        return path.name == "pyproject.toml" and "quorate" not in read_text_prefix(path)
    return False


def has_settings(directory: Path) -> bool:
    """Return whether a directory has settings of its own, even invalid ones."""
    try:
        return inner_settings(directory, ProjectSettings(directory)) is not None
    except SpecError:
        return True


def _load_table(path: Path) -> dict[str, Any] | None:
    """Return the table of settings in a file, or None if the file has none."""
    try:
        content = read_toml(os.path.abspath(path))
    except SpecError as error:
        raise type(error)(replace(diagnostic, code="Q0731") for diagnostic in error.diagnostics) from None
    except ValueError as error:
        raise _settings_error(path, f"is not valid TOML: {error}") from None
    tools = content.get("tool")
    table = tools.get("quorate") if isinstance(tools, dict) else None
    if table is not None and not isinstance(table, dict):
        raise _settings_error(path, "has a `tool.quorate` that is not a table")
    if path.name == "pyproject.toml":
        return table
    if table is None:
        return content
    outside = {name: value for name, value in content.items() if name != "tool"}
    if twice := outside.keys() & table.keys():
        raise _settings_error(path, f"has `{min(twice)}` both inside and outside of `[tool.quorate]`")
    return outside | table


def read_settings(path: Path, table: Mapping[str, Any]) -> ProjectSettings:
    """Return the settings in a table of a file. Raises SpecError (Q0731) with all its errors."""
    problems: list[Diagnostic] = []
    parsers = {
        "paths": _parse_texts,
        "skip": _parse_texts,
        "baseline": _parse_texts,
        "deny-warnings": _parse_flag,
        "override": _parse_tables,
    }
    values = _parse_table(path, table, {**parsers, "module": _parse_tables, **_LIMITS}, problems)
    values["modules"] = tuple(_module_table(path, entry, problems) for entry in values.pop("module", ()))
    overrides = []
    for entry in values.pop("override", ()):
        given = _parse_table(path, entry, {"match": _parse_text, **_LIMITS}, problems)
        if "match" not in given:
            problems.append(
                _settings_diagnostic(path, 'each `override` needs `match`, such as `match = "specs/raft.spec"`')
            )
        else:
            overrides.append(Override(given.pop("match"), given))
    if problems:
        raise SpecError(problems)
    limits = JobLimits(**{name: values.pop(name) for name in map(_field_name, _LIMITS) if name in values})
    return ProjectSettings(path.parent.resolve(), path, limits=limits, overrides=tuple(overrides), **values)


def _module_table(path: Path, table: Mapping[str, Any], problems: list[Diagnostic]) -> ModuleTable:
    lists = dict.fromkeys(("configs", "libraries", "without", "expect-violated", "lemmas"), _parse_texts)
    given = _parse_table(
        path,
        table,
        {"path": _parse_text, **lists, "deadlock": _parse_flag, "retranslate": _parse_flag, **_LIMITS},
        problems,
    )
    if not is_module(module := given.pop("path", "")):
        problems.append(
            _settings_diagnostic(path, 'each `module` needs the `path` of a module, such as `path = "tla/Raft.tla"`')
        )
    for config in (
        config for config in given.get("configs", ()) if not (is_configuration(config) or is_module(config))
    ):
        problems.append(
            _settings_diagnostic(path, f"the configuration `{config}` does not end in `.cfg`", "rename it, as for TLC")
        )
    limits = {name: given.pop(name) for name in map(_field_name, _LIMITS) if name in given}
    return ModuleTable(module, limits=limits, **given)


def _parse_table(
    path: Path, table: Mapping[str, Any], parsers: Mapping[str, Callable[[Any], Any]], problems: list[Diagnostic]
) -> dict[str, Any]:
    """Return the parsed values of a table by the names of their fields, and add its errors to `problems`."""
    values = {}
    for written, value in table.items():
        name = _FORMER_NAMES.get(written, written)
        if name != written and name in table:
            problems.append(
                _settings_diagnostic(path, f"`{written}` and `{name}` are the same setting", f"remove `{written}`")
            )
        if name not in parsers:
            hint = (
                _suggest_setting(name, parsers)
                or f"the settings are {', '.join(f'`{setting}`' for setting in parsers)}"
            )
            problems.append(_settings_diagnostic(path, f"there is no setting `{name}`", hint))
            continue
        try:
            values[_field_name(name)] = parsers[name](value)
        except ValueError as error:
            problems.append(_settings_diagnostic(path, f"`{written}`: {error}"))
    return values


def _suggest_setting(name: str, settings: Iterable[str]) -> str | None:
    close = most_similar(name, [*settings, *_FORMER_NAMES])
    return f"did you mean `{_FORMER_NAMES.get(close, close)}`?" if close else None


def _field_name(setting: str) -> str:
    return "timeout" if setting == "time-limit" else setting.replace("-", "_")


def _settings_diagnostic(path: Path, message: str, hint: str | None = None) -> Diagnostic:
    return Diagnostic("Q0731", f"`{path}`: {message}", hint=hint)


def _settings_error(path: Path, what: str) -> SpecError:
    return SpecError([Diagnostic("Q0731", f"`{path}` {what}", hint="see `quorate explain Q0731` for the settings")])


# --- values -----------------------------------------------------------------------------------------


def _parse_text(value: object) -> str:
    if not isinstance(value, str) or not value:
        raise ValueError(f"{value!r} is not a non-empty string")
    return value


def _parse_texts(value: object) -> tuple[str, ...]:
    if not isinstance(value, list):
        raise ValueError(f"{value!r} is not a list of strings")
    return tuple(map(_parse_text, value))


def _parse_tables(value: object) -> tuple[dict[str, Any], ...]:
    if not isinstance(value, list) or not all(isinstance(item, dict) for item in value):
        raise ValueError("write each as a table in double brackets, such as `[[tool.quorate.override]]`")
    return tuple(value)


def _parse_flag(value: object) -> bool:
    if not isinstance(value, bool):
        raise ValueError(f"{value!r} is neither `true` nor `false`")
    return value


def _parse_timeout(value: object) -> float:
    return seconds_of(
        str(value) if isinstance(value, int | float) and not isinstance(value, bool) else _parse_text(value)
    )


def _parse_count(what: str, value: object) -> int:
    if not isinstance(value, int) or isinstance(value, bool) or value < 0:
        raise ValueError(f"{value!r} is not a number of {what}")
    return value


def _parse_assurance(value: object) -> str:
    if value not in get_args(Required):
        raise ValueError(f"{value!r} is not one of {', '.join(get_args(Required))}")
    return str(value)


_LIMITS: dict[str, Callable[[Any], Any]] = {
    "time-limit": _parse_timeout,
    "memory": lambda value: bytes_of(_parse_text(value)),
    "depth": partial(_parse_count, "steps"),
    "assurance": _parse_assurance,
    "hunt": partial(_parse_count, "rounds, such as 20"),
    "look": _parse_flag,
}
assert set(map(_field_name, _LIMITS)) == {f.name for f in fields(JobLimits)}
