"""Protects the links that keep a pull request from merging: removing one needs the permission to waive its check.

The functions are pure. They consider only pull requests that the readers of the command's thread may know of.
"""

from collections.abc import Iterable, Iterator, Sequence
from itertools import permutations
from typing import ClassVar

from bot.basics.vocabulary import CheckLevel, IssueId, ItemKind, ItemState, Permission, Relation, RepoId
from bot.features.pulls.checks.regrouping import GateKept, collect_merge_blockers, find_items_affected_by_regrouping
from bot.features.pulls.checks.rendering import TEXTS
from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker, get_speaker_right
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import render_link_sentence
from bot.record.kind import kind
from bot.record.link import Link
from bot.record.link_facts import LinkDeclinedByCommand
from bot.record.message import Message
from bot.state import keys
from bot.state.model import State
from bot.state.repo_settings import get_check_level
from bot.state.visibility import may_readers_know
from bot.work.graph import find_reachable, list_proofs_written_in_source_item
from bot.work.status import WorkModel, build_work_for_readers
from bot.work.status_inputs import find_items_to_read_for_merge_dependencies

WAIVE_PERMISSION = Permission.WRITE
"""The permission that ``/ecos waive`` needs."""


@kind("dependency-kept")
class DependencyKept(Message):
    """The refusal to remove ``link``: ``pull`` waits because of it, and the commenter may not waive that."""

    failed: ClassVar[bool] = True

    link: Link
    pull: IssueId

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].dependency_kept(
            ends=render_link_sentence(self.link, audience),
            pull=audience.render_item_link(self.pull),
            repository=audience.render_repo_name(self.pull.repo),
            needed=WAIVE_PERMISSION.name.lower(),
        )


def find_pulls_held_by_link(link: Link, thread_repo: RepoId, state: State) -> list[IssueId]:
    """Return the gated pull requests that wait because of ``link``, as far as readers of ``thread_repo`` may know them.

    Closed ones count too: otherwise somebody could close one, remove the link and reopen it.
    """
    return _select_gated_pulls(_list_all_waiting_items(link, state), thread_repo, state)


def _find_pulls_regrouping_may_free(regrouped: Sequence[IssueId], thread_repo: RepoId, state: State) -> list[IssueId]:
    """Return the waiting gated pull requests that could be freed if the ``regrouped`` items got another role."""
    if not regrouped or not any(get_check_level(state, repo) is CheckLevel.GATE for repo in state.repositories):
        return []
    pulls = _select_gated_pulls(find_items_affected_by_regrouping(regrouped, state), thread_repo, state)
    return [pull for pull in pulls if collect_merge_blockers(pull, state)]


def _select_gated_pulls(items: Iterable[IssueId], thread_repo: RepoId, state: State) -> list[IssueId]:
    """Return the unmerged pull requests among ``items`` whose check is a gate, and that ``thread_repo`` may know of."""
    return [
        pull
        for pull in dict.fromkeys(items)
        if get_check_level(state, pull.repo) is CheckLevel.GATE
        and state.repositories[pull.repo].installation is not None
        and may_readers_know(state, pull.repo, thread_repo)
        and (snapshot := state.items.get(pull)) is not None
        and snapshot.kind is ItemKind.PULL_REQUEST
        and snapshot.state is not ItemState.MERGED
    ]


def _list_all_waiting_items(link: Link, state: State) -> Iterator[IssueId]:
    """Yield the items that wait because of ``link``, their parts, and the pull requests that close any of these."""
    record = state.links.get(link)
    if record is None or not (record.is_confirmed or list_proofs_written_in_source_item(link, state)):
        return
    work = build_work_for_readers(state, None)
    for start in _list_directly_waiting_items(link, work):
        for item in (start, *find_reachable(start, work.list_parts_inheriting_blockers)):
            yield from (item, *work.get_neighbours(item).closed_by)


def _list_directly_waiting_items(link: Link, work: WorkModel) -> Iterator[IssueId]:
    """Yield the items to which ``link`` gives a dependency, or passes one on."""

    def has_dependencies(item: IssueId) -> bool:
        return any(map(work.find_stated_dependencies, (item, *work.find_ancestors(item)))) or any(
            work.find_possibly_unresolved_blocker_references(item)
        )

    inherits = link.relation is Relation.CLOSES or (
        link.relation is Relation.DUPLICATES and work.resolve_duplicate(link.source) != link.source
    )
    if (inherits and has_dependencies(link.target)) or link.relation is Relation.DEPENDS_ON:
        yield link.source
    for end, other_end in permutations((link.source, link.target)):
        if work.find_parts(end).get(other_end) == link and (
            has_dependencies(end)
            or work.find_stated_dependencies(other_end)
            or any(work.find_possibly_unresolved_blocker_references(other_end))
        ):
            yield other_end
        if work.get_neighbours(end).named.get(other_end) == link:
            yield from (
                item
                for item in work.find_stated_dependents(other_end)
                if work.find_stated_dependencies(item).get(other_end) == link
            )


def list_guard_read_keys(
    links: Iterable[Link], regrouped: Sequence[IssueId], thread_repo: RepoId, state: State
) -> Iterator[str]:
    """Yield the state keys that a decision reads if it may remove ``links``, or give ``regrouped`` another role."""
    if affected_pulls := _find_pulls_regrouping_may_free(regrouped, thread_repo, state):
        for start in (*regrouped, *affected_pulls):
            yield from map(keys.make_item_key, find_items_to_read_for_merge_dependencies(start, state))
    for link in links:
        pulls = find_pulls_held_by_link(link, thread_repo, state)
        if not pulls:
            continue
        inputs = (item for pull in pulls for item in find_items_to_read_for_merge_dependencies(pull, state))
        for item in (link.source, link.target, *inputs):
            yield keys.make_item_key(item)


def list_repos_needing_permission(
    links: Iterable[Link], regrouped: Sequence[IssueId], thread_repo: RepoId, state: State
) -> Iterator[RepoId]:
    """Yield the other repositories in which one needs a permission to remove ``links`` or to regroup ``regrouped``."""
    yield from (
        pull.repo for pull in _find_pulls_regrouping_may_free(regrouped, thread_repo, state) if pull.repo != thread_repo
    )
    for link in links:
        yield from (pull.repo for pull in find_pulls_held_by_link(link, thread_repo, state) if pull.repo != thread_repo)


def guard_gate_dependencies(
    answer: CommandAnswer, regrouped: Sequence[IssueId], speaker: Speaker, situation: Situation
) -> CommandAnswer:
    """Return ``answer``, or a refusal if it removes a dependency of a gated pull request that the speaker may
    not waive.
    """
    repository = speaker.repository
    if repository is None or not answer.facts:
        return answer
    state = situation.known
    for link in (fact.link for fact in answer.facts if isinstance(fact, LinkDeclinedByCommand)):
        for pull in find_pulls_held_by_link(link, repository.id, state):
            if not get_speaker_right(pull.repo, speaker, situation).is_at_least(WAIVE_PERMISSION):
                return CommandAnswer(DependencyKept(link, pull))
    for pull in _find_pulls_regrouping_may_free(regrouped, repository.id, state):
        if not get_speaker_right(pull.repo, speaker, situation).is_at_least(WAIVE_PERMISSION):
            after = situation.with_facts_applied(answer.facts).known
            if collect_merge_blockers(pull, state) - collect_merge_blockers(pull, after):
                return CommandAnswer(GateKept(pull))
    return answer
