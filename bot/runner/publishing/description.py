"""Renders what the runner posts in the user's name: descriptions and reports of repairs.

Only the last lines of a description state links. Text that an agent, the issue or the repository supplies is
disarmed, so that it triggers nothing on GitHub.
"""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from bot.basics.errors import Outage
from bot.basics.vocabulary import Language
from bot.findings.command_results import (
    CommandResults,
    word_command_results,
)
from bot.findings.judged_commit import JudgedCommit
from bot.findings.kinds import Weight
from bot.findings.markdown import render_details
from bot.findings.marks import enclose_part
from bot.findings.of_commits import add_commit, get_unpublished_changes, list_commit_findings
from bot.findings.wording import WordedVerdict, word_copy_facts, word_review, word_test_facts, word_verdict
from bot.github.own.agent_mark import render_agent_mark
from bot.github.writes.marker import hash_text
from bot.record.proof import CommitProof, UnpublishedChange
from bot.runner.publishing.names import MAX_TITLE_LENGTH, render_issue_title
from bot.runner.publishing.renewed_parts import RenewedPart, replace_decisions, replace_part
from bot.runner.publishing.verdict_block import render_verdict_block, replace_verdict_block
from bot.runner_api.pins import PinTarget
from bot.runner_api.runs import AttemptSpec
from bot.text.agent_reports import read_agent_report
from bot.text.criteria import list_criteria
from bot.text.disarm import disarm_text, disarm_words, quote_disarmed
from bot.text.escape import quote_as_code
from bot.text.hidden_text import strip_hidden_text
from bot.text.links import read_links
from bot.text.markdown.reader import MAX_SOURCE_CHARS, parse_markdown
from bot.text.plain import truncate_line
from bot.text.relations import build_grammar_settings
from bot.text.templates import MessageTemplates, TemplateMacros

MAX_PART_LENGTH = 8_000
"""The maximum number of characters in each part of a description.

All parts together stay below GitHub's limit of 65,536.
"""
_MAX_LIST_ENTRY_LENGTH = 500
_PART_LENGTHS = (MAX_PART_LENGTH, 2_000, 500, 120)
"""The lengths that are tried for each part while a description has too little room."""
_SECTION_ROOM_DIVISOR = 20
"""A section may take at most the description's remaining room divided by this, so that later issues fit too."""
_TEXTS = MessageTemplates(__file__)
_FOOTER_MARK = render_agent_mark(hash_text("footer"))


@dataclass(frozen=True, slots=True, kw_only=True)
class Report:
    """What a reviewer is told about one push. Its texts must not contain secrets."""

    profile: str
    summary: str = ""
    tests: Sequence[str] = ()
    """The test commands that ran without a new failure."""
    stand_ins: Sequence[str] = ()
    """The siblings that stood in for pinned packages, each with its commit."""
    only_in_workspace: bool = False
    commit: str = ""
    proof: CommitProof = CommitProof()
    is_script: bool = False


def has_news(spec: AttemptSpec, report: Report) -> bool:
    """Return whether the report of a repair changes anything on the pull request."""
    return is_worth_comment(spec, report) or bool(report.proof.review or find_changed_verdicts(spec, report))


def is_worth_comment(spec: AttemptSpec, report: Report) -> bool:
    """Return whether a repair gets a comment."""
    # A comment counts as the answer to people's remarks, so a mere merge of the base gets none.
    has_new_doubt = _list_doubts(spec, _list_commits(spec, report)) - _list_doubts(spec, spec.judged_commits)
    has_caveat = report.proof.broke_off or report.only_in_workspace
    unpublished = {*get_unpublished_changes(_list_commits(spec, report)[-1:])} - {*get_earlier_unpublished(spec)}
    return bool(report.summary or unpublished or has_caveat or has_new_doubt)


def get_earlier_unpublished(spec: AttemptSpec) -> tuple[UnpublishedChange, ...]:
    """Return the changes that the issue's work lacked at its last push."""
    return get_unpublished_changes([row for row in spec.judged_commits if row.issue == spec.number])


