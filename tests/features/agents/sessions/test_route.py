"""``/sessions/{id}`` of one replica. Each test also shows that no error and no token is logged."""

import asyncio
from collections.abc import Callable, Coroutine, Iterator
from contextlib import AsyncExitStack
from typing import Any

import pytest
from pycrdt import create_update_message
from websockets.exceptions import InvalidStatus

from bot.api.server import MAX_WEBSOCKET_MESSAGE_BYTES
from bot.basics.vocabulary import Visibility
from bot.features.agents.sessions import route
from bot.features.agents.sessions.yjs import service
from bot.features.agents.sessions.yjs.binary import pack_values
from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.clients.with_pycrdt import Client, open_websocket
from tests.features.agents.sessions.served import SessionHarness, build_story_yaml, open_session_harness

pytestmark = pytest.mark.slow

Replica = tuple[asyncio.Runner, SessionHarness]


@pytest.fixture(scope="module")
def replica(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Replica]:
    async def start() -> SessionHarness:
        box = open_live_sandbox(tmp_path_factory.mktemp("route"), story=build_story_yaml(20))
        life = await stack.enter_async_context(box)
        await wait_until_bot_idle(life, run := await stack.enter_async_context(run_bot_in_sandbox(life)))
        served = await stack.enter_async_context(open_session_harness(life, {"a": run}))
        await served.add("reader", "FLUENCE")
        return served

    with asyncio.Runner() as runner:
        stack = AsyncExitStack()
        yield runner, runner.run(start())
        runner.run(stack.aclose())


def in_a_session(play: Callable[[SessionHarness], Coroutine[Any, Any, None]]) -> Callable[..., None]:
    def test(replica: Replica, caplog: pytest.LogCaptureFixture, capfd: pytest.CaptureFixture[str]) -> None:
        runner, ecos = replica
        caplog.set_level("INFO")
        runner.run(ecos.create())
        try:
            runner.run(play(ecos))
        finally:
            runner.run(ecos.leave())
        said = caplog.text + "".join(capfd.readouterr())
        assert not [forbidden for forbidden in ("ERROR", *ecos.tokens.values()) if forbidden in said]

    return test


async def status(url: str, token: str = "") -> int:
    try:
        async with open_websocket(url, token):
            return 101
    except InvalidStatus as refused:
        return refused.response.status_code


@in_a_session
async def test_websocket_accepts_the_token_as_header_subprotocol_or_query_parameter(ecos: SessionHarness) -> None:
    url, token = ecos.url(), ecos.tokens["ada"]
    for way, chosen in (
        (open_websocket(url, token), None),
        (open_websocket(url, subprotocols=["ecos", token]), "ecos"),
        (open_websocket(f"{url}?token={token}"), None),
    ):
        async with way as socket:
            assert (await socket.recv(), socket.subprotocol) == (pack_values(0, 0, b"\0"), chosen)
    for wrong in ("", f"?token={token}x", "?token=%ff%C3%A9"):
        assert await status(url + wrong) == 401


@pytest.mark.guard
@in_a_session
async def test_revoked_agent_can_no_longer_read_write_or_connect(ecos: SessionHarness) -> None:
    await ecos.add("gone")
    reading, writing = await ecos.editor("gone"), await ecos.editor("gone")
    await ecos.up["a"].bot.messaging.tokens.revoke("gone")
    writing.note("late")
    assert "revoked" in await writing.wait_for_refusal()
    await ecos.tool("note", text="news")
    assert "revoked" in await reading.wait_for_refusal()
    assert (reading.texts, await ecos.texts()) == ([], ["news"])
    assert await status(ecos.url(), reading.token) == 401


@in_a_session
async def test_private_session_is_refused_exactly_like_an_unknown_session(ecos: SessionHarness) -> None:
    hidden = (await ecos.create("FLUENCE#20"), await ecos.create("FLUENCE#21", sync_strategy="strong"))
    answers = set()
    for ecos.session in (*hidden, "00000000"):
        ada = await ecos.editor("ada")
        answers.add((*ada.close_codes, *ada.server_notices))
    ((code, words),) = answers
    assert code == 4403
    assert "no session that you can see" in str(words)


@in_a_session
async def test_connected_reader_gets_no_more_notes_once_the_repository_becomes_private(ecos: SessionHarness) -> None:
    async def make(to: Visibility) -> None:
        ecos.life.world.act(acts.ChangeVisibility("anna", WAZAA, to), wall_clock())
        ecos.life.box.touched()
        await wait_until_bot_idle(ecos.life, ecos.up["a"])

    reader = await ecos.editor("reader")
    assert reader.synced
    await make(Visibility.PRIVATE)
    await ecos.tool("note", text="private")
    await reader.until(lambda: reader.refused or reader.texts)
    assert not reader.texts
    await make(Visibility.PUBLIC)


@pytest.mark.guard
@in_a_session
async def test_agent_without_triage_rights_can_read_but_not_edit_a_session(ecos: SessionHarness) -> None:
    ada, adding, deleting = [await ecos.editor(editor) for editor in ("ada", "reader", "reader")]
    ada.type("plan")
    await deleting.until(lambda: str(deleting.pad))
    adding.note("mine")
    with deleting.send_edits():
        deleting.pad.clear()
    for name in (adding, deleting):
        assert "triage" in await name.wait_for_refusal()
    assert (await ecos.texts(), (await ecos.tool("show"))["pad"]) == ([], "plan")


