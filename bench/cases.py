"""The benchmark cases: instances of specs, and models of the same state graphs for other tools.

Each case lists the properties that the other tools also check, so that all tools do the same work in each state.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path

from bench import promela

ROOT = Path(__file__).resolve().parent.parent
PEERS = Path(__file__).resolve().parent / "peers"


@dataclass(frozen=True)
class Peers:
    """The models of a case for other tools. SPIN checks the claim in `promela` if the case is about liveness."""

    promela: Callable[[], str]
    murphi: str | None


@dataclass(frozen=True)
class Case:
    """One state graph, as an instance of a spec with other `sizes`, and as models for other tools.

    `properties` has the properties of the spec to check; None means those that the instance names. `states` is the
    number of states without symmetry reduction, which every tool must find. `liveness`: the properties are liveness
    properties. `whole_command`: also measure the time from the text of the model to the verdict. `search`: measure the
    search alone.
    """

    name: str
    spec: Path
    instance: str
    sizes: Mapping[str, int]
    properties: tuple[str, ...] | None
    peers: Peers | None
    states: int
    liveness: bool = False
    whole_command: bool = False
    search: bool = True

    @property
    def murphi_text(self) -> str:
        """The Murphi model. In the file, `@NAME@` is a placeholder for a size."""
        assert self.peers is not None and self.peers.murphi is not None
        text = (PEERS / self.peers.murphi).read_text()
        for name, size in self.sizes.items():
            text = text.replace(f"@{name}@", str(size))
        return text


def _paxos(acceptors: int, ballots: int, values: int, states: int) -> Case:
    return Case(
        f"Paxos {acceptors}/{ballots}/{values}",
        ROOT / "specs" / "paxos.spec",
        "small",
        {"Acceptor": acceptors, "Ballot": ballots, "Value": values},
        ("Agreement", "OneValuePerBallot"),
        Peers(lambda: promela.paxos(acceptors, ballots, values), "paxos.m"),
        states,
        whole_command=True,
    )


def _two_phase_commit(managers: int, states: int) -> Case:
    return Case(
        f"two-phase commit {managers}",
        ROOT / "specs" / "two_phase_commit.spec",
        "three",
        {"ResourceManager": managers},
        ("Consistency",),
        Peers(lambda: promela.two_phase_commit(managers), "two_phase_commit.m"),
        states,
    )


def _raft(instance: str, states: int) -> Case:
    """A case without other tools: there is no model with the same messages, crashes and restarts for them."""
    return Case(f"Raft, {instance}", ROOT / "specs" / "raft.spec", instance, {}, None, None, states)


def _peterson(processes: int, states: int) -> Case:
    return Case(
        f"Peterson's filter lock {processes}, liveness",
        ROOT / "specs" / "peterson_liveness.spec",
        "three",
        {"N": processes},
        ("EveryoneEnters",),
        Peers(lambda: promela.peterson(processes), None),
        states,
        liveness=True,
    )


def _initial(name: str, spec: str, instance: str, states: int) -> Case:
    """A case in which most of the work is to find the initial states."""
    path = ROOT / "bench" / "initial" / f"{spec}.spec"
    return Case(f"{name} initial states", path, instance, {}, None, None, states, whole_command=True, search=False)


SMALL = (_paxos(3, 2, 2, 3_921), _two_phase_commit(5, 8_832), _raft("two_servers", 26_090), _peterson(3, 1_428))
"""These cases take one or two seconds. They test the benchmark itself, and are too small for comparing speeds."""

FULL = (
    _paxos(4, 3, 2, 2_135_473),
    _two_phase_commit(7, 296_448),
    _two_phase_commit(9, 10_340_352),
    _raft("three_servers_at_length", 22_461_344),
    _peterson(4, 326_640),
    _initial("many", "tank", "thousand", 501_500),
    _initial("filtered", "majority", "eight", 15_010),
)
"""The arguments are the numbers of acceptors, ballots and values; the number of resource managers; an instance; the
number of processes.
"""
