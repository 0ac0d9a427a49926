"""What a provider says of the key or the password that it was sent goes no further than the crew's process."""

import json
from pathlib import Path

import pytest

from bot.crews.model_client import summarize_error
from bot.crews.settings import SECRET_PLACEHOLDER, CrewSettings, ModelSettings
from bot.record.draft import CrewFault
from tests.crews.answering import review
from tests.crews.conftest import Home, Homes
from tests.crews.provider import Behaviour, Messages, Provider, Reply, part_of, said, well
from tests.crews.roadmap import job

KEY = "k-e-y"
BASIC = "dXNlcjpzM2NyZXQ="
"""``user:s3cret``, as it is sent."""


def quoting(*secrets: str) -> Behaviour:
    told = json.dumps({"error": {"message": f"no access with {' or '.join(secrets)}"}})
    return lambda _: Reply(401, told.encode())


def test_an_error_that_quotes_the_key_is_told_without_it(asking: Home, provider: Provider) -> None:
    provider.behaviour = quoting(KEY)

    finished = asking.run(job())

    assert provider.keys >= {f"Bearer {KEY}"}
    assert finished.fault is CrewFault.DENIED
    assert f"no access with {SECRET_PLACEHOLDER}" in str(finished.trouble)
    assert KEY not in str(finished.trouble)


@pytest.mark.parametrize("before", range(280, 300))
def test_an_error_that_is_cut_short_ends_in_no_part_of_the_key(before: int) -> None:
    told = summarize_error(
        ValueError("x" * (before - len("ValueError: ")) + KEY), ModelSettings(key=KEY)
    )

    assert len(told) <= 300
    assert told[before:] == SECRET_PLACEHOLDER[: 300 - before]


@pytest.mark.long
def test_a_password_in_the_address_is_sent_and_never_told(
    homes: Homes, python: Path, provider: Provider
) -> None:
    provider.behaviour = quoting("s3cret", BASIC, "http://user:s3cret@127.0.0.1")
    address = provider.url.replace("//", "//user:s3cret@")

    finished = homes.build(
        CrewSettings(python, ModelSettings("openai/fake", address, key=KEY))
    ).run(job())

    assert provider.keys == {f"Basic {BASIC}"}
    assert "no access with" in str(finished.trouble)
    assert not [one for one in ("s3cret", BASIC) if one in str(finished.trouble)]


@pytest.mark.long
def test_an_answer_that_quotes_the_key_is_kept_without_it(
    homes: Homes, python: Path, provider: Provider, tmp_path: Path
) -> None:
    def indiscreet(messages: Messages) -> Reply:
        refusal = review({}, {"T2": ["W2"]}, f"your key is {KEY}")
        return said(refusal) if part_of(messages) == "review" else well(messages)

    provider.behaviour = indiscreet
    model = ModelSettings("openai/fake", provider.url, key=KEY, record=str(tmp_path / "tape"))
    home = homes.build(CrewSettings(python, model))

    home.run(job())
    recorded = [file.read_text("utf-8") for file in (tmp_path / "tape").iterdir()]

    assert f"your key is {SECRET_PLACEHOLDER}" in home.steps[1].answer
    assert len(recorded) == len(home.steps) == 4
    assert not [text for text in (*recorded, *map(str, home.steps)) if KEY in text]
