"""A plan with a pull request in each of three repositories. Each needs the issue of the one before."""

from dataclasses import replace

from bot.features.merging.arguments import ListMerge, RequestMerge, Shown
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.runtime.limits import Limits, PollingSettings
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.vocabulary import RepoName
from tests.features.claims.group import GroupHarness
from tests.features.claims.harness import AGENTS, MINUTE, AgentHarness
from tests.replica.harness import place, policy, seeded_store
from tests.replica.virtual import Course

REPOSITORIES = ("DevTools", "FLUENCE", "WAZAA")
PULLS = FIRST, SECOND, THIRD = "DevTools#900", "FLUENCE#900", "WAZAA#900"
MERGING = replace(policy(merge=True), agents=AGENTS)


def build_store(contents="write", **settings):
    """Give the App this access to contents, each person a token, and each repository ``settings``."""
    store = seeded_store()
    tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
    repositories = {key: replace(repo, **settings) for key, repo in store.repositories.items()}
    permissions = {**store.app.permissions, "contents": contents}
    return replace(
        store,
        app=replace(store.app, permissions=permissions),
        user_tokens=store.user_tokens.update(tokens),
        repositories=store.repositories.update(repositories),
    )


class Desk(AgentHarness):
    """``polls``: with the token of ``anna``, who is an administrator."""

    def __init__(self, *, polls=False, draft=False, policy=MERGING, store=None, seed=0, **more):
        self.polls = polls
        course = Course(seed=seed)
        if polls:
            course = replace(course, limits=Limits(polling=PollingSettings()), token="ghp_anna")
        super().__init__(policy=policy, store=store or build_store(), course=course, **more)
        self.plan = self.open("anna", "WAZAA", "A plan")
        self.issues = []
        for name in REPOSITORIES:
            needs = f"\n\nDepends on gerivdb/{self.issues[-1]}" if self.issues else ""
            issue = self.open("anna", name, "A part", f"Part of gerivdb/{self.plan}{needs}")
            self.issues.append(issue)
            closes = f"Closes #{place(issue).number}"
            repo = RepoName("gerivdb", name)
            self.act(acts.OpenPull("anna", repo, "Work", closes, 900, {"a.py": "1"}, draft=draft))
        self.settle()

    def settle(self):
        self.wait(3 * MINUTE)

    def do(self, act, pull, *more, by="anna", **named):
        ref = place(pull)
        self.act(act(by, ref.repo, ref.number, *more, **named))

    def end_checks(self, *pulls, conclusion="success"):
        for ref in map(place, pulls or PULLS):
            self.act(acts.EndWorkflow("anna", ref.repo, "build", conclusion, ref.number))

    def start_checks(self, *pulls):
        """A status is pending until :meth:`end_status`."""
        self.end_status(*pulls, state="pending")

    def end_status(self, *pulls, state="success"):
        for ref in map(place, pulls or PULLS):
            self.act(acts.SetStatus("anna", ref.repo, "ci", state, ref.number))

    def ask(self, asked, grant=OPERATOR_GRANT):
        return self.run(self.request(grant, asked))

    def list_shown(self, item=None):
        listed = self.ask(ListMerge(item or self.plan))
        return tuple(Shown(row.item, row.head, row.base) for row in listed.pulls)

    def merge(self, item=None, **options):
        self.ask(RequestMerge(item or self.plan, self.list_shown(item), **options))
        self.settle()

    def list_stages(self, item=None):
        request = MERGE_REQUESTS.of(self.state)[self.id(item or self.plan)]
        return [pinned.stage.value for pinned in request.pulls]

    def list_merges(self):
        """List the requests with which GitHub's journal says that ecos merged."""
        requests = (entry for entry in self.world.journal if isinstance(entry, Requested))
        return [entry for entry in requests if entry.effect and entry.effect.kind == "issue-merged"]

    def list_merged(self):
        effects = (entry.effect for entry in self.list_merges())
        return [f"{self.world.store.repositories[e.repo].name}#{e.number}" for e in effects]

    def read_last_comment(self, item=None):
        return self.world.store.comments_on(self.id(item or self.plan))[-1].body

    def read_thread(self, item=None):
        comments = self.world.store.comments_on(self.id(item or self.plan))
        return "\n".join(comment.body for comment in comments)


class GroupDesk(Desk, GroupHarness):
    """After a kill, another replica leads."""
