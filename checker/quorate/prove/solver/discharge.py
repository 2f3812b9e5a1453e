"""Discharges the proof obligations of a plan: first in finite scopes, then with unbounded queries in many strategies.

An obligation is proved only by an unbounded query that is unsatisfiable, in this run or, with the same text, before.
"""

from __future__ import annotations

import math
import sys
import threading
import time
from collections.abc import Callable, Iterable
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from itertools import chain
from pathlib import Path
from typing import Any, Literal, assert_never

from quorate.language.syntax.parser import parse_head
from quorate.prove.logic.alternation import cycle
from quorate.prove.obligations import Obligation, ProofPlan
from quorate.prove.premise_selection import Relevance
from quorate.prove.solver.budget import Budget, patience, steps
from quorate.prove.solver.cache import Hint, HintCache, digest, seal
from quorate.prove.solver.finite_scope import Core, FiniteCheck, FiniteModel, further_scopes, scope
from quorate.prove.solver.grounding import instances
from quorate.prove.solver.profile import Profile
from quorate.prove.solver.smtlib import Script, Style, Writer
from quorate.prove.solver.strategies import (
    STRATEGIES,
    Query,
    Selection,
    akin,
    alike,
    at_once,
    brief,
    narrow,
    narrowest,
    quick,
    restarts,
    schedule,
)
from quorate.prove.solver.threads import Threads
from quorate.prove.solver.worker_pool import Child
from quorate.prove.transitions import Assumption
from quorate.support.frozen import frozen
from quorate.verdict import Cut, InductionFailure

_MOST_SPLITS = 6
_BATCH = 60  # the number of easy obligations that are worth a solver context, or a process, of their own
_CHEAP = 300_000  # instances of subformulas that take about as long to ground as a few failed attempts
_LEAST = 0.02  # the least seconds that a query counts for, which limits the number of queries
_DOUBTFUL = 5.0  # seconds for an obligation that fails in a finite scope, but only in structures that are not states


@frozen
class ProofOptions:
    """Options of a proof. `timeout`: seconds of work for each obligation (see `budget`), independent of machine load.

    `explore`: seconds for exploring the instances first. `total`: seconds for all obligations together. `smt2`: a
    directory for the text of the proved obligations. `recheck`: check the proof with cvc5 too. `profile`: gets the time
    of each phase.
    """

    timeout: float = 20.0
    explore: float = 1.5
    total: float | None = None
    seed: int = 0
    jobs: int = 2
    cache: bool = True
    smt2: Path | None = None
    recheck: bool = False
    budget: Budget = field(default_factory=Budget)
    profile: Profile = field(default_factory=Profile, repr=False, compare=False)


@frozen
class Discharged:
    """The result of one obligation.

    `used`: the facts in the unsat core of the successful query. `failure`: a counterexample. `seconds`: the time that
    solvers worked, without waiting.
    """

    obligation: Obligation
    status: Literal["proved", "refuted", "unknown"]
    how: str = ""
    used: tuple[str, ...] = ()
    seconds: float = 0.0
    tried: tuple[str, ...] = ()
    failure: InductionFailure | None = None
    reason: str = ""
    recalled: bool = False
    script: Script | None = field(default=None, repr=False)


_Attempt = Callable[["_Work"], "Discharged | None"]
_Group = Callable[["_Work"], object]


class _OutOfTime(Exception):
    """The time limit for all obligations together is exceeded."""


class _Turns:
    """Lets obligations pass a point in order, so that what a solver process learns there does not depend on timing."""

    def __init__(self) -> None:
        self.next = 0
        self.gone: set[int] = set()
        self.moved = threading.Condition()

    def wait(self, number: int) -> None:
        """Wait until all earlier obligations have passed."""
        with self.moved:
            self.moved.wait_for(lambda: self.next >= number)

    def end(self) -> None:
        """Let all obligations pass, at the end of the run."""
        with self.moved:
            self.next = sys.maxsize
            self.moved.notify_all()

    def passed(self, number: int) -> None:
        with self.moved:
            self.gone.add(number)
            while self.next in self.gone:
                self.next += 1
            self.moved.notify_all()


