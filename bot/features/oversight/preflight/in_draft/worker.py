"""Makes a preflight for each open draft of a split, and keeps its obstacles in the draft's comment."""

from contextlib import suppress
from functools import partial
from typing import Protocol, runtime_checkable

from bot.basics.errors import Outage, UserMistake
from bot.basics.record import Record
from bot.basics.vocabulary import HOUR, OPERATOR, DraftId, Duration, Instant, IssueId, RepoId, TextId
from bot.features.agents.runs.turns.live_facts import get_live_facts
from bot.features.oversight.preflight.in_draft.texts import render_preflight
from bot.features.plans.drafts.comment_check import extract_draft_text, is_same_text
from bot.features.plans.drafts.comment_notes import (
    DraftCommentNote,
    DraftCommentNoteDue,
    compute_comment_times,
    find_pending_note,
    read_note,
)
from bot.features.plans.drafts.handlers import APPROVAL_PERMISSION
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft
from bot.github.comment import build_comment_call, read_current_comment
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.failures import run_with_restarts
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.draft import DraftPurpose
from bot.record.link import Origin
from bot.record.payload import Received
from bot.record.snapshots import Actor
from bot.record.text import Place, make_salted_text
from bot.runner_api.preflight.report import Preflight, PreflightObstacle, Problem
from bot.state.feature_tables.standing_back import is_standing_back
from bot.text.earlier_wording import update_wording

POLL_INTERVAL = Duration(3_000)
"""The time between two polls of the runners and the tests, for a new draft. A poll costs no request."""
POLL_AGE_DIVISOR = 60
"""Later, that time is the draft's age divided by this."""
QUIET_TIME = Duration(2_000)
"""How long a comment must stay the same before it gets a note. GitHub's times are whole seconds."""
QUIET_TIME_AFTER_EDIT = Duration(15_000)
"""The same for a comment that a person has edited, and may still be ticking."""
MAX_CHECKS = 20
"""How often a leader checks one draft, since runners may come and go for days."""
MAX_REPEATED_CHECKS = 3
"""How often a check is repeated because a request failed. One with more gaps than this would only fail again."""


class CheckConditions(Record):
    """What a preflight was made for. It is made again when any of this changes."""

    repos: tuple[RepoId, ...]
    profiles: frozenset[str]
    """The profiles of the connected runners."""
    job_takers: frozenset[str]
    steps_between: tuple[PreflightObstacle, ...] = ()
    """The draft's steps for a person at which the agents would stop. An edit can remove one."""


@runtime_checkable
class DraftChecker(Protocol):
    """The preflight's service, limited to the repositories that the readers of a plan may see."""

    async def read_conditions(self, plan: IssueId) -> CheckConditions: ...

    async def check_plan(self, plan: IssueId, *, test_bases: bool) -> Preflight: ...

    def add_later_results(self, preflight: Preflight) -> Preflight: ...


