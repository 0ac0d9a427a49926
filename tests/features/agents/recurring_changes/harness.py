"""An order over some public repositories, with a test that plays the runner."""

from copy import replace

from msgspec import convert

from bot.basics.vocabulary import DAY, RepoName
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import NeedKind
from bot.lab.sandbox import acts
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.record.clients import AgentAttemptEnding
from bot.record.plain import to_plain
from bot.record.previews import COPY_PROFILE, PREVIEW_KIND, CopyState, Sighting
from bot.runner_api import runs
from bot.runner_api.jobs import OfferedProfile, ReportJob, TakeJob
from bot.runner_api.previews import PreviewInput, PreviewReport
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.recurring_changes import RECURRING_CHANGES
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.run_harness import PROFILE, RunHarness
from tests.features.oversight.awareness.needs_harness import read_needs, view
from tests.features.pulls.merging.many_harness import build_wide_store
from tests.replica.virtual import SimulationSettings
from tests.runner_calls import EVERYBODY

WEEK = 7 * DAY
SCRIPT = f"--script {PROFILE}"
COPY = "--copy WAZAA:hooks/pre-commit"
TITLE = "Keep the hook in step"


def name_repo(name):
    return RepoName("gerivdb", name)


class OrderHarness(RunHarness):
    """``anna`` has approved a weekly order for three repositories.

    ``changes`` has the digest of what would change in each repository. The copies in ``edited`` have local changes.
    """

    def __init__(
        self, option=COPY, *, changes=(), edited=(), home="WAZAA", text="Use the shared hook.", polls=False, **more
    ):
        store = build_wide_store(f"shop-{number}" for number in range(3))
        course = SimulationSettings()
        self.patience = 3 * MINUTE if polls else MINUTE
        if polls:
            tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
            store = replace(store, user_tokens=store.user_tokens.update(tokens))
            course = SimulationSettings(limits=ReplicaLimits(polling=PollingSettings()), token="ghp_anna")
        super().__init__(store=store, course=course, needs_label=True, **more)
        self.changes, self.edited, self.faults = dict(changes), set(edited), {}
        self.source_commit = "a" * 40
        self.looks = []
        self.has_runner = True
        self.crash_after_look = None
        """If set, ecos is killed at that effect after the next look."""
        self.profile = COPY_PROFILE if COPY in option else PROFILE
        self.plan = self.create_issue("anna", home, TITLE, text)
        self.tell(f"/ecos split --repository shop-* {option} --every week")
        self.tell("/ecos approve")
        assert self.order, self.list_reply_texts(self.plan)

    @property
    def order(self):
        return RECURRING_CHANGES.of(self.state).get(self.get_item_id(self.plan))

    def settle(self):
        self.wait(self.patience)

    def tell(self, text, where=None, by="anna"):
        self.settle()
        self.comment(by, where or self.plan, text)
        self.work(self.patience)
        return "".join(self.list_reply_texts(where or self.plan)[-1:]).replace("\\", "")

    def work(self, duration):
        """Let time pass, and answer each look."""
        end = self.now + duration
        while self.now < end:
            while not self.has_look() and (at := self._find_next_event_time()) is not None and at <= end:
                self.step()
            if self.has_look():
                self.answer_look()
            else:
                self.now = max(self.now, end)

    def pass_weeks(self, count=1):
        """Sleep for a week and then work for some minutes, ``count`` times."""
        for _ in range(count):
            self.now += WEEK
            self.work(10 * MINUTE)

    def has_look(self):
        posted = self.log_calls.ports.job_board.posted
        return self.has_runner and any(one.job.kind == PREVIEW_KIND and not one.failure for one in posted)

    def take_look(self):
        profile = OfferedProfile(name=PROFILE, works_for=EVERYBODY, kinds=(PREVIEW_KIND,))
        return self.ask(TakeJob(runner="laptop", profiles=(profile,))).job

    def answer_look(self):
        job = self.take_look()
        order = convert(job.order.content, PreviewInput)
        self.looks.append(order)
        source = order.question.copy and replace(order.question.copy, commit=self.source_commit)
        sightings = (self._build_sighting(target, is_copy=bool(source)) for target in order.targets)
        for report in (PreviewReport(source=source), *(PreviewReport(sighting=sighting) for sighting in sightings)):
            self.ask(ReportJob(lease=job.lease, result=to_plain(report)))
        if self.crash_after_look is not None:
            self.course = replace(self.course, crashes=frozenset({len(self.effects) + self.crash_after_look}))
            self.crash_after_look = None
        self.wait(1)

    def _build_sighting(self, target, *, is_copy):
        name = target.name.partition("/")[2]
        change = f"local{self.source_commit}" if name in self.edited else self.changes.get(name, "")
        state = CopyState.CHANGED if name in self.edited else CopyState.BEHIND if change else CopyState.EQUAL
        return Sighting(
            target.repo,
            fault=self.faults.get(name, ""),
            change=change,
            diff=change and "+new",
            copy_state=state if is_copy else None,
            copy_version="abc123" if is_copy else "",
        )

    def list_rounds(self):
        """List the master issues that ecos has opened."""
        issues = (issue for issue in self.world.store.issues.values() if "is an occurrence" in (issue.body or ""))
        return sorted(self.format_issue_name(issue.at) for issue in issues)

    def list_open_issues(self):
        return [name for name in sorted(map(self.format_issue_name, BATCH_ISSUES.of(self.state))) if self.is_open(name)]

    def finish_issues(self):
        """Close the open issues as completed, after which their repositories no longer differ."""
        for issue in self.list_open_issues():
            self.changes.pop(issue.partition("#")[0], None)
            self.act_and_settle(acts.CloseIssue, "anna", issue)

    def open_pull(self):
        """Let the script's runner do its next issue, and return the name of the pull request."""
        self.ask(runs.Enroll(self.profile))
        request = runs.Next(
            self.profile,
            "laptop",
            EVERYBODY,
            is_script=True,
        )
        job = self.ask(request).job
        name = job.item.partition("/")[2].partition("#")[0]
        number = job.number + 50
        head = job.joint.branch if job.joint else f"ecos/{job.number}-hook"
        self.act(acts.OpenPull("anna", name_repo(name), "Hook", f"Closes #{job.number}", number, {"a": "1"}, head=head))
        delivered = runs.PushedWork(branch=head, commit="b" * 40)
        self.ask(
            runs.End(self.profile, job.token, AgentAttemptEnding.PULL_REQUEST, pull_request=number, delivered=delivered)
        )
        self.settle()
        return f"{name}#{number}"

    def set_role(self, repo, role):
        self.act(acts.SetRole("gerivdb", name_repo(repo), "anna", role))
        self.settle()

    def count_writes(self):
        return len([*self.iter_app_writes()])

    def read_brief(self):
        entries = (entry for entry in read_needs(self) if entry.rule is NeedKind.RECURRING_CHANGE)
        return "\n".join(describe_entry(entry, view(self)) for entry in entries).replace("\\", "")
