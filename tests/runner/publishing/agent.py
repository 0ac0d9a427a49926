"""An agent that works at random: it edits, commits, crashes, and leaves secrets and conflicts."""

from dataclasses import dataclass
from pathlib import Path

from tests.runner.git.origin import git
from tests.runner.publishing.scene import FOREIGN_KEY, KEY, SHARED, Files, Scene

BROKEN = "broken.py"
"""The tests fail while this file exists. They notice neither secrets nor conflicts."""
MISTAKES = {
    ".env": f"MODEL_API_KEY={KEY}\n",
    "settings.py": f'key = "{KEY}"\n',
    f"{KEY}.json": "{}\n",
    "example.py": f"# {FOREIGN_KEY}\n",
    BROKEN: "raise\n",
}


def read_files(folder: Path) -> Files:
    return {path.name: path.read_bytes() for path in sorted(folder.iterdir()) if path.is_file()}


@dataclass
class Agent:
    """One start of the agent in the workspace ``folder``."""

    scene: Scene
    folder: Path

    def work(self) -> int:
        """Return the exit code."""
        scene = self.scene
        conflicts = self._find_conflicts()
        if conflicts and scene.happens(0.5):
            self._tell(f"leaves the conflicts in {conflicts}")
            self._add_file()
            if scene.happens(0.5):
                self._commit()
            return 0
        for name in conflicts:
            self._delete(name)
        if scene.happens(0.3):
            self._make_mistake()
            self._commit()
        if not scene.happens(0.15):
            for name in MISTAKES:
                (self.folder / name).unlink(missing_ok=True)
        if not scene.happens(0.1):
            self._add_file()
        for step, chance in ((self._edit, 0.8), (self._make_mistake, 0.3), (self._commit, 0.4)):
            if scene.happens(chance):
                step()
        crashes = scene.happens(0.15)
        self._tell("crashes" if crashes else "exits")
        return int(crashes)

    def _tell(self, what: str) -> None:
        self.scene.story.append(f"  the agent {what}")

    def _find_conflicts(self) -> list[str]:
        unmerged = git(self.folder, "ls-files", "--unmerged").split()[3::4]
        marked = [name for name, text in read_files(self.folder).items() if b"<<<<<<<" in text]
        return sorted({*unmerged, *marked})

    def _delete(self, name: str) -> None:
        self._tell(f"deletes {name}")
        self.scene.erased.update(read_files(self.folder).get(name, b"").splitlines())
        git(self.folder, "rm", "--force", "--ignore-unmatch", name)

    def _add_file(self) -> None:
        word = self.scene.invent_word("agent")
        self._tell(f"adds {word}.txt")
        (self.folder / f"{word}.txt").write_bytes(f"{word}\n".encode())

    def _edit(self) -> None:
        names = git(self.folder, "ls-files", "*.txt").split()
        name = self.scene.contested = self.scene.dice.choice([SHARED, *names])
        word = self.scene.invent_word("agent")
        self._tell(f"appends {word} to {name}")
        with (self.folder / name).open("ab") as file:
            file.write(f"{word}\n".encode())

    def _make_mistake(self) -> None:
        name = self.scene.dice.choices([*MISTAKES], weights=[1, 3, 1, 1, 1])[0]
        self._tell(f"writes {name}")
        (self.folder / name).write_bytes(MISTAKES[name].encode())

    def _commit(self) -> None:
        self._tell("commits")
        git(self.folder, "add", "--all")
        git(self.folder, "commit", "--allow-empty", "-m", f"Call the model with {KEY}")
