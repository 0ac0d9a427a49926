"""Tells the story of each issue of a review: what was asked, the criteria, the questions, and why it was repaired."""

import re
from urllib.parse import quote

from bot.api.feedback import strip_repair_command
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Permission, TextId
from bot.dashboard.hidden_characters import reveal_hidden_characters
from bot.dashboard.page import BotParts, Viewer, format_iso_time
from bot.dashboard.review.rows import IssueRow, PullRow, find_named_item
from bot.dashboard.review.story_data import CriterionRow, QuestionRow, ReplyRow, RequestRow, Story
from bot.dashboard.runs.access import TRANSCRIPT_PERMISSION, may_read_all_code
from bot.dashboard.submitting import format_item_path
from bot.features.agents.runs.repair_triggers import build_request_trigger, list_repair_triggers
from bot.features.oversight.review.issue_review import read_text
from bot.features.pulls.merging.comments.report import CommentReport
from bot.findings.kinds import FindingKind
from bot.github.own.seal import find_seal
from bot.record.clients import FEEDBACK_REASONS, AgentAttemptEnding
from bot.record.comment import build_comment_anchor
from bot.record.proof import CriterionAnswer
from bot.record.text import Span
from bot.state.feature_tables.approvals import EDITS
from bot.state.feature_tables.attempts import AGENT_RUNS, AgentAttempt
from bot.state.feature_tables.holds import QUESTIONS, AgentQuestion
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, PushedCommit, find_item_of_pushed_commits
from bot.state.feature_tables.repair_causes import find_issue_for_repair, list_open_repair_requests, list_repair_causes
from bot.state.feature_tables.repair_triggers import RepairTrigger
from bot.state.feature_tables.repairs import RepairReason
from bot.state.feature_tables.replies import list_replies
from bot.state.model import State
from bot.text.hidden_text import strip_hidden_text
from bot.text.section import strip_sections

MAX_TEXT_CHARS = 8_000
"""A longer description, answer or request is cut."""
MAX_PAGE_CHARS = 500_000
"""Once the stories of a page have so much text, each further text is cut at ``SHORT_TEXT_CHARS``."""
SHORT_TEXT_CHARS = 300
_SMALL_PRINT = re.compile(r"^<sub>(.*)</sub>\r?$", re.MULTILINE)


