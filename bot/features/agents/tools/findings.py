"""Selects for the tool ``context`` the findings that a repair can mend, in the words that people are shown."""

from collections.abc import Iterator, Mapping

from bot.api.attributed_text import TextOrigin
from bot.api.caller import Caller
from bot.basics.frozen import replace
from bot.basics.vocabulary import IssueId, Language, RepoId
from bot.features.agents.proposals.code.checkouts import name_checkouts
from bot.features.agents.tools.repair_instructions import has_remark_for_whole_pull
from bot.features.pulls.merging.findings.listing import MergeScope, PlanObjection, list_findings
from bot.features.pulls.merging.predicting.prediction import pin_stored_pull
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind
from bot.findings.stored import drop_outdated_objections
from bot.findings.wording import word_finding, word_unshown_names
from bot.github.evidence.job_log import clean_output
from bot.orchestrator.say.audience import Audience
from bot.runner_api.pull_rows import FindingRow
from bot.state.feature_tables.claims import find_closing_items
from bot.state.model import State

_ORIGIN_BY_KIND: Mapping[FindingKind, TextOrigin] = {
    # Anybody who can change a test or a file can choose these texts.
    FindingKind.NEW_FAILURES: "outsider",
    FindingKind.BROKEN_FILES: "outsider",
    FindingKind.REVIEWER_OBJECTS: "agent",
    FindingKind.PLAN_REVIEWER_OBJECTS: "agent",
}
"""The kinds of findings that an agent gets, each with the least trusted origin of its evidence."""


def list_findings_to_mend(caller: Caller, item: IssueId) -> list[FindingRow]:
    """List what is wrong with the open pull request ``item``, or with the work on the issue ``item``."""
    state = caller.state
    # What a runner's agent reads may end up in the pull request of its own issue, whichever item it asks about.
    reader = caller.grant.only or item
    audience = Audience(state, caller.get_stored_text, caller.ports.pages, state.repositories[reader.repo].snapshot)
    rows: dict[tuple[IssueId, str], FindingRow] = {}
    for pull in (item, *sorted(find_closing_items(item, state))):
        if pull not in state.items or not state.items[pull].is_open_pull:
            continue
        for finding in _select_findings(item, pull, audience):
            quoted_repos = (pull.repo, finding.act_on[0].repo, *finding.sources)
            if not all(repo in caller.sees and audience.may_read_code(repo) for repo in quoted_repos):
                continue
            text = _word_as_plain_text(finding)
            row = FindingRow(
                pull_request=str(caller.format_item_name(pull)),
                on=str(caller.format_item_name(finding.act_on[0])),
                kind=finding.kind.value,
                origin=_ORIGIN_BY_KIND[finding.kind],
                text=text,
            )
            rows.setdefault((pull, text), row)  # What a test of the pull request finds counts for each of its issues.
    return [*rows.values()]


def _select_findings(item: IssueId, pull: IssueId, audience: Audience) -> Iterator[Finding]:
    """Yield the current findings about ``pull`` that concern a repair for ``item``."""
    state = audience.state
    pinned = pin_stored_pull(pull, audience)
    findings = drop_outdated_objections(list_findings(MergeScope([pinned]), audience), pull, pinned.head, state)
    is_for_whole_pull = item == pull or has_remark_for_whole_pull(pull, item, state)
    for finding in findings:
        if isinstance(finding, PlanObjection):
            narrowed = _narrow_to_repository(finding, pull.repo, state)
            if narrowed.objections and not finding.is_outdated:
                yield narrowed
        elif finding.kind in _ORIGIN_BY_KIND and (is_for_whole_pull or finding.issue == item):
            yield finding


def _narrow_to_repository(finding: PlanObjection, repo: RepoId, state: State) -> PlanObjection:
    """Return ``finding`` without the objections whose place is in another repository than ``repo``.

    One without a place stays, since it is about something missing, which may belong anywhere.
    """
    other_folders = {checkout.folder for checkout in name_checkouts(finding.sources, state) if checkout.id != repo}
    objections = (row for row in finding.objections if row.place.partition("/")[0] not in other_folders)
    return replace(finding, objections=tuple(objections))


def _word_as_plain_text(finding: Finding) -> str:
    """Say what happened, and give the evidence with one name on each line."""
    worded = word_finding(finding, Language.ENGLISH)
    paragraphs = [worded.words]
    for remark in worded.details:
        more = word_unshown_names(remark, len(remark.names), Language.ENGLISH)
        paragraphs.append("\n".join(filter(None, (remark.words, *remark.names, more, remark.quote))))
    return clean_output("\n\n".join(paragraphs))
