"""Names, before an approval, the steps for a person at which the agents' work would stop."""

from collections.abc import Iterator

from bot.api.caller import Caller
from bot.basics.vocabulary import IssueId
from bot.features.agents.split_drafts.comment import parse_dependencies, parse_split_draft
from bot.features.agents.split_drafts.inheritance import inherit_needs
from bot.features.oversight.preflight.tools.repositories import list_proposals
from bot.runner_api.preflight.report import PreflightObstacle, Problem
from bot.work.graph import find_reachable


def check_steps_between(caller: Caller, plan: IssueId) -> Iterator[PreflightObstacle]:
    for _, proposal in list_proposals(caller, plan):
        for step, waiting in map_steps_between(proposal).items():
            yield PreflightObstacle(Problem.STEP_BETWEEN, step, ", ".join(waiting))


def map_steps_between(proposal: str) -> dict[str, list[str]]:
    """Map each ticked step for a person that follows other work to the issues for agents that wait for it.

    A step that follows no work can be done before the night. Of several steps in a row, only the first is named.
    """
    read = parse_split_draft(proposal)
    needs = inherit_needs({issue.key: issue.needs for issue in read.issues}, read.unticked_needs)
    for dependency in parse_dependencies(proposal):
        if dependency.ticked and dependency.waits_for_proposed_issue:
            waiting_item, blocker = dependency.items
            needs[waiting_item] = (*needs.get(waiting_item, ()), blocker)
    steps = [issue.key for issue in read.issues if issue.is_manual]
    awaited = {key: set(find_reachable(key, lambda name: needs.get(name, ()))) for key in needs}
    late_steps = [step for step in steps if awaited[step].difference(steps)]
    waiting_by_step = {
        step: [key for key in needs if key not in steps and step in awaited[key]]
        for step in late_steps
        if awaited[step].isdisjoint(late_steps)
    }
    return {step: waiting for step, waiting in waiting_by_step.items() if waiting}
