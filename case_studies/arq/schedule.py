"""The counterexample of `specs/services/arq_bug.spec` as a schedule. Events order its steps, so no timing matters."""

import asyncio
from dataclasses import dataclass, field
from typing import Any, Literal

from arq.connections import ArqRedis
from arq.constants import job_key_prefix, result_key_prefix
from arq.jobs import Job
from arq.worker import JobExecutionFailed, Worker, func

JOB_ID = "report"

type Expiry = Literal["before the claim", "after the load", "never"]
"""When the first job expires. The shortest counterexample has the first of these."""


@dataclass
class Outcome:
    """The arguments of the jobs that ran, and for each job that was accepted, the result that its producer got."""

    ran: list[str] = field(default_factory=list)
    accepted: dict[str, str] = field(default_factory=dict)


class PausingWorker(Worker):
    """A worker that waits before the transaction that ends a job, and returns from `main` when the queue is empty."""

    def __init__(self, redis: ArqRedis, ran: list[str]) -> None:
        async def work(ctx: dict[Any, Any], *arguments: Any, **_: Any) -> Any:
            ran.extend(arguments)
            return arguments[0]

        super().__init__([func(work, name="work")], redis_pool=redis, burst=True, handle_signals=False, poll_delay=0.01)
        self.has_paused = asyncio.Event()
        self.may_finish = asyncio.Event()

    async def finish_job(self, *arguments: Any, **options: Any) -> None:
        await self._pause()
        await super().finish_job(*arguments, **options)

    async def finish_failed_job(self, *arguments: Any, **options: Any) -> None:
        await self._pause()
        await super().finish_failed_job(*arguments, **options)

    async def _pause(self) -> None:
        self.has_paused.set()
        await self.may_finish.wait()


async def run_schedule(socket: str, client: type[ArqRedis], expiry: Expiry) -> Outcome:
    """Enqueue one id three times: `first`, `second` while a worker has the first, and `third` after its result."""
    outcome = Outcome()
    async with client(unix_socket_path=socket) as producer, ArqRedis(unix_socket_path=socket) as redis:
        worker = PausingWorker(redis, outcome.ran)
        jobs = {"first": await producer.enqueue_job("work", "first", _job_id=JOB_ID)}
        if expiry == "before the claim":
            await _expire(redis, job_key_prefix + JOB_ID)
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(worker.main())
            await worker.has_paused.wait()
            if expiry == "after the load":
                await _expire(redis, job_key_prefix + JOB_ID)
            jobs["second"] = await producer.enqueue_job("work", "second", _job_id=JOB_ID)
            worker.may_finish.set()
        outcome.accepted = {name: await _read_result(job) for name, job in jobs.items() if job}

        await _expire(redis, result_key_prefix + JOB_ID)
        if third := await producer.enqueue_job("work", "third", _job_id=JOB_ID):
            await worker.main()
            outcome.accepted["third"] = await _read_result(third)
    return outcome


async def _expire(redis: ArqRedis, key: str) -> None:
    """Move the deadline that arq has given to a key into the past."""
    if not await redis.pexpireat(key, 1, xx=True):
        raise RuntimeError(f"`{key}` has no deadline")


async def _read_result(job: Job) -> str:
    try:
        return str(await job.result())
    except JobExecutionFailed as error:
        return str(error)
