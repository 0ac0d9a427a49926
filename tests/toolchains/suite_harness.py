"""Plans the earlier tests for a commit that is given as texts."""

from collections.abc import Mapping

from bot.toolchains.earlier_suite.selection import EarlierSuite, list_unread_files, prepare_earlier_suite
from bot.toolchains.project_command import place_in_root
from bot.toolchains.suites.change import Change, CommitFiles


def plan(command: str, before: Mapping[str, str], edits: Mapping[str, str | None]) -> EarlierSuite:
    """Plan the earlier tests for a commit with ``edits``, in which ``None`` deletes a file."""
    after = {path: text for path, text in {**before, **edits}.items() if text is not None}
    change = Change(CommitFiles(before), CommitFiles(after), list(edits), place_in_root(tuple(command.split())))
    while unread := list_unread_files(change):
        for path in unread:
            change.before.contents[path] = before.get(path, "").encode()
            change.after.contents[path] = after.get(path, "").encode()
    return prepare_earlier_suite(change)
