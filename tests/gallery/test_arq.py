"""The case study of arq, on a real Redis server."""

import asyncio

import pytest
from arq.connections import ArqRedis

from case_studies.arq.__main__ import main
from case_studies.arq.repair import RepairedProducer
from case_studies.arq.schedule import Expiry, Outcome, run_schedule
from case_studies.arq.server import start_redis
from tests.catalogue import ROOT

pytestmark = pytest.mark.slow

RACES = [("before the claim", ["third"], "job expired"), ("after the load", ["first", "third"], "first")]
"""When the first job expires, the jobs that then run, and the result of the first."""


def run_on_redis(client: type[ArqRedis], expiry: Expiry) -> Outcome:
    with start_redis() as socket:
        return asyncio.run(asyncio.wait_for(run_schedule(socket, client, expiry), 120))


@pytest.mark.parametrize(("expiry", "ran", "result"), RACES)
def test_an_accepted_job_never_runs_and_gets_the_result_of_another(expiry: Expiry, ran: list[str], result: str) -> None:
    assert run_on_redis(ArqRedis, expiry) == Outcome(ran, {"first": result, "second": result, "third": "third"})


@pytest.mark.parametrize(("expiry", "ran", "result"), RACES)
def test_the_repair_refuses_the_id_only_until_its_job_has_ended(expiry: Expiry, ran: list[str], result: str) -> None:
    assert run_on_redis(RepairedProducer, expiry) == Outcome(ran, {"first": result, "third": "third"})


def test_the_released_library_refuses_the_id_of_a_job_that_has_not_expired() -> None:
    assert run_on_redis(ArqRedis, "never") == Outcome(["first", "third"], {"first": "first", "third": "third"})


def test_the_page_shows_the_output_of_the_program(capsys: pytest.CaptureFixture[str]) -> None:
    main()
    page = (ROOT / "docs" / "case-studies" / "arq.md").read_text(encoding="utf-8")
    assert f"```text\n{capsys.readouterr().out}```" in page
