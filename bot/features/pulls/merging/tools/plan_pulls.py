"""Lists the pull requests of a plan for ``ecos checkout``, whether they can be merged or not."""

from bot.api.caller import Caller
from bot.basics.vocabulary import FOREVER, IssueId, ItemState
from bot.features.pulls.merging.request.selection import find_open_pulls, find_parts, is_by_outsider, sort_for_merging
from bot.orchestrator.say.audience import Audience
from bot.runner_api.plan_pulls import ListPlanPulls, PlanPull, PlanPulls
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS
from bot.state.feature_tables.repairs import get_repair_state
from bot.state.feature_tables.shared_runs import has_state
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.work.pulls import list_issues_worked_on


async def list_plan_pulls(caller: Caller, params: ListPlanPulls) -> PlanPulls:
    state = caller.state
    ports = caller.ports
    plan = caller.resolve_item(params.item)
    audience = Audience(state, ports.history.get_text, ports.pages, None, ports.now())
    parts = find_parts(plan, audience, FOREVER)
    pulls = sorted(part for part in parts if has_state(part, ItemState.MERGED, state))
    pulls += sort_for_merging(find_open_pulls(plan, audience), audience)
    return PlanPulls(item=str(get_issue_ref(state, plan)), pulls=tuple(_describe_pull(pull, state) for pull in pulls))


def _describe_pull(pull: IssueId, state: State) -> PlanPull:
    issues = list_issues_worked_on(pull, state, with_inferred=True)
    maker = get_repair_state(pull, state).maker
    return PlanPull(
        repository=str(state.repositories[pull.repo].snapshot.name),
        number=pull.number,
        is_merged=has_state(pull, ItemState.MERGED, state),
        is_by_outsider=is_by_outsider(pull, state),
        issues=tuple(sorted(issue.number for issue in issues if issue.repo == pull.repo)),
        profile=maker if maker in PROFILE_ACCOUNTS.of(state) else "",
    )
