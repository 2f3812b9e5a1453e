"""The nodes of a test, and the faults that the spec allows for them and their messages."""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence

from quorate.conform.resolve.actions import is_free_step
from quorate.conform.stepping.action_bodies import sent_kinds
from quorate.language import ir
from quorate.language.passes.limits import may_start_with_messages
from quorate.language.traverse import walk_with_callees
from quorate.source import Diagnostic, SpecError, did_you_mean

type Groups = Mapping[str, tuple[str, ...]]
"""The names of the nodes, by their sort in the spec or `OTHER`."""

type NodeRequest = int | Mapping[str, int | Sequence[str]] | None
"""A number of nodes for each role, or the numbers or names for some."""

OTHER = "other"
"""The group of the nodes that belong to no sort of the spec."""

FAULTS = ("loss", "duplication", "delay", "partition", "crash")
MAX_NODES = 50
_DEFAULT_NODES = 3
_CLIENT = re.compile(r"c\d+")


def option_error(message: str, hint: str | None = None) -> SpecError:
    return SpecError([Diagnostic("Q1400", message, hint=hint)])


def is_client(name: str) -> bool:
    return _CLIENT.fullmatch(name) is not None


def node_sorts(spec: ir.Spec) -> list[str]:
    """Return the roles, and then the other sorts that send or receive messages."""
    ends = (end for message in spec.messages for end in (message.sender, message.receiver))
    names = [*(role.name for role in spec.roles), *(end.name for end in ends if isinstance(end, ir.Sort | ir.Order))]
    return list(dict.fromkeys(names))


def choose_nodes(spec: ir.Spec, request: NodeRequest) -> Groups:
    """Return the nodes, with the requested groups first. Raises SpecError (Q1400)."""
    sorts = node_sorts(spec)
    default = request if isinstance(request, int) else _DEFAULT_NODES
    sizes = dict(request) if isinstance(request, Mapping) else {}
    sizes |= {sort: spec.fixed_sizes.get(sort, default) for sort in sorts if sort not in sizes}
    groups = {}
    for sort, size in sizes.items():
        if not isinstance(size, int):
            groups[sort] = (size,) if isinstance(size, str) else tuple(size)
        elif sort in spec.fixed_sizes and size == 1:
            groups[sort] = (sort,)
        elif any(order.name == sort for order in spec.orders):
            groups[sort] = tuple(map(str, range(min(size, MAX_NODES + 1))))
        else:
            prefix = "n" if len(sizes) == 1 else sort.lower() + "_" * is_client(f"{sort.lower()}1")
            groups[sort] = tuple(f"{prefix}{i + 1}" for i in range(min(size, MAX_NODES + 1)))
    check_nodes(spec, groups)
    return groups


def check_nodes(spec: ir.Spec, groups: Groups) -> None:
    """Raise SpecError (Q1400) unless these nodes can run the spec."""
    if any(network.synchronous for network in spec.networks):
        raise option_error("`test` cannot run a synchronous network", "record the program, and use `quorate conform`")
    if spec.processes:
        message = "`test` cannot run a spec with processes, because it controls messages, and not calls"
        raise option_error(message, "record the program, and use `quorate conform`")
    if any(may_start_with_messages(spec, each) for each in spec.variables if each.holds_messages):
        raise option_error("`test` cannot run a spec in which `initially` sends", "let a first step of a node send")
    if not groups:
        raise option_error(f"`{spec.name}` has no role", "name the sort of its nodes, as in `--nodes Server=3`")
    known = [*(each.name for each in (*spec.sorts, *spec.orders)), OTHER]
    for sort in dict.fromkeys((*groups, *node_sorts(spec))):
        if sort not in known:
            hint = did_you_mean(sort, known) or f"its sorts of nodes are {', '.join([*node_sorts(spec), OTHER])}"
            raise option_error(f"`{spec.name}` has no role or sort `{sort}`", hint)
        if not groups.get(sort):
            raise option_error(f"`{sort}` needs at least one node")
        if len(groups[sort]) != spec.fixed_sizes.get(sort, len(groups[sort])):
            raise option_error(f"`{sort}` is a single role, so it has one node")
    names = all_nodes(groups)
    if len(names) > MAX_NODES:
        raise option_error(f"a test can have at most {MAX_NODES} nodes")
    for name in names:
        if not name or is_client(name) or names.count(name) > 1:
            hint = "give each node its own name; c0, c1 and so on are clients"
            raise option_error(f"`{name}` cannot be the name of a node", hint)


