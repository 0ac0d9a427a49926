"""The issues that the operator asked to have run. ``features/claims/runs`` writes the table."""

from functools import lru_cache

from bot.frozen import dataclass
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import has_label
from bot.state.feature_tables.claims import deciding_pull
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.text.skills import label_digest
from bot.vocabulary import Instant, IssueId

_label_digest = lru_cache(maxsize=1)(label_digest)


@dataclass(frozen=True, slots=True)
class RunRequest:
    """It stands in for the policy's label, and ends when somebody removes that label."""

    by: Actor
    profile: str = ""
    """The only agent that may begin the work. Empty: any agent."""
    despite_base: bool = False
    """The base branch was known to fail, so the issue may be its fix. This ends with that failure."""
    at: Instant = Instant(0)
    """When it was stored."""


RUN_REQUESTS = FeatureTable("run_requests", IssueId, RunRequest)
"""They do not move with a transfer, as approvals do not."""


def lacks_label(item: IssueId, state: State) -> bool:
    """Whether the policy asks for a label that ``item`` does not have."""
    label = state.policy.agent_rules.label
    return bool(label and not has_label(item, _label_digest(label), state))


def is_requested(item: IssueId, agent: str, state: State) -> bool:
    """Whether ``agent`` needs no label for ``item``. Any agent may repair its pull request."""
    request = RUN_REQUESTS.of(state).get(item)
    if request is None:
        return False
    return request.profile in ("", agent) or deciding_pull(item, state) is not None