@in_a_session
async def test_closed_session_is_read_only_and_strong_consistency_session_refuses_editors(ecos: SessionHarness) -> None:
    ada, bob = await ecos.editor("ada"), await ecos.editor("bob")
    ada.note("early")
    await bob.until(lambda: bob.texts)
    await ecos.tool("close")
    ada.note("late")
    assert "closed" in await ada.wait_for_refusal()
    assert (await ecos.editor("bob")).texts == ["early"]
    await ecos.create(sync_strategy="strong")
    assert "strong" in await (await ecos.editor("ada")).wait_for_refusal()


@in_a_session
async def test_edit_under_another_agents_name_or_client_id_is_refused(ecos: SessionHarness) -> None:
    ada, bob = await ecos.editor("ada", client=7), await ecos.editor("bob")
    ada.send_awareness({"line": 1})
    await bob.until(lambda: bob.awareness_states)
    bob.note("forged", by="ada")
    assert "your own name" in await bob.wait_for_refusal()
    twin = await ecos.editor("bob", client=7)
    twin.send_awareness({"line": 2})
    twin.send_awareness({"line": 3})
    twin.type("forged")
    await twin.wait_for_notice("client id of another")
    assert twin.awareness_states == {7: {"line": 1, "by": "ada"}}
    assert (await ecos.texts(), (await ecos.tool("show"))["pad"]) == ([], "")


@in_a_session
async def test_notes_from_tool_calls_and_issue_comments_reach_connected_editors(ecos: SessionHarness) -> None:
    await ecos.create("WAZAA#29")
    ada = await ecos.editor("ada")
    await ecos.tool("note", "bob", text="by tool")
    ecos.life.say("anna", "/ecos session note by comment")
    await ada.until(lambda: len(ada.notes) == 2)
    assert {note["by"]: note["text"] for note in ada.notes.values()} == {"bob": "by tool", "@anna": "by comment"}


@pytest.mark.guard
@in_a_session
async def test_edits_are_stored_when_a_new_client_disconnects_right_after_sending_them(ecos: SessionHarness) -> None:
    ada = Client("ada", ecos.tokens["ada"])
    async with open_websocket(ecos.url(), ada.token, max_queue=None) as socket:
        await socket.recv()
        for nth in range(30):
            before = ada.doc.get_state()
            ada.note(str(nth))
            await socket.send(create_update_message(ada.doc.get_update(before)))
    await ecos.wait_until_present()
    assert await ecos.texts() == ada.texts


@in_a_session
async def test_an_editor_is_warned_before_the_session_is_full(ecos: SessionHarness) -> None:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(service, "MAX_SESSION_BYTES", 10_000)
        ada = await ecos.editor("ada")
        for _ in range(9):
            ada.note("x" * 1_000)
        assert "nothing was stored" in await ada.wait_for_refusal()
    assert "% of its size" in ada.server_notices[0]
    assert len(await ecos.texts()) == 8


@in_a_session
async def test_a_large_update_is_stored_whole_or_refused(ecos: SessionHarness) -> None:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(service, "MAX_SESSION_BYTES", 150_000)
        ada, bob = await ecos.editor("ada"), await ecos.editor("bob")
        ada.type(text := "words 😀" * 10_000)
        await bob.until(lambda: str(bob.pad) == text)
        ada.type(text)
        assert "nothing was stored" in await ada.wait_for_refusal()
    assert str((await ecos.editor("bob")).pad) == text


@in_a_session
async def test_a_malformed_message_ends_only_its_connection(ecos: SessionHarness) -> None:
    bob = await ecos.editor("bob")
    states = [pack_values(1, pack_values(1, 5, 1, state)) for state in ("{", "[]", '{"a":NaN}', "[" * 9_000)]
    syncs = [pack_values(0, step, b"\5") for step in range(4)]
    messages: list[str | bytes] = ["text", b"", b"\x09", b"\xff" * 20, *states, *syncs]
    for message in messages:
        (ada := await ecos.editor("ada")).send(message)
        assert "no message of y-websocket" in await ada.wait_for_refusal()
    (ada := await ecos.editor("ada")).send(bytes(MAX_WEBSOCKET_MESSAGE_BYTES + 1))
    await ada.until(lambda: ada.close_codes)
    ada.note("still there")
    await bob.until(lambda: bob.texts)
    assert not bob.close_codes


@in_a_session
async def test_websocket_connections_are_limited_per_agent_and_in_total(ecos: SessionHarness) -> None:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(route, "MAX_CONNECTIONS", 3)
        patch.setattr(route, "MAX_CONNECTIONS_PER_AGENT", 2)
        for name, times in (("ada", 2), ("bob", 1)):
            for _ in range(times):
                await ecos.editor(name)
            assert await status(ecos.url(), ecos.tokens[name]) == 429
        await ecos.leave()
        await ecos.wait_until_present()
        assert await status(ecos.url(), ecos.tokens["ada"]) == 101
