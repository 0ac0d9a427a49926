"""Reads from the messages of a branch's commits which issues have work on it. The runner and the bot share this."""

import re
from collections.abc import Collection, Iterable, Mapping, Sequence

from bot.basics.record import Record
from bot.text.disarm import disarm_words

ISSUE_TRAILER = "Ecos-Issue"
DROP_TRAILER = "Ecos-Dropped"
WHOLE_REPAIR_LINE = "Ecos-Repairs: pull-request"
_CLOSING_WORDS = r"\b(?:close[sd]?|fix(?:e[sd])?|resolve[sd]?)(?::\s*|\s+)\S{0,200}(?:#|GH-|/issues/|/pull/)"
"""Matches one of GitHub's closing keywords and the reference after it, up to the number."""
_REVERTED_COMMIT = re.compile(r"^This reverts commit ([0-9a-f]{7,64})\b", re.MULTILINE)


class BranchCommit(Record):
    sha: str
    message: str

    @property
    def subject(self) -> str:
        return self.message.partition("\n")[0].strip()

    @property
    def body(self) -> str:
        """The message without its subject, which may be an issue's title and so states nothing."""
        return self.message.partition("\n")[2]

    @property
    def repairs_whole_pull(self) -> bool:
        """Whether the commit is a repair for all issues, and was not squashed with the work of one."""
        marks = self.body.splitlines().count(WHOLE_REPAIR_LINE)
        return marks > 0 and marks == self.body.count(f"{ISSUE_TRAILER}:")

    def list_issues(self, trailer: str = ISSUE_TRAILER) -> list[int]:
        """List the issues that ``trailer`` names. A squash leaves trailers in the middle of a message."""
        pattern = rf"^[ \t]*{trailer}: *#?([0-9]{{1,9}})\s*$"
        return [*dict.fromkeys(map(int, re.findall(pattern, self.body, re.MULTILINE)))]


def has_closing_words(message: str, issue: int) -> bool:
    """Return whether GitHub may close the issue with this number once a commit with ``message`` is merged."""
    return re.search(rf"{_CLOSING_WORDS}{issue}\b", message, re.IGNORECASE) is not None


def disarm_closing_words(message: str) -> str:
    """Return ``message`` changed so that it closes nothing. Its other references stay."""
    return re.sub(rf"{_CLOSING_WORDS}[0-9]+", lambda match: disarm_words(match[0]), message, flags=re.IGNORECASE)


def find_issue_commits(commits: Sequence[BranchCommit], removed: Collection[str] = ()) -> dict[int, list[str]]:
    """Map each issue that has work among ``commits`` to its commits that are in effect. All is oldest first.

    An issue's work stands and falls with its first commit, since later ones only repair it. A revert of a
    revert brings it back. ``removed`` has commits that are known to be undone, although no message says so.
    """
    targets = _map_reverts_to_targets(commits)
    first_commits: dict[int, set[str]] = {}
    for position, commit in enumerate(commits):
        for issue in commit.list_issues():
            earlier = first_commits.setdefault(issue, set())
            if not earlier or earlier <= {*_find_undone(commits[:position], targets), *removed}:
                earlier.add(commit.sha)
    undone = {*_find_undone(commits, targets), *removed}
    commits_by_issue: dict[int, list[str]] = {}
    for commit in commits:
        for issue in commit.list_issues():
            if commit.sha not in undone and first_commits[issue] - undone:
                commits_by_issue.setdefault(issue, []).append(commit.sha)
    return commits_by_issue


def list_commits_in_effect(commits: Sequence[BranchCommit]) -> list[BranchCommit]:
    """List those of ``commits`` that are not reverted. A repair may be left of an issue whose work has fallen."""
    undone = _find_undone(commits, _map_reverts_to_targets(commits))
    return [commit for commit in commits if commit.sha not in undone]


def find_cancelling_commits(commits: Sequence[BranchCommit]) -> set[str]:
    """Find the commits that are reverted, together with their reverts."""
    targets = _map_reverts_to_targets(commits)
    return _find_undone(commits, targets) | {sha for sha in targets if targets[sha]}


def _find_undone(commits: Sequence[BranchCommit], targets: Mapping[str, Iterable[str]]) -> set[str]:
    """Find the commits that have a revert which is not reverted itself."""
    undone = set[str]()
    for commit in reversed(commits):
        if commit.sha not in undone:
            undone.update(targets[commit.sha])
    return undone


def _map_reverts_to_targets(commits: Sequence[BranchCommit]) -> dict[str, list[str]]:
    return {commit.sha: _list_reverted_commits(commit, commits[:position]) for position, commit in enumerate(commits)}


def _list_reverted_commits(commit: BranchCommit, earlier: Sequence[BranchCommit]) -> list[str]:
    if dropped := set(commit.list_issues(DROP_TRAILER)):
        return [other.sha for other in earlier if dropped.intersection(other.list_issues())]
    named = tuple(_REVERTED_COMMIT.findall(commit.body))
    targets = [other.sha for other in earlier if other.sha.startswith(named)]
    if targets or not named:
        return targets
    # A rebase changes the ids of commits, but not those in messages.
    return [other.sha for other in earlier if commit.subject in _list_revert_subjects(other)][-1:]


def _list_revert_subjects(commit: BranchCommit) -> tuple[str, str]:
    """List the subjects that git gives a revert of ``commit``. Since 2.43, it "reapplies" a reverted commit."""
    return f'Revert "{commit.subject}"', f"Reapply {commit.subject.removeprefix('Revert ')}"


def make_subject_distinct(subject: str, commits: Iterable[BranchCommit]) -> str:
    """Number ``subject`` if one of ``commits`` has it, since only the subject tells what a rebased revert is for."""
    taken = {commit.subject for commit in commits}
    candidates = (subject, *(f"{subject} ({number})" for number in range(2, len(taken) + 2)))
    return next(candidate for candidate in candidates if candidate not in taken)
