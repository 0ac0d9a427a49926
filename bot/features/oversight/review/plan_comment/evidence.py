"""Renders for a thread what is known about agents' work: verdicts, the plan's review, decisions and replies. Pure.

Names from a repository's code, and a model's words about it, appear only where all readers may read that code.
"""

from collections.abc import Hashable, Iterator, Sequence
from textwrap import indent
from typing import NamedTuple

from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.plan_review.report import describe_plan_review
from bot.features.agents.split.wishes.texts import describe_wishes
from bot.features.oversight.review.data import IssueReview
from bot.features.oversight.review.groups import find_equal_diffs, keep_doubts, make_verdict_key
from bot.features.oversight.review.issue_review import (
    describe_issues,
    describe_needless_issues,
    judge_pull_without_issue,
    map_standing_decisions,
    name_item,
    read_text,
)
from bot.features.pulls.checks.rendering import find_head_commit
from bot.features.pulls.merging.harms import is_visible
from bot.features.pulls.merging.request.selection import find_open_pulls, sort_for_merging
from bot.findings.kinds import Verdict
from bot.findings.markdown import render_reasons, render_remarks
from bot.findings.wording import word_objections
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import render_item_names, take_rows_that_fit
from bot.state.feature_tables.drops import DROPS
from bot.state.feature_tables.merge_tests import list_finished_tests
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReviewStage
from bot.state.feature_tables.repairs import is_persons_pull
from bot.state.feature_tables.replies import list_standing_replies
from bot.text.disarm import quote_disarmed
from bot.text.equal_diffs import group_equal, group_repeated
from bot.text.images import list_image_addresses
from bot.text.plain import truncate_line
from bot.text.templates import Markdown, MessageTemplates
from bot.work.pulls import list_issues_worked_on

TEXTS = MessageTemplates(__file__)
MAX_OPEN_ROWS = 6
"""The rows of a section after this many are folded."""
MAX_SECTION_CHARS = 3_000
MAX_LONG_SECTION_CHARS = 9_000
MAX_REASON_CHARS = 2_000
MAX_QUOTE_CHARS = 600
MAX_TITLE_CHARS = 80


class _Work(NamedTuple):
    issue: IssueId
    pull: IssueId
    review: IssueReview


def render_section(title: str, rows: Sequence[str], audience: Audience, max_chars: int = MAX_SECTION_CHARS) -> str:
    """Render as many of ``rows`` as fit below ``title``, and count the others. Without rows, there is no section."""
    say = TEXTS[audience.language]
    lines = take_rows_that_fit((f"- {indent(str(row), '  ').lstrip()}" for row in rows), max_chars)
    if len(lines) < len(rows):
        lines.append(f"- {say.more(count=len(rows) - len(lines))}")
    section = "\n".join((str(title), "", *lines[:MAX_OPEN_ROWS]))
    if folded := "\n".join(lines[MAX_OPEN_ROWS:]):
        summary = say.more(count=len(rows) - MAX_OPEN_ROWS)
        section += f"\n\n<details><summary>{summary}</summary>\n\n{folded}\n\n</details>"
    return section if rows else ""