def all_nodes(groups: Groups) -> list[str]:
    return [name for names in groups.values() for name in names]


def crashing_roles(spec: ir.Spec) -> list[str]:
    """Return the roles whose nodes can restart at any time: by a step of the spec, or because they lose nothing."""
    roles = []
    for role in spec.roles:
        kinds = {v.kind for v in spec.variables if v.role == role.name} - {"ghost"}
        has_step = any(action.role == role.name and action.kind == "crash" for action in spec.actions)
        is_conditional = any(kind == "crash" and condition is not None for kind, condition in role.faults)
        loses_nothing = kinds == {"durable"} and not is_breaking(spec)  # there, a crash empties queues
        if (has_step or loses_nothing) and not is_conditional:
            roles.append(role.name)
    return roles


def network_faults(network: ir.Network | None) -> set[str]:
    """Return what can happen to a message on this network."""
    faults = {"delay"}
    if network is not None and network.lossy:
        faults.add("loss")
    if network is not None and network.kind == "set":
        faults.add("duplication")
    return faults


def is_breaking(spec: ir.Spec) -> bool:
    return any(network.breaking for network in spec.networks)


def choose_faults(spec: ir.Spec, without: Collection[str]) -> tuple[str, ...]:
    """Return the kinds of faults that the spec allows, `without` some. Raises SpecError (Q1400)."""
    for name in without:
        if name not in (*FAULTS, "reordering"):
            raise option_error(f"there is no fault `{name}`", f"the faults are {', '.join(FAULTS)} and reordering")
    allowed = {"delay", "partition"}.union(*map(network_faults, spec.networks))
    if crashing_roles(spec):
        allowed.add("crash")
    return tuple(name for name in FAULTS if name in allowed and name not in without)


def faults_left_out(spec: ir.Spec, faults: Collection[str]) -> Iterator[str]:
    """Return the faults of the spec that no run has."""
    yield from (name for name in choose_faults(spec, ()) if name not in faults)
    for role in spec.roles:
        for kind, condition in role.faults:
            if kind in ("stop", "byzantine", "link") or (kind == "crash" and condition is not None):
                yield f"`fault {kind}{' where' * (kind == 'crash')}` of {role.name}"
    if any(variable.kind == "synced" for variable in spec.variables):
        yield "the loss of unsynced writes"


def restart_messages(spec: ir.Spec, role: str) -> dict[str, bool]:
    """Return the kinds of messages that `on restart` of a role can send, each with whether a next step can too."""
    steps = [each for each in spec.actions if each.role == role]
    crashes = (each for each in steps if each.kind == "crash" and not each.interrupts)
    later = {kind for step in filter(is_free_step, steps) for kind in sent_kinds(spec, step)}
    waiting = {each.name for each in spec.variables if each.kind == "queued" and each.role == role}
    return {kind: kind in later for crash in crashes for kind in sent_kinds(spec, crash, but=waiting)}


def roles_reading_shared_state(spec: ir.Spec) -> set[str]:
    """Return the roles whose own steps can depend on the time at which they are taken."""
    shared = {each.name for each in spec.variables if each.kind == "state"}
    return {
        str(step.role)
        for step in filter(is_free_step, spec.actions if shared else ())
        if any(isinstance(part, ir.Read) and part.name in shared for part in walk_with_callees(spec, step))
    }
