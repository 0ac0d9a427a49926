"""The table of the last command about each matter at an item.

It keeps an older command that is read later from undoing a newer one.
"""

from bot.basics.vocabulary import Index, Instant, IssueId, RepoId
from bot.record.fact import CommandSetOrUndidSomething
from bot.state.model import State
from bot.state.tables import FeatureTable

MAX_MATTERS_PER_ITEM = 20
"""The maximum number of matters for which the last command is remembered at one item."""
NO_ITEM = IssueId(RepoId(0), 2)
"""The made-up item under which the commands about matters that belong to no item are stored."""

LAST_COMMANDS = FeatureTable("last-commands", IssueId, tuple[CommandSetOrUndidSomething, ...])


def is_overruled_by_later_command(command: CommandSetOrUndidSomething, state: State) -> bool:
    """Return whether a command that was written later than ``command`` has already done the opposite."""
    return any(
        last.matter == command.matter and last.undoes != command.undoes and last.at > command.at
        for last in LAST_COMMANDS.of(state).get(command.item, ())
    )


def record_last_command(branch: State, command: CommandSetOrUndidSomething, index: Index, now: Instant) -> None:
    """Store ``command`` as the last one about its matter, unless a later one is stored already."""
    last_commands = LAST_COMMANDS.of(branch).get(command.item, ())
    if any(last.matter == command.matter and last.at > command.at for last in last_commands):
        return
    others = [last for last in last_commands if last.matter != command.matter]
    LAST_COMMANDS.put(branch, command.item, (*others, command)[-MAX_MATTERS_PER_ITEM:], index)
