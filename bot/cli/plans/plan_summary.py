"""Prints ``ecos plan`` for a person: where the plan is, the next step, a line for each issue, and all doubts."""

from collections.abc import Iterator, Mapping
from copy import replace
from textwrap import indent

from bot.basics.vocabulary import Language
from bot.cli.client.ledger import LedgerView
from bot.cli.output.formatting import collapse_whitespace, format_count, strip_github_markup
from bot.cli.output.markdown import show_markdown, show_table
from bot.cli.output.summary import print_wrapped, quote_command, wants_all
from bot.cli.plans.draft_address import describe_draft_address
from bot.cli.plans.draft_summary import (
    can_summarize_draft,
    is_split,
    read_open_drafts,
    render_draft_entry,
    show_draft_summary,
    show_whole_draft,
)
from bot.cli.plans.next_step import build_step_finder, describe_next_step
from bot.cli.plans.review import (
    describe_checks,
    describe_pull_state,
    describe_sections,
    show_review,
)
from bot.cli.plans.stage import find_stage, format_headline, format_usage
from bot.features.agents.runs.turn import Mover, TurnCause
from bot.features.oversight.awareness.stage.usage import sum_plan_usage
from bot.features.oversight.review.data import MissingIssue, PullReview, Review
from bot.features.oversight.review.issue_review import name_item
from bot.features.oversight.review.plan_command import (
    TEXTS,
    PlanShown,
    describe_pull_ending,
    render_partly_merged_cycle,
    shorten_failing_stops,
)
from bot.features.oversight.review.plan_comment.opening import summarize_doubts
from bot.features.oversight.review.sections import SectionKind
from bot.features.plans.drafts.table import list_open_drafts
from bot.features.pulls.merging.predicting.prediction import predict_from_state
from bot.features.pulls.merging.predicting.prediction_texts import describe_merge_condition, explain_sequence
from bot.features.pulls.merging.request.prediction_data import HaltedPull
from bot.findings.kinds import Verdict
from bot.findings.wording import MAX_NAMES_PER_DETAIL
from bot.orchestrator.say import replies
from bot.orchestrator.why.bot_report import BotReport
from bot.record.draft import DraftPurpose
from bot.state.feature_tables.merges import MergeStage, find_request_to_show
from bot.state.model import State
from bot.text.advice import indent_commands
from bot.text.equal_diffs import group_equal
from bot.work.plan import find_contained_work
from bot.work.reasons import WorkStatus

_STATUSES_WITH_REASONS = (WorkStatus.BLOCKED.value, WorkStatus.ON_HOLD.value)
_KINDS_IN_TABLE = (SectionKind.NOTHING_FOUND, SectionKind.MISSING)


