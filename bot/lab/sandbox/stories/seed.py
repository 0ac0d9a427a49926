"""Makes a store from a story's ecosystem: everything that exists before the first act."""

from copy import replace
from dataclasses import dataclass, field

from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    NoEncryption,
    PrivateFormat,
    PublicFormat,
    load_pem_private_key,
)

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import CommentId, InstallationId, Instant, IssueId, ItemKind, RepoId, UserId
from bot.github.app_permissions import EVENTS, PERMISSIONS
from bot.lab.sandbox.model.branches import NewBranch, with_branch
from bot.lab.sandbox.model.records import App, Comment, Installation, Issue, Label, Links, Permissions, Repository, User
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.stories.ecosystem import Ecosystem, SeedItem, SeedRepository
from bot.lab.sandbox.stories.story import Story


@dataclass(frozen=True, slots=True)
class Identity:
    """The App, as this GitHub knows it: with only the public half of its key, a PEM."""

    app_id: int
    public_key: str
    webhook_secret: str
    permissions: Permissions = field(default_factory=lambda: PERMISSIONS)
    events: tuple[str, ...] = EVENTS


def new_key() -> str:
    """A PEM in the format in which GitHub hands out an App's key."""
    key = rsa.generate_private_key(public_exponent=65_537, key_size=2048)
    return key.private_bytes(Encoding.PEM, PrivateFormat.TraditionalOpenSSL, NoEncryption()).decode()


def public_half(private_key: str) -> str:
    """Both are PEMs. The private half is not used, so it is not validated."""
    key = load_pem_private_key(private_key.encode(), None, unsafe_skip_rsa_key_validation=True)
    return key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode()


def seed(story: Story, identity: Identity, links: Links | None = None) -> Store:
    """The store before the first act. Raises UserMistake if names do not fit together."""
    eco, born = story.ecosystem, Instant(story.starts - 86_400_000)
    app = App(
        identity.app_id, eco.slug, UserId(0), UserId(0), identity.public_key,
        identity.webhook_secret, identity.permissions, identity.events, born,
    )  # fmt: skip
    store = _with_people(Store(app, links or Links()), eco)
    for one in eco.repositories:
        store = _with_repository(store, one, born)
    return _with_installations(store, eco, born)


def _with_people(store: Store, eco: Ecosystem) -> Store:
    for owner in eco.owners:
        kind = "Organization" if owner.organization else "User"
        store = _user(store, User(UserId(0), owner.login, kind, owner.enterprise, owner.free))  # type: ignore[arg-type]
    for user in eco.users:
        made = User(UserId(0), user.login, "Bot" if user.bot else "User", user.enterprise)
        store = _user(store, made)
    store = _user(store, User(UserId(0), f"{eco.slug}[bot]", "Bot"))
    first = store.logins[eco.owners[0].login.casefold()]
    bot = store.logins[f"{eco.slug}[bot]"]
    return replace(store, app=replace(store.app, owner=first, user=bot))


def _user(store: Store, user: User) -> Store:
    if store.user_named(user.login) is not None:
        raise UserMistake(f"two accounts are called {user.login}")
    store, fresh = store.fresh()
    return store.with_user(replace(user, id=UserId(fresh)))


def _known(store: Store, login: str) -> User:
    found = store.user_named(login)
    if found is None:
        raise UserMistake(f"nobody in the ecosystem is called {login}")
    return found


def _with_repository(store: Store, one: SeedRepository, born: Instant) -> Store:
    store, fresh = store.fresh()
    owner = _known(store, one.name.owner)
    repo = Repository(RepoId(fresh), owner.id, one.name.name, one.visibility, born)
    repo = replace(repo, archived=one.archived, fork=one.fork, default_branch=one.default_branch)
    repo = replace(repo, has_pull_requests=one.has_pull_requests)
    repo = replace(repo, block_reason=one.block_reason)
    repo = replace(repo, topics=one.topics, description=one.description)
    repo = replace(repo, merge_methods=one.merge_methods)
    store = store.with_repository(repo)
    roles = store.roles
    for login, role in one.roles.items():
        roles = roles.set((repo.id, _known(store, login).id), role)
    store = replace(store, roles=roles)
    for item in one.items:
        if max(_dates(item), default=born) > born:
            raise UserMistake(f"date {one.name}#{item.number} at least a day before the first act")
        store = _with_item(store, IssueId(repo.id, item.number), item, item.opened or born)
    return store


def _dates(item: SeedItem) -> list[Instant]:
    return [at for at in (item.opened, item.closed, *(one.at for one in item.comments)) if at]


def _with_item(store: Store, at: IssueId, item: SeedItem, opened: Instant) -> Store:
    store, fresh = store.fresh()
    kind = ItemKind.PULL_REQUEST if item.pull else ItemKind.ISSUE
    author, changed = _known(store, item.by).id, max(_dates(item), default=opened)
    store, labels = _with_labels(store, at.repo, item.labels)
    made = Issue(
        fresh, at, kind, item.title, item.body or None, author, opened, changed,
        labels=labels, assignees=tuple(_known(store, login).id for login in item.assignees),
    )  # fmt: skip
    if item.closed:
        made = replace(made, open=False, closed_at=item.closed, closed_by=author)
        if not item.pull:
            made = replace(made, reason="completed" if item.completed else "not_planned")
    if item.pull:
        branch = NewBranch({}, item.head, item.base, author if item.fork else None)
        store, made = with_branch(store, made, branch)
    if item.merged and made.branch is not None:
        forwarded = replace(made.branch, merged=made.branch.head)
        made = replace(made, merged_at=item.closed, branch=forwarded)
    store = store.with_issue(made)
    for one in item.comments:
        store, fresh = store.fresh()
        writer = _known(store, one.by).id
        store = store.with_comment(Comment(CommentId(fresh), at, writer, one.body, one.at, one.at))
    return store


def _with_labels(store: Store, repo: RepoId, names: tuple[str, ...]) -> tuple[Store, tuple[int, ...]]:
    """The ids of these labels. Those that the repository lacks are made."""
    ids: dict[int, None] = {}
    for name in names:
        label = store.label_named(repo, name)
        if label is None:
            store, fresh = store.fresh()
            label = Label(fresh, repo, name)
            store = replace(store, labels=store.labels.set(fresh, label))
        ids[label.id] = None
    return store, tuple(ids)


def _with_installations(store: Store, eco: Ecosystem, born: Instant) -> Store:
    for owner in eco.owners:
        if not owner.installed:
            continue
        account = _known(store, owner.login)
        own = [one for one in eco.repositories if one.name.owner == owner.login]
        chosen = None
        if not all(one.installed for one in own):
            found = (store.repository_named(one.name) for one in own if one.installed)
            chosen = frozenset(repo.id for repo in found if repo is not None)
        store, fresh = store.fresh()
        made = Installation(InstallationId(fresh), account.id, chosen, born, born)
        store = replace(store, installations=store.installations.set(made.id, made))
    return store
