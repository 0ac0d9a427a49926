"""Lays out a review as sections, which the terminal, the comment and the page only render. Pure."""

from collections.abc import Callable, Hashable, Iterable, Iterator
from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import OPERATOR_LOGIN, Language
from bot.features.oversight.review.data import NamedItem, Review, ReviewWarning, VerdictRow
from bot.features.oversight.review.groups import keep_doubts
from bot.features.oversight.review.section_rows import Quote, Row, Subject, group_rows, withhold_evidence
from bot.findings.detail import FindingDetail
from bot.findings.kinds import FindingKind, Verdict
from bot.findings.wording import word_objections
from bot.text.equal_diffs import group_equal, group_repeated
from bot.text.markdown.strip import strip_markdown
from bot.text.templates import Markdown, MessageTemplates
from bot.work.texts import TEXTS as WORK_TEXTS

TEXTS = MessageTemplates(__file__)


class SectionKind(StrEnum):
    """What a section is about. Its value is also its anchor on the page."""

    WORTH_A_LOOK = "worth-a-look"
    PLAN_REVIEW = "plan-review"
    NOT_CHECKED = "not-checked"
    WARNINGS = "warnings"
    UNANSWERED = "unanswered"
    UNCONFIRMED = "unchanged"
    MISSING = "missing"
    DIFFS = "diffs"
    COPIES = "copies"
    DECISIONS = "decisions"
    ANSWERED = "answered"
    PLAN_FEEDBACK = "wishes"
    IMAGES = "images"
    NOTHING_FOUND = "nothing-found"
    NEEDED_NO_CHANGE = "needless"
    DROPPED = "dropped"


class Tone(StrEnum):
    NEUTRAL = ""
    GOOD = "good"
    UNKNOWN = "unknown"
    WARN = "warn"


class Section(Record, kw_only=True):
    kind: SectionKind
    tone: Tone
    title: str
    caption: str
    """Follows the title if the rows quote agents. The page has a mark for that instead."""
    note: str
    """Sentences of ecos that come before the rows."""
    rows: tuple[Row, ...]


def list_sections(
    review: Review, language: Language, may_read_code: Callable[[NamedItem], bool] = lambda _: True
) -> list[Section]:
    """List the sections that have something to say, those with doubts first.

    A row keeps its evidence only if the readers ``may_read_code`` of each item that it is about.
    """
    return [section for section in _Layout(review, language, may_read_code).build_sections() if section]


