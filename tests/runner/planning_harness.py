"""Lets a shell script plan a split, with the real bot, git and runner in the test's process."""

import asyncio
import json
from contextlib import asynccontextmanager
from copy import replace
from dataclasses import dataclass

from bot.basics.vocabulary import RepoName, Visibility
from bot.cli.plans.drafting import send_to_running_bot
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import OWNER, PROFILE, USER, shop
from bot.lab.sandbox import acts
from bot.state.feature_tables.accounts import get_profile_account
from tests.runner.machine import RunnerMachine, open_machine

PLAN = "shop/api#1"
PLAN_TEXT = "Sell gift cards in api and web.\n\n- [ ] Store the gift cards\n"
_AGENT = """n=$(ls "$0" | grep -c prompt); cat > "$0/prompt$n"; env > "$0/env"; cp -R . "$0/folder$n"
test ! -f "$0/answer$n" || cp "$0/answer$n" ecos-answer.json
"""


def build_issue(key="N1", title="Keep cards in a table", words="Add a table.", **fields):
    return {
        "key": key,
        "repository": "api",
        "title": title,
        "body": f"{words}\n\n- A test shows it.",
        "skills": [],
        "needs": [],
        "quote": "Sell gift cards",
        "lines": ["T1"],
        "passages": [{"first": 3, "last": 3}],
        **fields,
    }


def build_answer(*issues):
    return json.dumps({"issues": issues or [build_issue()], "left_out": []})


@dataclass
class Planner:
    machine: RunnerMachine

    def __post_init__(self):
        self.lab = self.machine.lab
        self.board = self.lab.stage.run.bot.calls.ports.job_board
        self.records = self.lab.folder / "records"
        self.records.mkdir()

    @property
    def account(self):
        return get_profile_account(PROFILE, self.lab.stage.run.bot.state)

    @property
    def prompts(self):
        return [path.read_text("utf-8") for path in sorted(self.records.glob("prompt*"))]

    @property
    def is_drafting(self):
        return any(draft.body is None for draft in OPEN_DRAFTS.of(self.lab.stage.run.bot.state).values())

    def write_file(self, repository, path, text):
        self.lab.act(acts.WriteFile(USER, RepoName(OWNER, repository), path, text))

    def script(self, *answers, then=""):
        """Let the agent's next runs give ``answers``, and ``then`` run a shell command."""
        for number, answer in enumerate(answers, start=len(self.prompts)):
            content = answer.encode() if isinstance(answer, str) else answer
            (self.records / f"answer{number}").write_bytes(content)
        self.machine.configure(command=("sh", "-c", _AGENT + then, str(self.records)))

    async def ask(self, plan=PLAN, wish=()):
        """Ask for a split by the agent, and wait until its job is posted or it has ended."""
        await self.lab.stage.rest()
        words = ("split", plan, *wish, "--agent", PROFILE)
        await asyncio.to_thread(send_to_running_bot, self.lab.environment(), words)
        await self.lab.until(lambda: self.board.posted or not self.is_drafting)

    async def serve(self):
        await self.machine.do_jobs("planning", only=[posted.job.subject for posted in self.board.posted])

    async def read_reply(self):
        await self.lab.until(lambda: not self.is_drafting)
        await self.lab.stage.rest()
        return [text for text in self.lab.comments(PLAN) if "ecos:links" not in text][-1]

    async def split(self, *wish):
        await self.ask(wish=wish)
        await self.serve()
        return await self.read_reply()


@asynccontextmanager
async def open_planner(folder, text=PLAN_TEXT, variant=Variant(), **policy):
    """Yield a planner for a plan in the private ``api``. ``web`` is public, and the code of ``vault`` is not shared."""
    story = shop("api", "web", "vault", "hidden", policy={"trust": [["shop/api", "shop/web", "shop/vault"]], **policy})
    api, web, *others = story.ecosystem.repositories
    repositories = (api, replace(web, visibility=Visibility.PUBLIC), *others)
    story = replace(story, ecosystem=replace(story.ecosystem, repositories=repositories))
    async with open_machine(folder, story, variant) as machine:
        if text:
            machine.lab.open("api", "Gift cards", text)
        yield Planner(machine)
