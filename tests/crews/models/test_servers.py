"""Real CrewAI against a server on loopback that behaves as local models and gateways do."""

import asyncio
import json
import re
from copy import replace
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from bot.basics.vocabulary import FactId, Instant, ItemState
from bot.cli.checkup.crews import check_crews
from bot.crews.answers import Part, parse_matched_pairs
from bot.crews.brief import Brief, PlanLineKind, TheoryFact
from bot.crews.matching import match_by_similar_words
from bot.record.draft import CrewFault, DraftAuthorKind
from bot.system.places import PROXY_VARIABLES
from tests.crews.answering import make_matching_answer, make_review_answer
from tests.crews.conftest import CrewHarness, CrewHarnessFactory
from tests.crews.provider import (
    Behaviour,
    Messages,
    Provider,
    Reply,
    answer_with_word_model,
    identify_agent,
    make_completion_reply,
)
from tests.crews.roadmap import AMPLE_ALLOWANCE, PLAN, T2, W2, make_crew_job, make_work_fact
from tests.crews.word_model import extract_answer_blocks, parse_data_block
from tests.end_to_end.process import ROOT, ecos
from tests.system.network import office

LARGE: Brief = replace(
    PLAN,
    theory=tuple(
        TheoryFact(FactId(f"T{n}"), PlanLineKind.TASK, f"Line {n} " + "of the plan " * 8) for n in range(1, 41)
    ),
    work=tuple(make_work_fact(FactId(f"W{n}"), n, "Some work " * 8, ItemState.OPEN) for n in range(1, 41)),
)
"""Line n belongs to work 41 - n, so no part of neighbours has both."""


def error(status: int, message: str, **headers: str) -> Reply:
    return Reply(status, json.dumps({"error": {"message": message}}).encode(), headers=headers)


def limit_context(tokens: int, refusal: str) -> Behaviour:
    """Return a provider behaviour that rejects prompts over ``tokens``, and finds each pair of ``LARGE`` that
    it is shown.
    """

    def behaviour(messages: Messages) -> Reply:
        prompt = "\n".join(message["content"] for message in messages)
        if len(prompt) > 3 * tokens:
            return error(400, refusal)
        if identify_agent(messages) is Part.REVIEW:
            pairs = parse_matched_pairs(extract_answer_blocks(prompt)["matching"])
            return make_completion_reply(make_review_answer({line: [work] for line, work in pairs}, {}))
        lines, works = ({fact["id"] for fact in parse_data_block(prompt)[key]} for key in ("theory", "work"))
        found = {line: [f"W{41 - int(line[1:])}"] for line in lines}
        return make_completion_reply(
            make_matching_answer(**{line: work for line, work in found.items() if work[0] in works})
        )

    return behaviour


@pytest.mark.long
@pytest.mark.parametrize("refusal", ["exceeds the available context size (4096 tokens)", "context window exceeded"])
def test_plan_is_sent_in_chunks_after_a_context_window_error(
    asking: CrewHarness, provider: Provider, refusal: str
) -> None:
    provider.behaviour = limit_context(4_096, refusal)

    finished = asking.run(replace(make_crew_job(allowance=replace(AMPLE_ALLOWANCE, calls=60)), brief=LARGE))

    assert (finished.engine, finished.trouble) == (DraftAuthorKind.CREW, None)
    assert set(finished.pairs) == {(f"T{n}", f"W{41 - n}") for n in range(1, 41)}
    assert [step.name for step in asking.steps] == ["matching", "review"]
    assert sum(step.spent.calls for step in asking.steps) == len(provider.asked)


@pytest.mark.long
def test_known_context_size_chunks_the_plan_and_checks_the_call_budget_up_front(
    homes: CrewHarnessFactory, asking: CrewHarness, provider: Provider
) -> None:
    provider.behaviour = limit_context(4_096, "never")
    model = replace(asking.crew_settings.model, context=4_096)
    home = homes.build(replace(asking.crew_settings, model=model))

    poor = home.run(replace(make_crew_job(allowance=replace(AMPLE_ALLOWANCE, calls=3)), brief=LARGE))

    assert (poor.fault, provider.asked) == (CrewFault.TOO_LONG, [])
    assert re.search(r"only in \d+ parts, and the budget has 3 calls", str(poor.trouble))
    assert len(home.run(replace(make_crew_job(), brief=LARGE)).pairs) == 40


