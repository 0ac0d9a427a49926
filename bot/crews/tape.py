"""Records every answer of a model in a folder, by the question, and replays it from there.

The same question may have different answers in one run, so each name includes a counter. The files contain people's
texts: only the user who runs ecos can read them, and they are not deleted when a text is erased.
"""

import json
import os
from collections import Counter
from collections.abc import Sequence
from dataclasses import asdict, dataclass, field
from hashlib import sha256
from pathlib import Path

from bot.crews.llm.errors import ModelCallFailed
from bot.system.files import replace_file
from bot.system.private_files import make_private_folder, write_private_file


@dataclass(frozen=True, slots=True)
class ModelAnswer:
    """A model's answer and what it used: tokens of the prompt and of the answer, and milliseconds."""

    text: str
    prompt_tokens: int = 0
    answer_tokens: int = 0
    millis: int = 0
    calls: Sequence[Sequence[str]] = field(default_factory=list)
    """The id, name and arguments of each tool that the model wants to call."""
    reasoning: str = ""
    """What the model thought before it called them, if the server sent that apart."""
    signatures: str = ""
    """The fields of its message that must go back unchanged with these calls, as JSON."""
    is_cut_off: bool = False
    """Whether the server ended the answer at a limit of tokens."""
    refused: str = ""
    """The part of the request that the server refused, if any. ``text`` is then the server's error."""


class RecordingMissing(ModelCallFailed):
    """Raised if the folder has no recording of the answer to replay."""


class AnswerTape:
    """A folder of recorded answers of a model, with one JSON file for each."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._count_by_digest: Counter[str] = Counter()

    def allocate_name(self, model: str, prompt: str) -> str:
        """Return the file name, without its suffix, for the next answer to ``prompt``.

        Call it once per question, both to record and to replay.
        """
        digest = sha256(f"{model}\0{prompt}".encode()).hexdigest()[:32]
        self._count_by_digest[digest] += 1
        return f"{digest}-{self._count_by_digest[digest]}"

    def record(self, name: str, answer: ModelAnswer) -> None:
        """Store ``answer`` under ``name``, writing the file atomically. Raises :class:`ModelCallFailed`."""
        temporary_file = self._folder / f"{name}.{os.getpid()}.part"
        try:
            make_private_folder(self._folder)
            write_private_file(temporary_file, json.dumps(asdict(answer)))
            replace_file(temporary_file, self._folder / f"{name}.json")
        except OSError as error:
            raise ModelCallFailed(f"the answer cannot be recorded in ECOS_LLM_RECORD: {error.strerror}") from None

    def replay(self, name: str) -> ModelAnswer:
        """Return the answer that was recorded under ``name``. Raises :class:`RecordingMissing`."""
        try:
            return ModelAnswer(**json.loads((self._folder / f"{name}.json").read_text("utf-8")))
        except OSError, ValueError, TypeError:
            raise RecordingMissing(f"no answer is kept as {name}.json") from None
