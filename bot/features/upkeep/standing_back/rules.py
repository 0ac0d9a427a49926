"""Decides that this installation stands back, or takes over."""

from bot.basics.vocabulary import Instant
from bot.features.upkeep.standing_back.facts import RivalSeen, StoodBack, TakeOverAsked, TakeOverFound, TookOver
from bot.features.upkeep.standing_back.texts import TakeOverAnnounced
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Reply
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.state.feature_tables.standing_back import find_rival, find_take_over


def decide_stand_back(inbound: Inbound, situation: Situation) -> Decision:
    """Decide to stop writing when a rival is seen, unless this installation has taken over more recently than
    the rival.
    """
    if not isinstance(inbound, RivalSeen) or inbound.took_over < find_take_over(situation.known).at:
        return EMPTY_DECISION
    return Decision((StoodBack(inbound.item, inbound.took_over, inbound.lot),))


def recognise_take_over(inbound: Inbound, situation: Situation) -> Decision:
    """Record again a take-over that a restore of the ledger has lost, unless the other installation has taken
    over since.
    """
    if not isinstance(inbound, TakeOverFound) or inbound.at <= find_take_over(situation.known).at:
        return EMPTY_DECISION
    rival = find_rival(situation.known)
    if rival is not None and rival.took_over >= inbound.at:
        return EMPTY_DECISION
    return Decision((TookOver(inbound.at, inbound.displaced),))


def decide_take_over(inbound: Inbound, situation: Situation) -> Decision:
    """Take over at the operator's request, and say so in a comment, whose mark makes the other installation
    stand back.
    """
    if not isinstance(inbound, TakeOverAsked):
        return EMPTY_DECISION
    answered = TerminalCommandAnswered(())
    rival = find_rival(situation.known)
    if rival is None:
        return Decision((answered,))
    this_second = situation.now - situation.now % 1_000  # as GitHub dates a command
    took_over_at = Instant(max(this_second, rival.took_over + 1))
    return Decision((TookOver(took_over_at, rival.lot), answered), (Reply(inbound.item, (TakeOverAnnounced(),)),))