class ProposalPreflights(FeatureWorker):
    """The worker that follows each open draft of a split."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(OPEN_DRAFTS.of)
        followed = set[DraftId]()
        while True:
            drafts = OPEN_DRAFTS.of(context.state)
            followed.intersection_update(drafts)
            checker = context.job_board.draft_checker
            for draft_id in sorted({*drafts} - followed):
                if isinstance(checker, DraftChecker) and _needs_preflight(drafts[draft_id], context):
                    followed.add(draft_id)
                    follow = partial(self._follow_draft, draft_id, checker)
                    context.scheduler.start(run_with_restarts(context, "ProposalPreflights", follow))
            await changed.wait()

    async def _follow_draft(self, draft_id: DraftId, checker: DraftChecker) -> None:
        """Keep the obstacles in the proposal up to date, until its draft ends."""
        context = self._context
        checked: list[CheckConditions] = []
        preflight = Preflight()
        shown: tuple[str, TextId | None] | None = None
        tries = 0
        repeats = 0
        while (draft := OPEN_DRAFTS.of(context.state).get(draft_id)) is not None:
            with suppress(Outage, UserMistake):  # GitHub is down, or the plan is out of reach: the next poll tries
                if not _must_wait(draft_id, draft, context):
                    conditions = await checker.read_conditions(draft.item)
                    is_repeat = repeats < MAX_REPEATED_CHECKS and _has_few_gaps(preflight)
                    if (is_repeat or conditions not in checked[-1:]) and len(checked) < MAX_CHECKS:
                        repeats += is_repeat
                        test_bases = bool(conditions.profiles) and _may_have_tests_run(draft, context)
                        preflight = await checker.check_plan(draft.item, test_bases=test_bases)
                        checked.append(conditions)
                    preflight = checker.add_later_results(preflight)
                    text = _render_note(preflight, draft.item, context)
                    if text and shown != (text, draft.body):
                        tries += 1
                        if await self._sync_note(draft_id, draft, text, checked[-1].repos):
                            shown = text, draft.body
                            tries = 0
            pause = max(POLL_INTERVAL * max(1, tries) ** 2, (context.now - draft.shown_at) // POLL_AGE_DIVISOR)
            await context.scheduler.sleep_until(Instant(context.now + pause))

    async def _sync_note(self, draft_id: DraftId, draft: Draft, text: str, repos: tuple[RepoId, ...]) -> bool:
        """Have ``text`` written into the draft. Return whether nothing was left to do. Raises Outage."""
        context = self._context
        item = draft.item
        repository = context.state.repositories[item.repo]
        if draft.comment is None or draft.body is None or repository.installation is None:
            return True
        call = build_comment_call(repository.installation, repository.snapshot.name, Origin(item, draft.comment))
        comment = read_current_comment(await context.send(call))
        if comment is None or draft_id not in OPEN_DRAFTS.of(context.state):
            return True
        if update_wording(read_note(comment.body) or "") == update_wording(text):
            return True
        if not is_same_text(extract_draft_text(comment.body), context.words(draft.body)):
            return False  # A poll would take the person's edit for ecos's own.
        before = compute_comment_times(comment, draft_id, context.state)
        quiet_time = QUIET_TIME_AFTER_EDIT if before.edited else QUIET_TIME
        await context.scheduler.sleep_until(Instant(context.now + quiet_time))
        if draft_id in OPEN_DRAFTS.of(context.state):
            stored = make_salted_text(text, self._gather_dependencies.salt(), Place(item.repo, item.number))
            due = DraftCommentNoteDue(item, DraftCommentNote(draft_id, stored.id, repos, before))
            cause = f"preflight:{draft_id}@{context.state.applied_index}"
            await context.propose(Received(due), cause, (stored,))
            await context.wait_for_decision(cause)
        return False


def _may_have_tests_run(draft: Draft, context: WorkerContext) -> bool:
    """Return whether whoever asked for ``draft`` could approve it, and every runner works for them."""
    asker = Actor(draft.by.by, draft.by.login)
    named = filter(None, (runner.people for runner in get_live_facts(context).runners))
    is_named = all(people.includes_writers or people.names(asker) for people in named)
    return is_named and draft.by.right.is_at_least(APPROVAL_PERMISSION)


def _has_few_gaps(preflight: Preflight) -> bool:
    unchecked = (obstacle.subject for obstacle in preflight.findings if obstacle.problem is Problem.NOT_CHECKED)
    return 0 < len(set(preflight.repositories).intersection(unchecked)) <= MAX_REPEATED_CHECKS


def _needs_preflight(draft: Draft, context: WorkerContext) -> bool:
    if draft.purpose is not DraftPurpose.SPLIT or draft.comment is None:
        return False
    if context.as_user and draft.by.by == OPERATOR:
        return False  # The only user is at the terminal or the dashboard, which show more.
    return draft.note is not None or context.now - draft.shown_at < HOUR  # An upgrade leaves old drafts alone.


def _must_wait(draft_id: DraftId, draft: Draft, context: WorkerContext) -> bool:
    """Return whether ecos must not write now, or would miss runners that have yet to connect again."""
    state = context.state
    if context.is_upgrading or is_standing_back(state) or find_pending_note(draft_id, state):
        return True
    return draft.note is not None and draft.shown_at < context.active_since and get_live_facts(context).is_starting


def _render_note(preflight: Preflight, plan: IssueId, context: WorkerContext) -> str | None:
    repository = context.state.repositories.get(plan.repo)
    if repository is None or not preflight.repositories:
        return None
    audience = Audience(context.state, context.words, context.pages, repository.snapshot)
    return render_preflight(preflight, audience.language, is_sandbox=context.state.is_sandbox)
