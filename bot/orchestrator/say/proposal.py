"""The proposal: what ecos would write if it were adopted, and how to adopt it.

Pure. It counts and names only what may be read both here and in the place where it would be written, so that it reveals
nothing hidden. Each feature adds one line on what it would keep there.
"""

from collections.abc import Callable, Collection
from functools import cache

from bot.frozen import dataclass
from bot.orchestrator.say.audience import Audience, other_end
from bot.orchestrator.say.wording import TEXTS
from bot.record.link import Link
from bot.registry import Registry
from bot.text.templates import Markdown
from bot.vocabulary import InstallationId, IssueId, RepoId


@dataclass(frozen=True, slots=True)
class Reach:
    """What adoption would affect: everything in the same installation, as far as ``audience`` may know of it.

    ``links``: the confirmed ones. ``shows``: whether an affected item would show one of its links.
    """

    audience: Audience
    links: tuple[Link, ...]
    shows: Callable[[IssueId, Link], bool]
    covers: Callable[[IssueId], bool]
    """Whether an item is affected."""


Preview = Callable[[Reach], Markdown | None]
"""Returns one line on what would be kept there."""
PREVIEWS = Registry[Preview]()


def proposal(item: IssueId, audience: Audience) -> str:
    """The text at ``item``, below its roll-up."""
    lines = previews({audience.state.repositories[item.repo].installation}, audience)
    return str(TEXTS[audience.language].proposal(previews=lines))


def previews(
    installations: Collection[InstallationId | None], audience: Audience
) -> list[Markdown]:
    """What ecos would keep in the repositories of ``installations``."""
    reach = _reach(installations, audience)
    return [line for preview in PREVIEWS.rows if (line := preview(reach))]


def _reach(installations: Collection[InstallationId | None], audience: Audience) -> Reach:
    state = audience.state

    @cache
    def there(repo: RepoId) -> Audience | None:
        """The readers of ``repo``, if adoption affects it and it may be named here."""
        known = state.repositories.get(repo)
        if known is None or known.installation not in installations:
            return None
        readable = audience.readable(IssueId(repo, 0))
        return Audience(state, audience.words, audience.pages, known.snapshot) if readable else None

    def shows(one: IssueId, link: Link) -> bool:
        seen = there(one.repo)
        other = other_end(link, one)
        return seen is not None and seen.readable(other) and audience.readable(other)

    links = tuple(
        link
        for link, record in state.links.items()
        if record.is_in_effect and record.is_confirmed
        if shows(link.source, link) or shows(link.target, link)
    )
    return Reach(audience, links, shows, lambda item: there(item.repo) is not None)
