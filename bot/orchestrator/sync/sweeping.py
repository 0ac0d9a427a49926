"""Requests a check of all that ecos keeps up to date: after an upgrade, a new policy, an adoption or a take-over.

Pure. Each piece is an inbound whose cause names the entry that led to it, so proposing it is idempotent. It is proposed
at the start of each term, since the last leader may have stopped too early.
"""

from collections.abc import Iterator

from bot.orchestrator.inputs import adoption
from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.record.inbound import SweepDue
from bot.state import keys, repo_settings
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.standing_back import find_take_over
from bot.state.model import State
from bot.state.native import MIRRORED_RELATIONS
from bot.state.repo_settings import get_check_level
from bot.vocabulary import CheckLevel, IssueId

CHUNK = 200
"""Items of one entry, so that its decision stays far below the limit of an entry."""


def sweeps(state: State) -> Iterator[tuple[str, SweepDue]]:
    """Cause and inbound of each piece of work that the last change of the policy, adoption and upgrade require."""
    items = sorted(_kept(state))
    reasons = [f"policy:{state.get_version(keys.POLICY)}", f"rules:{RULES_VERSION}"]
    allowed = adoption.last_change(state)
    if allowed is not None:
        reasons.append(f"adopted:{allowed}")
    if took_over := find_take_over(state).index:
        reasons.append(f"took-over:{took_over}")
    for reason in reasons:
        for at in range(0, len(items), CHUNK):
            yield f"{reason}:{at // CHUNK}", SweepDue(tuple(items[at : at + CHUNK]))


def _kept(state: State) -> set[IssueId]:
    """The items where ecos keeps something on GitHub, or should."""
    kept = {item for item, _ in state.own} | repo_settings.find_master_issues(state)
    kept |= {link.source for link in state.links if link.relation in MIRRORED_RELATIONS}
    kept.update(CLAIMS.of(state))
    gates = {repo for repo in state.repositories if get_check_level(state, repo) is CheckLevel.GATE}
    # a required check must be on every pull request
    return kept | {
        item for item, known in state.items.items() if known.is_open_pull and item.repo in gates
    }
