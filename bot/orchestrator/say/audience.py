"""Describes the readers of a text by ecos, which determines the items that the text may name, and how.

Everything that a thread shows of an item goes through here, so that nothing private is revealed by a name, a
number or a gap. The module is pure.
"""

from collections.abc import Callable, Mapping, Sequence
from copy import replace
from dataclasses import dataclass, field
from functools import cache, partial
from typing import Any, Protocol, runtime_checkable

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import Instant, IssueId, ItemState, Language, Relation, RepoId, TextId
from bot.orchestrator.inputs.name_lookup import is_in_ecosystem
from bot.orchestrator.inputs.upstream import is_upstream
from bot.record.fact import PlanEntry
from bot.record.inbound import RepositorySnapshot
from bot.record.link import Link
from bot.record.message import Message
from bot.state.cycles import SuccessorFunction, make_successor_function
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.feature_tables.silence import get_silence_end
from bot.state.model import State
from bot.state.repo_settings import resolve_settings
from bot.state.visibility import may_name_repository, may_show_code
from bot.text.escape import escape_markdown, quote_as_code
from bot.text.passage_places import read_task_texts
from bot.text.templates import Markdown
from bot.work.endings import is_open
from bot.work.status import WorkModel

MAX_TASK_CHARS = 200
"""The number of code points that are kept of a checklist entry."""
_REDIRECT_HOSTS = {"https://github.com": "https://redirect.github.com"}
"""Maps GitHub's address to a host whose links leave no entry in the timeline of their target.

GitHub Enterprise Server has no such host.
"""


def _can_name_repo(state: State, where: RepositorySnapshot | None, repo: RepoId) -> bool:
    """Return whether ``repo`` is in reach, and a text in ``where`` may name it."""
    return not state.is_out_of_reach(repo) and _can_name_repo_ignoring_reach(state, where, repo)


def _can_name_repo_ignoring_reach(state: State, where: RepositorySnapshot | None, repo: RepoId) -> bool:
    """Return whether a text in ``where`` could name ``repo`` if that repository were in reach."""
    repository = state.repositories.get(repo)
    if repository is None:
        return False
    return where is None or may_name_repository(repository.snapshot, where, state.policy, state.repositories)


_last_views: tuple[object, object, dict[RepositorySnapshot | None, bytes]] = None, None, {}
"""The table of repositories and the policy that were last asked about, and the views that follow from them."""


def _describe_view(state: State, where: RepositorySnapshot | None) -> object:
    """Return a value that two threads of one state share only if they may name the same repositories."""
    global _last_views  # noqa: PLW0603 a cache
    # Other kinds of table change in place, or have only a part of the repositories.
    if not isinstance(state.repositories, Map) or state.include_unreachable_repos() is not state:
        return where
    repositories, policy, views = _last_views
    if repositories is not state.repositories or policy is not state.policy:
        views = {}
        _last_views = state.repositories, state.policy, views
    if where not in views:
        views[where] = bytes(_can_name_repo_ignoring_reach(state, where, repo) for repo in state.repositories)
    return views[where]


