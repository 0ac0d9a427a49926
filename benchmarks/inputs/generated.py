"""Seeded repositories of one organization, with the proportions of two busy public ones.

The same ``Shape`` gives the same data. ``servers/github.py`` serves it.
"""

from dataclasses import dataclass, field
from itertools import accumulate
from random import Random

from benchmarks.inputs.prose import Prose

OWNER = "acme"
START, SPAN = 1_640_995_200, 2 * 365 * 86_400
"""Items are opened in the two years from 2022-01-01 on. All times are seconds since 1970."""
PULLS, OPEN, DELETED = 2 / 3, 0.11, 0.02
BODY, COMMENT, REVIEW_COMMENT = (750, 0.42), (425, 0.20), (210, 0.08)
"""For each kind of text: its mean length, and the share of texts with a reference."""
PLAN_EVERY, PLAN_TASKS, PLAN_CHILDREN = 50, 8, 3
_PHRASES = ("See {}.", "This came up in {}, too.", "Same as in {}?", "Rebased after {}.", "({})")
_RELATIONS = ("Fixes {}", "Closes {}", "Depends on {}", "Part of {}", "Related to {}")

Place = tuple[str, int]
"""The name of a repository, without its owner, and the number of an item."""


@dataclass(frozen=True, slots=True)
class Shape:
    """``items`` and ``authors`` are for each repository; both kinds of comments are means for each item."""

    repositories: int = 2
    items: int = 1_350
    comments: float = 5.4
    review_comments: float = 3.1
    authors: int = 100
    seed: int = 1


@dataclass(slots=True)
class Comment:
    id: int
    number: int
    author: str
    body: str
    created: int
    updated: int


@dataclass(slots=True)
class Item:
    """A pull request that is not ``open`` is merged. ``parent`` and ``blockers`` are GitHub's own relations."""

    id: int
    number: int
    pull: bool
    open: bool
    author: str
    title: str
    body: str
    created: int
    updated: int
    parent: Place | None = None
    blockers: tuple[Place, ...] = ()


@dataclass(slots=True)
class Repository:
    """``members`` can push. ``files``: contents by path; none are generated."""

    id: int
    name: str
    authors: list[str]
    members: list[str]
    items: dict[int, Item] = field(default_factory=dict)
    comments: list[Comment] = field(default_factory=list)
    review_comments: list[Comment] = field(default_factory=list)
    files: dict[str, str] = field(default_factory=dict)


def generate(shape: Shape, web: str = "https://github.com") -> dict[str, Repository]:
    """By name: ``repo-1``, ``repo-2``, …. ``web``: the origin in the addresses of items."""
    return _Generator(shape, web).run()