class PlanEvidence:
    """The evidence on the open pull requests of a plan, or on one pull request."""

    def __init__(self, item: IssueId, audience: Audience) -> None:
        self._item = item
        self._audience = audience
        self._language = audience.language
        self._say = TEXTS[audience.language]
        self._pulls = sort_for_merging(find_open_pulls(item, audience), audience)
        self._works = [work for pull in self._pulls for work in self._list_works(pull)]
        self._plan_review = describe_plan_review(item, audience, self._language)

    @property
    def has_verdicts_to_show(self) -> bool:
        """Whether a runner has made or tested any of the work, or the item is itself a pull request."""
        state = self._audience.state
        has_test = any(test.proof for pull in self._pulls for test in list_finished_tests(pull, state))
        return has_test or self._item in self._pulls or any(work.review.deliveries for work in self._works)

    def summarize_doubts(self) -> Markdown:
        """Return the sentences that count what deserves a look."""
        review = self._plan_review
        stored = PLAN_REVIEWS.of(self._audience.state).get(self._item)
        return self._say.doubts(
            doubtful=len(self._list_with(Verdict.WORTH_A_LOOK)),
            unchecked=len(self._list_with(Verdict.NOT_CHECKED)),
            has_findings=bool(review and review.findings),
            is_outdated=bool(review and review.is_outdated),
            is_under_review=bool(stored and stored.stage is PlanReviewStage.RUNNING),
            is_pull=[work.issue for work in self._works] == self._pulls[:1],
        )

    def render_sections(self) -> Iterator[str]:
        """Yield the sections, those with doubts first. Some may be empty."""
        say = self._say
        audience = self._audience
        has_findings = bool(self._plan_review and self._plan_review.findings)
        yield self._render_verdicts(Verdict.WORTH_A_LOOK)
        if doubtful := self._list_with(Verdict.WORTH_A_LOOK):
            can_drop = not is_persons_pull(doubtful[0].pull, audience.state)
            name = str(audience.render_short_name(doubtful[0].issue if can_drop else doubtful[0].pull))
            yield say.remedies(name=name, is_one=len(doubtful) == 1, can_drop=can_drop)
        yield self._render_plan_review() if has_findings else ""
        yield self._render_verdicts(Verdict.NOT_CHECKED)
        yield render_section(say.diffs(), [*self._list_diffs()], audience, MAX_LONG_SECTION_CHARS)
        yield render_section(say.copies(), [*self._list_copy_facts()], audience)
        yield render_section(say.decisions(), [*self._list_decisions()], audience)
        yield render_section(say.conversation(), [*self._list_conversation()], audience)
        yield self._render_verdicts(Verdict.NOTHING_FOUND)
        if needless := describe_needless_issues(self._item, audience):
            yield say.no_change(names=render_item_names([*needless], audience))
        yield "" if has_findings else self._render_plan_review()

    def _list_works(self, pull: IssueId) -> Iterator[_Work]:
        audience = self._audience
        state = audience.state
        issues = sorted(list_issues_worked_on(pull, state, with_inferred=True))
        issues = [issue for issue in issues if is_visible(issue, audience)]
        kept = (issue for issue in issues if issue not in DROPS.of(state))
        for issue, review in describe_issues(kept, pull, audience, self._language).items():
            yield _Work(issue, pull, review)
        if not issues and (verdict := judge_pull_without_issue(pull, self._item, audience, self._language)):
            review = IssueReview(item=name_item(pull, audience), verdict=verdict, criteria=[], deliveries=())
            yield _Work(pull, pull, review)

    def _list_with(self, result: Verdict) -> list[_Work]:
        return [work for work in self._works if work.review.verdict.result is result]

    def _may_show_code(self, *items: IssueId) -> bool:
        return all(self._audience.may_read_code(item.repo) for item in items)

    def _render_verdicts(self, result: Verdict) -> str:
        works = self._list_with(result)
        if not works:
            return ""
        groups = group_repeated(works, self._make_key)
        is_long = result is Verdict.WORTH_A_LOOK or len(groups) < len(works)
        max_chars = MAX_LONG_SECTION_CHARS if is_long else MAX_SECTION_CHARS
        rows = [self._name_works(group) for group in groups]
        if result is not Verdict.NOTHING_FOUND:
            # Naming each issue comes before giving the reasons for a few.
            room = min((max_chars - sum(map(len, rows))) * 3 // 4 // len(groups), MAX_REASON_CHARS)
            reasons = (self._render_reasons(group[0], room) for group in groups)
            rows = [f"{row}\n{words}".rstrip() for row, words in zip(rows, reasons, strict=True)]
        title = f"**{works[0].review.verdict.words.capitalize()}**"
        return render_section(title, rows, self._audience, max_chars)

    def _make_key(self, work: _Work) -> Hashable:
        key = make_verdict_key(work.review.verdict, work.review.item.title)
        return key if self._may_show_code(work.issue, work.pull) else bool(key)

    def _list_diffs(self) -> Iterator[str]:
        """Yield the pull requests to read one by one, and then those with equal diffs, if there are any."""
        audience = self._audience
        groups = find_equal_diffs({pull: find_head_commit(pull, audience.state) for pull in self._pulls}, audience)
        grouped = {pull for group in groups for pull in group}
        if groups and (singles := [pull for pull in self._pulls if pull not in grouped]):
            yield self._say.single_diffs(names=render_item_names(singles, audience))
        for first, *others in groups:
            names = render_item_names(others, audience)
            yield self._say.equal_diffs(first=audience.render_item_link(first), count=len(others), names=names)

    def _name_works(self, works: Sequence[_Work]) -> str:
        work = works[0]
        link = self._audience.render_item_link
        title = truncate_line(work.review.item.title, MAX_TITLE_CHARS)
        if len(works) > 1:
            has_one_title = len({other.review.item.title for other in works}) == 1
            names = render_item_names([other.issue for other in works], self._audience)
            return str(self._say.works(count=len(works), title=title if has_one_title else "", names=names))
        pull = "" if work.issue == work.pull else link(work.pull)
        return str(self._say.work(issue=link(work.issue), title=title, pull=pull))

    def _render_reasons(self, work: _Work, length: int) -> str:
        if not self._may_show_code(work.issue, work.pull):
            return f"- {self._say.see_pull()}"
        return render_reasons(keep_doubts(work.review.verdict), self._language, length) if length > 0 else ""

    def _render_plan_review(self) -> str:
        if (review := self._plan_review) is None:
            return ""
        findings = render_remarks(word_objections(review.findings, self._language), self._language, MAX_SECTION_CHARS)
        remedy = self._say.plan_remedy() if findings else ""
        return f"{self._say.plan_review(words=review.words)}\n\n{findings}\n\n{remedy}"

    def _list_copy_facts(self) -> Iterator[str]:
        """Yield who has changed the source of each copy, which files it leaves out, and what its diff does not show."""
        copies = (work for work in self._works if work.review.copy_facts)
        for group in group_equal(copies, self._render_copy_facts):
            names = render_item_names([work.issue for work in group], self._audience)
            yield f"{names}\n{self._render_copy_facts(group[0])}"

    def _render_copy_facts(self, work: _Work) -> str:
        if not self._may_show_code(work.issue, work.pull):
            return f"- {self._say.see_pull()}"
        return render_remarks(work.review.copy_facts, self._language, MAX_REASON_CHARS)

    def _list_decisions(self) -> Iterator[str]:
        for work in self._works:
            name = self._audience.render_item_link(work.issue)
            decisions = map_standing_decisions(work.review)
            if self._may_show_code(work.issue, work.pull):
                yield from (f"{name}\n{_quote(words)}" for words in decisions)
            elif decisions:
                yield f"{name} · {self._say.see_pull()}"

    def _list_conversation(self) -> Iterator[str]:
        """Yield the wishes, the replies that changed nothing, and the issues with images."""
        audience = self._audience
        say = self._say
        for wish in describe_wishes(self._item, audience, self._language) if self._may_show_code(self._item) else ():
            yield say.wish(by=wish.by, words=truncate_line(wish.text, MAX_TITLE_CHARS), outcome=wish.outcome)
        for pull in self._pulls:
            for reply in list_standing_replies(pull, audience.state):
                if is_visible(reply.issue, audience) and self._may_show_code(reply.issue, pull):
                    words = _quote(read_text(reply.attempt.reply, audience))
                    yield f"{say.reply(issue=audience.render_item_link(reply.issue))}\n{words}"
        for issue in dict.fromkeys((self._item, *(work.issue for work in self._works))):
            if [*list_image_addresses(read_text(audience.state.items[issue].body, audience))]:
                yield say.images(issue=audience.render_item_link(issue))


def _quote(words: str) -> str:
    return quote_disarmed(truncate_line(" ".join(words.split()), MAX_QUOTE_CHARS))
