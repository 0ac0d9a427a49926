"""Creates and updates a person's clone. It fetches from the runner's clone, so no token comes near it."""

from collections.abc import Iterable
from copy import replace
from pathlib import Path

from bot.basics.branch_names import BRANCH_PREFIX
from bot.basics.errors import UserMistake
from bot.config.variables import is_credential
from bot.runner.git.clone import ORIGIN_REF_PREFIX
from bot.runner.git.program import Git, GitFailed, split_nul_separated
from bot.runner.git.tree import UNFINISHED_OPERATION_FILES
from bot.runner.plan_checkout.folder import CloneRecord, PlanFolder
from bot.runner.plan_checkout.generated import GeneratedFiles, format_paths
from bot.runner.plan_checkout.targets import CloneTarget
from bot.system.files import remove_tree, replace_file
from bot.system.terminal import shell_quote

_SETTINGS = {
    "protocol.file.allow": "always",
    "protocol.version": "2",  # Older protocols give out only the commits that have a ref.
    "fetch.pruneTags": "false",
    "fetch.recurseSubmodules": "false",
    "core.quotePath": "false",
}


class LeftAlone(UserMistake):
    """Raised when something of the person's is in the way. The message says what, and how to go on."""


class PersonalClone:
    """The clone of one repository in a plan's folder. Its methods raise LeftAlone, Outage and OSError."""

    def __init__(self, folder: PlanFolder, record: CloneRecord, target: CloneTarget) -> None:
        self._folder = folder
        self.record = record
        self.target = target
        self.path = folder.path / record.name
        self._git = self._bind_git(self.path)
        kept_folder = folder.own_folder / "replaced" / record.name
        self.generated = GeneratedFiles(self.path, self._git, record, kept_folder)

    def _bind_git(self, tree: Path) -> Git:
        git = self.target.source.unbound_git
        environment = {name: value for name, value in git.environment.items() if not is_credential(name, value)}
        git = replace(git, environment=environment).with_settings(_SETTINGS)
        return git.in_folder(tree, GIT_CEILING_DIRECTORIES=str(tree.parent))

    async def update(self, notes: list[str]) -> str:
        """Bring the clone to its target, add remarks to ``notes``, and return the words for what has happened."""
        if not (self.path.exists() or self.path.is_symlink()):
            await self._create()
            return "cloned"
        self.check_is_known()
        await self._fetch(self._git)
        branch = await self.check_is_on_plan()
        async with self.generated.reveal():
            return await self._move_from(branch, notes)

    def check_is_known(self) -> None:
        if not (self.record.commit and (self.path / ".git").is_dir()):
            raise LeftAlone(f"{self.path} is no clone that ecos has made. Move it away")

    async def check_is_on_plan(self) -> str:
        """Return the current branch, or raise LeftAlone if the person is busy with something else."""
        self.check_is_known()
        markers = (*UNFINISHED_OPERATION_FILES, "BISECT_LOG")
        if any((self.path / ".git" / name).exists() for name in markers):
            raise LeftAlone("a rebase, a merge or the like is in progress. `git status` says how to end it")
        branch = (await self._git("branch", "--show-current")).strip()
        if branch not in (self.record.branch, self.target.branch):
            place = f"the branch {branch}" if branch else "no branch"
            wanted = self.record.branch if self.target.is_combined else self.target.branch
            raise LeftAlone(f"you are on {place}. `git switch {shell_quote(wanted)}` returns to the plan")
        return branch

    async def check_submodules_are_clean(self, paths: Iterable[str]) -> None:
        """Raise LeftAlone if one of these submodules has the person's work, which a set-up would replace."""
        edited = await self.generated.list_edited()
        for path in paths:
            if not (self.path / path / ".git").exists():
                continue
            git = self._bind_git(self.path / path)
            is_moved = path in edited and path not in self.record.generated
            has_commits = is_moved and await git("rev-list", "-1", "HEAD", "--not", "--remotes")
            if has_commits or await git("status", "--porcelain", "-unormal"):
                raise LeftAlone(f"the submodule {path} has changes of yours. Push or stash them")

    async def _create(self) -> None:
        """Make the clone under another name first, so that an interruption leaves no half of one."""
        target = self.target
        unfinished = self._folder.own_folder / "new"
        remove_tree(unfinished)
        unfinished.mkdir()
        git = self._bind_git(unfinished)
        await git("init", "--quiet")
        await git("config", "core.longpaths", "true")
        await git("remote", "add", "-m", target.remote.base_branch, "origin", target.remote.clone_url)
        await self._fetch(git)
        self.record.generated = {}
        await self._check_out(git)
        replace_file(unfinished, self.path)

    async def _fetch(self, git: Git) -> None:
        target = self.target
        other_heads = (name for name in target.heads.values() if not name.startswith(BRANCH_PREFIX))
        branches = {target.remote.default_branch, target.remote.base_branch, f"{BRANCH_PREFIX}*", *other_heads}
        refspecs = (f"+{ORIGIN_REF_PREFIX}{name}:{ORIGIN_REF_PREFIX}{name}" for name in branches)
        options = ("--quiet", "--prune", "--no-write-fetch-head")
        await git("fetch", *options, "--", str(target.source.path), *refspecs, target.commit)

    async def _move_from(self, branch: str, notes: list[str]) -> str:
        target = self.target
        if branch == target.branch and not await self._has_commits(target.commit, beyond=["HEAD"]):
            is_ahead = await self._has_commits("HEAD", beyond=[target.commit])
            was_set_back = branch == self.record.branch and await self._has_commits(
                self.record.commit, beyond=[target.commit]
            )
            if not (is_ahead and was_set_back):
                self._record_target()
                return "up to date, with commits of yours" if is_ahead else "up to date"
        await self._check_has_no_own_commits(branch)
        await self._make_way(notes)
        old_commit = (await self._git("rev-parse", "HEAD")).strip()
        await self._check_out(self._git)
        if branch != target.branch:
            return f"switched from {branch}, which stays as a local branch"
        if target.is_combined or not await self._has_commits(old_commit, beyond=[target.commit]):
            return "updated"
        backup = f"ecos-before-{old_commit[:7]}"
        await self._git("branch", backup, old_commit, ok=(0, 128))  # It may exist.
        return f"updated after a force-push; the branch {backup} has what was here"

    async def _has_commits(self, revision: str, *, beyond: Iterable[str]) -> bool:
        return bool(await self._git("rev-list", "-1", "--ignore-missing", revision, "--not", *beyond, "--"))

    async def _check_has_no_own_commits(self, current_branch: str) -> None:
        target = self.target
        known = (self.record.commit, target.commit)
        for branch in dict.fromkeys((current_branch, target.branch)):
            if not await self._has_commits(f"refs/heads/{branch}", beyond=known):
                continue
            if branch != current_branch:
                advice = "Rename that branch"
            elif branch != target.branch:
                start = f"-c {target.branch} {target.commit[:12]}" if target.is_combined else shell_quote(target.branch)
                advice = f"`git switch {start}` leaves them there, and follows the plan"
            else:
                onto = f"{target.commit[:12]} {self.record.commit[:12]}"
                advice = f"`git rebase --onto {onto}` puts them on top of the plan's work"
            raise LeftAlone(f"{branch} has commits of yours. {advice}")

    async def _make_way(self, notes: list[str]) -> None:
        """Discard the generated files that the update changes, unless it also changes a file that is edited."""
        options = ("-r", "-z", "--name-only", "--ignore-submodules")
        changed = split_nul_separated(await self._git("diff-tree", *options, "HEAD", self.target.commit, "--"))
        edited = set(await self.generated.list_edited()) - self.record.generated.keys()
        # Git itself would bring back a file that the person has deleted.
        if in_the_way := edited.intersection(changed):
            raise _build_overwrite_refusal(sorted(in_the_way))
        notes += await self.generated.discard(changed)

    async def _check_out(self, git: Git) -> None:
        target = self.target
        try:
            await git("checkout", "--quiet", "--no-overwrite-ignore", "-B", target.branch, target.commit, "--")
        except GitFailed as failure:
            if paths := [line[1:] for line in failure.errors.splitlines() if line.startswith("\t")]:
                raise _build_overwrite_refusal(paths) from None
            raise
        self._record_target()
        if not (target.is_combined or await git("config", f"branch.{target.branch}.remote", ok=(0, 1))):
            await git("branch", "--quiet", f"--set-upstream-to={ORIGIN_REF_PREFIX}{target.branch}")

    def _record_target(self) -> None:
        self.record.branch = self.target.branch
        self.record.commit = self.target.commit
        self._folder.save_record()


def _build_overwrite_refusal(paths: list[str]) -> LeftAlone:
    names = format_paths(paths)
    return LeftAlone(f"the update would overwrite your changes to {names}. Stash or move them")
