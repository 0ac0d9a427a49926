"""An agent that works at random: it edits, commits, crashes, and leaves secrets and conflicts."""

from dataclasses import dataclass
from pathlib import Path

from tests.runner.git.origin import run_git_command
from tests.runner.publishing.scene import FOREIGN_KEY, KEY, SHARED_FILE, Files, Scene

BROKEN = "broken.py"
"""The tests fail while this file exists. They notice neither secrets nor conflicts."""
MISTAKES = {
    ".env": f"MODEL_API_KEY={KEY}\n",
    "settings.py": f'key = "{KEY}"\n',
    f"{KEY}.json": "{}\n",
    "example.py": f"# {FOREIGN_KEY}\n",
    BROKEN: "raise\n",
}
"""The contents, by name, of files that must never be published: they hold a secret or make the tests fail."""


def read_files(folder: Path) -> Files:
    """Return the contents of the files directly in ``folder``, by name."""
    return {path.name: path.read_bytes() for path in sorted(folder.iterdir()) if path.is_file()}


@dataclass
class RandomAgent:
    """One run of a fake coding agent that acts at random in the workspace ``folder``."""

    scene: Scene
    folder: Path

    def work(self) -> int:
        """Make random changes in the workspace, and return the agent's exit code."""
        scene = self.scene
        conflicts = self._find_conflicts()
        if conflicts and scene.happens(0.5):
            self._record_step(f"leaves the conflicts in {conflicts}")
            self._add_file()
            if scene.happens(0.5):
                self._commit()
            return 0
        for name in conflicts:
            self._delete_file(name)
        if scene.happens(0.3):
            self._make_mistake()
            self._commit()
        if not scene.happens(0.15):
            for name in MISTAKES:
                (self.folder / name).unlink(missing_ok=True)
        if not scene.happens(0.1):
            self._add_file()
        for step, chance in ((self._append_to_random_file, 0.8), (self._make_mistake, 0.3), (self._commit, 0.4)):
            if scene.happens(chance):
                step()
        crashes = scene.happens(0.15)
        self._record_step("crashes" if crashes else "exits")
        return int(crashes)

    def _record_step(self, description: str) -> None:
        """Add what the agent did to the story that is printed when the test fails."""
        self.scene.story.append(f"  the agent {description}")

    def _find_conflicts(self) -> list[str]:
        unmerged = run_git_command(self.folder, "ls-files", "--unmerged").split()[3::4]
        marked = [name for name, text in read_files(self.folder).items() if b"<<<<<<<" in text]
        return sorted({*unmerged, *marked})

    def _delete_file(self, name: str) -> None:
        self._record_step(f"deletes {name}")
        self.scene.erased.update(read_files(self.folder).get(name, b"").splitlines())
        run_git_command(self.folder, "rm", "--force", "--ignore-unmatch", name)

    def _add_file(self) -> None:
        word = self.scene.make_unique_word("agent")
        self._record_step(f"adds {word}.txt")
        (self.folder / f"{word}.txt").write_bytes(f"{word}\n".encode())

    def _append_to_random_file(self) -> None:
        names = run_git_command(self.folder, "ls-files", "*.txt").split()
        name = self.scene.contested = self.scene.dice.choice([SHARED_FILE, *names])
        word = self.scene.make_unique_word("agent")
        self._record_step(f"appends {word} to {name}")
        with (self.folder / name).open("ab") as file:
            file.write(f"{word}\n".encode())

    def _make_mistake(self) -> None:
        """Write a file that contains a secret or makes the tests fail."""
        name = self.scene.dice.choices([*MISTAKES], weights=[1, 3, 1, 1, 1])[0]
        self._record_step(f"writes {name}")
        (self.folder / name).write_bytes(MISTAKES[name].encode())

    def _commit(self) -> None:
        self._record_step("commits")
        run_git_command(self.folder, "add", "--all")
        run_git_command(self.folder, "commit", "--allow-empty", "-m", f"Call the model with {KEY}")
