"""Asks a model one question: checks the budget, retries if that may help, and records or replays the answer.

Retries belong here, where the budget counts them, so the providers' own retries are off. An option that a
server refuses is left out of the crew run's further requests, and of later runs if the server has named it
and has then answered.
"""

import json
import re
from collections.abc import Awaitable, Callable, Mapping, Sequence
from copy import replace
from dataclasses import dataclass, field, fields
from pathlib import Path
from typing import Any

from bot.basics.backoff import compute_backoff
from bot.crews.llm import errors
from bot.crews.llm.answer_parsing import strip_reasoning
from bot.crews.llm.errors import CrewAIError, ModelCallFailed, PromptTooLong, ProviderBusy, RefusedPart
from bot.crews.llm.prompt_size import is_prompt_cut
from bot.crews.llm.providers import resolve_model_route
from bot.crews.llm.server_quirks import ChatMessage, Reasoning, ServerQuirks
from bot.crews.run_budget import BudgetExhausted, RunBudget
from bot.crews.settings import ModelSettings
from bot.crews.tape import AnswerTape, ModelAnswer
from bot.crews.worker.messages import BYTES_PER_TOKEN, StreamingMode, estimate_answer_tokens
from bot.record.draft import ModelUsage

INITIAL_BACKOFF_SECONDS = 0.5
"""The wait before the second attempt, unless the server asks for more. It doubles before each further attempt."""
REBOOK_INTERVAL_MS = 30_000
"""The interval at which the time of a call that is still being answered is booked again."""
MAX_CUTS_IN_A_ROW = 3
"""After this many cut prompts or answers, less is not tried: the model may be repeating itself without end."""

_REASONING_MODEL_NAME = re.compile(r"(?:.*/)?(?:o[0-9]|gpt-(?:[5-9]|[1-9][0-9](?!-turbo)))[^/]*", re.IGNORECASE)
"""Matches the names of models that accept neither ``temperature`` nor ``max_tokens``."""
_CONTEXT_ADVICE = "give the model a larger context, and set ECOS_LLM_CONTEXT to it"
_GUARDRAIL_FAILURE = re.compile(r"Task failed guardrail validation .*? Last error: (.*)")
"""Matches the error with which CrewAI reports that an agent did not correct its answer."""


@dataclass(frozen=True, slots=True)
class ModelQuestion:
    """The messages to send to a model, with optional tools and a JSON schema, both in OpenAI's format."""

    messages: Sequence[ChatMessage]
    tools: Sequence[Mapping[str, Any]] = ()
    schema: dict[str, Any] | None = None

    @property
    def prompt(self) -> str:
        """The messages and tools as one JSON text, which is everything that takes room in the model's context."""
        contents = [(message["role"], message["content"], *message.get("tool_calls", ())) for message in self.messages]
        keys = ("reasoning_content", "reasoning", "reasoning_details")
        reasoning = (message[key] for message in self.messages for key in keys if key in message)
        return json.dumps([*contents, *reasoning, *self.tools])

    def count_tool_iterations(self) -> int:
        """Count the messages in which the model has called tools."""
        return sum(bool(message.get("tool_calls")) for message in self.messages)


async def _always_go_on() -> bool:
    return True


@dataclass(frozen=True, slots=True)
class Request:
    """One call to a model: the question, and the parameters with which it is sent."""

    question: ModelQuestion
    answer_tokens: int
    timeout: int
    """How many milliseconds the model may be silent."""
    temperature: int | None
    limit_parameter: str | None
    """The name under which ``answer_tokens`` is sent, or None if the server takes none."""
    streaming: StreamingMode
    go_on: Callable[[], Awaitable[bool]] = _always_go_on
    """A callback to call while the answer arrives. It returns false once the budget has no more time for the call."""


CallModel = Callable[[Request], Awaitable[ModelAnswer]]
"""A function that sends one request to a model. Raises :class:`CrewAIError` or :class:`ModelCallFailed`.

A token count in its answer is 0 if the provider reports none.
"""


