"""Checks a scratch clone out, and reads what an attempt would publish of the changes there."""

import asyncio
import shutil
from copy import replace

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueRef, RepoName
from bot.record.previews import Sighting
from bot.runner.git.author import UserCommitMaker
from bot.runner.git.branches import build_branch_name
from bot.runner.git.check import check_changes, describe_path_problems
from bot.runner.git.clone import ORIGIN_REF_PREFIX
from bot.runner.git.diff import COMPARABLE_DIFF_OPTIONS, read_diff
from bot.runner.git.intent import WorkIntent
from bot.runner.git.record import WorkspaceRecord
from bot.runner.git.tidying import tidy_commit
from bot.runner.git.tree import WorkingTree
from bot.runner.git.work_folder import name_working_tree
from bot.runner.parts import RunnerParts
from bot.runner.previews.scratch_clone import ScratchClone
from bot.runner.testing.changed_files import are_only_documents
from bot.text.equal_diffs import digest_diff
from bot.text.secrets import PrivateKeyMasker

MAX_DIFF_BYTES = 30_000
"""A diff of this size fits into a report, even if JSON needs six characters for each byte."""
NO_ISSUE = 0
"""The number that stands for the issue, since a preview has none."""


class TrialFailed(Outage):
    """Raised when a script or a copy fails in one repository, or makes a change that may not be published."""


class TrialTree:
    """The working tree of ``clone``, which is like an issue's workspace without history.

    The methods raise Outage and OSError.
    """

    def __init__(self, parts: RunnerParts, clone: ScratchClone) -> None:
        self.clone = clone
        self._parts = parts
        self._ref = IssueRef(RepoName(*clone.target.name.split("/")), NO_ISSUE)
        self._branch = build_branch_name(NO_ISSUE, "")
        self._rules = parts.build_publish_rules(clone.target.name)
        self._author = UserCommitMaker(clone.bare.unbound_git, clone.bare.path, clone.remote.clone_url)
        self.path = clone.bare.folder / "w" / name_working_tree(self._ref.repo.name)

    async def check_out(self) -> WorkingTree:
        self.path.parent.mkdir()
        await self._parts.find_public_words(self.clone.target.name, self.clone.bare.git, self.clone.commit)
        self._rules = self._parts.build_publish_rules(self.clone.target.name)
        tree = await self.open_tree()
        await tree.check_out(self.clone.commit, clean=False)
        remote = self.clone.remote
        tree.write_base_branch({ORIGIN_REF_PREFIX + remote.base_branch: self.clone.commit}, remote)
        return tree

    async def open_tree(self, intent: WorkIntent = WorkIntent()) -> WorkingTree:
        """Return the working tree, after making its ``.git`` safe for the runner's git."""
        bare = self.clone.bare
        rules = replace(self._rules, named_files=intent.named_files, changes_modes=intent.changes_modes)
        tree = WorkingTree(self.path, self._branch, bare.unbound_git, rules)
        tree.sanitize_git_folder(bare.path, self.clone.remote.clone_url, await self._author.read_workspace_settings())
        if (shallow := bare.path / "shallow").exists():  # Without it, git would miss the commit's parents.
            shutil.copyfile(shallow, self.path / ".git" / "shallow")
        return tree

    async def collect_change(self, intent: WorkIntent) -> Sighting:
        """Commit what a script has left, without litter, and describe it. Raises TrialFailed."""
        base = self.clone.commit
        tree = await self.open_tree(intent)
        tree.moved_submodules = set(await tree.read_submodule_heads())
        commit = await tree.commit_files(base, base)
        record = WorkspaceRecord(self._ref, self.clone.remote, self._branch, commit=base, start=base, intent=intent)
        return await self.describe_change(tree, await tidy_commit(tree, record, commit))

    async def describe_change(self, tree: WorkingTree, revision: str) -> Sighting:
        """Return a sighting with the change up to ``revision``. Raises TrialFailed if that may not be published."""
        base = self.clone.commit
        changes = await read_diff(tree.git, base, revision)
        if problems := await check_changes(tree.git, {base: changes}, tree.uncommittable_paths, self._rules):
            raise TrialFailed(
                f"the change cannot be published: {describe_path_problems(problems, self._rules.secrets)}"
            )
        if not changes:
            return Sighting(self.clone.target.repo)
        diff = await tree.git("diff-tree", *COMPARABLE_DIFF_OPTIONS, base, revision)
        return Sighting(
            self.clone.target.repo,
            change=digest_diff(diff),
            diff=self._prepare_for_readers(diff),
            changes_only_documents=await asyncio.to_thread(are_only_documents, changes.values()),
        )

    def _prepare_for_readers(self, diff: str) -> str:
        """Return ``diff`` as valid text without secrets, and cut after a line if it is long."""
        masked = self._rules.secrets.mask(PrivateKeyMasker().mask_lines(diff))
        content = masked.encode(errors="surrogateescape")
        if len(content) > MAX_DIFF_BYTES:
            content = content[:MAX_DIFF_BYTES].rpartition(b"\n")[0] + "\n…\n".encode()
        return content.decode(errors="replace")
