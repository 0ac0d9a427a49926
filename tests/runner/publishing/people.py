"""People who act at random on the issue's pull request, its branch and its base."""

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass

from bot.lab.runs.git_server import PUSHED
from bot.lab.runs.lab import REVIEWER, USER
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.code import receive
from bot.lab.sandbox.model.commits import Draft, changes, commit
from bot.lab.sandbox.model.records import Commit, Issue, Ref, Stamp
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.shapes.pull import branch_of
from bot.vocabulary import Instant
from tests.runner.publishing.scene import API, SHARED, Scene

RELEASE = "release/1"


@dataclass
class People:
    scene: Scene

    def begin(self) -> None:
        """Give the repository a file, and a release branch that differs from the default branch."""
        first = self.scene.lab.act(acts.WriteFile(REVIEWER, API, SHARED, "first\n")).content
        self._commit(RELEASE, first, {"release.txt": b"release\n"})
        self._change(self.scene.store.default_branch(self.scene.repo), self._add_file)

    def interfere(self, chance: float) -> None:
        """Act on the pull request, on its branch, or on a base."""
        scene = self.scene
        while scene.happens(chance):
            if not scene.pulls or scene.happens(0.3):
                default = scene.store.default_branch(scene.repo)
                self.push_to(scene.dice.choice([default, default, RELEASE]))
            elif scene.happens(0.55):
                self.push_to(branch_of(scene.pulls[-1]).ref.name)
            else:
                with suppress(Refusal):  # such as a merge with conflicts
                    self._decide(scene.pulls[-1])

    def push_to(self, branch: str) -> None:
        steps = [self._add_file, self._edit, self._remove_file, self._amend, self._rewind]
        self._change(branch, self.scene.dice.choices(steps, weights=[1, 2, 2, 1, 2])[0])

    def ask_for_work(self) -> None:
        scene = self.scene
        issue = scene.lab.issue(scene.issue)
        if not issue.open:
            self._act(acts.ReopenIssue(USER, API, issue.at.number))
        scene.lab.comment(scene.issue, "Please go on.")
        for pull in scene.pulls:
            if pull.open:
                scene.lab.act(acts.Comment(USER, API, pull.at.number, "/ecos repair\nAdd a file."))

    async def start_over(self) -> None:
        """Close everything, and reopen the issue. That ends its review, as after a merge into the release branch."""
        stage = self.scene.lab.stage
        number = self.scene.lab.issue(self.scene.issue).at.number
        for pull in self.scene.pulls:
            if pull.open:
                self._act(acts.CloseIssue(USER, API, pull.at.number))
        for act in (acts.CloseIssue, acts.ReopenIssue):
            stage.clock.leap(Instant(stage.clock() + 60_000))
            self._act(act(USER, API, number))
            await stage.rest()

    def _decide(self, pull: Issue) -> None:
        scene = self.scene
        target = (REVIEWER, API, pull.at.number)
        if not pull.open:
            self._act(scene.dice.choice([acts.ReopenIssue(*target), acts.DeleteBranch(*target)]))
            return
        if branch_of(pull).draft:
            scene.lab.act(acts.MarkReady(*target))
        base = (
            scene.store.default_branch(scene.repo) if branch_of(pull).into == RELEASE else RELEASE
        )
        choices: list[acts.Act] = [
            acts.EditIssue(*target, base=base),
            acts.MergePull(*target, squash=scene.happens(0.7)),
            acts.CloseIssue(*target),
            acts.DeleteBranch(*target),
        ]
        self._act(scene.dice.choices(choices, weights=[3, 3, 2, 1])[0])

    def _act(self, act: acts.Act) -> None:
        self.scene.lab.act(act)
        self.scene.story.append(f"  a person: {act}".replace(f"repo={API!r}, ", ""))

    def _change(self, branch: str, step: Callable[[str, Commit], None]) -> None:
        if before := self.scene.find_tip(branch):
            step(branch, self.scene.store.commits[before])
            changed = changes(self.scene.store, before, self.scene.find_tip(branch) or before)
            self.scene.story.append(f"  a person: {step.__name__} on {branch}: {changed}")

    def _add_file(self, branch: str, tip: Commit) -> None:
        word = self.scene.invent_word("person")
        self._commit(branch, tip.sha, {f"{word}.txt": f"{word}\n".encode()})

    def _edit(self, branch: str, tip: Commit) -> None:
        line = f"{self.scene.invent_word('person')}\n".encode()
        path = self.scene.contested
        self._commit(branch, tip.sha, {path: tip.files.get(path, b"") + line})

    def _remove_file(self, branch: str, tip: Commit) -> None:
        scene = self.scene
        paths = sorted(tip.files) if tip.files and scene.happens(0.4) else [scene.contested]
        self._commit(branch, tip.sha, {scene.dice.choice(paths): None})

    def _amend(self, branch: str, tip: Commit) -> None:
        """Force-push the newest commit without one of its changes."""
        if tip.parent:
            paths = [*changes(self.scene.store, tip.parent, tip.sha)]
            self.scene.dice.shuffle(paths)
            self._commit(branch, tip.parent, {path: tip.files.get(path) for path in paths[1:]})

    def _rewind(self, branch: str, tip: Commit) -> None:
        """Force-push the newest commit away. To git, a push that brings it back is a fast-forward."""
        if tip.parent:
            self._move(branch, tip.parent)

    def _commit(self, branch: str, parent: str, files: Mapping[str, bytes | None]) -> None:
        scene = self.scene
        draft = Draft(scene.repo, parent, branch, "", files, scene.invent_word("commit"))
        scene.lab.stage.world.store, made = commit(scene.store, self._stamp(), draft)
        self._move(branch, made.sha)

    def _move(self, branch: str, sha: str) -> None:
        stage = self.scene.lab.stage
        change = receive(self.scene.store, self._stamp(), Ref(self.scene.repo, branch), sha)
        stage.world.record(PUSHED, change, stage.clock())
        stage.box.touched()

    def _stamp(self) -> Stamp:
        return Stamp(self.scene.store.logins[REVIEWER], self.scene.lab.stage.clock())
