"""A plan whose one entry gives an issue in each repository."""

from bot.github.writes.marker import strip_marker
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.state.feature_tables.batches import BATCH_ISSUES
from tests.features.agents.runs.joint_harness import JointHarness
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.pulls.merging.many_harness import build_wide_store


class BatchHarness(JointHarness):
    """A private plan has a proposal for ``count`` public repositories."""

    def __init__(self, count=5, *, is_script=True, text="Add a security policy", home="Vault", **more):
        super().__init__(store=build_wide_store(f"shop-{number}" for number in range(count)), needs_label=True, **more)
        self.is_script = is_script
        self.plan = self.create_issue("anna", home, "Security policy", text)
        self.proposal = self.tell(
            f"/ecos split --repository shop-* {f'--script {PROFILE}' if is_script else '--no-plan'}"
        )

    def tell(self, text, where=None):
        self.settle()
        self.comment("anna", where or self.plan, text)
        self.settle()
        return self.read_last_reply()

    def read_last_reply(self):
        comments = self.world.store.comments_on(self.get_item_id(self.plan))  # With a token, they are anna's.
        replies = [strip_marker(comment.body) for comment in comments if "<!-- ecos:reply" in comment.body]
        replies = [text for text in replies if "waits for the script" not in text and "no runner is there" not in text]
        return replies[-1].replace("\\", "")

    def approve(self):
        return self.tell("/ecos approve --together")

    def build_next_request(self, slot=1, **more):
        return super().build_next_request(slot, **{"plan": None, "is_script": self.is_script} | more)

    def fail(self, path):
        self.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(502), "*", path, times=10**6),))

    def list_filed(self):
        return sorted(map(self.format_issue_name, BATCH_ISSUES.of(self.state)))
