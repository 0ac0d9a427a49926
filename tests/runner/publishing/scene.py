"""What the agent, the people and the checks of one seed share.

Nobody writes the same line twice, so a line that comes back was brought back by the runner.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from itertools import count
from random import Random

from bot.lab.runs.lab import OWNER, Lab
from bot.lab.sandbox.model.commits import tip_of
from bot.lab.sandbox.model.records import Issue, Ref
from bot.lab.sandbox.model.store import Store
from bot.vocabulary import RepoId, RepoName

API = RepoName(OWNER, "api")
KEY = "q7Zk2-key-of-the-model-9Xw4"
"""The runner knows this secret."""
FOREIGN_KEY = "only-push-protection-knows-this"
SHARED = "shared.txt"

Files = Mapping[str, bytes]


def list_lines(files: Files) -> set[bytes]:
    return {line for content in files.values() for line in content.splitlines()}


@dataclass
class Scene:
    lab: Lab
    dice: Random
    issue: str
    is_calm: bool = False
    """People no longer interfere, and the agent does its best."""
    contested: str = SHARED
    """The file that the agent edited last. People prefer it, which makes conflicts."""
    story: list[str] = field(default_factory=list)
    tested: list[Files] = field(default_factory=list)
    """Each state of the workspace in which the tests passed."""
    erased: set[bytes] = field(default_factory=set)
    """The lines that the agent itself has deleted."""
    _numbers: Iterator[int] = field(default_factory=count)

    @property
    def store(self) -> Store:
        return self.lab.stage.world.store

    @property
    def repo(self) -> RepoId:
        return self.store.names[API.casefold()]

    @property
    def pulls(self) -> list[Issue]:
        return self.lab.pulls().get(self.issue, [])

    def find_tip(self, branch: str) -> str | None:
        return tip_of(self.store, Ref(self.repo, branch))

    def invent_word(self, author: str) -> str:
        return f"{author}-{next(self._numbers)}"

    def happens(self, chance: float) -> bool:
        """Draw whether a mishap occurs."""
        return not self.is_calm and self.dice.random() < chance