class _Generator:
    def __init__(self, shape: Shape, web: str) -> None:
        self._shape, self._web = shape, web
        self._dice = Random(shape.seed)
        self._prose = Prose(self._dice)
        self._last_id = 1_000_000
        # The nth author writes 1/n as much as the first. The first tenth are the members.
        self._activity = [*accumulate(1 / nth for nth in range(1, shape.authors + 1))]
        self._repositories: list[Repository] = []

    def run(self) -> dict[str, Repository]:
        shape = self._shape
        people = [f"person-{nth}" for nth in range(1, shape.authors * 2 + shape.repositories)]
        for nth in range(1, shape.repositories + 1):
            authors = self._dice.sample(people, shape.authors)
            members = authors[: max(1, round(shape.authors / 10))]
            self._repositories.append(Repository(self._id(), f"repo-{nth}", authors, members))
        for repo in self._repositories:
            self._open_items(repo)
        for repo in self._repositories:
            items = [*repo.items.values()]
            repo.comments = self._comments(repo, items, shape.comments, COMMENT)
            pulls = [one for one in items if one.pull]
            repo.review_comments = self._comments(repo, pulls, shape.review_comments, REVIEW_COMMENT)
        for repo in self._repositories:
            for nth, item in enumerate(repo.items.values()):
                if _is_plan(nth):
                    self._plan(repo, item)
        return {repo.name: repo for repo in self._repositories}

    def _open_items(self, repo: Repository) -> None:
        dice, number = self._dice, 0
        for nth in range(self._shape.items):
            number += 2 if dice.random() < DELETED else 1
            at, plan = START + SPAN * nth // self._shape.items, _is_plan(nth)
            repo.items[number] = Item(
                self._id(), number,
                pull=not plan and dice.random() < PULLS,
                open=plan or dice.random() < OPEN - 1 / PLAN_EVERY,
                author=repo.members[0] if plan else self._author(repo),
                title=self._prose.title(), body=self._text(repo, number, BODY),
                created=at, updated=at + dice.randrange(86_400),
            )  # fmt: skip

    def _comments(self, repo: Repository, items: list[Item], mean: float, kind: tuple[int, float]) -> list[Comment]:
        """The oldest first. Some threads are much longer than others."""
        if not items:
            return []
        dice, made = self._dice, []
        weights = [dice.expovariate(1) for _ in items]
        threads = dice.choices(items, weights, k=round(mean * self._shape.items))
        dated = [(item.created + dice.randrange(1, 30 * 86_400), item) for item in threads]
        for at, item in sorted(dated, key=lambda pair: pair[0]):
            item.updated = max(item.updated, at)
            body = self._text(repo, item.number, kind)
            made.append(Comment(self._id(), item.number, self._author(repo), body, at, at))
        return made

    def _plan(self, repo: Repository, plan: Item) -> None:
        """A checklist across repositories, and sub-issues of which the last is blocked by the first."""
        dice, lines = self._dice, []
        for _ in range(PLAN_TASKS):
            home = repo if dice.random() < 0.7 else dice.choice(self._repositories)
            task = dice.choice([*home.items.values()])
            name = "" if home is repo else f"{OWNER}/{home.name}"
            lines.append(f"- [{' ' if task.open else 'x'}] {name}#{task.number} {task.title}")
        plan.title = f"Tracking issue: {plan.title}"
        plan.body = "\n\n".join((*self._prose.blocks(200), "## Tasks", "\n".join(lines)))
        free = [one for nth, one in enumerate(repo.items.values()) if not (one.pull or one.parent or _is_plan(nth))]
        children = dice.sample(free, min(PLAN_CHILDREN, len(free)))
        for child in children:
            child.parent = repo.name, plan.number
        if len(children) > 1:
            children[-1].blockers = ((repo.name, children[0].number),)

    def _text(self, repo: Repository, number: int, kind: tuple[int, float]) -> str:
        dice, (mean, share) = self._dice, kind
        blocks = self._prose.blocks(mean)
        if dice.random() < share:
            for _ in range(dice.choice((1, 1, 1, 2))):
                states_relation = dice.random() < (0.3 if kind is BODY else 0.03)
                phrase = dice.choice(_RELATIONS if states_relation else _PHRASES)
                line = phrase.format(self._reference(repo, number))
                blocks.insert(dice.randint(0, len(blocks)), line)
        return "\n\n".join(blocks)

    def _reference(self, repo: Repository, number: int) -> str:
        """Mostly to a recent item of the same repository."""
        dice, last, home = self._dice, self._shape.items, repo
        kind, distance = dice.random(), 1 + int(dice.expovariate(20 / last))
        if kind < 0.04:
            target = last * 2 + dice.randrange(20_000)  # names nothing
        elif kind < 0.14:
            home, target = dice.choice(self._repositories), dice.randint(1, last)
        elif kind < 0.29:
            target = min(number + distance, last)
        else:
            target = max(number - distance, 1)
        if dice.random() < 0.35:
            return f"{self._web}/{OWNER}/{home.name}/{dice.choice(('issues', 'pull'))}/{target}"
        return f"#{target}" if home is repo else f"{OWNER}/{home.name}#{target}"

    def _author(self, repo: Repository) -> str:
        return self._dice.choices(repo.authors, cum_weights=self._activity)[0]

    def _id(self) -> int:
        self._last_id += 1
        return self._last_id


def _is_plan(nth: int) -> bool:
    return nth % PLAN_EVERY == 5
