"""Which of the workers with a free slot gets a job: one that is named for its repository, then the least busy."""

from collections.abc import Iterable

from bot.frozen import dataclass
from bot.messaging.bus.queue import Job, JobState
from bot.vocabulary import ReplicaId


@dataclass(frozen=True, slots=True)
class Taker:
    """A process that asks for jobs. ``remote``: it lacks the App's key. ``member``: its id, if it is in the group."""

    name: str
    remote: bool = True
    member: ReplicaId | None = None
    repositories: tuple[str, ...] = ()


def is_for(job: Job, taker: Taker, free: Iterable[Taker], jobs: Iterable[Job]) -> bool:
    """Whether none of the ``free`` workers comes before ``taker``."""
    repository = job.key.partition("#")[0].lower()
    names = {repository, repository.partition("/")[2]}
    busy = [one.worker for one in jobs if one.state is JobState.RUNNING]

    def rank(one: Taker) -> tuple[bool, int]:
        return names.isdisjoint(one.repositories), busy.count(one.name)

    return all(rank(taker) <= rank(one) for one in free)
