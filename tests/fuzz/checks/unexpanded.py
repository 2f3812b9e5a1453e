"""The checks of compiled code, with the branches and calls that only large specs usually keep."""

from tests.fuzz.case import Case, Finding
from tests.fuzz.checks import hunting, liveness, safety
from tests.native.agreeing import nothing_expanded


@nothing_expanded()
def unexpanded_code_agrees(case: Case) -> Finding | None:
    return safety.compiled_code_agrees(case)


@nothing_expanded()
def unexpanded_hunts_agree(case: Case) -> Finding | None:
    return hunting.hunts_agree(case)


@nothing_expanded()
def unexpanded_fair_runs_agree(case: Case) -> Finding | None:
    return liveness.fair_runs_agree(case)
