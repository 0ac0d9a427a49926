"""The readers of a text by ecos, and so which items it may name, and how.

Pure. Everything that a thread shows of an item goes through here, so that nothing private shows: no name, no number, no
gap.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, partial
from typing import Any, Generic, TypeVar

from bot.orchestrator.inputs.name_lookup import is_ours
from bot.orchestrator.inputs.upstream import is_upstream
from bot.record.fact import PlanEntry
from bot.record.inbound import RepositorySnapshot
from bot.record.link import Link
from bot.record.message import Message
from bot.record.session import SessionId
from bot.state.cycles import SuccessorFunction, make_successor_function
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.feature_tables.silence import get_silence_end
from bot.state.model import State
from bot.state.repo_settings import resolve_settings
from bot.state.visibility import may_name_repository
from bot.text.escape import escaped, quoted
from bot.text.outline import task_words
from bot.text.templates import Markdown
from bot.vocabulary import Instant, IssueId, ItemState, Language, Relation, RepoId, TextId
from bot.work.status import Work

TASK_WORDS = 200
"""Code points of an entry of a checklist that are kept."""
_WITHOUT_TRACE = {"https://github.com": "https://redirect.github.com"}
"""Links to this host leave no entry in the timeline of their target. GitHub Enterprise Server has no such host."""


def _may_name(state: State, where: RepositorySnapshot | None, repo: RepoId) -> bool:
    return not state.is_out_of_reach(repo) and _may_name_in_reach(state, where, repo)


def _may_name_in_reach(state: State, where: RepositorySnapshot | None, repo: RepoId) -> bool:
    repository = state.repositories.get(repo)
    if repository is None:
        return False
    return where is None or may_name_repository(
        repository.snapshot, where, state.policy, state.repositories
    )


@dataclass(frozen=True, slots=True)
class Audience:
    """``where`` is ``None`` for the terminal, whose reader may read everything.

    ``words`` returns a text of the side table, ``None`` once it is erased. ``pages``: the base URL of GitHub's pages,
    without a trailing slash. ``now`` defaults to the time of the newest entry. ``named`` collects the repositories
    whose items were named, ``titled`` the items whose titles were shown. ``prepared``: for a message, the session that
    was read for it, or the result of its search.
    """

    state: State
    words: Callable[[TextId], str | None]
    pages: str
    where: RepositorySnapshot | None = None
    now: Instant | None = None
    named: set[RepoId] = field(default_factory=set, compare=False)
    titled: set[IssueId] = field(default_factory=set, compare=False)
    prepared: Mapping[Message, Any] = field(default_factory=dict, compare=False)
    _work: list[Work] = field(default_factory=list, compare=False, init=False)

    @property
    def work(self) -> Work:
        """What is done, blocked and ready for these readers."""
        if not self._work:  # with a bound method, only the garbage collector could free the state
            sees = cache(partial(_may_name, self.state, self.where))
            wider = self.state.include_unreachable_repos()
            would_see = partial(_may_name_in_reach, wider, self.where)
            self._work.append(Work(self.state, sees, self.now, would_see))
        return self._work[0]

    def tasks(self, plan: IssueId, entries: Sequence[PlanEntry]) -> list[str]:
        """The words of these ``entries`` of ``plan``; an ellipsis for each once they are erased."""
        source = self.words(PLAN_ENTRIES.of(self.state)[plan].text) if entries else None
        words = task_words(source, TASK_WORDS) if source else {}
        return [words.get(one.start, "…") for one in entries]

    @property
    def language(self) -> Language:
        """The language of the thread's repository; on the terminal English."""
        if self.where is None:
            return Language.ENGLISH
        return resolve_settings(self.state, self.where).language

    @property
    def reads_statuses(self) -> bool:
        """Whether checks are commit statuses, since ecos writes with a user's token."""
        return self.state.app is not None and self.state.app.as_user

    def readable(self, item: IssueId) -> bool:
        return self.may_name(item.repo)

    def may_name(self, repo: RepoId) -> bool:
        return _may_name(self.state, self.where, repo)

    def has_lost_links(self, item: IssueId) -> bool:
        """Whether ``item`` has a link that is hidden here only because its other end is out of reach."""
        wider = self.state.include_unreachable_repos()
        links = (
            link for link in wider.list_links_in_effect(item) if wider.links[link].is_confirmed
        )
        repos = {other_end(link, item).repo for link in links}
        lost = filter(wider.is_out_of_reach, repos)
        return any(_may_name_in_reach(wider, self.where, repo) for repo in lost)

    def shown(self, item: IssueId, *, confirmed: bool = True) -> list[Link]:
        """The links at ``item`` whose other end may be named here; ``confirmed=False`` includes unconfirmed ones."""
        return [
            link
            for link in self.state.list_links_in_effect(item)
            if self.readable(other_end(link, item))
            and (self.state.links[link].is_confirmed or not confirmed)
        ]

    def onward(self, relation: Relation) -> SuccessorFunction:
        """A function from an item to the visible items to which it has ``relation``."""
        steps = make_successor_function(self.state, relation)
        return lambda item: filter(self.readable, steps(item))

    def open(self, item: IssueId) -> bool:
        return self.state_of(item) is ItemState.OPEN

    def state_of(self, item: IssueId) -> ItemState | None:
        """``None`` while ecos does not know the item."""
        known = self.state.items.get(item)
        return known.state if known else None

    def silent_until(self, item: IssueId) -> Instant | None:
        """When ecos may write in the thread of ``item`` again, if it may not now."""
        until = get_silence_end(item, self.state)
        return until if until > (self.now or self.state.recorded_at) else None

    def since(self, item: IssueId) -> Instant:
        """Since when ``item`` has its state; 0 while ecos does not know it."""
        return self.state.since.get(item, Instant(0))

    def name(self, item: IssueId) -> Markdown:
        """``REPO#12`` as a link that leaves no entry in the other item's timeline.

        Where GitHub has no host for such links, an upstream item is named in code.
        """
        short = self.short(item)
        if self.where is None:
            return short
        if self.pages not in _WITHOUT_TRACE and is_upstream(item, self.state):
            return Markdown(quoted(short))
        pages = _WITHOUT_TRACE.get(self.pages, self.pages)
        name = self.state.repositories[item.repo].snapshot.name
        return Markdown(f"[{escaped(short)}]({pages}/{name}/issues/{item.number})")

    def short(self, item: IssueId) -> Markdown:
        """The name as people in the thread would type it. Only for items that are :meth:`readable`."""
        return Markdown(f"{self.repository(item.repo)}#{item.number}")

    def repository(self, repo: RepoId) -> Markdown:
        """The name of ``repo``, with its owner if that differs from the thread's. Requires :meth:`may_name`."""
        self.named.add(repo)
        name = self.state.repositories[repo].snapshot.name
        if self.where is not None:
            away = self.where.name.owner.casefold() != name.owner.casefold()
        else:
            unserved = self.state.repositories[repo].installation is None
            away = unserved and not is_ours(name, None, self.state)
        return Markdown(str(name) if away else name.name)

    def title(self, item: IssueId) -> Markdown:
        """The title, quoted and with a blank before it; empty once it is erased."""
        words = self.title_words(item)
        return Markdown(f" {quoted(words)}" if words else "")

    def describe(self, item: IssueId) -> dict[str, Any]:
        """Describe a readable item as JSON."""
        name = self.state.repositories[item.repo].snapshot.name
        state = self.state_of(item)
        return {
            "name": f"{name.name}#{item.number}",
            "repository": str(name),
            "number": item.number,
            "title": self.title_words(item) or "",
            "state": state.value if state else None,
            "url": f"{self.pages}/{name}/issues/{item.number}",
        }

    def title_words(self, item: IssueId) -> str | None:
        known = self.state.items.get(item)
        if known is None:
            return None
        self.titled.add(item)
        return self.words(known.title)


def other_end(link: Link, item: IssueId) -> IssueId:
    return link.target if link.source == item else link.source


AnyMessage = TypeVar("AnyMessage", bound=Message)


@dataclass(frozen=True, slots=True)
class MessageRenderer(Generic[AnyMessage]):
    """``text`` renders a ``message`` for its audience. ``session``: the session to read first, and as of when.

    ``search``: slow work that runs in a thread before a reply is written.
    """

    message: type[AnyMessage]
    text: Callable[[AnyMessage, Audience], str]
    session: Callable[[AnyMessage], tuple[SessionId, Instant | None]] | None = None
    search: Callable[[AnyMessage, Audience], object] | None = None
