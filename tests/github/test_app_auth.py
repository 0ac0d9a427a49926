import asyncio
import socket
from collections.abc import Awaitable, Callable

import pytest
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import (
    BestAvailableEncryption,
    Encoding,
    KeySerializationEncryption,
    NoEncryption,
    PrivateFormat,
)

from bot.basics.errors import Misconfigured
from bot.github.app_auth import AppAuth, BearerToken, load_private_key
from bot.github.client import HttpGitHub
from bot.github.port import Call, GitHubAnswer, NoAnswer, NoToken, Outcome
from bot.system.tasks import cancel_and_wait
from tests.github.app import (
    CLOCK_START,
    IN_AN_HOUR,
    INSTALLATION,
    Clock,
    build_comment_call,
    build_get_call,
    build_token_response,
    create_app_client,
    decode_jwt_claims,
    get_app_key,
    is_token_request,
)
from tests.github.tiny_server import ReceivedRequest, Say, Script, TinyServer

MINUTE = 60_000


def pem(form: PrivateFormat, encryption: KeySerializationEncryption | None = None) -> str:
    return get_app_key().private_bytes(Encoding.PEM, form, encryption or NoEncryption()).decode()


@pytest.mark.slow
@pytest.mark.parametrize("form", [PrivateFormat.TraditionalOpenSSL, PrivateFormat.PKCS8])
def test_both_pem_forms_of_a_key_are_read(form: PrivateFormat) -> None:
    assert load_private_key(pem(form)).private_numbers() == get_app_key().private_numbers()
    folded = pem(form).replace("\n", "\\n")
    assert load_private_key(folded).private_numbers() == get_app_key().private_numbers()


BAD_KEYS = {
    "nothing": "",
    "words": "hunter2 hunter2",
    "broken": pem(PrivateFormat.PKCS8)[:200] + "\n-----END PRIVATE KEY-----",
    "encrypted": pem(PrivateFormat.PKCS8, BestAvailableEncryption(b"hunter2")),
    "curve": ec.generate_private_key(ec.SECP256R1())
    .private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    .decode(),
}


@pytest.mark.parametrize("name", BAD_KEYS)
def test_a_bad_key_is_refused_without_being_quoted(name: str) -> None:
    with pytest.raises(Misconfigured, match="ECOS_PRIVATE_KEY") as refused:
        load_private_key(BAD_KEYS[name])
    assert refused.value.__suppress_context__ or refused.value.__context__ is None
    assert "hunter2" not in str(refused.value)
    assert "BEGIN" not in str(refused.value)


def scene(
    script: Script, play: Callable[[HttpGitHub, Clock], Awaitable[list[Outcome]]]
) -> tuple[list[Outcome], TinyServer]:
    async def run() -> tuple[list[Outcome], TinyServer]:
        clock = Clock()
        async with TinyServer(script) as server, create_app_client(server, clock=clock) as github:
            return await play(github, clock), server

    return asyncio.run(run())


def minting(*values: str, expires_at: object = IN_AN_HOUR) -> Script:
    left = list(values)

    async def script(asked: ReceivedRequest) -> Say:
        return build_token_response(left.pop(0), expires_at) if is_token_request(asked) else Say(200, {})

    return script


def bearers(server: TinyServer) -> list[str]:
    return [a.headers["authorization"].removeprefix("Bearer ") for a in server.asked if not is_token_request(a)]


def mints(server: TinyServer) -> int:
    return sum(is_token_request(asked) for asked in server.asked)


def test_jwt_is_backdated_a_minute_and_expires_within_nine_minutes() -> None:
    auth = AppAuth("12", get_app_key(), Clock())
    read = decode_jwt_claims(ReceivedRequest("GET", "/", {"authorization": f"Bearer {auth.get_jwt().value}"}))
    assert read["iss"] == "12"
    assert read["iat"] == CLOCK_START // 1000 - 60
    assert CLOCK_START // 1000 < read["exp"] <= CLOCK_START // 1000 + 9 * 60


def test_the_jwt_is_signed_again_only_after_some_minutes() -> None:
    clock = Clock()
    auth = AppAuth("12", get_app_key(), clock)
    first = auth.get_jwt()
    clock.now += 4 * MINUTE
    assert auth.get_jwt() is first
    clock.now += 2 * MINUTE
    assert auth.get_jwt() is not first


def test_fifty_calls_on_a_cold_cache_fetch_one_token() -> None:
    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        return list(await asyncio.gather(*(github.send(build_get_call(f"/x/{n}")) for n in range(50))))

    outcomes, server = scene(minting("one"), play)
    assert {outcome.status for outcome in outcomes if isinstance(outcome, GitHubAnswer)} == {200}
    assert (len(bearers(server)), mints(server)) == (50, 1)


