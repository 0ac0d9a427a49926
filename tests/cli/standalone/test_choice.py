"""``ecos docs`` goes to a running bot only if that serves the issue's repository."""

import asyncio
from copy import replace
from pathlib import Path

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.github.limits import RateLimits
from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cli.living import LONG_TIMEOUTS, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.cli.scan.hub import STORY, add_tokens_and_history

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
UNPACED = replace(LONG_TIMEOUTS, github=RateLimits(burst=100))


def read_files(folder):
    """Return what ``folder`` holds, except the files that SQLite makes for any reader."""
    files = (path for path in folder.rglob("*") if path.is_file() and not path.name.endswith(("-shm", "-wal")))
    return {path: path.read_bytes() for path in files}


async def test_bot_gets_the_command_only_while_it_runs_and_serves_the_repository(run, tmp_path):
    async def summarize(issue, *options):
        return await asyncio.to_thread(run, "docs", "--summary", "--issue", issue, *options)

    async with open_live_sandbox(tmp_path, story=STORY) as life:
        add_tokens_and_history(life.world)
        run.variables |= {name: life.environment[name] for name in ("ECOS_GITHUB_API_URL", "ECOS_DATA_DIR")}
        async with run_bot_in_sandbox(life, UNPACED) as replica:
            await wait_until_bot_idle(life, replica)
            unserved = await summarize("solo/open#1")
            assert (unserved.code, len(OPEN_DRAFTS.of(replica.bot.state))) == (0, 0), unserved
            assert "Your bot does not serve solo/open" in unserved.err

            served = await summarize("octo/api#1")
            assert "Posted in the issue" in served.out
            await wait_until_bot_idle(life, replica)

        folder = Path(life.environment["ECOS_DATA_DIR"])
        before = read_files(folder)
        stopped = await summarize("api#1")
        assert "Your bot is not running" in stopped.err
        assert "## Summary" in stopped.out
        assert "start your bot with `ecos up`" in stopped.out
        assert read_files(folder) == before


async def test_draft_is_not_called_posted_if_github_refuses_its_comment(run, tmp_path):
    async with open_live_sandbox(tmp_path, story=STORY) as life:
        add_tokens_and_history(life.world)
        life.world.act(acts.LockIssue("anna", RepoName("octo", "api"), 1), wall_clock())
        run.variables |= {name: life.environment[name] for name in ("ECOS_GITHUB_API_URL", "ECOS_DATA_DIR")}
        async with run_bot_in_sandbox(life, UNPACED) as replica:
            await wait_until_bot_idle(life, replica)

            refused = await asyncio.to_thread(run, "docs", "--link-theory", "--issue", "octo/api#1")
            draft = next(iter(OPEN_DRAFTS.of(replica.bot.state)))
            details = await asyncio.to_thread(run, "why", f"crew:{draft}:report")

    assert refused.code == 1
    assert "Plan and progress" in refused.out
    assert "is not posted: GitHub did not take the comment" in refused.out
    assert "Posted in the issue" not in refused.out
    assert f"ecos why crew:{draft}:report" in refused.out
    assert "403" in details.out
