"""Remembers what the runners' requests for work show and the log does not: who is asking, and for which work."""

from collections.abc import Callable, Iterable, Iterator

from msgspec import Struct, field

from bot.api.caller import Caller
from bot.api.rpc.versions import Client
from bot.basics.errors import UserMistake
from bot.basics.record import Record, replace
from bot.basics.vocabulary import Duration, Instant, IssueId
from bot.features.agents.runs.service.consent import read_named_people
from bot.features.agents.runs.service.units import convert_limits_to_settings
from bot.features.agents.runs.turns.live_facts import Runner
from bot.record.previews import COPY_PROFILE
from bot.record.reverts import REVERT_PROFILE
from bot.runner_api import runs as types
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS
from bot.state.feature_tables.agents import find_agent_by_name, find_agent_repositories
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.bookings import AttemptBooking, LimitSettings
from bot.state.feature_tables.repair_causes import find_issue_for_repair
from bot.state.feature_tables.repairs import is_agent_pull
from bot.state.feature_tables.run_requests import find_script
from bot.state.model import State
from bot.text.skills import hash_label_as_skill

MAX_PAUSE_BETWEEN_REQUESTS = Duration(20_000)
"""How long after its last sign of life a runner without an attempt still counts as connected."""
TIME_TO_CONNECT = Duration(30_000)
"""How long after the start of the bot a missing runner is not reported."""
MAX_TIME_PASSED_OVER = Duration(5 * 60_000)
"""How long a free runner may leave an issue that has no known obstacle, before a person is told."""


def describe_runner(caller: Caller, request: types.Next) -> Runner:
    """Describe the runner that sends ``request``. Raises UserMistake if it, its plan or its issue is unknown."""
    name = caller.holder.agent
    if request.is_script and name in (COPY_PROFILE, REVERT_PROFILE) and request.profile != name:
        # The token of an agent with that name would otherwise give copies or reverts to a user's script.
        raise UserMistake(f"{name} is the script that comes with ecos: use `--agent {name}`, or another token")
    return Runner(
        profile=name,
        name=request.runner,
        plan=caller.resolve_item(request.plan) if request.plan else None,
        issue=_find_item_to_claim(caller.resolve_item(request.issue), caller.state) if request.issue else None,
        repos=caller.works,
        visible_repos=caller.sees,
        skills=tuple(sorted(map(hash_label_as_skill, request.skills))),
        is_operators=caller.for_terminal,
        declared_limits=convert_limits_to_settings(request.limits),
        lacks_disk_space=request.lacks_disk_space,
        is_script=request.is_script,
        people=read_named_people(request.works_for),
    )


def _find_item_to_claim(named: IssueId, state: State) -> IssueId:
    """Return ``named``, unless it is an agent's pull request, whose repair is claimed at its issue."""
    issue = find_issue_for_repair(named, state) if is_agent_pull(named, state) else None
    return issue if issue and issue.repo == named.repo else named


class RunnerSighting(Record):
    """A runner's request for work, which all members of a group learn of."""

    runner: Runner
    lasts: Duration
    """How long the runner counts as connected. It is 0 for one that shuts down."""


class _Connection(Struct):
    runner: Runner
    until: int = 0
    """Until when the runner counts as connected, unless it has an attempt."""
    passed_over_since: dict[IssueId, Instant] = field(default_factory=dict)


