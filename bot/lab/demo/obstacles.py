"""The second plan of the story ``agents``: a block, a split, a question, a failed check and a review."""

from dataclasses import dataclass, field

from bot.api.arguments import Arguments, JsonObject
from bot.basics.vocabulary import IssueRef
from bot.lab.audit.teamwork import issue_named, ref_named
from bot.lab.demo.players import SHORT, Players
from bot.lab.sandbox import acts
from bot.runner_api import agent_tools as tools

PLAN, PAGE, MAIL = "shop/web#3", "shop/web#4", "shop/mail#3"
QUESTION, ANSWER = "@marie: is the balance in cents or in euros?", "In cents, as in the database."
CHECK, FAILURE = "ci/tests", "test_balance: expected 2500, got 25"
REVIEW = "Hide all but the last four digits of the code."


class Unexpected(Exception):
    """ecos answered otherwise than the story needs: a fault, unless a visitor has taken an issue."""


async def play_obstacles(players: Players) -> tuple[str, ...]:
    """Returns what went wrong."""
    try:
        await _Obstacles(players).play()
    except Unexpected as unexpected:
        if not players.watched:
            return (str(unexpected),)
        players.tell(f"The team leaves {PLAN} to you: {unexpected}")
    return ()


@dataclass(slots=True)
class _Obstacles:
    """``tokens``: that of each agent's newest claim."""

    players: Players
    tokens: dict[str, int] = field(default_factory=dict)

    async def play(self) -> None:
        await self.players.step(f"The next plan is {PLAN}")
        await self._block()
        endpoint = await self._split()
        await self._ask(endpoint)
        await self._failed_check(endpoint)
        await self._review()
        await self._next("ben", MAIL)
        await self._call("ben", tools.Done(MAIL, self.tokens["ben"], "I changed the template."))
        await self.players.step(f"ben finishes {MAIL} without a pull request, and says how")
        for item in (endpoint, PAGE, MAIL):
            if issue_named(self.players.stage.world.store, item).open:
                raise Unexpected(f"{item} is still open")

    async def _block(self) -> None:
        token = (await self._call("ben", tools.Claim(MAIL)))["token"]
        blocked = await self._call("ben", tools.Block(MAIL, PAGE, token))
        await self.players.step(f"ben takes {MAIL}, and needs the page first: {blocked['message']}")

    async def _split(self) -> str:
        """Returns the new issue."""
        await self._next("ada", PAGE)
        title, token = "Return the balance of a card", self.tokens["ada"]
        split = tools.Discovered(title, "", PAGE, token, "blocker", "shop/api")
        filed = await self._call("ada", split)
        await self.players.step(f'ada splits off "{title}": {filed["message"]}')
        await self._call("ada", tools.Release(PAGE, token))
        return str(filed["item"])

    async def _ask(self, item: str) -> None:
        await self._next("ada", item)
        await self._call("ada", tools.Ask(item, QUESTION, self.tokens["ada"]))
        await self.players.step(f"ada asks at {item}: {QUESTION}")
        await self._gets_nothing("ben")
        ref = ref_named(item)
        await self._act(acts.Comment("marie", ref.repo, ref.number, ANSWER), "answers")
        await self._next("ada", item)
        await self._read("ada", item, "questions", ANSWER)

    async def _failed_check(self, item: str) -> None:
        pull = await self._open_pull("ada", "marie", item)
        failed = acts.SetStatus("paul", pull.repo, CHECK, "failure", pull.number, FAILURE)
        await self._act(failed, f"runs the CI: {CHECK} fails at {pull}")
        await self._next("ada", item)
        await self._read("ada", item, "failed_checks", FAILURE)
        await self._push("ada", "marie", item, pull)
        passed = acts.SetStatus("paul", pull.repo, CHECK, "success", pull.number)
        await self._act(passed, f"runs the CI: {CHECK} passes")
        await self._act(acts.MergePull("paul", pull.repo, pull.number), f"merges {pull}")

    async def _review(self) -> None:
        await self._next("ben", PAGE, f"{SHORT}m")
        pull = await self._open_pull("ben", "paul", PAGE)
        at = "marie", pull.repo, pull.number
        await self._act(acts.Review(*at, REVIEW, verdict="changes_requested"), "requests changes")
        await self._gets_nothing("dex")
        await self.players.outlast_short_claims("ben has not come back for the review")
        await self._next("dex", PAGE)
        await self._read("dex", PAGE, "reviews", REVIEW)
        await self._push("dex", "paul", PAGE, pull)
        await self._act(acts.Review(*at, "", verdict="approved"), "approves")
        await self._act(acts.MergePull(*at), f"merges {pull}")

    async def _next(self, name: str, item: str, lasting: str | None = None) -> None:
        got = await self._call(name, tools.Next(PLAN, lasting=lasting))
        if got["item"] != item:
            raise Unexpected(f"{name} got {got['item']} instead of {item}")
        self.tokens[name] = got["token"]
        why = f": {got['why']}" if got.get("needs_repair") else ""
        await self.players.step(f'{name} takes {item} "{got["title"]}"{why}')

    async def _gets_nothing(self, name: str) -> None:
        got = await self.players.call(name, tools.Next(PLAN))
        if got["ok"]:
            raise Unexpected(f"{name} got {got['item']} too early")
        await self.players.step(f"{name} hears: {got['message']}")

    async def _read(self, name: str, item: str, part: str, text: str) -> None:
        rows = (await self._call(name, tools.Context(item))).get(part, ())
        if (row := next((row for row in rows if row["text"] == text), None)) is None:
            raise Unexpected(f"the context of {item} lacks {text!r}")
        await self.players.step(f"{name} reads ({row['origin']}): {row['text']}")

    async def _open_pull(self, name: str, login: str, item: str) -> IssueRef:
        ref = ref_named(item)
        title = issue_named(self.players.stage.world.store, item).title
        opened = acts.OpenPull(login, ref.repo, title, f"Closes #{ref.number}")
        pull = IssueRef(ref.repo, await self._act(opened, "opens a pull request", name))
        await self._call(name, tools.Done(item, self.tokens[name], pull_request=str(pull)))
        return pull

    async def _push(self, name: str, login: str, item: str, pull: IssueRef) -> None:
        await self._act(acts.Push(login, pull.repo, pull.number), f"pushes a fix to {pull}", name)
        await self._call(name, tools.Done(item, self.tokens[name]))

    async def _act(self, act: acts.Act, line: str, agent: str = "") -> int:
        if (number := await self.players.act(act, line, agent)) is None:
            raise Unexpected(f"GitHub refused that {agent or act.by} {line}")
        return number

    async def _call(self, name: str, asked: Arguments) -> JsonObject:
        result = await self.players.call(name, asked)
        if not result["ok"]:
            raise Unexpected(f"{name} was refused: {result['message']}")
        await self.players.stage.rest()
        return result
