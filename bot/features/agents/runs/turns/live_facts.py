"""Defines what the running bot knows about turns beyond its log."""

from collections.abc import Mapping

from msgspec import field

from bot.api.rpc.versions import Client
from bot.basics.record import Record, replace
from bot.basics.vocabulary import IssueId, RepoId
from bot.orchestrator.decide.writer_rights import PermissionCache
from bot.orchestrator.runtime.context import WorkerContext
from bot.state.feature_tables.bookings import LimitSettings
from bot.work.named_people import NamedPeople


class Runner(Record):
    """One process of ``ecos run``, as its last request for work describes it."""

    profile: str
    name: str = ""
    plan: IssueId | None = None
    """The only plan that the runner works on."""
    issue: IssueId | None = None
    """The only issue that the runner works on."""
    repos: frozenset[RepoId] | None = None
    """The repositories in which its agent may work, or None for all."""
    skills: tuple[str, ...] = ()
    """The digests of the profile's skills."""
    is_operators: bool = True
    """Whether the operator started it, so that its skills count as if the roster had them."""
    declared_limits: LimitSettings | None = None
    """The limits in the profile's file, or None for those of its last start."""
    lacks_disk_space: bool = False
    passed_over: frozenset[IssueId] = frozenset()
    """The issues that it has not begun for minutes, although it was free and they had no obstacle."""
    fallbacks: tuple[Runner, ...] = ()
    """The same process with each fallback of its profile. These take only what is handed over."""
    is_script: bool = False
    visible_repos: frozenset[RepoId] | None = None
    """The repositories that its agent may see, or None for all."""
    people: NamedPeople | None = None
    """For whom it works, or None if it is not described, or is imagined for a preview."""

    @property
    def chain(self) -> tuple[Runner, ...]:
        return self, *self.fallbacks

    def has_profile(self, profile: str) -> bool:
        return any(member.profile == profile for member in self.chain)

    @property
    def is_described(self) -> bool:
        """Whether the runner has told this bot what it works on, and is not only known from an attempt."""
        return self.declared_limits is not None

    @property
    def script(self) -> str:
        """The script that an issue must name for this runner to take it. It is empty for an agent."""
        return self.profile if self.is_script else ""

    def works_in(self, repo: RepoId) -> bool:
        return self.repos is None or repo in self.repos

    def sees(self, repo: RepoId) -> bool:
        return self.visible_repos is None or repo in self.visible_repos


class LiveFacts(Record):
    """What only the running bot knows. The defaults describe a bot that does not run."""

    runners: tuple[Runner, ...] = ()
    """The runners that are connected."""
    refused_runners: tuple[Client, ...] = ()
    """The runners that were refused for their version."""
    rights: Mapping[RepoId, PermissionCache] = field(default_factory=dict)
    """What GitHub last said about the rights of authors."""
    is_starting: bool = False
    """Whether the bot started so recently that a runner may not have connected yet."""
    dashboard_url: str = ""
    coming_trials: frozenset[IssueId] = frozenset()
    """The pull requests whose pins a connected runner tries now or soon."""
    cut_off_items: frozenset[IssueId] = frozenset()
    """The items whose agents have waited for a gateway so long that it may not come back by itself."""


NO_LIVE_FACTS = LiveFacts()


def get_live_facts(context: WorkerContext) -> LiveFacts:
    """Return the live facts for a text on GitHub, which never names the dashboard."""
    live = context.job_board.collect_live_facts()
    return replace(live, dashboard_url="") if isinstance(live, LiveFacts) else NO_LIVE_FACTS