def _list_doubts(spec: AttemptSpec, commits: Sequence[JudgedCommit]) -> set[str]:
    reasons = _judge_commits(spec, spec.number, commits).reasons
    return {reason.words for reason in reasons if reason.cause.weight is Weight.DOUBT}


def find_changed_verdicts(spec: AttemptSpec, report: Report) -> dict[int, WordedVerdict]:
    """Return the verdicts that the push changes, by the numbers of their issues."""
    commits = _list_commits(spec, report)
    verdicts = {row.issue: _judge_commits(spec, row.issue, commits) for row in commits}
    # No job may have renewed the description since a person's push.
    stale = {row.issue for row in commits if row.precedes_foreign_commit}
    return {
        issue: verdict
        for issue, verdict in verdicts.items()
        if issue in stale or verdict != _judge_commits(spec, issue, spec.judged_commits)
    }


def update_verdicts(spec: AttemptSpec, report: Report, description: str) -> str:
    """Return ``description`` with the verdicts as they are after the push."""
    return replace_verdicts(find_changed_verdicts(spec, report), Language(spec.language), description)


def renew_description(spec: AttemptSpec, report: Report, description: str) -> str:
    """Return ``description`` with the verdicts, the decisions, the summary, the tests and the review after the push."""
    description = update_verdicts(spec, report, description)
    forms = [_replace_parts(spec, report, description, length) for length in _PART_LENGTHS]
    spare_chars = MAX_SOURCE_CHARS - len(forms[-1])
    max_chars = len(forms[-1]) + spare_chars // (_SECTION_ROOM_DIVISOR if spec.joint else 1)
    return next((form for form in forms if len(form) <= max_chars and _can_replace(form, description)), description)


def _replace_parts(spec: AttemptSpec, report: Report, description: str, length: int) -> str:
    note = _get_texts(spec).edited_part(commit=report.commit[:7])
    said = read_agent_report(report.summary)
    if said.summary:  # A mere merge of the base has none, and leaves the work as it was.
        summary = _render_summary(spec, report, length)
        description = replace_part(description, RenewedPart.SUMMARY, spec.number, summary, note)
    if said.summary or said.decisions:
        description = replace_decisions(description, spec.number, _render_decisions(spec, report, length), note)
    return replace_part(description, RenewedPart.EVIDENCE, spec.number, _render_evidence(spec, report, length), note)


def _can_replace(new: str, old: str) -> bool:
    """Return whether the description ``new`` is short enough for GitHub, and states the same links as ``old``."""
    return len(new) <= MAX_SOURCE_CHARS and _parse_link_statements(new) == _parse_link_statements(old)


def replace_verdicts(verdicts: Mapping[int, WordedVerdict], language: Language, description: str) -> str:
    """Return ``description`` with ``verdicts``, which are given by the numbers of their issues."""
    updated = description
    for issue, verdict in verdicts.items():
        updated = replace_verdict_block(updated, issue, verdict, language)
    keeps_links = _parse_link_statements(updated) == _parse_link_statements(description)
    return updated if keeps_links else description


def _list_commits(spec: AttemptSpec, report: Report) -> list[JudgedCommit]:
    """List the earlier commits that the bot has told of, and then that of ``report``."""
    pushed = JudgedCommit(
        issue=spec.number,
        commit=report.commit,
        proof=report.proof,
        has_test_command=bool(report.tests),
        is_repair=bool(spec.repair_number),
        broke_off=report.proof.broke_off,
        only_in_workspace=report.only_in_workspace,
        weakens_tests=report.proof.fails_earlier_tests,
    )
    return add_commit(spec.judged_commits, pushed)


def _judge_commits(spec: AttemptSpec, issue: int, commits: Sequence[JudgedCommit]) -> WordedVerdict:
    findings = list_commit_findings([row for row in commits if row.issue == issue])
    return word_verdict(findings, Language(spec.language))


