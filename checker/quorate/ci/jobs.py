"""Jobs, each of which explores an instance or proves a spec."""

from dataclasses import asdict, field, replace
from os.path import abspath, realpath
from pathlib import Path
from typing import Any, Literal

from quorate.ci.digests import file_digest
from quorate.ci.settings import JobLimits
from quorate.source import SUFFIXES, Diagnostic
from quorate.support.digests import digest
from quorate.support.frozen import frozen
from quorate.tla.request import Request
from quorate.verdict import Assurance, Place, Status, Verdict


@frozen
class LivenessOutline:
    """A liveness property, and the `instances` that check it.

    `is_in_proof`: it has a ranking, a ranking uses it, or without it the rankings would be about a finite order.
    `assumes_delivery`: it relies on fair handlers in a network that can lose their messages.
    """

    name: str
    place: Place
    instances: tuple[str, ...]
    is_in_proof: bool
    assumes_delivery: bool


@frozen
class Outline:
    """The instances of a spec with their positions, and whether it has lemmas or proofs.

    `sources` has the names and digests of the spec and all specs that it needs. `hunted` names the instances that
    expect a violation `by hunt`.
    """

    sources: tuple[tuple[str, str], ...]
    instances: tuple[tuple[str, Place], ...]
    proves: bool
    warnings: tuple[Diagnostic, ...] = field(default=(), compare=False)
    hunted: tuple[str, ...] = ()
    liveness: tuple[LivenessOutline, ...] = ()

    @property
    def digest(self) -> str:
        """The digest of all sources."""
        return digest(*(part for source in self.sources for part in source))

    @property
    def is_current(self) -> bool:
        """Whether the spec still has these sources, unchanged."""
        return all(_has_fixed_bases(Path(name)) and file_digest(name) == value for name, value in self.sources)

    def to_json(self) -> Any:
        instances = [[name, asdict(place)] for name, place in self.instances]
        liveness = [[p.name, asdict(p.place), p.instances, p.is_in_proof, p.assumes_delivery] for p in self.liveness]
        return [self.sources, instances, self.proves, self.hunted, liveness]

    @staticmethod
    def from_json(data: Any) -> Outline:
        sources, instances, proves, hunted, liveness = data
        places = tuple((name, Place(**at)) for name, at in instances)
        properties = tuple(LivenessOutline(name, Place(**at), tuple(by), *flags) for name, at, by, *flags in liveness)
        return Outline(tuple(map(tuple, sources)), places, proves, hunted=tuple(hunted), liveness=properties)


def _has_fixed_bases(file: Path) -> bool:
    """Return whether the text of a file alone says which files it extends.

    In a linked directory, `..` depends on the link.
    """
    return file.suffix in SUFFIXES and realpath(file.parent) == abspath(file.parent)


@frozen
class Job:
    """The exploration of an instance of a file, or the proof of the file. `key` is a digest of its inputs.

    `known` has patterns for properties with a known violation, after which the search continues.
    `left_out` names the liveness properties that a proof leaves to the instances. The instance of a module has a
    `request`.

    An instance has the `proof` of its file, if that is about a liveness property which the instance checks. Once its
    verdict is known, the instance has the properties that are `proved`, and is still equal to the planned job.
    """

    file: str
    name: str
    kind: Literal["instance", "proof"]
    limits: JobLimits
    outline: Outline
    key: str
    known: tuple[str, ...] = ()
    place: Place | None = None
    skipped: bool = False
    denies_warnings: bool = False
    left_out: tuple[str, ...] = ()
    request: Request | None = field(default=None, compare=False)
    proof: Job | None = field(default=None, compare=False)
    proved: tuple[str, ...] = field(default=(), compare=False)

    @property
    def verdict_key(self) -> str:
        """The key of its verdict in the cache. Only a build with the same proof finds a verdict that rests on one."""
        return digest(self.key, *self.proved) if self.proved else self.key

    def with_proof_verdict(self, verdict: Verdict | None) -> Job:
        """Return the job with the liveness properties that its `proof` has proved for every size, with no caveat."""
        if verdict is None or verdict.assurance is not Assurance.PROVED or verdict.cut or verdict.size_limit:
            return self
        holding = (p for p in verdict.properties if p.kind == "liveness" and p.status is Status.HOLDS)
        return replace(self, proved=tuple(p.name for p in holding if not (p.message or p.vacuous)))

    @property
    def with_full_search(self) -> Job:
        """The same job, but its search continues after any violation, so that all properties are decided."""
        return self if self.kind == "proof" else replace(self, known=("*",), key=f"{self.key}-thorough")
