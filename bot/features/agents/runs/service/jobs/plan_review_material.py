"""Collects what the reviewer of a plan gets. All readers of the plan may see it."""

from bot.api.caller import Caller
from bot.basics.errors import Outage
from bot.basics.record import Record, replace
from bot.basics.vocabulary import IssueId, RepoId
from bot.features.agents.runs.service.issue_text import is_text_trusted
from bot.features.agents.split_drafts.passages.whole_plan import get_plan_version, read_plan_version
from bot.record.readings import ReadingCheckout
from bot.runner_api.plan_reviews import PlanIssue
from bot.state.feature_tables.holds import find_unconfirmed_no_change
from bot.state.feature_tables.plan_reviews import PlanReview
from bot.state.feature_tables.reverts import is_revert_plan
from bot.state.feature_tables.shared_runs import find_joined_pull, list_run_members
from bot.state.model import State
from bot.state.own_texts import is_copy_of_given_plan
from bot.state.views import get_issue_ref
from bot.state.visibility import may_readers_know, may_show_code
from bot.text.hidden_text import strip_invisible_characters
from bot.work.checkouts import name_checkouts
from bot.work.endings import is_dropped
from bot.work.plan import find_contained_work
from bot.work.status import WorkModel


class PlanText(Record):
    title: str
    text: str


_REVERT_TEXT = PlanText(
    "Revert merged work",
    "Each issue reverts the merged pull requests that its title names, with their tests and pins. "
    "All that was merged later must stay, and keep working.",
)


async def read_vouched_text(caller: Caller, plan: IssueId) -> PlanText | None:
    """Return the whole text of ``plan``, if agents may read it. Raises Outage."""
    snapshot = caller.state.items.get(plan)
    if snapshot is None:
        return None
    if not (is_copy_of_given_plan(plan, caller.state, caller.get_stored_text) or await is_text_trusted(caller, plan)):
        # A revert's own title quotes that of the work, which anybody may have written.
        return _REVERT_TEXT if is_revert_plan(plan, caller.state) else None
    if caller.state.items.get(plan) != snapshot:
        raise Outage("the plan has just changed")
    whole = read_plan_version(plan, get_plan_version(plan, caller.state), caller.state, caller.get_stored_text)
    return PlanText(strip_invisible_characters(caller.get_stored_text(snapshot.title) or ""), whole.text_for_agents)


def list_shareable_repos(caller: Caller, plan: IssueId) -> tuple[RepoId, ...]:
    """List the repositories of the plan's work whose code its reviewer may get."""
    items = (*list_run_members(plan, caller.state), *find_contained_work(plan, caller.build_work_model()))
    repos = {item.repo for item in items} & caller.sees
    return tuple(repo for repo in sorted(repos) if may_show_code(caller.state, repo, plan.repo))


def list_checkouts(review: PlanReview, state: State) -> tuple[ReadingCheckout, ...]:
    """List each repository at the head of its pull request, or else at its base branch."""
    heads = {pull.repo: head for pull, head in review.heads}
    return tuple(
        replace(checkout, commit=heads.get(RepoId(checkout.id), "")) for checkout in name_checkouts(review.repos, state)
    )


async def list_issues(caller: Caller, plan: IssueId, review: PlanReview) -> tuple[PlanIssue, ...]:
    """List the plan's pieces that its readers may know of."""
    work = caller.build_work_model()
    issues = []
    for item in sorted(find_contained_work(plan, work)):
        if item in caller.state.items and may_readers_know(work.state, item.repo, plan.repo):
            title, _ = await caller.attribute_title_and_body(item)
            standing = _describe_standing(item, review, work)
            issues.append(PlanIssue(str(get_issue_ref(work.state, item)), title.get_readable_text() or "", standing))
    return tuple(issues)


def _describe_standing(item: IssueId, review: PlanReview, work: WorkModel) -> str:
    state = work.state
    if is_dropped(item, state):
        return "dropped"
    if item.repo not in review.repos:
        return "elsewhere"
    if not work.is_open(item):
        return "done earlier"
    if find_joined_pull(item, state):
        return "in these changes"
    if find_unconfirmed_no_change(item, state):
        return "its agent saw no need for a change"
    return "a group of issues" if work.find_open_child_work_items(item) else "elsewhere"
