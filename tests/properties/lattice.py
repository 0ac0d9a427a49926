"""A model of users with every permission who write, edit and confirm links in repositories of every visibility.

``LinkOracle`` is told what was done, and derives from the documented guarantee alone which links count. It
never looks at ecos.
"""

import json
from collections.abc import Collection, Iterator
from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import Permission, Visibility
from bot.config.document import Entry
from bot.config.policy import parse_policy
from bot.lab.sandbox.model.store import Store
from bot.record.policy import Policy
from tests.replica.harness import build_seeded_store

PEOPLE = ("nora", "rita", "tom", "wim", "max", "anna", "renobot")
BOT = "renobot"
REPOS = ("gerivdb/Plan", "gerivdb/Work", "partner/Shop")
ITEMS = ((0, 1), (0, 2), (1, 1), (1, 2), (2, 1))
"""The repository index and the number of each item. The first is the master issue, the only item that can
have parts.
"""
PULL = 3
DEPENDS, PART, USES, SEE = "depends-on", "part-of", "uses", "relates"
WORDS = {
    (DEPENDS, False): "Depends on", (DEPENDS, True): "Needed by",
    (PART, False): "Part of", (PART, True): "Contains",
    (USES, False): "Uses", (SEE, False): "Look at",
}  # fmt: skip

Roles = tuple[Permission, ...]
Claim = tuple[str, int]
Claims = tuple[Claim, ...]
Link = tuple[int, str, int]
Origin = tuple[int, int]
"""The place of a text: the index of its item, and the number of the comment in the scenario, or 0 for the body."""


@dataclass(frozen=True)
class WorldSetup:
    """The repositories, permissions and item bodies with which a scenario starts."""

    visibility: tuple[Visibility, Visibility, Visibility]
    trust: bool
    """Whether the repositories Plan and Work are in one trust group."""
    roles: tuple[Roles, ...]
    """The permission of each of ``PEOPLE`` in each repository."""
    bodies: tuple[tuple[str, Claims], ...]
    """The author and the stated links of each item's body, written before ecos was installed."""

    def role(self, person: str, repo: int) -> Permission:
        """Return the initial permission of ``person`` in the repository with the index ``repo``."""
        return self.roles[PEOPLE.index(person)][repo]

    def may_be_named(self, named: int, where: int) -> bool:
        """Return whether items of the repository ``named`` may be named in the repository ``where``, by the
        documented rules.

        The owner gerivdb belongs to an enterprise, and partner does not.
        """
        return (
            named == where
            or self.visibility[named] is Visibility.PUBLIC
            or (
                self.visibility[named] is Visibility.INTERNAL
                and self.visibility[where] is not Visibility.PUBLIC
                and {named, where} == {0, 1}
            )
            or (self.trust and {named, where} == {0, 1})
        )

    def are_mutually_visible(self, repo: int, other_repo: int) -> bool:
        """Return whether each of the two repositories may be named in the other."""
        return self.may_be_named(repo, other_repo) and self.may_be_named(other_repo, repo)


@dataclass(frozen=True)
class Step:
    """One action of a user in a scenario, such as writing, editing or deleting a comment, or confirming a link."""

    what: str
    """The kind of action, such as ``write``, ``edit`` or ``confirm``."""
    by: str
    item: int = 0
    """The index of the item at which the user acts."""
    nth: int = 0
    """Selects the comment of the scenario that is edited or deleted."""
    other: int = 0
    """The index of the other item that the action refers to."""
    says: Claims = ()
    """The links that the written text states."""
    instead: Claims = ()
    """The links that the text states in the comparison world, if the user lacks the permission."""
    right: Permission = Permission.NONE
    """The permission that the user gets in a ``role`` step."""


def format_item_reference(item: int) -> str:
    """Return the full reference of the item with the index ``item``, such as ``gerivdb/Plan#1``."""
    repo, number = ITEMS[item]
    return f"{REPOS[repo]}#{number}"


def render_link_text(item: int, claims: Claims, nth: int) -> str:
    """Return a text for ``item`` that states the links in ``claims``.

    The text includes ``nth``, so that no text is written twice and every edit is a real change.
    """
    lines = [f"Text number {nth}."]
    for claim in claims:
        source, relation, _ = resolve_stated_link(item, claim)
        inverse = relation in (DEPENDS, PART) and source != item
        lines.append(f"{WORDS[relation, inverse]} {format_item_reference(claim[1])}")
    return "\n\n".join(lines)


def resolve_stated_link(item: int, claim: Claim) -> Link:
    """Return the link that results when a text at ``item`` states ``claim``.

    A later item always waits for an earlier one, so that there is no cycle and no item has two parents.
    """
    relation, other = claim
    if relation == PART and 0 not in (item, other):
        relation = DEPENDS
    ends = (max(item, other), min(item, other)) if relation in (DEPENDS, PART) else (item, other)
    return ends[0], relation, ends[1]


