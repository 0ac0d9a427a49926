"""``ecos leave`` shows what ecos put on GitHub and removes it; what people made stays."""

import asyncio
import json
import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from copy import replace
from pathlib import Path
from signal import SIGINT

import pytest

from bot.app.lifecycle import Running
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import CommentId, Duration, IssueRef
from bot.cli.client.loopback import send_operator_request
from bot.lab.sandbox import acts
from bot.lab.sandbox.wire import Observer
from bot.system.clock import wall_clock
from bot.text.section import list_section_names
from tests.cli.living import WAZAA, LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import ecos, spawn_ecos, wait_until
from tests.end_to_end.quick_bot import SHORT_TIMEOUTS

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
TIMEOUTS = replace(SHORT_TIMEOUTS, loop=replace(SHORT_TIMEOUTS.loop, roll_up_gap=Duration(0)))
STORY = """
name: leaving
ecosystem:
  app: ecos
  owners: {gerivdb: {}}
  users: {anna: {}}
  repositories:
    gerivdb/WAZAA:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 29, by: anna, title: The plan, body: "- [ ] Axle (#1)"}
        - {number: 1, by: anna, title: Axle, body: "Part of #29"}
        - {number: 2, by: anna, title: Wheel, body: "Blocked by #1"}
        - {number: 3, by: anna, title: Sail}
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, comment: "WAZAA#29", body: never played}
expect: []
"""
POLICY = "owners: [gerivdb]\nadopted: [gerivdb]\nblocked_label: blocked\nmaster_issues: ['gerivdb/WAZAA#29']\n"


@asynccontextmanager
async def run_adopted_bot(folder: Path, observer: Observer | None) -> AsyncIterator[tuple[LiveSandbox, Running]]:
    (folder / "ecosystem.yml").write_text(POLICY, "utf-8")
    async with open_live_sandbox(folder, observer, STORY) as life:
        life.environment["ECOS_ECOSYSTEM"] = str(folder / "ecosystem.yml")
        async with run_bot_in_sandbox(life, TIMEOUTS) as replica:
            await wait_until_bot_idle(life, replica)
            yield life, replica


async def perform_and_settle(life: LiveSandbox, replica: Running, *deeds: acts.Act) -> None:
    for deed in deeds:
        life.world.act(deed, wall_clock())
        life.box.touched()
        await wait_until_bot_idle(life, replica)


def build_comment_act(number: int, text: str) -> acts.Act:
    return acts.Comment("anna", WAZAA, number, text)


def build_bot_comment_edit(life: LiveSandbox, old: str, new: str) -> acts.Act:
    """Return the act that replaces ``old`` with ``new`` in the App's newest comment."""
    store = life.world.store
    own = (comment for comment in store.comments.values() if comment.author == store.app.user)
    last = max(own, key=lambda comment: comment.id)
    assert old in last.body
    return acts.EditComment("anna", CommentId(last.id), last.body.replace(old, new, 1))


def summarize_github_state(life: LiveSandbox) -> dict[str, object]:
    store = life.world.store
    issues = store.issues.items()
    return {
        "comments": len(life.comments()),
        "reactions": sum(reaction.author == store.app.user for reaction in store.reactions.values()),
        "labelled": sorted(at.number for at, issue in issues if issue.labels),
        "assigned": sorted(at.number for at, issue in issues if issue.assignees),
        "sections": [name for _, issue in issues for name in list_section_names(issue.body or "")],
        "parts": sorted(child.number for child in store.relations.parents),
        "blocked": sorted(at.number for at, _ in issues if store.relations.blocked_by(at)),
    }


