"""Takes merged work out of the files of a workspace."""

from copy import replace

from bot.record.reverts import RevertTask
from bot.runner.git import rebasing, reverting
from bot.runner.git.check import NamedSecrets, PathProblem
from bot.runner.git.diff import read_diff
from bot.runner.git.workspace_steps.collecting import CollectingSteps

_PRIVATE_PROBLEMS = (PathProblem.SECRET, PathProblem.PRIVATE_FILE, PathProblem.LOCAL_FILE)


class RevertingSteps(CollectingSteps):
    """The steps of an issue that takes merged pull requests back."""

    async def find_missing_merge(self, task: RevertTask) -> int | None:
        """Return the number of a pull request of ``task`` whose merge the base no longer has in its history."""
        async with self._run_locked_step("read the history of"):
            for change in task.changes:
                # The clone may lack the commit, for which git exits with 128.
                common = await self._clone.git("merge-base", self.base_commit, change.after, ok=(0, 1, 128))
                if common.strip() != change.after:
                    return change.number
        return None

    async def revert_merges(self, task: RevertTask) -> tuple[str, ...]:
        """Make the revert of ``task`` the unpublished work, and return the files with conflicts."""
        async with self._run_locked_step("revert the merges of") as git:
            tree = await self._sync_tree_and_record(git)
            record = self._record
            self._save_record(busy=True)
            commit, conflicts = await reverting.revert_merges(tree, record.commit, task.changes)
            # What comes back was published before, so none of it is litter or an accident of the machine.
            paths = tuple(await read_diff(tree.git, record.commit, commit))
            intent = replace(record.intent, named_files=paths, changes_line_ends=True, changes_modes=True)
            reverted = replace(record, commit=commit, conflicts=conflicts, intent=intent, set_up=False)
            await self._store_commit_and_record(git, reverted)
            await rebasing.mark_conflicts_in_index(tree, self._record)
            self._save_record(busy=False)
            return tuple(conflicts)

    async def check_revert(self) -> tuple[list[str], list[str]]:
        """Collect what :meth:`revert_merges` has made, and return the paths that would be refused, left out or altered.

        The first list has those with a secret or at the path of a local file, and the second all others.
        """
        reverted = self.commit
        reverted_paths = await self.list_kept_paths()
        changes = await self.collect_changes()
        altered = await read_diff(self._clone.git, reverted, changes.commit)
        paths = sorted({*changes.problems, *(altered.keys() & reverted_paths)})

        def is_private(path: str) -> bool:
            problem = changes.problems.get(path)
            return self._rules.is_local(path) or isinstance(problem, NamedSecrets) or problem in _PRIVATE_PROBLEMS

        return [path for path in paths if is_private(path)], [path for path in paths if not is_private(path)]
