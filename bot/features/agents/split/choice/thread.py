"""Chooses the repositories of a split among those that the plan's readers may know of, and says so in its draft."""

from collections.abc import Iterator, Sequence
from copy import replace
from functools import partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import DraftId, IssueId, RepoId, Visibility
from bot.crews.brief import Brief
from bot.features.agents.previews.asking import PreviewFailed
from bot.features.agents.split.choice.fetching import fetch_choice_facts
from bot.features.agents.split.choice.rule import (
    ChoiceRefused,
    ChoiceScope,
    NothingFound,
    RepositoryChoice,
    TooManyMatches,
    UnknownLanguage,
    choose_repositories,
    find_reason_against_pulls,
    read_selectors,
)
from bot.features.agents.split.choice.selectors import (
    LeftOutReason,
    LeftOutRepositories,
    Selector,
    asks_for_users,
    find_word_position,
    has_only_names,
)
from bot.features.agents.split.writer import RenderedDraft
from bot.features.agents.split_drafts.names import resolve_repository_name
from bot.features.agents.split_drafts.repositories import list_given_repositories
from bot.features.agents.split_drafts.texts import TEXTS
from bot.features.plans.drafts.table import Draft
from bot.features.plans.drafts.writers.draft_writer import NoDraft, build_item_audience
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.record.draft import CrewFault
from bot.record.text import Span
from bot.runner_api.previews import PreviewFailure
from bot.state.feature_tables.plan_feedback import find_plan_feedback_of_draft
from bot.state.model import State
from bot.text.templates import Markdown


async def choose_for_draft(draft_id: DraftId, draft: Draft, brief: Brief, context: WorkerContext) -> RepositoryChoice:
    """Choose by ``--repository``, or else by the footer of a typed plan, or else by its words. Raises NoDraft.

    The choice is empty if a plan only names repositories, since its planner may find work in others.
    """
    audience = build_item_audience(draft.item, context)
    given = [_read_option(value, audience) for value in draft.repositories]
    confirmed = list_given_repositories(draft.item, audience)
    if not given and (confirmed or find_plan_feedback_of_draft(draft.item, draft_id, context.state)):
        return _confirm_again(confirmed, context.state)
    # The brief has no text unless somebody with rights wrote or approved it.
    text = brief.text and f"{brief.title}\n\n{brief.text}"
    selectors = await context.run_in_thread(partial(read_selectors, given, text, _build_scope(draft.item, context)))
    if draft.is_plan and not given and has_only_names(selectors):
        return RepositoryChoice()
    return await _choose(selectors, given, draft.item, context)


async def _choose(
    selectors: Sequence[Selector], given: Sequence[str], plan: IssueId, context: WorkerContext
) -> RepositoryChoice:
    if asks_for_users(selectors) and context.catch_up_on_uses:
        await context.catch_up_on_uses()
    try:
        scope = _build_scope(plan, context)
        facts = await fetch_choice_facts(selectors, scope, context.send, context.freshness, context)
        return choose_repositories(selectors, _build_scope(plan, context), facts)
    except Outage as outage:
        raise NoDraft(CrewFault.UNGROUNDED, str(outage), choice_problem="unlisted") from outage
    except PreviewFailed as failure:
        problem = "no-runner" if failure.reason is PreviewFailure.NO_RUNNER else "not-searched"
        raise NoDraft(CrewFault.UNGROUNDED, choice_problem=problem) from failure
    except UnknownLanguage as refusal:
        raise NoDraft(CrewFault.UNGROUNDED, choice_problem=f"unknown-language:{refusal.subject}") from refusal
    except NothingFound as refusal:
        position = find_word_position(refusal.subject, given)
        raise NoDraft(CrewFault.UNGROUNDED, choice_problem="nothing-found", choice_position=position) from refusal
    except ChoiceRefused as refusal:
        problem = "too-many" if isinstance(refusal, TooManyMatches) else "no-match"
        position = find_word_position(refusal.subject, given)
        raise NoDraft(CrewFault.UNGROUNDED, str(refusal), choice_problem=problem, choice_position=position) from refusal


def _confirm_again(repos: Sequence[RepoId], state: State) -> RepositoryChoice:
    """Return the choice of ``repos`` without those that were archived or lost their pull requests meanwhile."""
    kept = []
    names_by_reason: dict[LeftOutReason, list[str]] = {}
    for repo in repos:
        snapshot = state.repositories[repo].snapshot
        if reason := find_reason_against_pulls(snapshot):
            names_by_reason.setdefault(reason, []).append(str(snapshot.name))
        else:
            kept.append(repo)
    return RepositoryChoice(
        repos=tuple(kept),
        left_out=tuple(LeftOutRepositories(reason, tuple(names)) for reason, names in sorted(names_by_reason.items())),
        considered=frozenset(repos),
    )


def _read_option(value: Span | str, audience: Audience) -> str:
    if isinstance(value, str):
        return value
    comment = audience.words(value.text)
    if comment is None:
        raise NoDraft(CrewFault.UNGROUNDED)
    return comment[value.start : value.end]


def _build_scope(plan: IssueId, context: WorkerContext) -> ChoiceScope:
    audience = build_item_audience(plan, context)
    visible = [*filter(audience.can_name_repo, audience.state.repositories)]
    resolve = partial(resolve_repository_name, audience=audience)
    return ChoiceScope(audience.state, visible, resolve, own=plan.repo, thread_repo=plan.repo)


def add_choice_notes(split: RenderedDraft, choice: RepositoryChoice, audience: Audience) -> RenderedDraft:
    """Put the list of repositories below the draft's heading, unless the person has named each of them."""
    if split.text is None or not (choice.is_expanded or choice.left_out):
        return split
    known = [repo for repo in choice.considered if repo in audience.state.repositories]
    if not all(map(audience.can_name_repo, (*known, *choice.repos))):  # One became private during the planning.
        raise NoDraft(CrewFault.UNGROUNDED)
    heading, _, rest = split.text.partition("\n\n")
    cites = {*split.cites, *(IssueId(repo, 0) for repo in known)}
    text = "\n\n".join((heading, " ".join(_describe_choice(choice, audience)), rest))
    return replace(split, text=text, cites=tuple(sorted(cites)))


def _describe_choice(choice: RepositoryChoice, audience: Audience) -> Iterator[str]:
    say = TEXTS[audience.language]
    if choice.repos:
        yield say.chosen_repositories(names=Markdown(", ").join(map(audience.render_repo_name, choice.repos)))
    for group in choice.left_out:
        yield say.repositories_left_out(left_out_reason=group.reason.value, names=group.shown_names)
    if choice.unmatched_exceptions:  # They are not quoted, since one may be the name of a hidden repository.
        yield say.unmatched_exception()
    if choice.without_users:
        yield say.no_known_user(names=Markdown(", ").join(map(audience.render_repo_name, choice.without_users)))
    # These words are the same whether or not there are hidden repositories.
    yield say.choice_scope(is_public=audience.where is not None and audience.where.visibility is Visibility.PUBLIC)
