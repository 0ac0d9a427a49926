"""A bot on virtual time, whose runner is played by the test. It has no git, so it cannot tell who has pushed."""

from copy import replace

import pytest
from msgspec import structs

from bot.github.app_permissions import MERGE_PERMISSIONS
from bot.lab.audit.teamwork import issue_named
from bot.lab.demo.run import policy_of
from bot.lab.runs.lab import PROFILE, TOKEN, USER
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.commits import read_tree, tip
from bot.lab.sandbox.stories.seed import Identity, seed
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.record.clients import AgentAttemptEnding
from bot.record.merge_tests import RepositoryPattern
from bot.record.plain import from_plain, to_plain
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.github.pushes import TokenAccount
from bot.runner.named_people import describe_named_people
from bot.runner.prompts.task import AttemptSituation, render_prompt
from bot.runner_api import agent_tools, runs
from bot.runner_api.consent import CheckWords, ReadContext
from bot.runner_api.jobs import OfferedProfile, ReportJob, TakeJob
from bot.runner_api.merge_tests import MergeTestJob, ReportedFiles, ReportMergeTest
from tests.features.agents.claims.harness import AgentHarness
from tests.features.agents.runs.head_tests.harness import SOUND
from tests.lab.sandbox.client import APP_ID, SECRET, START, public_key
from tests.replica.virtual import SimulationSettings
from tests.runner.named_people.oracle import WORK_MARKER, Run, find_markers
from tests.runner.named_people.setting import API

CALL_INTERVAL = 10_000
POLLING = SimulationSettings(limits=ReplicaLimits(polling=PollingSettings(quiet_others=120_000)), token=TOKEN)


def build_store(story):
    identity = Identity(APP_ID, public_key(), SECRET)
    identity = replace(identity, permissions={**identity.permissions, **MERGE_PERMISSIONS})
    store = seed(replace(story, starts=START), identity)
    return replace(store, user_tokens=store.user_tokens.set(TOKEN, store.logins[USER]))


class VirtualLaptop:
    has_git = False

    def __init__(self, setting):
        self.setting = setting
        self.works_for = setting.works_for
        self.agent_asks = False
        """Whether the next agent asks a question, and does not work."""
        self.deeds_before_prompt = []
        """What people do between the start of the next attempt and its prompt."""
        story = setting.build_story()
        course = POLLING if setting.polls else None
        self._harness = AgentHarness(policy_of(story), store=build_store(story), course=course)
        self.world = self._harness.world
        self.act = self._harness.act
        self.act(acts.WriteFile(USER, API, "base.py", "0"))
        self._call(runs.Enroll(PROFILE))

    @property
    def now(self):
        return self._harness.now

    @property
    def state(self):
        return self._harness.state

    def _call(self, arguments):
        return self._harness.run(self._harness.request(OPERATOR_GRANT, arguments))

    async def call_as_operator(self, arguments):
        self._call(arguments)

    async def let_time_pass(self, milliseconds=0):
        """Let ecos read what has happened, while the runner is connected but too busy for any work."""
        self._harness.wait(milliseconds)
        for _ in range(14):
            self._call(self._build_request(slot=9))
            self._harness.wait(CALL_INTERVAL)

    async def work(self):
        """Do all that the bot hands out in some minutes, and return what has run."""
        ran = []
        for _ in range(16):
            while job := self._call(self._build_request()).job:
                ran += filter(None, [self._make_attempt(job)])
            while leased := self._call(self._build_job_request()).job:
                ran.append(self._test_pull(leased))
            self._harness.wait(CALL_INTERVAL)
        return ran

    def _describe_people(self):
        account = TokenAccount(id=self.world.store.logins[USER], login=USER)
        return describe_named_people(AgentLaunchProfile(PROFILE, works_for=self.works_for), account)

    def _build_request(self, slot=1):
        return runs.Next(PROFILE, "laptop", slot=slot, works_for=self._describe_people())

    def _build_job_request(self):
        profile = OfferedProfile(
            name=PROFILE,
            kinds=("head_test", "merge_test"),
            patterns=(RepositoryPattern("*", True, ""),),
            works_for=self._describe_people(),
        )
        return TakeJob(runner="laptop", profiles=(profile,))

    def _read_files(self, commit):
        return [entry.content.decode() for entry in read_tree(self.world.store, commit).values()]

    def _make_attempt(self, job):
        harness = self._harness
        while self.deeds_before_prompt:
            self.deeds_before_prompt.pop()()
            harness.wait(CALL_INTERVAL)
        context = self._call(ReadContext(PROFILE, job.item, job.token))
        if self._call(CheckWords(PROFILE, self._describe_people(), job.item, job.text_digest)):
            self._call(runs.End(PROFILE, job.token, AgentAttemptEnding.STOPPED))
            return None
        situation = AttemptSituation(
            job.item, "main", is_repair=bool(job.repair_number), has_remarks=bool(job.repair_number)
        )
        pull = job.pull_request and issue_named(self.world.store, f"{API}#{job.pull_request}")
        files = self._read_files(pull.branch.head) if pull else []
        run = Run("agent", find_markers(render_prompt(situation, context), *files), job.item)
        self._call(runs.Beat(PROFILE, job.token, 1))
        change = {f"work-{job.number}.py": f"{WORK_MARKER} = {self.now}"}
        if self.agent_asks:
            self.agent_asks = False
            harness.call(PROFILE, agent_tools.Ask(job.item, "Which cards?", job.token))
            self._call(runs.End(PROFILE, job.token, AgentAttemptEnding.ASKED))
            return run
        if pull:
            self.act(acts.Push(USER, API, job.pull_request, change))
        else:
            opening = acts.OpenPull(
                USER, API, "Work", f"Closes #{job.number}", files=change, head=f"ecos/{job.number}-work"
            )
            job = structs.replace(job, pull_request=self.act(opening).number)
        self._call(runs.End(PROFILE, job.token, AgentAttemptEnding.PULL_REQUEST, pull_request=job.pull_request))
        return run

    def _test_pull(self, leased):
        job = from_plain(MergeTestJob, leased.order.content)
        head = job.heads[-1]
        files = ReportedFiles(head.repository_id, (tip(self.world.store, head.repository_id), head.commit))
        result = ReportMergeTest(PROFILE, job.pull_request, job.order, "passed", files, proof=SOUND)
        self._call(ReportJob(lease=leased.lease, result=to_plain(result), is_last=True))
        return Run("test", find_markers(*self._read_files(head.commit)))


def run_without_event_loop(coroutine):
    """Run a coroutine that awaits only a virtual laptop. That has an event loop of its own, and never suspends."""
    with pytest.raises(StopIteration) as end:
        coroutine.send(None)
    return end.value.value
