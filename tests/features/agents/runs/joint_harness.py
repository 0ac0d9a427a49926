"""A harness whose runner collects a plan's work in one branch per repository, as ``ecos run PLAN --together`` does."""

import asyncio
from copy import replace

from bot.features.agents.runs.operations import PREVIEW
from bot.lab.sandbox import acts
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from bot.work.ranking import find_open_items, group_by_status
from bot.work.status import WorkModel, build_work_for_readers
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.run_harness import RunHarness
from tests.replica.harness import build_seeded_store, parse_issue_name
from tests.replica.virtual import SimulationSettings

API, WEB, APP = "WAZAA", "FLUENCE", "ECOYSTEM"


def get_short_item_name(job):
    """Return the name of the job's issue without its owner, such as ``WAZAA#31``."""
    return job.item.partition("/")[2]


class JointHarness(RunHarness):
    """A runner harness whose plan gets one shared pull request per repository.

    ``issue`` is in the repository ``API``. ``pulls`` has the open pull request of each repository.
    """

    def __init__(self, *, polls=False, **more):
        self.polls, self.pulls, self.bodies, self.commits = polls, {}, {}, 0
        if polls:
            store = more.get("store") or build_seeded_store()
            tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
            more["store"] = replace(store, user_tokens=store.user_tokens.update(tokens))
            more["course"] = SimulationSettings(limits=ReplicaLimits(polling=PollingSettings()), token="ghp_anna")
        super().__init__(**more)
        self.ask(runs.Together(self.plan))

    def settle(self):
        self.wait(3 * MINUTE if self.polls else MINUTE)

    def build_next_request(self, slot=1, **more):
        return super().build_next_request(slot, **{"lasting": 3600} | more)

    def add(self, repo, *blockers):
        """Open a part of the plan in ``repo`` that depends on ``blockers``, and return its name."""
        return self.part(repo=repo, body="\n".join(f"Depends on gerivdb/{name}" for name in blockers))

    def standing(self, issue):
        """Return the work status of ``issue`` as a string."""
        return build_work_for_readers(self.state, None).get_status(self.get_item_id(issue)).value

    def join(self, job, *, reports=True, summary="Done.", files=None):
        """Push the commit of ``job`` to its repository's shared pull request, opening that if needed, and
        return its name.

        With ``reports``, the attempt is then ended. With polling, ecos has not yet read the change.
        """
        repo, name = (parse_issue_name(get_short_item_name(job)).repo, get_short_item_name(job).partition("#")[0])
        self.commits += 1
        files = files or {f"{self.commits}.py": "pass"}
        lines = [f"Closes #{job.number}", *(f"Depends-On: {need}" for need in job.depends_on)]
        if name in self.pulls:
            pull = self.pulls[name]
            self.act(acts.Push("anna", repo, parse_issue_name(pull).number, files))
            if not job.repair_number:
                self.bodies[pull] += lines
                body = "\n\n".join(self.bodies[pull])
                self.act(acts.EditIssue("anna", repo, parse_issue_name(pull).number, body=body))
        else:
            rounds = sum(earlier.startswith(name) for earlier in self.bodies)
            head = job.joint.branch + (f"-{rounds + 1}" if rounds else "")
            number = 200 + self.commits
            pull = self.pulls[name] = f"{name}#{number}"
            self.bodies[pull] = lines
            self.act(acts.OpenPull("anna", repo, "Plan", "\n\n".join(lines), number, files, head=head))
        if reports:
            delivered = runs.PushedWork(
                branch=job.joint.branch, commit=f"{self.commits:040x}", summary=summary, tests=("make",)
            )
            self.end(
                job, AgentAttemptEnding.PULL_REQUEST, pull_request=parse_issue_name(pull).number, delivered=delivered
            )
        return pull

    def finish(self, act, repo):
        """Merge or close the pull request of ``repo``."""
        pull = self.pulls.pop(repo)
        self.act_and_settle(act, "anna", pull)
        return pull

    def check_board(self):
        """Assert that each incrementally updated board equals one that is computed from scratch."""
        for sees, board in self.claims.backlog._boards.items():
            board.update_to_state(self.state, self.now)
            work = WorkModel(self.state, sees.__contains__, self.now)
            assert board.get_items_by_status() == group_by_status(find_open_items(work), work)

    def preview(self, **more):
        """Return the result of a dry run, which shows the jobs that would start."""
        return self.run(self.request(OPERATOR_GRANT, self.build_next_request(**more), PREVIEW))

    def ask_at_once(self, *requests):
        """Run all ``requests`` concurrently as the operator, and return their results."""

        async def ask_all():
            return await asyncio.gather(*(self.request(OPERATOR_GRANT, arguments) for arguments in requests))

        return self.run(ask_all())
