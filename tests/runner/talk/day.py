"""Plays one seed: people talk while agents work on a plan, and keeps what each side has said, read and made.

The seed fixes the set-up and the order of the deeds. Their exact moments also depend on the speed of the machine.
"""

import asyncio
import json
import sys
import time
from copy import replace
from dataclasses import dataclass
from itertools import count
from random import Random

import httpx2

from bot.features.agents.runs.operations import TOGETHER
from bot.features.pulls.merging.operations import LIST_OPERATION
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.audit.teamwork import ref_named
from bot.lab.demo.rest import asleep
from bot.lab.runs.lab import PROFILE, REVIEWER, STILL_S, USER
from bot.lab.sandbox import acts
from bot.runner.slots import AgentRunner
from bot.runner_api import runs
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.repair_causes import list_repair_causes, takes_feedback
from bot.system.tasks import cancel_and_wait
from tests.runner.mornings.hosting import Hosting
from tests.runner.talk import agent
from tests.runner_calls import EVERYBODY

PLAN = "shop/api#1"
OUTSIDER = "rita"
STASH = "echo 1 > half-{name}.py; git add half-{name}.py; git stash push half-{name}.py"
SCRIPTS = {
    "change": "rm -f red; echo 1 > made-{name}.py",
    "change ignored file": "rm -f red; echo 1 > made-{name}.py; echo 1 > local-{name}.py",
    "stash half": STASH + "; echo 1 > made-{name}.py",
    "stash all": STASH,
    "take stash back": "rm -f red; git stash pop || true; echo 1 > made-{name}.py",
    "break tests": "touch red; echo 1 > made-{name}.py",
    "loop": "echo 1 > made-{name}.py",
    "reply": "",
    "do nothing": "",
}
"""What an agent can do, as a shell script."""
PEOPLES_DEEDS = ("comment", "comment", "line comment", "remark", "remark", "remark", "review", "insist", "intrude")
OPENINGS = ("", "", "Already done: ", "QUESTION: ", "/ecos repair ")
LEAP_MS = 2_000
CALM_LEAPS = 8


@dataclass(frozen=True, kw_only=True)
class Start:
    issue: str
    claim: int
    prompt: str
    finds_failing_tests: bool
    deed: str
    script: str
    word: str
    """The word that marks what the agent said, or empty."""


@dataclass(frozen=True)
class Saying:
    deed: str
    thread: str
    word: str


