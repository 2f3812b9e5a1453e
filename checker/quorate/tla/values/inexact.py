"""The error for using a JSON number that has a fraction or needs over 32 bits, which TLC would truncate."""

from quorate.tla.errors import Undefined
from quorate.tla.values.forms import InexactNumber


def inexact_number_error(number: InexactNumber) -> Undefined:
    message = f"this uses the number {number.text} {number.place}, which is not an integer of 32 bits"
    return Undefined(message, None, "write a smaller whole number in the file, for example in another unit")


def refuse_inexact_numbers(value: object) -> None:
    """Raise Undefined if a value is an inexact number, or a sequence with one."""
    if isinstance(value, InexactNumber):
        raise inexact_number_error(value)
    for item in value if isinstance(value, tuple) else ():
        refuse_inexact_numbers(item)
