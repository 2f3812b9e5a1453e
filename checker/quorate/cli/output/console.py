"""Output: results on stdout, diagnostics and progress on stderr, with the features of each terminal.

Only this module prints. It removes escape sequences and commands for CI runners, which names, comments and logs can
contain. A closed pipe is not an error.
"""

import os
import shutil
import sys
from collections.abc import Iterable, Sequence
from io import TextIOWrapper
from typing import Literal, TextIO

from quorate.report.text.style import Style, Tone, escape_ci_commands, sanitize
from quorate.source import Diagnostic, Severity, SpecError
from quorate.support.frozen import frozen

PIPED_WIDTH = 120
"""The width of text if the output is not a terminal."""


@frozen
class Console:
    """Writes to the current standard streams of the process."""

    color: Literal["auto", "always", "never"] = "auto"
    quiet: bool = False

    @property
    def style(self) -> Style:
        """The width, colours and characters that stdout supports."""
        return self._style_of(sys.stdout)

    @property
    def on_terminal(self) -> bool:
        """Whether stderr is a terminal that can update a line."""
        return _is_terminal(sys.stderr) and os.environ.get("TERM") != "dumb"

    def print_result(self, text: str) -> None:
        """Prints a result."""
        self._print(sys.stdout, text)

    def print_document(self, text: str) -> bool:
        """Prints JSON, XML or HTML. Commands for CI runners are escaped, which does not change the content.

        Returns False if the reader has just closed the pipe.
        """
        return _write(sys.stdout, escape_ci_commands(text, "&#{};" if text.startswith("<") else "\\u{:04x}") + "\n")

    def print_verbatim(self, text: str) -> None:
        """Prints a text unchanged and as UTF-8, for a program that reads it.

        Raises SpecError (Q0715) if the text could manipulate a terminal or a CI runner.
        """
        if sanitize(text) != text:
            message = "the text contains control characters or commands for CI runners, and is not printed"
            raise SpecError([Diagnostic("Q0715", message, hint="delete them from its comments")])
        if isinstance(sys.stdout, TextIOWrapper):
            sys.stdout.reconfigure(encoding="utf-8")
        _write(sys.stdout, text)

    def print_ci_commands(self, lines: Iterable[str], *, on_stderr: bool) -> None:
        """Prints commands for a CI runner. All other output is cleaned of such commands."""
        _write(sys.stderr if on_stderr else sys.stdout, "".join(f"{line}\n" for line in lines))

    def note(self, text: str, tone: Tone = "plain") -> None:
        """Prints a note to stderr, unless quiet."""
        if not self.quiet:
            self._print(sys.stderr, self._style_of(sys.stderr).paint(self._wrap_for_stderr(text), tone))

    def diagnose(self, diagnostics: Iterable[Diagnostic]) -> None:
        """Prints diagnostics with their excerpts. Omits warnings when quiet."""
        style = self._style_of(sys.stderr)
        shown = [each for each in diagnostics if not (self.quiet and each.severity is Severity.WARNING)]
        for number, diagnostic in enumerate(shown):
            if number:
                self._print(sys.stderr, "")
            head, *rest = diagnostic.render().split("\n")
            if diagnostic.hint:
                rest[-1] = self._wrap_for_stderr(rest[-1])
            tone: Tone = "bad" if diagnostic.severity is Severity.ERROR else "warn"
            label, colon, sentence = self._wrap_for_stderr(head).partition(": ")
            painted = style.paint(label, tone) + colon + style.paint(sentence, "strong")
            self._print(sys.stderr, "\n".join([painted, *rest]))

    def diagnose_specs(self, errors: Sequence[Diagnostic], warnings: Sequence[Diagnostic]) -> None:
        """Prints the diagnostics of specs. An empty line separates warnings from the results that follow."""
        self.diagnose([*errors, *warnings])
        if warnings:
            self.note("")

    def _wrap_for_stderr(self, text: str) -> str:
        return self._style_of(sys.stderr).fit_to_terminal(text)

    def _print(self, stream: TextIO, text: str) -> None:
        _write(stream, sanitize(text, color=self._style_of(stream).color) + "\n")

    def _style_of(self, stream: TextIO) -> Style:
        terminal = _is_terminal(stream)
        width = shutil.get_terminal_size((PIPED_WIDTH, 24)).columns if terminal or "COLUMNS" in os.environ else 0
        return Style(max(40, width or PIPED_WIDTH), self._uses_color(terminal), _is_unicode(stream), terminal)

    def _uses_color(self, terminal: bool) -> bool:
        """`--color`, then NO_COLOR (https://no-color.org), then FORCE_COLOR, then whether it is a terminal."""
        if self.color != "auto":
            return self.color == "always"
        if os.environ.get("NO_COLOR"):
            return False
        if os.environ.get("FORCE_COLOR", "0") not in ("", "0"):
            return True
        return terminal and os.environ.get("TERM") != "dumb"


def _is_terminal(stream: TextIO) -> bool:
    try:
        return stream.isatty()
    except ValueError:  # closed
        return False


def _is_unicode(stream: TextIO) -> bool:
    try:
        "→…".encode(stream.encoding or "ascii")
    except UnicodeEncodeError, LookupError:
        return False
    return True


def _write(stream: TextIO, text: str) -> bool:
    """Writes to a stream, or returns False for a closed pipe. Raises SpecError (Q0715) if that fails otherwise."""
    encoding = stream.encoding or "ascii"
    try:
        stream.write(text.encode(encoding, "replace").decode(encoding))
        stream.flush()
    except BrokenPipeError:
        redirect_to_null(stream)
        return False
    except OSError as error:
        redirect_to_null(stream)
        hint = "check the free space on the disk"
        raise SpecError([Diagnostic("Q0715", f"the output cannot be written: {error.strerror}", hint=hint)]) from None
    return True


def redirect_to_null(stream: TextIO) -> None:
    """Redirect a stream to the null device, so that closing it at exit does not fail again."""
    os.dup2(os.open(os.devnull, os.O_WRONLY), stream.fileno())
