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

from bot.system.files import replace_file
from bot.system.private_files import make_private_folder, write_private_file


@dataclass(frozen=True, slots=True)
class Answered:
    """A model's answer and what it used: tokens of the prompt and of the answer, and milliseconds.

    ``calls``: id, name and arguments of each tool to call. ``refused``: what the server refused; ``text`` is
    then its error.
    """

    text: str
    prompt_tokens: int = 0
    answer_tokens: int = 0
    millis: int = 0
    calls: Sequence[Sequence[str]] = field(default_factory=list)
    refused: str = ""


class Missing(Exception):
    """The folder does not have the answer. The message is one line for people."""


class Tape:
    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._times: Counter[str] = Counter()

    def name(self, model: str, prompt: str) -> str:
        """The name of the next answer to ``prompt``. Call it once per question, both to record and to replay."""
        digest = sha256(f"{model}\0{prompt}".encode()).hexdigest()[:32]
        self._times[digest] += 1
        return f"{digest}-{self._times[digest]}"

    def record(self, name: str, answered: Answered) -> None:
        """Write the file atomically. Raises OSError."""
        make_private_folder(self._folder)
        part = self._folder / f"{name}.{os.getpid()}.part"
        write_private_file(part, json.dumps(asdict(answered)))
        replace_file(part, self._folder / f"{name}.json")

    def replay(self, name: str) -> Answered:
        """Raises :class:`Missing`."""
        try:
            return Answered(**json.loads((self._folder / f"{name}.json").read_text("utf-8")))
        except (OSError, ValueError, TypeError):
            raise Missing(f"no answer is kept as {name}.json") from None