class PlanSummary:
    """Lays out the review of one plan, issue or pull request. It judges nothing itself."""

    def __init__(self, message: PlanShown, review: Review, ledger: LedgerView, report: BotReport) -> None:
        self._message = message
        self._item = message.item
        self._name = review.item.name
        self._review = review
        self._audience = ledger.build_audience()
        self._stage = find_stage(ledger, report, self._item)
        prediction = message.prediction or predict_from_state(self._item, self._audience)
        self._step = build_step_finder(ledger, report).find_step(self._item, prediction)
        self._prediction = prediction
        self._explained = explain_sequence(self._item, prediction, self._audience, self._audience.language)
        self._ending = strip_github_markup(describe_pull_ending(self._item, self._audience))

    def show(self, environment: Mapping[str, str]) -> None:
        """Print the plan's open drafts, and its work. With ``--all``, that is the whole review."""
        has_draft = self._show_drafts(environment)
        rows = [*self._list_open_rows(), *self._list_ended_rows()]
        if has_draft and not rows and any(list_open_drafts(self._item, self._audience.state, DraftPurpose.SPLIT)):
            return
        title = f"{self._name} {collapse_whitespace(self._review.item.title)}"
        print_wrapped([f"\n{title}" if has_draft else title], bold=True)
        print_wrapped(
            [*self._describe_answer(), *describe_next_step(self._step, self._audience, with_reason=self._step.is_harm)]
        )
        if wants_all():
            print_wrapped([""])
            show_markdown(replies.render_reply((self._message,), self._audience))
            show_review(self._review)
            return
        rows += (("", "", "not filed yet", line) for line in self._review.lines_without_issue)
        if rows:
            print_wrapped([""])
            show_table(("issue", "pull request", "state", "title"), rows)
        sections = describe_sections(_keep_only_doubts(self._review), _KINDS_IN_TABLE, MAX_NAMES_PER_DETAIL)
        print_wrapped([*sections, *self._describe_pulls()])
        if self._step.can_merge and not self._prediction.asked_github:
            print_wrapped([f"\n{TEXTS[self._audience.language].plan_unasked()}"])
        if self._review.pull_requests:
            print_wrapped([f"\nCommits, tests and reviews: {quote_command('plan', self._name, '--all')}"])

    def _show_drafts(self, environment: Mapping[str, str]) -> bool:
        """Print the drafts that await an approval, and return whether there is one."""
        has_draft = False
        for draft, text in read_open_drafts(self._item, self._audience):
            if has_draft:
                print_wrapped([""])
            if is_split(draft, self._audience) and can_summarize_draft(text):
                address = describe_draft_address(environment, draft)
                show_draft_summary(text, plan=self._name, draft=draft, closing=address)
            elif wants_all():
                show_whole_draft(draft, text, self._audience)
            else:
                show_markdown(f"Draft:\n\n{render_draft_entry(draft, self._audience)}")
            has_draft = True
        return has_draft

    def _describe_answer(self) -> Iterator[str]:
        if self._ending:
            yield self._ending
        if self._stage:
            usage = sum_plan_usage(self._item, self._audience.work)
            if not (self._step.cause is TurnCause.PIN_TEST_INSTALL and self._step.can_merge):
                yield format_headline(self._stage, usage)
            elif words := format_usage(usage):  # "1 of 2 ready for review" would contradict "2 of 2 can merge".
                yield words
        if self._review.pull_requests:
            doubts = strip_github_markup(summarize_doubts(self._item, self._review, self._audience))
            yield collapse_whitespace(f"{self._describe_prospect()} {doubts}")
        elif not (self._stage or self._ending):
            yield "It has no open pull request."

    def _describe_prospect(self) -> str:
        prospect = self._step.merge
        if prospect.has_stopped:
            return "The last merge stopped."
        count = len(self._explained.merged)
        merged = f", and {count} {'was' if count == 1 else 'were'} just merged" if count else ""
        total = format_count(len(prospect.pulls) + count, "pull request")
        condition = describe_merge_condition(prospect.mergeable, self._prediction, Language.ENGLISH)
        return f"{len(prospect.mergeable)} of {total} can merge {condition}".rstrip() + f"{merged}."

    def _list_open_rows(self) -> Iterator[tuple[str, str, str, str]]:
        """Yield a row for each open issue: those with a pull request first, in merge order."""
        for pull in self._review.pull_requests:
            name = f"{pull.item.name} (held)" if pull.stopped else pull.item.name
            yield from ((issue.item.name, name, issue.verdict.words, issue.item.title) for issue in pull.issues)
            if not pull.issues:
                yield "", name, pull.verdict.words if pull.verdict else "", pull.item.title
        for unchanged in self._review.unchanged:
            yield unchanged.item.name, "", "needs you", unchanged.item.title
        for missing in self._review.missing:
            yield missing.item.name, "", _describe_missing_issue(missing), missing.item.title

    def _list_ended_rows(self) -> Iterator[tuple[str, str, str, str]]:
        """List the work that has ended. A plan of people may have years of it, so only its dropped work is listed."""
        work = self._audience.work
        contained = find_contained_work(self._item, work) if self._stage else ()
        closed = (item for item in contained if not work.is_open(item))
        states = {name_item(item, self._audience): work.explain_status(item).status.value for item in closed}
        states |= dict.fromkeys(self._review.dropped, "dropped")
        states |= {issue.item: "needed no change" for issue in self._review.needed_no_change}
        return ((item.name, "", state, item.title) for item, state in states.items())

    def _describe_pulls(self) -> Iterator[str]:
        """Yield what blocks each pull request or changes with its merge, once for all that share it."""
        audience = self._audience
        by_pull = self._explained.remarks | shorten_failing_stops(self._item, self._prediction, audience)
        obstacles = {name_item(pull, audience): words for pull, words in by_pull.items()}
        repeated = {
            name_item(halted.pull, audience)
            for halted in self._prediction.halted
            if _repeats_request(halted, audience.state)
        }
        notes = {
            pull.item.name: tuple(
                _describe_pull(
                    pull, strip_github_markup(obstacles.get(pull.item, "")), is_repeated=pull.item in repeated
                )
            )
            for pull in self._review.pull_requests
        }
        for names in group_equal(filter(notes.get, notes), notes.get):
            yield f"\nPull request{'s' if names[1:] else ''} {', '.join(names)}:"
            yield from notes[names[0]]
        for path in self._explained.sequence.halves:
            yield f"\n{strip_github_markup(render_partly_merged_cycle(path, audience))}"


