"""Real CrewAI against a server on loopback that behaves as local models and gateways do."""

import asyncio
import json
import re
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from bot.cli.checkup.crews import check_crews
from bot.crews.answers import Part, extract_answer_blocks, parse_matched_pairs
from bot.crews.brief import Brief, Theory, TheoryFact
from bot.crews.matching import match_by_similar_words
from bot.crews.prompt_data import parse_data_block
from bot.record.draft import CrewFault, DraftEngine
from bot.vocabulary import FactId, Instant, ItemState
from tests.crews.answering import matching, review
from tests.crews.conftest import Home, Homes
from tests.crews.provider import Behaviour, Messages, Provider, Reply, part_of, said, well
from tests.crews.roadmap import AMPLE, PLAN, T2, W2, job, work
from tests.end_to_end.process import ROOT, ecos
from tests.system.network import office

pytestmark = pytest.mark.long

LARGE: Brief = replace(
    PLAN,
    theory=tuple(
        TheoryFact(FactId(f"T{n}"), Theory.TASK, f"Line {n} " + "of the plan " * 8)
        for n in range(1, 41)
    ),
    work=tuple(work(FactId(f"W{n}"), n, "Some work " * 8, ItemState.OPEN) for n in range(1, 41)),
)
"""Line n belongs to work 41 - n, so no part of neighbours has both."""


def error(status: int, message: str, **headers: str) -> Reply:
    return Reply(status, json.dumps({"error": {"message": message}}).encode(), headers=headers)


def with_context(tokens: int, refusal: str) -> Behaviour:
    """It finds each pair of LARGE that it is shown."""

    def behaviour(messages: Messages) -> Reply:
        prompt = "\n".join(one["content"] for one in messages)
        if len(prompt) > 3 * tokens:
            return error(400, refusal)
        if part_of(messages) is Part.REVIEW:
            pairs = parse_matched_pairs(extract_answer_blocks(prompt)["matching"])
            return said(review({line: [work] for line, work in pairs}, {}))
        lines, works = (
            {one["id"] for one in parse_data_block(prompt)[key]} for key in ("theory", "work")
        )
        found = {line: [f"W{41 - int(line[1:])}"] for line in lines}
        return said(matching(**{line: work for line, work in found.items() if work[0] in works}))

    return behaviour


@pytest.mark.parametrize(
    "refusal", ["exceeds the available context size (4096 tokens)", "context window exceeded"]
)
def test_a_plan_that_the_server_finds_too_long_is_asked_in_parts(
    asking: Home, provider: Provider, refusal: str
) -> None:
    provider.behaviour = with_context(4_096, refusal)

    finished = asking.run(replace(job(allowance=replace(AMPLE, calls=60)), brief=LARGE))

    assert (finished.engine, finished.trouble) == (DraftEngine.CREW, None)
    assert set(finished.pairs) == {(f"T{n}", f"W{41 - n}") for n in range(1, 41)}
    assert [step.name for step in asking.steps] == ["matching", "review"]
    assert sum(step.spent.calls for step in asking.steps) == len(provider.asked)


def test_with_a_known_context_no_prompt_is_too_long(
    homes: Homes, asking: Home, provider: Provider
) -> None:
    provider.behaviour = with_context(4_096, "never")
    model = replace(asking.crew_settings.model, context=4_096)
    home = homes.build(replace(asking.crew_settings, model=model))

    poor = home.run(replace(job(allowance=replace(AMPLE, calls=3)), brief=LARGE))

    assert (poor.fault, provider.asked) == (CrewFault.UNPAID, [])
    assert re.search(r"only in \d+ parts, and the budget has 3 calls", str(poor.trouble))
    assert len(home.run(replace(job(), brief=LARGE)).pairs) == 40


def test_the_schema_is_sent_and_thoughts_and_extra_keys_are_accepted(
    asking: Home, provider: Provider
) -> None:
    answers = {
        Part.MATCHING: 'Final Answer: {T3}?</think>{"pairs":[{"theory":"T2","work":["W2"],"score":1}]}',
        Part.REVIEW: '{"pairs":[{"theory":"T2","right":["W2"]}],"summary":"Fine."}',
    }
    provider.behaviour = lambda messages: said(answers[part_of(messages)])

    finished = asking.run(job())
    sent = [one["response_format"]["json_schema"]["schema"] for one in provider.settings]

    assert (finished.engine, finished.pairs) == (DraftEngine.CREW, ((T2, W2),))
    assert [one["properties"]["pairs"]["items"]["required"] for one in sent] == [
        ["theory", "work"],
        ["theory", "right", "wrong", "why"],
    ]


