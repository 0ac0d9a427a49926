"""Divides the fingerprints of an attempt's secrets among heartbeats, each of which carries only so many."""

from collections.abc import Iterator

from bot.text.fingerprints import MAX_FINGERPRINTS, Fingerprint
from bot.text.secrets import SecretScanner

HEARTBEATS_PER_REPETITION = 10
"""How often the further pages are sent anyway. In a group, a member that does not answer may have lost them."""


class FingerprintPages:
    """The fingerprints of ``secrets``. Each heartbeat has the first page, and the others follow when they are due."""

    def __init__(self, secrets: SecretScanner) -> None:
        self.secrets = secrets
        self._fingerprints = secrets.compute_fingerprints()
        self._heartbeats_until_repetition = 0

    @property
    def first_page(self) -> tuple[Fingerprint, ...]:
        return self._fingerprints[:MAX_FINGERPRINTS]

    def iter_due_pages(self, count_at_bot: int) -> Iterator[tuple[int, tuple[Fingerprint, ...]]]:
        """Yield the further pages with their offsets, unless the bot has them. The last is not full, or is empty."""
        self._heartbeats_until_repetition -= 1
        if self._heartbeats_until_repetition > 0 and count_at_bot == len(self._fingerprints):
            return
        for offset in range(MAX_FINGERPRINTS, len(self._fingerprints) + 1, MAX_FINGERPRINTS):
            yield offset, self._fingerprints[offset : offset + MAX_FINGERPRINTS]
        self._heartbeats_until_repetition = HEARTBEATS_PER_REPETITION