async def test_leave_without_a_tty_lists_bot_artifacts_and_removes_nothing(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with run_adopted_bot(tmp_path, observer) as (life, replica):
        head = replica.bot.ledger.get_head()
        code, out, err = await ecos(life.environment, "leave", "--json")
        assert replica.bot.ledger.get_head() == head

    assert (code, json.loads(out)["done"]) == (1, False)
    assert [tuple(artifact.values()) for artifact in json.loads(out)["found"]] == [
        ("dependency", "gerivdb/WAZAA#2", "gerivdb/WAZAA#1"),
        ("label", "gerivdb/WAZAA#2", "blocked"),
        ("roll-up", "gerivdb/WAZAA#29", ""),
        ("sub-issue", "gerivdb/WAZAA#1", "gerivdb/WAZAA#29"),
    ]
    assert "GitHub cannot remove checks" in err
    assert err.endswith("then add --yes.\n")


async def test_leave_removes_bot_artifacts_and_keeps_content_made_or_edited_by_people(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with run_adopted_bot(tmp_path, observer) as (life, replica):
        by_hand = acts.AddSubIssue("anna", WAZAA, 3, IssueRef(WAZAA, 29))
        await perform_and_settle(life, replica, by_hand, acts.AddLabel("anna", WAZAA, 3, "blocked"))
        await perform_and_settle(
            life, replica, build_comment_act(3, "Blocked by #1"), build_comment_act(1, "/ecos claim")
        )
        await perform_and_settle(
            life, replica, build_comment_act(2, "/ecos mute"), build_comment_act(29, "/ecos docs --link-theory")
        )
        await perform_and_settle(
            life, replica, build_comment_act(29, "/ecos approve"), build_comment_act(29, "/ecos docs --summary")
        )
        await perform_and_settle(life, replica, build_bot_comment_edit(life, "Summary", "My summary"))
        await asyncio.sleep(1)  # an approval in the second of an edit does not count
        await perform_and_settle(
            life, replica, build_comment_act(29, "/ecos approve"), build_comment_act(29, "/ecos docs --summary")
        )
        store = life.world.store
        people = {comment.id for comment in store.comments.values() if comment.author != store.app.user}
        assert summarize_github_state(life)["sections"] == ["link-theory", "summary"]

        code, out, err = await ecos(life.environment, "leave", "--yes", "--json")
        assert code == 0, err
        after = summarize_github_state(life)
        await perform_and_settle(life, replica, build_comment_act(2, "Part of #29"), acts.CloseIssue("anna", WAZAA, 1))
        again = await ecos(life.environment, "leave")
        assert summarize_github_state(life) == after, "the running bot puts nothing back"

    assert after == {
        "comments": 1,
        "reactions": 0,
        "labelled": [3],
        "assigned": [],
        "sections": ["summary"],
        "parts": [3],
        "blocked": [],
    }
    assert "My summary" in life.comments()[0]
    assert people <= {*life.world.store.comments}
    assert [artifact["kind"] for artifact in json.loads(out)["stays"]] == ["comment", "section"]
    assert (again[0], again[1].splitlines()[0]) == (0, "There is nothing to remove.")


@pytest.mark.long
async def test_leave_asks_for_confirmation_and_can_be_rerun_after_an_interrupt(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with run_adopted_bot(tmp_path, observer) as (life, replica):
        await perform_and_settle(life, replica, build_comment_act(1, "/ecos help"))
        before = summarize_github_state(life)
        keyboard, terminal = os.openpty()
        for answer in (b"n\n", b"y\n"):
            assert summarize_github_state(life) == before
            process = await spawn_ecos(life.environment, "leave", stdin=terminal)
            assert process.stderr is not None
            await process.stderr.readuntil(b"[y/N]:")
            os.write(keyboard, answer)
            if answer == b"y\n":
                await wait_until(lambda: summarize_github_state(life) != before)
                with suppress(ProcessLookupError):
                    process.send_signal(SIGINT)
            await process.communicate()
        os.close(keyboard)
        os.close(terminal)

        assert (await ecos(life.environment, "leave", "--yes"))[0] == 0
        assert not any(summarize_github_state(life).values())


@pytest.mark.long
async def test_leave_request_without_an_item_is_rejected(tmp_path: Path, observer: Observer | None) -> None:
    async with run_adopted_bot(tmp_path, observer) as (life, _):
        with pytest.raises(UserMistake, match="leave needs an item"):
            await asyncio.to_thread(send_operator_request, life.environment, {"leave": "{}"})
