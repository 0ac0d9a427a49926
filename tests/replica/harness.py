"""The main test harness: one replica of ecos, a simulated GitHub, and helpers to act there and inspect the result."""

import json
from collections.abc import Iterator
from copy import replace
from functools import cache
from typing import Any

from bot.basics.vocabulary import CommentId, IssueId, IssueRef, RepoName
from bot.config.document import Entry
from bot.config.policy import parse_policy
from bot.github.writes.marker import strip_marker
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.change import Effect
from bot.lab.sandbox.faults import NO_FAULTS, FaultSchedule
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.records import Comment
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.stage import newest_of_the_app
from bot.lab.sandbox.stories.seed import Identity, seed
from bot.lab.sandbox.stories.story import LAST, parse_story
from bot.lab.sandbox.wire import Observer, Webhook
from bot.lab.sandbox.world import World
from bot.record.policy import Policy
from tests.lab.sandbox.client import APP_ID, SECRET, START, public_key
from tests.replica.virtual import SimulationSettings, VirtualReplica
from tests.webhooks.deliveries import sign

ECOSYSTEM = """
name: harness
ecosystem:
  app: ecos
  owners:
    gerivdb: {enterprise: geri}
    partner: {}
  users:
    anna: {enterprise: geri}
    tom: {}
    rita: {}
    stranger: {}
    renobot: {bot: true}
  repositories:
    gerivdb/WAZAA:
      visibility: public
      roles: {anna: admin, tom: triage, rita: read, renobot: write}
      issues:
        - {number: 29, by: anna, title: The plan, body: The plan of all.}
        - {number: 30, by: tom, title: A change, pull: true}
        - {number: 31, by: tom, title: A chore}
    gerivdb/ECOYSTEM:
      visibility: public
      roles: {anna: admin, tom: triage}
      issues: [{number: 236, by: anna, title: Practical orchestration}]
    gerivdb/FLUENCE:
      visibility: public
      roles: {anna: admin}
      issues: [{number: 20, by: anna, title: Network protocols}]
    gerivdb/DevTools:
      visibility: public
      roles: {anna: admin}
      issues: [{number: 162, by: anna, title: CI/CD automation}]
    gerivdb/Extension:
      visibility: public
      roles: {anna: admin}
      issues: [{number: 1, by: anna, title: Dashboard intelligence}]
    gerivdb/Vault:
      visibility: private
      roles: {anna: admin, tom: triage}
      issues: [{number: 7, by: anna, title: Secret keys}]
    gerivdb/Inner:
      visibility: internal
      roles: {anna: maintain}
      issues: [{number: 3, by: anna, title: Inner thoughts}]
    partner/Shop:
      visibility: public
      roles: {anna: admin, tom: triage}
      issues: [{number: 5, by: anna, title: The till}]
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, comment: "WAZAA#29", body: never played}
expect: []
"""
"""The default owners, users, repositories and issues of the simulated GitHub, as a story in YAML."""
POLICY = {
    "owners": ["gerivdb", "partner"],
    "adopted": ["gerivdb", "partner"],
    "repositories": {"gerivdb/ECOYSTEM": ["eco"], "gerivdb/FLUENCE": ["flu"]},
    "master_issues": ["gerivdb/WAZAA#29"],
    "blocked_label": "blocked",
}
"""The default policy settings of the harness."""
IssueName = str
"""An issue or pull request as a test writes it: ``WAZAA#29`` or ``partner/Shop#5``."""


@cache
def build_seeded_store(story: str = ECOSYSTEM) -> Store:
    """Return the data of a simulated GitHub that holds the ecosystem of the YAML ``story``. The result is cached."""
    return seed(parse_story(story, "harness"), Identity(APP_ID, public_key(), SECRET))


def build_test_policy(**changes: Any) -> Policy:
    """Return the harness's default policy, with ``changes`` replacing its top-level settings."""
    return parse_policy(Entry(POLICY | changes, "harness"))


def parse_issue_name(issue_name: IssueName) -> IssueRef:
    """Parse a name such as ``WAZAA#29`` or ``partner/Shop#5``. The default owner is ``gerivdb``."""
    name, _, number = issue_name.rpartition("#")
    owner, _, repo = name.rpartition("/")
    return IssueRef(RepoName(owner or "gerivdb", repo), int(number))


def replace_webhook_body(hook: Webhook, payload: object) -> Webhook:
    """Return a copy of the webhook with ``payload`` as its body, and a matching signature."""
    body = json.dumps(payload).encode()
    signature = {"x-hub-signature-256": sign(body, SECRET.encode())}
    return replace(hook, body=body, headers={**hook.headers, **signature})


