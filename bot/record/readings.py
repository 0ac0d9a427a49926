"""Defines what the bot and a runner tell each other about a reading.

In a reading, a profile's agent reads scratch checkouts, publishes nothing, and answers in one file.
"""

from bot.basics.record import Record
from bot.record.draft import CrewFault

PLANNING_KIND = "planning"
DRAFTING_KIND = "drafting"
PROPOSAL_KINDS = (PLANNING_KIND, DRAFTING_KIND)
"""The kinds of jobs whose subject is a draft."""
ANSWER_FILE = "ecos-answer.json"
INPUT_FOLDER = "ecos-input"
"""The folder beside the checkouts that has the other files for the agent."""
MAX_ANSWER_BYTES = 200_000


class ReadingCheckout(Record):
    """A repository whose files the agent finds in ``folder``."""

    repository: str
    id: int
    folder: str
    commit: str = ""
    """A commit on a runner's branch, which comes with its diff. Without it, the base branch is read."""

    @property
    def diff_file(self) -> str:
        return f"{INPUT_FOLDER}/{self.folder}.diff"


class InputFile(Record):
    name: str
    text: str


class ReadingJob(Record):
    """What the agent of ``profile`` gets to read for the issue ``item``."""

    name: str
    profile: str
    item: str
    checkouts: tuple[ReadingCheckout, ...]
    files: tuple[InputFile, ...]
    shareable_repositories: tuple[str, ...]
    """All repositories whose files the readers of ``item`` may see."""


class ReadingInput(Record):
    """The runner's next step: to run the agent with ``prompt``, or else to find what ``texts`` quote."""

    number: int
    prompt: str = ""
    texts: tuple[str, ...] = ()


class PlanningInput(Record):
    """One input of a planning or drafting job. It is complete, since another runner may take over at any step."""

    reading: ReadingJob
    step: ReadingInput


class FoundQuotes(Record):
    """The words that texts share with a repository, or with ``None``, with files of the runner's machine."""

    repository_id: int | None
    phrases: tuple[str, ...]


class ReadingResult(Record):
    """What came of the input ``number``."""

    number: int
    answer: str = ""
    quotes: tuple[FoundQuotes, ...] = ()
    fault: CrewFault | None = None
    detail: str = ""
    """The fault in words for the operator. They may name folders of the runner's machine."""
    missing_checkouts: tuple[int, ...] = ()
    """The ids of the repositories whose code the agent did not get."""
