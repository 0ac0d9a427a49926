"""Renders the adoption draft, which says what ecos would write if it were adopted, and how to adopt it.

The draft counts and names only what may be read both where it is shown and where it would be written, so
that it reveals nothing hidden. Each feature adds one line on what it would maintain there. All functions are
pure.
"""

from collections.abc import Callable, Collection
from functools import cache

from bot.basics.record import Record
from bot.basics.registry import Registry
from bot.basics.vocabulary import InstallationId, IssueId, RepoId
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.orchestrator.say.wording import TEXTS
from bot.record.link import Link
from bot.text.templates import Markdown


class AdoptionScope(Record):
    """The items and links that an adoption would affect: all in the same installation that ``audience`` may know of."""

    audience: Audience
    links: tuple[Link, ...]
    """The confirmed links that would be shown."""
    shows: Callable[[IssueId, Link], bool]
    """Tells whether an affected item would show one of its links."""
    covers: Callable[[IssueId], bool]
    """Tells whether an item is affected."""


AdoptionPreview = Callable[[AdoptionScope], Markdown | None]
"""A function that returns one line on what a feature would maintain on GitHub after an adoption, or None."""
ADOPTION_PREVIEWS = Registry[AdoptionPreview]()


def render_adoption_draft(item: IssueId, audience: Audience) -> str:
    """Render the adoption draft that is shown on the master issue ``item``, below its roll-up."""
    lines = render_adoption_previews({audience.state.repositories[item.repo].installation}, audience)
    return str(TEXTS[audience.language].proposal(previews=lines))


def render_adoption_previews(installations: Collection[InstallationId | None], audience: Audience) -> list[Markdown]:
    """Return a line from each feature on what ecos would maintain in the repositories of ``installations``."""
    scope = _build_adoption_scope(installations, audience)
    return [line for preview in ADOPTION_PREVIEWS.rows if (line := preview(scope))]


def _build_adoption_scope(installations: Collection[InstallationId | None], audience: Audience) -> AdoptionScope:
    state = audience.state

    @cache
    def get_repo_audience(repo: RepoId) -> Audience | None:
        """Return the readers of ``repo``, or None unless the adoption affects it and it may be named here."""
        repository = state.repositories.get(repo)
        if repository is None or repository.installation not in installations:
            return None
        is_visible = audience.can_see_item(IssueId(repo, 0))
        return Audience(state, audience.words, audience.pages, repository.snapshot) if is_visible else None

    def would_show_link(item: IssueId, link: Link) -> bool:
        item_audience = get_repo_audience(item.repo)
        other = get_other_end(link, item)
        return item_audience is not None and item_audience.can_see_item(other) and audience.can_see_item(other)

    links = tuple(
        link
        for link, record in state.links.items()
        if record.is_in_effect and record.is_confirmed
        if would_show_link(link.source, link) or would_show_link(link.target, link)
    )
    return AdoptionScope(audience, links, would_show_link, lambda item: get_repo_audience(item.repo) is not None)
