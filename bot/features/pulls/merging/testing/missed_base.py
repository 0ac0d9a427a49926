"""Finds the dependencies whose change a pull request will lack, since they do not go into their own base. Pure."""

from bot.record.snapshots import hash_branch_name
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.merge_tests import MissedBase
from bot.state.feature_tables.merges import RequestedPull
from bot.state.feature_tables.uses import find_users, list_uses
from bot.state.model import State


def find_missed_base(dependency: RequestedPull, dependent: RequestedPull, state: State) -> MissedBase | None:
    """Return the base of the repository of ``dependency``, if ``dependent`` takes that, and it will lack the change."""
    repo = dependency.pull.repo
    base = find_configured_base(state, repo)
    is_for_default_branch = dependency.base_digest == ""
    if not base or not is_for_default_branch or dependency.base == base or repo == dependent.pull.repo:
        return None
    branches = BRANCHES.of(state).get(dependency.pull)
    if branches and branches.head == hash_branch_name(base):  # A release brings only what the base has.
        return None
    # Pins and requirements reach the default branch too, unless they ask for the base.
    if any(pin.repo == repo for pin in dependent.pins):
        return None
    user = dependent.pull.repo
    asks_for_base = any((use.user, use.library, use.ref) == (user, repo, base) for use in list_uses(state))
    if user in find_users(state, [repo]) and not asks_for_base:
        return None
    return MissedBase(dependency.pull, base)
