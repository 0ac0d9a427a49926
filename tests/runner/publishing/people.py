"""People who act at random on the issue's pull request, its branch and its base."""

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass

from bot.basics.vocabulary import Instant
from bot.lab.git_hosting.git_server import PUSHED
from bot.lab.runs.lab import REVIEWER, USER
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.code import receive
from bot.lab.sandbox.model.commits import Draft, changes, commit
from bot.lab.sandbox.model.records import Commit, Issue, Ref, Stamp
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.shapes.pull import branch_of
from tests.runner.publishing.scene import API, SHARED_FILE, Scene

RELEASE_BRANCH = "release/1"


@dataclass
class People:
    """Simulated people who push, merge, close and retarget at random while the runner works on the issue."""

    scene: Scene
    may_have_removed_work: bool = False

    def set_up_repository(self) -> None:
        """Give the repository a file, and a release branch that differs from the default branch."""
        first = self.scene.lab.act(acts.WriteFile(REVIEWER, API, SHARED_FILE, "first\n")).content
        self._push_commit(RELEASE_BRANCH, first, {"release.txt": b"release\n"})
        self._change_branch(self.scene.store.default_branch(self.scene.repo), self._add_file)

    def interfere(self, chance: float) -> None:
        """Perform random actions on the pull request, its branch or a base branch, each further one with
        probability ``chance``.
        """
        scene = self.scene
        while scene.happens(chance):
            if not scene.pulls or scene.happens(0.3):
                default = scene.store.default_branch(scene.repo)
                self.push_to(scene.dice.choice([default, default, RELEASE_BRANCH]))
            elif scene.happens(0.55):
                self.push_to(branch_of(scene.pulls[-1]).ref.name)
            else:
                with suppress(Refusal):  # such as a merge with conflicts
                    self._act_on_pull_request(scene.pulls[-1])

    def push_to(self, branch: str) -> None:
        """Push a random change to ``branch``: add, edit or remove a file, or amend or drop the newest commit."""
        steps = [
            self._add_file,
            self._append_to_contested_file,
            self._remove_file,
            self._amend_newest_commit,
            self._drop_newest_commit,
        ]
        step = self.scene.dice.choices(steps, weights=[1, 2, 2, 1, 2])[0]
        self.may_have_removed_work |= step not in (self._add_file, self._append_to_contested_file)
        self._change_branch(branch, step)

    def ask_for_work(self) -> None:
        """Give the runner something to do: reopen the issue, comment on it, and ask for a repair of each open
        pull request.
        """
        scene = self.scene
        issue = scene.lab.issue(scene.issue)
        if not issue.open:
            self._perform_and_record(acts.ReopenIssue(USER, API, issue.at.number))
        scene.lab.comment(scene.issue, "Please go on.")
        for pull in scene.pulls:
            if pull.open:
                scene.lab.act(acts.Comment(USER, API, pull.at.number, "/ecos repair\nAdd a file."))

    def release_issue(self) -> None:
        """Have the issue done again. Once a person has removed its work, it waits for this command."""
        assert self.may_have_removed_work, "ecos holds the issue, although people have only added lines"
        self.scene.lab.comment(self.scene.issue, "/ecos release")
        self.scene.story.append("  a person: /ecos release")

    async def start_over(self) -> None:
        """Close the open pull requests and the issue, and then reopen the issue.

        This ends the issue's review, which would otherwise go on after a merge into the release branch, for
        example.
        """
        stage = self.scene.lab.stage
        number = self.scene.lab.issue(self.scene.issue).at.number
        for pull in self.scene.pulls:
            if pull.open:
                self._perform_and_record(acts.CloseIssue(USER, API, pull.at.number))
        for act in (acts.CloseIssue, acts.ReopenIssue):
            stage.clock.leap(Instant(stage.clock() + 60_000))
            self._perform_and_record(act(USER, API, number))
            await stage.rest()

    def _act_on_pull_request(self, pull: Issue) -> None:
        """Retarget, merge, close or reopen the pull request, or delete its branch, at random."""
        scene = self.scene
        target = (REVIEWER, API, pull.at.number)
        if not pull.open:
            self._perform_and_record(scene.dice.choice([acts.ReopenIssue(*target), acts.DeleteBranch(*target)]))
            return
        if branch_of(pull).draft:
            scene.lab.act(acts.MarkReady(*target))
        base = scene.store.default_branch(scene.repo) if branch_of(pull).into == RELEASE_BRANCH else RELEASE_BRANCH
        choices: list[acts.Act] = [
            acts.EditIssue(*target, base=base),
            acts.MergePull(*target, squash=scene.happens(0.7)),
            acts.CloseIssue(*target),
            acts.DeleteBranch(*target),
        ]
        self._perform_and_record(scene.dice.choices(choices, weights=[3, 3, 2, 1])[0])

    def _perform_and_record(self, act: acts.Act) -> None:
        self.scene.lab.act(act)
        self.scene.story.append(f"  a person: {act}".replace(f"repo={API!r}, ", ""))

    def _change_branch(self, branch: str, step: Callable[[str, Commit], None]) -> None:
        """Apply ``step`` to the branch if it exists, and add the changed files to the story."""
        if old_tip := self.scene.find_tip(branch):
            step(branch, self.scene.store.commits[old_tip])
            changed = changes(self.scene.store, old_tip, self.scene.find_tip(branch) or old_tip)
            self.scene.story.append(f"  a person: {step.__name__} on {branch}: {changed}")

    def _add_file(self, branch: str, tip: Commit) -> None:
        word = self.scene.make_unique_word("person")
        self._push_commit(branch, tip.sha, {f"{word}.txt": f"{word}\n".encode()})

    def _append_to_contested_file(self, branch: str, tip: Commit) -> None:
        line = f"{self.scene.make_unique_word('person')}\n".encode()
        path = self.scene.contested
        self._push_commit(branch, tip.sha, {path: tip.files.get(path, b"") + line})

    def _remove_file(self, branch: str, tip: Commit) -> None:
        scene = self.scene
        paths = sorted(tip.files) if tip.files and scene.happens(0.4) else [scene.contested]
        self._push_commit(branch, tip.sha, {scene.dice.choice(paths): None})

    def _amend_newest_commit(self, branch: str, tip: Commit) -> None:
        """Force-push the newest commit without one of its changes."""
        if tip.parent:
            paths = [*changes(self.scene.store, tip.parent, tip.sha)]
            self.scene.dice.shuffle(paths)
            self._push_commit(branch, tip.parent, {path: tip.files.get(path) for path in paths[1:]})

    def _drop_newest_commit(self, branch: str, tip: Commit) -> None:
        """Remove the branch's newest commit by a force-push.

        To git, a later push that restores the commit is a fast-forward.
        """
        if tip.parent:
            self._move_branch(branch, tip.parent)

    def _push_commit(self, branch: str, parent: str, files: Mapping[str, bytes | None]) -> None:
        scene = self.scene
        draft = Draft(scene.repo, parent, branch, "", files, scene.make_unique_word("commit"))
        scene.lab.stage.world.store, new_commit = commit(scene.store, self._make_reviewer_stamp(), draft)
        self._move_branch(branch, new_commit.sha)

    def _move_branch(self, branch: str, sha: str) -> None:
        stage = self.scene.lab.stage
        change = receive(self.scene.store, self._make_reviewer_stamp(), Ref(self.scene.repo, branch), sha)
        stage.world.record(PUSHED, change, stage.clock())
        stage.box.touched()

    def _make_reviewer_stamp(self) -> Stamp:
        """Return the author and time for a change that the reviewer makes now."""
        return Stamp(self.scene.store.logins[REVIEWER], self.scene.lab.stage.clock())