class StoryTeller:
    """Tells the stories of one response, which share its room for text."""

    def __init__(self, viewer: Viewer, parts: BotParts, report: CommentReport | None) -> None:
        self._comments = report.comments if report else ()
        self._viewer = viewer
        self._parts = parts
        self._used_chars = 0

    async def add_stories(self, row: PullRow, pull: IssueId) -> None:
        """Add its story to each issue of ``row``, and take out the tests' output unless the viewer may read it."""
        for issue_row in row.issues:
            issue = find_item_of_pushed_commits(
                find_named_item(issue_row.item, self._viewer), pull, self._viewer.audience.state
            )
            may_read_output = await may_read_all_code(self._viewer, self._parts, issue)
            issue_row.story = await self._tell_story(issue_row, issue, row, pull, may_read_output=may_read_output)
            pushed_commits = PUSHED_COMMITS.of(self._viewer.audience.state).get(issue, ())
            of_pull = (pushed for pushed in pushed_commits if pushed.pull == pull)
            for commit_row, pushed in zip(issue_row.deliveries, of_pull, strict=False):
                commit_row.requests = await self._describe_requests([*pushed.triggers], pull)
                token = _find_repair_token(pushed, issue, self._viewer.audience.state)
                commit_row.requests = self._add_comments(commit_row.requests, pull, token)
            if not may_read_output:
                _withhold_test_output(issue_row)

    async def _tell_story(
        self, issue_row: IssueRow, issue: IssueId, pull_row: PullRow, pull: IssueId, *, may_read_output: bool
    ) -> Story:
        state = self._viewer.audience.state
        asking = find_named_item(issue_row.item, self._viewer)
        body = read_text(state.items[asking].body, self._viewer.audience)
        seal = find_seal(body)
        body = seal.strip_seal() if seal else body
        asked = _SMALL_PRINT.sub(r"\1", strip_hidden_text(strip_sections(body))).strip()
        commit, answers = _find_newest_review(issue_row) if pull_row.may_read_code else (None, {})
        files_url = f"{self._parts.pages}/{pull_row.item.repository}/blob/{commit}"
        run = AGENT_RUNS.of(state).get(issue)
        attempts = run.attempts[-1].number if run and run.attempts else 0
        in_repair = [*run.attempts[-1].triggers] if run and run.is_running and run.pull == pull else []
        waiting = [trigger for trigger in _list_open_triggers(issue, pull, state) if trigger not in in_repair]
        has_transcript = (
            attempts and may_read_output and await self._viewer.has_permission(TRANSCRIPT_PERMISSION, issue.repo)
        )
        is_asked_cut = len(asked) > self._max_chars
        return Story(
            asked=self._fit_text(asked),
            is_asked_cut=is_asked_cut,
            is_asked_edited=_is_edited_since_work(asking, state),
            criteria=[
                self._describe_criterion(criterion, answers.get(criterion), files_url)
                for criterion in issue_row.criteria
            ],
            reviewed_commit=commit,
            is_review_outdated=any(
                reason.cause in (FindingKind.REVIEW_OUTDATED, FindingKind.UNTESTED_COMMITS)
                for reason in issue_row.verdict.reasons
            ),
            questions=[self._describe_question(question) for question in QUESTIONS.of(state).get(issue, ())],
            replies=[
                await self._describe_reply(reply.attempt, issue, pull)
                for reply in list_replies(pull, state)
                if reply.issue == issue
            ],
            requests_in_repair=await self._describe_requests(in_repair, pull),
            waiting_requests=await self._describe_requests(waiting, pull),
            attempts=attempts,
            profiles=[*dict.fromkeys(attempt.profile for attempt in run.attempts)] if run else [],
            transcript_url=f"/runs/{format_item_path(self._viewer, issue)}/transcript" if has_transcript else None,
        )

    def _describe_criterion(self, criterion: str, answer: CriterionAnswer | None, files_url: str) -> CriterionRow:
        if answer is None:
            return CriterionRow(criterion=self._fit_text(criterion))
        return CriterionRow(
            criterion=self._fit_text(criterion),
            status=answer.status,
            place=self._fit_text(answer.place),
            url=build_place_url(files_url, answer.place),
            reason=self._fit_text(answer.reason),
        )

    def _describe_question(self, question: AgentQuestion) -> QuestionRow:
        answer = question.answer
        return QuestionRow(
            by=question.by.agent or question.by.login,
            text=self._read_words(question.text),
            answered_by=answer.login if answer else None,
            answer=self._read_words(answer.text if answer else None),
        )

    async def _describe_reply(self, attempt: AgentAttempt, issue: IssueId, pull: IssueId) -> ReplyRow:
        feedback = [trigger for trigger in attempt.triggers if trigger.reason in FEEDBACK_REASONS]
        state = self._viewer.audience.state
        pushed_commits = (pushed for pushed in PUSHED_COMMITS.of(state).get(issue, ()) if pushed.pull == pull)
        return ReplyRow(
            commits_before=sum(_find_repair_token(pushed, issue, state) <= attempt.token for pushed in pushed_commits),
            remarks=self._add_comments(await self._describe_requests(feedback, pull), pull, attempt.token),
            by=attempt.profile,
            text=self._read_words(attempt.reply),
        )

    def _add_comments(self, requests: list[RequestRow], pull: IssueId, token: int) -> list[RequestRow]:
        """Add the comments that the attempt ``token`` was the first to get. They replace a request without words."""
        state = self._viewer.audience.state
        told = {strip_repair_command(request.text or "", pull, state).strip() for request in requests}
        comments = [
            RequestRow(
                reason=RepairReason.ASKED.value,
                by=comment.login,
                at=format_iso_time(comment.at),
                text=self._fit_text(comment.text),
                is_withheld=False,
                place="",
                review_anchor="",
            )
            for comment in self._comments
            if token in comment.first_read_by and strip_repair_command(comment.text, comment.thread, state) not in told
        ]
        worded = (row for row in requests if row.text != "" or row.is_withheld or row.reason != RepairReason.ASKED)
        return [*comments, *worded] if comments else requests

    async def _describe_requests(self, triggers: list[RepairTrigger], pull: IssueId) -> list[RequestRow]:
        rows = []
        for trigger in triggers:
            # Feedback may come from the terminal, or from a repository that the pull request's readers cannot see.
            is_withheld = trigger.wish is not None and not (
                await self._viewer.has_permission(Permission.TRIAGE, pull.repo)
            )
            path = "" if is_withheld else self._read_words(trigger.path)
            rows.append(
                RequestRow(
                    reason=trigger.reason,
                    by=trigger.login,
                    at=format_iso_time(trigger.at),
                    text="" if is_withheld else self._read_words(trigger.wish or trigger.text),
                    is_withheld=is_withheld,
                    place=f"{path}:{trigger.line}" if path else "",
                    review_anchor=build_comment_anchor(trigger.review) if trigger.review else "",
                )
            )
        return rows

    def _read_words(self, words: Span | TextId | None) -> str | None:
        """Return stored words as the page shows them, or None if they were erased."""
        if words is None:
            return ""
        text = self._viewer.audience.words(words.text if isinstance(words, Span) else words)
        if text is None:
            return None
        return self._fit_text(text[words.start : words.end] if isinstance(words, Span) else text)

    @property
    def _max_chars(self) -> int:
        return MAX_TEXT_CHARS if self._used_chars < MAX_PAGE_CHARS else SHORT_TEXT_CHARS

    def _fit_text(self, text: str) -> str:
        ending = "…" if len(text) > self._max_chars else ""
        fitted = reveal_hidden_characters(text[: self._max_chars]) + ending
        self._used_chars += len(fitted)
        return fitted


