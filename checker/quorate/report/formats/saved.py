"""Reading of the JSON files that commands have saved, with errors for the user."""

import json

from quorate.files import read_text
from quorate.report.formats.itf_reader import is_itf, read_itf
from quorate.report.formats.json import BRIEF_FORMAT, NotAVerdict, read_document
from quorate.source import Diagnostic, SpecError
from quorate.support.nesting import stack_limit
from quorate.verdict import Trace, Verdict


def read_json(file: str) -> object:
    """The JSON in a file. Raises SpecError (Q0701, Q0702, Q0705, Q0717) if it cannot be read."""
    try:
        return json.loads(read_text(file))
    except RecursionError:
        raise unsuitable_file_error(f"`{file}` is nested too deeply: {stack_limit()}") from None
    except json.JSONDecodeError as error:
        why = f"line {error.lineno}, column {error.colno}: {error.msg}" if error.doc.strip() else "it is empty"
        raise unsuitable_file_error(f"`{file}` is not JSON: {why}") from None
    except ValueError:
        raise unsuitable_file_error(f"`{file}` is not JSON") from None


def saved_results(file: str, data: object) -> tuple[Verdict, ...] | Trace:
    """The verdicts or the trace in the JSON of a file. Raises SpecError (Q0717) if there are none."""
    if isinstance(data, dict) and data.get("format") == BRIEF_FORMAT:
        hint = "repeat the command that wrote it, with `--json=FILE` and without `--brief`"
        raise SpecError([Diagnostic("Q0717", f"`{file}` was written with `--brief`, so it has no states", hint=hint)])
    try:
        return read_itf(data) if is_itf(data) else read_document(data)
    except NotAVerdict as error:
        raise unsuitable_file_error(f"`{file}` does not contain a verdict or trace: {error}") from None
    except RecursionError:
        raise unsuitable_file_error(f"`{file}` is nested too deeply: {stack_limit()}") from None


def unsuitable_file_error(message: str) -> SpecError:
    return SpecError([Diagnostic("Q0717", message, hint="name a file written by `quorate check --json=FILE`")])
