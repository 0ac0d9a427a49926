"""A harness whose scripted crew asks questions and then proposes the issues of a split."""

import json

from bot.basics.vocabulary import RepoName
from bot.crews.port import Finished
from bot.crews.split_draft import ProposedIssue, SplitDraft
from bot.lab.sandbox import acts
from bot.lab.sandbox.stories.seed import Identity, seed
from bot.lab.sandbox.stories.story import parse_story
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.record.draft import DraftAuthorKind
from tests.lab.sandbox.client import APP_ID, MORE_PERMISSIONS, SECRET, public_key
from tests.replica.harness import ECOSYSTEM, ReplicaHarness, build_test_policy
from tests.replica.virtual import SimulationSettings


def propose(key, repository, title, body):
    body = f"{body}\n\n- A test covers it."
    return ProposedIssue(key, repository, title, body, (), (), "Sell gift cards", ())


class World(ReplicaHarness):
    """Its crew asks ``questions`` and proposes ``issues``. A function among the questions is called instead."""

    def __init__(self, *, reads_code=True, **keys):
        self.questions, self.issues, self.answers = [], [], []
        permissions = {"metadata": "read", "issues": "write", "pull_requests": "write"}
        identity = Identity(APP_ID, public_key(), SECRET, permissions | MORE_PERMISSIONS)
        store = seed(parse_story(ECOSYSTEM, "harness"), identity)
        course = SimulationSettings(crew=self._plan, limits=ReplicaLimits(model_reads_code=reads_code))
        super().__init__(course, policy=build_test_policy(**keys), store=store)

    async def _plan(self, job):
        for question in self.questions:
            if callable(question):
                question()
            else:
                self.answers.append(json.loads(await job.ask(question)))
        return (), Finished((), DraftAuthorKind.CREW, proposal=SplitDraft(tuple(self.issues), ()))

    def write(self, repository, files):
        for path, text in files.items():
            self.act(acts.WriteFile("anna", RepoName("gerivdb", repository), path, text))

    def split(self, plan, questions, issues=()):
        self.questions, self.answers = questions, []
        self.issues = issues or [propose("N1", plan.partition("#")[0], "Sell cards", "Do it.")]
        self.edit_body("anna", plan, "Sell gift cards.")
        self.comment("anna", plan, "/ecos split")
        self.run_until_idle()
        return self.list_reply_texts(plan)[-1]
