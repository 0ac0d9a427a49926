"""The texts whose commands have run, so that they do not run again if both a webhook and a poll bring the text."""

from bot.record.link import Origin
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import CommentId, Index, IssueId

MOST = 50
"""How many are remembered at one item."""

COMMANDS_RUN = FeatureTable("commands-run", IssueId, tuple[CommentId, ...])
"""Item → the comments whose first version was answered, oldest first. 0 stands for the body."""


def commands_have_run(origin: Origin, state: State) -> bool:
    return origin.comment in COMMANDS_RUN.of(state).get(origin.item, ())


def note(branch: State, origin: Origin, index: Index) -> None:
    before = COMMANDS_RUN.of(branch).get(origin.item, ())
    COMMANDS_RUN.put(branch, origin.item, (*before, origin.comment)[-MOST:], index)
