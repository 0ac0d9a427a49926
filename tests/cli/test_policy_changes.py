"""A running bot reloads a changed policy file, and keeps the last valid policy if the file is broken."""

import asyncio

import pytest
from structlog.testing import capture_logs

from bot.system import file_changes
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
GOOD = "owners: [gerivdb]\n"


async def wait_until(condition):
    while not condition():  # noqa: ASYNC110 nothing signals it
        await asyncio.sleep(0.01)


@pytest.fixture(autouse=True)
def _quick_looks(monkeypatch):
    monkeypatch.setattr(file_changes, "POLL_INTERVAL_SECONDS", 0.01)


async def test_bot_reloads_changed_policy_and_keeps_last_valid_policy_if_file_breaks(tmp_path):
    file = tmp_path / "ecosystem.yml"
    file.write_text(GOOD)
    async with open_live_sandbox(tmp_path) as life:
        life.environment["ECOS_ECOSYSTEM"] = str(file)
        async with run_bot_in_sandbox(life) as replica:
            file.write_text(f"{GOOD}master_issues: [gerivdb/WAZAA#29]\n")
            await wait_until(lambda: any("<!-- ecos:" in text for text in life.comments()))

            for spoil, error in (
                (lambda: file.write_text("owners: [gerivdb"), "is not valid YAML"),
                (lambda: file.write_text(""), "the file is empty now"),
                (file.unlink, "cannot read"),
            ):
                with capture_logs() as lines:
                    spoil()
                    await wait_until(lambda lines=lines, error=error: error in str(lines))
                assert "the last good ecosystem.yml stays in force" in str(lines)
                assert len(replica.bot.state.policy.masters) == 1

            file.write_text(f"{GOOD}agent_rules: {{label: agent-ready}}\n")
            await wait_until(lambda: not replica.bot.state.policy.masters)
            with capture_logs() as lines:
                file.write_text(f"{GOOD}trust_same_readers: true\n")
                await wait_until(lambda: "`trust_same_readers` is on now" in str(lines))
            assert "`agent_rules` has no `label` any more" in str(lines)

            with capture_logs() as lines:
                file.write_text(f"{GOOD}trust_same_readers: true\nmerge: true\n")
                await wait_until(lambda: "ecos merges" in str(lines))
            sentence = (
                "ecosystem.yml has changed, and merging is on now: "
                "ecos merges pull requests when somebody with write access asks."
            )
            warnings = [line for line in lines if line["log_level"] == "warning"]
            assert warnings == [{"event": sentence, "log_level": "warning"}]

            with capture_logs() as lines:
                file.write_text(f"{GOOD}trust_same_readers: true\nmerge: true\nchecks: gate\n")
                await wait_until(lambda: "the change is in force" in str(lines))
            assert [line["log_level"] for line in lines if "ecosystem.yml" in line["event"]] == ["info"]


async def test_file_watcher_reports_change_only_after_file_stops_changing(tmp_path):
    file = tmp_path / "file"
    versions = iter(["a", "a", "a half", "a whole", "a whole"])

    def list_files():
        file.write_text(next(versions))
        return [file]

    changes = file_changes.watch_files(list_files)
    for expected in ("a", "a whole"):
        await anext(changes)
        assert file.read_text() == expected
    await changes.aclose()
