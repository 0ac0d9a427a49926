"""Sends a viewer's feedback to its repairs, or to the planner. What is refused stays unsent, with the reason."""

import asyncio
from collections import defaultdict
from copy import replace
from dataclasses import dataclass, field

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import IssueId, Permission, UserId
from bot.dashboard.page import BotParts
from bot.dashboard.review.feedback.blame import find_issue_of_line
from bot.dashboard.review.feedback.notices import describe_sending
from bot.dashboard.review.feedback.showing import map_sent_feedback
from bot.dashboard.review.feedback.unsent import NO_ACCESS, Feedback, UnsentFeedback
from bot.dashboard.review.rows import find_named_item
from bot.dashboard.submitting import find_item_by_path, format_item_path, raise_if_refused, submit_for_decision
from bot.dashboard.translation import message
from bot.features.agents.claims.messages import PlanStillStopped
from bot.features.agents.repairs.plan_feedback import PlanFeedbackAccepted
from bot.features.agents.repairs.sent_feedback import FeedbackSubmitted, SentFeedback
from bot.features.agents.split.plan_feedback.inbounds import PlanFeedbackSubmitted
from bot.features.agents.tools.answering import MAX_ANSWER_LENGTH
from bot.features.oversight.review.builder import describe_review
from bot.features.oversight.review.data import NamedItem, PullReview
from bot.record.message import Message
from bot.record.text import Span, Text, read_span
from bot.state.feature_tables.drops import DROPS
from bot.state.feature_tables.plan_feedback import list_plan_feedback
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.state.feature_tables.repairs import LinePlace
from bot.state.feature_tables.shared_runs import find_joined_pull
from bot.state.model import State
from bot.work.plan_feedback import takes_plan_feedback
from bot.work.stops import has_own_stop

MAX_CHARS_PER_REPAIR = 16_000
"""What the feedback of one repair may take of the agent's context, which leaves out entries when it is full."""
_DOUBLE_CLICK_MS = 60_000
_ENTRY_CHARS = 300
"""What feedback takes there besides its text, path and code."""

_NOTHING_TO_SEND = message("There is no feedback to send.")
_TOO_LONG = message("This feedback is longer than 4,000 characters. Shorten it.")
_TOO_MUCH = message("One repair cannot take more feedback. Send this after the repair.")
_NO_PULL = message("Its pull request is closed or merged, or no agent can repair it.")
_NO_ISSUE = message("Its issue is closed, dropped, or no longer in this pull request.")
_NO_ANSWER = message("GitHub or a part of ecos does not answer. Try again in a minute.")


@dataclass
class _Batch:
    """What is sent to one pull request."""

    waiting: list[Feedback]
    """The feedback that its repairs will have, also the earlier."""
    request_keys: dict[Feedback, str]
    """The keys of the earlier ones."""
    renewed_keys: set[str] = field(default_factory=set)
    origins: list[Feedback] = field(default_factory=list)
    """The unsent feedback that it stands for."""
    feedback: list[SentFeedback] = field(default_factory=list)
    texts: list[Text] = field(default_factory=list)

    def renew_requests(self, feedback_items: list[Feedback]) -> None:
        self.renewed_keys.update(filter(None, map(self.request_keys.get, feedback_items)))

    def require_room(self, feedback: Feedback) -> None:
        """Raise UserMistake if a repair has no room for ``feedback``, and ask again for that repair to make room."""
        if feedback in self.waiting:
            return
        feedback_items = [*self.waiting, feedback]
        for issue in dict.fromkeys(other.issue for other in feedback_items):
            of_repair = [other for other in feedback_items if other.issue in ("", issue)]
            if sum(map(_count_chars, of_repair)) > MAX_CHARS_PER_REPAIR:
                self.renew_requests(of_repair)
                raise UserMistake(_TOO_MUCH)


def build_sending_locks(parts: BotParts) -> defaultdict[UserId, asyncio.Lock]:
    """Return a lock for each viewer, so that the second request of a double click sees what the first has sent."""
    return defaultdict(asyncio.Lock)


