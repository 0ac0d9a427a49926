"""Which links keep a pull request from merging: only who may waive what its check asks for may remove them.

Pure. Only pull requests count that the readers of the thread may know of.
"""

from collections.abc import Iterable, Iterator

from bot.orchestrator.audience import Audience, Wording
from bot.orchestrator.command_answer import Answer, Speaker, right_in
from bot.orchestrator.situation import Situation
from bot.orchestrator.wording import TEXTS, sentence
from bot.record.link import Link, LinkDeclined, Origin
from bot.record.message import DependencyKept
from bot.state import keys
from bot.state.model import State
from bot.state.repo_settings import level_of
from bot.state.visibility import may_know
from bot.vocabulary import CheckLevel, IssueId, ItemKind, ItemState, Permission, Relation, RepoId

WAIVING = Permission.WRITE
"""The right that ``/ecos waive`` needs."""


def held(link: Link, where: RepoId, state: State) -> list[IssueId]:
    """The pull requests behind a gate that wait because of ``link``, as far as ``where`` may know of them.

    Also closed ones: who may remove the link could close and reopen them.
    """
    return [
        pull
        for pull in _waiting(link, state)
        if level_of(state, pull.repo) is CheckLevel.GATE
        and state.repositories[pull.repo].installation is not None
        and may_know(state, pull.repo, where)
        and (known := state.items.get(pull)) is not None
        and known.kind is ItemKind.PULL_REQUEST
        and known.state is not ItemState.MERGED
    ]


def _waiting(link: Link, state: State) -> Iterator[IssueId]:
    """What waits because of ``link``: its source, and what closes that."""
    record = state.links.get(link)
    own = record is not None and any(one.origin == Origin(link.source) for one in record.live)
    if record is None or not (record.confirmed or own):
        return
    if link.relation is Relation.DEPENDS_ON:
        yield link.source
        for one in state.links_at(link.source):
            closes = one.relation is Relation.CLOSES and one.target == link.source
            if closes and state.links[one].confirmed:
                yield one.source
    elif link.relation is Relation.CLOSES:
        further = (one for one in state.links_at(link.target) if one.source == link.target)
        if any(one.relation is Relation.DEPENDS_ON for one in further):
            yield link.source


def keys_for(links: Iterable[Link], where: RepoId, state: State) -> Iterator[str]:
    """The keys that a decision reads if it may remove ``links``."""
    for link in links:
        pulls = held(link, where, state)
        for item in (link.source, link.target, *pulls) if pulls else ():
            yield keys.item_key(item)


def places_for(links: Iterable[Link], where: RepoId, state: State) -> Iterator[RepoId]:
    """The other repositories in which somebody needs a right to remove ``links``."""
    for link in links:
        yield from (pull.repo for pull in held(link, where, state) if pull.repo != where)


def guarded(answer: Answer, speaker: Speaker, situation: Situation) -> Answer:
    """``answer``, or a refusal if it removes a link that the speaker may not remove."""
    here = speaker.repository
    for fact in answer.facts if here is not None else ():
        if here is not None and isinstance(fact, LinkDeclined):
            for pull in held(fact.link, here.id, situation.known):
                if not right_in(pull.repo, speaker, situation).covers(WAIVING):
                    return Answer(DependencyKept(fact.link, pull))
    return answer


def _kept(said: DependencyKept, audience: Audience) -> str:
    return TEXTS[audience.language].dependency_kept(
        ends=sentence(said.link, audience),
        pull=audience.name(said.pull),
        repository=audience.repository(said.pull.repo),
        needed=WAIVING.name.lower(),
    )


WORDING = Wording(DependencyKept, _kept)
