"""Words the command that sends a comment to an agent."""

from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.comments.threads import is_waiting_for_answer
from bot.orchestrator.say.audience import Audience
from bot.state.views import get_issue_ref


def format_sending_command(item: IssueId, audience: Audience) -> str:
    """Return the command after which the agent of ``item`` reads the comments, for GitHub or for the terminal."""
    name = get_issue_ref(audience.state, item)
    needs_answer = is_waiting_for_answer(item, audience.state)
    if audience.where is not None:
        return f"/ecos {'release' if needs_answer else 'repair'} {name}"
    return f"ecos answer '{name}' See the comments." if needs_answer else f"ecos repair '{name}'"