def render_pin_subject(language: str, targets: Iterable[PinTarget]) -> str:
    """Return the subject of a commit that moves pins."""
    pins = ", ".join(f"{moved.package} {moved.target}" for moved in targets)
    return f"{_TEXTS[Language(language)].pin_subject()} {disarm_words(pins)}"


def render_report_marker(spec: AttemptSpec, report: Report) -> str:
    """Return the hidden marker line that identifies the description or comment with this report."""
    # JSON does not tell lists from tuples, so a report keeps its marker when it is read from disk.
    # The empty lists keep the markers of earlier releases, which had two more fields.
    caveats = (report.proof.broke_off, report.stand_ins, report.only_in_workspace)
    fields = (spec.repair_number, report.profile, report.summary, report.tests, (), *caveats, ())
    return render_agent_mark(hash_text(json.dumps(fields)))


def render_update_comment(spec: AttemptSpec, report: Report) -> str:
    """Return the comment that reports a push to a pull request that was open already."""
    texts = _get_texts(spec)
    return _join_blocks(
        texts.repair_broke_off() if report.proof.broke_off else "",
        _render_report(spec, report, texts.updated_by(profile=report.profile, is_script=report.is_script)),
    )


def render_pull_description(spec: AttemptSpec, report: Report, issue: str = "", template: str = "") -> str:
    """Return the description of a new pull request. ``issue`` is the text of its issue."""
    texts = _get_texts(spec)
    # GitHub knows its keywords only in English.
    trailers = (f"Closes #{spec.number}", *(f"Depends-On: {item}" for item in spec.depends_on))
    ending = _join_blocks(texts.issue_heading(), "\n".join(trailers))
    length = MAX_PART_LENGTH
    while True:
        description = _join_blocks(
            _render_report(spec, report, texts.written_by(profile=report.profile, is_script=report.is_script), length),
            _render_criteria(spec, issue, length),
            _render_pull_template(template, ending, length),
            ending,
        )
        # ecos stops reading after many lines or much markup, and would miss the trailers.
        if length == 1 or _parse_link_statements(description) == _parse_link_statements(ending):
            return description
        length //= 2


def render_shared_pull_footer(spec: AttemptSpec, template: str) -> str:
    """Return the text with which a plan's shared pull request ends, after the sections of its issues."""
    return _join_blocks(
        _FOOTER_MARK,
        _get_texts(spec).shared_run_footer(),
        _render_pull_template(template, f"Closes #{spec.number}", MAX_PART_LENGTH),
    )


def _insert_above_footer(description: str, *blocks: str) -> str:
    """Return ``description`` with ``blocks`` after its last section. That of an earlier release has no footer."""
    sections, mark, footer = description.partition(_FOOTER_MARK)
    return _join_blocks(sections.removesuffix("\n\n"), *blocks, mark + footer)


def render_section_marker(issue: int) -> str:
    """Return the hidden marker line of the section that an issue has in a shared pull request's description."""
    return render_agent_mark(hash_text(f"section {issue}"))


def add_issue_section(description: str, spec: AttemptSpec, report: Report, issue: str) -> str:
    """Return the description of a plan's shared pull request with a section for ``spec`` added, unless it has one.

    ``issue`` is the issue's text. Raises Outage if not even the lines that close the issue fit.
    """
    mark = render_section_marker(spec.number)
    if mark in description:
        return description
    external_dependencies = (item for item in spec.depends_on if not item.startswith(f"{spec.repository}#"))
    trailers = "\n".join((f"Closes #{spec.number}", *(f"Depends-On: {item}" for item in external_dependencies)))
    ending = _join_blocks(mark, trailers)
    for section in _list_ever_shorter_sections(spec, report, issue):
        if _is_ending_readable(ending, _insert_above_footer(description, *[section] * _SECTION_ROOM_DIVISOR, ending)):
            return _insert_above_footer(description, section, ending)
    return _add_ending(description, ending, spec.item)