@pytest.mark.long
@pytest.mark.parametrize("is_searched", [False, True])
def test_matcher_is_told_about_unlinked_work_only_if_it_gets_some(
    asking: CrewHarness, provider: Provider, is_searched: bool
) -> None:
    work = tuple(replace(fact, is_unlinked=is_searched) for fact in PLAN.work)
    asking.run(replace(make_crew_job(), brief=replace(PLAN, work=work)))

    prompt = provider.asked[0][-1]["content"]
    assert ("was found by a search" in prompt) == is_searched
    assert "{unlinked}" not in prompt


@pytest.mark.long
def test_response_schema_is_sent_and_answers_with_reasoning_or_extra_keys_are_accepted(
    asking: CrewHarness, provider: Provider
) -> None:
    answers = {
        Part.MATCHING: 'Final Answer: {T3}?</think>{"pairs":[{"theory":"T2","work":["W2"],"score":1}]}',
        Part.REVIEW: '{"pairs":[{"theory":"T2","right":["W2"]}],"summary":"Fine."}',
    }
    provider.behaviour = lambda messages: make_completion_reply(answers[identify_agent(messages)])

    finished = asking.run(make_crew_job())
    sent = [request["response_format"]["json_schema"]["schema"] for request in provider.settings]

    assert (finished.engine, finished.pairs) == (DraftAuthorKind.CREW, ((T2, W2),))
    assert [schema["properties"]["pairs"]["items"]["required"] for schema in sent] == [
        ["theory", "work", "how", "missing", "conflict"],
        ["theory", "right", "wrong", "why"],
    ]


@pytest.mark.long
@pytest.mark.parametrize("part", list(Part))
def test_model_echoing_the_example_from_the_prompt_is_rejected(
    asking: CrewHarness, provider: Provider, part: Part
) -> None:
    def parrot(messages: Messages) -> Reply:
        example = re.findall(r'ids of the data[^:]*:\s+(\{"pairs".*\]\})', messages[1]["content"])
        return (
            make_completion_reply(example[0]) if identify_agent(messages) is part else answer_with_word_model(messages)
        )

    provider.behaviour = parrot
    finished = asking.run(make_crew_job())

    assert (finished.engine, finished.fault) == (DraftAuthorKind.TEMPLATE, CrewFault.INVALID_ANSWER)
    assert str(finished.trouble).startswith(f"{part}: no valid answer: $.pairs: expected")


@pytest.mark.long
def test_empty_model_result_stands_although_similar_words_find_a_pair(asking: CrewHarness, provider: Provider) -> None:
    provider.behaviour = lambda _: make_completion_reply(make_matching_answer())

    finished = asking.run(make_crew_job())

    assert match_by_similar_words(PLAN) == ((T2, W2),)
    assert (finished.pairs, finished.engine, finished.trouble) == ((), DraftAuthorKind.CREW, None)


@pytest.mark.long
def test_retry_after_header_reaches_the_model_client_through_crewai(asking: CrewHarness, provider: Provider) -> None:
    provider.behaviour = lambda _: error(429, "Rate limit reached", **{"Retry-After": "900"})

    finished = asking.run(make_crew_job())

    assert "the provider asks to wait 900 s" in str(finished.trouble)
    assert finished.fault is CrewFault.BUSY
    assert len(provider.asked) == 1


@pytest.fixture
def set_network(monkeypatch):
    """A function that replaces this machine's proxies and authorities."""

    def set_variables(**variables):
        for name in (*PROXY_VARIABLES, "SSL_CERT_FILE", "SSL_CERT_DIR"):
            monkeypatch.delenv(name, raising=False)
        for name, value in variables.items():
            monkeypatch.setenv(name, value)

    return set_variables


