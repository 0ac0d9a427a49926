"""The agent that a person picks in the set-up of ``ecos up`` reviews issues and plans, with real processes."""

import shutil

import pytest

from tests.end_to_end.up.laptop import AGENT, read_page

pytestmark = pytest.mark.anyio

_SCRIPT = """answer=$(grep -o 'ecos-answer[-0-9a-f]*.json' | head -1)
if [ -z "$answer" ]; then echo chart > chart.txt
elif [ -f app/chart.txt ]; then
  echo '{"findings": [{"problem": "No page has the <b>chart", "place": "app/chart.txt:1"}]}' > "$answer"
else echo '{"criteria": [{"number": 1, "status": "met", "place": "chart.txt:1"}], "findings": []}' > "$answer"
fi"""


@pytest.mark.long
async def test_picked_agent_without_a_reported_cost_reviews_the_plan_under_the_default_limits(laptop):
    for program in ("grep", "head"):
        (laptop.folder / "bin" / program).symlink_to(shutil.which(program))
    laptop.install(AGENT, _SCRIPT)
    (laptop.folder / "here/plan.md").write_text("# Diary\n\n- [ ] app: Draw a chart\n- [ ] core: Store harvests\n")

    async with laptop.up(answers=["", ""], ECOS_PLANNER="none") as up:
        await up.says("also reviews the work")
        await up.says("minutes a day")
        await laptop.run("split", "plan.md", "--repository", "core", "--yes")
        await laptop.run("approve", "--together")
        assert "worth a look" in await up.says("reviewed the plan")
        assert "No page has the &lt;b&gt;chart" in await read_page(up, "/review/noor/core/1")
        assert "No page has the <b>chart" in (await laptop.run("plan", "core#1"))[1]
