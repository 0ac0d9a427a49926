"""Keeps the list of a workspace's unpublished changes from one push to the next. Pure."""

from collections import Counter
from collections.abc import Collection, Iterable
from dataclasses import dataclass, field

from bot.record.proof import MAX_PROOF_ROWS, UnpublishedChange, UnpublishedReason

Reasons = dict[str, UnpublishedReason]
"""Why the change of each path is not published."""


def make_printable(reasons: Reasons) -> Reasons:
    """Return ``reasons`` with paths that JSON can hold. A file's name may be no Unicode."""
    return {path.encode(errors="replace").decode(): reason for path, reason in reasons.items()}


@dataclass(slots=True)
class UnpublishedLedger:
    """What the runner must remember about unpublished changes, since the files do not show it."""

    undone: Reasons = field(default_factory=dict)
    """The changes since the last push that the runner has undone, or that a rebase may undo."""
    shelved: dict[str, Reasons] = field(default_factory=dict)
    """What the work lacks of each stash and other branch, by commit. One that has nothing left is not read again."""
    seen_on_disk: set[str] = field(default_factory=set)
    """The unpublished files that this workspace has had. If one is gone, an agent has moved or withdrawn it."""
    of_set_up: set[str] = field(default_factory=set)
    """The changes that the set-up has made where git does not look."""
    set_up_ended_ns: int | None = None
    """When the set-up ended. What it has made and is newer than that was changed by an agent."""
    returned_commits: set[str] = field(default_factory=set)
    """Those of ``shelved`` that do not go back to an agent any more."""
    returned_turn: int | None = None

    def note_undone(self, paths: Iterable[str], reason: UnpublishedReason) -> None:
        self.undone |= make_printable(dict.fromkeys(paths, reason))

    def forget_undone(self, changed_paths: Collection[str]) -> None:
        self.undone = {path: reason for path, reason in self.undone.items() if path not in changed_paths}

    def note_push(self) -> None:
        """Forget what the proof of the pushed commit has taken over."""
        self.undone = {}
        self.shelved = {commit: {} for commit in self.shelved}
        self.returned_turn = None

    def take_return(self, repair_number: int) -> bool:
        """Return whether shelved work goes back to the agent now. It does so once, and only once per repair."""
        commits = {commit for commit, missing in self.shelved.items() if missing} - self.returned_commits
        self.returned_commits |= commits
        if not commits or self.returned_turn == repair_number:
            return False
        self.returned_turn = repair_number
        return True

    def list_changes(
        self, on_disk: Reasons, earlier: Iterable[UnpublishedChange], changed_paths: Collection[str]
    ) -> tuple[UnpublishedChange, ...]:
        """List all that is unpublished once ``changed_paths`` are pushed. ``earlier`` is the last push's list."""
        settled = {name for path in (*changed_paths, *self.seen_on_disk) for name in (path, *_list_wildcards(path))}
        reasons = {change.path: change.reason for change in earlier if change.path not in settled}
        for found in (on_disk, self.undone, *self.shelved.values()):
            reasons |= found
        changes = _shorten({UnpublishedChange(path, reason) for path, reason in reasons.items()})
        return tuple(sorted(changes, key=lambda change: (change.path, change.reason)))


def _list_wildcards(path: str) -> list[str]:
    """List the wildcard of each folder above ``path``, without the root."""
    folders = path.split("/")[:-1]
    return ["/".join((*folders[:depth], "*")) for depth in range(1, len(folders) + 1)]


def _shorten(changes: set[UnpublishedChange]) -> set[UnpublishedChange]:
    """Name the fullest folders in place of their files, until a proof has room for all."""
    while len(changes) > MAX_PROOF_ROWS:
        counts = Counter((name, change.reason) for change in changes for name in _list_wildcards(change.path))
        if max(counts.values(), default=0) < 2:
            counts = Counter(("*", change.reason) for change in changes)
        _, _, wildcard, reason = max((count, len(name), name, why) for (name, why), count in counts.items())
        changes = {row for row in changes if row.reason is not reason or not row.path.startswith(wildcard[:-1])}
        changes.add(UnpublishedChange(wildcard, reason))
    return changes
