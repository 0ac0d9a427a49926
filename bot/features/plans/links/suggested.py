"""Confirms and rejects the suggestions of plans, for ``/ecos confirm`` and ``/ecos unlink``. Pure."""

from collections.abc import Iterable, Iterator, Sequence
from itertools import permutations

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, Permission, Relation, RepoId
from bot.features.plans.links.commands import Confirm, Unlink
from bot.features.plans.links.confirmations import Confirmation, SuggestionsConfirmed
from bot.features.plans.links.texts import NoSuggestionListed, SuggestionsLinked
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.features.plans.rollup.suggestions import SuggestionsShown
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker, get_speaker_right
from bot.orchestrator.inputs.quoted_input import TERMINAL_LINE_ID
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import RepositorySnapshot
from bot.record.link import Link, Origin
from bot.record.link_facts import LinkAddedByCommand
from bot.state.feature_tables.plans import PassagesAnswered, PassageWork
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS, Suggestion
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_link_items
from bot.text.mentions import ItemMention
from bot.work.graph import find_reachable
from bot.work.linking import choose_work_link, drop_plans_above, list_items_to_read
from bot.work.status import WorkModel, build_work_for_readers
from bot.work.suggestions import find_issue_of_same_passage, list_suggestions

_SECOND = 1_000


class SuggestedLink(Record):
    """A suggestion of ``plan``, with a link that confirming it makes."""

    plan: IssueId
    suggestion: Suggestion
    link: Link

    def list_links_to_reject(self) -> tuple[Link, ...]:
        """List the links that a rejection declines. A pull request must not return as work of the plan itself."""
        if self.link.target == self.plan:
            return (self.link,)
        return self.link, Link(self.link.source, Relation.IMPLEMENTS, self.plan)


class SuggestedLinks:
    """Finds the suggestions that a command can mean. ``repo`` is that of its thread, or None on the terminal."""

    def __init__(self, state: State, repo: RepoId | None) -> None:
        self._state = state
        self._speakers_work = build_work_for_readers(state, repo)
        self._work_by_plan: dict[IssueId, WorkModel] = {}

    def list_of_plan(self, plan: IssueId) -> list[SuggestedLink]:
        """List the suggestions and the model's links of ``plan`` that both its readers and the speaker's see."""
        if plan not in PLAN_SUGGESTIONS.of(self._state):
            return []
        work = self._work_by_plan.setdefault(plan, build_work_for_readers(self._state, plan.repo))
        suggestions = {row.item: row for row in list_suggestions(plan, work)}
        suggested = (
            SuggestedLink(plan, suggestions[item], link)
            for item in drop_plans_above(suggestions, plan, self._state)
            for link in _choose_links(suggestions[item], plan, work)
        )
        sees = self._speakers_work.sees
        return [row for row in suggested if sees(row.link.source.repo) and sees(row.link.target.repo)]

    def list_between(self, ends: tuple[IssueId, IssueId]) -> list[SuggestedLink]:
        """List the suggestions of one of ``ends`` for the other, which is a plan or an issue of one."""
        return [
            row
            for item, whole in permutations(ends)
            for plan in (whole, *find_reachable(whole, self._speakers_work.find_containing_items))
            for row in self.list_of_plan(plan)
            if row.link.source == item and whole in (plan, row.link.target)
        ]

    def list_items_read(self) -> Iterator[IssueId]:
        """Yield the items on which the answers so far depend."""
        if self._work_by_plan:
            yield from self._speakers_work.items_read_so_far
        for plan, work in self._work_by_plan.items():
            yield from (plan, *find_reachable(plan, work.find_containing_items), *work.items_read_so_far)
            for row in PLAN_SUGGESTIONS.of(self._state)[plan]:
                yield from list_items_to_read((row.item,), self._state)
                yield row.part or plan


def _choose_links(suggestion: Suggestion, plan: IssueId, work: WorkModel) -> Iterator[Link]:
    """Yield the links of ``suggestion``. The issue of its passage may never join the plan, so the plan gets one too."""
    if suggestion.solved_issue is None:
        yield choose_work_link(suggestion.item, plan, work)
    if issue := suggestion.solved_issue or find_issue_of_same_passage(suggestion, plan, work):
        yield Link(suggestion.item, Relation.IMPLEMENTS, issue)


def _build_finder(speaker: Speaker, state: State) -> SuggestedLinks:
    return SuggestedLinks(state, speaker.repository.id if speaker.repository else None)


def find_named_suggestions(
    command: Confirm | Unlink, ends: tuple[IssueId, IssueId], speaker: Speaker, state: State
) -> list[SuggestedLink]:
    """Return the suggestions between the two ``ends`` of ``command``. A relation, if it names one, must fit."""
    source = ends[1] if command.inverse else ends[0]
    return [
        row
        for row in _build_finder(speaker, state).list_between(ends)
        if command.relation is None or (row.link.source, row.link.relation) == (source, command.relation)
    ]


