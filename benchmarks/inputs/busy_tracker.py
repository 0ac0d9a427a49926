"""A seeded tracker for the simulated GitHub, with two years of issues, pull requests, comments and plans.

Its shares and lengths are rounded from the 1,386 items of vig-os/devkit and vig-os/org-config.
"""

from copy import replace
from dataclasses import dataclass, field
from random import Random

from benchmarks.inputs.prose import Prose
from benchmarks.inputs.searched_items import ZipfWriter
from bot.basics.vocabulary import DAY, HOUR, Instant, IssueId, Permission, RepoName, Visibility
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.stories.ecosystem import Ecosystem, SeedComment, SeedItem, SeedOwner, SeedRepository, SeedUser
from bot.lab.sandbox.stories.seed import Identity, seed
from bot.lab.sandbox.stories.story import Story

OWNER = "noor"
MEMBERS = (OWNER, "ada", "bo", "cem")
OUTSIDERS = ("dana", "eli", "fay")
REPOSITORIES = ("api", "web", "db", "docs", "cli", "infra", "mobile", "design")
"""The nth has 1/n as many items as the first."""
LABELS = ("bug", "feature", "chore", "priority:high", "priority:low", "effort:small", "effort:large", "area:ci")
HISTORY = 730 * DAY
PULL_SHARE, OPEN_ISSUE_SHARE, OPEN_PULL_SHARE, CLOSING_PULL_SHARE, BLOCKED_SHARE = 0.5, 0.15, 0.01, 0.8, 0.3
OPEN_PLAN_SHARE = 0.25
ITEMS_PER_PLAN = 160
PLAN_SIZES = (3, 4, 5, 6, 7, 8, 14, 40)
"""Numbers of sub-issues. The newest plan is open, and has the largest that the tracker has room for."""


@dataclass(frozen=True, slots=True)
class Place:
    repository: str
    number: int

    def __str__(self) -> str:
        return f"{OWNER}/{self.repository}#{self.number}"

    @property
    def path(self) -> str:
        return f"{OWNER}/{self.repository}/{self.number}"

    @property
    def repo_name(self) -> RepoName:
        return RepoName(OWNER, self.repository)

    def find_id(self, store: Store) -> IssueId:
        return IssueId(store.names[self.repo_name], self.number)


@dataclass(slots=True)
class Tracker:
    now: Instant
    items: dict[Place, SeedItem] = field(default_factory=dict)
    plans: dict[Place, list[Place]] = field(default_factory=dict)
    """The sub-issues of each plan. The newest plan is the last."""
    blockers: dict[Place, Place] = field(default_factory=dict)

    def build_store(self, identity: Identity) -> Store:
        """Build the simulated GitHub's records, in which the App is installed in all repositories."""
        roles = dict.fromkeys(MEMBERS, Permission.WRITE) | {OWNER: Permission.ADMIN}
        repositories = tuple(
            SeedRepository(RepoName(OWNER, name), Visibility.PUBLIC, roles, self._list_items(name), installed=True)
            for name in REPOSITORIES
        )
        owner = SeedOwner(OWNER, organization=False, enterprise=None, installed=True)
        users = tuple(SeedUser(login, bot=False, enterprise=None) for login in (*MEMBERS[1:], *OUTSIDERS))
        store = seed(Story(OWNER, self.now, Ecosystem("ecos", (owner,), users, repositories), (), (), None), identity)
        relations = store.relations
        for plan, parts in self.plans.items():
            for part in parts:
                relations = relations.with_parent(part.find_id(store), plan.find_id(store))
        for issue, blocker in self.blockers.items():
            relations = relations.with_blocker(issue.find_id(store), blocker.find_id(store))
        return replace(store, relations=relations)

    def _list_items(self, repository: str) -> tuple[SeedItem, ...]:
        return tuple(item for place, item in self.items.items() if place.repository == repository)


