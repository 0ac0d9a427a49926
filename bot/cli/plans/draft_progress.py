"""Shows on the terminal how far a draft is, while a command waits for it."""

import time
from collections.abc import Mapping

from bot.cli.client.ledger import opened
from bot.cli.output.formatting import show
from bot.features.drafts.table import OPEN_DRAFTS, Draft
from bot.features.drafts.texts import describe_activity
from bot.vocabulary import DraftId, Language

LOOK_EVERY = 3
"""Seconds of waiting between two looks; each loads the state."""


class DraftProgress:
    """``still_for``: the seconds of waiting since the draft last changed. An answer that is arriving changes it."""

    def __init__(self, environment: Mapping[str, str], name: str) -> None:
        self._environment = environment
        self._name = DraftId(name)
        self._began = time.monotonic()
        self._since_look = 0.0
        self._seen: Draft | None = None
        self.still_for = 0.0

    def show_after(self, seconds: float) -> None:
        """Count ``seconds`` of waiting, and print a line if a look is due and the draft has changed."""
        self.still_for += seconds
        self._since_look += seconds
        if self._since_look < LOOK_EVERY:
            return
        self._since_look = 0
        with opened(self._environment) as ledger:
            draft = OPEN_DRAFTS.of(ledger.state).get(self._name)
        if draft is None or draft == self._seen:
            return
        self._seen = draft
        self.still_for = 0
        if draft.body is None and (activity := describe_activity(draft, Language.ENGLISH)):
            minutes, rest = divmod(round(time.monotonic() - self._began), 60)
            show(f"{minutes}:{rest:02}  {activity}", err=True)
