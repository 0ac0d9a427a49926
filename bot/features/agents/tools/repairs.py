"""Finds the repairs of pull requests that a caller can take, and decides which pull requests count as its work."""

from bot.api.arguments import Outcome
from bot.api.caller import Caller
from bot.basics.vocabulary import IssueId
from bot.features.agents.claims.facts import EXPIRED_CLAIMS
from bot.features.agents.claims.of_repairs.rules import has_repair_priority, may_take_repair
from bot.state.feature_tables.claims import (
    CLAIMS,
    get_stored_marks,
    list_agent_claims,
    list_issues_closed_by,
    list_issues_closed_instead,
)
from bot.state.feature_tables.repair_causes import (
    find_pull_to_repair,
    has_unrepaired_cause,
    is_repair_given_up,
    list_flaw_names,
    list_repair_causes,
)
from bot.state.feature_tables.repairs import REPAIRS, is_agent_pull, is_open_same_repo_pull
from bot.work.repairs import find_issue_open_to_repair
from bot.work.status import WorkModel

FLAW_DESCRIPTIONS = {
    "checks-failed": "checks failed",
    "changes-requested": "changes were requested",
    "repair-requested": "a repair was requested",
    "dependency-changed": "its base, or a pull request that it was built on, has changed: run its tests again",
    "conflicts": "it has conflicts",
    "base-fixed": "checks failed as on its base, which was fixed since: merge the base",
}


def find_repairable_pull(caller: Caller, item: IssueId) -> IssueId | None:
    """Return the pull request of ``item`` that needs repair, or None if there is none that the caller may work on."""
    pull = find_pull_to_repair(item, caller.state)
    return pull if pull and pull.repo in caller.works else None


def find_interrupted_repair(caller: Caller, item: IssueId) -> IssueId | None:
    """Return the pull request that the expired claim of ``item`` was repairing, if it still needs that repair."""
    claim = EXPIRED_CLAIMS.of(caller.state).get(item)
    pull = claim.pull if claim else None
    return pull if pull and pull.repo in caller.works and has_unrepaired_cause(pull, caller.state) else None


def list_issues_to_repair(caller: Caller, work: WorkModel) -> list[IssueId]:
    """Return the issues whose pull request the caller may repair now.

    The caller's own come first, then those whose pull request has waited longest.
    """
    state = caller.state
    now = caller.ports.now()
    ranked = []
    for pull in REPAIRS.of(state):
        if pull.repo not in caller.works or not (reasons := list_repair_causes(pull, state)):
            continue
        item = find_issue_open_to_repair(pull, work)
        if item is None or item.repo not in caller.works or find_pull_to_repair(item, state) != pull:
            continue
        if may_take_repair(caller.holder, item, pull, state, now):
            has_priority = has_repair_priority(caller.holder, item, pull, state)
            ranked.append((not has_priority, min(cause.at for cause in reasons), item))
    return [item for *_, item in sorted(ranked)]


def explain_repair_need(caller: Caller, pull: IssueId) -> str:
    """Return a sentence that names ``pull`` and says why it needs repair."""
    reasons = ", ".join(FLAW_DESCRIPTIONS[flaw] for flaw in list_flaw_names(pull, caller.state))
    return f"{caller.format_item_name(pull)} needs repair: {reasons}"


def add_repair_instructions(caller: Caller, claim_outcome: Outcome, pull: IssueId, reasons: list[str]) -> Outcome:
    """Return the answer to a successful claim, extended by the pull request to repair and how to do that."""
    name = str(caller.format_item_name(pull))
    message = (
        f"{claim_outcome['message']} Repair {name}: `context` has its branch, failed checks and reviews. "
        "Push to that branch, then call `done`."
    )
    return {**claim_outcome, "message": message, "pull_request": name, "needs_repair": reasons}


def explain_why_no_repairs_follow(caller: Caller, pull: IssueId, *, was_named: bool) -> str:
    """Return a sentence for the answer to ``done`` if ``next`` will not give the caller the repairs of ``pull``.

    Otherwise the result is empty. ``was_named`` says whether the call of ``done`` named that pull request.
    """
    if pull.repo not in caller.works:
        return ""
    if is_repair_given_up(pull, caller.state):
        return f" {caller.format_item_name(pull)} still needs work. Unless you push to it, it waits for a person."
    if is_agent_pull(pull, caller.state):
        return ""
    if was_named or not is_open_same_repo_pull(pull, caller.state):
        return f" You get no repairs of {caller.format_item_name(pull)}: it is from a fork, or not known to be yours."
    return f" If {caller.format_item_name(pull)} is yours, call `done` with it as `pull_request` to get its repairs."


async def may_be_callers_pull(caller: Caller, item: IssueId, pull: IssueId) -> bool:
    """Return whether the caller, who holds ``item``, may be the one who opened ``pull``.

    An agent without its own account pushes as some person with rights. So only the time and the linked issues
    tell whose work the pull request is.
    """
    snapshot = caller.state.items[pull]
    claim = CLAIMS.of(caller.state).get(item)
    if caller.holder.login:
        return caller.holder.has_login(snapshot.author.login)
    if claim is None or not claim.was_made_by_time(snapshot.created_at) or _is_pull_for_other_work(caller, item, pull):
        return False
    return (await caller.attribute_text(None, snapshot.author, pull.repo)).origin == "maintainer"


def _is_pull_for_other_work(caller: Caller, item: IssueId, pull: IssueId) -> bool:
    """Return whether ``pull`` seems to be somebody else's work, judging by the issues that it closes.

    It does if it closes only issues that the agent does not hold, or an issue that its author has claimed or
    is assigned to.
    """
    state = caller.state
    claims = CLAIMS.of(caller.state)
    author = state.items[pull].author.login
    for issue in list_issues_closed_by(pull, state):
        is_claimed_by_author = issue in claims and claims[issue].holder.has_login(author)
        if issue.repo in caller.sees and (
            is_claimed_by_author or author in get_stored_marks(issue, state).manual_assignees
        ):
            return True
    other_issues = {issue for issue in list_issues_closed_instead(pull, item, state) if issue.repo in caller.sees}
    return bool(other_issues) and other_issues.isdisjoint(list_agent_claims(caller.holder.agent, state))
