"""``ecos leave`` shows what ecos put on GitHub and removes it; what people made stays."""

import asyncio
import json
import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from dataclasses import replace
from pathlib import Path
from signal import SIGINT

import pytest

from bot.cli.client.loopback import send_operator_request
from bot.errors import UserMistake
from bot.lab.sandbox import acts
from bot.lab.sandbox.wire import Observer
from bot.running import Running
from bot.system.clock import wall_clock
from bot.text.section import list_section_names
from bot.vocabulary import CommentId, Duration, IssueRef
from tests.cli.living import WAZAA, Life, lived_in, sandbox, settled
from tests.end_to_end.process import begin, ecos, until
from tests.end_to_end.quick_bot import QUICK

pytestmark = pytest.mark.anyio
TIMEOUTS = replace(QUICK, loop=replace(QUICK.loop, roll_up_gap=Duration(0)))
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
async def adopted(folder: Path, observer: Observer | None) -> AsyncIterator[tuple[Life, Running]]:
    (folder / "ecosystem.yml").write_text(POLICY, "utf-8")
    async with sandbox(folder, observer, STORY) as life:
        life.environment["ECOS_ECOSYSTEM"] = str(folder / "ecosystem.yml")
        async with lived_in(life, TIMEOUTS) as replica:
            await settled(life, replica)
            yield life, replica


async def do(life: Life, replica: Running, *deeds: acts.Act) -> None:
    for deed in deeds:
        life.world.act(deed, wall_clock())
        life.box.touched()
        await settled(life, replica)


def said(number: int, text: str) -> acts.Act:
    return acts.Comment("anna", WAZAA, number, text)


def edited(life: Life, old: str, new: str) -> acts.Act:
    """Of the App's newest comment."""
    store = life.world.store
    own = (one for one in store.comments.values() if one.author == store.app.user)
    last = max(own, key=lambda one: one.id)
    assert old in last.body
    return acts.EditComment("anna", CommentId(last.id), last.body.replace(old, new, 1))


def shown(life: Life) -> dict[str, object]:
    store = life.world.store
    issues = store.issues.items()
    return {
        "comments": len(life.comments()),
        "reactions": sum(one.author == store.app.user for one in store.reactions.values()),
        "labelled": sorted(at.number for at, one in issues if one.labels),
        "assigned": sorted(at.number for at, one in issues if one.assignees),
        "sections": [name for _, one in issues for name in list_section_names(one.body or "")],
        "parts": sorted(one.number for one in store.relations.parents),
        "blocked": sorted(at.number for at, _ in issues if store.relations.blocked_by(at)),
    }


@pytest.mark.long
async def test_without_a_terminal_it_shows_all_and_removes_nothing(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with adopted(tmp_path, observer) as (life, replica):
        head = replica.bot.ledger.get_head()
        code, out, err = await ecos(life.environment, "leave", "--json")
        assert replica.bot.ledger.get_head() == head

    assert (code, json.loads(out)["done"]) == (1, False)
    assert [tuple(one.values()) for one in json.loads(out)["found"]] == [
        ("dependency", "gerivdb/WAZAA#2", "gerivdb/WAZAA#1"),
        ("label", "gerivdb/WAZAA#2", "blocked"),
        ("roll-up", "gerivdb/WAZAA#29", ""),
        ("sub-issue", "gerivdb/WAZAA#1", "gerivdb/WAZAA#29"),
    ]
    assert "GitHub cannot remove checks" in err
    assert err.endswith("then add --yes.\n")


@pytest.mark.long
async def test_it_removes_what_ecos_made_and_nothing_that_a_person_made(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with adopted(tmp_path, observer) as (life, replica):
        by_hand = acts.AddSubIssue("anna", WAZAA, 3, IssueRef(WAZAA, 29))
        await do(life, replica, by_hand, acts.AddLabel("anna", WAZAA, 3, "blocked"))
        await do(life, replica, said(3, "Blocked by #1"), said(1, "/ecos claim"))
        await do(life, replica, said(2, "/ecos mute"), said(29, "/ecos docs --link-theory"))
        await do(life, replica, said(29, "/ecos approve"), said(29, "/ecos docs --summary"))
        await do(life, replica, edited(life, "Summary", "My summary"))
        await asyncio.sleep(1)  # an approval in the second of an edit does not count
        await do(life, replica, said(29, "/ecos approve"), said(29, "/ecos docs --summary"))
        store = life.world.store
        people = {one.id for one in store.comments.values() if one.author != store.app.user}
        assert shown(life)["sections"] == ["link-theory", "summary"]

        code, out, err = await ecos(life.environment, "leave", "--yes", "--json")
        assert code == 0, err
        after = shown(life)
        await do(life, replica, said(2, "Part of #29"), acts.CloseIssue("anna", WAZAA, 1))
        again = await ecos(life.environment, "leave")
        assert shown(life) == after, "the running bot puts nothing back"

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
    assert [one["kind"] for one in json.loads(out)["stays"]] == ["comment", "section"]
    assert (again[0], again[1].splitlines()[0]) == (0, "There is nothing to remove.")


@pytest.mark.long
async def test_it_asks_and_can_be_interrupted_and_run_again(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with adopted(tmp_path, observer) as (life, replica):
        await do(life, replica, said(1, "/ecos help"))
        before = shown(life)
        keyboard, terminal = os.openpty()
        for answer in (b"n\n", b"y\n"):
            assert shown(life) == before
            process = await begin(life.environment, "leave", stdin=terminal)
            assert process.stderr is not None
            await process.stderr.readuntil(b"[y/N]:")
            os.write(keyboard, answer)
            if answer == b"y\n":
                await until(lambda: shown(life) != before)
                with suppress(ProcessLookupError):
                    process.send_signal(SIGINT)
            await process.communicate()
        os.close(keyboard)
        os.close(terminal)

        assert (await ecos(life.environment, "leave", "--yes"))[0] == 0
        assert not any(shown(life).values())


@pytest.mark.long
async def test_a_request_that_names_no_thread_is_refused(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with adopted(tmp_path, observer) as (life, _):
        with pytest.raises(UserMistake, match="leave needs an item"):
            await asyncio.to_thread(send_operator_request, life.environment, {"leave": "{}"})
