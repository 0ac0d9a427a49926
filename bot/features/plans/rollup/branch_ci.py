"""Says which roll-ups show the results of CI on a default branch."""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.say.audience import get_other_end
from bot.record.inbound import CiRunEnded, Inbound
from bot.state import keys, repo_settings
from bot.state.feature_tables.ci_runs import WorkflowStopped, make_repository_item_id, may_be_on_default_branch
from bot.state.model import State


def shows_repository_of(item: IssueId, state: State, master: IssueId) -> bool:
    """Return whether the roll-up of ``master`` may show the repository of ``item``, since work there is linked."""
    return any(get_other_end(link, master).repo == item.repo for link in state.links_of.get(master, ()))


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    """Yield the state keys of the master issues that may show a workflow run on a default branch."""
    if isinstance(inbound, CiRunEnded) and inbound.source.repository:
        repository = make_repository_item_id(inbound.source.repository.id)
        if not may_be_on_default_branch(inbound.run, repository.repo, state):
            return
    elif isinstance(inbound, WorkflowStopped) and not inbound.item.number:
        repository = inbound.item
    else:
        return
    for master in repo_settings.find_master_issues(state):
        if shows_repository_of(repository, state, master):
            yield keys.make_item_key(master)


NEEDS = DecisionNeeds(_list_read_keys)
