"""Plays a story once for all tests. Each test gets copies of the journal and the ledger, and may corrupt them."""

import asyncio
import json
import shutil
import sqlite3
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from bot.lab.audit.auditor import Audit, audit
from bot.lab.audit.evidence import Scene
from bot.lab.demo.cast import Cast
from bot.lab.demo.demo_report import scene_of
from bot.lab.demo.run import demo_run, journal_of, ledger_of
from bot.lab.sandbox.stories.story import Expectation, Story, load_story

SMALL = Path(__file__).with_name("small.yml")
DRAFTED = Path(__file__).with_name("drafted.yml")

JournalLine = dict[str, Any]


@dataclass(frozen=True, slots=True)
class PlayedStory:
    """A story that has been played, and the folder with the resulting journal of the sandbox and ledger of the bot."""

    folder: Path
    story: Story
    scene: Scene

    def copy(self, to: Path) -> PlayedStory:
        """Copy the journal and the ledger into the folder ``to``, and return the story with those copies."""
        for file in (journal_of(self.folder), ledger_of(self.folder)):
            shutil.copy(file, to)
        return PlayedStory(to, self.story, self.scene)

    def audit(self, *expect: Expectation) -> Audit:
        """Audit the journal and the ledger against ``expect``, or against the story's own expectations if
        none is given.
        """
        wanted = expect or self.story.expect
        return audit(journal_of(self.folder), ledger_of(self.folder), self.scene, wanted)

    def journal(self) -> list[JournalLine]:
        """Return the parsed lines of the sandbox's journal."""
        return [json.loads(line) for line in journal_of(self.folder).read_text().splitlines()]

    def rewrite(self, change: Callable[[list[JournalLine]], list[JournalLine]]) -> None:
        """Replace the journal's lines with the result of applying ``change`` to them."""
        lines = change(self.journal())
        journal_of(self.folder).write_text("".join(json.dumps(line) + "\n" for line in lines))

    def sql(self, statement: str, *values: object) -> None:
        """Execute an SQL statement on the ledger, and assert that it changed at least one row."""
        db = sqlite3.connect(ledger_of(self.folder))
        with db:
            assert db.execute(statement, values).rowcount > 0, "nothing was spoilt"
        db.close()


def play_story_file(folder: Path, story: Path = SMALL) -> PlayedStory:
    """Play the story file ``story`` against a real bot, and leave the journal and the ledger in ``folder``."""
    return asyncio.run(_perform_story_acts(folder, load_story(story)))


async def _perform_story_acts(folder: Path, story: Story) -> PlayedStory:
    async with demo_run(story, folder, 0) as audience:
        await audience.rest()
        cast = Cast(audience)
        for act in story.acts:
            await cast.perform(act)
            await audience.rest()
        scene = scene_of(audience)
    return PlayedStory(folder, story, scene)
