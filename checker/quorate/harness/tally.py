"""The totals of the runs of a test."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field

from quorate.conform.resolve.actions import is_free_step
from quorate.conform.runs import RunCoverage
from quorate.conform.stepping.action_bodies import always_sends, sent_kinds
from quorate.harness.options import Campaign
from quorate.harness.plan import kind_of
from quorate.harness.system import FAULTS, faults_left_out
from quorate.harness.trials import Trial
from quorate.harness.workloads import find_workload
from quorate.support.plurals import count


@dataclass
class Tally:
    """The runs that have not failed. `succeeded` counts the operations of the workload, by their name."""

    campaign: Campaign
    runs: int = 0
    early_ends: int = 0  # the runs that end before their last requests
    events: int = 0
    accepted_calls: int = 0
    succeeded: Counter[str] = field(default_factory=Counter)
    items: Counter[str] = field(default_factory=Counter)
    untraced: Counter[str] = field(default_factory=Counter)
    coverage: RunCoverage = field(default_factory=RunCoverage)
    unchecked: dict[str, None] = field(default_factory=dict)
    untested: dict[str, str] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)  # those that each run has
    given_fields: dict[str, set[str]] = field(default_factory=dict)
    arrived: set[tuple[str, str]] = field(default_factory=set)

    def add(self, trial: Trial) -> None:
        record = trial.record
        self.runs += 1
        self.early_ends += record.until is not None
        self.events += trial.judgement.trace.events
        self.accepted_calls += record.accepted_calls
        self.succeeded.update(event["f"] for event in record.history if event["type"] == "ok")
        self.items.update(map(kind_of, record.plan.items))
        self.untraced += record.trace.untraced
        self.arrived |= record.trace.arrived
        self.coverage |= trial.coverage
        answer = trial.judgement.trace
        self.unchecked |= dict.fromkeys(each.text for each in answer.not_done)
        self.unchecked |= dict.fromkeys(note for note in answer.notes if "was not checked" in note)
        self.untested |= trial.untested
        self.warnings = [each for each in answer.warnings if self.runs == 1 or each in self.warnings]
        for kind, fields in record.trace.given_fields.items():
            self.given_fields[kind] = self.given_fields.get(kind, fields) & fields

    @property
    def faults(self) -> tuple[tuple[str, int], ...]:
        return tuple((kind, self.items[kind]) for kind in FAULTS if self.items[kind])

    def why_vacuous(self) -> str:
        """Return why the runs show nothing about the program; empty if they do."""
        campaign = self.campaign
        actions = (each for each in campaign.subject.spec.actions if each.kind in ("action", "timeout", "on"))
        if not any(action.qualified in self.coverage.steps for action in actions):
            return "no node took a step of the spec; add clients with `--workload` or `--call`, or check the glue"
        if campaign.is_replay:  # a small plan needs no requests
            return ""
        if campaign.calls and not self.accepted_calls:
            return "the nodes replied to each call with an error"
        workload = find_workload(campaign.first.workload)
        if workload is not None and workload.change and self.succeeded.keys() <= {workload.last["type"]}:
            return "no request that changes anything has succeeded"
        if campaign.subject.spec.messages and not self._has_messages():
            return "no node has sent a message of the spec; check `--nodes`, the clients and the glue"
        return ""

    def _has_messages(self) -> bool:
        """Whether a trace has a message. Glue can also leave out the messages, and name the steps that send them."""
        spec = self.campaign.subject.spec
        taken = (each for each in spec.actions if each.qualified in self.coverage.steps)
        return bool(self.given_fields or (self.untraced and any(sent_kinds(spec, each) for each in taken)))

    def why_open(self) -> str:
        """Return a kind of message that needs an answer and has never got one, as a reason; empty if there is none.

        A node may ignore each single message, so no run fails for this.
        """
        spec = self.campaign.subject.spec
        for role, kind in () if self.campaign.is_replay else sorted(self.arrived):
            steps = [each for each in spec.actions if each.role == role]
            handlers = [each for each in steps if each.kind == "on" and each.message == kind]
            unprompted = {sent for each in filter(is_free_step, steps) for sent in sent_kinds(spec, each)}
            ambiguous = unprompted & self.given_fields.keys()  # such an answer can count for another step
            if all(
                always_sends(each)
                and each.qualified not in self.coverage.steps
                and not sent_kinds(spec, each) & ambiguous
                for each in handlers
            ):
                return (
                    f"`{kind}` has reached {role}, but no node has ever answered it as `on {kind}` does; "
                    "repair the program, or use more `--seeds` if this step is rare"
                )
        return ""

    def list_gaps(self) -> Iterator[str]:
        """Return a phrase for each thing that the runs do not cover, besides steps and branches."""
        campaign, spec = self.campaign, self.campaign.subject.spec
        yield "other orders of steps and faults: a bug can hide in a step or branch that runs have taken"
        if self.early_ends:
            yield f"recovery in the calm phase, which {self.early_ends:,} of {count(self.runs, 'run')} did not complete"
        if (workload := find_workload(campaign.first.workload)) is None:
            yield "the consistency of replies to clients, which `--workload` checks"
        elif refused := [f"`{kind}`" for kind in workload.members if not self.succeeded[kind]]:
            yield f"requests that never succeeded, so that any error fits: {', '.join(refused)}"
        if not campaign.is_replay and (faults := [*faults_left_out(spec, dict(self.faults))]):
            yield f"faults that no run had: {', '.join(faults)}"
        if campaign.first.keeps_order and any(network.kind != "fifo" for network in spec.networks):
            yield "messages that overtake others on their link"
        if self.untraced:
            kinds = ", ".join(f"`{kind}`" for kind in sorted(self.untraced))
            yield f"{count(self.untraced.total(), 'message')} that the trace leaves out: {kinds}"
        if omitted := [*self._omitted_fields()]:
            yield f"fields that messages leave out, so that any value fits: {', '.join(omitted)}"
        for reason in dict.fromkeys(self.untested.values()):
            yield f"invariants ({reason}): {', '.join(name for name, why in self.untested.items() if why == reason)}"
        yield from self.unchecked
        if spec.liveness:
            yield f"liveness: {', '.join(each.name for each in spec.liveness)}"

    def _omitted_fields(self) -> Iterator[str]:
        renamed = self.campaign.subject.renaming.fields
        for message in (each for each in self.campaign.subject.spec.messages if each.name in self.given_fields):
            given = self.given_fields[message.name]
            translated = {new for old, new in renamed.items() if old.rpartition(".")[2] in given}
            yield from (f"{message.name}.{name}" for name, _ in message.fields if name not in given | translated)
