"""What the operator sees before asking to run an issue or a plan, and that request. Terminal and dashboard share it."""

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.errors import UserMistake
from bot.features.claims.runs import arguments as types
from bot.features.claims.runs.joint_facts import TogetherCalled
from bot.features.claims.runs.requests import RunCalled, ShownText
from bot.features.claims.runs.service.issue_text import digest_known_text, is_vouched
from bot.record.snapshots import Actor
from bot.state.feature_tables.run_requests import RunRequest, lacks_required_label
from bot.vocabulary import IssueId
from bot.work.joint import map_issues_to_joint_plans
from bot.work.plan import find_contained_work
from bot.work.status import Work, is_workable


class TextNotApproved(UserMistake):
    """Nobody with rights wrote the issue, and the operator has not approved its present text."""


class RunsWithOtherPlan(UserMistake):
    """An issue can be in only one joint run."""


def is_plan(item: IssueId, work: Work) -> bool:
    return item in work.masters or bool(work.find_parts(item))


def list_issues_to_run(item: IssueId, work: Work) -> list[IssueId]:
    """List the open issues of a plan that have no parts themselves, or else just ``item``."""
    items = find_contained_work(item, work) if is_plan(item, work) else (item,)
    return [
        issue
        for issue in items
        if is_workable(issue, work.state)
        and issue not in work.masters
        and not (issue != item and work.find_open_work(issue))
    ]


async def describe_candidate(caller: Caller, item: IssueId) -> types.Candidate:
    """Say what ``item`` lacks before an agent may take it. Raises Outage."""
    has_voucher = await is_vouched(caller, item)
    # No await follows, so the text and its digest belong to the same version of the issue.
    issue = caller.state.items.get(item)
    if issue is None:
        raise UserMistake(f"{caller.name(item)} is gone")
    text_digest = digest_known_text(caller, item)
    unapproved = None
    if not has_voucher:
        body = caller.words(issue.body) or ""
        unapproved = types.UnapprovedText(issue.author.login, body, text_digest)
    return types.Candidate(
        item=str(caller.name(item)),
        title=caller.words(issue.title) or "",
        text_digest=text_digest,
        lacks_label=lacks_required_label(item, caller.state),
        unapproved=unapproved,
    )


async def request_run(
    calls: Calls, caller: Caller, item: IssueId, request: RunRequest, approved: str = ""
) -> None:
    """Record the request. ``approved``: the digest of the text that the operator has read.

    Raises UserMistake or Outage.
    """
    no_work = UserMistake(f"{caller.name(item)} is closed, or is no work for an agent")
    not_approved = TextNotApproved(
        f"the text of {caller.name(item)} is not approved as it is now: read it again"
    )
    if not is_workable(item, caller.state):
        raise no_work
    shown = None
    if unapproved := (await describe_candidate(caller, item)).unapproved:
        if not approved or approved != unapproved.digest:
            raise not_approved
        issue = caller.state.items[item]
        shown = ShownText(issue.title, issue.body)
    _, refusals = await calls.decide(RunCalled(item, request, shown))
    if refusals:
        raise not_approved if is_workable(item, caller.state) else no_work


def check_together(caller: Caller, plan: IssueId) -> None:
    """Raise UserMistake unless the issues of ``plan`` can run together."""
    work = caller.work()
    name = caller.name(plan)
    if not is_workable(plan, caller.state) or not is_plan(plan, work):
        raise UserMistake(f"{name} is no open plan: only the issues of a plan can run together")
    plans = map_issues_to_joint_plans(work)
    for issue in list_issues_to_run(plan, work):
        if (other := plans.get(issue, plan)) != plan:
            raise RunsWithOtherPlan(
                f"{caller.name(issue)} already runs together with {caller.name(other)}: "
                f"end that first, with `ecos run {caller.name(other)} --no-together`"
            )


async def choose_together(
    calls: Calls, caller: Caller, plan: IssueId, by: Actor, together: bool
) -> None:
    """Record whether the issues of ``plan`` run together. Raises UserMistake or Outage."""
    if together:
        check_together(caller, plan)
    await calls.decide(TogetherCalled(plan, by, together))
