"""Decides on an inbound and a situation; the same on the leader, in a dry run, in a replay and in a test.

Runs all rules, those of features after the core's. Each rule sees what those before it found. The last rules see all of
it, and return what to do on GitHub about it.
"""

from collections.abc import Callable
from itertools import chain

from bot.orchestrator.changes import LastRule, changes
from bot.orchestrator.decision import NOTHING, Decision
from bot.orchestrator.rules.command import command
from bot.orchestrator.rules.edit_conflict import crossed
from bot.orchestrator.rules.link import link
from bot.orchestrator.rules.link_limit import partly
from bot.orchestrator.rules.refresh import refresh
from bot.orchestrator.rules.track import track
from bot.orchestrator.situation import Situation
from bot.record.features import with_features
from bot.record.inbound import CommentWritten, Inbound

RULES_VERSION = 6
"""Raised when the same situation would be decided differently. A replay compares only decisions of its own version."""

Rule = Callable[[Inbound, Situation], Decision]

RULES: tuple[Rule, ...] = (crossed, track, partly, link, command)

LAST_RULES: tuple[LastRule, ...] = (refresh,)


def decide(inbound: Inbound, situation: Situation) -> Decision:
    """The facts to record and the actions to take for ``inbound``."""
    decision, now = NOTHING, situation
    for rule in with_features(RULES, "rules"):
        found = rule(inbound, now)
        if found.facts:
            now = now.after(found.facts)
        if found.facts or found.actions:
            decision += found
    if now.known is situation.known and isinstance(inbound, CommentWritten) and not inbound.edited:
        return decision  # a new comment that changes nothing needs no update on GitHub
    changed = changes(inbound, situation.known, now.known)
    last = (rule(inbound, situation, changed) for rule in with_features(LAST_RULES, "last_rules"))
    return decision + Decision((), tuple(dict.fromkeys(chain.from_iterable(last))))
