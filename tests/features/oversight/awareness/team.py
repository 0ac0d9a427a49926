"""A harness in which tests skip days or weeks, and read the signals that the awareness rules then raise."""

from typing import Any

from bot.basics.vocabulary import DAY, Instant
from bot.features.oversight.awareness.ranking import list_signals, render_signal
from bot.lab.sandbox.stage import play
from bot.lab.sandbox.stories.story import StoryAct
from bot.orchestrator.say.audience import Audience
from tests.replica.harness import ReplicaHarness

PLAN = "WAZAA#29"


class Team(ReplicaHarness):
    """A replica harness with shortcuts for a team's work on a plan, and for reading awareness signals."""

    def add(self, title: str, body: str = f"Part of {PLAN}", repo: str = "WAZAA") -> str:
        """Open an issue, by default as a part of the plan, let ecos process it, and return its name."""
        item = self.create_issue("anna", repo, title, body)
        self.run_until_idle()
        return item

    def do(self, verb: str, item: str, **fields: Any) -> None:
        """Perform the story act ``verb`` on ``item`` as an admin, and let ecos process it."""
        play(self.world, StoryAct(self.now, "anna", verb, item, fields, None, 0), {}, self.now)
        self.run_until_idle()

    def ask(self, command: str, where: str = "WAZAA#30", by: str = "anna") -> str:
        """Post ``/ecos`` with ``command`` on the item ``where``, and return the last reply of ecos there."""
        self.comment(by, where, f"/ecos {command}")
        self.run_until_idle()
        return self.list_reply_texts(where)[-1]

    def skip(self, days: float) -> None:
        """Move the clock ahead by ``days``. This is faster than ``wait``, because each timer fires only once, late."""
        self.now = Instant(self.now + int(days * DAY))
        self.run_until_idle()

    def audience(self, days: float = 0) -> Audience:
        """Return an ``Audience`` for the current state, with a clock that is ``days`` ahead."""
        return Audience(self.state, self.history.get_text, "", None, Instant(self.now + int(days * DAY)))

    def render_signals_of_rule(self, rule: str, days: float = 0) -> list[str]:
        """Return the sentences of the signals that ``rule`` raises if nothing happens for ``days`` days."""
        audience = self.audience(days)
        return [render_signal(signal, audience) for signal in list_signals(audience) if signal.rule == rule]
