"""Names, before an approval, the users of the changed libraries that get no issue."""

from collections.abc import Iterator, Sequence

from bot.api.caller import Caller
from bot.basics.vocabulary import IssueId, RepoId
from bot.runner_api.preflight.report import PreflightObstacle, Problem
from bot.state.feature_tables.uses import list_uses
from bot.work.outside_dependents import list_open_work, list_outside_dependents


def map_outside_dependents(caller: Caller, repos: Sequence[RepoId], plan: IssueId) -> dict[RepoId, list[RepoId]]:
    """Map each of the changed ``repos`` that has visible users outside ``plan`` to these."""
    uses = [use for use in list_uses(caller.state) if {use.user, use.library} <= caller.sees]
    inside = {*repos, *(item.repo for item in list_open_work(plan, caller.build_work_model()))}
    return {
        library: dependents
        for library in repos
        if (dependents := list_outside_dependents(library, inside, uses, caller.state))
    }


def check_outside_dependents(caller: Caller, repos: Sequence[RepoId], plan: IssueId) -> Iterator[PreflightObstacle]:
    repositories = caller.state.repositories
    for library, dependents in map_outside_dependents(caller, repos, plan).items():
        names = ", ".join(sorted(f"`{repositories[dependent].snapshot.name}`" for dependent in dependents))
        yield PreflightObstacle(Problem.OUTSIDE_DEPENDENTS, str(repositories[library].snapshot.name), names)
