"""Chooses which free worker gets a job: first one that is named for the job's repository, then the least busy."""

from collections.abc import Iterable

from bot.basics.record import Record
from bot.basics.vocabulary import ReplicaId
from bot.messaging.bus.queue import JobState, QueuedJob


class WorkerInfo(Record):
    """Describes a process that asks for jobs."""

    name: str
    remote: bool = True
    """Whether the worker lacks the App's key."""
    member: ReplicaId | None = None
    """The worker's replica id, if it is a member of the group."""
    repositories: tuple[str, ...] = ()
    """The repositories whose jobs the worker takes first."""


def is_best_worker(
    job: QueuedJob, taker: WorkerInfo, free_workers: Iterable[WorkerInfo], jobs: Iterable[QueuedJob]
) -> bool:
    """Return whether ``taker`` should get ``job``, because none of ``free_workers`` ranks before it."""
    repository = job.key.partition("#")[0].lower()
    repository_names = {repository, repository.partition("/")[2]}
    busy_names = [other_job.worker for other_job in jobs if other_job.state is JobState.RUNNING]

    def rank_worker(worker: WorkerInfo) -> tuple[bool, int]:
        return repository_names.isdisjoint(worker.repositories), busy_names.count(worker.name)

    return all(rank_worker(taker) <= rank_worker(worker) for worker in free_workers)
