"""Names, before an approval, the users of the changed libraries that get no issue."""

from collections.abc import Iterator, Sequence

from bot.api.caller import Caller
from bot.features.preflight.report import PreflightFinding, Problem
from bot.state.feature_tables.uses import list_uses
from bot.vocabulary import IssueId, RepoId
from bot.work.outside_users import list_open_work, list_outside_users


def check_outside_users(caller: Caller, repos: Sequence[RepoId], plan: IssueId) -> Iterator[PreflightFinding]:
    """Yield a finding for each of the changed ``repos`` that has visible users outside ``plan``."""
    state = caller.state
    uses = [use for use in list_uses(state) if {use.user, use.library} <= caller.sees]
    inside = {*repos, *(item.repo for item in list_open_work(plan, caller.build_work_model()))}
    for library in repos:
        if users := list_outside_users(library, inside, uses, state):
            names = ", ".join(sorted(f"`{state.repositories[user].snapshot.name}`" for user in users))
            yield PreflightFinding(Problem.OUTSIDE_USERS, str(state.repositories[library].snapshot.name), names)