@dataclass(frozen=True)
class WrittenText:
    """A body or comment as the oracle remembers it."""

    claims: Claims
    weight: bool
    """Whether the author had the permission to confirm the links of the text."""
    mute: bool
    """Whether the text is ignored because a bot wrote it."""
    nth: int


@dataclass
class LinkOracle:
    """Tracks the current texts, their authors and confirmations, and predicts which links count."""

    setting: WorldSetup
    roles: dict[tuple[str, int], Permission] = field(default_factory=dict)
    texts: dict[Origin, WrittenText] = field(default_factory=dict)
    vouched: set[tuple[Link, Origin, int]] = field(default_factory=set)

    def __post_init__(self) -> None:
        for item, (by, claims) in enumerate(self.setting.bodies):
            self.write(by, (item, 0), claims, -1)

    def has_triage_at(self, person: str, item: int) -> bool:
        """Return whether ``person`` is no bot and has triage permission or more in the repository of ``item``."""
        repo = ITEMS[item][0]
        role = self.roles.get((person, repo), self.setting.role(person, repo))
        return person != BOT and role.value >= Permission.TRIAGE.value

    def write(self, by: str, origin: Origin, claims: Claims, nth: int) -> None:
        """Record that ``by`` wrote or edited the text at ``origin``.

        A bot can state only the dependencies of its own pull request, and cannot remove a dependency of
        another pull request.
        """
        is_bots_own_pull = by == BOT == self.setting.bodies[PULL][0] and origin == (PULL, 0)
        if by == BOT and not is_bots_own_pull and self._is_protected_from_bot_edits(origin):
            return
        if is_bots_own_pull:
            claims = tuple(claim for claim in claims if resolve_stated_link(PULL, claim)[:2] == (PULL, DEPENDS))
        self.texts[origin] = WrittenText(
            claims, self.has_triage_at(by, origin[0]), by == BOT and not is_bots_own_pull, nth
        )

    def delete(self, by: str, origin: Origin) -> None:
        """Record that ``by`` deleted the comment at ``origin``. If a bot deletes it, the pull request's
        dependencies remain.
        """
        text = self.texts.pop(origin)
        if by == BOT and origin[0] == PULL:
            kept = (claim for claim in text.claims if resolve_stated_link(PULL, claim)[:2] == (PULL, DEPENDS))
            self.texts[origin] = replace(text, claims=tuple(kept))

    def _is_protected_from_bot_edits(self, origin: Origin) -> bool:
        """Return whether ``origin`` is the pull request's description, or one of its comments that states a
        dependency of it.
        """
        text = self.texts.get(origin)
        if origin[0] != PULL or text is None:
            return False
        links = [resolve_stated_link(PULL, claim) for claim in text.claims]
        return not origin[1] or any(link[:2] == (PULL, DEPENDS) for link in links)

    def confirm(self, by: str, here: int, other: int) -> bool:
        """Confirm the links between the two items, as their texts state them now.

        Return False if there was nothing to confirm, or if ``by`` may not confirm it.
        """
        is_visible = self.setting.may_be_named(ITEMS[other][0], ITEMS[here][0])
        links = [mention for mention in self.mentions() if {mention[0], mention[2]} == {here, other}]
        if not (self.has_triage_at(by, here) and is_visible and here != other):
            return False
        for link in links:
            self.vouched |= {(link, origin, text.nth) for origin, text in self.proofs(link)}
        return bool(links)

    def proofs(self, link: Link) -> Iterator[tuple[Origin, WrittenText]]:
        """Yield each text that states ``link`` and is not ignored, with its origin."""
        for origin, text in self.texts.items():
            if not text.mute and link in {resolve_stated_link(origin[0], claim) for claim in text.claims}:
                yield origin, text

    def links(self) -> set[Link]:
        """Return all stated links, confirmed or not, except those from an item to itself."""
        stated_links = {
            resolve_stated_link(origin[0], claim)
            for origin, text in self.texts.items()
            for claim in text.claims
            if not text.mute
        }
        return {link for link in stated_links if link[0] != link[2]}

    def confirmed(self) -> set[Link]:
        """Return the links that a user with triage permission has stated or confirmed."""
        return {
            link
            for link in self.links()
            if any(text.weight or (link, origin, text.nth) in self.vouched for origin, text in self.proofs(link))
        }

    def mentions(self) -> set[Link]:
        """Return the links that are stated but not confirmed."""
        return self.links() - self.confirmed()

    def mirrored(self) -> set[Link]:
        """Return the links that GitHub should show as sub-issues or dependencies.

        Such a link joins two issues of one owner, whose readers may all know of both. A sub-issue is never
        blocked by its parent.
        """
        return {
            link
            for link in self.confirmed()
            if link[1] in (DEPENDS, PART)
            and (link[1] == PART or link[2] not in self.find_reachable_items(link[0], (PART,), ITEMS[link[0]][0]))
            and PULL not in (link[0], link[2])
            and self.setting.are_mutually_visible(ITEMS[link[0]][0], ITEMS[link[2]][0])
            and 2 not in (ITEMS[link[0]][0], ITEMS[link[2]][0])
        }

    def blocked(self, readers: int | None = None) -> set[int]:
        """Return the items that are blocked, as seen by the readers of the repository ``readers``.

        By default, each item is judged for the readers of its own repository. All items are open.
        """
        homes = (home if readers is None else readers for home, _ in ITEMS)
        return {item for item, home in enumerate(homes) if self._is_blocked(item, home)}

    def _is_blocked(self, item: int, readers: int) -> bool:
        """Return whether ``item`` is blocked, by a dependency of its own or of a parent.

        No item waits for its own parent, and a sub-issue does not inherit a dependency on an item that
        belongs to the same parent.
        """
        wholes = self.find_reachable_items(item, (PART,), readers)
        if any(self._names_hidden_blocker(holder, readers) for holder in (item, *wholes)):
            return True
        if item == PULL and (PULL, 0) not in dict(self.proofs((PULL, PART, 0))):
            wholes = set()  # only its own description frees a pull request from waiting for its whole
        return any(
            other not in wholes
            and (dependent == item or dependent not in self.find_reachable_items(other, (PART,), readers))
            for dependent in (item, *wholes)
            for other in self.find_reachable_items(dependent, (DEPENDS,), readers, steps=1)
            if dependent == item or other not in self.find_reachable_items(dependent, (PART,), readers)
        )

    def _names_hidden_blocker(self, item: int, readers: int) -> bool:
        """Return whether a user with triage permission wrote at ``item`` that it depends on an item hidden
        from ``readers``.
        """
        return any(
            not self.setting.may_be_named(ITEMS[claim[1]][0], readers)
            for origin, text in self.texts.items()
            if origin[0] == item and text.weight
            for claim in text.claims
            if resolve_stated_link(item, claim)[:2] == (item, DEPENDS)
        )

    def find_reachable_items(self, item: int, relations: Collection[str], readers: int, steps: int = 9) -> set[int]:
        """Return the items that confirmed links of ``relations`` lead to from ``item``, through items visible
        to ``readers``.
        """
        reachable = {item}
        for _ in range(steps):
            ends = (b for a, relation, b in self.confirmed() if a in reachable and relation in relations)
            reachable |= {end for end in ends if self.setting.may_be_named(ITEMS[end][0], readers)}
        return reachable - {item}

    def list_visible_at_master(self, links: set[Link]) -> set[int]:
        """Return the items that ``links`` join to the master issue and that may be named there."""
        ends = {a if b == 0 else b for a, _, b in links if 0 in (a, b)}
        return {end for end in ends if self.setting.may_be_named(ITEMS[end][0], 0)}