class Day:
    """One run. It prints what happens, which pytest shows after a failure."""

    def __init__(self, seed, machine):
        dice = self._dice = Random(seed)
        self._machine = machine
        self._is_joint = seed % 2 == 0
        self._agents_deeds = dice.choices([*SCRIPTS, *["reply"] * 4, "change", "change"], k=9)
        self._peoples_deeds = dice.choices(PEOPLES_DEEDS, k=10)
        self._numbers = count(100)
        self._folder = machine.lab.folder / "starts"
        self.lab = machine.lab
        self.hosting = Hosting(self.lab)
        self.issues = []
        self.starts = []
        self.sayings = []
        self.request_count = sum(deed in ("remark", "review", "insist") for deed in self._peoples_deeds)

    @property
    def state(self):
        return self.lab.stage.run.bot.state

    async def play(self):
        await self._prepare()
        parts = replace(self._machine.parts, report=lambda event: print("  runner:", event.item, event.detail))
        request = runs.Next(PROFILE, "laptop", EVERYBODY, plan=PLAN, limits=runs.ProfileLimits(slots=2))
        running = asyncio.create_task(AgentRunner(parts, request).run())
        try:
            await self._let_ecos_work(running)
            while self._peoples_deeds:
                self._let_person_talk()
                await self._let_ecos_work(running)
        finally:
            await cancel_and_wait(running)

    async def read_review(self):
        home = self.lab.stage.run.dashboard
        async with httpx2.AsyncClient(trust_env=False, follow_redirects=True, timeout=None) as http:
            github = await http.get(f"{home}/sign-in", follow_redirects=False)
            await http.get(f"{github.headers['location']}&as={USER}")
            return (await http.get(f"{home}/review/{PLAN.replace('#', '/')}")).raise_for_status().text

    async def read_merge_list(self):
        return str(await self._machine.parts.bot.call(LIST_OPERATION, ListMerge(PLAN)))

    async def _prepare(self):
        lab = self.lab
        self._folder.mkdir()
        self.hosting.push_edit("api", "echo 'local-*' > .gitignore")
        command = (sys.executable, "-I", "-S", agent.__file__, str(self._folder))
        self._machine.configure(command=command, acp=True, test=[("test", "!", "-e", "red")])
        assert lab.open("api", "A plan") == PLAN
        self.issues = [lab.open("api", title, f"Part-Of: {PLAN}") for title in ("Add a table", "Add an index")]
        await lab.until(lambda: len(self.state.items) == len(self.hosting.store.issues))
        if self._is_joint:
            await self._machine.parts.bot.call(TOGETHER, runs.Together(PLAN))

    async def _let_ecos_work(self, running):
        """Direct the agents and answer their questions, until each issue is in review and nothing is left to do."""
        stage = self.lab.stage
        deadline = time.monotonic() + 3 * STILL_S
        answered = set()
        leaps = 0
        while leaps < CALM_LEAPS:
            await asyncio.sleep(0.05)
            assert not running.done(), running.result()
            assert time.monotonic() < deadline, "The plan stalls."
            for file in sorted(self._folder.glob("*.start")):
                self._direct_agent(file)
            if self._is_agent_at_work():
                leaps = 0
                if self._dice.random() < 0.005:
                    self._let_person_talk()
            elif asleep(stage.bot, stage.box):
                self._answer_questions(answered)
                leaps = leaps + 1 if self._is_in_review() else 0
                self.lab.skip(LEAP_MS)

    def _is_agent_at_work(self):
        return any(run.is_running for run in AGENT_RUNS.of(self.state).values())

    def _is_in_review(self):
        pulls = self.lab.pulls()
        return len(pulls) == len(self.issues) and all(
            takes_feedback(pull.at, self.state) and not list_repair_causes(pull.at, self.state)
            for (pull,) in pulls.values()
        )

    def _answer_questions(self, answered):
        for issue in self.issues:
            question = find_open_question(self.lab.issue(issue).at, self.state)
            if question and question.text not in answered and self.lab.stage.clock() > question.at + 3 * LEAP_MS:
                answered.add(question.text)
                self.lab.comment(issue, self._note_saying("answer", issue))

    def _direct_agent(self, file):
        if self._dice.random() < 0.3:
            self._let_person_talk()
        deed = self._agents_deeds.pop() if self._agents_deeds else self._dice.choice(("change", "reply"))
        name = next(self._numbers)
        word = "" if deed in ("loop", "do nothing") else f"said{name}"
        start = Start(**json.loads(file.read_bytes()), deed=deed, script=SCRIPTS[deed].format(name=name), word=word)
        self.starts.append(start)
        words = self._dice.choice(OPENINGS) + word if deed == "reply" else word
        print(f"the agent of {start.issue}: {deed}, {name}, {words}")
        file.write_text(json.dumps({"script": start.script, "loops": deed == "loop", "words": words}))
        file.rename(file.with_suffix(".order"))

    def _let_person_talk(self):
        if not self._peoples_deeds:
            return
        deed = self._peoples_deeds.pop()
        issue = self._dice.choice(self.issues)
        pulls = [self.hosting.get_name(pull) for pull in self.lab.pulls().get(issue, ())]
        thread = self._dice.choice([issue, *pulls])
        if deed == "insist":
            print(f"the user insists on {thread}")
            self.lab.comment(thread, "/ecos repair")
        elif deed == "intrude":
            self.lab.comment(thread, self._dice.choice(OPENINGS) + self._note_saying(deed, thread), by=OUTSIDER)
        elif deed == "remark":
            self.lab.comment(thread, f"/ecos repair {self._note_saying(deed, thread)}")
        elif deed == "comment" or not pulls:
            self.lab.comment(thread, self._note_saying("comment", thread))
        else:
            pull = ref_named(pulls[0])
            form = {"verdict": "changes_requested"} if deed == "review" else {"at_line": True}
            self.lab.act(acts.Review(REVIEWER, pull.repo, pull.number, self._note_saying(deed, pulls[0]), **form))

    def _note_saying(self, deed, thread):
        saying = Saying(deed, thread, f"wrote{next(self._numbers)}")
        self.sayings.append(saying)
        print(saying)
        return saying.word
