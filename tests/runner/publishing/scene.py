"""The state that the fake agent, the simulated people and the checks share during one random test run.

Nobody writes the same line twice, so a removed line that reappears must have been restored by the runner.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from itertools import count
from random import Random

from bot.basics.vocabulary import RepoId, RepoName
from bot.lab.runs.lab import OWNER, Lab
from bot.lab.sandbox.model.commits import tip_of
from bot.lab.sandbox.model.records import Issue, Ref
from bot.lab.sandbox.model.store import Store

API = RepoName(OWNER, "api")
KEY = "q7Zk2-key-of-the-model-9Xw4"
"""The model's API key, a secret that the runner knows."""
FOREIGN_KEY = "only-push-protection-knows-this"
"""A secret that the runner does not know, and that only GitHub's push protection detects."""
SHARED_FILE = "shared.txt"

Files = Mapping[str, bytes]


def list_lines(files: Files) -> set[bytes]:
    """Return the set of all lines in all the files."""
    return {line for content in files.values() for line in content.splitlines()}


@dataclass
class Scene:
    """The shared state of one random test run: the lab, the random generator, the issue and what has happened
    so far.
    """

    lab: Lab
    dice: Random
    issue: str
    is_calm: bool = False
    """Whether random mishaps are turned off, so that people no longer interfere and the agent makes no mistakes."""
    contested: str = SHARED_FILE
    """The file that the agent edited last. People prefer to change this file, which causes conflicts."""
    story: list[str] = field(default_factory=list)
    """One line for each thing that has happened. The test prints them to explain a failure."""
    tested: list[Files] = field(default_factory=list)
    """The workspace's files at each time when the tests passed."""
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

    def make_unique_word(self, author: str) -> str:
        """Return a word, such as ``agent-7``, that has not been used in this test run."""
        return f"{author}-{next(self._numbers)}"

    def happens(self, chance: float) -> bool:
        """Return True with probability ``chance``, or always False once mishaps are turned off."""
        return not self.is_calm and self.dice.random() < chance
