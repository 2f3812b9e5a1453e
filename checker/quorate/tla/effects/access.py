"""The files and environment variables that a module may use. SECURITY.md states these rules."""

import os
import re
from pathlib import Path

from quorate.support import checkout
from quorate.support.checkout import ALLOW_VARIABLE
from quorate.tla.effects.operators import OUTPUT_SUFFIXES, Effect
from quorate.tla.errors import Forbidden, Undefined, Unsupported
from quorate.tla.request import Request

_USE_OF_ENVIRONMENT = re.compile(
    r"""
      \bIOEnv \s* (?: \. \s* (\w+) | \[ \s* "([^"\\]+)" \s* \] | ==(?!=) | <- )
    | (?: \b(?:IF|THEN|ELSE|CASE|IN|ASSUME) | /\\ | \\/ | == | => | -> | \[\] | << | [(,:~∧\u2228¬≜] )  # weak operators
      \s* "([^"\\]+)" \s* (?: \\in | \\notin | [∈∉] ) \s* DOMAIN (?: \s+ IOEnv\b (?!\s*[.\[]) | \s* \( IOEnv \) )
    | (?P<other> \bIOEnv\b )
    """,
    re.VERBOSE,
)
"""Each `IOEnv`. It depends only on the variable that it spells out, or it is being defined, or it is an `other` use."""


class AccessPolicy:
    """Decides what the model of a request may read and write. `code` is the text of its modules and configuration."""

    def __init__(self, request: Request, code: str) -> None:
        self._is_tlc = request.replaces_tlc
        self._code = code
        self._home = Path(request.path).parent
        self._variables = checkout.allowed_variables()
        self._directories = [Path(), self._home, *checkout.allowed_directories()]

    def read_environment(self) -> dict[str, str]:
        """Return the variables that the module sees.

        Raises Forbidden if it could ask for another one that is set, because it would silently take its default.
        """
        if self._is_tlc:
            return dict(os.environ)
        uses = [*_USE_OF_ENVIRONMENT.finditer(self._code)]
        if any(use["other"] for use in uses):
            message = "only `quorate tlc` lets a module use all of `IOEnv`, or compute the name of a variable"
            raise Forbidden(message, None, 'write each use as `IOEnv.NAME` or `("NAME" \\in DOMAIN IOEnv)`')
        named = {name for use in uses for name in use.groups()}
        visible = {name: text for name, text in os.environ.items() if name in named}
        for name in sorted(visible.keys() - self._variables):
            if checkout.is_distrusted() or not self._names_project_file(visible[name]):
                why = " under `ci` and pytest" if checkout.is_distrusted() else ", which names no file of the project"
                message = f"a module may not read the environment variable `{name}`{why}"
                raise Forbidden(message, None, f"if it is no secret, allow it: `{ALLOW_VARIABLE}={name}`")
        return visible

    def find_input(self, name: str) -> Path:
        """Return the path of a file to read. Raises Forbidden, and Undefined for a pipe or a device."""
        path = self._locate(name)
        if not self._is_tlc and not self._is_in_project(path):
            message = f"a module may not read `{name}`, which is hidden or outside of the project"
            raise Forbidden(message, None, f"allow its directory: `{ALLOW_VARIABLE}={os.path.dirname(name) or '.'}/`")
        if os.path.exists(path) and not os.path.isfile(path):
            raise Undefined(f"`{name}` is not a regular file", None, "save the log in a file")
        return path

    def find_output(self, effect: Effect, name: str) -> Path:
        """Return the real path of a file to write. Raises Unsupported and Forbidden."""
        if not self._is_tlc:
            raise Unsupported(f"only `quorate tlc` lets a module write `{name}`", None, "use that command")
        suffixes = OUTPUT_SUFFIXES[effect]
        if not self._is_in_project(Path(name)) or not os.path.realpath(name).endswith(suffixes):
            kinds = " or ".join(f"`{suffix}`" for suffix in suffixes)
            hint = f"write a {kinds} file in the project, or allow its directory with `{ALLOW_VARIABLE}=DIR/`"
            raise Forbidden(f"a module may not write `{name}`", None, hint)
        return Path(os.path.realpath(name))

    def _locate(self, name: str) -> Path:
        """TLC looks only in the working directory. Other commands can run anywhere, so they also look at the module."""
        is_beside = not self._is_tlc and not os.path.lexists(name) and os.path.lexists(self._home / name)
        return self._home / name if is_beside else Path(name)

    def _names_project_file(self, text: str) -> bool:
        return os.path.isfile(path := self._locate(text)) and self._is_in_project(path)

    def _is_in_project(self, path: Path) -> bool:
        return checkout.is_in_directories(path, self._directories)
