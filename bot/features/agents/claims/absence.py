"""Extends claims by the time during which ecos was stopped, asleep or offline, or their repository was out of reach.

This applies only when ecos polls, as on a laptop. An agent could not renew its claim during that time. A
person could, on GitHub, so a person is compensated only for the time after their warning.
"""

from collections.abc import Iterable

from bot.basics.vocabulary import Duration, Instant, IssueId
from bot.features.agents.claims.facts import ClaimExtended
from bot.features.agents.claims.inbounds import ClaimInterrupted
from bot.features.agents.claims.messages import ClaimEnding
from bot.record.action import Reply
from bot.state.feature_tables.claims import CLAIMS, Claim, ClaimStage
from bot.state.model import State

Period = tuple[Instant, Instant]
"""The start and the end of a time during which ecos was away."""


def build_extension_facts(interrupted: ClaimInterrupted, state: State) -> tuple[ClaimExtended, ...]:
    """Return the fact that extends a claim by the periods in ``interrupted``, or nothing if no time was lost.

    Time before the holder's last sign of life does not count, and no time counts twice.
    """
    claim = CLAIMS.of(state).get(interrupted.item)
    if claim is None or claim.expires_at is None:
        return ()
    counted_until = _find_compensation_start(claim)
    lost_ms = 0
    for began, ended in sorted(interrupted.periods):
        lost_ms += max(0, ended - max(began, counted_until))
        counted_until = max(counted_until, ended)
    return (ClaimExtended(interrupted.item, Duration(lost_ms), counted_until),) if lost_ms else ()


def list_uncompensated_absences(item: IssueId, state: State, absences: Iterable[Period]) -> tuple[Period, ...]:
    """Return the periods of absence by which the claim of ``item`` has yet to be extended.

    They are taken from ecos's ``absences``, and from the time in which the item's repository was out of
    reach.
    """
    claim = CLAIMS.of(state)[item]
    repository = state.repositories.get(item.repo)
    if repository is not None and repository.absence is not None and repository.absence.ended is not None:
        absences = (*absences, (repository.absence.began, repository.absence.ended))
    periods = tuple(period for period in absences if period[1] > _find_compensation_start(claim))
    if not periods or claim.expires_at is None:
        return ()
    is_unwarned = claim.stage is ClaimStage.ENDING and _is_warning_unsent(item, state)
    return periods if claim.holder.agent or is_unwarned else ()


def _find_compensation_start(claim: Claim) -> Instant:
    """Return the time from which an absence extends ``claim``: its last sign of life or its last extension."""
    return max(claim.seen, claim.extended_at)


def _is_warning_unsent(item: IssueId, state: State) -> bool:
    """Return whether the comment that warns the holder of the claim's expiry is still waiting in the outbox."""
    actions = (pending.action for pending in state.outbox.values() if pending.settle_at is None)
    replies = (action for action in actions if isinstance(action, Reply) and action.item == item)
    return any(isinstance(message, ClaimEnding) for reply in replies for message in reply.messages)
