"""Finds the descriptions whose verdicts are outdated, after a person's push or an agent's reply."""

from collections.abc import Iterator, Sequence
from functools import cache

from bot.api.caller import Caller
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Language
from bot.features.agents.runs.bookings.limits import has_running_attempt
from bot.features.agents.runs.service.jobs.kind import JobKind, build_view
from bot.findings.finding import Finding
from bot.findings.judged_commit import JudgedCommit
from bot.findings.kinds import FindingKind
from bot.findings.marks import CUT_LINE, find_unedited_verdict
from bot.findings.stored import has_untested_commits, list_issue_findings, list_judged_commits
from bot.findings.wording import word_finding, word_verdict
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import Job, JobView
from bot.orchestrator.jobs.pull_jobs import describe_pull_job
from bot.runner_api.verdicts import VerdictJob
from bot.state.feature_tables.branch_inspections import get_branch_inspection
from bot.state.feature_tables.merge_tests import find_test_with_proof
from bot.state.feature_tables.merges import is_awaiting_merge
from bot.state.feature_tables.pending_pushes import PENDING_PUSHES
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.feature_tables.repairs import is_agent_pull, name_pull_maker
from bot.state.feature_tables.replies import list_standing_replies
from bot.state.repo_settings import resolve_settings
from bot.work.pulls import list_issues_worked_on


class VerdictJobs(JobKind[None]):
    """The job has no result. It ends when ecos reads the new description."""

    name = "verdicts"

    def list_jobs(self, view: JobView) -> Iterator[Job]:
        state = view.state
        # A runner that pushes is about to edit a description, and of two edits at once GitHub keeps only one.
        busy_repos = {issue.repo for issue in PENDING_PUSHES.of(state) if has_running_attempt(issue, state)}
        pulls = {
            row.pull for rows in PUSHED_COMMITS.of(state).values() for row in rows if row.pull in state.head_commits
        }
        for pull in sorted(pulls):
            if not is_agent_pull(pull, state) or pull.repo in busy_repos or is_awaiting_merge(pull, state):
                continue
            if job_input := _find_input(pull, view):
                job = describe_pull_job(self.name, pull, job_input.profile, state)
                yield replace(job, code=(), commands=None, version=repr(job_input))

    async def build_input(self, caller: Caller, lease: Lease) -> VerdictJob | None:
        return _find_input(lease.item, build_view(caller))


def _find_input(pull: IssueId, view: JobView) -> VerdictJob | None:
    state = view.state
    language = resolve_settings(state, state.repositories[pull.repo].snapshot).language
    description = view.get_stored_text(state.items[pull].body) or ""
    is_untested = has_untested_commits(pull, state.head_commits[pull], state)
    # Runners ask every few seconds, so the proofs are not read for a branch that only they have changed.
    has_news = is_untested or get_branch_inspection(pull, state).unreported or list_standing_replies(pull, state)
    test = find_test_with_proof(pull, state.head_commits[pull], state)
    if not (has_news or (test and test.doubts) or _says_untested(description, language)):
        return None
    outdated: dict[int, list[JudgedCommit]] = {}
    for issue in sorted(list_issues_worked_on(pull, state, with_inferred=True)):
        if issue.repo == pull.repo and (block := find_unedited_verdict(description, issue.number)):
            findings = list_issue_findings(issue, pull, state, view.get_stored_text)
            if not _shows_verdict(block["text"], findings, language):
                outdated[issue.number] = list_judged_commits(issue, pull, state, view.get_stored_text)
    if not outdated:
        return None
    repository = state.repositories[pull.repo].snapshot.name
    return VerdictJob(
        pull_request=f"{repository}#{pull.number}",
        repository=str(repository),
        number=pull.number,
        profile=name_pull_maker(pull, state),
        head=state.head_commits[pull],
        issues=tuple(outdated),
        judged_commits=tuple(commit for commits in outdated.values() for commit in commits),
        has_untested_commits=is_untested,
        language=language.value,
    )


def _shows_verdict(text: str, findings: Sequence[Finding], language: Language) -> bool:
    """Return whether ``text`` has the verdict of ``findings``, and agrees with them about unchecked commits."""
    heading = text.strip().partition("\n")[0]
    if word_verdict(findings, language).words not in heading:
        return False
    if any(finding.kind is FindingKind.UNTESTED_COMMITS for finding in findings):
        return _says_untested(text, language) or CUT_LINE in text.splitlines()
    return not _says_untested(text, language)


def _says_untested(text: str, language: Language) -> bool:
    return _word_untested_line(language) in text


@cache
def _word_untested_line(language: Language) -> str:
    return f"\n- {word_finding(Finding(FindingKind.UNTESTED_COMMITS), language).words}"
