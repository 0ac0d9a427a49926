"""Asks a model one question: checks the budget, retries if that may help, and records or replays the answer.

Retries belong here, where the budget counts them; those of providers are off. What a server refuses is left out of the
run's further requests.
"""

import json
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from pathlib import Path
from typing import Any

from bot.crews.llm import errors
from bot.crews.llm.errors import Busy, CallFailed, Refusal, TooLong
from bot.crews.llm.reading import without_thoughts
from bot.crews.run_budget import Exhausted, RunBudget
from bot.crews.settings import Model
from bot.crews.tape import Answered, Missing, Tape
from bot.record.draft import ModelUsage

Message = Mapping[str, Any]
"""``role`` and ``content``, and for tools ``tool_calls`` or ``tool_call_id``."""

BYTES_A_TOKEN = 3
"""Tokenizers make one token of 3 to 5 bytes of English, code or JSON; a lower number reserves more tokens."""
PAUSE = 0.5
"""Seconds before the second attempt, unless the server asks for more; doubled before each further one."""
BOOKED_FOR = 30_000
"""Milliseconds after which the time of a call that is still being answered is booked again."""

_REASONING = re.compile(
    r"(?:.*/)?(?:o[0-9]|gpt-(?:[5-9]|[1-9][0-9](?!-turbo)))[^/]*", re.IGNORECASE
)
"""Names of models that accept neither ``temperature`` nor ``max_tokens``."""
_INVALID = re.compile(r"Task failed guardrail validation .*? Last error: (.*)")
"""How CrewAI says that an agent did not correct its answer."""


@dataclass(frozen=True, slots=True)
class Question:
    """``tools`` and ``schema`` are in OpenAI's format."""

    messages: Sequence[Message]
    tools: Sequence[Mapping[str, Any]] = ()
    schema: Mapping[str, Any] | None = None

    @property
    def prompt(self) -> str:
        """All that takes room in the context."""
        said = [(one["role"], one["content"], *one.get("tool_calls", ())) for one in self.messages]
        return json.dumps([*said, *self.tools])


class Streaming(Enum):
    """How an answer is asked for. Some servers stream, but refuse the option that asks for the usage."""

    WITH_USAGE = auto()
    WITHOUT_USAGE = auto()
    OFF = auto()


@dataclass(frozen=True, slots=True)
class Request:
    """One call. ``timeout``: milliseconds of silence. ``strict_parameters``: the server refuses ``max_tokens``.

    ``go_on``: to be called while the answer arrives; false once the budget has no more time for it.
    """

    question: Question
    answer_tokens: int
    timeout: int
    temperature: int | None
    strict_parameters: bool
    streaming: Streaming
    go_on: Callable[[], bool] = lambda: True


Ask = Callable[[Request], Answered]
"""A count of tokens is 0 if the provider does not say it."""


class Unanswered(Exception):
    """There is no answer; ``ModelClient.failure`` says why.

    The message does not: CrewAI searches it, and asks again where it finds words such as "rate limit".
    """


class _Refused(CallFailed):
    """A refusal that changes the next prompt, so it is recorded like an answer."""

    def __init__(self, answered: Answered) -> None:
        super().__init__(answered.text)
        self.refusal = Refusal(answered.refused)