@dataclass(eq=False)
class _Work:
    """The state of the work on one obligation. `number`: its position among those that are tried in the same way.

    `left`: the remaining solver steps. `seconds`: the time that solvers have worked. `selected`: the names of the facts
    in the unsat cores of finite scopes. `few`: the positions of the facts in a minimized core. `scopes`: the
    finite scopes that were tried.
    """

    obligation: Obligation
    facts: tuple[Assumption, ...]
    key: str
    left: int
    number: int = 0
    seconds: float = 0.0
    selected: frozenset[str] = frozenset()
    few: AbstractSet[int] = frozenset()
    scopes: set[int] = field(default_factory=set)
    holds_finitely: bool = False
    tried: list[str] = field(default_factory=list)
    failed: dict[object, int] = field(default_factory=dict)
    gave_up: bool = False


def _batches(items: list[_Work], group: _Group) -> list[list[_Work]]:
    """The items in batches of whole groups. They do not depend on the number of threads, so results do not either."""
    groups: dict[object, list[_Work]] = {}
    for item in items:
        groups.setdefault(group(item), []).append(item)
    batches: list[list[_Work]] = []
    for members in groups.values():
        if batches and len(batches[-1]) + len(members) <= _BATCH:
            batches[-1] += members
        else:
            batches.append(members)
    return batches


