"""Requesting, viewing, approving and rejecting drafts with the CLI of a running bot, and stopping their auto-update."""

import re
from pathlib import Path

import pytest

from bot.app.lifecycle import Running
from bot.basics.vocabulary import IssueId
from bot.lab.sandbox import acts
from bot.lab.sandbox.wire import Observer
from bot.system.clock import wall_clock
from bot.text.section import find_section
from tests.cli.living import WAZAA, LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.crews.provider import Provider, Reply
from tests.end_to_end.operator_of_drafts_harness import DOCS, PLAN
from tests.end_to_end.process import ecos, wait_until

pytestmark = pytest.mark.anyio


def body(life: LiveSandbox) -> str:
    repo = life.world.store.repository_named(WAZAA)
    assert repo is not None
    return life.world.store.issues[IssueId(repo.id, 29)].body or ""


async def run_cli_and_settle(life: LiveSandbox, replica: Running, *words: str) -> str:
    code, out, err = await ecos(life.environment, *words)
    assert code == 0, out + err
    assert not err or words[0] in ("docs", "split", "approve")  # These print progress or warnings.
    await wait_until_bot_idle(life, replica)
    return out


@pytest.mark.long
async def test_cli_can_request_list_approve_and_reject_docs_drafts(tmp_path: Path, observer: Observer | None) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life) as replica:
        life.world.act(acts.EditIssue("anna", WAZAA, 29, None, PLAN), wall_clock())
        life.box.touched()
        await wait_until_bot_idle(life, replica)
        assert "No drafts await approval" in await run_cli_and_settle(life, replica, "drafts")
        drafted = await run_cli_and_settle(life, replica, *DOCS, "--auto-update")
        assert "it will be posted in" in drafted.splitlines()[0]
        assert "A theory of everything" in drafted
        told = re.search(r"`([0-9a-f]{8})` for .*awaits approval", await run_cli_and_settle(life, replica, "drafts"))
        assert told
        assert f"`ecos approve {told[1]}`" in drafted
        assert re.search(r"\(plan and progress\).*http://.*/WAZAA/issues/29#issuecomment-\d", told.string)
        code, out, _ = await ecos(life.environment, "approve", "0000000f")
        assert (code, "no such open draft" in out) == (1, True)

        assert "Approved" in await run_cli_and_settle(life, replica, "approve", told[1])
        section = find_section(body(life), "link-theory")
        assert section is not None
        assert "A theory of everything" in section.content
        assert body(life).startswith(PLAN)
        assert "approved draft" in await run_cli_and_settle(life, replica, "why", told[1])
        assert "is kept up to date for" in await run_cli_and_settle(life, replica, "drafts")

        assert "no longer kept up to date" in await run_cli_and_settle(life, replica, *DOCS, "--stop")
        assert "it will be posted in" in await run_cli_and_settle(life, replica, *DOCS)
        assert "was discarded" in await run_cli_and_settle(life, replica, "reject")
        assert "No drafts await approval" in await run_cli_and_settle(life, replica, "drafts")
        assert find_section(body(life), "link-theory") == section, "what stands stays"

        await run_cli_and_settle(life, replica, "docs", "--summary", "--issue", "WAZAA#29")
        await run_cli_and_settle(life, replica, "approve")
        assert "This issue is **open** (0 of 2 done)" in body(life)
        changelog = ("docs", "--changelog", "--issue", "WAZAA#29", "--since")
        assert "it will be posted in" in await run_cli_and_settle(life, replica, *changelog, "7d")
        code, out, err = await ecos(life.environment, *changelog, "soon")
        assert (code != 0, "YYYY-MM-DD" in out + err) == (True, True)


@pytest.mark.long
async def test_cli_docs_command_explains_why_no_draft_was_produced(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        code, out, _ = await ecos(life.environment, "docs", "--summary")
        assert (code, "--issue" in out) == (1, True)
        await run_cli_and_settle(life, replica, "track", "WAZAA#29")
        url = f"{life.box.url}/gerivdb/FLUENCE/issues/20"
        code, out, err = await ecos(life.environment, "docs", "--changelog", "issue", url)
        assert (code, "FLUENCE" in out, "first master" in err) == (0, True, False)
        code, out, err = await ecos(life.environment, "docs", "--changelog")
        assert (code, "Nothing to propose" in out) == (0, True)
        assert err.startswith("Using gerivdb/WAZAA#29, the first master issue.")
        code, out, _ = await ecos(life.environment, *DOCS)
        assert (code, "has no plan to compare" in out) == (1, True)
        life.world.act(acts.EditIssue("anna", WAZAA, 29, None, PLAN), wall_clock())
        await wait_until_bot_idle(life, replica)
        before = len(life.comments())
        life.say("anna", "/ecos mute")
        await wait_until(lambda: len(life.comments()) > before)  # never settled: its roll-up waits
        code, out, _ = await ecos(life.environment, "docs", "--summary")
        assert (code, "/ecos unmute" in out) == (1, True)


@pytest.mark.long
async def test_cli_can_propose_approve_and_undo_a_split(tmp_path: Path, observer: Observer | None) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life) as replica:
        life.world.act(acts.EditIssue("anna", WAZAA, 29, None, PLAN), wall_clock())
        life.box.touched()
        await wait_until_bot_idle(life, replica)
        before = {*life.world.store.issues}

        proposed = await run_cli_and_settle(life, replica, "split", "WAZAA#29")
        assert "No model was used: ecos proposes one issue for each open task" in proposed
        draft = re.search("ecos approve ([0-9a-f]{8})", proposed)
        assert draft
        assert "are being filed" in await run_cli_and_settle(life, replica, "approve", draft[1])
        (new,) = {*life.world.store.issues} - before
        assert life.world.store.issues[new].title == "A theory of everything"
        assert "approved draft" in await run_cli_and_settle(life, replica, "why", draft[1])
        assert "comes from draft" in await run_cli_and_settle(life, replica, "why", f"WAZAA#{new.number}")
        await run_cli_and_settle(life, replica, "track", "WAZAA#29")
        assert "Nothing to propose" in await run_cli_and_settle(life, replica, "split", "WAZAA#29")
        code, out, _ = await ecos(life.environment, "split")
        assert (code, "Say what to split" in out) == (1, True)

        await run_cli_and_settle(life, replica, "undo", "split", "WAZAA#29")
        assert not life.world.store.issues[new].open


@pytest.mark.long
async def test_cli_reports_a_model_authentication_failure(tmp_path: Path) -> None:
    with Provider(lambda _: Reply(401, b"{}")) as provider:
        async with open_live_sandbox(tmp_path) as life:
            life.environment.update(provider.environment)
            async with run_bot_in_sandbox(life) as replica:
                life.world.act(acts.EditIssue("anna", WAZAA, 29, None, PLAN), wall_clock())
                life.box.touched()
                await wait_until_bot_idle(life, replica)
                await run_cli_and_settle(life, replica, "link", "WAZAA#29", "part-of", "from", "FLUENCE#21")
                for words in (("docs", "--link-theory"), ("docs", "--lines"), ("split",)):
                    provider.asked.clear()
                    _, out, _ = await ecos(life.environment, *words, "WAZAA#29")
                    assert out.count("ECOS_LLM_KEY_FILE") == 1, out
                    assert "AuthenticationError" in out

                story = await run_cli_and_settle(life, replica, "why", re.findall("[0-9a-f]{8}", out)[0])
                assert re.findall("calls of the model: ([0-9]+)", story) == [f"{len(provider.asked)}"]