@dataclass(slots=True)
class ModelClient:
    """Shared by all questions of one run. ``clock``: monotonic milliseconds; ``sleep``: takes seconds."""

    model: Model
    budget: RunBudget
    clock: Callable[[], int]
    sleep: Callable[[float], None]
    book: Callable[[ModelUsage], None] = lambda _: None
    """Called before each call, with ``spent`` and the most that this call can cost; again while it lasts."""
    spent: ModelUsage = ModelUsage()
    """Since the last call of :meth:`step`."""
    failure: Exception | None = None
    """Why the last question had no answer; CrewAI's own errors are less clear."""
    takes_tools: bool = True
    streaming: Streaming = Streaming.WITH_USAGE
    reasons: bool = field(init=False)
    """The model reasons before it answers: it is asked without a temperature, and may use more tokens and time."""
    context: int = field(init=False)
    """In tokens: the setting, or less once the server has refused a prompt."""
    _strict_parameters: bool = field(init=False)
    _takes_schema: bool = field(init=False, default=True)
    _record: Tape | None = field(init=False)
    _replay: Tape | None = field(init=False)

    def __post_init__(self) -> None:
        self.reasons = self._strict_parameters = bool(_REASONING.fullmatch(self.model.name))
        self.context = self.model.context
        self._record = Tape(Path(self.model.record)) if self.model.record else None
        self._replay = Tape(Path(self.model.replay)) if self.model.replay else None

    def step(self) -> ModelUsage:
        spent = self.spent
        self.spent = ModelUsage()
        return spent

    def fits(self, text: str, beside: int = 0) -> bool:
        """Whether a prompt of ``text`` and ``beside`` more tokens leaves room in the context for an answer."""
        return self._fits(_tokens(json.dumps(text)) + beside)

    def can_afford(self, prompts: Sequence[str], beside: int = 0) -> bool:
        """Tell whether the budget covers a call for each of ``prompts``, with ``beside`` more tokens and an answer."""
        more = beside + self.model.longest_answer(reasons=self.reasons)
        tokens = sum(_tokens(json.dumps(prompt)) + more for prompt in prompts)
        return len(prompts) <= self.budget.left.calls and tokens <= self.budget.left.tokens

    def _fits(self, tokens: int) -> bool:
        least = min(self.model.longest_answer(reasons=self.reasons), self.context // 4)
        return tokens + least <= self.context

    def answer(self, question: Question, ask: Ask) -> Answered:
        """The model's answer, without its thoughts. Raises :class:`Unanswered`."""
        outcome = self._tried(question, ask)
        if isinstance(outcome, Answered):
            self.failure = None
            return outcome
        # Raised here and not in an except block, since CrewAI follows an error to its cause.
        self.failure = outcome
        if question.tools and not self.takes_tools:
            # After these words CrewAI asks again, with the tools described in the prompt.
            raise Unanswered("the model does not support tools")
        raise Unanswered("the model gave no answer")

    def _tried(self, question: Question, ask: Ask) -> Answered | Exception:
        attempt = 1
        tokens = _tokens(question.prompt)
        while self._fits(tokens):
            request = self._request(question, tokens)
            outcome = self._once(request, ask)
            if isinstance(outcome, Answered):
                outcome = replace(outcome, text=without_thoughts(outcome.text))
                if not (flaw := _incomplete(outcome, request)):
                    return outcome
                if self._makes_room(request, outcome, tokens):
                    continue
                return flaw
            if self._adapts(request, outcome, tokens):
                continue
            if attempt == self.model.attempts or not errors.may_pass(outcome):
                return outcome
            if late := self._wait(outcome, attempt):
                return late
            attempt += 1
            if attempt == self.model.attempts and errors.status_of(outcome) == 500:
                # A gateway may hide why its model failed.
                self._takes_schema = False
                self.streaming = Streaming.OFF
        return TooLong(
            f"a prompt of about {tokens} tokens leaves no room for an answer in a context of {self.context}: "
            "give the model a larger context, and set ECOS_LLM_CONTEXT to it"
        )

    def _request(self, question: Question, tokens: int) -> Request:
        longest = min(self.model.longest_answer(reasons=self.reasons), self.context - tokens)
        return Request(
            question=question if self._takes_schema else replace(question, schema=None),
            answer_tokens=longest,
            timeout=self.budget.longest(self.model.longest_silence(reasons=self.reasons)).millis,
            temperature=None if self.reasons else 0,
            strict_parameters=self._strict_parameters,
            streaming=self.streaming,
        )

    def _makes_room(self, request: Request, answered: Answered, tokens: int) -> bool:
        """After an empty or cut answer: whether another request may get a whole one."""
        if answered.answer_tokens < request.answer_tokens and request.question.schema:
            self._takes_schema = False  # Some servers apply the schema to the model's reasoning.
            return True
        self.reasons = True
        return self._request(request.question, tokens).answer_tokens > request.answer_tokens

    def _adapts(self, request: Request, error: Exception, tokens: int) -> bool:
        """Note what the server refused. True if another request for the same question may do."""
        refusal = error.refusal if isinstance(error, _Refused) else errors.refusal_in(error)
        if refusal is Refusal.LENGTH:
            asked = tokens + request.answer_tokens
            named = errors.context_in(error)
            self.context = named if named and named < asked else asked // 2
        elif _refuses_stream(request, error):
            asks_usage = request.streaming is Streaming.WITH_USAGE
            self.streaming = Streaming.WITHOUT_USAGE if asks_usage else Streaming.OFF
        elif refusal is Refusal.PARAMETERS and not self._strict_parameters:
            self.reasons = self._strict_parameters = True
        elif refusal is Refusal.TOOLS and request.question.tools:
            self.takes_tools = False
            return False
        elif request.question.schema and (refusal or errors.status_of(error) in (400, 422)):
            self._takes_schema = False
        elif request.streaming is not Streaming.OFF and errors.status_of(error) in (400, 422, 501):
            self.streaming = Streaming.OFF
        else:
            return False
        return True

    def _wait(self, error: Exception, attempt: int) -> Exception | None:
        """Waiting counts as time of the model. Returns an error if the budget has less than the server asks for."""
        asked = errors.retry_after(error)
        left = self.budget.left.millis
        if asked and 1000 * asked >= left:
            return Busy(
                f"the provider asks to wait {asked:.0f} s, and the budget has {left // 1000} s left"
            )
        start = self.clock()
        self.sleep(min(max(asked, PAUSE * 2 ** (attempt - 1)), left / 1000))
        self.spent += self.budget.settle(ModelUsage(), ModelUsage(millis=self.clock() - start))
        return None

    def _once(self, request: Request, ask: Ask) -> Answered | Exception:
        prompt = request.question.prompt
        try:
            reserved = self.budget.reserve(_tokens(prompt), request.answer_tokens)
        except Exhausted as error:
            return error
        self.book(self.spent + reserved + ModelUsage(millis=request.timeout))
        start = self.clock()
        request = replace(request, go_on=self._watch_time(reserved, request.timeout, start))
        try:
            answered = self._asked(request, prompt, ask, start)
        except Exception as error:  # noqa: BLE001 providers raise errors of any type
            lost = ModelUsage(millis=self.clock() - start)
            self.budget.settle(ModelUsage(), lost)
            self.spent += reserved + lost
            return error
        used = self.budget.used(answered.prompt_tokens, answered.answer_tokens, answered.millis)
        self.spent += self.budget.settle(reserved, used)
        return answered

    def _watch_time(self, reserved: ModelUsage, timeout: int, start: int) -> Callable[[], bool]:
        """Return the ``go_on`` of a call that began at ``start``. It keeps the booked time ahead of the call."""
        booked_at = start

        def go_on() -> bool:
            nonlocal booked_at
            now = self.clock()
            if now - booked_at >= BOOKED_FOR:
                booked_at = now
                self.book(self.spent + reserved + self.budget.longest(now - start + timeout))
            return now - start < self.budget.left.millis

        return go_on

    def _asked(self, request: Request, prompt: str, ask: Ask, start: int) -> Answered:
        if self._replay:
            answered = self._replay.replay(self._replay.name(self.model.name, prompt))
        else:
            answered = replace(self._received(request, prompt, ask), millis=self.clock() - start)
            if self._record:
                self._record.record(self._record.name(self.model.name, prompt), answered)
        if answered.refused:
            raise _Refused(answered)
        return answered

    def _received(self, request: Request, prompt: str, ask: Ask) -> Answered:
        clean = self.model.without_secrets
        try:
            reply = ask(request)
        except Exception as error:
            refusal = errors.refusal_in(error)
            refuses_tools = refusal is Refusal.TOOLS and not _refuses_stream(request, error)
            if refusal is Refusal.LENGTH or (refuses_tools and request.question.tools):
                return Answered(one_line(error, self.model), refused=str(refusal))
            raise
        calls = [(clean(call), clean(name), clean(given)) for call, name, given in reply.calls]
        estimate = min(_tokens(f"{reply.text}{calls}"), request.answer_tokens - 1)
        tokens = reply.prompt_tokens or _tokens(prompt), reply.answer_tokens or estimate
        return Answered(clean(reply.text), *tokens, calls=calls)


def _refuses_stream(request: Request, error: Exception) -> bool:
    return request.streaming is not Streaming.OFF and errors.blames_stream(error)


def _incomplete(answered: Answered, request: Request) -> CallFailed | None:
    if answered.answer_tokens >= request.answer_tokens:
        return CallFailed(
            f"the answer was cut off after {request.answer_tokens} tokens: "
            "use another model, or raise ECOS_LLM_ANSWER_TOKENS and ECOS_LLM_CONTEXT"
        )
    return None if answered.text or answered.calls else CallFailed("the answer was empty")


def _tokens(text: str) -> int:
    return len(text.encode()) // BYTES_A_TOKEN


def one_line(error: BaseException, model: Model) -> str:
    """``Type: message`` on one short line, without the secrets of ``model``."""
    if isinstance(error, Exhausted | Missing | CallFailed):
        return str(error)
    words = " ".join(model.without_secrets(str(error)).split())
    invalid = _INVALID.match(words)
    line = f"no valid answer: {invalid[1]}" if invalid else f"{type(error).__name__}: {words}"
    return line[:300]
