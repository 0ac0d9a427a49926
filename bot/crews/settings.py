"""Defines the settings of crews: the model, its limits and costs, and the processes."""

import re
from base64 import b64encode
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import unquote, urlsplit

from bot.basics.vocabulary import Duration
from bot.record.draft import ModelUsage

EXTRACTIVE = "extractive"
"""The model name that stands for no model: no crew runs, and pairs are found by comparing words."""
UNBOUNDED = 2**53 - 1
"""The amount that stands for "no limit" in an allowance."""
DEFAULT_RUN_BUDGET = ModelUsage(calls=24, tokens=200_000, millis=300_000, micros=UNBOUNDED)
"""The default limits for the use of a model in one crew run."""
DEFAULT_DAY_BUDGET = ModelUsage(calls=480, tokens=4_000_000, millis=7_200_000, micros=UNBOUNDED)
"""The default limits for the use of a model in all crew runs of a day."""
DEFAULT_SPLIT_BUDGET = ModelUsage(calls=48, tokens=1_000_000, millis=1_800_000, micros=UNBOUNDED)
"""The default limits of a split that reads code. A split that reads no code gets only this time limit.

The limits have room for a planner that calls twenty tools one by one, each time sending all that it has read,
and then writes four whole answers at 20 tokens a second.
"""
SECRET_PLACEHOLDER = "(removed)"
"""The text that replaces a secret."""
_DUMMY_KEY = re.compile(r"[a-zA-Z]{0,11}|[0-9]{0,11}|.{0,3}")
"""Matches keys that people set for a server that needs none, such as ``none`` or ``test``.

They are not treated as secrets, since they occur in many texts.
"""
_URL_CREDENTIALS = re.compile(r"(?<=://)[^\s/@]+(?=@)")
"""Matches the user name and the password in an address, such as a proxy's."""


@dataclass(frozen=True, slots=True)
class TokenPrice:
    """The price of a model's prompt tokens and answer tokens, in millionths of a dollar per million tokens."""

    prompt: int
    answer: int

    def compute_cost(self, prompt_tokens: int, answer_tokens: int) -> int:
        """Return the cost of one model call in millionths of a dollar, rounded up."""
        return -(-(prompt_tokens * self.prompt + answer_tokens * self.answer) // 1_000_000)


@dataclass(frozen=True, slots=True)
class ModelSettings:
    """The language model that crews use, with its address, key, price and limits."""

    name: str = EXTRACTIVE
    """Either ``extractive``, or ``provider/name`` as in CrewAI."""
    base_url: str | None = field(default=None, repr=False)
    """The model's address. It may contain a user name and a password, which are then sent instead of the key."""
    key: str | None = field(default=None, repr=False)
    price: TokenPrice | None = None
    """The model's price, or None if it is not known."""
    timeout: Duration = Duration(60_000)
    """The longest time that the model may be silent in a call."""
    context: int = 128_000
    """The maximum number of tokens of prompt and answer together."""
    answer_tokens: int = 4_000
    """The maximum length of an answer."""
    attempts: int = 3
    """How often a call is tried if it fails for a temporary reason."""
    record: str | None = None
    """The folder in which every answer is stored. Its files contain people's texts."""
    replay: str | None = None
    """The folder from which all answers are taken. Its files contain people's texts."""
    missing_key_reason: str = ""
    """Why there is no key although the settings name one. It is for the operator."""

    def get_max_answer_tokens(self, *, reasons: bool) -> int:
        """Return the maximum length of an answer in tokens.

        A model that reasons gets four times as many, since it spends most of them on reasoning.
        """
        return 4 * self.answer_tokens if reasons else self.answer_tokens

    def fit_answer_tokens(self, free_tokens: int, *, reasons: bool) -> int:
        """Return how many tokens a call reserves for its answer, if its prompt leaves ``free_tokens`` of context."""
        return min(self.get_max_answer_tokens(reasons=reasons), free_tokens)

    def get_max_silence_millis(self, *, reasons: bool) -> int:
        """Return how many milliseconds the model may be silent.

        A model that reasons gets twice as long, since some servers send nothing while it does.
        """
        return 2 * self.timeout if reasons else self.timeout

    @property
    def is_unpriced(self) -> bool:
        """Whether a model is set but its price is not, so that a budget in dollars cannot be checked."""
        return self.name != EXTRACTIVE and self.price is None

    @property
    def url_without_credentials(self) -> str:
        """The ``base_url`` without its user name and password."""
        parts = urlsplit(self.base_url or "")
        return parts._replace(netloc=parts.netloc.rpartition("@")[2]).geturl()

    def redact_secrets(self, text: str) -> str:
        """Return ``text`` without the key and the password, which a provider may quote in errors and answers."""
        for secret in sorted(self.list_secrets(), key=len, reverse=True):
            text = text.replace(secret, SECRET_PLACEHOLDER)
        return _URL_CREDENTIALS.sub(SECRET_PLACEHOLDER, text)

    def list_secrets(self) -> set[str]:
        """Return the key and the password, in every form in which they are sent."""
        login = urlsplit(self.base_url or "").netloc.rpartition("@")[0]
        user, _, password = login.partition(":")
        basic_auth = b64encode(f"{unquote(user)}:{unquote(password)}".encode()).decode()
        candidates = {self.key or "", password, unquote(password), basic_auth if login else ""}
        return {secret for secret in candidates if not _DUMMY_KEY.fullmatch(secret)}


@dataclass(frozen=True, slots=True)
class CrewSettings:
    """The settings for running crews: their interpreter, model, budgets and time limits."""

    python: Path | None
    """The interpreter that ``ECOS_CREW_PYTHON`` names. Without one, each start looks for what ecos has installed."""
    model: ModelSettings = ModelSettings()
    run: ModelUsage = DEFAULT_RUN_BUDGET
    """The limits for the use of the model in one crew run."""
    day: ModelUsage = DEFAULT_DAY_BUDGET
    """The limits for the use of the model in all crew runs of a day.

    The caller keeps track of this budget; what is left of it goes into :attr:`bot.crews.port.CrewRequest.allowance`.
    """
    deadline: Duration = Duration(180_000)
    """The time limit of one crew run."""
    split_run: ModelUsage | None = None
    """The limits that replace ``run`` for a split."""
    split_deadline: Duration | None = None
    """The time limit that replaces ``deadline`` for a split."""
    start: Duration = Duration(1_800_000)
    """The time limit for importing CrewAI."""
    at_once: int = 2
    """How many crews may run at the same time."""
    idle: Duration = Duration(600_000)
    """How long CrewAI stays loaded after the last run. It takes about 190 MB, and needs seconds to start."""
    background: bool = True
    """Whether crews run only on idle cores."""
    reads_code: bool = False
    """Whether a split may send code and the plan's comments to the model."""
    environment: tuple[tuple[str, str], ...] = field(default=(), repr=False)
    """The only variables of the bot's environment that crews get."""
