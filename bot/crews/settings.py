"""Settings of crews: the model, its limits and costs, and the processes."""

import re
from base64 import b64encode
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import unquote, urlsplit

from bot.record.draft import ModelUsage
from bot.vocabulary import Duration

EXTRACTIVE = "extractive"
"""Means no model: no crew runs, and words are compared."""
UNBOUNDED = 2**53 - 1
"""Means that an allowance has no limit."""
RUN = ModelUsage(calls=24, tokens=200_000, millis=300_000, micros=UNBOUNDED)
DAY = ModelUsage(calls=480, tokens=4_000_000, millis=7_200_000, micros=UNBOUNDED)
"""Default limits for the use of a model: in one run, and in all runs of a day."""
SPLIT_RUN = ModelUsage(calls=48, tokens=1_000_000, millis=1_800_000, micros=UNBOUNDED)
"""The default limits of a split that reads code. One that does not gets only the time.

They have room for a planner that calls twenty tools one by one, each time sending all that it has read, and then
writes four whole answers at 20 tokens a second.
"""
HIDDEN = "(removed)"
"""Replaces a secret in a text."""
_NO_SECRET = re.compile(r"[a-zA-Z]{0,11}|[0-9]{0,11}|.{0,3}")
"""Keys that people set for a server that needs none, such as ``none`` or ``test``; they occur in many texts."""
_LOGIN = re.compile(r"(?<=://)[^\s/@]+(?=@)")
"""The user name and the password in an address, such as a proxy's."""


@dataclass(frozen=True, slots=True)
class Price:
    """Millionths of a dollar per million tokens, of the prompt and of the answer."""

    prompt: int
    answer: int

    def of(self, prompt_tokens: int, answer_tokens: int) -> int:
        """In millionths of a dollar, rounded up."""
        return -(-(prompt_tokens * self.prompt + answer_tokens * self.answer) // 1_000_000)


@dataclass(frozen=True, slots=True)
class Model:
    """``name``: ``extractive``, or ``provider/name`` as in CrewAI. ``price`` is None if the cost is not known.

    ``base_url`` may contain a user name and a password, which are then sent instead of the key; ``address`` is without
    them. ``timeout``: the longest silence in a call. ``context``: the most tokens of prompt and answer together.
    ``answer_tokens``: the maximum length of an answer. ``attempts``: how often a call is tried if it fails for a
    temporary reason. ``record``: the folder in which every answer is stored; ``replay``: the folder from which all
    answers are taken. The files in both contain people's texts.
    """

    name: str = EXTRACTIVE
    base_url: str | None = field(default=None, repr=False)
    key: str | None = field(default=None, repr=False)
    price: Price | None = None
    timeout: Duration = Duration(60_000)
    context: int = 128_000
    answer_tokens: int = 4_000
    attempts: int = 3
    record: str | None = None
    replay: str | None = None

    def longest_answer(self, *, reasons: bool) -> int:
        """In tokens. A model that reasons first spends most of them on that."""
        return 4 * self.answer_tokens if reasons else self.answer_tokens

    def longest_silence(self, *, reasons: bool) -> int:
        """In milliseconds. Some servers send nothing while their model reasons."""
        return 2 * self.timeout if reasons else self.timeout

    @property
    def unpriced(self) -> bool:
        """Whether a budget in dollars cannot be checked."""
        return self.name != EXTRACTIVE and self.price is None

    @property
    def address(self) -> str:
        parts = urlsplit(self.base_url or "")
        return parts._replace(netloc=parts.netloc.rpartition("@")[2]).geturl()

    def without_secrets(self, text: str) -> str:
        """``text`` without the key and the password, which a provider may quote in errors and answers."""
        for secret in sorted(self.secrets(), key=len, reverse=True):
            text = text.replace(secret, HIDDEN)
        return _LOGIN.sub(HIDDEN, text)

    def secrets(self) -> set[str]:
        """The key and the password, in every form in which they are sent."""
        login = urlsplit(self.base_url or "").netloc.rpartition("@")[0]
        user, _, password = login.partition(":")
        sent = b64encode(f"{unquote(user)}:{unquote(password)}".encode()).decode()
        given = {self.key or "", password, unquote(password), sent if login else ""}
        return {secret for secret in given if not _NO_SECRET.fullmatch(secret)}


@dataclass(frozen=True, slots=True)
class CrewSettings:
    """``python``: the interpreter that has CrewAI. ``deadline``: of one run. ``start``: time limit to import CrewAI.

    ``run`` and ``day``: limits for the use of the model, in one run and in all runs of a day. The caller keeps track of
    the day's; what is left of it goes into :attr:`bot.crews.port.Job.allowance`. ``idle``: how long CrewAI stays loaded
    after the last run: it takes about 190 MB, and seconds to start. ``background``: crews run only on idle cores.
    ``environment``: the only variables of the bot's environment that crews get.
    """

    python: Path
    model: Model = Model()
    run: ModelUsage = RUN
    day: ModelUsage = DAY
    deadline: Duration = Duration(180_000)
    split_run: ModelUsage | None = None
    """Replaces ``run`` for a split."""
    split_deadline: Duration | None = None
    """Replaces ``deadline`` for a split."""
    start: Duration = Duration(1_800_000)
    at_once: int = 2
    idle: Duration = Duration(600_000)
    background: bool = True
    reads_code: bool = False
    """Whether a split may send code and the plan's comments to the model."""
    environment: tuple[tuple[str, str], ...] = field(default=(), repr=False)