class Discharger:
    """Discharges the obligations of one plan, with solver processes and finite checks of its own."""

    def __init__(self, plan: ProofPlan, options: ProofOptions, cache: HintCache) -> None:
        self.plan = plan
        self.options = options
        self.cache = cache
        self.checks = [FiniteCheck(scope(plan, n), min(10.0, options.timeout), options.profile) for n in (2, 3)]
        self.turns: list[_Turns] = []
        self.relevance = Relevance(plan.invariants)
        heads = [head for base in plan.spec.bases if (head := parse_head(base)) is not None]
        self.names = (plan.spec.name, *(head.name.text for head in heads))  # specs whose proofs may be reused
        self.needed: dict[str, set[str]] = {}  # by property: the facts that its proved obligations used
        self.stopped = threading.Event()
        self.doubtful: Callable[[], None] | None = None
        self.doubting = threading.Lock()
        self.cut: Cut = ""
        self.local = threading.local()
        self.children: list[Child] = []
        self.lock = threading.Lock()
        self.is_small = False
        """Whether there are so few obligations that one thread, one process and one context do all the work."""
        self.budget = options.budget
        self.keys: dict[Obligation, str] = {}
        self.writers: dict[Style, Writer] = {}

    def run(
        self,
        obligations: Iterable[Obligation],
        report: Callable[[Discharged], None] = lambda _: None,
        waiting: Callable[[], None] = lambda: None,
        doubtful: Callable[[], None] = lambda: None,
    ) -> tuple[Discharged, ...]:
        """The results in the order of the obligations. After an interrupt or timeout the rest is unknown, see `cut`.

        `report` is called with each result, and `waiting` several times a second. `doubtful` is called once, when an
        obligation may be false; it can end the run by an exception.
        """
        self.doubtful = doubtful
        ordered = list(obligations)
        total = self.options.total
        end = math.inf if total is None else time.monotonic() + total
        results: dict[Obligation, Discharged] = {}
        self.is_small = sum(not o.decided for o in ordered) <= _BATCH
        pool: Threads[list[_Work], list[Discharged | None]] = Threads(1 if self.is_small else self.options.jobs)

        def about(item: _Work) -> str:
            return item.obligation.about

        def all_of(work: _Attempt, items: list[_Work], group: _Group | None = None) -> list[_Work]:
            """Work on the items in parallel, and on those of one group in order. Returns the items without a result."""
            self.turns = [_Turns() for _ in self.checks]
            for known in results.values():
                self.needed.setdefault(known.obligation.about, set()).update(known.used)
            for number, item in enumerate(items):
                item.number = number
            batches = [[item] for item in items] if group is None or self.is_small else _batches(items, group)
            asked = {pool.submit(partial(self.in_order, work), mine): mine for mine in batches}
            left: list[_Work] = []
            while asked:
                for future in pool.finished(asked):
                    for item, result in zip(asked.pop(future), future.result(), strict=True):
                        if result is None:
                            left.append(item)
                        else:
                            results[item.obligation] = result
                            report(result)
                waiting()
                if asked and time.monotonic() >= end:
                    raise _OutOfTime
            return sorted(left, key=lambda item: item.number)

        try:
            for o in ordered:
                if o.decided:
                    results[o] = Discharged(o, "proved", how=o.decided)
                    report(results[o])
            hard = [self.work(o) for o in ordered if not o.decided]
            hard = all_of(self.directly, hard, lambda item: id(item.obligation.path))
            hard = all_of(self.by_analogy, hard, about)
            open_: list[_Work] = []
            while hard:  # one obligation of each property shows which facts the others need
                first = {item.obligation.about: item for item in reversed(hard)}
                open_ += all_of(self.with_more_work, all_of(self.in_small_scope, list(first.values())))
                hard = all_of(self.by_analogy, [item for item in hard if item not in first.values()], about)
            open_ = all_of(lambda item: self.attempts(item, akin(self.options.seed)), open_)
            all_of(self.patiently, open_)
        except _OutOfTime:
            self.cut = "time"
        except KeyboardInterrupt:
            self.cut = "interrupted"
        finally:
            self.stopped.set()
            pool.close()
            self.close()
        rest = "out of time for the whole proof" if self.cut == "time" else "interrupted"
        return tuple(results.get(o, Discharged(o, "unknown", reason=rest)) for o in ordered)

    def in_order(self, work: _Attempt, items: list[_Work]) -> list[Discharged | None]:
        """The results of the items, whose queries share a solver context."""
        if not self.is_small:
            self.local.begun = False
        return [work(item) for item in items]

    def doubt(self) -> None:
        """Announce that an obligation may be false, the first time. Other threads wait meanwhile."""
        with self.doubting:
            doubtful, self.doubtful = self.doubtful, None
            if doubtful is not None:
                doubtful()

    def close(self) -> None:
        for turns in self.turns:
            turns.end()
        for check in self.checks:
            check.close()
        with self.lock:
            for child in self.children:
                child.close()

    def child(self) -> Child:
        """The solver process of this thread."""
        if self.is_small:
            return self.checks[0].child
        if not hasattr(self.local, "child"):
            self.local.child = Child(self.options.profile)
            with self.lock:
                self.children.append(self.local.child)
                if self.stopped.is_set():  # the others have been closed by now
                    self.local.child.close()
        child: Child = self.local.child
        return child

    # --- one obligation

    def key(self, o: Obligation) -> str:
        """The digest of the obligation's formulas. It only finds a hint, whose seal decides whether it is a proof."""
        if o not in self.keys:
            facts = [(f.name, f.formula) for f in (*o.givens, *o.hypotheses)]
            with self.options.profile.phase("text for solvers"):
                self.keys[o] = digest(self.writer(Style()).formulas(facts, o.goal))
        return self.keys[o]

    def writer(self, style: Style) -> Writer:
        return self.writers.setdefault(style, Writer(self.plan.vocabulary, style))

    def script(self, facts: Iterable[Assumption], o: Obligation, style: Style, splits: bool = False) -> Script:
        with self.options.profile.phase("text for solvers"):
            return self.writer(style).script([(f.name, f.formula) for f in facts], o.goal, splits)

    def work(self, o: Obligation) -> _Work:
        """The initial state of the work on an obligation."""
        return _Work(o, (*o.givens, *o.hypotheses), self.key(o), steps(self.options.timeout))

    def directly(self, work: _Work) -> Discharged | None:
        """Try the cached proof, and the attempts that need no search for hypotheses."""
        seed = self.options.seed
        is_simple = self.is_small and all(f.name in self.relevance.universal for f in self.plan.invariants)
        attempts = chain(quick(seed, work.obligation.named), at_once(seed) if is_simple else ())
        return self.recall(work) or self.attempts(work, attempts)

    def by_analogy(self, work: _Work) -> Discharged | None:
        """Try the facts that the same property needed on other paths, and then many facts with little work."""
        found = self.attempts(work, alike(self.options.seed))
        if found is not None:
            self.needed.setdefault(work.obligation.about, set()).update(found.used)
        return found

    def in_small_scope(self, work: _Work) -> Discharged | None:
        """Search for a counterexample in the first finite scope, and try the facts that the obligation needs there."""
        try:
            return self.finitely(work, 0) or self.attempts(work, brief(self.options.seed))
        finally:
            self.turns[0].passed(work.number)

    def with_more_work(self, work: _Work) -> Discharged | None:
        """Try longer attempts. If the second scope is cheap, try its minimized core before them."""
        try:
            seed = self.options.seed
            found = (self.finitely(work, 1) or self.attempts(work, narrowest(seed))) if self.is_cheap else None
            return found or self.attempts(work, narrow(seed))
        finally:
            self.turns[1].passed(work.number)

    @cached_property
    def is_cheap(self) -> bool:
        """Whether the properties have few instances in the second scope."""
        return sum(instances(f.formula, self.checks[1].scope) for f in self.plan.invariants) <= _CHEAP

    def patiently(self, work: _Work) -> Discharged:
        """Try everything else until the work limit is reached."""
        try:
            seed = self.options.seed
            found = self.finitely(work, 1) or self.attempts(work, narrowest(seed)) or self.attempts(work, narrow(seed))
            found = found or self.attempts(work, restarts(seed))
            if found is None and not self.stopped.is_set():
                self.doubt()
            found = found or self.attempts(work, chain(akin(seed + 1), akin(seed + 2))) or self.elsewhere(work)
            return found or self.attempts(work, schedule(seed)) or self.undecided(work)
        finally:
            self.turns[1].passed(work.number)

    def finitely(self, work: _Work, which: int) -> Discharged | None:
        """Check the obligation in a finite scope, and return a counterexample or record the facts that it needs."""
        o, check, turns = work.obligation, self.checks[which], self.turns[which]
        if which in work.scopes:
            turns.passed(work.number)
            return None
        work.scopes.add(which)
        turns.wait(work.number)
        if self.stopped.is_set():
            return None
        outcome = check.decide(work.facts, o.goal, smallest=which > 0)
        turns.passed(work.number)
        work.seconds += outcome.seconds
        if isinstance(outcome, Core):
            work.holds_finitely = True
            work.selected |= {work.facts[i].name for i in outcome.facts}
            work.few = frozenset(outcome.few)
        if not isinstance(outcome, FiniteModel):
            return None
        self.doubt()
        found = None if self.stopped.is_set() else self.refuted(work, outcome, check)
        if found is None:  # the structure does not represent a state, so the obligation may still hold
            work.left = min(work.left, steps(_DOUBTFUL))
        return found

    def elsewhere(self, work: _Work) -> Discharged | None:
        """Search for a counterexample in further scopes, for obligations that hold with two and with three elements."""
        formulas = [f.formula for f in work.facts]
        for other in further_scopes(self.plan, [*formulas, work.obligation.goal]):
            if self.stopped.is_set():
                return None
            check = FiniteCheck(other, min(10.0, self.options.timeout))
            try:
                outcome = check.decide(work.facts, work.obligation.goal, smallest=False)
                work.seconds += outcome.seconds
                found = self.refuted(work, outcome, check) if isinstance(outcome, FiniteModel) else None
            finally:
                check.close()
            if found is not None:
                return found
        return None

    def refuted(self, work: _Work, model: FiniteModel, check: FiniteCheck) -> Discharged | None:
        """The refuted obligation with its counterexample, if the structure represents one."""
        from quorate.prove.counterexample import failure  # it needs the interpreter, which most proofs do not

        o = work.obligation
        broken = failure(self.plan, o, model, check, self.budget)
        if broken is None:
            return None
        if broken.reachable is None and o.kind in ("kept", "step", "derived"):  # later searches rarely end either
            self.budget = replace(self.budget, explore=max(self.budget.explore / 2, self.options.budget.explore / 10))
        return Discharged(o, "refuted", seconds=work.seconds, failure=broken, tried=tuple(dict.fromkeys(work.tried)))

    def chosen(self, work: _Work, selection: Selection) -> list[Assumption]:
        """The facts for a strategy: usually all givens, and the selected hypotheses."""
        if selection == "all":
            return list(work.facts)
        if selection == "scope":
            own = work.obligation.about
            return [f for i, f in enumerate(work.facts) if i in work.few or f.source == own]
        o = work.obligation
        core = work.selected | self.relevance.near(o.about)
        names: AbstractSet[str] = frozenset()
        match selection:
            case "own":
                pass
            case "universal":
                names = self.relevance.universal
            case "core":
                names = core
            case "wide":
                names = core | self.relevance.universal
            case "siblings":
                names = self.needed.get(o.about, frozenset())
            case "kin":
                names = self.needed.get(o.about, frozenset()) | self.relevance.near(o.about)
            case _:
                assert_never(selection)
        return [*o.givens, *(f for f in o.hypotheses if f.name in names or f.source == o.about)]

    def undecided(self, work: _Work) -> Discharged:
        """The result for an undecided obligation."""
        reason = "interrupted" if self.stopped.is_set() else self.advice(work)
        tried = tuple(dict.fromkeys(work.tried))
        return Discharged(work.obligation, "unknown", seconds=work.seconds, tried=tried, reason=reason)

    def advice(self, work: _Work) -> str:
        """A message with possible reasons why an obligation is undecided, and ways to help the prover."""
        parts = [f"no strategy decided it within {self.options.timeout:g} s of work"]
        if work.holds_finitely:
            parts.append("it holds for a few elements of each sort, so it is probably true")
        found_cycle = cycle([(f.name, f.formula) for f in work.facts], work.obligation.goal)
        if found_cycle:
            parts.append(f"its quantifiers form a cycle: {found_cycle}; a ghost variable can replace an `exists` in it")
        parts.append("add a lemma for a part of the argument, derive it with `proof`, or increase `--timeout`")
        return ". ".join(part[0].upper() + part[1:] for part in parts)

    def recall(self, work: _Work) -> Discharged | None:
        """A proof from the cache, if its text is unchanged; otherwise the cached strategy is run again.

        The proofs of the specs that this one extends are used too, since most inherited obligations are unchanged.
        """
        o = work.obligation
        keys = (work.key, *(place(name, o) for name in self.names))
        hint = next((hint for key in keys if (hint := self.cache.get(key)) is not None), None)
        if hint is None or hint.strategy not in STRATEGIES:
            return None
        strategy = STRATEGIES[hint.strategy]
        chosen, text, is_proof = self.recalled(o, hint)
        if is_proof:
            self.remember(work, hint)
            return Discharged(o, "proved", strategy.name, hint.used, work.seconds, recalled=True, script=text)
        attempt = Query(strategy, hint.seed, steps(1.0))
        proof = self.ask(work, chosen, attempt)
        if proof is None:
            return None
        self.remember(work, self.hint(attempt, chosen, proof))
        return Discharged(
            work.obligation, "proved", attempt.strategy.name, proof[0], work.seconds, recalled=True, script=proof[1]
        )

    def recalled(self, o: Obligation, hint: Hint) -> tuple[list[Assumption], Script, bool]:
        """The facts and the text of the query that a hint describes, and whether this exact text was proved."""
        strategy = STRATEGIES[hint.strategy]
        chosen = [f for f in (*o.givens, *o.hypotheses) if f.name in hint.hypotheses]
        text = self.script(chosen, o, strategy.style, strategy.split)
        return chosen, text, hint.proved == seal(strategy.name + text.text)

    def is_proved(self, o: Obligation) -> bool:
        """Whether the cache has a proof of the obligation in its current form. Does not call a solver."""
        hint = self.cache.get(self.key(o))
        return hint is not None and hint.strategy in STRATEGIES and self.recalled(o, hint)[2]

    def hint(self, attempt: Query, chosen: list[Assumption], proof: tuple[tuple[str, ...], Script]) -> Hint:
        used, text = proof
        name = attempt.strategy.name
        hypotheses = tuple(dict.fromkeys(f.name for f in chosen))
        return Hint(name, attempt.seed, hypotheses, used, seal(name + text.text))

    def remember(self, work: _Work, hint: Hint) -> None:
        """Store a hint under the obligation's text, and under its name for use after the spec is edited."""
        with self.lock:
            self.cache.put(work.key, hint)
            self.cache.put(place(self.plan.spec.name, work.obligation), hint)

    def attempts(self, work: _Work, attempts: Iterable[Query]) -> Discharged | None:
        """Try the attempts in order until one succeeds or the work limit is reached."""
        for attempt in attempts:
            if self.stopped.is_set() or work.left <= 0:
                return None
            strategy = attempt.strategy
            chosen = self.chosen(work, strategy.hypotheses)
            query = (replace(strategy, name="", hypotheses="all"), attempt.seed, tuple(f.name for f in chosen))
            if work.failed.get(query, 0) >= attempt.steps or (attempt.widens and not work.gave_up):
                continue
            work.tried.append(strategy.name)
            before = work.left
            proof = self.ask(work, chosen, attempt)
            if proof is None:
                work.failed[query] = sys.maxsize if work.gave_up else attempt.steps
                continue
            used = [f for f in chosen if f.name in proof[0]]
            if len(used) < len(chosen) and not strategy.mbqi and self.added(work, used) > 1:
                # fewer hypotheses usually give a smaller core; with model-based instantiation, this takes too long
                again = self.ask(work, used, replace(attempt, steps=before - work.left))
                chosen, proof = (chosen, proof) if again is None else (used, again)
            self.remember(work, self.hint(attempt, chosen, proof))
            return Discharged(work.obligation, "proved", strategy.name, proof[0], work.seconds, script=proof[1])
        return None

    def added(self, work: _Work, used: list[Assumption]) -> int:
        """The number of hypotheses among the facts that neither the spec names nor the property has needed before."""
        o = work.obligation
        new = {f.name for f in used if f.source != o.about} - self.needed.get(o.about, set())
        return 0 if o.named else sum(f.name in new for f in o.hypotheses)

    def ask(self, work: _Work, facts: list[Assumption], attempt: Query) -> tuple[tuple[str, ...], Script] | None:
        """The names of the used facts and the proved text, or None if there is no proof."""
        strategy = attempt.strategy
        text = self.script(facts, work.obligation, strategy.style, strategy.split)
        if not strategy.split:
            used = self.query(work, text, attempt)
            return None if used is None else (used, text)
        for cases in text.splits[:_MOST_SPLITS]:
            used = ()
            for case in cases:
                part = Script(text.declarations, (*text.assertions, ("case", case)))
                more = self.query(work, part, attempt)
                if more is None:
                    break
                used = tuple(dict.fromkeys((*used, *more)))
            else:
                return used, text
        return None

    def query(self, work: _Work, text: Script, attempt: Query) -> tuple[str, ...] | None:
        limit = max(1, min(attempt.steps, work.left))
        request: dict[str, Any] = {
            "op": "prove",
            "declarations": text.declarations,
            "assertions": text.assertions,
            "options": attempt.strategy.options(attempt.seed),
            "simple": attempt.strategy.simple,
            "shallow": attempt.strategy.shallow,
            "thorough": attempt.strategy.style.thorough,
            "fresh": not getattr(self.local, "begun", False),
            "steps": limit,
        }
        self.local.begun = True
        answer = self.child().ask(request, patience(limit))
        taken = answer.get("steps", limit)
        work.left -= max(steps(_LEAST), taken)
        work.gave_up = taken < limit
        work.seconds += answer["seconds"]
        if answer["answer"] == "error":
            raise RuntimeError(f"the solver rejected an obligation: {answer['reason']}")
        return tuple(answer["core"]) if answer["answer"] == "unsat" else None


def place(spec: str, o: Obligation) -> str:
    """The cache key for an obligation by its name in a spec, independent of its text."""
    return digest(f"{spec}: {o.name}")
