"""Follows the calls between the procedures of an algorithm."""

from collections.abc import Iterator

from quorate.tla.errors import BadAlgorithm
from quorate.tla.pluscal import syntax as s


def called_procedures(algorithm: s.Algorithm, body: s.Body) -> list[s.Procedure]:
    """Return the procedures that these statements can call, also through others."""
    by_name = {procedure.name.text: procedure for procedure in algorithm.procedures}
    called, bodies = dict[str, s.Procedure](), [body]
    for statements in bodies:  # the list grows
        for call in _calls(statements):
            if (name := call.procedure.text) not in called:
                called[name] = by_name[name]
                bodies.append(by_name[name].body)
    return list(called.values())


def refuse_lost_parameters(algorithm: s.Algorithm) -> None:
    """Raise BadAlgorithm if a procedure could go on with the parameters of another call of it.

    A tail call of another procedure does not restore the caller's parameters, in `pcal`'s translation and so in ours.
    That matters only if an earlier call of the caller is still waiting.
    """
    for procedure in algorithm.procedures:
        tail_calls = [call for call in _calls(procedure.body) if isinstance(call.then, s.Return)]
        waiting_calls = tuple(call for call in _calls(procedure.body) if not isinstance(call.then, s.Return))
        leaving = next((call for call in tail_calls if call.procedure.text != procedure.name.text), None)
        if leaving and procedure.parameters and procedure in called_procedures(algorithm, waiting_calls):
            message = f"`pcal` would lose the parameters of the recursive `{procedure.name.text}` at this call"
            raise BadAlgorithm(message, leaving.span, "put a label before the `return` that follows it")


def _calls(body: s.Body) -> Iterator[s.Call]:
    return (statement for statement in s.walk(body) if isinstance(statement, s.Call))
