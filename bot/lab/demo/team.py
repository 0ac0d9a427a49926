"""The story ``agents``: four agents and two people empty a plan.

The mishaps are fixed. Who gets which issue is not: everybody asks ecos, so a visitor may take any.
"""

import asyncio
from collections.abc import Iterable
from dataclasses import dataclass, field

from bot.config.folder import get_operator_token_path
from bot.features.agents.tools.operations import ADD_AGENT
from bot.lab.audit.teamwork import audit_team, issue_named, ref_named
from bot.lab.demo.invitation import team_invitation
from bot.lab.demo.obstacles import play_obstacles
from bot.lab.demo.players import SHORT, Players
from bot.lab.sandbox import acts
from bot.lab.sandbox.stories.story import StoryAct
from bot.runner_api import agent_tools as tools
from bot.runner_api.agent_tools import AgentRow

PLAN, FOR_GUESTS = "shop/api#1", "shop/docs#2"
AGENTS = ("ada", "ben", "cleo", "dex")
TURNS = 30
"""The team gives up after so many, and the audit says what is left."""


@dataclass(slots=True)
class Team(Players):
    """``held``: the issue and token that each agent believes it has. ``stalled``: those of dex while it sleeps."""

    held: dict[str, tuple[str, int]] = field(default_factory=dict)
    stalled: tuple[str, int] | None = None

    async def gather(self, opening: Iterable[StoryAct]) -> None:
        """Play the acts of the story, give each agent its token, and invite visitors."""
        for act in opening:
            self.stage.perform(act)
            await self.stage.rest()
        operator = get_operator_token_path(self.stage.bot.settings.data_dir).read_text("utf-8").strip()
        for name in (*AGENTS, "guest"):
            self.tokens[name] = (await self.stage.client(operator).call(ADD_AGENT, AgentRow(name))).token
        if self.watched:
            self.stage.clock.run()
            self.tell(self.invitation(PLAN) + "\n")
            await asyncio.sleep(3 * self.pace)

    def invitation(self, plan: str = FOR_GUESTS) -> str:
        page = f"{self.stage.box.url}/{plan.replace('#', '/issues/')}"
        store = self.stage.world.store
        if comments := store.comments_on(issue_named(store, plan).at):
            page += f"#issuecomment-{comments[0].id}"  # the roll-up
        return team_invitation(page, self.stage.bot.settings.data_dir, self.tokens["guest"])

    async def play(self) -> tuple[str, ...]:
        """Returns what was done twice or forgotten."""
        await self._race()
        await self._fall_silent()
        endings = await self._people()
        await self._discover()
        await self._rejected_pull()
        await self.outlast_short_claims("the claims of silent agents expire")
        await self._take_turns()
        for act, line in endings:
            if self._is_assigned(act.by, f"{act.repo}#{act.number}"):
                await self.act(act, line)
        for _ in range(TURNS):
            await self._take_turns()
            if not self.held:
                break
        return await self._conclude(await play_obstacles(self))

    async def _race(self) -> None:
        if (item := await self._best()) is None:
            return
        await self.step(f"ada and ben ask for {item} at the same moment")
        pair = AGENTS[:2]
        results = await asyncio.gather(*(self.call(one, tools.Claim(item)) for one in pair))
        for name, result in zip(pair, results, strict=True):
            if result["ok"]:
                self.held[name] = item, result["token"]
            await self.step(f"{name} hears: {result['message']}")
        for name in pair:
            if name not in self.held:
                await self._take(name)

    async def _fall_silent(self) -> None:
        if await self._take("cleo", f"{SHORT}m"):
            item, token = self.held.pop("cleo")
            await self.call("cleo", tools.Note(item, "Half done, see the branch cleo/wip.", token))
            await self.step(f"cleo leaves a note at {item}, and dies")
        if await self._take("dex", f"{SHORT}m"):
            self.stalled = self.held.pop("dex")
            await self.step("dex stalls")

    async def _people(self) -> list[tuple[acts.CloseIssue | acts.Comment, str]]:
        """Both take an issue. Returns how they finish."""
        endings: list[tuple[acts.CloseIssue | acts.Comment, str]] = []
        if item := await self._best():
            ref = ref_named(item)
            at = "marie", ref.repo, ref.number
            await self.act(acts.Assign(*at, "marie"), f"assigns herself to {item}")
            endings.append((acts.CloseIssue(*at), f"closes {item}"))
        if item := await self._best():
            ref = ref_named(item)
            at = "paul", ref.repo, ref.number
            await self.act(acts.Comment(*at, "/ecos claim"), f"writes /ecos claim at {item}")
            endings.append((acts.Comment(*at, "/ecos done"), f"writes /ecos done at {item}"))
        return endings

    async def _discover(self) -> None:
        if "ada" not in self.held:
            return
        title = "Tests fail around midnight"
        filed = await self.call("ada", tools.Discovered(title, "", *self.held["ada"]))
        await self.step(f'ada discovers "{title}": {filed["message"]}')
        if filed["ok"] and filed["item"]:
            ref = ref_named(filed["item"])
            added = acts.AddSubIssue("marie", ref.repo, ref.number, ref_named(PLAN))
            await self.act(added, f"adds {ref} to the plan")

    async def _rejected_pull(self) -> None:
        if "ben" not in self.held:
            return
        ref = ref_named(self.held.pop("ben")[0])
        opened = acts.OpenPull("paul", ref.repo, "A first attempt", f"Closes #{ref.number}")
        if pull := await self.act(opened, f"opens a pull request with ben's work on {ref}"):
            closed = acts.CloseIssue("marie", ref.repo, pull)
            await self.act(closed, "closes that pull request without merging it")

    async def _take_turns(self) -> None:
        """Each agent that is awake finishes its issue, and asks for the next."""
        for name in ("ada", "ben", "dex"):
            if name == "dex" and self.stalled:
                if self.held and all(item != self.stalled[0] for item, _ in self.held.values()):
                    continue
                self.held[name], self.stalled = self.stalled, None
                await self.step("dex wakes up late")
            if name in self.held:
                item, token = self.held.pop(name)
                done = await self.call(name, tools.Done(item, token))
                outcome = f"finishes {item}" if done["ok"] else f"is refused: {done['message']}"
                await self.step(f"{name} {outcome}")
            await self._take(name)

    async def _take(self, name: str, lasting: str | None = None) -> bool:
        got = await self.call(name, tools.Next(PLAN, lasting=lasting))
        if not got["ok"]:
            return False
        self.held[name] = got["item"], got["token"]
        await self.step(f'{name} takes {got["item"]} "{got["title"]}"')
        for note in (await self.call(name, tools.Context(got["item"])))["notes"]:
            await self.step(f"{name} reads the note of {note['by']}: {note['text']}")
        return True

    async def _conclude(self, earlier: tuple[str, ...]) -> tuple[str, ...]:
        taken = (await self.call("ada", tools.Ready(PLAN, limit=100)))["taken"]
        visitors = [one["item"] for one in taken if self.watched and one["holder"] not in AGENTS]
        await self.stage.rest()
        failures = earlier + audit_team(self.stage.world, PLAN, self.answers, visitors)
        if visitors:
            self.tell(f"Visitors hold {', '.join(visitors)}: the rest of the plan is theirs.")
        if not failures:
            self.tell("Nothing was done twice, and nothing was forgotten.")
        return failures

    async def _best(self) -> str | None:
        ready = (await self.call("ada", tools.Ready(PLAN, limit=1)))["ready"]
        return ready[0]["item"] if ready else None

    def _is_assigned(self, login: str, item: str) -> bool:
        store = self.stage.world.store
        issue = issue_named(store, item)
        return issue.open and any(store.users[one].login == login for one in issue.assignees)
