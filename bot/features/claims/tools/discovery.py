"""Where the tool ``discovered`` files its issue, and how it is linked."""

from bot.api.caller import Caller, claims_of
from bot.errors import UserMistake
from bot.features.claims.inbounds import Kinship, Placement
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.disclosure import check_names
from bot.state.visibility import may_readers_know
from bot.vocabulary import IssueId, ItemKind, RepoId
from bot.work.endings import get_end_reason


def found_at(caller: Caller, asked: tools.Discovered) -> IssueId:
    """The item that it names, else that of its token, else the only claim. Raises UserMistake.

    An instance without claims means that of its agent, as after a claim in the main checkout.
    """
    if asked.item is not None:
        return caller.workable(asked.item)
    if caller.grant.only:
        return caller.grant.only
    claims = claims_of(caller.holder.agent, caller.state).items()
    held = {item: claim for item, claim in claims if claim.expires_at and item.repo in caller.works}
    items = (
        [item for item, claim in held.items() if claim.token == asked.token]
        or [item for item, claim in held.items() if claim.holder.is_same(caller.holder)]
        or [item for item, claim in held.items() if not claim.holder.instance]
    )
    if len(items) != 1:
        raise UserMistake("name the item at which you found it: you hold none, or several")
    return items[0]


async def placement_of(caller: Caller, item: IssueId, asked: tools.Discovered) -> Placement | None:
    """``None`` without a relation and a repository. Raises UserMistake."""
    if asked.relation is None and not asked.repository:
        return None
    kinship = Kinship(asked.relation or Kinship.RELATED)
    repo = item.repo
    if asked.repository:
        repo = await caller.access.repository(caller.grant, asked.repository)
    _check_relation(caller, item, kinship)
    _check_repository(caller, item, repo, kinship)
    check_names(caller, f"{asked.title}\n{asked.body}", repo)
    plan = None if kinship is Kinship.PART else _plan(caller, item, repo, kinship)
    return Placement(repo, kinship, plan, await caller.provenance(repo))


def _check_relation(caller: Caller, item: IssueId, kinship: Kinship) -> None:
    name = caller.name(item)
    if kinship is not Kinship.RELATED and get_end_reason(item, caller.state) is not None:
        raise UserMistake(f"{name} is closed, so it gets no {kinship}: file it as related")
    if kinship is Kinship.PART and caller.state.items[item].kind is not ItemKind.ISSUE:
        raise UserMistake(f"{name} is a pull request, which has no parts: name its issue")


def _check_repository(caller: Caller, item: IssueId, repo: RepoId, kinship: Kinship) -> None:
    state = caller.state
    name = caller.name(item)
    home = state.repositories[repo]
    there = home.snapshot.name
    if repo not in caller.works:
        raise UserMistake(f"{caller.holder} may not work in {there}: leave out the repository")
    if home.installation is None or home.snapshot.archived:
        raise UserMistake(
            f"{there} is archived, or ecos does not serve it: name another repository"
        )
    if not may_readers_know(state, item.repo, repo):
        raise UserMistake(
            f"readers of {there} may not see {name}, so nothing from there is filed in it: "
            "leave out the repository"
        )
    if kinship is Kinship.BLOCKER and not may_readers_know(state, repo, item.repo):
        raise UserMistake(
            f"readers of {name} may not see {there}, so an issue there cannot block them: "
            "leave out the repository, or file it as related"
        )


def _plan(caller: Caller, item: IssueId, repo: RepoId, kinship: Kinship) -> IssueId | None:
    """The open issue that ``item`` is work of, a parent first, as far as the readers of ``repo`` may know it."""
    work = caller.work()
    if item in work.masters and kinship is Kinship.RELATED:
        return item
    plans = (
        plan
        for plan in work.list_open_containing_items(item)
        if may_readers_know(caller.state, plan.repo, repo)
    )
    return min(plans, key=lambda plan: plan not in work.find_parents(item), default=None)


def outlook(caller: Caller, item: IssueId, placement: Placement | None) -> str:
    """What the new issue means for the caller, with a blank before it."""
    if placement is None:
        return ""
    name = caller.name(item)
    plan = f" It is a part of {caller.name(placement.plan)}." if placement.plan else ""
    if placement.kinship is Kinship.RELATED:
        return plan
    waits = "is done only after this part" if placement.kinship is Kinship.PART else "waits for it"
    advice = "; `release` it if you cannot go on" if item in caller.claims() else ""
    return f"{plan} {name} {waits}{advice}."
