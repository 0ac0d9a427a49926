"""The ecosystem at the beginning of a story: accounts, repositories, and the items that exist already.

This file only parses it. ``seed.py`` finds names that do not fit together.
"""

from collections.abc import Iterator, Mapping
from copy import replace
from dataclasses import dataclass

from bot.basics.vocabulary import PERMISSIONS_BY_ROLE_NAME, Instant, Permission, RepoName, Visibility
from bot.lab.sandbox.model.records import MAIN, MERGE_METHODS
from bot.lab.sandbox.model.refusal import STATUS_BY_BLOCK_REASON
from bot.lab.sandbox.stories.table import Table, each

_OF_PULLS = ("base", "head", "fork", "merged")
_PAST = ("opened", "closed", "completed", "labels", "assignees", "comments")


@dataclass(frozen=True, slots=True)
class SeedComment:
    at: Instant
    by: str
    body: str


@dataclass(frozen=True, slots=True)
class SeedItem:
    """An issue or pull request that exists before the story starts; it sends no webhook."""

    number: int
    by: str
    title: str
    body: str
    pull: bool
    opened: Instant | None = None
    closed: Instant | None = None
    base: str | None = None
    head: str | None = None
    fork: bool = False
    merged: bool = False
    completed: bool = True
    labels: tuple[str, ...] = ()
    assignees: tuple[str, ...] = ()
    comments: tuple[SeedComment, ...] = ()


@dataclass(frozen=True, slots=True)
class SeedRepository:
    name: RepoName
    visibility: Visibility
    roles: Mapping[str, Permission]
    items: tuple[SeedItem, ...]
    installed: bool
    fork: bool = False
    archived: bool = False
    topics: tuple[str, ...] = ()
    description: str | None = None
    default_branch: str = MAIN
    merge_methods: tuple[str, ...] = MERGE_METHODS
    block_reason: str | None = None
    has_pull_requests: bool = True


@dataclass(frozen=True, slots=True)
class SeedUser:
    login: str
    bot: bool
    enterprise: str | None


@dataclass(frozen=True, slots=True)
class SeedOwner:
    """``installed`` is False if the App is installed later, by an act."""

    login: str
    organization: bool
    enterprise: str | None
    installed: bool
    free: bool = False


@dataclass(frozen=True, slots=True)
class Ecosystem:
    slug: str
    owners: tuple[SeedOwner, ...]
    users: tuple[SeedUser, ...]
    repositories: tuple[SeedRepository, ...]


def shift_dates(ecosystem: Ecosystem, offset: int) -> Ecosystem:
    """Return ``ecosystem`` with the dates of all items and comments ``offset`` milliseconds later."""

    def shift_item(item: SeedItem) -> SeedItem:
        comments = (replace(comment, at=Instant(comment.at + offset)) for comment in item.comments)
        return replace(
            item,
            opened=None if item.opened is None else Instant(item.opened + offset),
            closed=None if item.closed is None else Instant(item.closed + offset),
            comments=tuple(comments),
        )

    repositories = (
        replace(repository, items=tuple(map(shift_item, repository.items))) for repository in ecosystem.repositories
    )
    return replace(ecosystem, repositories=tuple(repositories))


def read_ecosystem(one: Table) -> Ecosystem:
    """Raises Misconfigured naming file and line."""
    one.allow(("app", "owners", "repositories"), ("users",))
    owners = tuple(_owner(login, table) for login, table in one.named("owners"))
    if not owners:
        raise one["owners"].build_mistake("is empty: name one, to whom the App belongs")
    _check_logins_differ(one)
    return Ecosystem(
        one.text("app"),
        owners,
        tuple(_user(login, table) for login, table in one.named("users")),
        tuple(_repository(name, table) for name, table in one.named("repositories")),
    )


def _check_logins_differ(ecosystem: Table) -> None:
    """Raise Misconfigured, with the line, if two owners or users have the same login."""
    key_by_login: dict[str, str] = {}
    for key in ("owners", "users"):
        for login, account in ecosystem.named(key):
            if earlier_key := key_by_login.get(login.casefold()):
                raise account.entry.build_mistake(f"is already listed under `{earlier_key}`: remove it from `{key}`")
            key_by_login[login.casefold()] = key


