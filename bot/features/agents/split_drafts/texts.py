"""Defines and renders the messages about splits."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import ClassVar

from bot.basics.record import Record
from bot.basics.vocabulary import DraftId, IssueId, RepoId
from bot.crews.split_draft import (
    MAX_PROPOSED_BODY_LENGTH,
    MAX_PROPOSED_DEPENDENCIES,
    MAX_PROPOSED_ISSUES,
    MAX_PROPOSED_TITLE_LENGTH,
)
from bot.features.agents.split_drafts.comment import join_field_names
from bot.features.agents.split_drafts.earlier_work.waits import describe_waits
from bot.features.agents.split_drafts.facts import SPLITS, SplitPart, list_awaited_parts
from bot.features.plans.drafts.messages import PlanFeedbackNeedsModel
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_message
from bot.record.kind import kind
from bot.record.link import Link
from bot.record.message import Message
from bot.record.text import Span
from bot.text.escape import quote_as_code
from bot.text.templates import Markdown, MessageTemplates
from bot.work.endings import find_reason_to_leave_out
from bot.work.texts import describe_left_out

TEXTS = MessageTemplates(__file__)


class SplitMistake(Record):
    """One reason why the draft of a split cannot be approved."""

    key: str
    """The key of the proposed issue that has the mistake, or empty if there is none."""
    what: str
    """The kind of mistake, as an entry of the macro ``problem``."""
    item: IssueId | None = None
    words: Span | None = None
    """The span of the wrong value in the draft."""
    repo: RepoId | None = None
    """The repository of a batch that has the mistake."""


@kind("split-refused")
class SplitRefused(Message):
    """Says which mistakes prevent the approval of a split. The draft stays open."""

    failed: ClassVar[bool] = True

    draft: DraftId
    mistakes: tuple[SplitMistake, ...]

    def render(self, audience: Audience) -> str:
        rows = [render_mistake(mistake, audience) for mistake in self.mistakes]
        return TEXTS[audience.language].refused(draft=self.draft, rows=rows)


@kind("empty-plan-closed")
class EmptyPlanClosed(Message):
    """Says that ecos closes a master issue that it opened, since the split found no work."""

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].empty_plan_closed()


@kind("split-not-begun")
class SplitNotBegun(Message):
    """Says that the item cannot be split, since it is not an open issue."""

    failed: ClassVar[bool] = True

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].not_begun()


@kind("split-undoing")
class SplitUndoing(Message):
    """Says that ecos has begun to undo the split of ``item``."""

    draft: DraftId
    item: IssueId
    filed: tuple[IssueId, ...]
    """The issues that the split has filed so far."""
    only_links: bool = False
    ends_order: bool = False

    def render(self, audience: Audience) -> str:
        names = Markdown(", ").join(map(audience.render_item_link, self.filed))
        return TEXTS[audience.language].undoing(
            draft=self.draft,
            names=names,
            name=audience.render_item_link(self.item),
            only_links=self.only_links,
            ends_order=self.ends_order,
        )


@kind("split-reported")
class SplitReported(Message):
    """Reports what became of each part of a split, once it has been filed or undone."""

    waits: ClassVar[bool] = True

    draft: DraftId
    parts: tuple[SplitPart, ...]
    undone: bool = False
    untracked: bool = False
    """Whether the plan is not a master issue."""
    links: tuple[Link, ...] = ()
    """The dependencies between existing issues that were linked, or unlinked if the split is ``undone``."""

    def render(self, audience: Audience) -> str:
        texts = TEXTS[audience.language]
        rows: list[Markdown] = []
        if self.undone:
            rows += (
                texts.undone_part(name=audience.render_item_link(part.item), closed=part.closed)
                for part in self.parts
                if part.item
            )
        else:
            rows += _render_filed_entries(self.parts, audience)
        for link in self.links:
            if audience.can_see_item(link.source) and audience.can_see_item(link.target):
                waiting = audience.render_item_link(link.source)
                blocker = audience.render_item_link(link.target)
                rows.append(texts.linked(waiting=waiting, blocker=blocker, undone=self.undone))
        if not self.undone:
            plans = [plan for plan, split in SPLITS.of(audience.state).items() if split.draft == self.draft]
            needs = {part.entry: part.waits_for for part in self.parts if part.item}
            rows += describe_waits(needs, plans, audience, is_proposed=False)
        return texts.reported(
            draft=self.draft,
            rows=rows,
            undone=self.undone,
            any=any(part.item for part in self.parts),
            links=bool(self.links),
            untracked=self.untracked,
            is_revert=any(part.revert for part in self.parts),
        )


def render_split_problem(
    key: str, problem_name: str, item: IssueId | None, audience: Audience, value_span: Span | None = None
) -> Markdown:
    """Render the sentence for one problem of the proposed issue ``key``, with the wrong value if its span is given."""
    text = audience.words(value_span.text) if value_span else None
    return TEXTS[audience.language].problem(
        key=key,
        what=problem_name,
        name=audience.render_item_link(item) if item and audience.can_see_item(item) else "",
        said=Markdown(quote_as_code(text[value_span.start : value_span.end])) if value_span and text else "",
        fields=join_field_names(audience.language),
        most=MAX_PROPOSED_DEPENDENCIES if problem_name == "too-many-dependencies" else MAX_PROPOSED_ISSUES,
        title=MAX_PROPOSED_TITLE_LENGTH,
        body=MAX_PROPOSED_BODY_LENGTH,
    )


def render_mistake(mistake: SplitMistake, audience: Audience) -> Markdown:
    key = _name_entry(mistake.key, mistake.repo, audience)
    return render_split_problem(key, mistake.what, mistake.item, audience, mistake.words)


def _name_entry(key: str, repo: RepoId | None, audience: Audience) -> str:
    if repo is None or not audience.can_name_repo(repo):
        return key
    name = audience.render_repo_name(repo)
    return Markdown(f"{key} ({name})") if key else name


def _render_filed_entries(parts: Sequence[SplitPart], audience: Audience) -> Iterator[Markdown]:
    """Yield a row with the issues of each entry, and one for each reason why some were not filed."""
    texts = TEXTS[audience.language]
    for entry, group in groupby(parts, key=lambda part: part.entry):
        own_parts = [*group]
        if names := Markdown(", ").join(audience.render_item_link(part.item) for part in own_parts if part.item):
            yield texts.filed_part(key=entry, name=names, unticked=", ".join(own_parts[0].unticked))
        without_issue = (part.repo for part in own_parts if part.item is None and part.is_in_batch)
        left_out = {repo for repo in without_issue if find_reason_to_leave_out(repo, audience.state)}
        yield from describe_left_out(left_out, audience.work, audience.language)
        unfiled = defaultdict[bool, list[RepoId]](list)
        for part in own_parts:
            if part.item is None and part.repo not in left_out:
                waits = any(earlier.item is None for earlier in list_awaited_parts(part, parts))
                unfiled[waits] += [part.repo] if part.is_in_batch and audience.can_name_repo(part.repo) else []
        for waits, repos in unfiled.items():
            yield texts.unfiled_part(
                key=entry, waits=waits, names=Markdown(", ").join(map(audience.render_repo_name, repos))
            )


def explain_splits(item: IssueId, audience: Audience) -> Iterator[str]:
    """Yield sentences on the last split of ``item``, and on the split that ``item`` comes from."""
    texts = TEXTS[audience.language]
    splits = SPLITS.of(audience.state)
    if (split := splits.get(item)) is not None:
        yield texts.was_split(
            draft=split.draft, login=split.by.login, undone=split.undone.login if split.undone else ""
        )
    for plan in sorted(parent for parent in audience.work.find_parents(item) if parent in splits):
        if any(part.item == item for part in splits[plan].parts):
            split = splits[plan]
            yield texts.from_split(name=audience.render_item_link(plan), draft=split.draft, login=split.by.login)


@render_message.register
def _render_plan_feedback_needs_model(message: PlanFeedbackNeedsModel, audience: Audience) -> str:
    return TEXTS[audience.language].feedback_needs_model(is_sandbox=audience.state.is_sandbox)
