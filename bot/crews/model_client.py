"""Asks a model one question: checks the budget, retries if that may help, and records or replays the answer.

Retries belong here, where the budget counts them; those of providers are off.
"""

import json
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from bot.crews.run_budget import Exhausted, RunBudget
from bot.crews.settings import EXTRACTIVE, Model
from bot.crews.tape import Answered, Missing, Tape
from bot.record.draft import Spent

Message = Mapping[str, str]
"""``role`` and ``content``."""
Ask = Callable[[Sequence[Message]], tuple[str, int, int]]
"""Returns the answer, with the tokens of prompt and answer; 0 and 0 if the provider does not say."""

BYTES_A_TOKEN = 3
"""Tokenizers make one token of 3 to 5 bytes of English, code or JSON; a lower number reserves more tokens."""
PAUSE = 0.5
"""Seconds before the second attempt; doubled before each further one."""

_REASONING = re.compile(
    r"(?:.*/)?(?:o[0-9]|gpt-(?:[5-9]|[1-9][0-9](?!-turbo)))[^/]*", re.IGNORECASE
)
"""Names of models that accept neither ``temperature`` nor ``max_tokens``."""
_REFUSAL = re.compile(
    r"(?=.*(?:temperature|max_tokens))(?=.*(?:(?:un|not )supported|unrecogni|unknown|deprecated|permitted))",
    re.IGNORECASE | re.DOTALL,
)
"""An error that says that a model does not accept one of them."""


class Unanswered(Exception):
    """There is no answer; ``ModelClient.failure`` says why.

    The message does not: CrewAI searches it, and asks again where it finds words such as "rate limit".
    """


@dataclass(slots=True)
class ModelClient:
    """Shared by all questions of one run. ``clock``: monotonic milliseconds; ``sleep``: takes seconds."""

    model: Model
    budget: RunBudget
    clock: Callable[[], int]
    sleep: Callable[[float], None]
    book: Callable[[Spent], None] = lambda _: None
    """Called before each call, with ``spent`` and the most that this call can cost."""
    spent: Spent = Spent()
    """Since the last call of :meth:`step`."""
    failure: Exception | None = None
    """Why a question had no answer; CrewAI's own errors are less clear."""
    reasons: bool = field(init=False)
    """The model reasons before it answers: it is asked without a temperature, and may use more tokens."""
    _record: Tape | None = field(init=False)
    _replay: Tape | None = field(init=False)

    def __post_init__(self) -> None:
        self.reasons = _REASONING.fullmatch(self.model.name) is not None
        self._record = Tape(Path(self.model.record)) if self.model.record else None
        self._replay = Tape(Path(self.model.replay)) if self.model.replay else None

    def step(self) -> Spent:
        spent, self.spent = self.spent, Spent()
        return spent

    def answer(self, messages: Sequence[Message], ask: Ask) -> str:
        """The model's answer. Raises :class:`Unanswered`."""
        prompt = json.dumps([(one["role"], one["content"]) for one in messages])
        outcome = self._once(messages, prompt, ask)
        if not (self.reasons or isinstance(outcome, str)) and _refuses_parameters(outcome):
            self.reasons = True
            outcome = self._once(messages, prompt, ask)
        for attempt in range(1, self.model.attempts):
            if isinstance(outcome, str) or not may_pass(outcome):
                break
            self.sleep(PAUSE * 2 ** (attempt - 1))
            outcome = self._once(messages, prompt, ask)
        if isinstance(outcome, str):
            return outcome
        # Raised here and not in an except block, since CrewAI follows an error to its cause.
        self.failure = outcome
        raise Unanswered("the model gave no answer")

    def _once(self, messages: Sequence[Message], prompt: str, ask: Ask) -> str | Exception:
        try:
            reserved = self.budget.reserve(_tokens(prompt), self._longest())
        except Exhausted as error:
            return error
        timeout = self.model.timeout(reasons=self.reasons)
        self.book(self.spent + reserved + self.budget.longest(timeout))
        start = self.clock()
        try:
            answered = self._asked(messages, prompt, ask, start)
        except Exception as error:  # noqa: BLE001 providers raise errors of any type
            lost = Spent(millis=self.clock() - start)
            self.budget.settle(Spent(), lost)
            self.spent += reserved + lost
            return error
        used = self.budget.used(answered.prompt_tokens, answered.answer_tokens, answered.millis)
        self.spent += self.budget.settle(reserved, used)
        return answered.text

    def _asked(self, messages: Sequence[Message], prompt: str, ask: Ask, start: int) -> Answered:
        if self._replay:
            return self._replay.replay(self._replay.name(self.model.name, prompt))
        reply, *usage = ask(messages)
        text = self.model.without_secrets(reply)
        counted = usage if any(usage) else [_tokens(prompt), _tokens(text)]
        answered = Answered(text, counted[0], counted[1], self.clock() - start)
        if self._record:
            self._record.record(self._record.name(self.model.name, prompt), answered)
        return answered

    def _longest(self) -> int:
        return (
            0 if self.model.name == EXTRACTIVE else self.model.longest_answer(reasons=self.reasons)
        )


def may_pass(error: BaseException) -> bool:
    """Whether a retry may help: after too many requests, an error of the server, a lost connection or a timeout."""
    if isinstance(error, Exhausted | Missing):
        return False
    status = getattr(error, "status_code", None)
    if isinstance(status, int):
        return status in (408, 429) or status >= 500
    return isinstance(error, ConnectionError | TimeoutError)


def _refuses_parameters(error: BaseException) -> bool:
    return getattr(error, "status_code", None) == 400 and bool(_REFUSAL.match(str(error)))


def _tokens(text: str) -> int:
    return len(text.encode()) // BYTES_A_TOKEN


def one_line(error: BaseException, model: Model) -> str:
    """``Type: message`` on one short line, without the secrets of ``model``."""
    if isinstance(error, Exhausted | Missing):
        return str(error)
    words = " ".join(model.without_secrets(str(error)).split())
    return f"{type(error).__name__}: {words}"[:300]
