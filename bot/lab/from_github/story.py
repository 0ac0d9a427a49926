"""The steps of the story ``github``: marie and paul take a sentence to its merge, and use only GitHub."""

from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager

from bot.basics.errors import Outage
from bot.basics.vocabulary import RepoId
from bot.lab.demo.crashable_group import CrashableGroup
from bot.lab.examples.example import (
    Example,
    commit_first_code,
    load_example,
    translate_example,
)
from bot.lab.from_github import outcome
from bot.lab.from_github.reader import Reader, copy_command, find_issue, find_verdict_check, list_pulls, read_rollup
from bot.lab.from_github.servers import start_runners
from bot.lab.runs.ci import ScriptedCi
from bot.lab.runs.lab import OWNER, REVIEWER, USER, Event, Lab, Runner
from bot.lab.sandbox.model.records import Comment

SCRIPTED = (
    "The planner, the agents, their reviewer, CI, marie and paul are scripted, and GitHub is simulated.\n"
    "The git repositories and their tests are real, and so are the three replicas and the two runners."
)
ANSWER = "Three years."
FEEDBACK = "Shipping must stay free from 50."
GLANCE_SECONDS = 0.2


class FromGitHub:
    """Plays the story in the language of the lab's policy. Each step raises Outage if its people cannot go on.

    It plays in real time: if the clock jumped, ecos would take its runners for lost, and say so.
    """

    def __init__(self, lab: Lab, tell: Callable[[str], None], example: Example | None = None) -> None:
        assert isinstance(lab.stage.bot, CrashableGroup)
        assert lab.stage.bot.settings.policy is not None
        language = lab.stage.bot.settings.policy.language.value
        example = example or load_example("cards")
        self._lab = lab
        self._tell = tell
        self._group = lab.stage.bot
        self._example = translate_example(example, language)
        self._translations = example["translations"].get(language, {})
        self._marie = Reader(lab, USER, tell)
        self._paul = Reader(lab, REVIEWER, tell)
        self._ci = ScriptedCi(lab, workflow="test", find_errors=self._test_commit)
        self._runners: list[Runner] = []
        self._turns = 0
        commit_first_code(self._example, lab.stage.world, OWNER)
        self.plan = lab.open(next(iter(example["files"])), self._example["sentence"])

    async def play(self) -> tuple[str, ...]:
        """Return what went otherwise than it must."""
        async with self.run_servers():
            await self.split_and_approve()
            await self.kill_leader_when(lambda: list_pulls(self._lab))
            await self.answer_question()
            await self.ask_for_changes(await self.wait_for_review())
            self.merge(await self.wait_for_review())
            await self.kill_leader_when(lambda: any(pull.merged_at for pull in list_pulls(self._lab)))
            await self.close_plan()
        return self.list_failures()

    @asynccontextmanager
    async def run_servers(self) -> AsyncIterator[None]:
        """Start the runners. At the end of the block, wait until all replicas are back and have nothing left to do."""
        lab = self._lab
        lab.person.merges = False
        lab.seen = self._tell_event
        async with start_runners(lab, self._example) as self._runners:
            yield
            await self._wait_until(lab.stage.box.idle)
        await self._group.finish()
        await lab.stage.rest()

    async def split_and_approve(self) -> None:
        self._tell(f"{USER} has opened {self.plan}: {self._example['sentence']}")
        self._marie.comment(self.plan, "/ecos split")
        await self._wait_until(lambda: self._lab.comments(self.plan)[1:])
        draft = self._lab.comments(self.plan)[1]
        self._marie.comment(self.plan, copy_command("/ecos approve --together", draft))

    async def kill_leader_when(self, condition: Callable[[], object]) -> None:
        await self._wait_until(lambda: condition() and self._group.up)
        self._group.kill()

    async def answer_question(self) -> None:
        [asking] = (issue for issue in self._example["issues"] if "question" in issue)
        mention = await self._wait_for_turn()
        _require_words(asking["question"], mention.body)
        self._marie.comment(find_issue(self._lab, asking["title"]), self._translations.get(ANSWER, ANSWER))

    async def wait_for_review(self) -> str:
        """Return the roll-up as it is when marie is called to the plan."""
        mention = await self._wait_for_turn()
        if mention.on != self._lab.issue(self.plan).at:
            raise Outage(f"{USER} waits for the review, and is called elsewhere: {mention.body}")
        return read_rollup(self._lab, self.plan)

    async def ask_for_changes(self, review: str) -> None:
        """Comment on the weakened test at its line, and drop the work that the reviewer objects to."""
        lab = self._lab
        [doubtful] = (issue for issue in self._example["issues"] if "mistake" in issue)
        [unwanted] = (issue for issue in self._example["issues"] if "objection" in issue)
        _require_words(doubtful["mistake"]["paths"][-1], review)
        # ecos calls marie without waiting for the review of the whole plan.
        await self._wait_until(lambda: _has_words(unwanted["objection"], read_rollup(lab, self.plan)))
        checks = [(pull, find_verdict_check(lab, pull)) for pull in list_pulls(lab)]
        doubts = [(pull, check) for pull, check in checks if check and check.conclusion == "neutral"]
        if len(doubts) != 1 or not doubts[0][1].output.annotations:
            raise Outage(f"one verdict must be neutral, and name a line: {[check for _, check in checks]}")
        [(pull, check)] = doubts
        self._tell(f"{REVIEWER} opens the neutral check: {check.output.title}")
        repair = copy_command("/ecos repair", f"{check.output.summary}\n{check.output.text}")
        feedback = f"{repair} {self._translations.get(FEEDBACK, FEEDBACK)}"
        self._paul.comment_on_line(pull, check.output.annotations[0], feedback)
        self._marie.comment(self.plan, f"{copy_command('/ecos drop', review)} {find_issue(lab, unwanted['title'])}")

    def merge(self, review: str) -> None:
        self._marie.comment(self.plan, copy_command("/ecos merge", review))

    async def close_plan(self) -> None:
        ending = await self._wait_for_turn()
        self._marie.comment(self.plan, copy_command("/ecos close", ending.body))
        await self._wait_until(lambda: self._lab.is_closed(self.plan))

    def list_failures(self) -> tuple[str, ...]:
        lab = self._lab
        failures = [
            *lab.faults(),
            *outcome.check_issues(lab, self._example),
            *outcome.check_pulls(lab),
            *outcome.check_default_branches(lab, self._example),
            *outcome.check_comments(self._list_comments_of_ecos()),
        ]
        for person, turns in ((self._marie, self._turns), (self._paul, 0)):
            if (mentions := len(person.list_mentions())) != turns:
                failures.append(f"{person.login} had {turns} turns, and was mentioned {mentions} times")
        if not all(any(event["event"] == "started" for event in runner.events) for runner in self._runners):
            failures.append("one runner has done all the work")
        return tuple(failures)

    def figures(self) -> dict[str, object]:
        return {
            "agents": "scripted",
            "pull_requests": len(list_pulls(self._lab)),
            "posted": len(self._list_comments_of_ecos()),
            "mentions": len(self._marie.list_mentions()),
        }

    def _list_comments_of_ecos(self) -> list[Comment]:
        """List what the App and the runners have posted, in all threads."""
        by_people = self._marie.written | self._paul.written
        return [comment for comment in self._lab.stage.world.store.comments.values() if comment.id not in by_people]

    async def _wait_for_turn(self) -> Comment:
        await self._wait_until(self._marie.has_unread_mention)
        self._turns += 1
        return self._marie.read_mention()

    async def _wait_until(self, condition: Callable[[], object]) -> None:
        def is_met() -> object:
            self._ci.run_jobs()
            return condition()

        await self._lab.until(is_met, *self._runners, glance=GLANCE_SECONDS)

    def _test_commit(self, repo: RepoId, commit: str) -> list[str]:
        return outcome.run_tests_alone(self._lab, repo, commit)

    def _tell_event(self, event: Event) -> None:
        if event["event"] == "ended":
            self._tell(f"A runner ends {event['item']}: {event['detail']}")


def _has_words(words: str, markdown: str) -> bool:
    return words in markdown.replace("\\", "")


def _require_words(words: str, markdown: str) -> None:
    if not _has_words(words, markdown):
        raise Outage(f'this comment does not say "{words}": {markdown}')
