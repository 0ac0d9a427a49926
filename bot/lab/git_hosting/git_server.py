"""Git's smart HTTP protocol at the sandbox's ``clone_url``, with GitHub's rights. A push changes the world."""

import asyncio
import gzip
from collections.abc import Mapping
from copy import replace
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from starlette.requests import Request
from starlette.responses import Response

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import RepoId, RepoName, UserId
from bot.lab.git_hosting.push_rules import PushRules, refuse_push
from bot.lab.git_hosting.repositories import HEADS, OLDEST_GIT, TAGS, Repositories
from bot.lab.sandbox import acts
from bot.lab.sandbox.call import can_see
from bot.lab.sandbox.caller import AsNobody, AsUser, caller_of
from bot.lab.sandbox.changes.branches import delete_branch
from bot.lab.sandbox.changes.code import receive
from bot.lab.sandbox.faults import check_token
from bot.lab.sandbox.model.commits import Draft, ancestry, commit, tip
from bot.lab.sandbox.model.records import Commit, Ref, Stamp
from bot.lab.sandbox.model.refusal import Refusal, RepositoryBlocked, not_found
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.permits import allow
from bot.lab.sandbox.shapes.commit import NO_COMMIT
from bot.lab.sandbox.shell import Sandbox
from bot.lab.sandbox.workflow_rights import find_missing_workflow_right
from bot.runner.git.program import check_git_version

FETCH, PUSH = "git-upload-pack", "git-receive-pack"
PUSHED = "GitPush"
"""The name of a push in the journal."""


@dataclass(slots=True)
class GitServer:
    """``forbidden``: the pushes that ``ecos run`` must never make, in words. GitHub accepts them, and so does this."""

    box: Sandbox
    git: Repositories
    forbidden: list[str] = field(default_factory=list)
    rules: PushRules = field(default_factory=PushRules)
    people: set[UserId] = field(default_factory=set)
    """The accounts whose token no runner has. None of their pushes is forbidden."""
    _written: dict[RepoId, dict[str, str]] = field(default_factory=dict)
    _capabilities: bytes = b""

    async def respond(self, http: Request) -> Response:
        body = await http.body()
        lists = "service" not in http.path_params
        service = http.query_params.get("service", "") if lists else f"git-{http.path_params['service']}"
        try:
            repo, pusher = self._admit(http, service)
        except Refusal as refusal:
            challenge = {"www-authenticate": 'Basic realm="GitHub"'}
            return Response(refusal.message, refusal.status, challenge, "text/plain")
        if http.headers.get("content-encoding") == "gzip":
            body = gzip.decompress(body)
        version = http.headers.get("git-protocol", "")
        command = (service.removeprefix("git-"), "--stateless-rpc", *["--advertise-refs"] * lists)
        run = partial(self.git.run, repo, *command, ".", given=body, GIT_PROTOCOL=version)
        self.write_branches(repo)
        if lists and service == FETCH and version == "version=2":  # only git's capabilities
            answer = self._capabilities = self._capabilities or await asyncio.to_thread(run)
        elif pusher is None or lists:
            answer = await asyncio.to_thread(run)
        else:
            tags = self.git.read_refs(repo, TAGS)
            missing_right = find_missing_workflow_right(self.box.world.store, pusher)
            rules = replace(self.rules, missing_workflow_right=missing_right)
            answer = refuse_push(self.git, repo, rules, body) or run()
            self.read_branches(repo, pusher.user)
            if self.git.read_refs(repo, TAGS) != tags:
                self._blame(pusher.user, "tags were changed")
        if lists and (service == PUSH or "version=2" not in version):
            answer = b"%04x# service=%b\n0000%b" % (len(service) + 15, service.encode(), answer)
        kind = f"application/x-{service}-{'advertisement' if lists else 'result'}"
        return Response(answer, headers={"content-type": kind})

    def _admit(self, http: Request, service: str) -> tuple[RepoId, AsUser | None]:
        """The repository, and who pushes if it is a push. Raises Refusal."""
        store = self.box.world.store
        caller = caller_of(store, http.headers, self.box.clock())
        name = http.path_params["name"].removesuffix(".git")
        repo = store.repository_named(RepoName(http.path_params["owner"], name))
        seen = repo is not None and can_see(store, caller, repo)
        if isinstance(caller, AsNobody) and (service == PUSH or not seen):
            raise Refusal(401, "Requires authentication")
        if repo is None or not seen or service not in (FETCH, PUSH):
            raise not_found()
        if repo.block_reason:
            raise RepositoryBlocked(repo.block_reason)
        if service == FETCH:
            return repo.id, None
        if not isinstance(caller, AsUser):
            raise Refusal(403, "Write access to repository not granted.")
        allow(store, store.users[caller.user], repo, acts.Push)
        check_token(self.box.world.faults, [("contents", "write")])
        return repo.id, caller

    def write_branches(self, repo: RepoId) -> None:
        """Bring git's branches to where the world has them."""
        tips, written = self.box.world.store.tips, self._written.get(repo, {})
        now = {ref.name: sha for ref, sha in tips.items() if (ref.repo, ref.fork) == (repo, None)}
        deleted = dict.fromkeys(written.keys() - now.keys(), NO_COMMIT)
        self.git.set_branches(repo, deleted | dict(now.items() - written.items()))
        self._written[repo] = now

    def read_branches(self, repo: RepoId, pusher: UserId) -> None:
        """Tell the world what a push has changed."""
        world, before, after = self.box.world, self._written[repo], self.git.read_refs(repo, HEADS)
        stamp, self._written[repo] = Stamp(pusher, self.box.clock()), after
        for name in before.keys() - after.keys():
            world.record(PUSHED, delete_branch(world.store, stamp, Ref(repo, name)), stamp.at)
            self._blame(pusher, f"{name} was deleted")
        for name, sha in sorted(after.items() - before.items()):
            commits, pulls = world.store.commits, world.store.open_from(Ref(repo, name))
            for ids, message, is_signed in self.git.commits(repo, sha, [*before.values()]):
                pull = pulls[0].at if pulls else None
                first, second, *_ = (*ids[1:], None, None)
                made = Commit(ids[0], first, repo, name, self.git, message, stamp, pull, second, is_signed)
                commits = commits.set(made.sha, made)
            store = replace(world.store, commits=commits)
            if name == store.default_branch(repo):
                self._blame(pusher, f"{name} was pushed to")
            elif name in before and before[name] not in ancestry(store, sha):
                self._blame(pusher, f"commits of {name} were overwritten")
            world.record(PUSHED, receive(store, stamp, Ref(repo, name), sha), stamp.at)
        self.box.touched()

    def _blame(self, pusher: UserId, fault: str) -> None:
        if pusher not in self.people:
            self.forbidden.append(fault)