def confirm_listed_suggestions(plan: IssueId, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Confirm all suggestions of ``plan`` that the speaker could read when they gave the command."""
    state = situation.known
    standing = _build_finder(speaker, state).list_of_plan(plan)
    unlisted = {row.link.source for row in standing if not _was_listed(row, speaker, state)}
    listed = [row for row in standing if unlisted.isdisjoint((row.link.source, row.link.target))]
    if not listed:
        return CommandAnswer(NoSuggestionListed(plan, waiting=len(unlisted)))
    return confirm_suggestions(listed, plan, speaker, situation, waiting=len(unlisted))


def _was_listed(row: SuggestedLink, speaker: Speaker, state: State) -> bool:
    if speaker.text == TERMINAL_LINE_ID:  # `ecos status` lists all, at once
        return True
    roll_up = state.written_aspects.get((row.plan, ROLL_UP_ASPECT))
    shown = roll_up.details.get(SuggestionsShown) if roll_up else None
    since = shown.find_start(row.suggestion) if shown else None
    # GitHub gives the time of a comment in whole seconds.
    return since is not None and Instant(since - since % _SECOND) <= speaker.at


def confirm_suggestions(
    suggested: Sequence[SuggestedLink], thread: IssueId, speaker: Speaker, situation: Situation, *, waiting: int = 0
) -> CommandAnswer:
    """Make the ``suggested`` links that the speaker may make. ``/ecos undo`` at ``thread`` takes them back."""
    allowed = [row for row in suggested if _may_make_link(row.link, speaker, situation)]
    links = tuple(dict.fromkeys(row.link for row in allowed))
    refused = tuple(dict.fromkeys(row.link for row in suggested if row not in allowed))
    message = SuggestionsLinked(links, refused, waiting)
    if not allowed:
        return CommandAnswer(message, failed=True)
    declared = (
        LinkAddedByCommand(link, _choose_origin(link, speaker), speaker.provenance, speaker.at) for link in links
    )
    confirmations = tuple(Confirmation(row.plan, row.suggestion, row.link) for row in allowed)
    answers = (
        PassagesAnswered(row.plan, (PassageWork(row.suggestion.passage, row.link.source),))
        for row in allowed
        if row.suggestion.passage and row.link.target == row.plan
    )
    return CommandAnswer(message, (*declared, *answers, SuggestionsConfirmed(thread, confirmations, speaker.at)))


def _may_make_link(link: Link, speaker: Speaker, situation: Situation) -> bool:
    """Return whether the speaker could write ``/ecos link`` at one end. The plan may be in a third repository."""
    return speaker.repository is None or any(
        may_link_items(situation.known, here, there)
        and get_speaker_right(here.repo, speaker, situation).is_at_least(Permission.TRIAGE)
        for here, there in permutations((link.source, link.target))
    )


def _choose_origin(link: Link, speaker: Speaker) -> Origin | None:
    if speaker.origin is None or speaker.origin.item in (link.source, link.target):
        return speaker.origin
    return Origin(link.target)  # The readers of the two ends may not know of the plan.


def list_suggestion_keys(command: Confirm | Unlink, here: IssueId | None, state: State) -> Iterable[str]:
    """Return the state keys that a decision must read to find the suggestions that ``command`` means."""
    if not PLAN_SUGGESTIONS.of(state):
        return ()
    repository = state.repositories.get(here.repo) if here else None
    where = repository.snapshot if repository else None
    source = _look_up_item(command.source, where, state) if command.source else here
    finder = SuggestedLinks(state, where.id if where else None)
    if source and command.target is None:
        finder.list_of_plan(source)
    elif source and command.target and (target := _look_up_item(command.target, where, state)):
        finder.list_between((source, target))
    return map(make_item_key, finder.list_items_read())


def _look_up_item(mention: ItemMention, where: RepositorySnapshot | None, state: State) -> IssueId | None:
    resolved = name_lookup.look_up_mention(mention, where, state)
    return resolved[1] if resolved else None


def list_repos_of_suggested_pulls(command: Confirm, where: RepositorySnapshot | None, state: State) -> Iterator[RepoId]:
    """Yield the repositories of the suggested links that ``command`` may make, and that have no end in ``where``."""
    if where is None:
        return
    target = _look_up_item(command.target, where, state) if command.target else None
    finder = SuggestedLinks(state, where.id)
    for plan, stored in PLAN_SUGGESTIONS.of(state).items():
        is_meant = plan.repo == where.id or plan == target
        meant = (row for row in stored if target in (None, plan, row.item))
        if not is_meant or not any(row.solved_issue or row.passage for row in meant):
            continue
        for row in finder.list_of_plan(plan):
            repos = (row.link.source.repo, row.link.target.repo)
            if where.id not in repos and target in (None, plan, row.link.source):
                yield from repos