@dataclass(frozen=True, slots=True)
class Audience:
    """The readers of one text by ecos. It tells what they may see, and renders the names of items for them."""

    state: State
    words: Callable[[TextId], str | None]
    """Returns the content of a text of the side table, or None once the text is erased."""
    pages: str
    """The base URL of GitHub's web pages, without a trailing slash."""
    where: RepositorySnapshot | None = None
    """The repository of the thread. It is None for the terminal, whose reader may read everything."""
    now: Instant | None = None
    """The current time. It defaults to the time of the newest log entry."""
    named: set[RepoId] = field(default_factory=set, compare=False)
    """Collects the repositories whose items were named."""
    titled: set[IssueId] = field(default_factory=set, compare=False)
    """Collects the items whose titles were shown."""
    prepared: Mapping[Message, Any] = field(default_factory=dict, compare=False)
    """Maps a message to the session that was read for it, or to the result of its search."""
    _work: list[WorkModel] = field(default_factory=list, compare=False, init=False)
    _work_by_view: dict[object, WorkModel] = field(default_factory=dict, compare=False, init=False)

    @property
    def work(self) -> WorkModel:
        """The model of work for these readers, which says what is done, blocked and ready."""
        if not self._work:  # with a bound method, only the garbage collector could free the state
            can_see = cache(partial(_can_name_repo, self.state, self.where))
            full_state = self.state.include_unreachable_repos()
            would_see = partial(_can_name_repo_ignoring_reach, full_state, self.where)
            self._work.append(WorkModel(self.state, can_see, self.now, would_see))
        return self._work[0]

    @property
    def view(self) -> object:
        """A value that two audiences of one state share only if they may name the same repositories."""
        return _describe_view(self.state, self.where)

    def move_to_repo(self, repo: RepoId) -> Audience:
        """Return the readers of a thread in ``repo``.

        Those who see the same repositories share one model of work, so that a plan's links are not read again
        for each of its repositories.
        """
        moved = replace(self, where=self.state.repositories[repo].snapshot)
        self._work_by_view.setdefault(self.view, self.work)
        view = moved.view
        if view in self._work_by_view:
            moved._work.append(self._work_by_view[view])  # noqa: SLF001 of the same class
        self._work_by_view[view] = moved.work
        return moved

    def get_entry_texts(self, plan: IssueId, entries: Sequence[PlanEntry]) -> list[str]:
        """Return the words of each of these ``entries`` of ``plan``, or an ellipsis for each once they are erased."""
        source = self.words(PLAN_ENTRIES.of(self.state)[plan].text) if entries else None
        gap_starts = {entry.start for entry in entries if entry.gap_of}
        words = read_task_texts(source, MAX_TASK_CHARS, gap_starts) if source else {}
        return [words.get(entry.start, "…") for entry in entries]

    @property
    def language(self) -> Language:
        """The language of the thread's repository, or English on the terminal."""
        if self.where is None:
            return Language.ENGLISH
        return resolve_settings(self.state, self.where).language

    @property
    def uses_commit_statuses(self) -> bool:
        """Whether ecos's checks are commit statuses, which is so if it writes with a user's token."""
        return self.state.app is not None and self.state.app.as_user

    def can_see_item(self, item: IssueId) -> bool:
        return self.can_name_repo(item.repo)

    def can_name_repo(self, repo: RepoId) -> bool:
        return _can_name_repo(self.state, self.where, repo)

    def may_read_code(self, repo: RepoId) -> bool:
        """Return whether these readers may be shown names and words from the files of ``repo``."""
        return may_show_code(self.state, repo, self.where.id) if self.where else self.can_name_repo(repo)

    def has_lost_links(self, item: IssueId) -> bool:
        """Return whether ``item`` has a link that is hidden here only because its other end is out of reach."""
        full_state = self.state.include_unreachable_repos()
        links = (link for link in full_state.list_links_in_effect(item) if full_state.links[link].is_confirmed)
        repos = {get_other_end(link, item).repo for link in links}
        unreachable_repos = filter(full_state.is_out_of_reach, repos)
        return any(_can_name_repo_ignoring_reach(full_state, self.where, repo) for repo in unreachable_repos)

    def list_visible_links(self, item: IssueId, *, confirmed: bool = True) -> list[Link]:
        """Return the confirmed links at ``item`` whose other end may be named here.

        With ``confirmed=False``, unconfirmed links are included.
        """
        links = self.state.links_of.get(item, ())
        return [link for link in links if self.can_see_link(link, item, confirmed=confirmed)]

    def list_strongest_links(self, item: IssueId) -> list[Link]:
        """Return the visible links at ``item``, without a "relates" to an item that a stronger link also reaches.

        A "relates" stays if it stands for a part that a plan's entry lists.
        """
        links = self.list_visible_links(item)
        strongly_linked = {get_other_end(link, item) for link in links if link.relation is not Relation.RELATES}
        return [
            link
            for link in links
            if link.relation is not Relation.RELATES
            or (other := get_other_end(link, item)) not in strongly_linked
            or self.work.find_part_link(item, other)
        ]

    def can_see_link(self, link: Link, item: IssueId, *, confirmed: bool = True) -> bool:
        """Return whether :meth:`list_visible_links` includes ``link``, which the state has at ``item``."""
        record = self.state.links[link]
        counts = record.is_in_effect and (record.is_confirmed or not confirmed)
        return counts and self.can_see_item(get_other_end(link, item))

    def build_successor_lookup(self, relation: Relation) -> SuccessorFunction:
        """Return a function that maps an item to the visible items to which it has ``relation``."""
        list_successors = make_successor_function(self.state, relation)
        return lambda item: filter(self.can_see_item, list_successors(item))

    def is_open(self, item: IssueId) -> bool:
        return is_open(item, self.state)

    def get_item_state(self, item: IssueId) -> ItemState | None:
        """Return the state of ``item``, such as open or merged, or None while ecos does not know the item."""
        snapshot = self.state.items.get(item)
        return snapshot.state if snapshot else None

    def get_mute_end(self, item: IssueId) -> Instant | None:
        """Return when ecos may write in the thread of ``item`` again, or None if the thread is not muted now."""
        until = get_silence_end(item, self.state)
        return until if until > (self.now or self.state.recorded_at) else None

    def get_state_change_time(self, item: IssueId) -> Instant:
        """Return the time since which ``item`` has its state, or 0 while ecos does not know the item."""
        return self.state.in_state_since.get(item, Instant(0))

    def render_item_link(self, item: IssueId, anchor: str = "") -> Markdown:
        """Render ``item`` as ``REPO#12``, in a link that leaves no entry in that item's timeline.

        Where GitHub has no host for such links, an upstream item is named in a code span. The terminal gets
        the plain name.
        """
        short_name = self.render_short_name(item)
        if self.where is None:
            return short_name
        if self.pages not in _REDIRECT_HOSTS and is_upstream(item, self.state):
            return Markdown(quote_as_code(short_name))
        pages = _REDIRECT_HOSTS.get(self.pages, self.pages)
        name = self.state.repositories[item.repo].snapshot.name
        return Markdown(f"[{escape_markdown(short_name)}]({pages}/{name}/issues/{item.number}{anchor})")

    def render_item_without_backlink(self, item: IssueId) -> Markdown:
        """Render ``item`` so that its own thread never shows this: as code, where GitHub has no host for such links."""
        if self.where is None or self.pages in _REDIRECT_HOSTS:
            return self.render_item_link(item)
        return Markdown(quote_as_code(self.render_short_name(item)))

    def render_short_name(self, item: IssueId) -> Markdown:
        """Render the name of ``item`` as people in the thread would type it, such as ``REPO#12``.

        Call this only for items for which :meth:`can_see_item` is true.
        """
        return Markdown(f"{self.render_repo_name(item.repo)}#{item.number}")

    def render_repo_name(self, repo: RepoId) -> Markdown:
        """Render the name of ``repo``, with its owner if that differs from the thread's owner.

        Call this only for repositories for which :meth:`can_name_repo` is true.
        """
        self.named.add(repo)
        name = self.state.repositories[repo].snapshot.name
        if self.where is not None:
            needs_owner = self.where.name.owner.casefold() != name.owner.casefold()
        else:
            is_unserved = self.state.repositories[repo].installation is None
            needs_owner = is_unserved and not is_in_ecosystem(name, None, self.state)
        return Markdown(str(name) if needs_owner else name.name)

    def render_title(self, item: IssueId) -> Markdown:
        """Render the title of ``item``, quoted and with a blank before it. The result is empty once the title
        is erased.
        """
        words = self.get_title_text(item)
        return Markdown(f" {quote_as_code(words)}" if words else "")

    def format_item_url(self, item: IssueId) -> str:
        """Return the address of a visible ``item`` on GitHub."""
        return f"{self.pages}/{self.state.repositories[item.repo].snapshot.name}/issues/{item.number}"

    def get_title_text(self, item: IssueId) -> str | None:
        """Return the plain title of ``item``, or None if it is unknown or erased, and note that the title was shown."""
        snapshot = self.state.items.get(item)
        if snapshot is None:
            return None
        self.titled.add(item)
        return self.words(snapshot.title)


def get_other_end(link: Link, item: IssueId) -> IssueId:
    """Return the item at the end of ``link`` that is not ``item``."""
    return link.target if link.source == item else link.source


@runtime_checkable
class SlowMessage(Protocol):
    """A message that needs slow work, such as a search, before it is rendered."""

    def prepare(self, audience: Audience) -> object:
        """Do that work and return its result. This runs in a thread before the reply is written."""
