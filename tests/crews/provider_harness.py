"""Makes a fake model provider reply differently to the matcher and to the reviewer."""

from collections.abc import Callable

from tests.crews.provider import (
    Behaviour,
    Messages,
    Reply,
    answer_with_word_model,
    identify_agent,
    make_completion_reply,
)


def reply_by_agent(**answers: str | Callable[[Messages], Reply]) -> Behaviour:
    """Return a provider behaviour that replies to ``matching`` and ``review`` prompts as given.

    An agent that is not given answers correctly.
    """

    def behaviour(messages: Messages) -> Reply:
        answer = answers.get(identify_agent(messages), answer_with_word_model)
        return make_completion_reply(answer) if isinstance(answer, str) else answer(messages)

    return behaviour
