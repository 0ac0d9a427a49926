"""Decides when a job counts as one that no runner takes, records that, and says so on GitHub. Pure."""

from collections.abc import Iterator, Sequence
from operator import itemgetter

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, Index, Instant, IssueId
from bot.features.pulls.merging.testing.job_wait_texts import announce_job_wait
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.mention import render_mention
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.message import Message
from bot.state.feature_tables.drops import DROPS
from bot.state.feature_tables.job_waits import JOB_WAITS, TOLD_REQUESTS, JobObstacle, JobWait
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_name_repository

GRACE_CHECKS = 3
"""In how many checks of the board in a row a job must have found no runner."""
RETURN_CHECKS = 60
"""The same for a job to which a runner has come after a wait. One with ``--once`` may come regularly."""
MAX_AGE_FOR_COMMENT = DAY
"""An older job gets no comment, so that an upgrade does not write on all that was left lying."""


@kind("job-wait-seen")
class JobWaitSeen(FeatureInbound):
    """The leader has seen the wait of the job on the pull request ``item`` change, or with ``None`` end."""

    item: IssueId
    wait: JobWait | None

    def describe(self, log: LogFormatter) -> str:
        return f"ecos looked for a runner for {log.format_item(self.item)}"


@kind("job-wait-changed")
class JobWaitChanged(Fact):
    """The job on the pull request ``item`` has this wait now, or with ``None`` has ended."""

    item: IssueId
    wait: JobWait | None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.wait:
            JOB_WAITS.put(branch, self.item, self.wait, index)
            if asked := _find_untold_request(self.item, self.wait, branch):
                TOLD_REQUESTS.put(branch, asked, self.wait.since, index)
        else:
            JOB_WAITS.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        if self.wait and self.wait.obstacle:
            return f"no runner takes the job on {log.format_item(self.item)}: {self.wait.obstacle}"
        return f"the job on {log.format_item(self.item)} no longer waits for a runner"


@kind("job-wait-announced")
class JobWaitAnnounced(Message):
    """The comment that says why no runner takes the job on ``pull``, and what to do."""

    pull: IssueId
    wait: JobWait
    is_where_asked: bool = False
    """Unused. It is in the logs of earlier releases."""
    has_mention: bool = False
    """Whether it mentions who gave the work to agents. Of the comments on one wait, only the first does."""

    def render(self, audience: Audience) -> str:
        text = announce_job_wait(self.pull, self.wait, audience)
        mention = render_mention(self.pull, audience.state) if self.has_mention else ""
        return f"{mention} {text}".lstrip()


def settle_wait(stored: JobWait | None, seen: Sequence[JobWait]) -> JobWait | None:
    """Return what is to be stored of a job that the last checks have ``seen`` like this, the newest last."""
    newest = seen[-1]
    if stored and not stored.is_for_same_job(newest):
        stored = None
    if newest.obstacle is None:
        return stored and replace(stored, obstacle=None, closest="")
    needed = RETURN_CHECKS if stored and stored.obstacle is None else GRACE_CHECKS
    recent = seen[-needed:]
    if len(recent) < needed or stored in recent or any(wait.obstacle is None for wait in recent):
        return stored
    # A runner that lacks something and comes now and then does not change the reason each time.
    return newest if stored is None or stored.obstacle is None or len({*recent}) == 1 else stored


def decide_job_wait(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, JobWaitSeen) or inbound.item not in situation.known.items:
        return EMPTY_DECISION
    pull, wait = inbound.item, inbound.wait
    changed = Decision((JobWaitChanged(pull, wait),))
    stored = JOB_WAITS.of(situation.known).get(pull)
    if wait is None or (stored and stored.is_for_same_job(wait)) or situation.now - wait.since > MAX_AGE_FOR_COMMENT:
        return changed
    if wait.obstacle is JobObstacle.NOT_ALLOWED:  # The request that waits has a comment of its own.
        return changed
    if asked := _find_untold_request(pull, wait, situation.known):
        changed += decide_reply(asked, JobWaitAnnounced(pull, wait, has_mention=True), situation)
    return changed + decide_reply(pull, JobWaitAnnounced(pull, wait, has_mention=not asked), situation)


def _find_untold_request(pull: IssueId, wait: JobWait, state: State) -> IssueId | None:
    """Return the other thread in which a comment has asked for the job of ``wait``, until it was told of a wait."""
    requests = [(item, drop.by, drop.at) for item, drop in DROPS.of(state).items() if drop.pull == pull]
    for item, request in MERGE_REQUESTS.of(state).items():
        requests += ((item, request.by, request.at) for requested in request.waiting_pulls if requested.pull == pull)
    for item, person, asked_at in sorted(requests, key=itemgetter(0)):
        is_untold = asked_at == wait.since != TOLD_REQUESTS.of(state).get(item)
        if is_untold and person != DASHBOARD_OPERATOR and item != pull and item in state.items and pull in state.items:
            named, thread = state.repositories[pull.repo].snapshot, state.repositories[item.repo].snapshot
            if may_name_repository(named, thread, state.policy, state.repositories):
                return item
    return None


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, JobWaitSeen):
        yield make_item_key(inbound.item)
        if inbound.wait and (asked := _find_untold_request(inbound.item, inbound.wait, state)):
            yield make_item_key(asked)


NEEDS = DecisionNeeds(_list_read_keys)
