"""Sessions in a group of three replicas. All steps share one group, since it takes long to start."""

import asyncio
import subprocess
from pathlib import Path

import pytest

from bot.cluster.group import member
from bot.messaging.group import NO_MAJORITY_MESSAGE
from tests.cli.living import open_live_sandbox
from tests.cluster.group.bots import BotGroup, open_bot_group
from tests.features.agents.sessions.served import SessionHarness, build_story_yaml, open_session_harness

SECRET = "xylophone"


@pytest.mark.long
def test_three_replicas_sync_presence_erasures_and_edits_made_without_a_majority(
    tmp_path: Path, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def play() -> None:
        async with (
            open_live_sandbox(tmp_path, story=build_story_yaml(4)) as life,
            open_bot_group(life, tmp_path, "a", "b", "c") as group,
            open_session_harness(life, group.up) as ecos,
        ):
            await awareness_and_presence(ecos)
            await erasing(ecos, group)
            await without_majority(ecos, group, monkeypatch)

    asyncio.run(play())
    assert "ERROR" not in caplog.text


async def awareness_and_presence(ecos: SessionHarness) -> None:
    await ecos.create()
    ada, bob = await ecos.editor("ada", "a", 7), await ecos.editor("bob", "b")
    ada.send_awareness({"line": 3, "by": "bob"})
    await bob.until(lambda: bob.awareness_states)
    assert bob.awareness_states == {7: {"line": 3, "by": "ada"}}
    await ecos.wait_until_present("ada", "bob", at="c")

    moved = await ecos.editor("ada", "c", 7)
    moved.send_awareness({})
    moved.send_awareness({"line": 4})
    await bob.until(lambda: bob.awareness_states[7].get("line") == 4)
    await ada.switch_replica()
    await ecos.tool("note", text="the old connection has ended")
    await bob.until(lambda: bob.texts)
    assert bob.awareness_states[7]

    await moved.switch_replica()
    await bob.until(lambda: bob.awareness_states[7] is None)
    await ecos.wait_until_present("bob")
    bob.type(long := "word " * 20_000)
    await ada.join(ecos.url())
    await ada.until(lambda: str(ada.pad) == long)


def keeps_secret(folder: Path) -> bool:
    """In another process: closing a file here would release SQLite's locks."""
    return subprocess.call(["grep", "-rqs", SECRET, folder]) == 0


async def erasing(ecos: SessionHarness, group: BotGroup) -> None:
    await ecos.create()
    ada, bob = await ecos.editor("ada", "b"), await ecos.editor("bob", "c")
    bob.type(SECRET)
    ada.note(SECRET)
    await ada.until(lambda: str(ada.pad))
    await bob.until(lambda: bob.texts)
    await group.until(lambda: all(keeps_secret(group.folder / name) for name in "abc"))
    await group.stop("c")
    await bob.until(lambda: bob.close_codes)
    assert bob.close_codes == [1012]
    await bob.switch_replica()
    bob.type("offline", 4)
    bob.note("kept")

    await ecos.tool("erase", note="all")
    await ada.until(lambda: not (ada.texts or str(ada.pad)))
    assert ada.close_codes == [1013]
    await group.start("c")
    await bob.join(ecos.url("c"))
    await ada.until(lambda: ada.texts)
    await bob.until(lambda: SECRET not in bob.texts)
    assert [(editor.texts, str(editor.pad)) for editor in (ada, bob)] == [(["kept"], "offline")] * 2
    await group.until(lambda: not any(keeps_secret(group.folder / name) for name in "abc"))


async def without_majority(ecos: SessionHarness, group: BotGroup, patch: pytest.MonkeyPatch) -> None:
    await ecos.leave()
    strong, eventual = await ecos.create(sync_strategy="strong"), await ecos.create()
    (ada := await ecos.editor("ada")).send_awareness({})
    await ada.until(lambda: ada.awareness_states)
    await asyncio.gather(group.stop("b", kill=True), group.stop("c", kill=True))
    patch.setattr(member, "CATCH_UP_TIMEOUT_SECONDS", 0.1)

    async def ask(verb: str, **params: str) -> list[str]:
        answers = await asyncio.gather(
            ecos.post("ada", "a", f"session.{verb}", params),
            ecos.post("ada", "a", "tools/call", {"name": f"session_{verb}", "arguments": params}),
        )
        return [*map(str, answers)]

    refusals = asyncio.gather(ask("note", session=strong, text="no"), ask("show", session=strong))
    bob, _ = await asyncio.gather(ecos.editor("bob"), ask("note", session=eventual, text="alone"))
    bob.note("new client")
    ada.note("known client")
    await bob.until(lambda: "known client" in bob.texts)
    for shown in await ask("show", session=eventual):
        assert "alone" in shown
        assert "new client" not in shown
    for pair in await refusals:
        assert all(NO_MAJORITY_MESSAGE in answer for answer in pair), pair

    patch.undo()
    await group.start("b")
    late = await ecos.editor("bob", "b")
    await late.until(lambda: late.texts == ["alone", "alone", "known client", "new client"])