def _repeats_request(halted: HaltedPull, state: State) -> bool:
    """Return whether the last request to merge a pull request has stopped just where a new one would."""
    found = find_request_to_show(halted.pull, state)
    return found is not None and halted.is_stage_of(found[1])


def _describe_pull(pull: PullReview, stop: str, *, is_repeated: bool) -> Iterator[str]:
    """Yield the lines about ``pull``, which are none if it simply merges.

    ``stop`` says what would stop it. If that ``is_repeated``, the line about its last request says it.
    """
    obstacle = stop or pull.left_out or ""
    is_requested = pull.merge and pull.merge.stage == MergeStage.WAITING
    if obstacle and not (is_requested or is_repeated):
        yield indent(indent_commands(f"It {obstacle}"), "  ")
    if pull.stopped and pull.waits_for:
        yield f"  It is blocked by {', '.join(f'{wait.item.name} ({wait.state})' for wait in pull.waits_for)}."
    if pull.unknown_dependencies:
        yield f"  ecos cannot read {pull.unknown_dependencies} of its dependencies."
    checks = pull.checks
    if checks.failed or checks.running or checks.skipped or checks.missing or checks.is_unstable:
        yield f"  Checks: {describe_checks(checks)}"
    yield from describe_pull_state(pull)
    # Any other verdict gives the gap as a reason.
    if pull.test_gap and all(verdict.result is Verdict.NOTHING_FOUND for verdict in pull.list_verdicts()):
        yield f"  {pull.test_gap}"


def _describe_missing_issue(issue: MissingIssue) -> str:
    if issue.turn and issue.turn["who"] == Mover.PERSON.value and not issue.has_unread_pull:
        return "needs you"
    return "; ".join(issue.reasons) if issue.reasons and issue.status in _STATUSES_WITH_REASONS else issue.status


def _keep_only_doubts(review: Review) -> Review:
    """Return ``review`` without a plan's review that found nothing, and the ended issues that only need a row."""
    plan_review = review.plan_review
    covers_all = plan_review and not plan_review.is_outdated and len(plan_review.heads) >= len(review.pull_requests)
    if plan_review and covers_all and plan_review.status == "nothing-found":
        plan_review = None
    has_all_comments = review.conversation.is_complete or not review.pull_requests
    return replace(
        review,
        needed_no_change=[issue for issue in review.needed_no_change if issue.agent_reason],
        dropped=[item for item in review.dropped if any(row.item == item for row in review.verdicts)],
        plan_review=plan_review,
        conversation=replace(review.conversation, is_complete=has_all_comments),
    )
