"""The harness for merge tests: a plan with a pull request in each of three repositories.

The issue of each pull request depends on the issue of the previous one.
"""

from copy import replace

from bot.basics.vocabulary import RepoName
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge, ShownPull
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.state.feature_tables.merges import MERGE_REQUESTS
from tests.features.agents.claims.group import GroupHarness
from tests.features.agents.claims.harness import AGENTS, MINUTE, AgentHarness
from tests.replica.harness import ECOSYSTEM, build_seeded_store, build_test_policy, parse_issue_name
from tests.replica.virtual import SimulationSettings

REPOSITORIES = ("DevTools", "FLUENCE", "WAZAA")
PULLS = FIRST, SECOND, THIRD = "DevTools#900", "FLUENCE#900", "WAZAA#900"
MERGE_ENABLED_POLICY = replace(build_test_policy(merge=True), agents=AGENTS)


def build_store(contents="write", story=ECOSYSTEM, **settings):
    """Return a simulated GitHub store that is prepared for merging.

    The App has the permission ``contents`` on repository contents, each person has a token, and each
    repository has ``settings``.
    """
    store = build_seeded_store(story)
    tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
    repositories = {key: replace(repo, **settings) for key, repo in store.repositories.items()}
    permissions = {**store.app.permissions, "contents": contents}
    return replace(
        store,
        app=replace(store.app, permissions=permissions),
        user_tokens=store.user_tokens.update(tokens),
        repositories=store.repositories.update(repositories),
    )


class MergeHarness(AgentHarness):
    """A harness with a plan and three dependent pull requests, and shortcuts to run checks and request merges.

    With ``polls``, ecos polls with the token of ``anna``, who is an administrator.
    """

    def __init__(
        self, *, polls=False, token="ghp_anna", draft=False, policy=MERGE_ENABLED_POLICY, store=None, seed=0, **more
    ):
        self.polls = polls
        course = more.pop("course", None) or SimulationSettings(seed=seed)
        if polls:
            course = replace(course, limits=ReplicaLimits(polling=PollingSettings()), token=token)
        super().__init__(policy=policy, store=store or build_store(), course=course, **more)
        self.plan = self.create_issue("anna", "WAZAA", "A plan")
        self.issues = []
        for name in REPOSITORIES:
            needs = f"\n\nDepends on gerivdb/{self.issues[-1]}" if self.issues else ""
            issue = self.create_issue("anna", name, "A part", f"Part of gerivdb/{self.plan}{needs}")
            self.issues.append(issue)
            closes = f"Closes #{parse_issue_name(issue).number}"
            repo = RepoName("gerivdb", name)
            self.act(acts.OpenPull("anna", repo, "Work", closes, 900, {"a.py": "1"}, draft=draft))
        self.settle()

    def settle(self):
        """Let three minutes pass."""
        self.wait(3 * MINUTE)

    def do(self, act, pull, *more, by="anna", **named):
        """Perform the GitHub action ``act`` on a pull request or issue as the user ``by``."""
        ref = parse_issue_name(pull)
        self.act(act(by, ref.repo, ref.number, *more, **named))

    def end_checks(self, *pulls, conclusion="success"):
        """Finish the workflow "build" with ``conclusion`` on the given pull requests, by default on all three."""
        for ref in map(parse_issue_name, pulls or PULLS):
            self.act(acts.EndWorkflow("anna", ref.repo, "build", conclusion, ref.number))

    def start_checks(self, *pulls):
        """Set a commit status on the given pull requests that stays pending until :meth:`end_status`."""
        self.end_status(*pulls, state="pending")

    def end_status(self, *pulls, state="success"):
        """Set the commit status "ci" to ``state`` on the given pull requests, by default on all three."""
        for ref in map(parse_issue_name, pulls or PULLS):
            self.act(acts.SetStatus("anna", ref.repo, "ci", state, ref.number))

    def ask(self, arguments, grant=OPERATOR_GRANT):
        """Run an operation, by default as the operator, and return its result."""
        return self.run(self.request(grant, arguments))

    def list_shown(self, item=None):
        """Return the pull requests that ecos offers to merge for ``item`` or the plan, each with its head and base."""
        listed = self.ask(ListMerge(item or self.plan))
        return tuple(ShownPull(row.item, row.head, row.base, row.tester, row.gap, row.trial) for row in listed.pulls)

    def merge(self, item=None, **options):
        """Request the merge of everything that ecos lists for ``item`` or the plan, and let ecos work on it."""
        self.ask(RequestMerge(item or self.plan, self.list_shown(item), **options))
        self.settle()

    def list_stages(self, item=None):
        """Return the stage of each pull request in the merge request for ``item`` or the plan."""
        request = MERGE_REQUESTS.of(self.state)[self.get_item_id(item or self.plan)]
        return [requested.stage.value for requested in request.pulls]

    def list_merges(self):
        """Return ecos's API requests that merged a pull request, according to GitHub's journal."""
        requests = (entry for entry in self.world.journal if isinstance(entry, Requested))
        return [entry for entry in requests if entry.effect and entry.effect.kind == "issue-merged"]

    def list_merged(self):
        """Return the references of the pull requests that ecos merged, in the order of merging."""
        effects = (entry.effect for entry in self.list_merges())
        return [f"{self.world.store.repositories[e.repo].name}#{e.number}" for e in effects]

    def read_last_comment(self, item=None):
        return self.world.store.comments_on(self.get_item_id(item or self.plan))[-1].body

    def read_thread(self, item=None):
        """Return all comments on ``item`` or the plan as one text."""
        comments = self.world.store.comments_on(self.get_item_id(item or self.plan))
        return "\n".join(comment.body for comment in comments)


class GroupMergeHarness(MergeHarness, GroupHarness):
    """A merge harness with several replicas, so that another replica leads after the leader is killed."""
