"""Times the commands that act, on work that a scripted agent delivers: once typed, and once as comments."""

import asyncio
import json
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from dataclasses import dataclass

from benchmarks.everyday.installation import PROFILE
from benchmarks.everyday.user import Program, User
from benchmarks.inputs.busy_tracker import OWNER, Place
from benchmarks.inputs.everyday_agent import ANSWER, ASKING_TITLE, ENDLESS_TITLE
from bot.basics.vocabulary import RepoName
from bot.features.pulls.merging.guards.check_guard import CHECKS_GRACE_PERIOD
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.records import Issue

HOME = "api"
PLAN_TEXT = "## Phase 1\n- [ ] api: Store gift cards\n\n## Phase 2\n- [ ] web: Add a form for codes\n"
PLAN_SIZE = 2
GLANCE_SECONDS = 0.2


@asynccontextmanager
async def start_runner(user: User, row: str | None) -> AsyncIterator[Program]:
    async with user.start_ecos(row, '"idle"', "run", "--agent", PROFILE, "--json") as runner:
        yield runner


@dataclass(frozen=True, slots=True)
class Morning:
    """What a user does with agents, either in the terminal or in comments."""

    user: User
    runner: Program
    in_comments: bool

    async def play(self) -> Place:
        """Take a plan to its merge, with each command that a person may give on the way. Return the plan."""
        plan = await self.deliver_plan()
        pulls = self._list_newest_items(PLAN_SIZE, are_pulls=True)
        async with self._wait_for_events("ended"):
            await self._give("repair", self._find_place(pulls[-1]), "Say it twice.", replies=False)
        checks_awaited = asyncio.create_task(asyncio.sleep(CHECKS_GRACE_PERIOD / 1000))
        await self._stop_agent()
        await self._answer_and_drop()
        without_agent = () if self.in_comments else ("--agent", "none")
        await self._give("docs", self.user.installation.subjects.plan, "--summary", *without_agent)
        await checks_awaited  # A person does not merge in the second of the last push.
        await self._give("merge", plan, *(() if self.in_comments else ("--yes",)), replies=False)
        await self._wait_until(lambda: all(self.user.installation.store.issues[pull.at].merged_at for pull in pulls))
        return plan

    async def revert(self, plan: Place) -> None:
        await self._give("revert", plan, "--yes")

    async def deliver_plan(self) -> Place:
        """Split a new plan, and wait for its pull requests."""
        plan = self._open_issue("Sell gift cards", PLAN_TEXT)
        await self._give("split", plan, *(() if self.in_comments else ("--agent", "none")))
        async with self._wait_for_events("ended", PLAN_SIZE):
            await self._give("approve", plan, "--together")
        return plan

    async def _stop_agent(self) -> None:
        issue = self._open_issue(ENDLESS_TITLE, "Acceptance criteria:\n\n- It is new.")
        async with self._wait_for_events("started"):
            await self.user.comment("/ecos run" if self.in_comments else None, issue, "/ecos run", replies=False)
        async with self._wait_for_events("ended"):
            await self._give("stop", issue, replies=False)

    async def _answer_and_drop(self) -> None:
        issue = self._open_issue(ASKING_TITLE, "Acceptance criteria:\n\n- Codes have one format.")
        async with self._wait_for_events("ended"):
            await self.user.comment(None, issue, "/ecos run", replies=False)
        async with self._wait_for_events("ended"):
            if self.in_comments:  # There, an answer is a plain comment.
                self.user.act(acts.Comment(OWNER, issue.repo_name, issue.number, ANSWER))
            else:
                await self._give("answer", issue, ANSWER)
        await self._give("drop", issue, "--yes")

    async def _give(self, command: str, item: Place, *words: str, replies: bool = True) -> None:
        """Give a command about ``item``."""
        if self.in_comments:
            await self.user.comment(f"/ecos {command}", item, " ".join(("/ecos", command, *words)), replies=replies)
            return
        subject = {"approve": (), "docs": ("--issue", item)}.get(command, (item,))
        await self.user.type(f"ecos {command}", command, *subject, *words)

    def _open_issue(self, title: str, body: str) -> Place:
        number = self.user.act(acts.OpenIssue(OWNER, RepoName(OWNER, HOME), title, body)).number
        assert number is not None
        return Place(HOME, number)

    def _list_newest_items(self, count: int, *, are_pulls: bool) -> list[Issue]:
        items = (item for item in self.user.installation.store.issues.values() if bool(item.branch) == are_pulls)
        return sorted(items, key=lambda item: item.id)[-count:]

    def _find_place(self, item: Issue) -> Place:
        return Place(self.user.installation.store.repositories[item.at.repo].name, item.at.number)

    @asynccontextmanager
    async def _wait_for_events(self, name: str, count: int = 1) -> AsyncIterator[None]:
        """After the block, wait until the runner has printed ``count`` events of this name since its beginning."""
        expected = self._count_events(name) + count
        yield
        await self._wait_until(lambda: self._count_events(name) >= expected)

    def _count_events(self, name: str) -> int:
        lines = self.runner.read_output().split("\n")[:-1]
        return sum(json.loads(line)["event"] == name for line in lines if line.startswith("{"))

    async def _wait_until(self, condition: Callable[[], object]) -> None:
        await self.runner.wait_until(condition, GLANCE_SECONDS)