class _Layout:
    def __init__(self, review: Review, language: Language, may_read_code: Callable[[NamedItem], bool]) -> None:
        self._review = review
        self._language = language
        self._may_read_code = may_read_code
        self._say = TEXTS[language]

    def build_sections(self) -> Iterator[Section | None]:
        build = self._build_section
        plan_review = self._build_plan_review()
        has_objections = plan_review is not None and plan_review.tone is Tone.WARN
        yield build(SectionKind.WORTH_A_LOOK, self._list_verdicts(Verdict.WORTH_A_LOOK), Tone.WARN)
        yield plan_review if has_objections else None
        yield build(SectionKind.NOT_CHECKED, self._list_verdicts(Verdict.NOT_CHECKED), Tone.UNKNOWN, group_repeated)
        yield build(SectionKind.WARNINGS, self._list_warnings(), Tone.WARN, group_repeated)
        yield build(SectionKind.UNANSWERED, self._list_unanswered_comments(), Tone.WARN)
        yield build(SectionKind.UNCONFIRMED, self._list_unconfirmed_issues(), Tone.WARN, note=self._say.confirm_each())
        yield build(SectionKind.MISSING, self._list_missing_work(), Tone.WARN)
        yield build(SectionKind.DIFFS, self._list_diffs())
        yield build(SectionKind.COPIES, self._list_copies(), group=group_equal)
        yield build(SectionKind.DECISIONS, self._list_decisions())
        yield build(SectionKind.ANSWERED, self._list_answers(), Tone.WARN)
        yield build(SectionKind.PLAN_FEEDBACK, self._list_plan_feedback())
        yield build(SectionKind.IMAGES, self._list_images())
        yield build(SectionKind.NOTHING_FOUND, self._list_verdicts(Verdict.NOTHING_FOUND), Tone.GOOD, group_repeated)
        yield build(SectionKind.NEEDED_NO_CHANGE, self._list_needless_issues(), group=group_equal)
        yield None if has_objections else plan_review
        yield build(SectionKind.DROPPED, self._list_dropped_issues())

    def _build_section(
        self,
        kind: SectionKind,
        rows: Iterable[Row],
        tone: Tone = Tone.NEUTRAL,
        group: Callable[[Iterable[Row], Callable[[Row], Hashable]], list[list[Row]]] | None = None,
        *,
        note: str = "",
    ) -> Section | None:
        """Return a section, or None if it has no rows. ``group`` decides which rows that say the same become one."""
        # Withholding comes first, since the groups would tell which rows have the same evidence.
        shown = [*dict.fromkeys(map(self._fit_to_readers, rows))]
        if not shown:
            return None
        quotes_agents = any(quote.is_by_model and not quote.speaker for row in shown for quote in row.quotes)
        return Section(
            kind=kind,
            tone=tone,
            title=_to_words(self._say.section_title(kind=kind.value)),
            caption=_to_words(self._say.in_agents_words()) if quotes_agents else "",
            note=_to_words(note),
            rows=tuple(group_rows(shown, group) if group else shown),
        )

    def _fit_to_readers(self, row: Row) -> Row:
        is_readable = all(map(self._may_read_code, row.list_items() or [self._review.item]))
        return row if is_readable else withhold_evidence(row)

    def _build_plan_review(self) -> Section | None:
        report = self._review.plan_review
        if report is None:
            return None
        is_sound = report.status == "nothing-found" and not report.is_outdated
        # `describe_plan_review` has asked whether the readers may see all the code that the reviewer got.
        return Section(
            kind=SectionKind.PLAN_REVIEW,
            tone=Tone.WARN if report.status == "worth-a-look" else Tone.GOOD if is_sound else Tone.NEUTRAL,
            title=_to_words(self._say.section_title(kind=SectionKind.PLAN_REVIEW.value)),
            caption="",
            note=report.words,
            rows=tuple(Row(details=(detail,)) for detail in word_objections(report.findings, self._language)),
        )

    def _list_verdicts(self, result: Verdict) -> Iterator[Row]:
        return (_build_verdict_row(row) for row in self._review.list_kept_verdicts() if row.verdict.result is result)

    def _list_warnings(self) -> Iterator[Row]:
        answers = self._review.conversation.answered_unchanged
        quoted_below = {text for answer in answers for text in (*answer.remarks, answer.agent_reply)}
        quoted_below |= {feedback.text for feedback in self._review.wishes}
        for warning in self._review.warnings:
            if not (warning.is_in_verdict or self._review.has_own_section(warning)):
                details = tuple(row for row in warning.details if not (row.quote and row.quote in quoted_below))
                yield Row(subjects=(Subject(warning.item, url=warning.url),), words=warning.words, details=details)

    def _find_warning(self, kind: FindingKind, item: NamedItem, url: str = "") -> ReviewWarning | None:
        return next((row for row in self._review.warnings if (row.kind, row.item, row.url) == (kind, item, url)), None)

    def _list_unanswered_comments(self) -> Iterator[Row]:
        for comment in self._review.conversation.unanswered:
            warning = self._find_warning(FindingKind.UNANSWERED, comment.item, comment.url)
            yield Row(
                label=_to_words(self._say.comment_by(login=comment.by)),
                subjects=(Subject(comment.item, url=comment.url),),
                words=_to_words(self._say.on_its_way()) if comment.is_sent else "",
                quotes=(Quote(comment.text),),
                advice=f"{comment.item.name} {warning.words}" if warning else "",
            )

    def _list_unconfirmed_issues(self) -> Iterator[Row]:
        for issue in self._review.unchanged:
            warning = self._find_warning(FindingKind.NO_CHANGE, issue.item)
            yield Row(
                subjects=(Subject(issue.item),),
                has_titles=True,
                quotes=(Quote(issue.agent_reason, is_by_model=True),),
                advice=f"{issue.item.name} {warning.words}" if warning else "",
            )

    def _list_missing_work(self) -> Iterator[Row]:
        for issue in self._review.missing:
            status = _to_words(WORK_TEXTS[self._language].status(value=issue.status))
            reasons = "; ".join(issue.reasons) or _to_words(self._say.not_begun())
            if issue.has_unread_pull:
                reasons = _to_words(self._say.unread_pull())
            details = (FindingDetail(issue.turn["words"]),) if issue.turn and not issue.has_unread_pull else ()
            yield Row(subjects=(Subject(issue.item),), has_titles=True, words=f"{status} ({reasons})", details=details)
        for line in self._review.lines_without_issue:
            yield Row(task=line, words=_to_words(self._say.no_issue_yet()))

    def _list_diffs(self) -> Iterator[Row]:
        """Yield the pull requests with equal diffs, if there are any, after those to read one by one."""
        groups = self._review.equal_diffs
        grouped = {pull for group in groups for pull in group}
        singles = [pull.item for pull in self._review.pull_requests if pull.item not in grouped]
        if groups and singles:
            subjects = tuple(Subject(pull, url=pull.diff_url) for pull in singles)
            yield Row(label=_to_words(self._say.single_diffs()), subjects=subjects)
        for first, *others in groups:
            label = _to_words(self._say.equal_diffs(count=len(others) + 1))
            yield Row(label=label, subjects=(Subject(first, url=first.diff_url), *map(Subject, others)))

    def _list_copies(self) -> Iterator[Row]:
        for pull in self._review.pull_requests:
            for issue in pull.issues:
                if issue.copy_facts:
                    yield Row(subjects=(Subject(issue.item, pull.item),), details=tuple(issue.copy_facts))

    def _list_decisions(self) -> Iterator[Row]:
        pulls = {
            (issue.item, pushed.commit): pull.item
            for pull in self._review.pull_requests
            for issue in pull.issues
            for pushed in issue.deliveries
        }
        for decision in self._review.decisions:
            yield Row(
                subjects=(Subject(decision.item, pulls[decision.item, decision.commit]),),
                quotes=(Quote(decision.agent_decision, is_by_model=True),),
                words=_to_words(self._say.in_repair()) if decision.is_from_repair else "",
            )

    def _list_answers(self) -> Iterator[Row]:
        for answer in self._review.conversation.answered_unchanged:
            reply = Quote(answer.agent_reply, is_by_model=True, speaker=_to_words(self._say.the_agent()))
            subject = Subject(answer.item, answer.pull_request)
            yield Row(subjects=(subject,), has_titles=True, quotes=(*map(Quote, answer.remarks), reply))

    def _list_plan_feedback(self) -> Iterator[Row]:
        for feedback in self._review.wishes if self._may_read_code(self._review.item) else ():
            quotes = [Quote(feedback.text)] if feedback.text else []
            if feedback.planner_reply:
                quotes.append(
                    Quote(feedback.planner_reply, is_by_model=True, speaker=_to_words(self._say.the_planner()))
                )
            label = self._say.feedback_by(login=feedback.by, is_operator=feedback.by == OPERATOR_LOGIN)
            yield Row(label=_to_words(label), words=feedback.outcome, quotes=tuple(quotes))

    def _list_images(self) -> Iterator[Row]:
        for image in self._review.conversation.unseen_images:
            # An address stays a name, since a link or an image would lead to a host that its writer chose.
            address = FindingDetail(_to_words(self._say.image_address()), (image.address,))
            yield Row(subjects=(Subject(image.item, url=image.url),), details=(address,))

    def _list_needless_issues(self) -> Iterator[Row]:
        for issue in self._review.needed_no_change:
            quotes = (Quote(issue.agent_reason, is_by_model=True),) if issue.agent_reason else ()
            yield Row(subjects=(Subject(issue.item),), quotes=quotes)

    def _list_dropped_issues(self) -> Iterator[Row]:
        """Yield each dropped issue, with the doubts about its work if an open pull request still has that."""
        for item in self._review.dropped:
            verdicts = [_build_verdict_row(row) for row in self._review.verdicts if row.item == item]
            yield from verdicts or [Row(subjects=(Subject(item),), has_titles=True)]


def _build_verdict_row(row: VerdictRow) -> Row:
    return Row(
        subjects=(Subject(row.item, row.pull_request),), has_titles=True, reasons=keep_doubts(row.verdict).reasons
    )


def _to_words(markdown: Markdown | str) -> str:
    return strip_markdown(markdown, keeps_backticks=True)
