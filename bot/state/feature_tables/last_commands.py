"""The last command about each matter at an item, so that an older one that is read later does not take it back."""

from bot.record.fact import CommandRan
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import Index, Instant, IssueId, RepoId

MOST = 20
"""How many matters are remembered at one item."""
NO_ITEM = IssueId(RepoId(0), 2)
"""In place of an item, for a matter that belongs to none."""

LAST_COMMANDS = FeatureTable("last-commands", IssueId, tuple[CommandRan, ...])


def is_overruled(command: CommandRan, state: State) -> bool:
    """Whether a command that was written later has done the opposite."""
    return any(
        last.matter == command.matter and last.undoes != command.undoes and last.at > command.at
        for last in LAST_COMMANDS.of(state).get(command.item, ())
    )


def note(branch: State, command: CommandRan, index: Index, now: Instant) -> None:
    before = LAST_COMMANDS.of(branch).get(command.item, ())
    if any(last.matter == command.matter and last.at > command.at for last in before):
        return
    others = [last for last in before if last.matter != command.matter]
    LAST_COMMANDS.put(branch, command.item, (*others, command)[-MOST:], index)