class ReplicaHarness(VirtualReplica):
    """A replica of ecos with a simulated GitHub, and one-line methods for what users do and see there."""

    def __init__(
        self,
        course: SimulationSettings | None = None,
        plan: FaultSchedule = NO_FAULTS,
        *,
        observer: Observer | None = None,
        policy: Policy | None = build_test_policy(),
        store: Store | None = None,
    ) -> None:
        world = World(store or build_seeded_store(), plan, observer=observer)
        super().__init__(world, policy, course or SimulationSettings(), START)

    def act(self, act: acts.Act) -> Effect:
        """Perform a user's action on the simulated GitHub now, and return its effect."""
        return self.world.act(act, self.now)

    def comment(self, by: str, where: IssueName, text: str) -> CommentId:
        """Post a comment as the user ``by``, and return its ID."""
        ref = parse_issue_name(where)
        return CommentId(self.act(acts.Comment(by, ref.repo, ref.number, text)).id)

    def edit_comment(self, by: str, comment: CommentId | IssueName, text: str) -> None:
        """Replace the text of a comment as the user ``by``.

        ``comment`` is an ID, or a name such as ``WAZAA#29 last`` for the App's newest comment on that item.
        """
        on = self._resolve_comment_or_item(comment)
        assert not isinstance(on, IssueRef), f"{comment} is no comment"
        self.act(acts.EditComment(by, on, text))

    def react(self, by: str, on: CommentId | IssueName, content: str) -> None:
        """Add a reaction to a comment or an item as the user ``by``.

        A name such as ``WAZAA#29 last`` means the App's newest comment on that item.
        """
        self.act(acts.React(by, self._resolve_comment_or_item(on), content))

    def unreact(self, by: str, on: CommentId | IssueName, content: str) -> None:
        """Remove a reaction of the user ``by`` from a comment or an item."""
        self.act(acts.Unreact(by, self._resolve_comment_or_item(on), content))

    def _resolve_comment_or_item(self, target: CommentId | IssueName) -> CommentId | IssueRef:
        """Return the comment or item that ``target`` names. ``WAZAA#29 last`` is the App's newest comment there."""
        if not isinstance(target, str):
            return target
        if not target.endswith(LAST):
            return parse_issue_name(target)
        newest = newest_of_the_app(self.world.store, self.get_item_id(target.removesuffix(LAST)))
        assert newest is not None, f"the App has not written there: {target}"
        return newest

    def edit_body(self, by: str, where: IssueName, text: str) -> None:
        """Replace the body of an issue or pull request as the user ``by``."""
        ref = parse_issue_name(where)
        self.act(acts.EditIssue(by, ref.repo, ref.number, body=text))

    def get_body(self, where: IssueName) -> str:
        """Return the current body of an issue or pull request on GitHub."""
        return self.world.store.issues[self.get_item_id(where)].body or ""

    def create_issue(self, by: str, repo: str, title: str, body: str = "") -> IssueName:
        """Open an issue in a repository of ``gerivdb``, and return its name, such as ``WAZAA#32``."""
        effect = self.act(acts.OpenIssue(by, RepoName("gerivdb", repo), title, body))
        return f"{repo}#{effect.number}"

    def get_item_id(self, where: IssueName) -> IssueId:
        """Return the ID of the item with a name such as ``WAZAA#29``."""
        ref = parse_issue_name(where)
        repo = self.world.store.repository_named(ref.repo)
        assert repo is not None
        return IssueId(repo.id, ref.number)

    def list_own_comments(self, where: IssueName) -> list[Comment]:
        """Return the App's comments on an item, oldest first."""
        store = self.world.store
        return [comment for comment in store.comments_on(self.get_item_id(where)) if comment.author == store.app.user]

    def list_reply_texts(self, where: IssueName) -> list[str]:
        """Return the texts of the App's replies on an item, without the roll-up comment."""
        return [
            strip_marker(comment.body) for comment in self.list_own_comments(where) if "<!-- ecos:reply" in comment.body
        ]

    def list_roll_up_texts(self, where: IssueName) -> list[str]:
        """Return the texts of the App's roll-up comments on an item."""
        return [
            strip_marker(comment.body) for comment in self.list_own_comments(where) if "<!-- ecos:links" in comment.body
        ]

    def list_own_reactions(self, on: CommentId | IssueName) -> list[str]:
        """Return the App's own reactions to a comment or an item."""
        store = self.world.store
        target = self.get_item_id(on) if isinstance(on, str) else on
        return [reaction.content for reaction in store.reactions_on(target) if reaction.author == store.app.user]

    def list_reactions_with_logins(self, on: CommentId | IssueName) -> list[tuple[str, str]]:
        """Return the login and content of each reaction to a comment or an item, oldest first.

        The App's own reactions are included.
        """
        store, named = self.world.store, self._resolve_comment_or_item(on)
        target = self.get_item_id(str(on)) if isinstance(named, IssueRef) else named
        return [(store.users[reaction.author].login, reaction.content) for reaction in store.reactions_on(target)]

    def list_labels(self, where: IssueName) -> list[str]:
        """Return the names of an item's labels on GitHub."""
        store = self.world.store
        return [store.labels[label_id].name for label_id in store.issues[self.get_item_id(where)].labels]

    def list_links(self, *, confirmed: bool = True) -> set[tuple[str, str, str]]:
        """Return each current link in the replica's state as a tuple like ``("WAZAA#29", "uses", "FLUENCE#20")``.

        With ``confirmed=False``, unconfirmed links are included.
        """
        return {
            (self.format_issue_name(link.source), link.relation.value, self.format_issue_name(link.target))
            for link, record in self.state.links.items()
            if record.is_in_effect and (record.is_confirmed or not confirmed)
        }

    def format_issue_name(self, item: IssueId) -> str:
        """Return a name such as ``WAZAA#29`` for ``item``, with the repository's ID if the replica does not know it."""
        repository = self.state.repositories.get(item.repo)
        return f"{repository.snapshot.name.name if repository else item.repo}#{item.number}"

    def iter_app_writes(self) -> Iterator[Effect]:
        """Yield every change that the App made on GitHub, in order."""
        for entry in self.world.journal:
            if isinstance(entry, Requested) and entry.effect is not None:
                yield entry.effect
