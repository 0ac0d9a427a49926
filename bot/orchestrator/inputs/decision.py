"""What a rule returns: the facts that it found, and the actions to take. It never acts itself."""

from bot.frozen import dataclass
from bot.record.action import Action
from bot.record.fact import Fact


@dataclass(frozen=True, slots=True)
class Decision:
    """``facts`` are folded in order; ``actions`` are performed in order within a thread."""

    facts: tuple[Fact, ...] = ()
    actions: tuple[Action, ...] = ()

    def __add__(self, other: "Decision") -> "Decision":
        return Decision(self.facts + other.facts, self.actions + other.actions)


NOTHING = Decision()
