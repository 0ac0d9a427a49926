"""Defines the result of a rule: the facts that it found, and the actions to take. A rule never acts itself."""

from bot.basics.record import Record
from bot.record.action import Action
from bot.record.fact import Fact


class Decision(Record):
    """The facts that a rule found, and the actions that it asks for."""

    facts: tuple[Fact, ...] = ()
    """The facts to record. They are folded into the state in this order."""
    actions: tuple[Action, ...] = ()
    """The actions to take on GitHub. Within one thread they are performed in this order."""

    def __add__(self, other: Decision) -> Decision:
        return Decision(self.facts + other.facts, self.actions + other.actions)


EMPTY_DECISION = Decision()
