"""Drafts from the terminal, on the bot that runs: asked for, looked at, approved, rejected, and kept no more."""

import re
from pathlib import Path

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.wire import Observer
from bot.running import Running
from bot.system.clock import wall_clock
from bot.text.section import find_section
from bot.vocabulary import IssueId
from tests.cli.living import WAZAA, Life, lived_in, sandbox, settled
from tests.crews.provider import Provider, Reply
from tests.end_to_end.process import ecos, until

pytestmark = pytest.mark.anyio

PLAN = "The plan of all.\n\n- [ ] Streams (FLUENCE#20)\n- [ ] A theory of everything\n"
DOCS = ("docs", "--link-theory", "--issue", "WAZAA#29")


def body(life: Life) -> str:
    repo = life.world.store.repository_named(WAZAA)
    assert repo is not None
    return life.world.store.issues[IssueId(repo.id, 29)].body or ""


async def said(life: Life, replica: Running, *words: str) -> str:
    code, out, err = await ecos(life.environment, *words)
    assert code == 0, out + err
    assert not err or words[0] in ("docs", "split")
    await settled(life, replica)
    return out


@pytest.mark.long
async def test_a_draft_from_the_terminal(tmp_path: Path, observer: Observer | None) -> None:
    async with sandbox(tmp_path, observer) as life, lived_in(life) as replica:
        life.world.act(acts.EditIssue("anna", WAZAA, 29, None, PLAN), wall_clock())
        life.box.touched()
        await settled(life, replica)
        assert "No drafts await approval" in await said(life, replica, "drafts")
        drafted = await said(life, replica, *DOCS, "--auto-update")
        assert "posted as a proposal in" in drafted.splitlines()[0]
        assert "A theory of everything" in drafted
        told = re.search(r"`([0-9a-f]{8})` for .*awaits 👍", await said(life, replica, "drafts"))
        assert told
        assert f"`ecos approve {told[1]}`" in drafted
        assert re.search(
            r"\(plan and progress\).*http://.*/WAZAA/issues/29#issuecomment-\d", told.string
        )
        code, out, _ = await ecos(life.environment, "approve", "0000000f")
        assert (code, "no such open draft" in out) == (1, True)

        assert "Approved" in await said(life, replica, "approve", told[1])
        section = find_section(body(life), "link-theory")
        assert section is not None
        assert "A theory of everything" in section.content
        assert body(life).startswith(PLAN)
        assert "approved draft" in await said(life, replica, "why", told[1])
        assert "is kept up to date for" in await said(life, replica, "drafts")

        assert "no longer kept up to date" in await said(life, replica, *DOCS, "--stop")
        assert "posted as a proposal in" in await said(life, replica, *DOCS)
        assert "was discarded" in await said(life, replica, "reject")
        assert "No drafts await approval" in await said(life, replica, "drafts")
        assert find_section(body(life), "link-theory") == section, "what stands stays"

        await said(life, replica, "docs", "--summary", "--issue", "WAZAA#29")
        await said(life, replica, "approve")
        assert "This issue is **open** (0 of 2 done)" in body(life)
        changelog = ("docs", "--changelog", "--issue", "WAZAA#29", "--since")
        assert "posted as a proposal in" in await said(life, replica, *changelog, "7d")
        code, out, err = await ecos(life.environment, *changelog, "soon")
        assert (code != 0, "YYYY-MM-DD" in out + err) == (True, True)


@pytest.mark.long
async def test_when_there_is_no_draft_to_print(tmp_path: Path) -> None:
    async with sandbox(tmp_path) as life, lived_in(life) as replica:
        await settled(life, replica)
        code, out, _ = await ecos(life.environment, "docs", "--summary")
        assert (code, "--issue" in out) == (1, True)
        await said(life, replica, "track", "WAZAA#29")
        url = f"{life.box.url}/gerivdb/FLUENCE/issues/20"
        code, out, err = await ecos(life.environment, "docs", "--changelog", "issue", url)
        assert (code, "FLUENCE" in out, "first master" in err) == (0, True, False)
        code, out, err = await ecos(life.environment, "docs", "--changelog")
        assert (code, "Nothing to propose" in out) == (0, True)
        assert err.startswith("Using gerivdb/WAZAA#29, the first master issue.")
        code, out, _ = await ecos(life.environment, *DOCS)
        assert (code, "has no plan to compare" in out) == (1, True)
        life.world.act(acts.EditIssue("anna", WAZAA, 29, None, PLAN), wall_clock())
        await settled(life, replica)
        before = len(life.comments())
        life.say("anna", "/ecos mute")
        await until(lambda: len(life.comments()) > before)  # never settled: its roll-up waits
        code, out, _ = await ecos(life.environment, "docs", "--summary")
        assert (code, "/ecos unmute" in out) == (1, True)


@pytest.mark.long
async def test_a_split_from_the_terminal(tmp_path: Path, observer: Observer | None) -> None:
    async with sandbox(tmp_path, observer) as life, lived_in(life) as replica:
        life.world.act(acts.EditIssue("anna", WAZAA, 29, None, PLAN), wall_clock())
        life.box.touched()
        await settled(life, replica)
        before = {*life.world.store.issues}

        proposed = await said(life, replica, "split", "WAZAA#29")
        assert "No model: one issue for each open line" in proposed
        draft = re.search("ecos approve ([0-9a-f]{8})", proposed)
        assert draft
        assert "are being filed" in await said(life, replica, "approve", draft[1])
        (new,) = {*life.world.store.issues} - before
        assert life.world.store.issues[new].title == "A theory of everything"
        assert "approved draft" in await said(life, replica, "why", draft[1])
        assert "from the split of" in await said(life, replica, "why", f"WAZAA#{new.number}")
        await said(life, replica, "track", "WAZAA#29")
        assert "Nothing to propose" in await said(life, replica, "split", "WAZAA#29")
        code, out, _ = await ecos(life.environment, "split")
        assert (code, "Write it as `ecos split " in out) == (1, True)

        await said(life, replica, "undo", "split", "WAZAA#29")
        assert not life.world.store.issues[new].open


@pytest.mark.long
async def test_the_terminal_says_why_the_model_failed(tmp_path: Path) -> None:
    with Provider(lambda _: Reply(401, b"{}")) as provider:
        async with sandbox(tmp_path) as life:
            life.environment.update(provider.environment)
            async with lived_in(life) as replica:
                life.world.act(acts.EditIssue("anna", WAZAA, 29, None, PLAN), wall_clock())
                life.box.touched()
                await settled(life, replica)
                await said(life, replica, "link", "WAZAA#29", "part-of", "from", "FLUENCE#21")
                for words in (("docs", "--link-theory"), ("docs", "--lines"), ("split",)):
                    provider.asked.clear()
                    _, out, _ = await ecos(life.environment, *words, "WAZAA#29")
                    assert out.count("ECOS_LLM_KEY_FILE") == 1, out
                    assert "AuthenticationError" in out

                story = await said(life, replica, "why", re.findall("[0-9a-f]{8}", out)[0])
                assert re.findall("calls of the model: ([0-9]+)", story) == [
                    f"{len(provider.asked)}"
                ]
