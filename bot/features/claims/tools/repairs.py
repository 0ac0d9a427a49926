"""Which repairs a caller can take, and which pull requests count as its work."""

from bot.api.arguments import Outcome
from bot.api.caller import Caller, claims_of
from bot.features.claims.facts import LAPSED
from bot.features.claims.repairs.rules import is_first, may_take
from bot.state.feature_tables.claims import (
    CLAIMS,
    get_stored_marks,
    list_issues_closed_by,
    list_issues_closed_instead,
)
from bot.state.feature_tables.repairs import (
    REPAIRS,
    find_issue_for_repair,
    find_pull_to_repair,
    has_unrepaired_cause,
    is_agent_pull,
    is_open_same_repo_pull,
    is_repair_given_up,
    list_flaw_names,
    list_repair_causes,
)
from bot.vocabulary import IssueId
from bot.work.reasons import Status
from bot.work.status import Work

WORDS = {
    "checks-failed": "checks failed",
    "changes-requested": "changes were requested",
    "repair-requested": "a repair was requested",
    "dependency-changed": "a pull request that it was built on has changed: run its tests again",
    "conflicts": "it has conflicts",
    "base-fixed": "checks failed as on its base, which was fixed since: merge the base",
}


def repairable(caller: Caller, item: IssueId) -> IssueId | None:
    """The pull request of ``item`` that needs repair, if the caller may work on it."""
    pull = find_pull_to_repair(item, caller.state)
    return pull if pull and pull.repo in caller.works else None


def interrupted_repair(caller: Caller, item: IssueId) -> IssueId | None:
    """The pull request that the expired claim of ``item`` was repairing, if it still needs that."""
    claim = LAPSED.of(caller.state).get(item)
    pull = claim.pull if claim else None
    return (
        pull
        if pull and pull.repo in caller.works and has_unrepaired_cause(pull, caller.state)
        else None
    )


def repairs_for(caller: Caller, work: Work) -> list[IssueId]:
    """The issues: the caller's own first, then those whose pull request has waited longest."""
    state = caller.state
    now = caller.ports.now()
    ranked = []
    for pull in REPAIRS.of(state):
        if pull.repo not in caller.works or not (reasons := list_repair_causes(pull, state)):
            continue
        item = find_issue_for_repair(pull, state)
        if (
            item is None
            or item.repo not in caller.works
            or find_pull_to_repair(item, state) != pull
        ):
            continue
        if (
            may_take(caller.holder, item, pull, state, now)
            and work.get_status(item) is Status.IN_REVIEW
        ):
            first = is_first(caller.holder, item, pull, state)
            ranked.append((not first, min(cause.at for cause in reasons), item))
    return [item for *_, item in sorted(ranked)]


def why_repair(caller: Caller, pull: IssueId) -> str:
    reasons = ", ".join(WORDS[flaw] for flaw in list_flaw_names(pull, caller.state))
    return f"{caller.name(pull)} needs repair: {reasons}"


def with_repair(caller: Caller, claimed: Outcome, pull: IssueId, reasons: list[str]) -> Outcome:
    """The answer to a claim, with what the repair is."""
    name = str(caller.name(pull))
    message = (
        f"{claimed['message']} Repair {name}: `context` has its branch, failed checks and reviews. "
        "Push to that branch, then call `done`."
    )
    return {**claimed, "message": message, "pull_request": name, "needs_repair": reasons}


def outlook_of_repairs(caller: Caller, pull: IssueId, *, named: bool) -> str:
    """A sentence for the answer to ``done`` if ``next`` will not give the repairs of ``pull``."""
    if pull.repo not in caller.works:
        return ""
    if is_repair_given_up(pull, caller.state):
        return (
            f" {caller.name(pull)} still needs work. Unless you push to it, it waits for a person."
        )
    if is_agent_pull(pull, caller.state):
        return ""
    if named or not is_open_same_repo_pull(pull, caller.state):
        return f" You get no repairs of {caller.name(pull)}: it is from a fork, or not known to be yours."
    return f" If {caller.name(pull)} is yours, call `done` with it as `pull_request` to get its repairs."


async def is_callers(caller: Caller, item: IssueId, pull: IssueId) -> bool:
    """Whether the holder of ``item`` may have opened ``pull``.

    An agent without an account pushes as some person with rights, so only time and issues tell whose work it is.
    """
    snapshot = caller.state.items[pull]
    claim = CLAIMS.of(caller.state).get(item)
    if caller.holder.login:
        return caller.holder.has_login(snapshot.author.login)
    if (
        claim is None
        or not claim.was_made_by_time(snapshot.created_at)
        or _is_other_work(caller, item, pull)
    ):
        return False
    return (await caller.passage(None, snapshot.author, pull.repo)).origin == "maintainer"


def _is_other_work(caller: Caller, item: IssueId, pull: IssueId) -> bool:
    """Whether ``pull`` closes only issues that the agent does not hold, or one that its author has."""
    state = caller.state
    claims = CLAIMS.of(caller.state)
    author = state.items[pull].author.login
    for issue in list_issues_closed_by(pull, state):
        claimed = issue in claims and claims[issue].holder.has_login(author)
        if issue.repo in caller.sees and (
            claimed or author in get_stored_marks(issue, state).manual_assignees
        ):
            return True
    others = {
        issue
        for issue in list_issues_closed_instead(pull, item, state)
        if issue.repo in caller.sees
    }
    return bool(others) and others.isdisjoint(claims_of(caller.holder.agent, state))
