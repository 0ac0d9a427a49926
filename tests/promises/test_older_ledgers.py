"""Ledgers written by earlier releases are read without loss, by terminal commands and by a bot that continues them."""

import json
import re
import sqlite3
import tarfile
from collections.abc import Iterable
from contextlib import closing
from copy import replace
from functools import partial
from pathlib import Path
from typing import Any

import msgspec
import pytest

from bot.basics.vocabulary import DAY
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.github.own import journal
from bot.github.own.seal import find_seal
from bot.lab.sandbox.wire import Observer
from bot.log.reader import LedgerReader
from bot.orchestrator.runtime.recovery import recover_state
from bot.record.fact import PlanEntry
from bot.state import snapshot
from tests.cli.living import LONG_TIMEOUTS, STORY, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import ecos, run_ecos_serve
from tests.promises.older_ledgers_harness import LEDGERS, LEFT, find_losses
from tests.promises.older_ledgers_harness import data as data
from tests.promises.told import describe_ledger

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


ALONE = [name for name, folder in LEFT.items() if folder == "ledger"]
"""The others lack the keys of their groups, so no bot can go on in their folders."""
POLLED = [name for name in LEFT if not name.startswith(("8268549", "72cb5ce3"))]
"""Left by a bot with a user's token. They have claims, questions, splits, runs, reviews and a request to merge."""


def marked(names: Iterable[str]) -> list[object]:
    """Each takes a second or more, so only one ledger of the first release is not long."""
    return [pytest.param(name, marks=[pytest.mark.long] * (name != "8268549-ecosystem")) for name in names]


@pytest.fixture(params=marked(LEFT))
def left(request: pytest.FixtureRequest) -> str:
    name: str = request.param
    return name


def query_file(file: Path, sql: str, *values: object) -> list[Any]:
    with closing(sqlite3.connect(file)) as store:
        return store.execute(sql, values).fetchall()


def parse_state(saved: bytes) -> Any:
    """Return the state in a snapshot as JSON, with the features' tables and the keys' versions by name."""
    state = json.loads(saved)["state"]
    tables = {table["kind"]: table for table in state["tables"]}
    # A snapshot now leaves out the fields of a plan's entry that have their default.
    defaults = json.loads(msgspec.json.encode(msgspec.structs.asdict(PlanEntry(0))))
    for _, plan in tables.get("entries", {}).get("data", ()):
        for name in plan.keys() & {"entries", "criteria"}:
            plan[name] = [defaults | entry for entry in plan[name]]
    # A repository now says whether it has pull requests.
    for _, repository in state["repositories"]:
        repository["snapshot"] = {"has_pull_requests": True} | repository["snapshot"]
    # An account now has its running planner and review of a plan under `jobs`.
    for _, account in tables.get("accounts", {}).get("data", ()):
        for name in ("reading", "plan_review"):
            if account.get(name) is None:
                account.pop(name, None)
    return state | {"tables": tables, "versions": dict(state["versions"])}


@pytest.mark.parametrize("left", [name for name in POLLED if name != "84d507c3-review"])  # It has no snapshot.
def test_state_rebuilt_from_old_ledger_contains_everything_in_its_snapshot(data: Path) -> None:
    ((saved,),) = query_file(data / "ledger.sqlite", "SELECT blob FROM snapshots")
    with LedgerReader(data / "ledger.sqlite") as history:
        folded = snapshot.serialize_state(recover_state(history))

    assert list(find_losses(parse_state(saved), parse_state(folded))) == []


@pytest.mark.parametrize("left", [name for name in POLLED if name != "84d507c3-notes"])  # It stores no such text.
def test_texts_posted_by_old_release_with_user_token_are_still_recognized_as_own(data: Path) -> None:
    texts = query_file(data / "ledger.sqlite", "SELECT * FROM texts")
    seals = [seal for row in texts if (seal := find_seal(row[2].decode()))]
    ((stored_key,),) = query_file(data / "own-writes.sqlite", "SELECT key FROM secret")
    own_writes = journal.OwnWriteJournal(partial(query_file, data / "own-writes.sqlite"), b"another key")

    assert own_writes.key == stored_key
    assert seals
    assert all(seal.is_intact and own_writes.find_first_text_with_seal(seal.mac) for seal in seals)


async def test_status_verify_and_drafts_commands_read_old_ledger_without_loss(left: str, data: Path) -> None:
    """Fields that a later version added are no difference."""
    environment = {"ECOS_DATA_DIR": str(data)}
    told = (LEDGERS / f"{left}.json").read_text("utf-8")
    advice = "start it with `ecos up`, or on a server with `ecos serve`"
    # Sentences for people may be reworded.
    then = json.loads(told.replace("does `ecos serve` run?", advice).replace('"master issue"', '"it is a plan"'))
    now = json.loads((await ecos(environment, "status", "--json"))[1])
    verified = await ecos(environment, "log", "verify")
    drafts = await ecos(environment, "drafts")
    followed = (LEDGERS / f"{left}.txt").read_text("utf-8").count("\nsection of ")

    assert verified[:2] == (0, f"{then['applied']} entries, all intact\n")
    assert list(find_losses(then, now)) == []
    assert drafts[1].count(" is kept up to date ") == followed


