"""The story ``agents``: four agents and two people empty a plan.

The mishaps are fixed. Who gets which issue is not: everybody asks ecos, so a visitor may take any.
"""

import asyncio
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field

from bot.api.arguments import Arguments, JsonObject
from bot.config.folder import token_in
from bot.features.claims.operations import ADD_AGENT
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.arguments import AgentRow
from bot.lab.audit.teamwork import Answer, audit_team, issue_named, ref_named
from bot.lab.demo.invitation import team_invitation
from bot.lab.demo.run import DemoRun
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.stories.story import StoryAct
from bot.operations import TOOLS
from bot.vocabulary import Instant

PLAN, FOR_GUESTS = "shop/api#1", "shop/docs#2"
AGENTS = ("ada", "ben", "cleo", "dex")
SHORT = 10
"""Minutes of the claims that expire. A guest's claim of an hour outlasts the jump of the clock."""
PACE_S = 3.0
"""Between two steps, if somebody watches."""
ROUNDS = 30
"""The team gives up after so many, and the audit says what is left."""


@dataclass(slots=True)
class Team:
    """``held``: the issue and token that each agent believes it has. ``stalled``: those of dex while it sleeps."""

    stage: DemoRun
    tell: Callable[[str], None]
    watched: bool = False
    pace: float = PACE_S
    answers: list[Answer] = field(default_factory=list)
    tokens: dict[str, str] = field(default_factory=dict)
    held: dict[str, tuple[str, int]] = field(default_factory=dict)
    stalled: tuple[str, int] | None = None

    async def gather(self, opening: Iterable[StoryAct]) -> None:
        """Play the acts of the story, give each agent its token, and invite visitors."""
        for act in opening:
            self.stage.perform(act)
            await self.stage.rest()
        operator = token_in(self.stage.bot.settings.data_dir).read_text("utf-8").strip()
        for name in (*AGENTS, "guest"):
            self.tokens[name] = (
                await self.stage.client(operator).call(ADD_AGENT, AgentRow(name))
            ).token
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
        self.stage.clock.leap(Instant(self.stage.clock() + (SHORT + 1) * 60_000))
        await self._step(f"{SHORT + 1} minutes pass: the claims of silent agents expire")
        await self._round()
        for act, line in endings:
            if self._is_assigned(act.by, f"{act.repo}#{act.number}"):
                await self._act(act, line)
        for _ in range(ROUNDS):
            await self._round()
            if not self.held:
                break
        return await self._verdict()

    async def _race(self) -> None:
        if (item := await self._best()) is None:
            return
        await self._step(f"ada and ben ask for {item} at the same moment")
        pair = AGENTS[:2]
        results = await asyncio.gather(*(self._call(one, tools.Claim(item)) for one in pair))
        for name, result in zip(pair, results, strict=True):
            if result["ok"]:
                self.held[name] = item, result["token"]
            await self._step(f"{name} hears: {result['message']}")
        for name in pair:
            if name not in self.held:
                await self._take(name)

    async def _fall_silent(self) -> None:
        if await self._take("cleo", f"{SHORT}m"):
            item, token = self.held.pop("cleo")
            await self._call("cleo", tools.Note(item, "Half done, see the branch cleo/wip.", token))
            await self._step(f"cleo leaves a note at {item}, and dies")
        if await self._take("dex", f"{SHORT}m"):
            self.stalled = self.held.pop("dex")
            await self._step("dex stalls")

    async def _people(self) -> list[tuple[acts.CloseIssue | acts.Comment, str]]:
        """Both take an issue. Returns how they finish."""
        endings: list[tuple[acts.CloseIssue | acts.Comment, str]] = []
        if item := await self._best():
            ref = ref_named(item)
            at = "marie", ref.repo, ref.number
            await self._act(acts.Assign(*at, "marie"), f"assigns herself to {item}")
            endings.append((acts.CloseIssue(*at), f"closes {item}"))
        if item := await self._best():
            ref = ref_named(item)
            at = "paul", ref.repo, ref.number
            await self._act(acts.Comment(*at, "/ecos claim"), f"writes /ecos claim at {item}")
            endings.append((acts.Comment(*at, "/ecos done"), f"writes /ecos done at {item}"))
        return endings

    async def _discover(self) -> None:
        if "ada" not in self.held:
            return
        title = "Tests fail around midnight"
        filed = await self._call("ada", tools.Discovered(title, "", *self.held["ada"]))
        await self._step(f'ada discovers "{title}": {filed["message"]}')
        if filed["ok"] and filed["item"]:
            ref = ref_named(filed["item"])
            added = acts.AddSubIssue("marie", ref.repo, ref.number, ref_named(PLAN))
            await self._act(added, f"adds {ref} to the plan")

    async def _rejected_pull(self) -> None:
        if "ben" not in self.held:
            return
        ref = ref_named(self.held.pop("ben")[0])
        opened = acts.OpenPull("paul", ref.repo, "A first attempt", f"Closes #{ref.number}")
        if pull := await self._act(opened, f"opens a pull request with ben's work on {ref}"):
            closed = acts.CloseIssue("marie", ref.repo, pull)
            await self._act(closed, "closes that pull request without merging it")

    async def _round(self) -> None:
        """Each agent that is awake finishes its issue, and asks for the next."""
        for name in ("ada", "ben", "dex"):
            if name == "dex" and self.stalled:
                if self.held and all(item != self.stalled[0] for item, _ in self.held.values()):
                    continue
                self.held[name], self.stalled = self.stalled, None
                await self._step("dex wakes up late")
            if name in self.held:
                item, token = self.held.pop(name)
                done = await self._call(name, tools.Done(item, token))
                outcome = f"finishes {item}" if done["ok"] else f"is refused: {done['message']}"
                await self._step(f"{name} {outcome}")
            await self._take(name)

    async def _take(self, name: str, lasting: str | None = None) -> bool:
        got = await self._call(name, tools.Next(PLAN, lasting=lasting))
        if not got["ok"]:
            return False
        self.held[name] = got["item"], got["token"]
        await self._step(f'{name} takes {got["item"]} "{got["title"]}"')
        for note in (await self._call(name, tools.Context(got["item"])))["notes"]:
            await self._step(f"{name} reads the note of {note['by']}: {note['text']}")
        return True

    async def _verdict(self) -> tuple[str, ...]:
        taken = (await self._call("ada", tools.Ready(PLAN, limit=100)))["taken"]
        visitors = [one["item"] for one in taken if self.watched and one["holder"] not in AGENTS]
        await self.stage.rest()
        failures = audit_team(self.stage.world, PLAN, self.answers, visitors)
        if visitors:
            self.tell(f"Visitors hold {', '.join(visitors)}: the rest of the plan is theirs.")
        if not failures:
            self.tell("Nothing was done twice, and nothing was forgotten.")
        return failures

    async def _best(self) -> str | None:
        ready = (await self._call("ada", tools.Ready(PLAN, limit=1)))["ready"]
        return ready[0]["item"] if ready else None

    def _is_assigned(self, login: str, item: str) -> bool:
        store = self.stage.world.store
        issue = issue_named(store, item)
        return issue.open and any(store.users[one].login == login for one in issue.assignees)

    async def _act(self, act: acts.Act, line: str) -> int | None:
        """Returns the number of its item; ``None`` if a visitor has made it impossible."""
        try:
            number = self.stage.world.act(act, self.stage.clock()).number
        except Refusal as refusal:
            number, line = None, f"is refused by GitHub: {refusal}"
        await self._step(f"{act.by} {line}")
        return number

    async def _step(self, line: str) -> None:
        self.tell(line)
        self.stage.box.touched()
        await self.stage.rest()
        if self.watched:
            await asyncio.sleep(self.pace)
            await self.stage.rest()

    async def _call(self, name: str, asked: Arguments) -> JsonObject:
        world, method = self.stage.world, TOOLS[type(asked).__name__.lower()]
        before = world.store, len(world.journal)
        result: JsonObject = await self.stage.client(self.tokens[name]).call(method, asked)
        self.answers.append(Answer(name, asked, result, *before))
        return result
