"""Extends claims by the time in which ecos was away: stopped, asleep or offline. Only when it polls, as on a laptop.
The same goes for the time in which their repository was out of reach.

An agent could not renew then. A person could, on GitHub, so only the time after their warning is made up for.
"""

from collections.abc import Iterable

from bot.features.claims.facts import ClaimExtended
from bot.features.claims.inbounds import ClaimInterrupted
from bot.features.claims.messages import ClaimEnding
from bot.record.action import Reply
from bot.state.feature_tables.claims import CLAIMS, Claim, ClaimStage
from bot.state.model import State
from bot.vocabulary import Duration, Instant, IssueId

Period = tuple[Instant, Instant]


def extension(interrupted: ClaimInterrupted, state: State) -> tuple[ClaimExtended, ...]:
    """Time before the last sign of life does not count, and none counts twice."""
    claim = CLAIMS.of(state).get(interrupted.item)
    if claim is None or claim.expires_at is None:
        return ()
    upto = _counted(claim)
    lost = 0
    for began, ended in sorted(interrupted.periods):
        lost += max(0, ended - max(began, upto))
        upto = max(upto, ended)
    return (ClaimExtended(interrupted.item, Duration(lost), upto),) if lost else ()


def missed(item: IssueId, state: State, absences: Iterable[Period]) -> tuple[Period, ...]:
    """Those of ecos's ``absences`` by which the claim of ``item`` is still to be extended."""
    claim = CLAIMS.of(state)[item]
    home = state.repositories.get(item.repo)
    if home is not None and home.absence is not None and home.absence.ended is not None:
        absences = (*absences, (home.absence.began, home.absence.ended))
    periods = tuple(period for period in absences if period[1] > _counted(claim))
    if not periods or claim.expires_at is None:
        return ()
    unwarned = claim.stage is ClaimStage.ENDING and _is_warning_unsent(item, state)
    return periods if claim.holder.agent or unwarned else ()


def _counted(claim: Claim) -> Instant:
    return max(claim.seen, claim.extended_at)


def _is_warning_unsent(item: IssueId, state: State) -> bool:
    actions = (pending.action for pending in state.outbox.values() if pending.settle_at is None)
    replies = (action for action in actions if isinstance(action, Reply) and action.item == item)
    return any(isinstance(message, ClaimEnding) for reply in replies for message in reply.messages)