def test_cancelling_one_call_does_not_cancel_the_shared_token_request() -> None:
    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        impatient = asyncio.create_task(github.send(build_get_call("/a")))
        background = asyncio.create_task(github.send(build_get_call("/b")))
        await asyncio.sleep(0)
        await asyncio.sleep(0)
        impatient.cancel()
        return [await background]

    [outcome], server = scene(minting("one"), play)
    assert isinstance(outcome, GitHubAnswer)
    assert (server.paths("GET"), mints(server)) == (["/b"], 1)


@pytest.mark.parametrize("turns", range(1, 16))
def test_no_request_for_a_token_outlives_the_client(turns: int) -> None:
    async def story(url: str) -> None:
        async with create_app_client(url) as github:
            calling = asyncio.create_task(github.send(build_get_call()))
            for _ in range(turns):
                await asyncio.sleep(0)
            await cancel_and_wait(calling)
        assert asyncio.all_tasks() == {asyncio.current_task()}

    with socket.create_server(("127.0.0.1", 0)) as silent:
        asyncio.run(story(f"http://127.0.0.1:{silent.getsockname()[1]}"))


def test_token_is_refreshed_a_minute_before_it_expires() -> None:
    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        outcomes = [await github.send(build_get_call())]
        for step in (59 * MINUTE - 1, 1, 1):
            clock.now += step
            outcomes.append(await github.send(build_get_call()))
        return outcomes

    _, server = scene(minting("one", "two"), play)
    assert bearers(server) == ["one", "one", "two", "two"]


@pytest.mark.parametrize(
    "expires_at", [None, 5, "soon", "1970-01-01T00:00:00Z", "9999-12-31T23:59:59Z", "0001-01-01T00:00:00+23:59"]
)
def test_token_with_an_invalid_expiry_is_cached_between_a_minute_and_an_hour(expires_at: object) -> None:
    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        outcomes = []
        for step in (0, MINUTE - 1, 59 * MINUTE):
            clock.now += step
            outcomes.append(await github.send(build_get_call()))
        return outcomes

    _, server = scene(minting("one", "two", expires_at=expires_at), play)
    assert bearers(server) == ["one", "one", "two"]


def test_a_token_may_be_of_any_length() -> None:
    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        return [await github.send(build_get_call())]

    long = "ghs_12_" + "aZ.-_9" * 400
    _, server = scene(minting(long), play)
    assert bearers(server) == [long]


def refusing(*good: str) -> Script:
    """Tokens come in order; only those in ``good`` are taken."""
    left = ["one", "two", "three"]

    async def script(asked: ReceivedRequest) -> Say:
        if is_token_request(asked):
            return build_token_response(left.pop(0))
        taken = asked.headers["authorization"].removeprefix("Bearer ") in good
        return Say(200, {}) if taken else Say(401, {"message": "Bad credentials"})

    return script


def test_a_refused_token_is_replaced_and_the_write_is_sent_once_more() -> None:
    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        return [await github.send(build_comment_call()), await github.send(build_comment_call())]

    outcomes, server = scene(refusing("two"), play)
    assert [outcome.status for outcome in outcomes if isinstance(outcome, GitHubAnswer)] == [200, 200]
    assert bearers(server) == ["one", "two", "two"]


def test_second_401_after_a_token_refresh_is_returned_to_the_caller() -> None:
    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        return [await github.send(build_comment_call())]

    [outcome], server = scene(refusing(), play)
    assert isinstance(outcome, GitHubAnswer)
    assert outcome.status == 401
    assert bearers(server) == ["one", "two"]


def test_concurrent_401_responses_cause_only_one_token_refresh() -> None:
    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        return list(await asyncio.gather(*(github.send(build_get_call(f"/x/{n}")) for n in range(20))))

    outcomes, server = scene(refusing("two"), play)
    assert {outcome.status for outcome in outcomes if isinstance(outcome, GitHubAnswer)} == {200}
    assert mints(server) == 2


@pytest.mark.parametrize("status", [401, 422, 500, 502])
def test_request_is_not_sent_when_fetching_the_token_fails(status: int) -> None:
    async def script(asked: ReceivedRequest) -> Say:
        return Say(status, {"message": "no"})

    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        return [await github.send(build_comment_call())]

    [outcome], server = scene(script, play)
    assert outcome == NoAnswer(f"no token for installation {INSTALLATION}: GitHub answered {status}", sent=False)
    assert bearers(server) == []


@pytest.mark.parametrize("status", [403, 404])
def test_403_or_404_for_the_token_request_gives_no_token_instead_of_an_outage(status: int) -> None:
    async def script(asked: ReceivedRequest) -> Say:
        return Say(status, {"message": "This installation has been suspended"})

    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        return [await github.send(build_comment_call())]

    [outcome], server = scene(script, play)
    assert outcome == NoToken(INSTALLATION, f"no token: GitHub answered {status}")
    assert bearers(server) == []


