"""Says which suggestions of a plan still stand. They are guesses, and a model's links are inferences."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, ItemKind
from bot.state.feature_tables.approvals import APPROVALS
from bot.state.feature_tables.plans import PASSAGE_WORK
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS, ModelVerdict, Suggestion
from bot.state.feature_tables.unlinked_pairs import was_unlinked
from bot.state.visibility import may_readers_know
from bot.work.endings import is_dropped
from bot.work.graph import find_reachable
from bot.work.reverts import is_revert
from bot.work.status import WorkModel


def list_waiting_suggestions(plan: IssueId, work: WorkModel) -> list[Suggestion]:
    """List the suggestions that wait for a person, the oldest first. They count for nothing.

    One that a model has rejected still waits, since only a person rejects for good.
    """
    return [row for row in list_suggestions(plan, work) if row.verdict is not ModelVerdict.CONFIRMED]


def list_model_links(plan: IssueId, work: WorkModel) -> list[Suggestion]:
    """List the suggestions that a model has confirmed, and no person yet."""
    return [row for row in list_suggestions(plan, work) if row.verdict is ModelVerdict.CONFIRMED]


def list_newest_suggestions(plan: IssueId, work: WorkModel) -> list[Suggestion]:
    """List the suggestions and the model's links as views show them, the newest first."""
    return sorted(list_suggestions(plan, work), key=lambda row: row.listed_at)[::-1]


def list_suggestions(plan: IssueId, work: WorkModel) -> list[Suggestion]:
    """List the suggestions of the open ``plan`` that its viewer sees, and that nobody has linked or rejected."""
    stored = PLAN_SUGGESTIONS.of(work.state).get(plan, ())
    if not stored or plan not in work.masters or not work.is_open(plan):
        return []
    rows = (_drop_deleted_part(suggestion, work) for suggestion in stored)
    return [suggestion for suggestion in rows if _is_standing(suggestion, plan, work)]


def _drop_deleted_part(suggestion: Suggestion, work: WorkModel) -> Suggestion:
    """An item that only resembled a part is still suggested for the plan once that part is deleted."""
    if suggestion.part is None or suggestion.implements_part or suggestion.part in work.state.items:
        return suggestion
    return replace(suggestion, part=None)


def _is_standing(suggestion: Suggestion, plan: IssueId, work: WorkModel) -> bool:
    state = work.state
    item = suggestion.item
    named_items = (item, suggestion.part or item)
    if not all(named in state.items and work.sees(named.repo) for named in named_items):
        return False
    # The viewer may see more than the plan's readers, from whom a repository may have been hidden since.
    if not all(may_readers_know(state, named.repo, plan.repo) for named in named_items):
        return False
    if is_dropped(item, state) or is_revert(item, state) or was_unlinked(item, plan, state):
        return False
    if suggestion.has_approved_text and item not in APPROVALS.of(state):
        return False
    issue = suggestion.solved_issue
    if issue and (was_unlinked(item, issue, state) or not is_work_of(issue, plan, work)):
        return False
    return work.masters.isdisjoint(find_wholes(item, work))


def find_issue_of_same_passage(suggestion: Suggestion, plan: IssueId, work: WorkModel) -> IssueId | None:
    """Return the one open issue that is linked or suggested for the passage which a suggested pull request matches.

    The pull request is then suggested for that issue too, unless it was merged before the issue was filed.
    """
    state = work.state
    pull, passage = state.items[suggestion.item], suggestion.passage
    if passage is None or suggestion.implements_part or pull.kind is not ItemKind.PULL_REQUEST:
        return None
    entries = work.list_plan_work_entries(plan) if passage.text == state.items[plan].body else ()
    linked = {item for entry in entries if entry.start <= passage.start < entry.end for item in entry.items}
    linked.update(row.item for row in PASSAGE_WORK.of(state).get(plan, ()) if row.passage.overlaps(passage))
    rivals = (row for row in PLAN_SUGGESTIONS.of(state).get(plan, ()) if row.passage and row.passage.overlaps(passage))
    suggested = {row.item for row in rivals if _is_standing(row, plan, work)}
    readable = (item for item in linked if work.sees(item.repo) and may_readers_know(state, item.repo, plan.repo))
    items = suggested.union(item for item in readable if is_work_of(item, plan, work))
    issues = [item for item in items if work.is_open(item) and state.items[item].kind is ItemKind.ISSUE]
    if len(issues) != 1 or was_unlinked(pull.id, issues[0], state):
        return None
    merged_at = state.in_state_since.get(pull.id, 0)
    return issues[0] if work.is_open(pull.id) or merged_at >= state.items[issues[0]].created_at else None


def is_work_of(item: IssueId, plan: IssueId, work: WorkModel) -> bool:
    """Return whether ``item`` is work of ``plan`` at any depth, or a pull request for it or for some of its work."""
    return plan in find_wholes(item, work)


def find_wholes(item: IssueId, work: WorkModel) -> Iterator[IssueId]:
    """Yield the items that ``item`` is work of or a pull request for, at any depth."""

    def list_wholes(part: IssueId) -> list[IssueId]:
        neighbours = work.get_neighbours(part)
        return sorted({*work.find_containing_items(part), *neighbours.closes, *neighbours.implements})

    return find_reachable(item, list_wholes)
