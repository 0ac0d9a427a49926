"""Judges a revert by the trees before and after each merge, by GitHub's issues, and by the agent's own log."""

from dataclasses import dataclass, field
from pathlib import Path

from tests.runner.mornings.hosting import Hosting
from tests.runner.mornings.project import Task

MENDED_FOLDERS = ("calls/", "notes/")
"""Where the agent changes files in a repair."""


@dataclass(frozen=True)
class Merge:
    """What the merge of a runner's pull request has done to its base."""

    repository: str
    before: dict[str, str]
    after: dict[str, str]

    def list_changed_paths(self):
        return {path for path, _ in self.before.items() ^ self.after.items()}

    def brings(self, task):
        return task.file in self.after and task.file not in self.before


@dataclass
class RevertOracle:
    hosting: Hosting
    tasks: tuple[Task, ...]
    agent_log: Path
    """The file to which each start of the agent adds a line with its issue."""
    merges: list[Merge] = field(default_factory=list)
    """The merges from before the revert, oldest first."""
    unwanted: tuple[Task, ...] = ()
    """The merged work whose revert the user has asked for."""
    repaired: set[str] = field(default_factory=set)
    """The repositories in which the user has asked for a repair of the revert."""
    _earlier_start_count: int = 0

    def list_merged_tasks(self, plan):
        return tuple(task for task in self.tasks if task.plan == plan and any(m.brings(task) for m in self.merges))

    def expect_revert(self, plan):
        self.unwanted = self.list_merged_tasks(plan)
        self._earlier_start_count = len(self._list_agent_starts())

    def judge_merge(self, merge):
        """Remember ``merge``, or, if it is a revert, list what is wrong with it."""
        if not self.unwanted:
            self.merges.append(merge)
            return []
        expected, unsure = self._compute_reverted_tree(merge)
        wrong = Merge(merge.repository, expected, merge.after).list_changed_paths() - unsure
        if merge.repository in self.repaired:
            wrong = {path for path in wrong if not path.startswith(MENDED_FOLDERS)}
        users = (task for task in self._list_unreverted() if task.builds_on)
        early = [task.issue for task in users if task.builds_on.repository == merge.repository]
        return [
            *(f"{path} is neither as before the work nor as a later commit left it" for path in sorted(wrong)),
            *(f"{issue} still uses the reverted work" for issue in early),
        ]

    def _compute_reverted_tree(self, revert):
        """Return the tree without the unwanted merges, and the paths for which no single text is right."""
        tree = dict(revert.before)
        unsure = set()
        for merge in reversed(self.merges):
            if merge.repository != revert.repository:
                continue
            if not any(map(merge.brings, self.tasks)):  # It is what a person has left on the branch of dropped work.
                unsure |= merge.list_changed_paths()
            for path in merge.list_changed_paths() if any(map(merge.brings, self.unwanted)) else ():
                if tree.get(path) != merge.after.get(path):
                    unsure.add(path)
                elif path in merge.before:
                    tree[path] = merge.before[path]
                else:
                    del tree[path]
        return tree, unsure

    def list_wrong_agent_starts(self):
        starts = self._list_agent_starts()[self._earlier_start_count :] if self.unwanted else ()
        of_work = {task.issue for task in self.tasks}
        return [
            f"An agent has started on {issue} after the revert was asked for."
            for issue in starts
            if issue in of_work or issue.removeprefix("shop/").partition("#")[0] not in self.repaired
        ]

    def is_finished(self):
        return not self._list_unreverted()

    def list_redone_work(self):
        """Say which reverted work is open again, as an issue or as a pull request."""
        hosting = self.hosting
        reverted = {*self.unwanted} - {*self._list_unreverted()}
        pulls = hosting.list_open_pulls()
        return [
            f"{task.issue} is reverted, and is being done again."
            for task in reverted
            if hosting.lab.issue(task.issue).open or any(self._adds_work(pull, task) for pull in pulls)
        ]

    def _adds_work(self, pull, task):
        change = Merge(task.repository, *map(self.hosting.read_tree, (pull.branch.base, pull.branch.head)))
        return change.brings(task)

    def _list_unreverted(self):
        return [task for task in self.unwanted if task.file in self.hosting.read_base(task.repository)]

    def _list_agent_starts(self):
        return self.agent_log.read_text().split()
