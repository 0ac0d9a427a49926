"""A harness in which weeks pass, and what awareness says about it."""

from typing import Any

from bot.features.awareness.ranking import list_signals, render_signal
from bot.lab.sandbox.stage import play
from bot.lab.sandbox.stories.story import StoryAct
from bot.orchestrator.say.audience import Audience
from bot.vocabulary import DAY, Instant
from tests.replica.harness import ReplicaHarness

PLAN = "WAZAA#29"


class Team(ReplicaHarness):
    def add(self, title: str, body: str = f"Part of {PLAN}", repo: str = "WAZAA") -> str:
        item = self.open("anna", repo, title, body)
        self.flow()
        return item

    def do(self, verb: str, item: str, **fields: Any) -> None:
        """An act of a story, by an admin."""
        play(self.world, StoryAct(self.now, "anna", verb, item, fields, None, 0), {}, self.now)
        self.flow()

    def ask(self, command: str, where: str = "WAZAA#30", by: str = "anna") -> str:
        self.say(by, where, f"/ecos {command}")
        self.flow()
        return self.said(where)[-1]

    def skip(self, days: float) -> None:
        """Faster than ``wait``: each timer fires once, late."""
        self.now = Instant(self.now + int(days * DAY))
        self.flow()

    def audience(self, days: float = 0) -> Audience:
        return Audience(
            self.state, self.history.get_text, "", None, Instant(self.now + int(days * DAY))
        )

    def hears(self, rule: str, days: float = 0) -> list[str]:
        """What ``rule`` says if nothing happens for so many days."""
        audience = self.audience(days)
        return [render_signal(one, audience) for one in list_signals(audience) if one.rule == rule]
