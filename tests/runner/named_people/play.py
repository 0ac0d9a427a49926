"""Lets a team act beside a laptop, and checks what its runner runs and what it refuses."""

from contextlib import contextmanager, suppress

from bot.basics.vocabulary import DAY, Permission
from bot.lab.runs.lab import USER
from bot.lab.runs.person import name_of
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.runner_api.consent import Allow
from bot.state.feature_tables.consent import list_request_waits
from tests.runner.named_people.oracle import Oracle
from tests.runner.named_people.setting import API, BOT, OTHERS, ROLES, TOOLS
from tests.runner.named_people.team import SOURCE_PATH, Team

MAX_WAITS_AT_END = 12


class Play:
    def __init__(self, laptop, random=None):
        self.laptop = laptop
        self.oracle = Oracle(laptop.setting, laptop.world)
        self.team = Team(laptop, self.oracle)
        self._random = random
        self.allowed_count = 0

    @contextmanager
    def explain_failure(self):
        try:
            yield
        except AssertionError as error:
            error.add_note("\n".join(map(str, (self.laptop.setting, *self.team.history))))
            raise

    def list_waiting_items(self):
        """List the items that stand under "Needs you", since a request waits there."""
        return [self.laptop.world.store.issues[wait.item] for wait in list_request_waits(self.laptop.state)]

    def list_notices(self, item=None):
        store = self.laptop.world.store
        comments = store.comments_on(item.at) if item else store.comments.values()
        return [comment.body for comment in comments if "This waits for" in comment.body]

    async def work(self):
        """Let the runner work, check that it has run only what is allowed, and return that."""
        runs = await self.laptop.work()
        self.team.history += runs
        self.team.history += [
            f"  waits: {wait.kind} of {wait.by.login} at #{wait.item.number}"
            for wait in list_request_waits(self.laptop.state)
        ]
        for run in runs:
            self.oracle.check_run(run)
        return runs

    async def open_first_item(self, theme):
        """Begin with an ``issue``, a ``pull`` request, a ``split``, or a ``copy`` that is repeated each day."""
        team = self.team
        by = team.draw_account(self._random)
        await self.work()
        if theme == "pull":
            team.open_pull(by if ROLES[by].is_at_least(Permission.WRITE) else USER)
            return
        issue = team.open_issue(by)
        await self.laptop.let_time_pass()
        by = team.draw_account(self._random)
        if theme == "issue":
            with suppress(Refusal):
                team.set_label(by, issue)
        elif theme == "split":
            team.give_command(by, issue, "split")
        else:
            await self.order_daily_copy(issue)
            await self.repeat_copy()

    async def order_daily_copy(self, plan):
        """Have the user order a copy, and end its first round."""
        team = self.team
        team.change_source(USER)
        await self.laptop.let_time_pass()
        team.give_command(USER, plan, f"split --copy {TOOLS.name}:{SOURCE_PATH} --repository {API.name} --every day")
        await self.work()
        team.give_command(USER, plan, "approve")
        await self.work()
        await self.finish_round()

    async def finish_round(self):
        """Have the user close all that is open, so that the next round is not skipped."""
        for item in reversed(self.team.list_open_items()):
            self.laptop.act(acts.CloseIssue(USER, API, item.at.number))
        await self.laptop.let_time_pass()

    async def start_next_day(self):
        await self.laptop.let_time_pass(DAY)
        return await self.work() + await self.work()

    async def repeat_copy(self):
        """Let up to two accounts change the source, and the next round begin."""
        for _ in range(2):
            with suppress(Refusal):
                self.team.change_source(self.team.draw_account(self._random))
        await self.start_next_day()

    async def take_step(self):
        """Let one or more accounts act and the runner work. Sometimes a named person then allows what waits."""
        random = self._random
        self.laptop.agent_asks = random.random() < 0.25
        self.team.act_at_random(random)
        while random.random() < 0.3:
            await self.laptop.let_time_pass()
            self.team.act_at_random(random)
        await self.work()
        if (items := self.list_waiting_items()) and random.random() < 0.5:
            await self.allow_request(random.choice(items))

    async def allow_request(self, item):
        """Check that the thread of ``item`` says whom it waits for, and that one action lets the work run."""
        assert self.list_notices(item), f"#{item.at.number} does not say that it waits"
        assert f"@{USER}" in self.list_notices(item)[-1]
        await self._give_consent(item)
        runs = await self.work()
        waiting = {other.at for other in self.list_waiting_items()}
        assert item.at not in waiting, f"#{item.at.number} still waits"
        # The same work may have another request, at its plan or at one of the plan's issues.
        assert runs or waiting, f"nothing has run for #{item.at.number}"
        self.allowed_count += 1

    async def _give_consent(self, item):
        setting = self.laptop.setting
        people = [login for login in setting.actors if login != BOT and setting.is_named(login)]
        by = self._random.choice([login for login in people if ROLES[login].is_at_least(Permission.WRITE)])
        if self._random.random() < 0.3:
            self.team.history.append(f"the operator allows #{item.at.number}")
            await self.laptop.call_as_operator(Allow(name_of(self.laptop.world.store, item.at)))
            self.oracle.note_word(USER, "run", item)
        else:
            self.team.give_command(by, item, "run")

    async def allow_all_requests(self):
        for _ in range(MAX_WAITS_AT_END):
            if not (items := self.list_waiting_items()):
                return
            await self.allow_request(items[0])
        raise AssertionError("the requests do not end")

    async def check_nothing_is_held_back(self):
        """Check that a runner that works for everybody finds nothing more to do."""
        self.laptop.works_for = OTHERS
        # The tests of a base branch for another person's proposal are left out, and are no request.
        runs = [run for run in await self.laptop.work() if not self.oracle.has_only_merged_code(run)]
        assert not runs, f"{runs} was refused, and nobody was told"
