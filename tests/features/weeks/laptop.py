"""Nora's GitHub account, and an installation of ecos that serves it with her token, in virtual time."""

from copy import replace
from itertools import count

import yaml

from bot.basics.vocabulary import Index, RepoName
from bot.features.agents.sessions.yjs.store import EditStore
from bot.features.upkeep.standing_back.kept_answers import KeptAnswerDue
from bot.github.own.journal import SCHEMA
from bot.github.port import GitHubAnswer
from bot.lab.sandbox.world import World
from bot.log.history import Change
from bot.log.memory import MemoryHistory
from bot.messaging.database import LazyDatabase
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.record import codec
from bot.record.action import Reply, make_action_id
from bot.record.fact import CommandsHandled
from bot.record.inbound import CommentWritten
from bot.record.payload import Decided, Received
from bot.record.policy import Agent
from bot.replica.assembly import DEDUPLICATED_KINDS
from bot.system.checked_clock import TOLERANCE_MS
from tests.features.agents.claims.harness import AgentHarness
from tests.replica.harness import build_seeded_store, build_test_policy
from tests.replica.virtual import SimulationSettings, VirtualReplica

TOKEN, READY = "ghp_nora", "agent-ready"
REPOSITORIES = ("app", "lib", "vault")
HIDDEN_REPOSITORY = "vault"
"""The repository that Nora's token cannot access while it is narrowed."""
PLANS = ("app plan", "lib plan")
TASKS = tuple(f"{repo} task {n}" for repo in REPOSITORIES for n in range(2, 10))
CHORES = ("app chore 1", "app chore 2")
"""The titles of the issues that people claim. These issues are in no plan."""
POLICY = replace(
    build_test_policy(
        owners=["nora"],
        adopted=["nora"],
        repositories={},
        master_issues=["nora/app#1", "nora/lib#1"],
        trust_same_readers=True,
        agent_rules={"label": READY},
    ),
    agents=(Agent("kilo", tuple(RepoName("nora", repo) for repo in REPOSITORIES)),),
)


def make_world():
    """Build the simulated GitHub: three private repositories of Nora, in which Tom may write too.

    The tests identify an issue by its title.
    """
    repositories = {}
    for repo in REPOSITORIES:
        issues = [{"title": f"{repo} plan", "body": "- [ ] #2\n- [ ] #3\n- [ ] nora/vault#4\n"}]
        issues += [{"title": title, "labels": [READY]} for title in TASKS if title.startswith(repo)]
        issues += [{"title": title} for title in CHORES if title.startswith(repo)]
        if repo == HIDDEN_REPOSITORY:
            issues[0]["body"] = "No plan yet."
        numbered = [{"number": n, "by": "nora", **issue} for n, issue in enumerate(issues, 1)]
        settings = {"visibility": "private", "roles": {"tom": "write"}, "issues": numbered}
        repositories[f"nora/{repo}"] = settings
    ecosystem = {
        "app": "ecos",
        "owners": {"nora": {"kind": "user"}},
        "users": {"tom": {}},
        "repositories": repositories,
    }
    act = {"at": "2026-03-02T09:00:00Z", "by": "nora", "comment": "app#1", "body": "not played"}
    story = {"name": "weeks", "ecosystem": ecosystem, "acts": [act], "expect": []}
    store = build_seeded_store(yaml.safe_dump(story, sort_keys=False))
    return World(replace(store, user_tokens=store.user_tokens.set(TOKEN, store.logins["nora"])))


class SharedConnection:
    """The connection to GitHub that all installations share.

    While ``is_narrow`` is true, it hides ``HIDDEN_REPOSITORY`` as a token with less access would. ``posted``
    has the time and text of each comment that an installation has posted.
    """

    def __init__(self):
        self.is_narrow = False
        self.posted = []

    def send(self, port, call, now):
        """Send ``call`` through ``port``, record a posted comment, and hide what a narrowed token cannot access."""
        if self.is_narrow and f"/nora/{HIDDEN_REPOSITORY}" in call.path:
            return GitHubAnswer(404, body={"message": "Not Found"})
        if call.path.endswith("/repos"):  # its ETag is that of the whole list
            call = replace(call, etag="")
        answer = port.send(call, now)
        if call.method == "POST" and call.path.endswith("/comments") and answer.status == 201:
            self.posted.append((now, call.body["body"]))
        if self.is_narrow and isinstance(answer.body, list):
            rows = [row for row in answer.body if f"/nora/{HIDDEN_REPOSITORY}" not in str(row.get("url"))]
            return replace(answer, body=rows)
        return answer


class _SharedConnectionPort:
    """Wraps an installation's port to GitHub, so that its calls pass through the shared connection."""

    def __init__(self, line, port):
        self._line, self._port = line, port

    def send(self, call, now):
        return self._line.send(self._port, call, now)


class Laptop(AgentHarness):
    """An installation of ecos that polls with Nora's token and starts at ``now``.

    Its data folder is empty, or is ``folder``, a copy that ``copy_folder`` has made.
    """

    def __init__(self, world, line, seed, now, folder=None):
        self._line, self._edits, self._folder = line, EditStore(None), folder
        limits = ReplicaLimits(polling=PollingSettings(), asleep=TOLERANCE_MS)
        VirtualReplica.__init__(self, world, POLICY, SimulationSettings(seed, limits=limits, token=TOKEN), now)

    def _start_replica_process(self):
        if not self.effects:
            self.dice = count(self.now)
            if self._folder is not None:
                self.history, self.own_writes = self._folder
        super()._start_replica_process()
        self._life._port = _SharedConnectionPort(self._line, self._life._port)

    def copy_folder(self):
        """Return copies of the ledger and of the journal of own writes."""
        head, history = (self.history.get_head().index, MemoryHistory(DEDUPLICATED_KINDS, codec.list_erased_texts))
        slots = self.history.slots(Index(0), head)
        history.write(Change(vote=self.history.get_vote(), slots=slots, commit_to=head))
        journal = LazyDatabase(None, SCHEMA)
        for (table,) in self.own_writes.execute("SELECT name FROM sqlite_master WHERE type = 'table'"):
            for row in self.own_writes.execute(f"SELECT * FROM {table}"):
                journal.execute(f"INSERT INTO {table} VALUES ({', '.join('?' * len(row))})", *row)
        return history, journal

    def shut_down(self):
        self._life.end()

    def list_causes(self):
        """Yield a tuple for each decision in the log that is about a comment.

        The tuple has the comment's id, the decision's cause, the action ids of its replies, and the time at
        which the comment's commands were handled, or None if they were not.
        """
        comments = {}
        for committed in self.history.read():
            payload = codec.decode(committed.entry) if committed.first else None
            if isinstance(payload, Received) and isinstance(payload.inbound, CommentWritten):
                comments[committed.entry.key] = payload.inbound.comment.id
            elif isinstance(payload, Received) and isinstance(payload.inbound, KeptAnswerDue):
                comments[committed.entry.key] = comments.get(payload.inbound.cause)
            elif isinstance(payload, Decided) and payload.cause in comments:
                replies = [
                    make_action_id(payload.cause, place)
                    for place, action in enumerate(payload.actions)
                    if isinstance(action, Reply)
                ]
                ran = any(isinstance(fact, CommandsHandled) for fact in payload.facts)
                judged_at = payload.observed.at if ran else None
                yield comments[payload.cause], payload.cause, replies, judged_at
