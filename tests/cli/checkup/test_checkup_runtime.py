"""What ``ecos doctor`` says about background tasks, the bot's time, and a lost ledger."""

import asyncio
from contextlib import closing
from copy import replace
from pathlib import Path

import pytest

from bot.basics.vocabulary import DAY, Index, Instant
from bot.cli.checkup.runtime import check_background_tasks, check_clock_jump, check_runtime
from bot.config.folder import get_ledger_path
from bot.log import snapshots
from bot.log.history import Change
from bot.log.ledger import Ledger
from bot.system.clock import wall_clock
from tests.cli.living import open_live_sandbox
from tests.end_to_end.process import ecos
from tests.end_to_end.wrong_clock_harness import YEAR, Clock, bot
from tests.log.harness import commit_entries, make_slots


def lines(folder: Path) -> list[str]:
    return [str(finding) for finding in check_runtime({"ECOS_DATA_DIR": str(folder)})]


def test_doctor_names_first_log_entry_dated_in_the_future(tmp_path: Path) -> None:
    assert lines(tmp_path) == []
    with closing(Ledger(get_ledger_path(tmp_path))) as ledger:
        commit_entries(ledger, 1, 3)
        assert lines(tmp_path) == []
        ahead = [replace(slot, stamped_at=Instant(wall_clock() + DAY)) for slot in make_slots(4, 5)]
        ledger.write(Change(slots=ahead, commit_to=Index(5)))
    (line,) = lines(tmp_path)
    assert line.startswith("warn   log: from entry 4 on it is dated in the future")
    assert "restore a backup" in line


@pytest.mark.long
@pytest.mark.anyio
@pytest.mark.parametrize("command", ["doctor", "status"])
async def test_doctor_and_status_point_to_rescued_copy_of_deleted_ledger(command: str, tmp_path: Path) -> None:
    with closing(Ledger(get_ledger_path(tmp_path))) as ledger:
        ledger.path.unlink()
    _, out, err = await ecos({"ECOS_DATA_DIR": str(tmp_path)}, command)

    assert (out + err).count("ledger.sqlite.rescued: rename that") == 1
    assert "no database in" not in out + err


def test_doctor_warns_about_clock_jump_that_github_has_not_confirmed() -> None:
    (found,) = check_clock_jump({"clock": {"now": 0, "ahead": DAY, "refuted": False}})
    assert str(found).startswith("warn   time: the machine's clock says 1970-01-02 00:00")
    assert "goes by 1970-01-01 00:00" in found.words


def test_doctor_does_not_repeat_messaging_fault_as_background_task_fault() -> None:
    down = {"events": "Redis is down"}
    told = {"background": {"faults": down | {"snapshots": "full"}}, "messaging": {"faults": down}}
    assert [finding.about for finding in check_background_tasks(told)] == ["task snapshots"]


@pytest.mark.long
@pytest.mark.anyio
async def test_doctor_names_the_wrong_clock_and_the_failing_task_of_a_running_bot(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(snapshots, "CHECK_INTERVAL_SECONDS", None)  # a bug
    async with open_live_sandbox(tmp_path) as life, bot(life, Clock(YEAR)) as run:
        while not run.bot.supervisor.faults:
            assert not run.has_ended
            await asyncio.sleep(0.01)
        code, out, _ = await ecos(life.environment, "doctor")

    assert code == 1
    assert "wrong  task snapshots: a bug in ecos: TypeError" in out
    assert "since GitHub disagrees: set the machine's clock" in out
    assert "in the future" not in out
