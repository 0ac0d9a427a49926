"""Protects links that keep a pull request from merging: removing one needs the right to waive its check.

Pure. Only pull requests that the readers of the thread may know of count.
"""

from collections.abc import Iterable, Iterator, Sequence
from itertools import permutations
from typing import ClassVar

from bot.features.checks.regrouping import GateKept, collect_holds, find_items_below
from bot.features.checks.verdict import TEXTS
from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker, get_speaker_right
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.wording import render_link_sentence
from bot.record.kind import kind
from bot.record.link import Link, LinkDeclined
from bot.record.message import Message
from bot.state import keys
from bot.state.model import State
from bot.state.repo_settings import get_check_level
from bot.state.visibility import may_readers_know
from bot.vocabulary import CheckLevel, IssueId, ItemKind, ItemState, Permission, Relation, RepoId
from bot.work.graph import find_reachable, list_proofs_from_source
from bot.work.grounds import find_merge_inputs
from bot.work.status import Work, build_work_for_readers

WAIVING = Permission.WRITE
"""The right that ``/ecos waive`` needs."""


@kind("dependency-kept")
class DependencyKept(Message):
    """``link`` was not removed: ``pull`` waits because of it, and the commenter may not waive that."""

    failed: ClassVar[bool] = True

    link: Link
    pull: IssueId


def held(link: Link, where: RepoId, state: State) -> list[IssueId]:
    """The gated pull requests that wait because of ``link``, as far as ``where`` may know of them.

    Closed ones count too: otherwise somebody could close one, remove the link and reopen it.
    """
    return _select_gated(_waiting(link, state), where, state)


def _find_held_below(regrouped: Sequence[IssueId], where: RepoId, state: State) -> list[IssueId]:
    """Find the gated pull requests that wait, and that a new role of the ``regrouped`` items could free."""
    if not regrouped or not any(
        get_check_level(state, repo) is CheckLevel.GATE for repo in state.repositories
    ):
        return []
    pulls = _select_gated(find_items_below(regrouped, state), where, state)
    return [pull for pull in pulls if collect_holds(pull, state)]


def _select_gated(items: Iterable[IssueId], where: RepoId, state: State) -> list[IssueId]:
    return [
        pull
        for pull in dict.fromkeys(items)
        if get_check_level(state, pull.repo) is CheckLevel.GATE
        and state.repositories[pull.repo].installation is not None
        and may_readers_know(state, pull.repo, where)
        and (known := state.items.get(pull)) is not None
        and known.kind is ItemKind.PULL_REQUEST
        and known.state is not ItemState.MERGED
    ]


def _waiting(link: Link, state: State) -> Iterator[IssueId]:
    """The items that wait because of ``link``, their parts, and the pull requests that close these."""
    record = state.links.get(link)
    if record is None or not (record.is_confirmed or list_proofs_from_source(link, state)):
        return
    work = build_work_for_readers(state, None)
    for start in _waiters(link, work):
        for item in (start, *find_reachable(start, work.list_inheriting_parts)):
            yield from (item, *work.get_neighbours(item).closed_by)


def _waiters(link: Link, work: Work) -> Iterator[IssueId]:
    """The items to which ``link`` gives a dependency, or passes one on."""

    def needs_any(item: IssueId) -> bool:
        return any(map(work.find_stated_dependencies, (item, *work.find_ancestors(item)))) or any(
            work.find_blocker_references(item)
        )

    inherits = link.relation is Relation.CLOSES or (
        link.relation is Relation.DUPLICATES and work.resolve_duplicate(link.source) != link.source
    )
    if (inherits and needs_any(link.target)) or link.relation is Relation.DEPENDS_ON:
        yield link.source
    for one, other in permutations((link.source, link.target)):
        if work.find_parts(one).get(other) == link and (
            needs_any(one)
            or work.find_stated_dependencies(other)
            or any(work.find_blocker_references(other))
        ):
            yield other
        if work.get_neighbours(one).named.get(other) == link:
            yield from (
                item
                for item in work.find_stated_dependents(other)
                if work.find_stated_dependencies(item).get(other) == link
            )


def keys_for(
    links: Iterable[Link], regrouped: Sequence[IssueId], where: RepoId, state: State
) -> Iterator[str]:
    """The keys that a decision reads if it may remove ``links``, or give ``regrouped`` another role."""
    if below := _find_held_below(regrouped, where, state):
        for start in (*regrouped, *below):
            yield from map(keys.make_item_key, find_merge_inputs(start, state))
    for link in links:
        pulls = held(link, where, state)
        if not pulls:
            continue
        inputs = (item for pull in pulls for item in find_merge_inputs(pull, state))
        for item in (link.source, link.target, *inputs):
            yield keys.make_item_key(item)


def places_for(
    links: Iterable[Link], regrouped: Sequence[IssueId], where: RepoId, state: State
) -> Iterator[RepoId]:
    """The other repositories in which somebody needs a right for the same."""
    yield from (
        pull.repo for pull in _find_held_below(regrouped, where, state) if pull.repo != where
    )
    for link in links:
        yield from (pull.repo for pull in held(link, where, state) if pull.repo != where)


def guarded(
    answer: CommandAnswer, regrouped: Sequence[IssueId], speaker: Speaker, situation: Situation
) -> CommandAnswer:
    """Return ``answer``, or a refusal if it takes a dependency from a gate that the speaker may not waive."""
    here = speaker.repository
    if here is None or not answer.facts:
        return answer
    known = situation.known
    for link in (fact.link for fact in answer.facts if isinstance(fact, LinkDeclined)):
        for pull in held(link, here.id, known):
            if not get_speaker_right(pull.repo, speaker, situation).is_at_least(WAIVING):
                return CommandAnswer(DependencyKept(link, pull))
    for pull in _find_held_below(regrouped, here.id, known):
        if not get_speaker_right(pull.repo, speaker, situation).is_at_least(WAIVING):
            after = situation.with_facts_applied(answer.facts).known
            if collect_holds(pull, known) - collect_holds(pull, after):
                return CommandAnswer(GateKept(pull))
    return answer


def _kept(message: DependencyKept, audience: Audience) -> str:
    return TEXTS[audience.language].dependency_kept(
        ends=render_link_sentence(message.link, audience),
        pull=audience.render_item_link(message.pull),
        repository=audience.render_repo_name(message.pull.repo),
        needed=WAIVING.name.lower(),
    )


WORDING = MessageRenderer(DependencyKept, _kept)
