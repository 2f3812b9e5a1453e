"""The cases as Promela models for SPIN.

They are written for speed: one process, one `d_step` for each instance of an action, and sets as bit masks. (The model
for liveness needs several processes.) A `d_step`
at the top of the loop is one transition, so SPIN stores exactly the reachable states of the protocol. One more `d_step`
is enabled if a property is violated, and then fails an assertion.
"""

from collections.abc import Iterable, Iterator
from itertools import combinations


def model(declarations: str, steps: Iterable[str], violations: Iterable[str]) -> str:
    """A complete model. Each step is `guard -> effects`, and each violation is a condition."""
    options = [f"({' || '.join(violations)}) -> assert(false)", *steps]
    body = "\n".join(f"  :: d_step {{ {option} }}" for option in options)
    return f"{declarations}\nactive proctype main() {{\nend:\n  do\n{body}\n  od\n}}\n"


def two_phase_commit(managers: int) -> str:
    """Two-phase commit. The phases are 0 (working), 1 (prepared), 2 (committed) and 3 (aborted)."""
    all_managers = (1 << managers) - 1

    def steps() -> Iterator[str]:
        yield f"(!decided && heard == {all_managers}) -> decided = 1; commits = 1"
        yield "(!decided) -> decided = 1; aborts = 1"
        for r in range(managers):
            yield f"(!decided && (prepared & {1 << r})) -> heard = heard | {1 << r}"
            yield f"(phase[{r}] == 0) -> phase[{r}] = 1; prepared = prepared | {1 << r}"
            yield f"(phase[{r}] == 0) -> phase[{r}] = 3"
            yield f"(commits) -> phase[{r}] = 2"
            yield f"(aborts) -> phase[{r}] = 3"

    def some(phase: int) -> str:
        return "(" + " || ".join(f"phase[{r}] == {phase}" for r in range(managers)) + ")"

    declarations = f"byte phase[{managers}]; bool decided, commits, aborts; short heard, prepared;"
    return model(declarations, steps(), [f"({some(2)} && {some(3)})"])


def paxos(acceptors: int, ballots: int, values: int) -> str:
    """Paxos. Ballots and values start at 1, and 0 means none.

    Bit 0 of a promise means that the acceptor had not voted. Bit 1 + k * values + v means that its latest vote was for
    value v in ballot k, both counted from 0.
    """
    steps = [
        *_prepares(ballots),
        *_promises(acceptors, ballots, values),
        *_proposals(acceptors, ballots, values),
        *_votes(acceptors, ballots, values),
    ]
    declarations = (
        f"byte promised[{acceptors}]; byte vote_ballot[{acceptors}]; byte vote_value[{acceptors}]; byte prepare;\n"
        f"short promise[{acceptors * ballots}]; byte accept[{ballots}]; byte accepted[{acceptors * ballots}];"
    )
    return model(declarations, steps, _disagreements(acceptors, ballots, values))


def _prepares(ballots: int) -> Iterator[str]:
    for b in range(ballots):
        yield f"(!(prepare & {1 << b})) -> prepare = prepare | {1 << b}"


def _promises(acceptors: int, ballots: int, values: int) -> Iterator[str]:
    for a in range(acceptors):
        latest = f"(vote_ballot[{a}] - 1) * {values} + vote_value[{a}] - 1"
        for b in range(ballots):
            cell = f"promise[{a * ballots + b}]"
            reply = f"if :: vote_ballot[{a}] == 0 -> {cell} = 1 :: else -> {cell} = {cell} | (2 << ({latest})) fi"
            yield f"((prepare & {1 << b}) && promised[{a}] < {b + 1}) -> promised[{a}] = {b + 1}; {reply}"


