"""The table of batches. A *batch* is the issues that one entry of a draft has given: one in each repository.

``features/agents/split`` writes it.
"""

from collections.abc import Iterator

from bot.basics.record import Record
from bot.basics.vocabulary import DraftId, Duration, InstallationId, Instant, IssueId
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.holds import QUESTIONS, AgentQuestion
from bot.state.feature_tables.shared_runs import list_pull_members
from bot.state.model import State
from bot.state.tables import FeatureTable

MAX_TIME_TO_CLOSE = Duration(5 * 60_000)
"""After this time, an unchanged issue that is still open is left to a person."""


class Batch(Record):
    """Names the entry ``key`` in the draft ``draft`` for ``plan``."""

    plan: IssueId
    draft: DraftId
    key: str


BATCH_ISSUES = FeatureTable("batch-issues", IssueId, Batch)
"""The batch of each issue that is in one."""
PLANS_BEING_FILED = FeatureTable("plans-being-filed", IssueId, DraftId)
"""The approved draft of each plan whose issues are not all filed and linked yet."""


def find_accepted_no_change(issue: IssueId, state: State) -> AgentQuestion | None:
    """Return the report that ``issue`` of a batch needs no change, for which ecos closes it without a question."""
    questions = QUESTIONS.of(state).get(issue)
    run = AGENT_RUNS.of(state).get(issue)
    if not (questions and run and run.attempts and issue in BATCH_ISSUES.of(state)):
        return None
    report = questions[-1]
    is_last_word = report.answer is None and report.at >= run.attempts[-1].began
    return report if report.unchanged_in and is_last_word else None


def find_pull_of_script(issue: IssueId, state: State) -> IssueId | None:
    """Return the pull request that a script has opened for ``issue``, unless other issues have work in it too."""
    run = AGENT_RUNS.of(state).get(issue)
    if not (run and run.is_scripted and run.pull and issue in BATCH_ISSUES.of(state)):
        return None
    return run.pull if list_pull_members(run.pull, state).keys() <= {issue} else None


def is_being_closed_unchanged(issue: IssueId, state: State, now: Instant) -> bool:
    report = find_accepted_no_change(issue, state)
    return report is not None and now - report.at < MAX_TIME_TO_CLOSE


def iter_batch_filings(state: State) -> Iterator[tuple[InstallationId, Instant]]:
    """Yield where and when each issue of a batch was opened."""
    for issue in BATCH_ISSUES.of(state):
        item = state.items.get(issue)
        repository = state.repositories.get(issue.repo)
        if item and repository and repository.installation is not None:
            yield repository.installation, item.created_at


def iter_batch_starts(state: State) -> Iterator[tuple[InstallationId, Instant]]:
    """Yield where and when each attempt of a batch began. The pacer counts each as the write of a pull request."""
    for issue in BATCH_ISSUES.of(state):
        run = AGENT_RUNS.of(state).get(issue)
        repository = state.repositories.get(issue.repo)
        if run and repository and repository.installation is not None:
            yield from ((repository.installation, attempt.began) for attempt in run.attempts)
