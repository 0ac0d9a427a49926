"""Lists the texts that are not yet erased from the side table."""

from tests.replica.harness import ReplicaHarness


def list_stored_texts(harness: ReplicaHarness) -> list[str]:
    """Return the texts that are still in the text store, the table beside the log."""
    return [words for text in harness.proposed_texts if (words := harness.history.get_text(text)) is not None]
