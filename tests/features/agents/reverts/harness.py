"""A merged plan over three repositories, each of which uses the one before, on virtual time."""

from copy import replace

from bot.basics.vocabulary import RepoName
from bot.lab.sandbox import acts
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.reverts import REVERT_ISSUES
from tests.features.pulls.merging.desk import PULLS, MergeHarness
from tests.replica.harness import parse_issue_name


class RevertHarness(MergeHarness):
    def __init__(self, **more):
        super().__init__(**more)
        for pull in PULLS:
            self.do(acts.MergePull, pull)
            self.wait(2_000)
        self.settle()

    def tell(self, text, where=None, by="anna"):
        """Comment, and return ecos's comments since then."""
        item = self.get_item_id(where or self.plan)
        self.comment(by, where or self.plan, text)
        count = len(self.world.store.comments_on(item))
        self.settle()
        return "\n".join(comment.body for comment in self.world.store.comments_on(item)[count:]).replace("\\", "")

    def list_revert_titles(self):
        """List the repository and the title of each issue that a revert has opened on GitHub."""
        store = self.world.store
        issues = sorted(store.issues.values(), key=lambda issue: issue.id)
        reverts = (issue for issue in issues if issue.title.startswith(("Revert", "Reapply")) and not issue.branch)
        return [(store.repositories[issue.at.repo].name, issue.title) for issue in reverts]

    def list_revert_issues(self):
        return sorted(map(self.format_issue_name, REVERT_ISSUES.of(self.state)))

    def request_revert(self, item):
        """Return the plan of a new revert of ``item``, and its issues, those of users first."""
        earlier = self.list_revert_issues()
        self.tell("/ecos revert --yes", item)
        issues = sorted({*self.list_revert_issues()}.difference(earlier), reverse=True)
        return self.format_issue_name(BATCH_ISSUES.of(self.state)[self.get_item_id(issues[0])].plan), issues

    def revert_and_merge(self, item):
        """Return the plan that has taken ``item`` back."""
        plan, issues = self.request_revert(item)
        for issue in issues:
            self.merge_revert(issue)
        return plan

    def open_pull(self, repo, title, body):
        number = self.act(acts.OpenPull("anna", RepoName("gerivdb", repo), title, body, files={"b.py": title})).number
        self.settle()
        return f"{repo}#{number}"

    def merge_revert(self, issue):
        """Merge a pull request that closes the revert's ``issue``."""
        repo = parse_issue_name(issue).repo
        number = self.act(
            acts.OpenPull("anna", repo, "Undo", f"Closes #{issue.partition('#')[2]}", files={"a.py": "0"})
        ).number
        self.settle()
        self.act(acts.MergePull("anna", repo, number))
        self.settle()

    def crash_at_effect(self, nth):
        self.course = replace(self.course, crashes=frozenset({len(self.effects) + nth}))
