"""A reference model of the claims on one issue, as docs/reference/agents.md describes them.

It shares no code with ecos.
"""

from collections.abc import Iterator
from copy import replace
from dataclasses import dataclass

LOGIN_BY_HOLDER = {"toms": "tom", "@tom": "tom", "@anna": "anna"}
MAINTAINER = "anna"
UNKNOWN_TOKEN = -1
"""The token of a claim whose response no caller received."""


@dataclass(frozen=True)
class Claim:
    """A claim on the issue in the reference model."""

    holder: str
    token: int
    lasting: int
    """The minutes of silence after which the claim expires."""
    silent: int = 0
    """The minutes since the holder was last active."""
    done: bool = False
    instance: str = ""


@dataclass(frozen=True)
class IssueModel:
    """One possible state of an issue in the reference model."""

    claim: Claim | None = None
    lapses: int = 0
    """The number of claims that have expired since the count was reset. From three on, agents cannot claim
    the issue.
    """
    assigned: tuple[str, ...] = ()
    """The logins that a person has assigned."""
    labelled: bool = False
    """Whether a person has added the label."""
    pull: str = ""
    """The author of an open pull request that closes the issue, or an empty string."""
    open: bool = True
    asked: bool = False
    """Whether the last holder asked a question that is still open."""
    blocked: bool = False
    lapsed: Claim | None = None
    """The claim that expired last, until it is resumed or replaced."""

    @property
    def holder(self) -> str:
        """The holder of the claim, or else an assignee or the author of the pull request as ``@login``; empty
        if there is none.
        """
        person = min(self.assigned, default=self.pull)
        return self.claim.holder if self.claim else person and f"@{person}"

    @property
    def assignees(self) -> tuple[str, ...]:
        """The logins that GitHub should show as assignees: a person who holds the claim, or else those in
        ``assigned``.
        """
        return (self.holder[1:],) if self.claim and self.holder.startswith("@") else self.assigned


@dataclass(frozen=True)
class Call:
    """An agent's call to ecos, with the response that the agent got."""

    what: str
    by: str
    ok: bool | None
    """Whether the call succeeded, or None if a crash lost the response."""
    token: int | None = None
    lasting: int = 0
    told: str = ""
    """The holder that a refusal names."""
    instance: str = ""


@dataclass(frozen=True)
class UserAction:
    """An action of a person on GitHub."""

    what: str
    by: str


def list_possible_states(issue: IssueModel, steps: tuple[Call | UserAction, ...]) -> Iterator[IssueModel]:
    """Yield the states that the concurrent ``steps`` can lead to, for each order that is consistent with
    their responses.
    """
    if not steps:
        yield _resolve_done_claim(issue)
    for position, step in enumerate(steps):
        for after in (
            {_apply_user_action(issue, step)} if isinstance(step, UserAction) else _list_states_after_call(issue, step)
        ):
            yield from list_possible_states(after, steps[:position] + steps[position + 1 :])


def advance_time(issue: IssueModel, minutes: int) -> IssueModel:
    """Return the state of ``issue`` after ``minutes`` of silence, which may expire its claim.

    A claim does not age while a pull request is open.
    """
    claim = issue.claim
    if claim is None or issue.pull:
        return issue
    if claim.silent + minutes >= claim.lasting:
        return replace(issue, claim=None, lapses=issue.lapses + 1, lapsed=claim)
    return replace(issue, claim=replace(claim, silent=claim.silent + minutes))


def _list_states_after_call(issue: IssueModel, call: Call) -> set[IssueModel]:
    """Return the states after ``call`` that are consistent with its response. The set is empty if the
    response is impossible.
    """
    is_holder = issue.claim and (issue.claim.holder, issue.claim.instance) == (call.by, call.instance)
    renewed = _renew_claim(issue) if is_holder else issue
    after = _apply_call(renewed, call)
    if call.ok is None:
        return {issue, renewed, after or renewed}
    if call.ok:
        return {after} if after else set()
    return {renewed} if after is None and (call.told == issue.holder or not issue.open) else set()


