"""A demo run in which no webhook reaches ecos: whose token it has, how often it asks, and when it has seen all."""

from copy import replace
from dataclasses import dataclass
from enum import StrEnum

from bot.app.wiring import Bot
from bot.basics.vocabulary import Duration, Instant, Permission, RepoId
from bot.config.settings import Settings
from bot.features.upkeep.polling.worker import Poller
from bot.github.app_auth import UserAuth, parse_configured_token
from bot.lab.sandbox.journal import Acted, Requested
from bot.lab.sandbox.model.records import User
from bot.lab.sandbox.model.rights import role_of
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from bot.orchestrator.leader import Leader
from bot.orchestrator.runtime.limits import PollingSettings
from bot.system.clock import wall_clock

INTERVAL = Duration(5_000)
PACE = PollingSettings(
    active=INTERVAL,
    quiet=INTERVAL,
    active_others=Duration(12 * INTERVAL),
    quiet_others=Duration(12 * INTERVAL),
    repositories=INTERVAL,
    retry=Duration(500),
    per_minute=1_000_000,
)
_UNLISTED = ("sub-issue-", "blocker-", "workflow-", "status-", "check-")
"""What the list of issues does not show."""


class PollAs(StrEnum):
    TOKEN = "token"
    APP = "app"


@dataclass(slots=True)
class Polled:
    """``user``: whose token ecos has; ``None`` for the App. ``at_start``: the repositories that it could serve then.

    ``_changed``: the time of the last change on GitHub; ``_unlisted``: of the last one that only a rare list shows.
    """

    world: World
    user: User | None
    at_start: frozenset[RepoId] = frozenset()
    _noted: int = 0
    _changed: Instant = Instant(0)
    _unlisted: Instant = Instant(0)

    @classmethod
    def begin(cls, world: World, way: PollAs) -> Polled:
        polled = cls(world, maintainer(world.store) if way is PollAs.TOKEN else None)
        polled.at_start = polled.reached()
        return polled

    def configured(self, settings: Settings) -> Settings:
        """``settings`` as ``ecos serve --poll`` has them. The user gets a token for that."""
        settings, store = replace(settings, poll=True, webhook_secrets=()), self.world.store
        if self.user is None:
            return settings
        token = parse_configured_token(f"ghp_demo{self.user.id}", "the demo's token")
        tokens = store.user_tokens.set(token.value, self.user.id)
        self.world.store = replace(store, user_tokens=tokens)
        user = UserAuth(token, "the demo", lambda: token, wall_clock)
        return replace(settings, app_id=0, private_key="", user=user)

    def reached(self) -> frozenset[RepoId]:
        """Where the user may write, or the App is installed."""
        store, reached = self.world.store, set()
        for repo in store.repositories.values():
            if self.user is not None:
                may = role_of(store, self.user, repo).is_at_least(Permission.WRITE)
            else:
                installation = store.installation_for(repo)
                may = installation is not None and installation.suspended is None
            if may and not repo.archived:
                reached.add(repo.id)
        return frozenset(reached)

    def is_behind(self, bot: Bot) -> bool:
        """Whether a list that may show a change was not read since. ecos's own writes count too."""
        for entry in self.world.journal[self._noted :]:
            effect = entry.effect if isinstance(entry, Acted | Requested) else None
            if effect is not None and effect.kind != "token-minted":
                self._changed = entry.at
                if isinstance(entry, Acted) and effect.kind.startswith(_UNLISTED):
                    self._unlisted = entry.at
        self._noted, lag = len(self.world.journal), self.world.faults.stale_lists
        leader = bot.replica.leader
        assert isinstance(leader, Leader), "a group of PBFT does not poll"
        issues, others = leader.get_worker(Poller).get_oldest_poll_times()
        return issues <= self._changed + lag or bool(self._unlisted and others <= self._unlisted + lag)


def maintainer(store: Store) -> User:
    """The person with the most rights in all repositories together."""

    def rights(user: User) -> tuple[int, int]:
        roles = (role_of(store, user, repo) for repo in store.repositories.values())
        return sum(role.value for role in roles), -user.id

    return max((user for user in store.users.values() if user.kind == "User"), key=rights)
