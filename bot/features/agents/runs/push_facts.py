"""Defines the calls and facts about pushes whose attempt may not report its success, and how they change the state."""

from msgspec import field

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, Index, Instant, IssueId
from bot.features.agents.runs.facts import is_newly_opened
from bot.record.clients import INTERRUPTIONS, NOT_STARTED_ENDINGS, PUBLISHING_FAULTS, AgentAttemptEnding
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS, get_profile_account, get_usage_today
from bot.state.feature_tables.attempts import AGENT_RUNS, AgentAttempt, Run, find_attempt
from bot.state.feature_tables.bookings import Usage
from bot.state.feature_tables.pending_pushes import PENDING_PUSHES, PendingPush
from bot.state.feature_tables.pull_tests import CommitResult
from bot.state.feature_tables.pushed_commits import PushedCommit
from bot.state.model import State


@kind("push-called")
class PushCalled(FeatureInbound):
    """The attempt with ``token`` is about to push its work on the issue ``item``."""

    item: IssueId
    profile: str
    token: Index
    pushed: PushedCommit = field(name="delivery")
    result: CommitResult | None = None

    def describe(self, log: LogFormatter) -> str:
        return f"a runner is about to push {self.pushed.commit[:7]} for {log.format_item(self.item)}"


@kind("pushed-work-found")
class PushedWorkFound(FeatureInbound):
    """GitHub shows that the work of the attempt with ``token``, which has ended, is in ``pull``."""

    item: IssueId
    token: Index
    pull: IssueId
    branch: str
    """The branch of ``pull``, if the issue belongs to a shared run."""
    has_commit: bool
    """Whether ``pull`` has the very commit that was announced."""

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.pull)} has the work on {log.format_item(self.item)}"


@kind("push-abandoned")
class PushAbandoned(FeatureInbound):
    """The issue ``item`` has ended, so ecos no longer waits for the push that was announced for it."""

    item: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.item)} ended before its push was reported"


@kind("pending-push-changed")
class PendingPushChanged(Fact):
    """The issue ``item`` has a push that lacks its pull request, or with ``None`` no longer has one."""

    item: IssueId
    push: PendingPush | None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.push:
            PENDING_PUSHES.put(branch, self.item, self.push, index)
        else:
            PENDING_PUSHES.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the push for {log.format_item(self.item)} is {'pending' if self.push else 'settled'}"


@kind("push-completed")
class PushCompleted(Fact):
    """The attempt that made ``push`` has succeeded after all, since its work is in ``pull``."""

    item: IssueId
    push: PendingPush
    pull: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Count the attempt as if it had reported its pull request, and end the wait that its failure has caused."""
        push = self.push
        if (run := AGENT_RUNS.of(branch).get(self.item)) is None:
            return
        attempt = find_attempt(run, push.profile, push.token)
        was_uncounted_today = attempt is not None and attempt.ending in NOT_STARTED_ENDINGS
        account = get_profile_account(push.profile, branch)
        ended_faults = {(push.runner, self.item.repo, cause) for cause in PUBLISHING_FAULTS}
        account = replace(
            account,
            day=max(account.day, now // DAY),
            today=get_usage_today(account, now) + Usage(attempts=int(was_uncounted_today)),
            opened=account.opened + is_newly_opened(self.pull, self.item, run, branch),
            backoffs=tuple(
                backoff
                for backoff in account.backoffs
                if (backoff.runner, backoff.repo, backoff.cause) not in ended_faults
            ),
        )
        PROFILE_ACCOUNTS.put(branch, push.profile, account, index)
        if attempt and attempt.ending in NOT_STARTED_ENDINGS | INTERRUPTIONS:
            run = _count_as_success(run, attempt, push)
        AGENT_RUNS.put(branch, self.item, replace(run, pull=self.pull), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the attempt at {log.format_item(self.item)} has succeeded after all"


def _count_as_success(run: Run, attempt: AgentAttempt, push: PendingPush) -> Run:
    broke_off = push.pushed is not None and push.pushed.broke_off
    succeeded = replace(attempt, ending=AgentAttemptEnding.PULL_REQUEST, broke_off=broke_off)
    use = Usage(repairs=1) if push.repaired_pull else Usage(attempts=1)
    attempts = tuple(succeeded if other is attempt else other for other in run.attempts)
    return replace(run, attempts=attempts, total=run.total + use, used=run.used + use)