def is_issue_described(description: str, issue: int) -> bool:
    """Return whether a shared pull request's description has a section for ``issue``, or a line that closes it."""
    return render_section_marker(issue) in description or f"Closes #{issue}" in description.splitlines()


def add_closing_line(description: str, issue: int) -> str:
    """Return ``description`` with a line that closes ``issue``, unless it describes that issue. Raises Outage."""
    if is_issue_described(description, issue):
        return description
    return restore_closing_line(description, issue)


def restore_closing_line(description: str, issue: int) -> str:
    """Return ``description`` with a line that closes ``issue``, even if a person has deleted it. Raises Outage."""
    line = f"Closes #{issue}"
    return description if line in description.splitlines() else _add_ending(description, line, f"#{issue}")


def _add_ending(description: str, ending: str, item: str) -> str:
    """Return ``description`` with ``ending`` at a place where its links are read. Raises Outage if there is none."""
    # What people wrote may hide all that follows it, as an open code block does.
    for shortest in (_insert_above_footer(description, ending), _join_blocks(ending, description)):
        if _is_ending_readable(ending, shortest):
            return shortest
    raise Outage(f"the description of the pull request has no room for {item}: shorten it")


def _list_ever_shorter_sections(spec: AttemptSpec, report: Report, issue: str) -> Iterator[str]:
    """Yield the forms of an issue's section. The shortest has only the title and the verdict."""
    for length in _PART_LENGTHS:
        yield _render_issue_section(spec, report, issue, length)
    verdict = _judge_commits(spec, spec.number, _list_commits(spec, report))
    block = render_verdict_block(spec.number, verdict, Language(spec.language), length=120)
    yield _join_blocks(_render_section_heading(spec), block)


def _render_section_heading(spec: AttemptSpec) -> str:
    return f"# {quote_as_code(render_issue_title(spec), MAX_TITLE_LENGTH)}"


def _render_issue_section(spec: AttemptSpec, report: Report, issue: str, length: int) -> str:
    texts = _get_texts(spec)
    return _join_blocks(
        _render_section_heading(spec),
        _render_report(spec, report, texts.section_by(profile=report.profile, is_script=report.is_script), length),
        _render_criteria(spec, issue, length),
        texts.issue_heading(),
    )


def _is_ending_readable(ending: str, description: str) -> bool:
    """Return whether ``description`` is short enough for GitHub, and ecos finds the links of ``ending`` in it."""
    if len(description) > MAX_SOURCE_CHARS:
        return False
    statements = _parse_link_statements(description)
    return all(link in statements for link in _parse_link_statements(ending)[:-1])


def _render_report(spec: AttemptSpec, report: Report, byline: str, length: int = MAX_PART_LENGTH) -> str:
    decisions = _render_decisions(spec, report, length)
    verdict = _judge_commits(spec, spec.number, _list_commits(spec, report))
    return _join_blocks(
        enclose_part(RenewedPart.SUMMARY, spec.number, _render_summary(spec, report, length)),
        byline,
        render_report_marker(spec, report),
        render_verdict_block(spec.number, verdict, Language(spec.language), length, covers_pull=spec.is_persons_pull),
        decisions and enclose_part(RenewedPart.DECISIONS, spec.number, decisions),
        enclose_part(RenewedPart.EVIDENCE, spec.number, _render_evidence(spec, report, length)),
    )


def _render_summary(spec: AttemptSpec, report: Report, length: int) -> str:
    if report.is_script:
        language = Language(spec.language)
        copy_facts = render_details(word_copy_facts(report.proof, language), language, length)
        return _join_blocks(_render_script_summary(spec), copy_facts)
    texts = _get_texts(spec)
    return _render_quote(texts.summary(), read_agent_report(report.summary).summary, length) or texts.no_summary()


