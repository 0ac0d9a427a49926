"""How often agents start for a feature in a library and its user, from its issues to its merge."""

import json

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import USER
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.runner.agents.profile import AgentLaunchProfile
from tests.runner.pins.harness import APP_ISSUE, APP_PULL, LIBRARY_ISSUE, LIBRARY_PULL, PLAN, open_pinned_plan
from tests.toolchains.kits.uv import UvKit

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
_REVIEWER = """answer=$(grep -o 'ecos-answer[-0-9a-f]*.json' | head -1)
if [ -f ecos-input/plan.md ]; then echo plan >> "$0"; echo '{"findings": []}' > "$answer"; exit; fi
echo issue >> "$0"
echo '{"criteria": [{"number": 1, "status": "met", "place": "pyproject.toml:1"}], "findings": []}' > "$answer"
"""


@pytest.mark.long
async def test_remark_and_merge_with_a_release_start_no_second_review_of_the_plan(tmp_path):
    reviews = tmp_path / "reviews"
    async with open_pinned_plan(tmp_path, UvKit, merge_methods=("squash",)) as plan:
        lab = plan.lab
        reviewer = AgentLaunchProfile("critic", ("sh", "-c", _REVIEWER, str(reviews)))
        plan.machine.configure(reviewer="critic", reviewer_profile=reviewer)
        lab.scripts.set(LIBRARY_ISSUE, Step(write=plan.kit.library_change), Step(write={"NOTES.md": "It rounds.\n"}))
        await plan.run_once()
        lab.act(acts.Comment(USER, RepoName("shop", "api"), 3, "/ecos repair Say how it rounds."))
        await plan.run_once()
        review = json.loads(await plan.run_command("plan", PLAN, "--json"))["review"]["plan_review"]
        assert review["words"].startswith("Before the latest repairs")

        await plan.request_merge()
        while not plan.is_merged(LIBRARY_PULL):
            await plan.run_once()
            await plan.skip_minutes(1)
        await plan.run_once()
        assert "release api" in (await plan.find_request_row()).note
        await plan.release()
        while not plan.is_merged(APP_PULL):
            await plan.run_once()
            await plan.skip_minutes(1)

        assert [len(lab.scripts.starts(issue)) for issue in (LIBRARY_ISSUE, APP_ISSUE)] == [2, 1]
        assert reviews.read_text().split() == ["issue", "issue", "plan", "issue"]
