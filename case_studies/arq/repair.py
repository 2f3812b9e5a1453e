"""A client whose `enqueue_job` also refuses an id that is still in the queue."""

from typing import Any

from arq.connections import ArqRedis
from arq.constants import default_queue_name, job_key_prefix
from redis.asyncio.client import Pipeline


class QueueCheckingPipeline(Pipeline):
    """`enqueue_job` sends EXISTS after its WATCH. A look at the queue before that WATCH could be out of date."""

    async def exists(self, *keys: Any) -> bool:
        job_id = keys[0].removeprefix(job_key_prefix)
        return bool(await super().exists(*keys)) or await self.zscore(default_queue_name, job_id) is not None


class RepairedProducer(ArqRedis):
    """Only for producers, and for the default queue."""

    def pipeline(self, transaction: bool = True, shard_hint: str | None = None) -> Pipeline:
        return QueueCheckingPipeline(self.connection_pool, self.response_callbacks, transaction, shard_hint)
