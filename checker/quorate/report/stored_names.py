"""Readers for the names of steps and obligations. Reports take these names apart only here.

Saved verdicts and runs of all releases have the names, and no field with their parts. So their wording is a format.
"""

from quorate.verdict import ObligationResult, RecordValue, Step

_DENIALS = {
    " is defined": " can be undefined",
    " always holds": " can be false",
    " initially defined": " can be undefined initially",
    " has an initial value": " can lack an initial value",
}

# --- steps ------------------------------------------------------------------------------------------


def role_of(step: Step) -> str:
    """The role of a step that a node takes: `Acceptor` in `Acceptor.on Prepare`."""
    if step.process is not None and step.process.thread is not None:
        return step.process.thread.role
    return step.action.partition(".")[0]


def handled_message_type(action: str) -> str:
    """The type of message that an action handles: `Prepare` in `Acceptor.on Prepare`. Empty for other actions."""
    return action.partition(".on ")[2]


def short_step_name(step: Step) -> str:
    """The name of a step without its role. For a handler or a loss, it is the type of the message."""
    name = step.action.rsplit(".", 1)[-1]
    return name.removeprefix(f"{step.kind} ") if step.kind in ("on", "lose") else name


def released_message(step: Step) -> RecordValue | None:
    """The message that has waited for the disk, if this is the step that sends it: `Acceptor.send Promise`."""
    queued = dict(step.arguments).get("m")
    return queued if short_step_name(step).startswith("send ") and isinstance(queued, RecordValue) else None


def interrupted_step(crash: Step) -> tuple[str, str]:
    """The step and the number of the `sync` in `Acceptor.crash in Prepare at sync 2`. Each can be empty."""
    name, _, number = crash.action.partition(" in ")[2].partition(" at sync ")
    return name, number


def lost_message_type(event: str) -> str:
    """The type of message in an event of a saved run such as `Prepare(ballot: 0) to a0 is lost`, or an empty text."""
    return event.split()[0].split("(")[0] if event.endswith(" is lost") else ""


# --- obligations ------------------------------------------------------------------------------------


def is_about_statement(o: ObligationResult) -> bool:
    """Whether the obligation is that a statement of a step is defined."""
    return o.kind == "defined" and bool(o.action) and o.name.endswith(" is defined")


def is_about_start(o: ObligationResult) -> bool:
    """Whether the obligation is about the constants or the initial states. Then no lemma can help."""
    is_about_any_state = o.name == "steps are defined" or o.name.startswith(f"{o.property}: ")  # `--finite`; liveness
    return o.kind in ("initially", "range", "defined") and not o.action and not is_about_any_state


def negated_name(o: ObligationResult) -> str:
    """The opposite of the name of an obligation about definedness. Empty if its wording is unknown."""
    denial = o.name
    for claim, opposite in _DENIALS.items():
        denial = denial.replace(claim, opposite)
    return "" if denial == o.name else denial


def range_variable(o: ObligationResult) -> str:
    """The variable of an obligation about a range, whose property is `range of x`."""
    return o.property.removeprefix("range of ")


def helpful_step(o: ObligationResult) -> str:
    """The fair step of an obligation whose name is `Property: step stays helpful after other`."""
    return o.name.partition(": ")[2].partition(" stays helpful after ")[0]


def strip_branch(obligation: str) -> str:
    """The name of an obligation without the branch of its action, which is in brackets."""
    return obligation.partition(" [")[0]
