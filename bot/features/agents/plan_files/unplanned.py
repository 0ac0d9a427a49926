"""Says which typed texts can be done without planning, and finds the issue that has such a text. Pure."""

from bot.basics.vocabulary import HOUR, IssueId, ItemState, RepoId
from bot.features.agents.plan_files.master_issue import PlanFile
from bot.features.agents.plan_files.refusal import FileRefusalReason, FileRefused
from bot.features.agents.plan_files.rules import FilePlan
from bot.github.own.seal import find_seal
from bot.record.text import TextLookup
from bot.state.feature_tables.run_requests import RUN_REQUESTS
from bot.state.model import State
from bot.text.hidden_text import strip_hidden_text

MAX_READ_DELAY = HOUR
"""After this time, an issue that ecos could not read is taken for deleted."""


def require_one_issue(file: PlanFile) -> None:
    """Raise FileRefused unless one issue can hold the text."""
    if file.plan.is_outline:
        raise FileRefused(
            "", FileRefusalReason.ISSUE_TOO_LONG, "this is too long for one issue. Shorten it, or leave out --no-plan"
        )


def find_requested_issue(file: PlanFile, state: State, get_text: TextLookup) -> IssueId | None:
    """Return the open issue that was given to agents with exactly the text of ``file``, if there is one."""
    wanted = file.plan.title, _strip_marks(file.plan.text)
    for item in sorted(RUN_REQUESTS.of(state)):
        issue = state.items.get(item)
        if issue is None or item.repo != file.target or issue.state is not ItemState.OPEN or issue.body is None:
            continue
        if (get_text(issue.title), _strip_marks(get_text(issue.body) or "")) == wanted:
            return item
    return None


def is_being_filed(file: PlanFile, state: State, get_text: TextLookup) -> bool:
    """Return whether an earlier request to open an issue with the text of ``file`` still waits for GitHub."""
    actions = (pending.action for pending in state.outbox.values() if pending.settle_at is None)
    return any(
        isinstance(action, FilePlan) and action.item.repo == file.target and get_text(action.body) == file.plan.text
        for action in actions
    )


def has_unread_issue(repo: RepoId, state: State) -> bool:
    """Return whether an issue that was given to agents is filed, but its text is not read yet."""
    return any(
        item.repo == repo and item not in state.items and state.recorded_at - request.at < MAX_READ_DELAY
        for item, request in RUN_REQUESTS.of(state).items()
    )


def _strip_marks(body: str) -> str:
    seal = find_seal(body)
    return strip_hidden_text(seal.strip_seal() if seal else body).strip()
