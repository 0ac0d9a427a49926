"""Renders the verdicts on a pull request's issues as a check run, with annotations at the doubtful lines. Pure."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import islice

from bot.basics.vocabulary import IssueId, Language
from bot.findings.detail import FindingDetail
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind, Verdict
from bot.findings.markdown import cut_between_lines, render_reasons
from bot.findings.of_commits import list_answers
from bot.findings.wording import WordedVerdict, word_answers, word_finding, word_objections, word_verdict
from bot.github.writes.check_run import MAX_ANNOTATIONS_PER_REQUEST, Annotation, CheckRun, Conclusion
from bot.orchestrator.say.audience import Audience
from bot.record.proof import CriterionStatus
from bot.text.code_places import split_place
from bot.text.disarm import disarm_text, quote_disarmed
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)

VERDICT_CHECK_NAME = "ecos / verdict"
"""With this prefix, ``ci.is_own_check`` keeps the check from counting as CI."""
_MAX_SECTIONS_CHARS = 16_000
"""This many characters fit into a summary, even if each takes four bytes."""


def render_verdict_check(findings: Mapping[IssueId, Sequence[Finding]], commit: str, audience: Audience) -> CheckRun:
    """Render the verdicts, the most doubtful first. The check succeeds if none has a doubt, and never fails."""
    say = TEXTS[audience.language]
    if not findings:
        return CheckRun(VERDICT_CHECK_NAME, commit, Conclusion.NEUTRAL, str(say.no_verdict()), str(say.verdict_note()))
    verdicts = {issue: word_verdict(findings[issue], audience.language) for issue in findings}
    issues = sorted(verdicts, key=lambda issue: (verdicts[issue].result.rank, issue))
    worst = verdicts[issues[0]]
    worst_names = [audience.render_short_name(issue) for issue in issues if verdicts[issue].result is worst.result]
    sections = "\n\n".join(_render_section(issue, verdicts[issue], audience) for issue in issues)
    annotations = (row for issue in issues for row in _list_annotations(issue, findings[issue], commit, audience))
    return CheckRun(
        name=VERDICT_CHECK_NAME,
        commit=commit,
        conclusion=Conclusion.SUCCESS if worst.result is Verdict.NOTHING_FOUND else Conclusion.NEUTRAL,
        title=_render_title(worst, Markdown(", ").join(worst_names), audience.language),
        summary=f"{cut_between_lines(sections, _MAX_SECTIONS_CHARS)}\n\n{say.verdict_note()}",
        annotations=tuple(islice(annotations, MAX_ANNOTATIONS_PER_REQUEST)),
    )


def _render_title(verdict: WordedVerdict, issues: Markdown, language: Language) -> str:
    return str(TEXTS[language].verdict_title(words=verdict.words.capitalize(), issues=issues))


def _render_section(issue: IssueId, verdict: WordedVerdict, audience: Audience) -> str:
    heading = _render_title(verdict, audience.render_item_link(issue), audience.language)
    return f"### {heading}\n\n{render_reasons(verdict.reasons, audience.language)}"


def _list_annotations(
    issue: IssueId, findings: Sequence[Finding], head: str, audience: Audience
) -> Iterator[Annotation]:
    language = audience.language
    title = _render_title(word_verdict(findings, language), audience.render_short_name(issue), language)
    for finding in findings:
        for place, details in _list_doubtful_places(finding, language):
            path, line = split_place(place)
            if not path:
                continue
            lines = [word_finding(finding, language).words, *map(_render_plain_detail, details)]
            if line and finding.commit and finding.commit.commit != head:
                lines.append(str(TEXTS[language].line_may_have_moved()))
            yield Annotation(path=path, line=line or 1, title=title, message="\n".join(lines))


def _list_doubtful_places(finding: Finding, language: Language) -> Iterator[tuple[str, tuple[FindingDetail, ...]]]:
    """Yield the place of each weakened test or objection of ``finding``, with what is said about it."""
    check = finding.commit.check if finding.commit else None
    review = finding.commit.review if finding.commit else None
    if check and finding.kind in (FindingKind.EARLIER_TESTS_FAIL, FindingKind.FEWER_TESTS):
        for place in check.changed_places or check.changed_files:
            yield place, word_finding(finding, language).details
    elif review and finding.kind is FindingKind.REVIEWER_OBJECTS:
        for objection in review.findings:
            yield objection.place, tuple(word_objections([objection], language))
        for answer in list_answers(review, CriterionStatus.NOT_MET):
            yield answer.place, tuple(word_answers([answer], language))


def _render_plain_detail(detail: FindingDetail) -> str:
    """Render ``detail`` for an annotation, in which GitHub shows no Markdown."""
    names = " ".join(disarm_text(", ".join(detail.names)).split())
    line = f"{detail.words} {names}".rstrip()
    return f"{line}\n{quote_disarmed(detail.quote)}".rstrip()
