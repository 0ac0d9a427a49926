"""Which issue a slot gets next, and why it gets none."""

from collections import Counter
from collections.abc import Collection

from bot.api.caller import Caller
from bot.features.claims.barriers import required_skills, skill_names
from bot.features.claims.runs import arguments as types
from bot.features.claims.runs.limits import Budget, Obstacle, budget_of, is_running
from bot.features.claims.runs.service.units import settings_of
from bot.features.claims.tools.backlog import Backlog
from bot.features.claims.tools.repairs import repairable
from bot.messaging.events.formats import timestamp
from bot.record.clients import Ending
from bot.state.feature_tables.approvals import approval_of
from bot.state.feature_tables.attempts import AGENT_RUNS, need_of
from bot.state.feature_tables.claims import CLAIMS
from bot.text.skills import label_digest
from bot.vocabulary import Instant, IssueId
from bot.work.order import Selection

ADVICE = {
    "unvouched": "written by nobody with triage rights (`/ecos approve-text` vouches for one)",
    "no-label": "without the label that the policy asks for",
    "unapproved": "filed by an agent (`/ecos approve-text` vouches for one)",
    "unreadable": "written by nobody with triage rights (`/ecos approve-text` vouches for one)",
    "no-skill": "in need of other skills",
    "stopped": "stopped (`/ecos release` ends that)",
    "elsewhere": "with a pull request in another repository",
    "running": "still running",
    Obstacle.BACKOFF: "in a repository where this machine just failed (`ecos run resume PROFILE` tries now)",
    Obstacle.SLOTS_PER_REPOSITORY: "at the limit slots_per_repository",
    Obstacle.OPEN_PULL_REQUESTS: "at the limit open_pull_requests (review one)",
}


async def is_vouched(caller: Caller, item: IssueId) -> bool:
    """Whether a person with rights wrote or approved the text as it is now. Raises Outage."""
    author = caller.state.items[item].author
    if author.login and not author.bot:  # an outage makes no outsider
        await caller.access.role(author, item.repo)
    if item not in caller.state.items:
        return False
    body = (await caller.passages(item))[1]
    return body.origin == "maintainer" or bool(body.approved_by)


class Choice:
    """For one state: use it before the next ``await``. ``unvouched``: until when an issue is not checked again."""

    def __init__(
        self, caller: Caller, asked: types.Next, backlog: Backlog, unvouched: dict[IssueId, Instant]
    ) -> None:
        self._caller, self._runner, self._backlog = caller, asked.runner, backlog
        self._state, self._unvouched = caller.state, unvouched
        self.plan = caller.item(asked.plan) if asked.plan else None
        self._wanted = Selection(None if caller.works == caller.sees else caller.works)
        self.skills = tuple(sorted(map(label_digest, asked.skills)))
        self._named = {*skill_names(self._state), *self.skills}
        self.declared = settings_of(asked.limits)
        self.budget = budget_of(caller.holder.agent, self._state, caller.ports.now(), self.declared)
        self.closed = _closed(self.budget) if "open_pull_requests" in self.budget.limits else 0

    def best(self, tried: Collection[IssueId]) -> IssueId | None:
        if self.budget.obstacle(self._runner):
            return None
        best = self._backlog.best(
            self._caller,
            self.plan,
            self._wanted,
            lambda item: item in tried or bool(self.why_not(item)),
        )
        return best.item if best else None

    def why_not(self, item: IssueId) -> str | None:
        state, pull = self._state, repairable(self._caller, item)
        if need_of(item, state):
            return "stopped"
        if is_running(item, state):
            return "running"
        if pull is not None and pull.repo != item.repo:
            return "elsewhere"
        if self.budget.now < self._unvouched.get(item, 0) and not approval_of(item, state):
            return "unvouched"
        required = required_skills(item, self._named, state) if self.skills else None
        if required and required.isdisjoint(self.skills):
            return "no-skill"
        return self.budget.obstacle_at(self._runner, item.repo, None if pull else self.closed)

    def why_nothing(self) -> tuple[str, str]:
        """The reason and the message."""
        caller, backlog = self._caller, self._backlog
        if obstacle := self.budget.obstacle(self._runner):
            return obstacle.value, _explained(obstacle, self.budget)
        found, barrier = (
            backlog.sorted(caller, self.plan, self._wanted),
            backlog.screening.known(caller),
        )
        items = (
            *backlog.repairs(caller, self.plan, self._wanted),
            *(rank.item for rank in found.ready),
        )
        reasons = Counter(ADVICE.get(barrier(item) or self.why_not(item) or "") for item in items)
        counts = found.counts()
        parts = [f"{count} {advice}" for advice, count in reasons.items() if advice]
        parts += [
            f"{counts[key]} {words}"
            for key, words in (
                ("taken", "in progress or in review"),
                ("blocked", "blocked"),
                ("on_hold", "on hold"),
            )
            if counts.get(key)
        ]
        return "nothing-ready", f"Nothing can start: {', '.join(parts) or 'no issue is open'}."


def _closed(budget: Budget) -> int:
    """A pull request that ecos has not seen yet is open while its issue is claimed."""
    state, still_open = budget.state, 0
    for item, run in AGENT_RUNS.of(state).items():
        if run.pull and run.attempts[-1].profile == budget.profile:
            pull = state.items.get(run.pull)
            still_open += pull.is_open_pull if pull else item in CLAIMS.of(state)
    return budget.account.opened - still_open


def _explained(obstacle: Obstacle, budget: Budget) -> str:
    name, pause = budget.profile, budget.pause
    if pause and pause.until:
        return f"{name} has used up its quota, and is paused until {timestamp(pause.until)}."
    if pause and pause.cause is Ending.SIGN_IN:
        return f"{name} is not signed in. Sign in, then run `ecos run resume {name}`."
    if pause and budget.account.pause != pause:
        return f"{name} has the capacity 0 in the roster: see `ecos team`."
    if pause:
        return f"{name} is paused. `ecos run resume {name}` ends the pause."
    if obstacle is Obstacle.BACKOFF:
        return (
            f"The program of {name} did not start. Install it, then run `ecos run resume {name}`."
        )
    reserved = ", with what running attempts may still use" if budget.account.running else ""
    return f"{name} is at its limit {obstacle.value} for today (UTC){reserved}. `ecos run set` changes it."