def build_place_url(files_url: str, place: str) -> str:
    """Return the address of ``place``, which is ``PATH:LINE``, or nothing if it leads out of the repository."""
    path, _, line = place.rpartition(":")
    is_in_repository = path and ".." not in path.split("/")
    return f"{files_url}/{quote(path)}#L{quote(line)}" if is_in_repository else ""


def _find_repair_token(pushed: PushedCommit, issue: IssueId, state: State) -> int:
    """Return the token of the attempt that made the repair ``pushed``, or 0 if it is none, or too old."""
    run = AGENT_RUNS.of(state).get(issue)
    attempts = run.attempts if run and pushed.triggers else ()
    return max((attempt.token for attempt in attempts if attempt.triggers == pushed.triggers), default=0)


def _is_edited_since_work(issue: IssueId, state: State) -> bool:
    """Tell whether the title or description changed after the agent got them. A repair does not do the issue anew."""
    run = AGENT_RUNS.of(state).get(issue)
    if run is None:
        return False
    starts = (
        attempt.began
        for attempt in run.attempts
        if attempt.ending is AgentAttemptEnding.PULL_REQUEST and not attempt.repairs
    )
    began = max(starts, default=run.began)
    return any(edit.at > began for edit in EDITS.of(state).get(issue, ()))


def _withhold_test_output(issue_row: IssueRow) -> None:
    for pushed in issue_row.deliveries:
        if pushed.proof and pushed.proof.test_output:
            pushed.proof = replace(pushed.proof, test_output="")
            pushed.is_test_output_withheld = True


def _find_newest_review(issue_row: IssueRow) -> tuple[str | None, dict[str, CriterionAnswer]]:
    """Return the last commit that a model has reviewed, and its answer for each criterion."""
    for pushed in reversed(issue_row.deliveries):
        review = pushed.proof.review if pushed.proof else None
        if review and not review.failure and not pushed.redone:
            return pushed.commit, {answer.criterion: answer for answer in review.criteria}
    return None, {}


def _list_open_triggers(issue: IssueId, pull: IssueId, state: State) -> list[RepairTrigger]:
    """List the open causes for ``issue``. Those that name no issue stand with the one that is repaired next."""
    requests = list_open_repair_requests(pull, state)
    if list_repair_causes(pull, state) and find_issue_for_repair(pull, state) == issue:
        return [*list_repair_triggers(pull, issue, state)]
    return [build_request_trigger(request) for request in requests if request.issue == issue]
