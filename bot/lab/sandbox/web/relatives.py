"""An item's relations as its page shows them: parent, sub-issues, what blocks it, and what it blocks."""

from dataclasses import dataclass
from urllib.parse import quote

from bot.basics.vocabulary import IssueId, RepoId
from bot.lab.sandbox.model.records import Issue
from bot.lab.sandbox.model.relations import Issues
from bot.lab.sandbox.model.store import Store


@dataclass(frozen=True, slots=True)
class Relative:
    """A related item: its name as written here, its page, and its state."""

    name: str
    page: str
    title: str
    state: str


@dataclass(frozen=True, slots=True)
class Relatives:
    """``done``: how many of the sub-issues are closed."""

    parent: Relative | None
    sub_issues: tuple[Relative, ...]
    done: int
    blocked_by: tuple[Relative, ...]
    blocking: tuple[Relative, ...]


def relatives(store: Store, item: Issue) -> Relatives:
    known, here = store.relations, item.at.repo

    def shown(found: Issues) -> tuple[Relative, ...]:
        return tuple(relative(store, store.issues[at], here) for at in found)

    above, below = known.parents.get(item.at), shown(known.sub_issues(item.at))
    return Relatives(
        None if above is None else relative(store, store.issues[above], here),
        below,
        sum(one.state != "open" for one in below),
        shown(known.blocked_by(item.at)),
        shown(known.blocking(item.at)),
    )


def relative(store: Store, item: Issue, here: RepoId) -> Relative:
    """Named ``#4`` in its own repository, ``name#4`` elsewhere."""
    repo = store.repositories[item.at.repo]
    name, number = store.full_name(repo), item.at.number
    short = f"#{number}" if repo.id == here else f"{name.name}#{number}"
    page = f"/{quote(name.owner)}/{quote(name.name)}/issues/{number}"
    return Relative(short, page, item.title, state_of(item))


def written(store: Store, text: str, here: RepoId) -> Relative | None:
    """The item that an effect names as ``17#4``, even after a transfer; None if it is deleted."""
    repo, _, number = text.partition("#")
    at: IssueId | None = IssueId(RepoId(int(repo)), int(number))
    while at is not None and at not in store.issues:
        at = store.moved.get(at)
    return None if at is None else relative(store, store.issues[at], here)


def state_of(item: Issue) -> str:
    if item.merged_at is not None:
        return "merged"
    return "open" if item.open else "closed"