def test_cached_token_is_discarded_when_its_installation_is_suspended() -> None:
    shut = {"message": "This installation has been suspended"}
    answers = [Say(200, {}), Say(403, shut), Say(200, {})]

    async def script(asked: ReceivedRequest) -> Say:
        return build_token_response(f"t{len(answers)}") if is_token_request(asked) else answers.pop(0)

    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        return [await github.send(build_comment_call()) for _ in range(3)]

    (_, refused, again), server = scene(script, play)
    assert refused == NoToken(INSTALLATION, "the installation is suspended")
    assert isinstance(again, GitHubAnswer)
    assert bearers(server) == ["t3", "t3", "t1"]


@pytest.mark.parametrize(("older", "used"), [(59_000, ["1", "1"]), (60_000, ["1", "1", "2"])])
def test_token_at_least_a_minute_old_is_refreshed_on_resource_not_accessible(older: int, used: list[str]) -> None:
    """GitHub refuses it where ecos was installed only after it was made."""
    made = iter("12")

    async def script(asked: ReceivedRequest) -> Say:
        if is_token_request(asked):
            return build_token_response(next(made))
        if "late" in asked.path and "1" in asked.headers["authorization"]:
            return Say(403, {"message": "Resource not accessible by integration"})
        return Say(200, {})

    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        await github.send(build_get_call("/early"))
        clock.now += older
        return [await github.send(build_get_call("/late"))]

    _, server = scene(script, play)
    assert bearers(server) == used


@pytest.mark.parametrize("body", [None, [], {}, {"token": 5}, {"token": ""}, {"token": "a b"}])
def test_request_is_not_sent_when_the_token_response_is_malformed(body: object) -> None:
    async def script(asked: ReceivedRequest) -> Say:
        return Say(201, body)

    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        return [await github.send(build_comment_call())]

    [outcome], server = scene(script, play)
    why = f"no token for installation {INSTALLATION}: GitHub answered 201"
    assert outcome == NoAnswer(why, sent=False)
    assert bearers(server) == []


def test_rate_limit_on_the_token_request_is_returned_to_the_caller() -> None:
    async def script(asked: ReceivedRequest) -> Say:
        return Say(429, {"message": "slow"}, {"retry-after": "30"})

    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        return [await github.send(build_comment_call())]

    [outcome], _ = scene(script, play)
    assert isinstance(outcome, GitHubAnswer)
    assert outcome.headers["retry-after"] == "30"


def test_jwt_clock_skew_is_corrected_from_githubs_date_header() -> None:
    theirs = CLOCK_START // 1000 + 7200

    async def script(asked: ReceivedRequest) -> Say:
        if abs(decode_jwt_claims(asked)["iat"] - theirs) > 120:
            return Say(401, {"message": "exp"}, {"date": "Thu, 28 May 2026 22:26:40 GMT"})
        return Say(200, {"slug": "ecos"})

    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        return [await github.send(Call(None, "GET", "/app")) for _ in range(2)]

    outcomes, server = scene(script, play)
    assert [outcome.status for outcome in outcomes if isinstance(outcome, GitHubAnswer)] == [200, 200]
    assert len(server.asked) == 3


def test_clock_skew_correction_is_dropped_when_the_jwt_is_still_refused() -> None:
    said = [Say(401, None, {"date": "Thu, 28 May 2026 22:26:40 GMT"})] * 2

    async def script(asked: ReceivedRequest) -> Say:
        return said.pop() if said else Say(200, {})

    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        return [await github.send(Call(None, "GET", "/app")) for _ in range(2)]

    _, server = scene(script, play)
    skews = [decode_jwt_claims(asked)["iat"] - CLOCK_START // 1000 + 60 for asked in server.asked]
    assert skews == [0, 7200, 0]


def test_jwt_refused_without_clock_skew_is_not_retried() -> None:
    async def script(asked: ReceivedRequest) -> Say:
        return Say(401, {"message": "bad"}, {"date": "Thu, 28 May 2026 20:26:40 GMT"})

    async def play(github: HttpGitHub, clock: Clock) -> list[Outcome]:
        return [await github.send(Call(None, "GET", "/app"))]

    [outcome], server = scene(script, play)
    assert isinstance(outcome, GitHubAnswer)
    assert (outcome.status, len(server.asked)) == (401, 1)


def test_token_repr_hides_the_secret() -> None:
    assert "ghs" not in repr(BearerToken("ghs_secret", CLOCK_START))


@pytest.mark.parametrize("name", BAD_KEYS)
def test_invalid_key_error_names_the_environment_variable_that_supplied_the_key(name: str) -> None:
    with pytest.raises(Misconfigured, match=r"^ECOS_PRIVATE_KEY_PATH is "):
        load_private_key(BAD_KEYS[name], "ECOS_PRIVATE_KEY_PATH")