def _proposals(acceptors: int, ballots: int, values: int) -> Iterator[str]:
    majority = acceptors // 2 + 1
    for b in range(ballots):
        cells = [f"promise[{a * ballots + b}]" for a in range(acceptors)]
        for v in range(values):
            safe = []
            for k in range(
                b + 1
            ):  # the latest vote that a majority reports is in ballot k (from 1), or k is 0: no vote
                known = (1 << (1 + k * values)) - 1
                enough = " + ".join(f"(({cell} & {known}) != 0)" for cell in cells) + f" >= {majority}"
                report = " || ".join(f"({cell} & {2 << ((k - 1) * values + v)})" for cell in cells) if k else "true"
                safe.append(f"(({report}) && {enough})")
            yield f"(accept[{b}] == 0 && ({' || '.join(safe)})) -> accept[{b}] = {1 << v}"


def _votes(acceptors: int, ballots: int, values: int) -> Iterator[str]:
    for a in range(acceptors):
        for b in range(ballots):
            cell = f"accepted[{a * ballots + b}]"
            for v in range(values):
                guard = f"(accept[{b}] & {1 << v}) && promised[{a}] <= {b + 1} && !({cell} & {1 << v})"
                vote = f"promised[{a}] = {b + 1}; vote_ballot[{a}] = {b + 1}; vote_value[{a}] = {v + 1}"
                yield f"({guard}) -> {vote}; {cell} = {cell} | {1 << v}"


def _disagreements(acceptors: int, ballots: int, values: int) -> Iterator[str]:
    for b in range(ballots):
        yield f"(accept[{b}] & (accept[{b}] - 1))"
    majorities = list(combinations(range(acceptors), acceptors // 2 + 1))

    def chosen(v: int) -> str:
        votes = (
            " & ".join(f"accepted[{a * ballots + b}]" for a in quorum) + f" & {1 << v}"
            for b in range(ballots)
            for quorum in majorities
        )
        return "(" + " || ".join(f"({vote})" for vote in votes) + ")"

    for v, w in combinations(range(values), 2):
        yield f"({chosen(v)} && {chosen(w)})"


def peterson(processes: int) -> str:
    """Peterson's filter lock, with the claim that process 0 eventually enters its critical section.

    There is one proctype for each process, because SPIN's fairness is about processes. Its position in the code is its
    phase. At level 0, it can rest forever; process 0 then also provides all initial values of `last`. The others run
    the same code, so the claim about process 0 is enough.
    """
    sizes = "".join(f"byte {name}[{processes}]; " for name in ("level", "seen", "last"))
    claim = "(level[0] > 0 && !p0@critical)"
    never = f"never {{\n  do\n  :: true\n  :: {claim} -> break\n  od;\naccept:\n  do\n  :: {claim}\n  od\n}}\n"
    return "\n".join([sizes, *(_climber(p, processes) for p in range(processes)), never])


def _climber(p: int, processes: int) -> str:
    """One process of the filter lock. `seen` is a bit mask."""
    others = [q for q in range(processes) if q != p]
    levels = range(1, processes)
    rest = f"level[{p}] == 0" if p else _next_last(processes)
    code = [f"active proctype p{p}() {{\nidle:", f"  do\n  :: {rest}\n  :: level[{p}] = 1; break\n  od;"]
    for k in levels:
        code += [f"  level[{p}] = {k};"] if k > 1 else []
        code += [f"  last[{k}] = {p};", "  do"]
        for q in others:
            guard = f"level[{q}] < {k} && !(seen[{p}] & {1 << q})"
            code.append(f"  :: d_step {{ ({guard}) -> seen[{p}] = seen[{p}] | {1 << q} }}")
        everyone = sum(1 << q for q in others)
        code += [f"  :: d_step {{ (last[{k}] != {p} || seen[{p}] == {everyone}) -> seen[{p}] = 0 }}; break", "  od;"]
    return "\n".join([*code, f"critical:\n  level[{p}] = 0; goto idle\n}}"])


def _next_last(processes: int) -> str:
    """A step to the next value of `last` if all processes are at level 0, and without effect otherwise."""
    step = "skip"
    for k in range(1, processes):
        step = f"if :: last[{k}] < {processes - 1} -> last[{k}]++ :: else -> last[{k}] = 0; {step} fi"
    idle = " && ".join(f"level[{q}] == 0" for q in range(processes))
    return f"d_step {{ true -> if :: {idle} -> {step} :: else fi }}"
