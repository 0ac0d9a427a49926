"""Requests a re-check of all that ecos keeps up to date after an upgrade, a new policy, an adoption or a take-over.

This module is pure. Each request is an inbound whose cause names the log entry that led to it, so proposing
it is idempotent. The requests are proposed at the start of each term, since the last leader may have stopped
too early.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import CheckLevel, IssueId
from bot.orchestrator.inputs import adoption
from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.record.inbound import ItemRefreshSweepDue
from bot.state import keys, repo_settings
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.standing_back import find_take_over
from bot.state.model import State
from bot.state.native_relations import MIRRORED_RELATIONS
from bot.state.repo_settings import get_check_level

MAX_ITEMS_PER_SWEEP = 200
"""The maximum number of items in one sweep, which keeps its decision far below the size limit of a log entry."""


def list_sweeps(state: State) -> Iterator[tuple[str, ItemRefreshSweepDue]]:
    """Yield the cause and inbound of each re-check that the last policy change, upgrade, adoption and
    take-over need.
    """
    items = sorted(_find_maintained_items(state))
    reasons = [f"policy:{state.get_version(keys.POLICY)}", f"rules:{RULES_VERSION}"]
    last_adoption = adoption.find_last_adoption_change(state)
    if last_adoption is not None:
        reasons.append(f"adopted:{last_adoption}")
    if take_over_index := find_take_over(state).index:
        reasons.append(f"took-over:{take_over_index}")
    for reason in reasons:
        for start in range(0, len(items), MAX_ITEMS_PER_SWEEP):
            yield (
                f"{reason}:{start // MAX_ITEMS_PER_SWEEP}",
                ItemRefreshSweepDue(tuple(items[start : start + MAX_ITEMS_PER_SWEEP])),
            )


def _find_maintained_items(state: State) -> set[IssueId]:
    """Return the items on which ecos keeps something up to date on GitHub, or should do so."""
    maintained = {item for item, _ in state.written_aspects} | repo_settings.find_master_issues(state)
    maintained |= {link.source for link in state.links if link.relation in MIRRORED_RELATIONS}
    maintained.update(CLAIMS.of(state))
    gated_repos = {repo for repo in state.repositories if get_check_level(state, repo) is CheckLevel.GATE}
    # a required check must be on every pull request
    return maintained | {
        item for item, snapshot in state.items.items() if snapshot.is_open_pull and item.repo in gated_repos
    }