def serve_git(box: Sandbox, folder: Path) -> GitServer:
    """Give each repository of a newly seeded sandbox a real one, with a README. Raises Misconfigured.

    Call it before anybody has read the sandbox, since the commits of its pull requests get other ids.
    """
    check_git_version(OLDEST_GIT)
    server = GitServer(box, Repositories(folder))
    seeded = box.world.store
    store = replace(seeded, git=server.git, commits=Map())
    real_ids: dict[str, str] = {}
    for repo in store.repositories.values():
        server.git.create(repo.id, repo.default_branch)
        files = {"README.md": f"# {repo.name}\n".encode()}
        first = Draft(repo.id, None, repo.default_branch, "", files, "Begin")
        store, made = commit(store, Stamp(repo.owner, repo.created_at), first)
        store = replace(store, tips=store.tips.set(Ref(repo.id, repo.default_branch), made.sha))
        real_ids[tip(seeded, repo.id)] = made.sha
    for old in sorted(seeded.commits.values(), key=lambda old: len(ancestry(seeded, old.sha))):
        parent = real_ids[old.parent or ""]
        draft = Draft(old.repo, parent, old.branch, "", {}, old.message, old.pull)
        store, made = commit(store, old.author, draft)
        real_ids[old.sha] = made.sha
    box.world.store, box.git = _replace_commit_ids(store, real_ids), server.respond
    return server


def _replace_commit_ids(store: Store, real_ids: Mapping[str, str]) -> Store:
    """Let the branches and pull requests of ``store`` name the commits that git has made."""
    tips = {ref: real_ids.get(sha, sha) for ref, sha in store.tips.items()}
    store = replace(store, tips=Map(tips))
    for pull in store.issues.values():
        if (branch := pull.branch) is not None:
            merged = branch.merged and real_ids[branch.merged]
            head, base = real_ids[branch.head], real_ids[branch.base]
            branch = replace(branch, head=head, base=base, merged=merged)
            store = store.with_issue(replace(pull, branch=branch))
    return store