def build_sandbox_store(setting: WorldSetup) -> Store:
    """Return a sandbox store with the users, repositories and items of ``setting``."""
    issues: list[list[dict[str, object]]] = [[], [], []]
    for nth, ((repo, number), (by, claims)) in enumerate(zip(ITEMS, setting.bodies, strict=True)):
        body = render_link_text(nth, claims, -1)
        issues[repo].append({"number": number, "by": by, "title": f"Item {nth}", "body": body, "pull": nth == PULL})
    repositories = {
        full: {
            "visibility": setting.visibility[repo],
            "roles": {
                person: role.name.lower()
                for person in PEOPLE
                if (role := setting.role(person, repo)) is not Permission.NONE
            },
            "issues": issues[repo],
        }
        for repo, full in enumerate(REPOS)
    }
    return build_seeded_store(f"""
name: lattice
ecosystem:
  app: ecos
  owners: {{gerivdb: {{enterprise: geri}}, partner: {{}}}}
  users: {json.dumps({person: {"bot": True} if person == BOT else {} for person in PEOPLE})}
  repositories: {json.dumps(repositories)}
acts: [{{at: 2026-03-02T09:00:00Z, by: anna, comment: "Plan#1", body: never played}}]
expect: []
""")


def build_setup_policy(setting: WorldSetup) -> Policy:
    """Return the policy for ``setting``: both owners are adopted, and the first item is the master issue."""
    return parse_policy(
        Entry(
            {
                "owners": ["gerivdb", "partner"],
                "adopted": ["gerivdb", "partner"],
                "master_issues": [format_item_reference(0)],
                "trust": [list(REPOS[:2])] if setting.trust else [],
                "blocked_label": "blocked",
            },
            "lattice",
        )
    )