class KnownRunners:
    """The runners that have asked this bot, or another member of its group, for work since it started."""

    def __init__(self) -> None:
        self.declared_limits: dict[str, LimitSettings] = {}
        """For each profile, the limits of the runner that asked for work last. The log has only those of the
        last start.
        """
        self._connections: dict[tuple[str, str], _Connection] = {}
        """The connection of each runner, by its profile and its name."""
        self.share: Callable[[RunnerSighting], None]
        """Has each member store a sighting. The leader says on GitHub whose turn it is, whomever runners call."""
        self.list_refused_clients: Callable[[], tuple[Client, ...]] = tuple
        """Lists the runners and workers that were refused for their version."""

    def list_refused(self) -> tuple[Client, ...]:
        """List the runners that were refused for their version, without commands such as ``ecos merge``."""
        return tuple(client for client in self.list_refused_clients() if client.kind == "runner" and client.name)

    def note_request(self, caller: Caller, request: types.Next, fallbacks: tuple[Runner, ...] = ()) -> None:
        """Record a request for work. A runner that asks for no slots is shutting down."""
        if request.limits.slots == 0:
            self.share(RunnerSighting(Runner(caller.holder.agent, request.runner), Duration(0)))
            return
        runner = replace(describe_runner(caller, request), fallbacks=fallbacks)
        self.share(RunnerSighting(runner, Duration(request.wait * 1000 + MAX_PAUSE_BETWEEN_REQUESTS)))

    def store_sighting(self, sighting: RunnerSighting, now: Instant) -> None:
        runner = sighting.runner
        key = runner.profile, runner.name
        if not sighting.lasts:
            self._connections.pop(key, None)
            return
        self.declared_limits |= {member.profile: member.declared_limits or () for member in runner.chain}
        connection = self._connections.setdefault(key, _Connection(runner))
        connection.runner = runner
        connection.until = now + sighting.lasts

    def note_sign_of_life(self, profile: str, name: str | None, now: Instant) -> None:
        """Record another call of the runner ``name``. None stands for the profile's runner that called last."""
        connections = [
            connection
            for connection in self._connections.values()
            if connection.runner.has_profile(profile) and name in (None, connection.runner.name)
        ]
        newest = max(connections, key=lambda connection: connection.until, default=None)
        if newest and newest.until < now + MAX_PAUSE_BETWEEN_REQUESTS:
            self.share(RunnerSighting(newest.runner, MAX_PAUSE_BETWEEN_REQUESTS))

    def note_passed_over(self, caller: Caller, name: str, issues: Iterable[IssueId]) -> None:
        """Record all issues without a known obstacle that a free slot of the runner ``name`` has just left."""
        if connection := self._connections.get((caller.holder.agent, name)):
            earlier = connection.passed_over_since
            now = caller.ports.now()
            connection.passed_over_since = {issue: earlier.get(issue, now) for issue in issues}

    def is_asking(self, profile: str, now: Instant) -> bool:
        """Return whether a runner of ``profile`` has just called."""
        return any(
            connection.runner.has_profile(profile) and now < connection.until
            for connection in self._connections.values()
        )

    def list_connected(self, state: State, now: Instant) -> tuple[Runner, ...]:
        """List the runners that have just called, or that have an attempt.

        Of a busy runner that has not asked since the bot started, the plan and the skills are unknown.
        """
        runners = {
            (profile, booking.runner): Runner(
                profile,
                booking.runner,
                repos=frozenset(find_agent_repositories(agent, state)),
                is_script=find_script(booking.item, state) == profile,
            )
            for profile, booking in _list_bookings_by_first_profile(state)
            if (agent := find_agent_by_name(profile, state))
        }
        for key, connection in self._connections.items():
            if now < connection.until or key in runners:
                passed_over = frozenset(
                    issue
                    for issue, since in connection.passed_over_since.items()
                    if now - since >= MAX_TIME_PASSED_OVER
                )
                runners[key] = replace(connection.runner, passed_over=passed_over)
        return tuple(runners[key] for key in sorted(runners))


def _list_bookings_by_first_profile(state: State) -> Iterator[tuple[str, AttemptBooking]]:
    """Yield each running attempt with the profile for which its runner was started."""
    for profile, account in PROFILE_ACCOUNTS.of(state).items():
        for booking in account.running:
            run = AGENT_RUNS.of(state).get(booking.item)
            yield run.chain[0] if run and run.chain else profile, booking
