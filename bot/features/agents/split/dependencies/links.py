"""Links the approved dependencies of a split, and unlinks them after an undo."""

from collections.abc import Iterator

from bot.features.agents.split_drafts.facts import Split
from bot.orchestrator.inputs.situation import Situation
from bot.record.link import Link, Origin
from bot.record.link_facts import LinkAddedByCommand, LinkDeclinedByCommand
from bot.state.model import State
from bot.state.visibility import may_link_items, may_readers_know


def sync_dependency_links(split: Split, situation: Situation) -> Iterator[LinkAddedByCommand | LinkDeclinedByCommand]:
    """Yield the facts that link the dependencies of ``split``, or unlink them if it is undone."""
    state = situation.known
    for link in split.list_new_links():
        if split.undone:
            if _is_stated_only_by_split(split, link, state):
                yield LinkDeclinedByCommand(link, split.undone, native_stays=True)
        elif _may_declare_link(split, link, state) and not _is_declared(link, state):
            yield LinkAddedByCommand(link, Origin(link.source), split.by, situation.now)


def _may_declare_link(split: Split, link: Link, state: State) -> bool:
    """Return whether ``link`` may be made, allowing that ecos may not have read the issues that ``split``
    just created.
    """
    if any(part.item == link.target for part in split.parts):
        return link.source in state.items and may_readers_know(state, link.target.repo, link.source.repo)
    return may_link_items(state, link.source, link.target)


def _is_declared(link: Link, state: State) -> bool:
    return link in state.links and state.links[link].declaration is not None


def _is_stated_only_by_split(split: Split, link: Link, state: State) -> bool:
    """Return whether ``split`` made ``link``, and nobody has stated it since."""
    record = state.links.get(link)
    if record is None or record.declaration is None or record.confirming_proofs:
        return False
    declaration = record.declaration
    return declaration.provenance == split.by and declaration.origin == Origin(link.source)
