"""Words why no runner takes the job on a pull request, and what a person can do. Every view shows these words."""

from bot.basics.vocabulary import IssueId, Language
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.job_waits import JobObstacle, JobWait, find_untaken_job
from bot.state.feature_tables.pull_tests import is_run_with_token
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)


def explain_job_wait(wait: JobWait, audience: Audience, language: Language) -> Markdown:
    """Explain ``wait``, as the rest of a sentence that begins with the name of its pull request."""
    return TEXTS[language].job_wait(
        kind=wait.kind,
        obstacle=(wait.obstacle or JobObstacle.NO_RUNNER).value,
        profile=wait.profile or "PROFILE",
        has_token=is_run_with_token(wait.profile, audience.state),
        closest=wait.closest,
        is_sandbox=audience.state.is_sandbox,
    )


def announce_job_wait(pull: IssueId, wait: JobWait, audience: Audience) -> Markdown:
    """Word the comment on ``wait``. It is never edited, so it speaks only for its time."""
    words = explain_job_wait(wait, audience, audience.language)
    return TEXTS[audience.language].job_wait_announced(pull=audience.render_item_link(pull), words=words)


def explain_untaken_job(pull: IssueId, audience: Audience, language: Language) -> Markdown | None:
    """Explain the wait of the job on ``pull``, if no runner can take it now."""
    wait = find_untaken_job(pull, audience.state)
    return explain_job_wait(wait, audience, language) if wait else None