def _apply_call(issue: IssueModel, call: Call) -> IssueModel | None:
    """Return the state after ``call`` succeeds, or None if ecos must refuse the call."""
    claim = issue.claim
    if call.what == "elsewhere":
        return issue
    free = issue.open and not issue.holder and issue.lapses < 3
    free = free and not (issue.asked or issue.blocked)
    if call.what == "claim":
        new = Claim(call.by, call.token or UNKNOWN_TOKEN, call.lasting, instance=call.instance)
        return replace(issue, claim=new, lapsed=None) if free else None
    if call.what == "check" and issue.lapses and (free or _may_be_pull_of_expired_holder(issue)):
        claim = issue.lapsed
    if claim is None or (claim.holder, claim.token) != (call.by, call.token):
        return None
    if call.what in ("asked", "blocked"):
        asked, blocked = call.what == "asked", call.what == "blocked"
        return replace(issue, claim=None, asked=asked, blocked=blocked)
    claim = replace(claim, instance=call.instance, silent=0)
    ends = {"release": None, "done": replace(claim, done=True)}
    return replace(issue, claim=ends.get(call.what, claim), lapsed=None)


def _may_be_pull_of_expired_holder(issue: IssueModel) -> bool:
    """Return whether the agent whose claim has expired may have opened the pull request.

    An agent without an account may push under any login.
    """
    if not issue.pull or not issue.lapsed or issue.claim or issue.assigned:
        return False
    own = LOGIN_BY_HOLDER.get(issue.lapsed.holder, issue.pull) == issue.pull
    return own and not (issue.asked or issue.blocked)


def _apply_user_action(issue: IssueModel, action: UserAction) -> IssueModel:
    """Return the state of ``issue`` after a person's action on GitHub."""
    by, claim = action.by, issue.claim
    is_holder = LOGIN_BY_HOLDER.get(issue.holder) == by
    renewed = _renew_claim(issue) if is_holder else issue
    match action.what:
        case "/ecos claim for 1h" if not issue.holder:
            return replace(issue, claim=Claim(f"@{by}", UNKNOWN_TOKEN, 60), lapses=0, asked=False)
        case "/ecos release" if claim is None:
            return replace(issue, lapses=0, asked=False)
        case "Any news?" if issue.asked:
            return replace(issue, lapses=0, asked=False)
        case "/ecos release" if is_holder or by == MAINTAINER:
            return replace(issue, claim=None)
        case "assign":
            return replace(issue, claim=None, assigned=(*issue.assignees, by), lapses=0)
        case "unassign":
            return replace(issue, claim=None, assigned=issue.assigned[1:])
        case "label":
            return replace(issue, labelled=True)
        case "pull":
            return replace(renewed, pull=by)
        case "abandon" if LOGIN_BY_HOLDER.get(issue.holder, issue.pull) == issue.pull:
            return replace(issue, claim=None, pull="")
        case "abandon":
            return replace(_renew_claim(issue), pull="")
        case "merge":
            return _close_issue(issue)
        case "reopen":
            return replace(issue, open=True)
        case _:
            return renewed


def _renew_claim(issue: IssueModel) -> IssueModel:
    """Return ``issue`` with the silence of its claim reset to zero."""
    return replace(issue, claim=issue.claim and replace(issue.claim, silent=0))


def _resolve_done_claim(issue: IssueModel) -> IssueModel:
    """Close the issue if its claim is marked as done, or only clear that mark if a pull request is open."""
    if issue.claim is None or not issue.claim.done:
        return issue
    return replace(issue, claim=replace(issue.claim, done=False)) if issue.pull else _close_issue(issue)


def _close_issue(issue: IssueModel) -> IssueModel:
    """Return the state of ``issue`` after it is closed. A person who finished it stays assigned."""
    return IssueModel(assigned=issue.assignees, labelled=issue.labelled, open=False)