class _RecordedRefusal(ModelCallFailed):
    """Raised for a server's refusal that changes the next prompt, and is therefore recorded like an answer."""

    def __init__(self, model_answer: ModelAnswer) -> None:
        super().__init__(model_answer.text)
        self.refusal = RefusedPart(model_answer.refused)


@dataclass(slots=True)
class ModelClient:
    """Asks a model within a budget, with retries. All questions of one crew run share one client."""

    model: ModelSettings
    budget: RunBudget
    clock: Callable[[], int]
    """Returns the monotonic time in milliseconds."""
    sleep: Callable[[float], Awaitable[None]]
    """Waits for the given number of seconds."""
    book: Callable[[ModelUsage], Awaitable[None]]
    """The callback that stores costs in advance.

    It is called before each call to the model, and again while the call lasts, with ``spent`` plus the most
    that this call can cost.
    """
    shared_quirks: ServerQuirks = field(default_factory=ServerQuirks)
    """What is known for certain about the server. It gets this run's guesses once the server has answered."""
    spent: ModelUsage = ModelUsage()
    """What has been spent since the last call of :meth:`take_step_cost`."""
    failure: Exception | None = None
    """The reason why the last question had no answer. CrewAI's own errors are less clear."""
    takes_tools: bool = True
    takes_earlier_tool_calls: bool = True
    """Whether a conversation can go on in which the model has called tools."""
    streaming: StreamingMode = StreamingMode.WITH_USAGE
    reasons: bool = field(init=False)
    """Whether the model reasons before it answers. It then gets no temperature, and may use more tokens and time."""
    context: int = field(init=False)
    """The size of the model's context in tokens. It is the setting, or less once the server has refused a prompt."""
    recent_cuts: list[PromptTooLong] = field(init=False, default_factory=list)
    """The errors for the prompts and answers that a full context has cut since the last complete answer."""
    _quirks: ServerQuirks = field(init=False)
    _has_new_quirks: bool = field(init=False, default=False)
    _most_tokens_read: int = field(init=False, default=0)
    _reasoning_by_iteration: dict[int, Reasoning] = field(init=False, default_factory=dict)
    """The reasoning behind the tool calls of each iteration. Some servers repeat the ids of calls."""
    _takes_schema: bool = field(init=False, default=True)
    _record: AnswerTape | None = field(init=False)
    _replay: AnswerTape | None = field(init=False)

    def __post_init__(self) -> None:
        self._quirks = replace(self.shared_quirks)
        if _REASONING_MODEL_NAME.fullmatch(self.model.name):
            self._quirks.is_reasoning_model = True
        self.reasons = self._quirks.is_reasoning_model
        self.context = self.model.context
        self._record = AnswerTape(Path(self.model.record)) if self.model.record else None
        self._replay = AnswerTape(Path(self.model.replay)) if self.model.replay else None

    def take_step_cost(self) -> ModelUsage:
        """Return what has been spent since the last step, and reset that counter."""
        spent = self.spent
        self.spent = ModelUsage()
        return spent

    def fits_in_context(self, text: str, extra_tokens: int = 0) -> bool:
        """Return whether a prompt of ``text`` plus ``extra_tokens`` leaves room in the context for an answer."""
        return self._has_room_for_answer(_estimate_tokens(json.dumps(text)) + extra_tokens)

    def may_ask_with_less(self) -> bool:
        """Return whether the last question has failed in a way that a shorter one may avoid."""
        return isinstance(self.failure, PromptTooLong) and len(self.recent_cuts) < MAX_CUTS_IN_A_ROW

    def can_afford(self, prompts: Sequence[str], extra_tokens: int = 0) -> bool:
        """Return whether the budget covers a call for each of ``prompts``, each with ``extra_tokens`` and an answer."""
        tokens_per_call = extra_tokens + self.model.get_max_answer_tokens(reasons=self.reasons)
        tokens = sum(_estimate_tokens(json.dumps(prompt)) + tokens_per_call for prompt in prompts)
        return len(prompts) <= self.budget.remaining.calls and tokens <= self.budget.remaining.tokens

    def _has_room_for_answer(self, prompt_tokens: int) -> bool:
        min_answer_tokens = min(self.model.get_max_answer_tokens(reasons=self.reasons), self.context // 4)
        return prompt_tokens + min_answer_tokens <= self.context

    async def get_answer(self, question: ModelQuestion, call_model: CallModel) -> ModelAnswer | None:
        """Ask ``question``, with retries, and return the model's answer without its reasoning.

        If there is none, this returns None, and ``failure`` has the reason.
        """
        outcome = await self._ask_with_retries(question, call_model)
        if isinstance(outcome, ModelAnswer):
            self.failure = None
            return outcome
        self.failure = outcome
        return None

    async def _ask_with_retries(self, question: ModelQuestion, call_model: CallModel) -> ModelAnswer | Exception:
        """Ask until a complete answer arrives or no retry can help, and return that answer or the error."""
        attempt = 1
        prompt_tokens = _estimate_tokens(question.prompt)
        while self._has_room_for_answer(prompt_tokens):
            request = self._build_request(question, prompt_tokens)
            outcome = await self._ask_once(request, question.prompt, call_model)
            if isinstance(outcome, ModelAnswer):
                self._share_quirks()
                outcome = replace(outcome, text=strip_reasoning(outcome.text))
                error = self._detect_cut_prompt(request, outcome) or self._detect_cut_answer(request, outcome)
                if error is None and (outcome.text or outcome.calls):
                    self.recent_cuts.clear()
                    reasoning = Reasoning(outcome.reasoning, outcome.signatures)
                    self._reasoning_by_iteration[question.count_tool_iterations()] = reasoning
                    return outcome
                if self._adapt_to_incomplete_answer(request, outcome, error):
                    continue
                if isinstance(error, PromptTooLong):
                    self.recent_cuts.append(error)
                return error or ModelCallFailed("the answer was empty")
            if self._adapt_to_refusal(request, outcome, prompt_tokens):
                continue
            if attempt == self.model.attempts or not errors.is_retryable(outcome):
                return outcome
            if wait_error := await self._wait_before_retry(outcome, attempt):
                return wait_error
            attempt += 1
            if attempt == self.model.attempts and errors.find_http_status(outcome) == 500:
                # A gateway may hide why its model failed.
                self._takes_schema = False
                self.streaming = StreamingMode.OFF
        if self.recent_cuts:
            return self.recent_cuts[-1]  # That cut is why the context counts as so small.
        return PromptTooLong(
            f"a prompt of about {prompt_tokens} tokens leaves no room for an answer in a context of {self.context}: "
            + _CONTEXT_ADVICE
        )

    def _build_request(self, question: ModelQuestion, prompt_tokens: int) -> Request:
        quirks = self._quirks
        messages = quirks.adapt_messages(question.messages, self._reasoning_by_iteration)
        takes_temperature = "temperature" not in quirks.refused_parameters and not self.reasons
        return Request(
            question=ModelQuestion(messages, question.tools, question.schema if self._takes_schema else None),
            answer_tokens=self._fit_answer_tokens(prompt_tokens, reasons=self.reasons),
            timeout=self.budget.cap_time(self.model.get_max_silence_millis(reasons=self.reasons)).millis,
            temperature=0 if takes_temperature else None,
            limit_parameter=quirks.choose_limit_parameter(resolve_model_route(self.model).provider),
            streaming=self.streaming,
        )

    def _fit_answer_tokens(self, prompt_tokens: int, *, reasons: bool) -> int:
        tokens = self.model.fit_answer_tokens(self.context - prompt_tokens, reasons=reasons)
        return min(tokens, self._quirks.max_answer_tokens or tokens)

    def _share_quirks(self) -> None:
        if self._has_new_quirks:
            self._has_new_quirks = False
            for quirk in fields(ServerQuirks):
                setattr(self.shared_quirks, quirk.name, getattr(self._quirks, quirk.name))

    def _detect_cut_prompt(self, request: Request, answer: ModelAnswer) -> errors.PromptCutOff | None:
        """Return an error if the server has read only a part of the prompt, and lower the context to that part."""
        # Ollama may count only what follows the start that it still has from the last prompt.
        self._most_tokens_read = max(self._most_tokens_read, answer.prompt_tokens)
        texts = [str(message["content"] or "") for message in request.question.messages]
        if not (is_prompt_cut(texts, answer.prompt_tokens) and is_prompt_cut(texts, self._most_tokens_read)):
            return None
        self.context = min(self.context, self._most_tokens_read)
        return errors.PromptCutOff(
            f"the server cut off the prompt, and read only {answer.prompt_tokens} tokens "
            f"of about {_estimate_tokens(request.question.prompt)}: {_CONTEXT_ADVICE}"
        )

    def _detect_cut_answer(self, request: Request, answer: ModelAnswer) -> ModelCallFailed | None:
        """Return an error if the answer was cut off. If the server's own limit did that, lower the context to it."""
        if not answer.is_cut_off and answer.answer_tokens < request.answer_tokens:
            return None
        prompt_tokens = _estimate_tokens(request.question.prompt)
        if not _has_reached_limit(answer, request):
            self.context = min(self.context, prompt_tokens + answer.answer_tokens)
            return errors.NoRoomForAnswer(
                f"the server cut off the answer after {answer.answer_tokens} of {request.answer_tokens} tokens: "
                + _CONTEXT_ADVICE
            )
        problem = f"the answer was cut off after {request.answer_tokens} tokens"
        if request.answer_tokens == self._quirks.max_answer_tokens:
            return errors.AnswerCutAtServerLimit(f"{problem}, the most that the server allows: use another model")
        if request.answer_tokens < self.model.get_max_answer_tokens(reasons=self.reasons):
            return errors.NoRoomForAnswer(f"{problem}, since the context had no more room: {_CONTEXT_ADVICE}")
        return errors.AnswerCutOff(f"{problem}: raise ECOS_LLM_ANSWER_TOKENS, or use another model")

    def _adapt_to_incomplete_answer(self, request: Request, answer: ModelAnswer, cut: ModelCallFailed | None) -> bool:
        """Adjust the parameters after an empty or a cut answer, and return whether a retry may get a complete one."""
        if isinstance(cut, PromptTooLong):
            return False
        if cut is None and request.question.schema:
            self._takes_schema = False  # Some servers apply the schema to the model's reasoning.
            return True
        self.reasons = True
        return self._fit_answer_tokens(_estimate_tokens(request.question.prompt), reasons=True) > request.answer_tokens

    def _adapt_to_refusal(self, request: Request, error: Exception, prompt_tokens: int) -> bool:
        """Adjust the parameters to what the server refused, and return whether a retry of the same question
        may succeed.
        """
        refusals = [error.refusal] if isinstance(error, _RecordedRefusal) else errors.list_refused_parts(error)
        if RefusedPart.LENGTH in refusals:
            requested_tokens = prompt_tokens + request.answer_tokens
            reported_context = errors.extract_context_size(error)
            self.context = (
                reported_context if reported_context and reported_context < requested_tokens else requested_tokens // 2
            )
        elif _is_streaming_refusal(request, error):
            asks_usage = request.streaming is StreamingMode.WITH_USAGE
            self.streaming = StreamingMode.WITHOUT_USAGE if asks_usage else StreamingMode.OFF
        elif any(self._learn_quirk(request, refusal, error) for refusal in refusals):
            self._has_new_quirks = True
        elif request.question.tools and _is_tool_refusal(request, refusals):
            self.takes_tools = False
            self.takes_earlier_tool_calls = not request.question.count_tool_iterations()
            return False
        elif request.question.schema and (refusals or errors.find_http_status(error) in (400, 422)):
            self._takes_schema = False
        elif request.streaming is not StreamingMode.OFF and errors.find_http_status(error) in (400, 422, 501):
            self.streaming = StreamingMode.OFF
        else:
            return False
        return True

    def _learn_quirk(self, request: Request, refusal: RefusedPart, error: Exception) -> bool:
        """Note the quirk of the server that ``refusal`` shows, and return whether that changes ``request``."""
        quirks = self._quirks
        limit_parameter = request.limit_parameter
        refuses_temperature = request.temperature is not None and errors.is_name_refused("temperature", error)
        has_tool_calls = request.question.count_tool_iterations() > 0
        match refusal:
            case RefusedPart.ANSWER_LIMIT if limit := errors.extract_answer_limit(error, request.answer_tokens):
                quirks.max_answer_tokens = limit
            case RefusedPart.PARAMETERS if limit_parameter and errors.is_name_refused(limit_parameter, error):
                quirks.refused_parameters |= {limit_parameter}
                if limit_parameter == "max_tokens":
                    self.reasons = quirks.is_reasoning_model = True
            case RefusedPart.PARAMETERS if refuses_temperature:
                self.reasons = quirks.is_reasoning_model = True
            case RefusedPart.TEMPERATURE if refuses_temperature:
                quirks.refused_parameters |= {"temperature"}
            case RefusedPart.REASONING if has_tool_calls and quirks.reasoning_key != "reasoning_content":
                # The word "reasoning" may be the key, or only prose.
                wants_content = quirks.reasoning_key or errors.is_name_refused("reasoning_content", error)
                quirks.reasoning_key = "reasoning_content" if wants_content else "reasoning"
            case RefusedPart.SYSTEM_ROLE if quirks.takes_system_role:
                quirks.takes_system_role = False
            case _:
                return False
        return True

    async def _wait_before_retry(self, error: Exception, attempt: int) -> Exception | None:
        """Sleep before the next attempt, and charge that time to the budget.

        If the server asks for a longer wait than the budget has left, this returns an error instead.
        """
        requested_seconds = errors.parse_retry_after(error)
        millis_left = self.budget.remaining.millis
        if requested_seconds and 1000 * requested_seconds >= millis_left:
            return ProviderBusy(
                f"the provider asks to wait {requested_seconds:.0f} s, and the budget has {millis_left // 1000} s left"
            )
        start = self.clock()
        await self.sleep(
            min(max(requested_seconds, compute_backoff(INITIAL_BACKOFF_SECONDS, attempt - 1)), millis_left / 1000)
        )
        self.spent += self.budget.settle_reservation(ModelUsage(), ModelUsage(millis=self.clock() - start))
        return None

    async def _ask_once(self, request: Request, prompt: str, call_model: CallModel) -> ModelAnswer | Exception:
        """Make one call to the model within the budget, and return its answer or its error.

        ``prompt`` is the question before it was adapted to the server, by which an answer is recorded.
        """
        try:
            reserved = self.budget.reserve(_estimate_tokens(request.question.prompt), request.answer_tokens)
        except BudgetExhausted as error:
            return error
        await self.book(self.spent + reserved + ModelUsage(millis=request.timeout))
        start = self.clock()
        request = replace(request, go_on=self._build_time_check(reserved, request.timeout, start))
        try:
            model_answer = await self._replay_or_fetch_answer(request, prompt, call_model, start)
        except (CrewAIError, ModelCallFailed) as error:
            lost_time = ModelUsage(millis=self.clock() - start)
            self.budget.settle_reservation(ModelUsage(), lost_time)
            self.spent += reserved + lost_time
            return error
        used = self.budget.compute_usage(model_answer.prompt_tokens, model_answer.answer_tokens, model_answer.millis)
        self.spent += self.budget.settle_reservation(reserved, used)
        return model_answer

    def _build_time_check(self, reserved: ModelUsage, timeout: int, start: int) -> Callable[[], Awaitable[bool]]:
        """Return the ``go_on`` callback for a call that began at ``start``. It keeps the booked time ahead of
        the call.
        """
        booked_at = start

        async def check_time_left() -> bool:
            nonlocal booked_at
            now = self.clock()
            if now - booked_at >= REBOOK_INTERVAL_MS:
                booked_at = now
                await self.book(self.spent + reserved + self.budget.cap_time(now - start + timeout))
            return now - start < self.budget.remaining.millis

        return check_time_left

    async def _replay_or_fetch_answer(
        self, request: Request, prompt: str, call_model: CallModel, start: int
    ) -> ModelAnswer:
        """Return the recorded answer in replay mode. Otherwise ask the model, and record its answer if
        recording is on.
        """
        if self._replay:
            model_answer = self._replay.replay(self._replay.allocate_name(self.model.name, prompt))
        else:
            model_answer = await self._fetch_answer(request, prompt, call_model)
            model_answer = replace(model_answer, millis=self.clock() - start)
            if self._record:
                self._record.record(self._record.allocate_name(self.model.name, prompt), model_answer)
        if model_answer.refused:
            raise _RecordedRefusal(model_answer)
        return model_answer

    async def _fetch_answer(self, request: Request, prompt: str, call_model: CallModel) -> ModelAnswer:
        """Call the model, and return its answer with secrets removed and missing token counts estimated.

        A refusal of the prompt's length or of tools is returned as an answer, so that it can be recorded.
        """
        redact = self.model.redact_secrets
        try:
            reply = await call_model(request)
        except CrewAIError as error:
            refusal = next(iter(errors.list_refused_parts(error)), None)
            refuses_tools = refusal is RefusedPart.TOOLS and not _is_streaming_refusal(request, error)
            if refusal is RefusedPart.LENGTH or (refuses_tools and request.question.tools):
                return ModelAnswer(summarize_error(error, self.model), refused=str(refusal))
            raise
        calls = [(redact(call_id), redact(name), redact(arguments)) for call_id, name, arguments in reply.calls]
        written = "".join((reply.reasoning, reply.text, *(name + arguments for _, name, arguments in calls)))
        size_bytes = len(written.encode(errors="replace"))
        estimate = estimate_answer_tokens(size_bytes, request.answer_tokens, is_cut_off=reply.is_cut_off)
        return ModelAnswer(
            text=redact(reply.text),
            prompt_tokens=reply.prompt_tokens or _estimate_tokens(prompt),
            answer_tokens=reply.answer_tokens or estimate,
            calls=calls,
            reasoning=redact(reply.reasoning),
            # A signature holds only for the text as it was.
            signatures=reply.signatures if redact(reply.signatures) == reply.signatures else "",
            is_cut_off=reply.is_cut_off,
        )


def _is_streaming_refusal(request: Request, error: Exception) -> bool:
    return request.streaming is not StreamingMode.OFF and errors.is_streaming_refused(error)


def _is_tool_refusal(request: Request, refusals: Sequence[RefusedPart]) -> bool:
    # The reasoning that went back with the calls was not what the server wants.
    misses_reasoning = RefusedPart.REASONING in refusals and request.question.count_tool_iterations() > 0
    return RefusedPart.TOOLS in refusals or misses_reasoning


def _has_reached_limit(answer: ModelAnswer, request: Request) -> bool:
    # Servers differ on whether the tags around reasoning count.
    return answer.answer_tokens >= 0.95 * request.answer_tokens


def _estimate_tokens(text: str) -> int:
    return len(text.encode()) // BYTES_PER_TOKEN


def is_guardrail_failure(error: BaseException) -> bool:
    """Return whether ``error`` says that a model did not correct an answer of the wrong form."""
    return bool(_GUARDRAIL_FAILURE.match(" ".join(str(error).split())))


def summarize_error(error: BaseException, model: ModelSettings) -> str:
    """Describe ``error`` on one short line, without the secrets of ``model``.

    The line is usually ``Type: message``. If CrewAI reports that an answer failed its guardrail, the line is
    ``no valid answer:`` and the guardrail's last error. The errors that ecos words itself are returned as
    they are.
    """
    if not isinstance(error, CrewAIError):
        return str(error)
    message = " ".join(model.redact_secrets(str(error)).split())
    guardrail_match = _GUARDRAIL_FAILURE.match(message)
    line = f"no valid answer: {guardrail_match[1]}" if guardrail_match else f"{error.causes[0]['type']}: {message}"
    return line[:300]
