"""Logs in the formats of other systems, which are translated while they are read."""

from quorate.conform.read.etcd.log import EtcdLog
from quorate.conform.read.etcd.records import EVENT
from quorate.conform.read.events import Adapter
from quorate.language import ir
from quorate.source import Diagnostic, SpecError


def adapter_for(name: str, spec: ir.Spec, follow: bool) -> Adapter | None:
    """The adapter of a format, or None for Quorate's own. Raises SpecError (Q1032)."""
    if name == "quorate":
        return None
    if name != "etcd-raft":
        raise _format_error(f"there is no format `{name}`", "use `quorate` or `etcd-raft`")
    if follow:
        raise _format_error("`--format etcd-raft` reads a log twice, so it cannot follow one", "remove `--follow`")
    if "Server.apply_change" not in {action.qualified for action in spec.actions}:
        hint = "use `specs/real/raft_etcd.spec`, which `quorate examples raft_etcd` writes, or a spec that extends it"
        raise _format_error(f"the spec `{spec.name}` does not have the steps of `--format etcd-raft`", hint)
    return Adapter(EtcdLog, EVENT)


def _format_error(message: str, hint: str) -> SpecError:
    return SpecError([Diagnostic("Q1032", message, hint=hint)])
