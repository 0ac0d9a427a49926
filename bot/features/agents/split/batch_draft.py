"""Renders the draft of a split without planning, with what a look has found and the order to repeat it. Pure."""

from collections.abc import Iterator, Sequence
from copy import replace

from bot.basics.vocabulary import IssueId, RepoId
from bot.crews.brief import Brief
from bot.features.agents.batches.copy_names import WrittenSource
from bot.features.agents.batches.entry import BatchForm
from bot.features.agents.batches.notes import warn_of_other_readers
from bot.features.agents.batches.recurring_change_block import WrittenRecurringChange, render_recurring_change_block
from bot.features.agents.batches.survey import TEXTS, Survey, describe_survey
from bot.features.agents.split.writer import RenderedDraft, render_without_planning
from bot.features.agents.split_drafts.repositories import list_chosen_repositories
from bot.features.agents.split_drafts.texts import TEXTS as SPLIT_TEXTS
from bot.features.plans.drafts.table import Draft
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftAuthorKind
from bot.text.templates import Markdown


def render_batch_draft(brief: Brief, draft: Draft, survey: Survey | None, audience: Audience) -> RenderedDraft:
    """Render the draft. After a look, only the repositories in which something would change get an issue."""
    language = audience.language
    source = survey.look.source if survey else None
    written_source = (
        WrittenSource(_get_full_name(source.repo, audience), source.path, source.commit) if source else None
    )
    chosen = survey.repos if survey else list_chosen_repositories(brief, audience) or [draft.item.repo]
    paragraphs: list[str] = [TEXTS[language].by_copy()] if source else []
    paragraphs += describe_survey(survey, audience) if survey else [SPLIT_TEXTS[language].without_planning()]
    paragraphs += _describe_recurring_change(draft, written_source, chosen, audience)
    opening = Markdown("\n\n".join(paragraphs))
    form = BatchForm(draft.script)
    if survey:
        overwrites = {sighting.repo: sighting for sighting in survey.copies_to_tick}
        form = BatchForm(draft.script, str(written_source or ""), overwrites)
        affected = dict.fromkeys((*(sighting.repo for sighting in survey.safe_changes), *overwrites))
        brief = replace(brief, chosen_repositories=tuple(_get_full_name(repo, audience) for repo in affected))
    if survey is None or survey.has_changes:
        proposal = render_without_planning(brief, form, opening, audience)
    else:
        text = f"## {SPLIT_TEXTS[language].title()}\n\n{TEXTS[language].only_order()}\n\n{opening}"
        proposal = RenderedDraft(text, DraftAuthorKind.TEMPLATE, None)
    left_out = (*survey.unseen, *survey.forbidden, *(row.repo for row in survey.failures)) if survey else ()
    named = {*chosen, *left_out, *([source.repo] if source else ())}
    return replace(proposal, cites=tuple(sorted({*proposal.cites, *(IssueId(repo, 0) for repo in named)})))


def _describe_recurring_change(
    draft: Draft, source: WrittenSource | None, repos: Sequence[RepoId], audience: Audience
) -> Iterator[str]:
    if draft.every is None:
        return
    names = ", ".join(_get_full_name(repo, audience) for repo in repos)
    newest_version = str(WrittenSource(source.repository, source.path)) if source else ""
    yield TEXTS[audience.language].order(period=draft.every.value)
    yield render_recurring_change_block(
        WrittenRecurringChange(draft.every.value, draft.script, newest_version, names), audience.language
    )
    yield from warn_of_other_readers("", repos, draft.item, audience)


def _get_full_name(repo: RepoId, audience: Audience) -> str:
    return str(audience.state.repositories[repo].snapshot.name)