def _render_decisions(spec: AttemptSpec, report: Report, length: int) -> str:
    decisions = "\n".join(f"- {decision}" for decision in read_agent_report(report.summary).decisions)
    return _render_quote(_get_texts(spec).decisions(), decisions, length)


def _render_evidence(spec: AttemptSpec, report: Report, length: int) -> str:
    """Return the tests of the pushed commit, and what the verdict does not say of the newest review.

    A mere merge of the base gets no review.
    """
    texts = _get_texts(spec)
    language = Language(spec.language)
    commits = [row for row in _list_commits(spec, report) if row.issue == spec.number]
    results = word_command_results(report.tests, commits, language)
    reviewed = next((row for row in reversed(commits) if row.review), commits[-1])
    in_verdict = [remark for reason in _judge_commits(spec, spec.number, commits).reasons for remark in reason.details]
    remarks = (remark for remark in word_review(reviewed.review, language) if remark not in in_verdict)
    review = render_details(remarks, language, length)
    return _join_blocks(
        texts.tests_heading(),
        *(_render_command_results(row, length // len(results)) for row in results),
        render_details(word_test_facts(commits[-1], language), language, length // 4),
        _render_code_list(texts.unmerged_libraries(), report.stand_ins, length // 4),
        review and _join_blocks(texts.review_heading(commit=reviewed.commit[:7]), review),
    )


def _render_script_summary(spec: AttemptSpec) -> str:
    if spec.revert:
        return _get_texts(spec).revert_summary(changes=spec.revert.changes)
    if spec.copy is None:
        return _get_texts(spec).script_summary()
    source = spec.copy.task.source
    return _get_texts(spec).copy_summary(
        path=disarm_words(source.path), repository=spec.copy.repository, commit=source.commit[:12]
    )


def _render_command_results(results: CommandResults, length: int) -> str:
    words = results.words if results.is_green or not results.commands else f"**{results.words}**"
    return _render_code_list(words, results.commands, length) or words


def _render_criteria(spec: AttemptSpec, issue: str, length: int) -> str:
    criteria = "\n".join(f"- {criterion}" for criterion in list_criteria(spec.title, issue))
    return _render_quote(_get_texts(spec).criteria(), criteria, length)


def _render_pull_template(template: str, ending: str, length: int) -> str:
    """Return the repository's pull request template ready to be filled in, or quoted if it would change the links.

    A placeholder such as "Depends on: TBD" would block the pull request, and an open code block would hide
    ``ending``.
    """
    text = truncate_line(disarm_text(strip_hidden_text(template)).strip(), length)
    if text and _parse_link_statements(_join_blocks(text, ending)) != _parse_link_statements(ending):
        return _render_quote("", text, length)
    return text


def _parse_link_statements(text: str) -> list[object]:
    """Return the links that ``text`` states, followed by the number of statements that ecos cannot read."""
    statements = read_links(parse_markdown(text), build_grammar_settings(), description=True)
    links = [(claim.relation, claim.inverse, claim.mention) for claim in statements.claims]
    return [*links, len(statements.unread)]


def _render_code_list(introduction: str, entries: Sequence[str], length: int) -> str:
    """Return ``entries`` as code below their introduction, or nothing if there are none."""
    text = "\n".join(f"- {quote_as_code(disarm_words(entry), _MAX_LIST_ENTRY_LENGTH)}" for entry in entries)
    if len(text) > length:
        # A cut inside a line would leave its words outside of code.
        text = text[:length].rpartition("\n")[0] + "\n- …"
    return text and _join_blocks(introduction, text)


def _render_quote(introduction: str, text: str, length: int) -> str:
    """Return ``text`` quoted below its introduction, or nothing if it is empty."""
    return text and _join_blocks(introduction, truncate_line(quote_disarmed(text), length))


def _join_blocks(*blocks: str) -> str:
    return "\n\n".join(filter(None, blocks))


def _get_texts(spec: AttemptSpec) -> TemplateMacros:
    return _TEXTS[Language(spec.language)]