def generate_tracker(item_count: int, now: Instant) -> Tracker:
    """Generate ``item_count`` items, the last of which was opened some days before ``now``."""
    writer = _Writer(Tracker(now), item_count)
    plan_count = max(1, item_count // ITEMS_PER_PLAN)
    for nth in range(1, plan_count + 1):
        is_newest = nth == plan_count
        size = min(PLAN_SIZES[-1] if is_newest else writer.dice.choice(PLAN_SIZES), item_count // 5)
        writer.fill_up_to(item_count * nth // plan_count - 2 * size - 1)
        writer.add_plan(size, is_open=is_newest or writer.dice.random() < OPEN_PLAN_SHARE)
    writer.fill_up_to(item_count)
    return writer.tracker


class _Writer:
    """Adds items in the order of their opening."""

    def __init__(self, tracker: Tracker, item_count: int) -> None:
        self.tracker = tracker
        self.dice = Random(0)
        self._item_count = item_count
        self._prose = Prose(self.dice)
        self._titles = ZipfWriter(self.dice)  # With the few words of the prose, each title would resemble each plan.
        self._last_numbers = dict.fromkeys(REPOSITORIES, 0)
        self._last_issue: Place | None = None

    def fill_up_to(self, count: int) -> None:
        """Add items that belong to no plan."""
        while len(self.tracker.items) < count:
            if self._last_issue is None or self.dice.random() > PULL_SHARE:
                self._last_issue = self._add_issue(is_open=self.dice.random() < OPEN_ISSUE_SHARE)
            else:
                self._add_pull(self._last_issue, is_open=self.dice.random() < OPEN_PULL_SHARE)

    def add_plan(self, size: int, *, is_open: bool) -> None:
        """Add a plan with its sub-issues and their pull requests. An open plan is half done."""
        plan = self._add_issue(is_open=is_open, author=OWNER)
        done_count = size // 2 if is_open else size
        parts = [self._add_issue(is_open=nth >= done_count, author=OWNER) for nth in range(size)]
        for nth, part in enumerate(parts):
            if nth and self.dice.random() < BLOCKED_SHARE:
                self.tracker.blockers[part] = self.dice.choice(parts[:nth])
            if nth <= done_count:
                self._add_pull(part, is_open=nth == done_count)
        items = self.tracker.items
        lines = (f"- [{' x'[nth < done_count]}] {items[part].title} {part}" for nth, part in enumerate(parts))
        items[plan] = replace(items[plan], body="\n".join((items[plan].body, "", "## Sub-issues", *lines)))
        self.tracker.plans[plan] = parts

    def _add_issue(self, *, is_open: bool, author: str | None = None) -> Place:
        (repository,) = self.dice.choices(REPOSITORIES, [1 / nth for nth, _ in enumerate(REPOSITORIES, 1)])
        body = self._write_text(repository, 2_000, mentions=3)
        if self.dice.random() < 0.3:
            body += self._write_boxes("Acceptance criteria", 6, is_ticked=not is_open)
        item = self._build_item(repository, body, is_open=is_open, most_comments=2)
        labels = tuple(self.dice.sample(LABELS, 3))
        return self._add(repository, replace(item, by=author or item.by, labels=labels))

    def _add_pull(self, issue: Place, *, is_open: bool) -> None:
        body = self._write_text(issue.repository, 2_800, mentions=6) + self._write_boxes("Checklist", 7, is_ticked=True)
        if self.dice.random() < CLOSING_PULL_SHARE:
            stays_open = self.tracker.items[issue].closed is None and not is_open
            body += f"\n\n{'Refs:' if stays_open else 'Closes'} #{issue.number}"
        item = self._build_item(issue.repository, body, is_open=is_open, most_comments=int(self.dice.random() < 0.6))
        self._add(issue.repository, replace(item, pull=True, merged=not is_open and self.dice.random() < 0.9))

    def _build_item(self, repository: str, body: str, *, is_open: bool, most_comments: int) -> SeedItem:
        opened = Instant(self.tracker.now - 5 * DAY - HISTORY + HISTORY * len(self.tracker.items) // self._item_count)
        comments = tuple(
            SeedComment(
                Instant(opened + nth * HOUR), self._draw_person(), self._write_text(repository, 800, mentions=1)
            )
            for nth in range(self.dice.randint(0, most_comments))
        )
        return SeedItem(
            number=self._last_numbers[repository] + 1,
            by=self._draw_person(),
            title=self._titles.write_title(),
            body=body,
            pull=False,
            opened=opened,
            closed=None if is_open else Instant(opened + self.dice.randint(2, 72) * HOUR),
            comments=comments,
        )

    def _add(self, repository: str, item: SeedItem) -> Place:
        place = Place(repository, item.number)
        self.tracker.items[place] = item
        self._last_numbers[repository] = item.number
        return place

    def _draw_person(self) -> str:
        return self.dice.choice(MEMBERS if self.dice.random() < 0.9 else OUTSIDERS)

    def _write_text(self, repository: str, mean_length: int, *, mentions: int) -> str:
        """Write a text that mentions that many recent items on average, a tenth of them in other repositories."""
        blocks = self._prose.blocks(mean_length)
        for _ in range(self.dice.randint(0, 2 * mentions)):
            home = repository if self.dice.random() < 0.9 else self.dice.choice(REPOSITORIES)
            number = self._last_numbers[home] - int(self.dice.expovariate(1 / 20))
            if number > 0:
                reference = f"#{number}" if home == repository else Place(home, number)
                blocks.insert(self.dice.randint(0, len(blocks)), f"{self._titles.write_title()}, as in {reference}.")
        return "\n\n".join(blocks)

    def _write_boxes(self, heading: str, count: int, *, is_ticked: bool) -> str:
        boxes = (f"- [{' x'[is_ticked]}] {self._titles.write_title()}" for _ in range(count))
        return "\n".join(("", "", f"## {heading}", *boxes))
