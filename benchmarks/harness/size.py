"""How long a run takes. The figures of ``docs/dev/benchmarks.md`` need ``FULL``; ``TINY`` only shows that all runs."""

from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True, slots=True)
class Size:
    """``folder``: where ledgers are written; it must be on a real disk, or syncs mean nothing. None: the system's."""

    repetitions: int = 5
    seconds: float = 4.0
    prepared: int = 20_000
    syncs: int = 200
    commands: int = 60
    tempo: float = 1.0
    events: int = 1_000_000
    acts: int = 1_000
    commits: int = 10_240
    drafts: int = 20
    dependants: int = 1_000
    fanouts: tuple[tuple[int, int], ...] = ((1, 198), (100, 50), (1_000, 10))
    """Numbers of readers, each with a number of messages."""
    items: int = 10_000
    agents: tuple[int, ...] = (10, 100, 1_000)
    kills: int = 20
    notes: int = 400
    """Of the smallest session. 100 times as many nearly fill one."""
    scanned: int = 1_350
    """Items in each of the two repositories of ``scan``."""
    repositories: tuple[int, ...] = (50, 100, 200)
    changed_repositories: tuple[int, ...] = (22, 200)
    """The sizes of the account in ``everywhere`` and ``look``."""
    planned: int = 200
    """Issues in the plan of ``run``."""
    reviewed: int = 40
    """Issues in its plan whose person looks only now and then."""
    diffs: tuple[tuple[int, int], ...] = ((10, 500), (10, 50_000), (1_000, 50_000))
    """Numbers of changed files in ``push-check``, each with the number of all files."""
    compared_tests: int = 100_000
    """Tests in each report of ``comparison``."""
    repository: Path | None = None
    """The clone whose newest commit ``commit-test`` tests. Without one, it invents a project with one test."""
    agent_seconds: float = 20.0
    """How long a slow agent or reviewer of ``whole-path`` takes."""
    case: str | None = None
    """The only case of ``whole-path`` to run."""
    tracker_items: tuple[int, ...] = (100, 2_000, 20_000)
    """The sizes of the tracker in ``everyday``."""
    parts: tuple[str, ...] = ()
    """The only parts of ``everyday`` to run."""
    built: Path | None = None
    """Where ``everyday`` keeps the installation of each size for later runs."""
    folder: Path | None = None
    is_tiny: bool = False
    """Whether ``--tiny`` chose this size. A comparison of revisions passes that flag on."""


FULL = Size()
TINY = Size(
    is_tiny=True,
    repetitions=1,
    seconds=0.2,
    prepared=50,
    syncs=5,
    commands=2,
    tempo=0.1,
    events=2_000,
    acts=2,
    commits=256,
    drafts=3,
    dependants=20,
    fanouts=((3, 2),),
    items=100,
    agents=(3,),
    kills=1,
    notes=2,
    scanned=20,
    tracker_items=(30,),
    repositories=(2, 4),
    changed_repositories=(2,),
    planned=6,
    agent_seconds=0.2,
    reviewed=4,
    compared_tests=1_000,
    diffs=((2, 10), (2, 100), (10, 100)),
)
