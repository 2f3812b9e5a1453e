"""Print which jobs are accepted and which run, with arq as released and with the repair."""

import asyncio
import logging

from arq.connections import ArqRedis

from case_studies.arq.repair import RepairedProducer
from case_studies.arq.schedule import run_schedule
from case_studies.arq.server import start_redis


def main() -> None:
    for expiry in ("before the claim", "after the load"):
        print(f"the first job expires {expiry}")
        for version, client in (("released", ArqRedis), ("repaired", RepairedProducer)):
            with start_redis() as socket:
                outcome = asyncio.run(run_schedule(socket, client, expiry))
            print(f"  {version}: accepted {', '.join(outcome.accepted)}; ran {', '.join(outcome.ran)}")


if __name__ == "__main__":
    logging.disable(logging.WARNING)  # the worker warns of the job that has expired
    main()