@pytest.mark.parametrize("part", list(Part))
def test_the_example_of_the_prompt_is_no_answer(
    asking: Home, provider: Provider, part: Part
) -> None:
    def parrot(messages: Messages) -> Reply:
        example = re.findall(r'ids of the data:\s+(\{"pairs".*\]\})', messages[1]["content"])
        return said(example[0]) if part_of(messages) is part else well(messages)

    provider.behaviour = parrot
    finished = asking.run(job())

    assert (finished.engine, finished.fault) == (DraftEngine.TEMPLATE, CrewFault.UNANSWERED)
    assert str(finished.trouble).startswith(f"{part}: no valid answer: $.pairs: expected")


def test_a_model_that_finds_nothing_loses_no_similar_words(
    asking: Home, provider: Provider
) -> None:
    provider.behaviour = lambda _: said(matching())

    finished = asking.run(job())

    assert finished.pairs == match_by_similar_words(PLAN) == ((T2, W2),)
    assert (finished.engine, finished.trouble) == (DraftEngine.TEMPLATE, "the model found no pair")


def test_retry_after_comes_through_crewai(asking: Home, provider: Provider) -> None:
    provider.behaviour = lambda _: error(429, "Rate limit reached", **{"Retry-After": "900"})

    finished = asking.run(job())

    assert "the provider asks to wait 900 s" in str(finished.trouble)
    assert finished.fault is CrewFault.BUSY
    assert len(provider.asked) == 1


@pytest.mark.parametrize("name", ["azure/small", "gemini/gemini-2.5-flash", "ollama/org/small:7b"])
def test_a_provider_is_asked_at_the_given_address(
    homes: Homes, asking: Home, provider: Provider, name: str
) -> None:
    """The server is also the proxy, so a request to another host would end here."""
    proxy = provider.url.removesuffix("/v1")
    environment = (("HTTPS_PROXY", proxy), *asking.crew_settings.environment)
    model = replace(asking.crew_settings.model, name=name)
    home = homes.build(replace(asking.crew_settings, model=model, environment=environment))

    assert home.run(job()).engine is DraftEngine.CREW
    assert {(one["model"], one["max_tokens"]) for one in provider.settings} == {
        (name.partition("/")[2], 4_000)
    }


@pytest.mark.parametrize("is_trusted", [True, False])
def test_the_model_is_asked_through_an_office_proxy(homes, asking, provider, tmp_path, is_trusted):
    certificate = office.write_certificate(tmp_path / "office.pem")
    model = replace(asking.crew_settings.model, base_url=f"https://{office.HOST}/v1", attempts=1)
    with (
        office.serve_tls_relay(certificate, urlsplit(provider.url).port) as port,
        office.serve_socks_proxy(port) as proxy,
    ):
        variables = {"ALL_PROXY": f"socks://127.0.0.1:{proxy}"}
        if is_trusted:
            variables["SSL_CERT_FILE"] = str(certificate)
        settings = replace(asking.crew_settings, model=model, environment=tuple(variables.items()))
        finished = homes.build(settings).run(job())

    assert (finished.engine is DraftEngine.CREW) == is_trusted
    assert ("unknown authority" in str(finished.trouble)) != is_trusted


def test_the_demo_asks_the_model_of_the_environment(python: Path, provider: Provider) -> None:
    story = ROOT / "tests" / "cli" / "drafted.yml"

    code, out, err = asyncio.run(
        ecos(provider.environment, "demo", "--once", "--port", "0", "--story", str(story))
    )

    assert code == 0, out + err
    assert "openai/fake, from ECOS_LLM" in err
    assert "drafted by   a crew" in out
    assert provider.asked


@pytest.mark.parametrize(
    ("reply", "line"),
    [
        (said(matching(T2=["W1"])), r"ok openai/fake at \S+ answered a small question correctly"),
        (said(matching(T1=["W1"])), r"warn .* but wrongly: use a larger model"),
        (error(401, "Wrong key sk-12345"), r"warn .*ECOS_LLM_KEY_FILE.*Wrong key \(removed\)"),
        (error(404, "Not Found"), r"warn .*no such model or address.*`/v1`"),
    ],
    ids=["right", "wrong", "refused", "not found"],
)
def test_the_doctor_asks_one_question(
    python: Path, provider: Provider, tmp_path: Path, reply: Reply, line: str
) -> None:
    provider.behaviour = lambda _: reply
    given = {
        "ECOS_LLM": "openai/fake",
        "ECOS_LLM_BASE_URL": provider.url,
        "OPENAI_API_KEY": "sk-12345",
        "ECOS_LLM_RECORD": str(tmp_path / "tape"),
    }

    (found,) = (one for one in check_crews(given, None, Instant(0)) if one.about == "crews, model")

    assert re.match(line, f"{found.verdict} {found.words}")
    assert len(provider.asked) == 1
    assert not (tmp_path / "tape").exists()
