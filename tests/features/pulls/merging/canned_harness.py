"""A GitHub with fixed answers and a state that is built by hand, for the guards that read before a merge."""

import asyncio
from datetime import UTC, datetime

from bot.basics.vocabulary import ItemKind, ItemState, Permission, Relation, RepoName, Visibility
from bot.features.pulls.merging.guards.stored_facts import collect_stored_facts
from bot.features.pulls.merging.predicting.fact_reader import FactReader
from bot.features.pulls.merging.remote.remote_repository import find_remote_repository
from bot.features.pulls.merging.request.candidate import MergeCandidate
from bot.github.port import GitHubAnswer
from bot.github.shared_reads import SharedReads, run_in_turn
from bot.orchestrator.say.audience import Audience
from bot.record.fact import ItemObserved, RepositoryObserved
from bot.record.link import Link, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.observed import AppIdentitySeen
from bot.record.policy import Policy
from bot.record.snapshots import ItemSnapshot, RepositorySnapshot
from bot.state.feature_tables.merges import ALREADY_READY, MERGE_REQUESTS, MergeRequest, RequestedPull
from bot.state.fold.facts import apply_fact
from bot.state.model import State
from tests.features.pulls.merging.judge_harness import ANNA, APP, ASKED_AT, ISSUE, LIB, NOW, OTHER, REQUEST_ENTRY, SITE

HEAD, TIP, NEW = (digit * 40 for digit in "123")
NAMES = {LIB.repo: "lib", APP.repo: "app", SITE.repo: "site", OTHER.repo: "other"}
ROLES = {"anna": "write", "tom": "triage", "rita": "read", "ada": "admin"}
USER_IDS = {"anna": ANNA.id, "tom": 8, "rita": 9, "ada": 10}
LONG_AGO = ASKED_AT - 60_000
EMPTY_LISTS = ("/pulls", "/issues", "/comments", "/reviews", "/events", "/rules/branches/main")


def format_time(instant):
    return datetime.fromtimestamp(instant / 1_000, UTC).isoformat()


def show_user(login):
    return {"id": USER_IDS[login], "login": login}


def show_item(item, **fields):
    times = dict.fromkeys(("created_at", "updated_at"), format_time(LONG_AGO))
    return {
        "id": 1,
        "number": item.number,
        "title": "Work",
        "repository_url": f"https://api.github.com/repos/acme/{NAMES[item.repo]}",
        "state": "open",
        "user": show_user("anna"),
        **times,
        **fields,
    }


def show_pull(pull=LIB, *, head=HEAD, base="main", **fields):
    repo = {"id": pull.repo, "default_branch": "main"}
    branches = {"head": {"sha": head, "ref": "work", "repo": repo}, "base": {"sha": TIP, "ref": base, "repo": repo}}
    return show_item(pull, **{"mergeable": True, "mergeable_state": "clean", **branches, **fields})


def show_branch(tip=TIP, *, protected=False):
    return {"protected": protected, "commit": {"sha": tip}}


def pin(pull=LIB, **fields):
    return RequestedPull(pull, **{"head": HEAD, "base": "main", "ready_at": ALREADY_READY, **fields})


class CannedDesk:
    """Four repositories with one pull request each, and an issue in the first. By default all can merge.

    ``answers`` has bodies by the path after ``/repos/acme/``. A number is a status, and a tuple gives its
    members in turn.
    """

    def __init__(self, *requested, answers=(), **request):
        self.state = State(policy=Policy(merge=True), app=AppIdentitySeen("ecos", 99, "github.com"), recorded_at=NOW)
        self.answers = {}
        self.calls = []
        self.now = NOW
        for pull in (LIB, APP, SITE, OTHER):
            name = NAMES[pull.repo]
            self.tell(
                RepositoryObserved(RepositorySnapshot(pull.repo, RepoName("acme", name), 1, Visibility.PUBLIC), 1)
            )
            self.observe(pull)
            self.answers |= {
                name: {"default_branch": "main"},
                f"{name}/pulls/9": show_pull(pull),
                f"{name}/branches/main": show_branch(),
            }
        self.observe(ISSUE)
        self.answers |= dict(answers)
        fields = {"by": ANNA, "at": ASKED_AT, "entry": REQUEST_ENTRY, **request}
        self.request = MergeRequest(pulls=requested or (pin(),), **fields)
        self.put(MERGE_REQUESTS, SITE, self.request)

    def tell(self, fact):
        apply_fact(fact, self.state, 1, NOW)

    def put(self, table, key, row):
        table.put(self.state, key, row, 1)

    def observe(self, item, state=ItemState.OPEN, updated_at=LONG_AGO):
        kind = ItemKind.ISSUE if item == ISSUE else ItemKind.PULL_REQUEST
        self.tell(ItemObserved(ItemSnapshot(item, kind, state, "title", None, ANNA, LONG_AGO, updated_at)))

    def link(self, source, target, relation=Relation.DEPENDS_ON):
        self.tell(
            LinkAddedByCommand(
                Link(source, relation, target), None, Provenance(ANNA.id, "anna", Permission.ADMIN), LONG_AGO
            )
        )

    async def send(self, call):
        self.calls.append(call)
        path = call.path.removeprefix("/repos/acme/")
        body = self.answers.get(path, self._choose_default(path))
        if isinstance(body, tuple):
            self.answers[path] = body[1:] or body
            body = body[0]
        return (
            GitHubAnswer(status=body, headers={}, body={})
            if isinstance(body, int)
            else GitHubAnswer(status=200, headers={}, body=body)
        )

    def _choose_default(self, path):
        if path.endswith("/permission"):
            login = path.split("/")[-2]
            return {"permission": "read", "role_name": ROLES[login], "user": show_user(login)}
        if path.endswith(("/runs", "/check-runs", "/status")):
            return {"workflow_runs": [], "check_runs": [], "statuses": []}
        return [] if path.endswith(EMPTY_LISTS) else 404

    @property
    def audience(self):
        return Audience(self.state, lambda _: None, "", None, self.now)

    @property
    def remote(self):
        return find_remote_repository(LIB.repo, self.state, self.send)

    def make_candidate(self, position=0):
        return MergeCandidate(self.request, self.request.pulls[position], self.audience, self.now)

    def judge(self, pull=LIB):
        """Return the worker's next step."""
        merge = collect_stored_facts(self.request, self.audience, self.now)
        return asyncio.run(FactReader(merge, self.audience, SharedReads(self.send, run_in_turn)).fetch_next_move(pull))
