"""Renews the verdicts in a pull request's description, after somebody other than a runner has pushed."""

from functools import partial

from bot.basics.vocabulary import IssueRef, Language, RepoName
from bot.findings.of_commits import list_commit_findings
from bot.findings.wording import word_verdict
from bot.runner.github.description_edits import edit_description
from bot.runner.jobs.session import JobSession
from bot.runner.publishing.description import replace_verdicts
from bot.runner_api.verdicts import VerdictJob


async def run_job(session: JobSession) -> None:
    """Write the verdicts of the job, unless the pull request has a newer commit. Raises Outage."""
    job = session.read_input(VerdictJob)
    pulls = session.parts.pulls
    pull = IssueRef(RepoName(*job.repository.split("/")), job.number)
    language = Language(job.language)
    verdicts = {}
    for issue in job.issues:
        commits = [commit for commit in job.judged_commits if commit.issue == issue]
        findings = list_commit_findings(commits, has_untested_commits=job.has_untested_commits)
        verdicts[issue] = word_verdict(findings, language)
    if await pulls.has_head(pull, job.head):
        await edit_description(pulls, pull, partial(replace_verdicts, verdicts, language))