class FeedbackSender:
    """Sends the feedback of one review, once."""

    def __init__(self, unsent: UnsentFeedback) -> None:
        self._unsent = unsent
        self._viewer = unsent.viewer
        self._parts = unsent.parts
        audience = self._viewer.audience
        review = describe_review(unsent.plan, audience, audience.language, self._viewer.live)
        self._pulls = {self._format_path(pull.item): pull for pull in review.pull_requests if pull.repairable}
        self._batches: dict[IssueId, _Batch] = {}
        self._refusals: dict[Feedback, str] = {}
        self._answers: list[Message] = []

    async def send_feedback(self) -> str:
        """Send all unsent feedback, and return the sentence that tells the viewer how that went."""
        feedback_items = self._unsent.load()
        if not feedback_items:
            return _NOTHING_TO_SEND
        for feedback in feedback_items:
            try:
                await self._add_feedback(feedback)
            except (UserMistake, Outage) as error:
                self._refusals[feedback] = _explain_error(error)
        for pull, batch in self._batches.items():
            try:
                await self._submit_batch(pull, batch)
            except (UserMistake, Outage) as error:
                self._refusals |= dict.fromkeys(batch.origins, _explain_error(error))
        sent = feedback_items.keys() - self._refusals.keys()
        # Another tab may have saved feedback meanwhile.
        left = (feedback for feedback in self._unsent.load() if feedback not in sent)
        self._unsent.save({feedback: self._refusals.get(feedback, "") for feedback in left})
        return describe_sending(self._answers, self._viewer, has_refusals=bool(self._refusals))

    async def _add_feedback(self, feedback: Feedback) -> None:
        """Add ``feedback`` to the batch of its pull request, or tell the planner. Raises UserMistake and Outage."""
        if len(feedback.text) > MAX_ANSWER_LENGTH:
            raise UserMistake(_TOO_LONG)
        if not feedback.pull and takes_plan_feedback(self._unsent.plan, self._parts.state):
            await self._submit_plan_feedback(feedback.text)
            return
        if feedback.pull not in self._pulls:
            raise UserMistake(_NO_PULL)
        pull = find_item_by_path(self._viewer, feedback.pull)
        if not (await self._viewer.role(pull.repo)).is_at_least(Permission.TRIAGE):
            raise UserMistake(NO_ACCESS)
        issue = await self._find_joined_issue(feedback, pull, self._pulls[feedback.pull])
        line = replace(feedback.line, in_commit_diff=False) if feedback.line else None
        routed = Feedback(feedback.pull, issue, line, feedback.text)
        batch = self._get_batch(pull)
        batch.require_room(routed)
        batch.origins.append(feedback)
        if routed in batch.waiting:
            batch.renew_requests([routed])
            return
        batch.waiting.append(routed)
        batch.feedback.append(self._build_sent_feedback(routed, pull, None if feedback.is_on_github else pull))

    async def _submit_plan_feedback(self, words: str) -> None:
        user = self._viewer.user
        assert user is not None
        plan = self._unsent.plan
        if not (await self._viewer.role(plan.repo)).is_at_least(Permission.TRIAGE):
            raise UserMistake(NO_ACCESS)
        state = self._parts.state
        open_plan_feedback = (
            feedback
            for feedback in list_plan_feedback(plan, state)
            if feedback.is_with_planner
            or (state.recorded_at - feedback.at < _DOUBLE_CLICK_MS and not feedback.is_unanswered)
        )
        if any(
            read_span(feedback.words, self._viewer.audience.words) == words for feedback in open_plan_feedback
        ):  # A double click.
            self._answers.append(PlanFeedbackAccepted(plan))
            return
        text = self._parts.calls.build_text(words, plan)
        answers = await submit_for_decision(
            self._parts, PlanFeedbackSubmitted(plan, user, Span(text.id, 0, len(words))), text
        )
        raise_if_refused(answers, plan, self._viewer)
        self._answers += answers
        if has_own_stop(plan, state):
            self._answers.append(PlanStillStopped(plan))

    async def _find_joined_issue(self, feedback: Feedback, pull: IssueId, review: PullReview) -> str:
        """Return the issue of a shared run whose repair gets ``feedback``, or nothing for the whole ``pull``."""
        path = feedback.issue
        if feedback.line:
            if feedback.line.in_commit_diff and _is_removed(feedback.line.commit, self._parts.state):
                raise UserMistake(_NO_ISSUE)
            author = await find_issue_of_line(feedback.line, pull, review, self._parts)
            path = self._format_path(author) if author else ""
        if not path:
            return ""
        if path not in (self._format_path(issue.item) for issue in review.issues):
            raise UserMistake(_NO_ISSUE)
        issue = find_item_by_path(self._viewer, path)
        state = self._parts.state
        if issue in DROPS.of(state) or not self._viewer.audience.is_open(issue):
            raise UserMistake(_NO_ISSUE)
        return path if find_joined_pull(issue, state) == pull else ""

    def _format_path(self, item: NamedItem) -> str:
        return format_item_path(self._viewer, find_named_item(item, self._viewer))

    def _get_batch(self, pull: IssueId) -> _Batch:
        if pull not in self._batches:
            rows = map_sent_feedback(pull, self._viewer, self._parts.state)
            keys = {row.remark: key for key, row in rows.items()}
            self._batches[pull] = _Batch([row.remark for row in rows.values()], keys)
        return self._batches[pull]

    def _build_sent_feedback(self, feedback: Feedback, pull: IssueId, thread: IssueId | None) -> SentFeedback:
        def store_text(words: str) -> Span:
            text = self._parts.calls.build_text(words, pull)
            self._get_batch(pull).texts.append(text)
            return Span(text.id, 0, len(words))

        place = None
        if line := feedback.line:
            place = LinePlace(
                commit=line.commit,
                path=store_text(line.path),
                line=line.number,
                on_base=line.on_base,
                code=store_text(line.code),
            )
        issue = find_item_by_path(self._viewer, feedback.issue) if feedback.issue else None
        return SentFeedback(store_text(feedback.text), place, issue, thread)

    async def _submit_batch(self, pull: IssueId, batch: _Batch) -> None:
        assert self._viewer.user is not None
        if not (batch.feedback or batch.renewed_keys):
            return
        inbound = FeedbackSubmitted(pull, self._viewer.user, tuple(batch.feedback), tuple(sorted(batch.renewed_keys)))
        answers = await submit_for_decision(self._parts, inbound, *batch.texts)
        raise_if_refused(answers, pull, self._viewer)
        self._answers += answers


def _is_removed(commit: str, state: State) -> bool:
    return any(commit in removed.commits for removed in REMOVED_WORK.of(state).values())


def _count_chars(feedback: Feedback) -> int:
    place = feedback.line.path + feedback.line.code if feedback.line else ""
    return _ENTRY_CHARS + len(place) + len(feedback.text)


def _explain_error(error: UserMistake | Outage) -> str:
    # The text of an outage may name what the viewer may not see.
    return _NO_ANSWER if isinstance(error, Outage) else str(error)