@pytest.mark.long
@pytest.mark.parametrize("name", ["azure/small", "gemini/gemini-2.5-flash", "ollama/org/small:7b"])
def test_each_provider_is_called_at_the_configured_base_url(
    homes: CrewHarnessFactory, asking: CrewHarness, provider: Provider, name: str, set_network
) -> None:
    """The server is also the proxy, so a request to another host would end here."""
    set_network(HTTPS_PROXY=provider.url.removesuffix("/v1"))
    model = replace(asking.crew_settings.model, name=name)
    home = homes.build(replace(asking.crew_settings, model=model))

    assert home.run(make_crew_job()).engine is DraftAuthorKind.CREW
    assert {(request["model"], request["max_tokens"]) for request in provider.settings} == {
        (name.partition("/")[2], 4_000)
    }


@pytest.mark.long
@pytest.mark.parametrize("is_trusted", [True, False])
def test_model_call_through_a_tls_intercepting_proxy_needs_a_trusted_certificate(
    homes, asking, provider, tmp_path, *, is_trusted, set_network
):
    certificate = office.write_certificate(tmp_path / "office.pem")
    model = replace(asking.crew_settings.model, base_url=f"https://{office.HOST}/v1", attempts=1)
    with (
        office.serve_tls_relay(certificate, urlsplit(provider.url).port) as port,
        office.serve_socks_proxy(port) as proxy,
    ):
        variables = {"ALL_PROXY": f"socks://127.0.0.1:{proxy}"}
        if is_trusted:
            variables["SSL_CERT_FILE"] = str(certificate)
        set_network(**variables)
        settings = replace(asking.crew_settings, model=model, environment=tuple(variables.items()))
        finished = homes.build(settings).run(make_crew_job())

    assert (finished.engine is DraftAuthorKind.CREW) == is_trusted
    assert ("unknown authority" in str(finished.trouble)) != is_trusted


@pytest.mark.long
def test_demo_uses_the_model_configured_in_the_environment(python: Path, provider: Provider) -> None:
    story = ROOT / "tests" / "cli" / "drafted.yml"

    code, out, err = asyncio.run(ecos(provider.environment, "demo", "--once", "--port", "0", "--story", str(story)))

    assert code == 0, out + err
    assert "openai/fake, from ECOS_LLM" in err
    assert "drafted by   a crew" in out
    assert provider.asked


@pytest.mark.long
@pytest.mark.parametrize(
    ("reply", "line"),
    [
        (
            make_completion_reply(make_matching_answer(T2=["W1"])),
            r"ok openai/fake at \S+ answered a small question correctly",
        ),
        (make_completion_reply(make_matching_answer(T1=["W1"])), r"warn .* but wrongly: use a larger model"),
        (error(401, "Wrong key sk-12345"), r"warn .*ECOS_LLM_KEY_FILE.*Wrong key \(removed\)"),
        (error(404, "Not Found"), r"warn .*no such model or address.*`/v1`"),
    ],
    ids=["right", "wrong", "refused", "not found"],
)
def test_doctor_sends_one_test_question_to_the_model_and_reports_the_outcome(
    python: Path, provider: Provider, tmp_path: Path, reply: Reply, line: str
) -> None:
    provider.behaviour = lambda _: reply
    given = {
        "ECOS_LLM": "openai/fake",
        "ECOS_LLM_BASE_URL": provider.url,
        "ECOS_LLM_KEY_VARIABLE": "OPENAI_API_KEY",
        "OPENAI_API_KEY": "sk-12345",
        "ECOS_LLM_RECORD": str(tmp_path / "tape"),
    }

    (found,) = (finding for finding in check_crews(given, None, Instant(0)) if finding.about == "crews, model")

    assert re.match(line, f"{found.status} {found.words}")
    assert len(provider.asked) == 1
    assert not (tmp_path / "tape").exists()


def test_doctor_sends_no_question_that_the_daily_budget_does_not_cover(python: Path, provider: Provider) -> None:
    given = {"ECOS_LLM": "openai/fake", "ECOS_LLM_BASE_URL": provider.url, "ECOS_LLM_DAY_BUDGET": "tokens=4001"}

    (found,) = (finding for finding in check_crews(given, None, Instant(0)) if finding.about == "crews, model")

    assert not provider.asked
    assert "was not asked" in found.words
    assert "raise `tokens` in ECOS_LLM_DAY_BUDGET" in found.words
