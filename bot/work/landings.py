"""Decides whether a merge has harmed a default branch, and to which plans it belongs."""

from collections.abc import Collection

from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.landings import LANDINGS, Landing
from bot.work.status import WorkModel


def is_landing_part_of(pull: IssueId, landing: Landing, plans: Collection[IssueId], work: WorkModel) -> bool:
    parts = (pull, *work.get_neighbours(pull).closes)
    containers = {whole for part in parts for whole in work.find_containing_items(part)}
    return landing.plan in plans or not containers.isdisjoint(plans)


def has_harmful_landing(plan: IssueId, work: WorkModel) -> bool:
    """Return whether a default branch is still red or in doubt after a merge of ``plan``."""
    return any(
        landing.is_harmful and is_landing_part_of(pull, landing, {plan}, work)
        for pull, landing in LANDINGS.of(work.state).items()
        if pull in work.state.items and work.sees(pull.repo)
    )
