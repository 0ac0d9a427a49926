"""A harness whose runner joins the branches of a plan, as ``ecos run PLAN --together`` does."""

import asyncio
from dataclasses import replace

from bot.features.claims.runs import arguments as runs
from bot.features.claims.runs.operations import PREVIEW
from bot.lab.sandbox import acts
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.runtime.limits import Limits, PollingSettings
from bot.record.clients import AttemptEnding
from bot.work.order import find_open_items, group_by_status
from bot.work.status import Work, build_work_for_readers
from tests.features.claims.harness import MINUTE
from tests.features.claims.runs.crew import RunHarness
from tests.replica.harness import place, seeded_store
from tests.replica.virtual import Course

API, WEB, APP = "WAZAA", "FLUENCE", "ECOYSTEM"


def short(job):
    return job.item.partition("/")[2]


class JointHarness(RunHarness):
    """``issue`` is in ``API``. ``pulls``: the open pull request of each repository."""

    def __init__(self, *, polls=False):
        self.polls, self.pulls, self.bodies, self.commits = polls, {}, {}, 0
        more = {}
        if polls:
            store = seeded_store()
            tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
            more["store"] = replace(store, user_tokens=store.user_tokens.update(tokens))
            more["course"] = Course(limits=Limits(polling=PollingSettings()), token="ghp_anna")
        super().__init__(**more)
        self.ask(runs.Together(self.plan))

    def settle(self):
        self.wait(3 * MINUTE if self.polls else MINUTE)

    def asking(self, slot=1, **more):
        return super().asking(slot, **{"can_join": True, "lasting": 3600} | more)

    def add(self, repo, *blockers):
        return self.part(
            repo=repo, body="\n".join(f"Depends on gerivdb/{name}" for name in blockers)
        )

    def standing(self, issue):
        return build_work_for_readers(self.state, None).get_status(self.id(issue)).value

    def join(self, job, *, reports=True):
        """Push the commit of ``job``, and return its pull request. With polling, ecos has not read that yet."""
        repo, name = place(short(job)).repo, short(job).partition("#")[0]
        self.commits += 1
        files = {f"{self.commits}.py": "pass"}
        lines = [f"Closes #{job.number}", *(f"Depends-On: {need}" for need in job.depends_on)]
        if name in self.pulls:
            pull = self.pulls[name]
            self.act(acts.Push("anna", repo, place(pull).number, files))
            if not job.turn:
                self.bodies[pull] += lines
                body = "\n\n".join(self.bodies[pull])
                self.act(acts.EditIssue("anna", repo, place(pull).number, body=body))
        else:
            rounds = sum(earlier.startswith(name) for earlier in self.bodies)
            head = job.joint.branch + (f"-{rounds + 1}" if rounds else "")
            number = 200 + self.commits
            pull = self.pulls[name] = f"{name}#{number}"
            self.bodies[pull] = lines
            self.act(
                acts.OpenPull("anna", repo, "Plan", "\n\n".join(lines), number, files, head=head)
            )
        if reports:
            delivered = runs.Delivered(
                branch=job.joint.branch,
                commit=f"{self.commits:040x}",
                summary="Done.",
                tests=("make",),
            )
            self.end(
                job,
                AttemptEnding.PULL_REQUEST,
                pull_request=place(pull).number,
                delivered=delivered,
            )
        return pull

    def finish(self, act, repo):
        """Merge or close the pull request of ``repo``."""
        pull = self.pulls.pop(repo)
        self.does(act, "anna", pull)
        return pull

    def check_board(self):
        """The boards that are updated step by step say what a new model says."""
        for sees, board in self.claims.backlog._boards.items():
            board.advance_to(self.state, self.now)
            work = Work(self.state, sees.__contains__, self.now)
            assert board.get_items_by_status() == group_by_status(find_open_items(work), work)

    def preview(self, **more):
        return self.run(self.request(OPERATOR_GRANT, self.asking(**more), PREVIEW))

    def ask_at_once(self, *requests):
        async def ask_all():
            return await asyncio.gather(
                *(self.request(OPERATOR_GRANT, asked) for asked in requests)
            )

        return self.run(ask_all())
