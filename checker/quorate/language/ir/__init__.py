"""The typed intermediate representation of a spec, from which all engines start.

Names are resolved and conversions are explicit. Fields of roles are variables that map nodes to values, networks are
variables, and handlers and faults are actions. All nodes are immutable, and comparisons ignore their spans.
"""

from quorate.language.ir.declarations import *  # noqa: F403
from quorate.language.ir.expressions import *  # noqa: F403
from quorate.language.ir.origins import *  # noqa: F403
from quorate.language.ir.processes import *  # noqa: F403
from quorate.language.ir.statements import *  # noqa: F403
