"""Comparison of the search on disk with the interpreter."""

import os
from dataclasses import replace
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory

import pytest
from quorate.check.engines import engine, with_storage
from quorate.native.disk.storage import Storage
from quorate.search.check import check
from quorate.support.budget import UNLIMITED, Budget
from quorate.verdict import Verdict

from tests.fuzz.accounts import Engine
from tests.fuzz.case import ALL_FINDINGS, UNDEFINED, Case, Finding
from tests.native.on_disk import without_ray


def disks_agree(case: Case) -> Finding | None:
    """A search on two shards, which is on disk from its first state, has the results of the interpreter."""
    whole = case.whole if case.spec.liveness else None
    depth = case.depth if whole is None else None
    options = replace(ALL_FINDINGS, depth=depth, threads=1, budget=Budget(memory=2 << 30))
    reference = check(case.spec, case.decl, replace(options, budget=UNLIMITED)) if whole is None else whole
    with TemporaryDirectory() as directory, pytest.MonkeyPatch.context() as patch:
        without_ray(patch, ["one", "other"])
        patch.setattr(os, "fsync", lambda _: None)
        on_disk = with_storage(engine("plain"), Storage(Path(directory), cluster="here"))
        verdict = check(
            case.spec, case.decl, replace(options, symmetry=Random(case.text).random() < 0.6), engine=on_disk
        )
    if any(p.kind in ("undefined", "range") for each in (reference, verdict) for p in each.violations):
        return case.skip(UNDEFINED)
    expected, found = (_summary(each, counts=not verdict.census.symmetry) for each in (reference, verdict))
    if expected != found:
        return Finding("disk", "", f"interpreter: {expected}\ndisk, symmetry {verdict.census.symmetry}: {found}")
    return case.decided(Engine.DISK, verdict)


def _summary(verdict: Verdict, *, counts: bool) -> object:
    results = [
        (p.name, p.status.value, p.kind != "liveness" and p.trace and len(p.trace.steps)) for p in verdict.properties
    ]
    return results, counts and (verdict.census.states, verdict.census.transitions)
