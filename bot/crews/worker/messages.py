"""Defines what ecos and the process of a crew run send each other.

Each message is a JSON object with one key, which names its kind. The run waits for a reply to each of its messages::

    ecos                                  run
    task: Task                       ->
                                     <-   question: Question          (the agent needs the model)
        call: Call                   ->                               (once for each attempt)
                                     <-       progress: null          (while the answer arrives)
            go_on: bool              ->
                                     <-       answer: Answer, or error: Error
    answer: Answer, or no_answer     ->
                                     <-   tool_call: ToolCall
    tool_result: str                 ->
                                     <-   output: str                 (if the task has a guardrail)
    mistake: str or null             ->
                                     <-   result: str, or error: Error
"""

from enum import StrEnum
from typing import Any, NotRequired, TypedDict

MAX_LINE_BYTES = 32_000_000
"""The maximum length of a message. It has room for a prompt of several million tokens."""
FOREGROUND_OPTION = "--foreground"
"""The supervisor's command-line option that lets its crews run with normal priority."""
BYTES_PER_TOKEN = 3
"""The assumed size of a token, for estimates.

Tokenizers make one token of 3 to 5 bytes of English, code or JSON. A lower number reserves more tokens.
"""


def estimate_answer_tokens(size_bytes: int, max_tokens: int, *, is_cut_off: bool) -> int:
    """Estimate the tokens of an answer for which the server reports none. Only a cut one counts as ``max_tokens``."""
    # A token has at least one byte, so a shorter answer was cut by the server. An empty one was all hidden reasoning.
    if is_cut_off and not 0 < size_bytes < max_tokens:
        return max_tokens
    return min(size_bytes // BYTES_PER_TOKEN, max_tokens - 1)


class Agent(TypedDict):
    role: str
    goal: str
    backstory: str


class Tool(TypedDict):
    name: str
    description: str
    arguments: dict[str, str]
    """The description of each argument, by its name. All arguments are strings."""
    optional_arguments: list[str]


class Task(TypedDict):
    """One task for one agent."""

    agent: Agent
    description: str
    expected_output: str
    tools: list[Tool]
    takes_tools: bool
    """Whether the model accepts tools natively. If it does not, CrewAI describes the tools in the prompt."""
    max_steps: int
    max_corrections: int | None
    """How often the agent may correct an output that ecos refuses. With None, ecos is not asked."""


class ChatMessage(TypedDict):
    role: str
    content: Any
    tool_calls: NotRequired[list[Any]]
    tool_call_id: NotRequired[str]


class Question(TypedDict):
    """What an agent wants to ask the model, in OpenAI's format."""

    messages: list[ChatMessage]
    tools: list[dict[str, Any]]


class StreamingMode(StrEnum):
    """Whether an answer is requested as a stream, and with a report of the tokens used.

    Some servers stream, but refuse the option that asks for the usage.
    """

    WITH_USAGE = "with-usage"
    WITHOUT_USAGE = "without-usage"
    OFF = "off"


class Call(TypedDict):
    """The permission to send the agent's question to the model once, and how to send it."""

    messages: list[dict[str, Any]]
    """The question's messages, as the server takes them."""
    llm: dict[str, Any]
    """The arguments of ``crewai.LLM``."""
    is_openai_compatible: bool
    schema: dict[str, Any] | None
    """The JSON schema of the answer. Its ``title`` is its name."""
    streaming: StreamingMode
    answer_tokens: int
    timeout_ms: int
    """How long the model may be silent."""
    proxy_variables: dict[str, str]
    """The variables that replace all whose name ends in ``_PROXY``."""
    uses_system_certificates: bool


class Answer(TypedDict):
    """A model's answer. A number of tokens is 0 if the provider reports none."""

    text: str
    calls: list[tuple[str, str, str]]
    """The id, name and arguments of each tool that the model wants to call."""
    reasoning: str
    signatures: NotRequired[str]
    """The fields of the message that must go back unchanged with its tool calls, as JSON."""
    is_cut_off: bool
    prompt_tokens: int
    """The tokens that the server has read, those from its cache included."""
    answer_tokens: int


class NoAnswer(TypedDict):
    """Tells an agent that the model gave no answer, without the reason.

    CrewAI searches the message of an error, and asks again if it finds words such as "rate limit".
    """

    takes_tools: bool


class ToolCall(TypedDict):
    name: str
    arguments: dict[str, str]


class Cause(TypedDict):
    """One exception in a chain."""

    type: str
    module: str
    message: str
    status: int | None
    """The HTTP status."""
    certificate_code: int | None
    """Why a certificate was refused, as OpenSSL or Windows number it, or 0. It is None for other errors."""


class Error(TypedDict):
    """An exception of CrewAI or of a provider's library."""

    exception: Cause
    causes: list[Cause]
    """The exceptions that led to it."""
    is_connection_lost: bool
    retry_after: str
    date: str
    """The server's ``Date`` header, with which a date in ``retry_after`` is compared."""
