"""Sets up the plan WAZAA#29 in the end-to-end lab of ``ecos run``, with a fake model provider on loopback."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

from bot.basics.vocabulary import DAY, RepoName
from bot.crews.settings import CrewSettings, ModelSettings
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import USER, Lab, run_lab
from bot.lab.runs.person import name_of
from bot.lab.sandbox import acts
from bot.lab.sandbox.stories.story import parse_story
from tests.crews.interpreter import find_crew_python
from tests.crews.provider import Provider

FOLDER = Path(__file__).parent / "wazaa"
WAZAA, PLAN = RepoName("gerivdb", "WAZAA"), "gerivdb/WAZAA#29"
TEXT = (FOLDER / "plan.md").read_text("utf-8")


@asynccontextmanager
async def open_wazaa_lab(folder: Path, provider: Provider, text: str = TEXT) -> AsyncIterator[Lab]:
    """Start a lab in which WAZAA#29 has the body ``text`` and real crews call ``provider``."""
    story = parse_story((FOLDER / "story.yml").read_text("utf-8"), "story.yml")
    model = ModelSettings("openai/recorded", provider.url, timeout=DAY, attempts=1)
    crews = CrewSettings(find_crew_python(), model, deadline=DAY, background=False)
    async with run_lab(folder, story, Variant(crews=crews)) as lab:
        lab.act(acts.EditIssue(USER, WAZAA, 29, None, text))
        await lab.stage.rest()
        yield lab


async def comment_on_plan(lab: Lab, command: str) -> str:
    """Comment on the plan, and return ecos's replies."""
    before = len(lab.comments(PLAN))
    lab.comment(PLAN, command)
    await lab.stage.rest()
    return "\n".join(lab.comments(PLAN)[before + 1 :])


def map_filed_issues(lab: Lab) -> dict[str, str]:
    """Return the references of the issues that ecos opened, keyed by title, oldest first."""
    store = lab.stage.world.store
    own = (issue for issue in store.issues.values() if issue.author == store.app.user)
    return {issue.title: name_of(store, issue.at) for issue in sorted(own, key=lambda issue: issue.id)}
