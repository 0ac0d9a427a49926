"""Selects the findings that a repair can fix, in the words that people are shown. Pure."""

from collections.abc import Iterator, Mapping

from bot.api.attributed_text import TextOrigin
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Language, RepoId
from bot.features.pulls.merging.findings.listing import MergeScope, PlanObjection, list_findings
from bot.features.pulls.merging.predicting.prediction import foresee_requested_pull
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind
from bot.findings.stored import drop_outdated_objections
from bot.findings.wording import word_finding, word_unshown_names
from bot.github.evidence.job_log import clean_output
from bot.orchestrator.say.audience import Audience
from bot.state.model import State
from bot.work.checkouts import name_checkouts

ORIGIN_BY_KIND: Mapping[FindingKind, TextOrigin] = {
    # Anybody who can change a test or a file can choose these texts.
    FindingKind.NEW_FAILURES: "outsider",
    FindingKind.BROKEN_FILES: "outsider",
    FindingKind.REVIEWER_OBJECTS: "agent",
    FindingKind.PLAN_REVIEWER_OBJECTS: "agent",
}
"""The kinds of findings that an agent gets, each with the least trusted origin of its evidence."""


def list_quoted_repos(finding: Finding, pull: IssueId) -> tuple[RepoId, ...]:
    """List the repositories whose code ``finding`` may quote. Its reader must be allowed to see them all."""
    return (pull.repo, finding.act_on[0].repo, *finding.sources)


def select_findings(item: IssueId, pull: IssueId, audience: Audience, *, is_for_whole_pull: bool) -> Iterator[Finding]:
    """Yield the current findings about ``pull`` that concern a repair for ``item``."""
    state = audience.state
    requested = foresee_requested_pull(pull, audience)
    findings = drop_outdated_objections(list_findings(MergeScope([requested]), audience), pull, requested.head, state)
    for finding in findings:
        if isinstance(finding, PlanObjection):
            narrowed = _narrow_to_repository(finding, pull.repo, state)
            if narrowed.objections and not finding.is_outdated:
                yield narrowed
        elif finding.kind in ORIGIN_BY_KIND and (is_for_whole_pull or finding.issue == item):
            yield finding


def _narrow_to_repository(finding: PlanObjection, repo: RepoId, state: State) -> PlanObjection:
    """Return ``finding`` without the objections whose place is in another repository than ``repo``.

    One without a place stays, since it is about something missing, which may belong anywhere.
    """
    other_folders = {checkout.folder for checkout in name_checkouts(finding.sources, state) if checkout.id != repo}
    objections = (row for row in finding.objections if row.place.partition("/")[0] not in other_folders)
    return replace(finding, objections=tuple(objections))


def word_as_plain_text(finding: Finding) -> str:
    """Say what happened, and give the evidence with one name on each line."""
    worded = word_finding(finding, Language.ENGLISH)
    paragraphs = [worded.words]
    for feedback in worded.details:
        more = word_unshown_names(feedback, len(feedback.names), Language.ENGLISH)
        paragraphs.append("\n".join(filter(None, (feedback.words, *feedback.names, more, feedback.quote))))
    return clean_output("\n\n".join(paragraphs))
