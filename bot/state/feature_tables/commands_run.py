"""The table of the texts whose commands have already run.

It keeps commands from running again if both a webhook and a poll bring the same text.
"""

from bot.basics.vocabulary import CommentId, Index, IssueId
from bot.record.link import Origin
from bot.state.model import State
from bot.state.tables import FeatureTable

MAX_TEXTS_PER_ITEM = 50
"""How many texts whose commands have run are remembered for one item."""

COMMANDS_RUN = FeatureTable("commands-run", IssueId, tuple[CommentId, ...])
"""For each item, the comments whose first version was answered, oldest first. The id 0 stands for the item's body."""


def have_commands_run(origin: Origin, state: State) -> bool:
    """Return whether the commands in the text at ``origin`` have already run."""
    return origin.comment in COMMANDS_RUN.of(state).get(origin.item, ())


def record_commands_run(branch: State, origin: Origin, index: Index) -> None:
    """Record that the commands in the text at ``origin`` have run."""
    before = COMMANDS_RUN.of(branch).get(origin.item, ())
    COMMANDS_RUN.put(branch, origin.item, (*before, origin.comment)[-MAX_TEXTS_PER_ITEM:], index)
