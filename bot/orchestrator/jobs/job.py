"""Describes a job and a runner, as far as that decides who may take what."""

from collections.abc import Callable, Iterable
from enum import Enum, auto

from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Instant, IssueId, RepoId, TextId, UserId
from bot.record.merge_tests import RepositoryPattern
from bot.state.feature_tables.bookings import LimitSettings
from bot.state.feature_tables.consent import WorkRequest
from bot.state.model import State
from bot.work.named_people import NamedPeople


class Readiness(Enum):
    """Whether a job can begin."""

    READY = auto()
    BETTER_LATER = auto()
    """Its work may still change, so only a runner that is about to end takes it."""
    RESERVED = auto()
    """It is left to the command that has asked for it."""
    COMING = auto()
    """Nobody can take it yet, but a runner that is about to end should wait for it."""


class CodeOrigin(Record):
    """Says that a job runs code which the agent of ``profile`` wrote."""

    profile: str
    was_wrapped: bool | None
    """Whether that code has run in a wrapper, or None if its runner has not said so."""
    is_remote: bool = False
    """Whether ``was_wrapped`` is only the word of an agent's token."""


class TestedCommands(Record):
    """The commands that have tested the work in ``repository``, which a job must run again."""

    repository: str
    digest: str
    """Their digest, which is empty if it is unknown."""
    runners: frozenset[str] = frozenset()
    """The runners that did the work. If their commands differ now, a person has changed them there."""


class Job(Record, kw_only=True):
    """Something that a runner is to do, and that is no attempt."""

    kind: str
    subject: str
    """What it is about, such as a pull request. No two jobs with one subject run at the same time."""
    item: IssueId | None = None
    owners: tuple[str, ...] = ()
    """The agents whose job it is. Another one gets it only while none of them is there to do it."""
    repos: frozenset[RepoId] = frozenset()
    """All repositories whose code the job needs."""
    own_repos: frozenset[RepoId] = frozenset()
    """Those of them that even an owner must cover. It does without the others, as it did in its attempts."""
    needs_grant: bool = False
    """Whether even an owner's token must have been granted all jobs."""
    is_personal: bool = False
    """Whether a person has chosen the owner's agent, so that no other may stand in."""
    needs_owner: bool = False
    """Whether it is about the owner's machine, so that not even a profile of the same name elsewhere will do."""
    is_review: bool = False
    """Whether the reviewer of the taker's profile does the job."""
    code: tuple[CodeOrigin, ...] = ()
    commands: TestedCommands | None = None
    requests: tuple[WorkRequest, ...] = ()
    """What people have done that the job acts on. A runner takes it only if named people have made or allowed all."""
    readiness: Readiness = Readiness.READY
    version: str = ""
    """What tells the job from an earlier one with the same kind and subject, after which a runner would pause."""
    is_retry: bool = False
    """Whether it only looks again at what has held up its last try."""
    pause: Duration | None = None
    """The pause between two tries, if that does not grow."""
    awaited_since: Instant | None = None
    """Since when the job holds up the pull request ``item``, if it does. Without a runner, it is a person's turn."""

    @property
    def key(self) -> tuple[str, str]:
        return self.kind, self.subject


class TakerReviewer(Record):
    profile: str
    limits: LimitSettings
    has_wrapper: bool


class Taker(Record, kw_only=True):
    """One profile of a runner that asks for jobs."""

    agent: str
    """The agent whose rights and limits apply."""
    runner: str
    profile: str
    """The profile's name on the runner's machine. With a token, it may differ from ``agent``."""
    kinds: frozenset[str]
    works: frozenset[RepoId]
    """The repositories in which the agent may work."""
    is_operators: bool = False
    takes_all_jobs: bool = False
    """Whether it may take the jobs of other agents, and those that need a grant."""
    has_wrapper: bool = False
    patterns: tuple[RepositoryPattern, ...] | None = None
    """Its commands for each repository, or None if it is no connected runner, but only stands for one."""
    limits: LimitSettings = ()
    reviewer: TakerReviewer | None = None
    plan: IssueId | None = None
    """The only plan that it reviews."""
    only: frozenset[str] = frozenset()
    """The only subjects that it takes jobs for, if it has any."""
    stays: bool = True
    """Whether it goes on asking when nothing is left to do."""
    is_script: bool = False
    people: NamedPeople | None = None
    """For whom it works, or None if it only stands for a runner."""
    writers: frozenset[tuple[UserId, RepoId]] = frozenset()
    """Who is known to have write access, if ``people`` includes those."""

    def list_unallowed(self, requests: Iterable[WorkRequest]) -> list[WorkRequest]:
        return self.people.list_unallowed(requests, lambda *writer: writer in self.writers) if self.people else []

    @property
    def key(self) -> tuple[str, str, bool]:
        # A token must not pass for the operator's runner by using its name.
        return self.agent, self.runner, self.is_operators


class JobView(Record):
    """What is known when the jobs are listed. It belongs to no caller, so it has all repositories."""

    state: State
    get_text: Callable[[TextId], str | None]
    now: Instant

    def get_stored_text(self, text: TextId | None) -> str | None:
        return self.get_text(text) if text else None
