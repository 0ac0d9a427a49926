"""A plan for some public repositories, with a test that plays the runner of its look."""

from copy import replace

from msgspec import convert

from bot.features.agents.split_drafts.comment import parse_split_draft
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.record.plain import to_plain
from bot.record.previews import PREVIEW_KIND, CopyState, Sighting
from bot.runner_api.jobs import OfferedProfile, ReportJob, TakeJob
from bot.runner_api.previews import PreviewInput, PreviewReport
from bot.state.feature_tables.run_requests import RUN_REQUESTS
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.run_harness import PROFILE, RunHarness
from tests.features.pulls.merging.many_harness import build_wide_store
from tests.runner_calls import EVERYBODY

COMMIT = "a" * 40
COPY = "/ecos split --copy WAZAA:hooks/pre-commit"
LOOK = f"/ecos split --repository shop-* --script {PROFILE} --look"


def sight_copy(state, diff=""):
    return Sighting(0, change=diff.encode().hex(), diff=diff, copy_state=state, copy_version="abc123")


def sight_change(diff):
    return Sighting(0, change=diff.encode().hex(), diff=diff)


class LookHarness(RunHarness):
    """``sightings`` has what a look finds in each repository. In the others, it finds no change and no copy."""

    def __init__(self, sightings, home="WAZAA"):
        super().__init__(store=build_wide_store(f"shop-{number}" for number in range(5)), needs_label=True)
        self.sightings = sightings
        self.looked_at = []
        self.plan = self.create_issue("anna", home, "Keep the hook in step", "Use the shared hook.")

    def tell(self, text, by="anna"):
        """Write a comment on the plan, answer its look, and return the last reply."""
        self.settle()
        self.comment(by, self.plan, text)
        end = self.now + MINUTE
        while (at := self._find_next_event_time()) is not None and at <= end:
            self.step()
            if self.log_calls.ports.job_board.posted and not self.log_calls.ports.job_board.posted[0].result:
                self._answer_look()
        self.settle()
        return self.list_reply_texts(self.plan)[-1].replace("\\", "")

    def _answer_look(self):
        profile = OfferedProfile(name=PROFILE, works_for=EVERYBODY, kinds=(PREVIEW_KIND,))
        job = self.ask(TakeJob(runner="laptop", profiles=(profile,))).job
        order = convert(job.order.content, PreviewInput)
        source = order.question.copy and replace(order.question.copy, commit=COMMIT)
        self.ask(ReportJob(lease=job.lease, result=to_plain(PreviewReport(source=source))))
        usual = Sighting(0, copy_state=CopyState.MISSING, change="new", diff="+all") if source else Sighting(0)
        for target in order.targets:
            name = target.name.partition("/")[2]
            self.looked_at.append(name)
            sighting = replace(self.sightings.get(name, usual), repo=target.repo)
            self.ask(ReportJob(lease=job.lease, result=to_plain(PreviewReport(sighting=sighting))))

    def list_entries(self):
        """List the repositories of each entry of the open proposal, and whether it is ticked."""
        (draft,) = OPEN_DRAFTS.of(self.state).values()
        proposal = parse_split_draft(self.log_calls.ports.history.get_text(draft.body))
        ticked = [(issue.repository, True) for issue in proposal.issues]
        return ticked + [(issue.repository, False) for issue in proposal.unticked_issues]

    def edit_proposal(self, old, new):
        (draft,) = OPEN_DRAFTS.of(self.state).values()
        comment = next(comment for comment in self.list_own_comments(self.plan) if comment.id == draft.comment)
        assert old in comment.body
        self.edit_comment("anna", comment.id, comment.body.replace(old, new))
        self.settle()

    def list_requests(self):
        return {self.format_issue_name(issue): request for issue, request in RUN_REQUESTS.of(self.state).items()}
