"""Decides in which repository the tool ``discovered`` files its new issue, and how that issue is linked."""

from bot.api.caller import Caller
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import IssueId, ItemKind, RepoId
from bot.features.agents.claims.inbounds import DiscoveryPlacement, DiscoveryRelation
from bot.features.agents.tools.disclosure import reject_hidden_repository_names
from bot.runner_api import agent_tools as tools
from bot.state.feature_tables.claims import list_agent_claims
from bot.state.visibility import may_readers_know
from bot.work.endings import get_end_reason


def find_origin_item(caller: Caller, params: tools.Discovered) -> IssueId:
    """Return the item that the agent was working on when it discovered the new issue. Raises UserMistake.

    That is the item that the call names, else the item of its token, else the caller's only claim. For an
    instance without claims, the claim of its agent is used, as after a claim in the main checkout.
    """
    if params.item is not None:
        return caller.resolve_workable_item(params.item)
    if caller.grant.only:
        return caller.grant.only
    claims = list_agent_claims(caller.holder.agent, caller.state).items()
    active_claims = {item: claim for item, claim in claims if claim.expires_at and item.repo in caller.works}
    items = (
        [item for item, claim in active_claims.items() if claim.token == params.token]
        or [item for item, claim in active_claims.items() if claim.holder.is_same(caller.holder)]
        or [item for item, claim in active_claims.items() if not claim.holder.instance]
    )
    if len(items) != 1:
        raise UserMistake("name the item at which you found it: you hold none, or several")
    return items[0]


async def build_placement(caller: Caller, item: IssueId, params: tools.Discovered) -> DiscoveryPlacement | None:
    """Return the repository, relation and plan of the issue to file, after checking that they are allowed.

    The result is None if the call gives neither a relation nor a repository. Raises UserMistake.
    """
    if params.relation is None and not params.repository:
        return None
    kinship = DiscoveryRelation(params.relation or DiscoveryRelation.RELATED)
    repo = item.repo
    if params.repository:
        repo = await caller.access.resolve_repository(caller.grant, params.repository)
    _check_relation(caller, item, kinship)
    _check_repository(caller, item, repo, kinship)
    reject_hidden_repository_names(caller, f"{params.title}\n{params.body}", repo)
    plan = None if kinship is DiscoveryRelation.PART else _find_plan_for_new_issue(caller, item, repo, kinship)
    return DiscoveryPlacement(repo, kinship, plan, await caller.fetch_provenance(repo))


def _check_relation(caller: Caller, item: IssueId, kinship: DiscoveryRelation) -> None:
    """Raise UserMistake if ``item`` cannot get a new issue with this relation."""
    name = caller.format_item_name(item)
    if kinship is not DiscoveryRelation.RELATED and get_end_reason(item, caller.state) is not None:
        raise UserMistake(f"{name} is closed, so it gets no {kinship}: file it as related")
    if kinship is DiscoveryRelation.PART and caller.state.items[item].kind is not ItemKind.ISSUE:
        raise UserMistake(f"{name} is a pull request, which has no parts: name its issue")


def _check_repository(caller: Caller, item: IssueId, repo: RepoId, kinship: DiscoveryRelation) -> None:
    """Raise UserMistake if an issue that was discovered at ``item`` cannot be filed in ``repo``."""
    state = caller.state
    name = caller.format_item_name(item)
    repository = state.repositories[repo]
    repo_name = repository.snapshot.name
    if repo not in caller.works:
        raise UserMistake(f"{caller.holder} may not work in {repo_name}: leave out the repository")
    if repository.installation is None or repository.snapshot.archived:
        raise UserMistake(f"{repo_name} is archived, or ecos does not serve it: name another repository")
    if not may_readers_know(state, item.repo, repo):
        raise UserMistake(
            f"readers of {repo_name} may not see {name}, so nothing from there is filed in it: leave out the repository"
        )
    if kinship is DiscoveryRelation.BLOCKER and not may_readers_know(state, repo, item.repo):
        raise UserMistake(
            f"readers of {name} may not see {repo_name}, so an issue there cannot block them: "
            "leave out the repository, or file it as related"
        )


def _find_plan_for_new_issue(caller: Caller, item: IssueId, repo: RepoId, kinship: DiscoveryRelation) -> IssueId | None:
    """Return the plan that the new issue joins: an open issue that ``item`` is work of, preferably a parent.

    Only plans that the readers of ``repo`` may know of are considered.
    """
    work = caller.build_work_model()
    if item in work.masters and kinship is DiscoveryRelation.RELATED:
        return item
    plans = (plan for plan in work.list_open_containing_items(item) if may_readers_know(caller.state, plan.repo, repo))
    return min(plans, key=lambda plan: plan not in work.find_parents(item), default=None)


def describe_new_issue_effect(caller: Caller, item: IssueId, placement: DiscoveryPlacement | None) -> str:
    """Return sentences that tell the caller what the new issue means for its plan and for ``item``.

    Unless it is empty, the text begins with a space, so that it can be appended to a message.
    """
    if placement is None:
        return ""
    name = caller.format_item_name(item)
    plan_sentence = f" It is a part of {caller.format_item_name(placement.plan)}." if placement.plan else ""
    if placement.kinship is DiscoveryRelation.RELATED:
        return plan_sentence
    effect = "is done only after this part" if placement.kinship is DiscoveryRelation.PART else "waits for it"
    advice = "; `release` it if you cannot go on" if item in caller.list_own_claims() else ""
    return f"{plan_sentence} {name} {effect}{advice}."
