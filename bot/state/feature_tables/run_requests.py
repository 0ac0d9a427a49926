"""The table of the issues on which a person has asked an agent to work.

``features/agents/runs`` writes it. So do ``features/agents/plan_files`` for a sentence that needs no plan, and
``features/agents/split`` for a script.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from functools import lru_cache

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId
from bot.record.previews import CopyTask
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import has_label
from bot.state.feature_tables.attempts import are_in_one_chain
from bot.state.feature_tables.claims import MARKS, StoredMarks, find_closing_pull
from bot.state.feature_tables.repairs import is_push_allowed
from bot.state.model import State
from bot.state.table_index import derive_once
from bot.state.tables import FeatureTable
from bot.text.skills import hash_label_as_skill

_get_cached_label_digest = lru_cache(maxsize=1)(hash_label_as_skill)


class RunRequest(Record):
    """A person's request that an agent work on an issue.

    It stands in for the label that a runner needs, and it ends when somebody removes that label.
    """

    by: Actor
    profile: str = ""
    """The only agent that may begin the work. If it is empty, any agent may."""
    despite_base: bool = False
    """Whether the base branch was known to fail, so that the issue may be its fix. This ends when that failure does."""
    at: Instant = Instant(0)
    """When the request was stored."""
    is_script: bool = False
    """Whether ``profile`` is a script. It gets only such issues, and no other profile gets or repairs them."""
    copy: CopyTask | None = None
    """What the script ``COPY_PROFILE`` is to copy."""


RUN_REQUESTS = FeatureTable("run_requests", IssueId, RunRequest)
"""The request for each issue. Like an approval, a request does not move with a transferred issue."""


def lacks_required_label(item: IssueId, state: State) -> bool:
    """Return whether ``item`` lacks the label that a runner needs to work on it."""
    label = state.policy.agent_rules.runner_label
    return bool(label and not has_label(item, _get_cached_label_digest(label), state))


def list_items_with_required_label(state: State) -> Sequence[IssueId]:
    """List the items, open or not, that have the label which a runner needs. If it needs none, there are none."""
    label = state.policy.agent_rules.runner_label
    return _get_items_by_label(state).get(_get_cached_label_digest(label), ()) if label else ()


def _group_items_by_label(rows: Mapping[IssueId, StoredMarks]) -> Mapping[str, Sequence[IssueId]]:
    items_by_label = defaultdict[str, list[IssueId]](list)
    for item, stored in rows.items():
        for digest in (*stored.marks.labels, *stored.marks.skills):
            items_by_label[digest].append(item)
    return items_by_label


_get_items_by_label = derive_once(MARKS, _group_items_by_label)


def find_script(item: IssueId, state: State) -> str:
    """Return the script that ``item`` was given to, or an empty string. The label gives the issue to agents instead."""
    request = RUN_REQUESTS.of(state).get(item)
    if request is None or not request.is_script:
        return ""
    is_labelled = state.policy.agent_rules.runner_label and not lacks_required_label(item, state)
    return "" if is_labelled else request.profile


def find_copy_task(item: IssueId, state: State) -> CopyTask | None:
    """Return what ``item`` is to copy, unless it was given to agents since."""
    return RUN_REQUESTS.of(state)[item].copy if find_script(item, state) else None


def is_run_requested(item: IssueId, agent: str, state: State) -> bool:
    """Return whether a request lets ``agent`` work on ``item`` without the required label.

    Even if the request names another agent, any agent may repair the issue's pull request.
    """
    request = RUN_REQUESTS.of(state).get(item)
    if request is None:
        return is_push_allowed(item, state)
    is_named = request.profile in ("", agent) or are_in_one_chain(request.profile, agent, item, state)
    return is_named or find_closing_pull(item, state) is not None


def is_meant_for_runner(item: IssueId, agent: str, state: State) -> bool:
    """Return whether the label or a request gives ``item`` to a runner with the profile ``agent``."""
    return not lacks_required_label(item, state) or is_run_requested(item, agent, state)
