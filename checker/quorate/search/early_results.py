"""The results of a check that are known before its verdict. Its reports of progress carry them."""

from collections.abc import Collection, Iterable
from dataclasses import replace

from quorate.search.answer import DEADLOCK, ERROR, Answer, End
from quorate.search.problem import Problem
from quorate.search.progress import Decision, OnProgress, Progress
from quorate.support.frozen import frozen
from quorate.verdict import Status


@frozen
class EarlyResults:
    """Makes the callbacks for the stages of a check, which add the results so far and call `progress`."""

    problem: Problem
    progress: OnProgress

    @property
    def safety_progress(self) -> OnProgress:
        """The callback for the search for safety, in which only native code reports its findings."""
        if (progress := self.progress) is None:
            return None

        def report(now: Progress) -> None:
            found_subjects = [
                subject for i, subject in enumerate(self.problem.subjects) if i in now.found
            ]  # later ones are branches
            progress(replace(now, results=self._decisions(found_subjects, found_subjects, "native")))

        return report

    def liveness_progress(self, answer: Answer) -> OnProgress:
        """Return the callback for the check of liveness, which follows a complete search."""
        found_subjects = {finding.subject for finding in answer.found}
        progress = self.progress
        if progress is None or answer.end is not End.COMPLETE or ERROR in found_subjects:
            return progress
        results = self._decisions(self.problem.subjects, found_subjects, answer.engine)
        return lambda now: progress(replace(now, results=results))

    def _decisions(self, subjects: Iterable[int], found_subjects: Collection[int], engine: str) -> tuple[Decision, ...]:
        """Return the decision on each of the `subjects`, given those of which the search has a finding."""
        violation, witness = (Status.HOLDS, Status.VIOLATED), (Status.UNREACHED, Status.REACHED)
        goals = ((i, goal) for i, goal in enumerate(self.problem.goals) if goal.kind != "probe")
        named = {i: (goal.name, violation if goal.is_violation else witness) for i, goal in goals}
        named |= {DEADLOCK: ("Deadlock", violation)} if self.problem.deadlock else {}
        return tuple(Decision(named[i][0], named[i][1][i in found_subjects], engine) for i in subjects if i in named)