def test_old_ledger_gives_same_links_and_sections_as_its_release(left: str, data: Path) -> None:
    then = (LEDGERS / f"{left}.txt").read_text("utf-8")

    assert describe_ledger(data / "ledger.sqlite").splitlines() == then.splitlines()


@pytest.mark.long
async def test_old_ledger_passes_rebuild_check(data: Path) -> None:
    code, out, err = await ecos({"ECOS_DATA_DIR": str(data)}, "rebuild", "--check")

    assert (code, err) == (0, "")
    assert " entries, all intact\n" in out
    # The state is compared only while the fold has the version that the release had.
    assert "\nnot compared: the state, " in out or re.search(r"(?m)^snapshot at entry \d+: same$", out)


@pytest.mark.parametrize("left", marked(ALONE))
async def test_bot_appends_to_old_ledger_without_changing_existing_entries(
    data: Path, observer: Observer | None
) -> None:
    before, events = await ecos({"ECOS_DATA_DIR": str(data)}, "log", "export"), events_in(data)
    async with open_live_sandbox(data.parent, observer) as life:
        environment = life.environment | {"ECOS_DATA_DIR": str(data)}
        async with run_ecos_serve(environment):
            pass
        verified = await ecos(environment, "log", "verify")
        after = await ecos(environment, "log", "export")

    assert verified[0] == 0
    assert len(after[1]) > len(before[1])
    assert after[1].startswith(before[1]), "what stood in the log stands there unchanged"
    assert events_in(data)[: len(events)] == events, "readers of events keep their place"


def events_in(data: Path) -> list[tuple[int, int, str]]:
    if not (data / "events.sqlite").exists():
        return []
    return query_file(data / "events.sqlite", "SELECT idx, nth, id FROM events ORDER BY idx, nth")


@pytest.mark.long
@pytest.mark.parametrize("left", [name for name in LEFT if name not in ALONE])
async def test_new_replica_group_is_initialized_from_backup_of_old_member_ledger(data: Path, tmp_path: Path) -> None:
    backup, group = str(tmp_path / "backup.sqlite"), str(tmp_path / "group")
    saved = await ecos({"ECOS_DATA_DIR": str(data)}, "backup", backup)
    new = {"ECOS_DATA_DIR": str(tmp_path / "new")}
    members = [f"{name}=127.0.0.1:{port}" for port, name in enumerate("xyz", start=1)]
    made = await ecos(new, "group", "init", *members, "--folder", group, "--from", backup)
    kept = await ecos(new, "log", "export")

    assert (saved[0], made[0]) == (0, 0), made[2]
    assert kept[1].startswith((await ecos({"ECOS_DATA_DIR": str(data)}, "log", "export"))[1])


PLAN = """The plan of all.

- [ ] Streams between the agents
- [x] Rivers of events (FLUENCE#21)
- [ ] A theory of everything
"""


@pytest.mark.slow
async def test_unfinished_draft_in_old_ledger_is_completed_and_posted(
    tmp_path: Path, observer: Observer | None
) -> None:
    """It was left with a researcher's and a writer's answer in the log; crews of today have neither."""
    with tarfile.open(LEDGERS / "8268549-drafting.tar.xz") as archive:
        archive.extractall(tmp_path, filter="data")
    story = STORY.replace("body: The plan of all.", f"body: {json.dumps(PLAN)}")
    async with open_live_sandbox(tmp_path, observer, story) as life:
        life.environment["ECOS_DATA_DIR"] = str(tmp_path / "ledger")
        # The draft has the date on which the ledger was made.
        timeouts = replace(LONG_TIMEOUTS, loop=replace(LONG_TIMEOUTS.loop, expiry=36_500 * DAY))
        async with run_bot_in_sandbox(life, timeouts) as replica:
            await wait_until_bot_idle(life, replica)
            (draft,) = OPEN_DRAFTS.of(replica.bot.state).values()
        (proposal,) = life.comments()

    assert [step for step, _ in draft.steps][:3] == ["brief", "researcher", "writer"]
    assert draft.comment is not None
    assert "“Rivers of events”" in proposal
    assert "“A theory of everything”" in proposal


@pytest.mark.parametrize("left", ["72cb5ce3-ecosystem"])
async def test_status_shows_plan_progress_from_old_ledger_before_upgrade(data: Path) -> None:
    environment = {"ECOS_DATA_DIR": str(data)}

    assert (await ecos(environment, "log", "verify"))[:2] == (0, "3545 entries, all intact\n")
    assert "2 of 7 done" in (await ecos(environment, "status", "WAZAA#29"))[1]
