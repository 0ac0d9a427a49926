"""The life of one issue's claims as docs/agents.md tells it. It shares no code with ecos."""

from collections.abc import Iterator
from dataclasses import dataclass, replace

ACCOUNTS = {"toms": "tom", "@tom": "tom", "@anna": "anna"}
MAINTAINER = "anna"
UNKNOWN = -1
"""The token of a claim whose answer nobody got."""


@dataclass(frozen=True)
class Claim:
    """Times are minutes."""

    holder: str
    token: int
    lasting: int
    silent: int = 0
    done: bool = False
    instance: str = ""


@dataclass(frozen=True)
class Issue:
    """``assigned`` and ``labelled``: by a person. ``pull``: the author of an open pull request that closes it."""

    claim: Claim | None = None
    lapses: int = 0
    assigned: tuple[str, ...] = ()
    labelled: bool = False
    pull: str = ""
    open: bool = True
    asked: bool = False
    blocked: bool = False
    lapsed: Claim | None = None

    @property
    def holder(self) -> str:
        person = min(self.assigned, default=self.pull)
        return self.claim.holder if self.claim else person and f"@{person}"

    @property
    def assignees(self) -> tuple[str, ...]:
        return (self.holder[1:],) if self.claim and self.holder.startswith("@") else self.assigned


@dataclass(frozen=True)
class Call:
    """``ok`` is None if a crash took the answer. ``told``: the holder that a refusal names."""

    what: str
    by: str
    ok: bool | None
    token: int | None = None
    lasting: int = 0
    told: str = ""
    instance: str = ""


@dataclass(frozen=True)
class Deed:
    """What a person did on GitHub."""

    what: str
    by: str


def outcomes(issue: Issue, steps: tuple[Call | Deed, ...]) -> Iterator[Issue]:
    """What concurrent ``steps`` lead to, in each order that explains their answers."""
    if not steps:
        yield _settled(issue)
    for nth, step in enumerate(steps):
        for after in {_done(issue, step)} if isinstance(step, Deed) else _answered(issue, step):
            yield from outcomes(after, steps[:nth] + steps[nth + 1 :])


def later(issue: Issue, minutes: int) -> Issue:
    claim = issue.claim
    if claim is None or issue.pull:
        return issue
    if claim.silent + minutes >= claim.lasting:
        return replace(issue, claim=None, lapses=issue.lapses + 1, lapsed=claim)
    return replace(issue, claim=replace(claim, silent=claim.silent + minutes))


def _answered(issue: Issue, call: Call) -> set[Issue]:
    own = issue.claim and (issue.claim.holder, issue.claim.instance) == (call.by, call.instance)
    alive = _renewed(issue) if own else issue
    after = _called(alive, call)
    if call.ok is None:
        return {issue, alive, after or alive}
    if call.ok:
        return {after} if after else set()
    return {alive} if after is None and (call.told == issue.holder or not issue.open) else set()


def _called(issue: Issue, call: Call) -> Issue | None:
    """None if it must be refused."""
    claim = issue.claim
    if call.what == "elsewhere":
        return issue
    free = issue.open and not issue.holder and issue.lapses < 3
    free = free and not (issue.asked or issue.blocked)
    if call.what == "claim":
        new = Claim(call.by, call.token or UNKNOWN, call.lasting, instance=call.instance)
        return replace(issue, claim=new, lapsed=None) if free else None
    if call.what == "check" and issue.lapses and (free or _may_be_own_pull(issue)):
        claim = issue.lapsed
    if claim is None or (claim.holder, claim.token) != (call.by, call.token):
        return None
    if call.what in ("asked", "blocked"):
        asked, blocked = call.what == "asked", call.what == "blocked"
        return replace(issue, claim=None, asked=asked, blocked=blocked)
    claim = replace(claim, instance=call.instance, silent=0)
    ends = {"release": None, "done": replace(claim, done=True)}
    return replace(issue, claim=ends.get(call.what, claim), lapsed=None)


def _may_be_own_pull(issue: Issue) -> bool:
    """The agent whose claim has lapsed may have opened it. One without an account pushes as anybody."""
    if not issue.pull or not issue.lapsed or issue.claim or issue.assigned:
        return False
    own = ACCOUNTS.get(issue.lapsed.holder, issue.pull) == issue.pull
    return own and not (issue.asked or issue.blocked)


def _done(issue: Issue, deed: Deed) -> Issue:
    by, claim = deed.by, issue.claim
    own = ACCOUNTS.get(issue.holder) == by
    alive = _renewed(issue) if own else issue
    match deed.what:
        case "/ecos claim for 1h" if not issue.holder:
            return replace(issue, claim=Claim(f"@{by}", UNKNOWN, 60), lapses=0, asked=False)
        case "/ecos release" if claim is None:
            return replace(issue, lapses=0, asked=False)
        case "Any news?" if issue.asked:
            return replace(issue, lapses=0, asked=False)
        case "/ecos release" if own or by == MAINTAINER:
            return replace(issue, claim=None)
        case "assign":
            return replace(issue, claim=None, assigned=(*issue.assignees, by), lapses=0)
        case "unassign":
            return replace(issue, claim=None, assigned=issue.assigned[1:])
        case "label":
            return replace(issue, labelled=True)
        case "pull":
            return replace(alive, pull=by)
        case "abandon" if ACCOUNTS.get(issue.holder, issue.pull) == issue.pull:
            return replace(issue, claim=None, pull="")
        case "abandon":
            return replace(_renewed(issue), pull="")
        case "merge":
            return _closed(issue)
        case "reopen":
            return replace(issue, open=True)
        case _:
            return alive


def _renewed(issue: Issue) -> Issue:
    return replace(issue, claim=issue.claim and replace(issue.claim, silent=0))


def _settled(issue: Issue) -> Issue:
    if issue.claim is None or not issue.claim.done:
        return issue
    return replace(issue, claim=replace(issue.claim, done=False)) if issue.pull else _closed(issue)


def _closed(issue: Issue) -> Issue:
    """A person who finished it stays assigned."""
    return Issue(assigned=issue.assignees, labelled=issue.labelled, open=False)
