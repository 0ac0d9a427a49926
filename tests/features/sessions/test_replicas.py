"""Sessions in a group of three. The steps share it, since it takes long to start."""

import asyncio
import subprocess
from pathlib import Path

import pytest

from bot.cluster.group import member
from bot.messaging.group import NO_MAJORITY_MESSAGE
from tests.cli.living import sandbox
from tests.cluster.group.bots import Bots, bots
from tests.features.sessions.served import Served, serving, story

SECRET = "xylophone"


def test_editors_at_three_replicas(
    tmp_path: Path, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def play() -> None:
        async with (
            sandbox(tmp_path, story=story(4)) as life,
            bots(life, tmp_path, "a", "b", "c") as group,
            serving(life, group.up) as ecos,
        ):
            await awareness_and_presence(ecos)
            await erasing(ecos, group)
            await without_majority(ecos, group, monkeypatch)

    asyncio.run(play())
    assert "ERROR" not in caplog.text


async def awareness_and_presence(ecos: Served) -> None:
    await ecos.create()
    ada, bob = await ecos.editor("ada", "a", 7), await ecos.editor("bob", "b")
    ada.show({"line": 3, "by": "bob"})
    await bob.until(lambda: bob.states)
    assert bob.states == {7: {"line": 3, "by": "ada"}}
    await ecos.present("ada", "bob", at="c")

    moved = await ecos.editor("ada", "c", 7)
    moved.show({})
    moved.show({"line": 4})
    await bob.until(lambda: bob.states[7].get("line") == 4)
    await ada.go()
    await ecos.tool("note", text="the old connection has ended")
    await bob.until(lambda: bob.texts)
    assert bob.states[7]

    await moved.go()
    await bob.until(lambda: bob.states[7] is None)
    await ecos.present("bob")
    bob.type(long := "word " * 20_000)
    await ada.join(ecos.url())
    await ada.until(lambda: str(ada.pad) == long)


def keeps_secret(folder: Path) -> bool:
    """In another process: closing a file here would release SQLite's locks."""
    return subprocess.call(["grep", "-rqs", SECRET, folder]) == 0


async def erasing(ecos: Served, group: Bots) -> None:
    await ecos.create()
    ada, bob = await ecos.editor("ada", "b"), await ecos.editor("bob", "c")
    bob.type(SECRET)
    ada.note(SECRET)
    await ada.until(lambda: str(ada.pad))
    await bob.until(lambda: bob.texts)
    await group.until(lambda: all(keeps_secret(group.folder / one) for one in "abc"))
    await group.stop("c")
    await bob.until(lambda: bob.closes)
    assert bob.closes == [1012]
    await bob.go()
    bob.type("offline", 4)
    bob.note("kept")

    await ecos.tool("erase", note="all")
    await ada.until(lambda: not (ada.texts or str(ada.pad)))
    assert ada.closes == [1013]
    await group.start("c")
    await bob.join(ecos.url("c"))
    await ada.until(lambda: ada.texts)
    await bob.until(lambda: SECRET not in bob.texts)
    assert [(one.texts, str(one.pad)) for one in (ada, bob)] == [(["kept"], "offline")] * 2
    await group.until(lambda: not any(keeps_secret(group.folder / one) for one in "abc"))


async def without_majority(ecos: Served, group: Bots, patch: pytest.MonkeyPatch) -> None:
    await ecos.leave()
    strong, eventual = await ecos.create(sync_strategy="strong"), await ecos.create()
    (ada := await ecos.editor("ada")).show({})
    await ada.until(lambda: ada.states)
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
        assert all(NO_MAJORITY_MESSAGE in one for one in pair), pair

    patch.undo()
    await group.start("b")
    late = await ecos.editor("bob", "b")
    await late.until(lambda: late.texts == ["alone", "alone", "known client", "new client"])
