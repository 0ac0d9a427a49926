"""What a call to a model says if it cannot be sent."""

import pytest

from bot.crews.llm.errors import ModelCallFailed
from bot.crews.model_calls import build_call, convert_provider_error
from bot.crews.model_client import ModelQuestion, Request
from bot.crews.settings import ModelSettings
from bot.crews.worker.errors import describe_error
from bot.crews.worker.messages import StreamingMode


class MissingLibrary(Exception):
    pass


def test_call_to_an_impossible_address_fails_and_names_the_setting():
    request = Request(ModelQuestion([]), 100, 60_000, 0, "max_tokens", StreamingMode.OFF)

    with pytest.raises(ModelCallFailed, match=r"ECOS_LLM_BASE_URL .*192\.168\.1\.300"):
        build_call(ModelSettings("openai/x", "http://192.168.1.300:4000/v1"), request)


@pytest.mark.parametrize(("model", "words"), [("anthropic/x", "needs crewai[anthropic]"), ("openai/x", "socksio")])
def test_missing_library_is_blamed_on_the_provider_only_if_that_needs_one(model, words):
    error = describe_error(MissingLibrary("the socksio package is not installed"))

    assert words in str(convert_provider_error(ModelSettings(model), error))
