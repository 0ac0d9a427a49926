"""Lists what people have asked of the agent that made each commit. Pure.

Feedback may come from a terminal, or from a thread that has other readers, so only the terminal shows this.
"""

from collections.abc import Iterator

from bot.api.feedback import strip_repair_command
from bot.basics.vocabulary import IssueId
from bot.features.oversight.review.data import FollowedFeedback
from bot.features.oversight.review.issue_review import read_text
from bot.features.pulls.merging.comments.report import CommentReport
from bot.features.pulls.merging.request.selection import find_open_pulls
from bot.orchestrator.say.audience import Audience
from bot.record.clients import FEEDBACK_REASONS
from bot.record.text import read_span
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.pushed_commits import PushedCommit, list_commits_pushed_to_pull
from bot.text.hidden_text import strip_hidden_text


def map_followed_feedback(
    plan: IssueId, report: CommentReport | None, audience: Audience
) -> dict[str, list[FollowedFeedback]]:
    """Map the commits in the open pull requests of ``plan`` to their feedback. Plain comments need a ``report``."""
    return {
        pushed.commit: feedback
        for pull in find_open_pulls(plan, audience)
        for issue, pushed in list_commits_pushed_to_pull(pull, audience.state)
        if (feedback := _list_feedback(issue, pushed, report, audience))
    }


def _list_feedback(
    issue: IssueId, pushed: PushedCommit, report: CommentReport | None, audience: Audience
) -> list[FollowedFeedback]:
    rows = (
        FollowedFeedback(login, strip_repair_command(strip_hidden_text(text).strip(), pushed.pull, audience.state))
        for login, text in (*_list_comments(issue, pushed, report, audience), *_list_requests(pushed, audience))
    )
    return [row for row in dict.fromkeys(rows) if row.text]


def _list_requests(pushed: PushedCommit, audience: Audience) -> Iterator[tuple[str, str]]:
    for trigger in pushed.triggers:
        if trigger.reason in FEEDBACK_REASONS:
            text = read_span(trigger.wish, audience.words) if trigger.wish else read_text(trigger.text, audience)
            yield trigger.login, text


def _list_comments(
    issue: IssueId, pushed: PushedCommit, report: CommentReport | None, audience: Audience
) -> Iterator[tuple[str, str]]:
    run = AGENT_RUNS.of(audience.state).get(issue)
    tokens = {attempt.token for attempt in (run.attempts if run else ()) if attempt.triggers == pushed.triggers}
    for comment in report.comments if report else ():
        if tokens.intersection(comment.first_read_by):
            yield comment.login, comment.text