def _owner(login: str, one: Table) -> SeedOwner:
    one.allow((), ("kind", "enterprise", "installed", "plan"))
    free = "plan" in one and one["plan"].parse_choice(("paid", "free")) == "free"
    person = "kind" in one and one["kind"].parse_choice(("organization", "user")) == "user"
    return SeedOwner(login, not person, one.maybe("enterprise"), one.flag("installed", default=True), free)


def _user(login: str, one: Table) -> SeedUser:
    one.allow((), ("bot", "enterprise"))
    return SeedUser(login, one.flag("bot", default=False), one.maybe("enterprise"))


def _repository(name: str, one: Table) -> SeedRepository:
    optional = ("roles", "issues", "installed", "fork", "archived", "topics", "description")
    one.allow(("visibility",), (*optional, "default-branch", "merge-methods", "blocked", "pull-requests"))
    owner, slash, short = name.partition("/")
    if not slash or not owner or not short:
        raise one.entry.build_mistake(f"{name} is not owner/name")
    methods = (row.parse_choice(MERGE_METHODS) for row in one["merge-methods"].iter_list("[squash]"))
    roles = one["roles"].iter_mapping("anna: admin")
    return SeedRepository(
        RepoName(owner, short),
        one["visibility"].parse_choice(Visibility),
        {login: PERMISSIONS_BY_ROLE_NAME[role.parse_choice(PERMISSIONS_BY_ROLE_NAME)] for login, role in roles},
        tuple(item for table in one.tables("issues") for item in _items(table)),
        one.flag("installed", default=True),
        fork=one.flag("fork", default=False),
        archived=one.flag("archived", default=False),
        topics=tuple(row.parse_name() for row in one["topics"].iter_list("[backend]")),
        description=one.maybe("description"),
        default_branch=one.maybe("default-branch") or MAIN,
        merge_methods=tuple(methods) or MERGE_METHODS,
        block_reason=one["blocked"].parse_choice(STATUS_BY_BLOCK_REASON) if one.maybe("blocked") else None,
        has_pull_requests=one.flag("pull-requests", default=True),
    )


def _items(one: Table) -> Iterator[SeedItem]:
    if "numbers" not in one:
        yield _item(one)
        return
    for number, row in each(one, "numbers"):
        yield _item(replace(row, rows={**row.rows, "number": replace(row.entry, value=str(number))}))


def _item(one: Table) -> SeedItem:
    one.allow(("number", "by", "title"), ("body", "pull", *_PAST, *_OF_PULLS))
    body, pull = one.maybe("body") or "", one.flag("pull", default=False)
    for name in _OF_PULLS:
        if name in one and not pull:
            raise one[name].build_mistake("needs `pull: true`")
    if "merged" in one and "closed" in one:
        raise one["merged"].build_mistake("closes it too: leave out `closed`")
    if "completed" in one and (pull or "closed" not in one):
        raise one["completed"].build_mistake("is for issues with `closed`")
    opened = one.date("opened") if "opened" in one else None
    end = "merged" if "merged" in one else "closed"
    return SeedItem(
        one.whole("number"), one.text("by"), one.text("title"), body, pull,
        opened, _after(opened, one, end) if end in one else None,
        one.maybe("base"), one.maybe("head"), one.flag("fork", default=False),
        merged="merged" in one,
        completed=one.flag("completed", default=True),
        labels=tuple(row.parse_name() for row in one["labels"].iter_list("[bug]")),
        assignees=tuple(row.parse_name() for row in one["assignees"].iter_list("[anna]")),
        comments=tuple(_comment(row, opened) for row in one.tables("comments")),
    )  # fmt: skip


def _comment(one: Table, opened: Instant | None) -> SeedComment:
    one.allow(("at", "by", "body"), ())
    return SeedComment(_after(opened, one, "at"), one.text("by"), one.text("body"))


def _after(opened: Instant | None, one: Table, name: str) -> Instant:
    at = one.date(name)
    if opened is None or at < opened:
        raise one[name].build_mistake("needs an earlier date under `opened`")
    return at
