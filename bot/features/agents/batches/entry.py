"""Makes the one entry of a split without planning: the plan's own words, for each chosen repository. Pure."""

from collections.abc import Iterator, Mapping, Sequence
from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import RepoId
from bot.crews.brief import Brief
from bot.crews.split_draft import (
    MAX_PROPOSED_BODY_LENGTH,
    MAX_PROPOSED_ISSUES,
    MAX_PROPOSED_TITLE_LENGTH,
    Passage,
    ProposedIssue,
)
from bot.features.agents.split_drafts.flaws import DraftFlaw
from bot.features.agents.split_drafts.names import may_file_for_plan
from bot.features.agents.split_drafts.passages.whole_plan import read_whole_plan
from bot.features.agents.split_drafts.repositories import list_chosen_repositories
from bot.features.agents.split_drafts.text_check import TextChecker
from bot.features.agents.split_drafts.verified import CheckedIssue
from bot.orchestrator.say.audience import Audience
from bot.record.previews import CopyState, Sighting
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.text.bot_address import is_addressed_to_bot
from bot.text.escape import format_code_block, format_inline_code
from bot.text.hidden_text import strip_invisible_characters
from bot.text.plain import to_plain_line
from bot.work.batches import has_batch_ended
from bot.work.endings import find_reason_to_leave_out, is_dropped

_ROOM_FOR_FENCES = 20
_FLAWS_OF_PROSE = {DraftFlaw.MARKUP, DraftFlaw.MENTION, DraftFlaw.UNKNOWN_ITEM}
"""The flaws that the same words do not have as code."""


@dataclass(frozen=True, slots=True)
class BatchForm:
    """How the issues of a batch are done, if no agent does them."""

    script: str = ""
    copy: str = ""
    """The source, with its commit."""
    overwrites: Mapping[RepoId, Sighting] = field(default_factory=dict)
    """Each copy with local changes. It gets an entry of its own, which is not ticked."""


def set_overwrites_apart(
    entry: CheckedIssue, form: BatchForm, audience: Audience
) -> Iterator[tuple[CheckedIssue, Sighting | None]]:
    """Divide ``entry`` into one for all that loses nothing, and one for each copy with local changes that still fits.

    Each of the latter comes with its sighting. A copy that is behind, and lacks removed files, is in both.
    """
    apart = {repo: form.overwrites[repo] for repo in entry.repos if repo in form.overwrites}
    together = [repo for repo in entry.repos if repo not in apart or apart[repo].copy_state is CopyState.BEHIND]
    groups: list[tuple[list[RepoId], Sighting | None]] = [(together, None)] if together else []
    groups += (([repo], sighting) for repo, sighting in apart.items())
    for number, (repos, sighting) in enumerate(groups[:MAX_PROPOSED_ISSUES], start=1):
        issue = replace(entry.issue, key=f"N{number}", repository=_join_names(repos, audience))
        yield replace(entry, issue=issue, repo=repos[0], further_repos=tuple(repos[1:])), sighting


def _join_names(repos: Sequence[RepoId], audience: Audience) -> str:
    return ", ".join(str(audience.render_repo_name(repo)) for repo in repos)


def build_entry(brief: Brief, audience: Audience) -> CheckedIssue | None:
    """Return the entry, or None if no repository is left for it. Its texts are not verified."""
    repos = _list_repos_without_work(brief, audience)
    if not repos:
        return None
    checker = TextChecker(brief, audience, lambda _text, _repo: False, by_model=False)
    readers = [
        Audience(audience.state, audience.words, "", audience.state.repositories[repo].snapshot) for repo in repos
    ]

    def needs_quoting(words: str) -> bool:
        return not _FLAWS_OF_PROSE.isdisjoint(checker.find_flaws(words, *readers))

    lines = read_whole_plan(brief.target, audience).lines
    body = "\n".join(line for line in lines if not is_addressed_to_bot(line, "ecos"))
    body = strip_invisible_characters(body).strip()
    room = MAX_PROPOSED_BODY_LENGTH - _ROOM_FOR_FENCES
    if len(body) > room:  # Its passage has the rest.
        body = f"{body[:room]}…"
    title = to_plain_line(audience.get_title_text(brief.target) or body, MAX_PROPOSED_TITLE_LENGTH - _ROOM_FOR_FENCES)
    issue = ProposedIssue(
        key="N1",
        repository=_join_names(repos, audience),
        title=format_inline_code(title) if needs_quoting(title) else title,
        body=format_code_block(body) if needs_quoting(body) else body,
        skills=(),
        needs=(),
        quote="",
        lines=tuple(line.id for line in brief.theory),
        passages=(Passage(1, len(lines)),),
    )
    return CheckedIssue(issue, repos[0], after=(), waits_for=(), further_repos=tuple(repos[1:]))


def _list_repos_without_work(brief: Brief, audience: Audience) -> list[RepoId]:
    """List the chosen repositories, or else the plan's own, in which the plan has no issue yet.

    The issues of a batch that has ended do not count, so the same command begins a new round.
    """
    state = audience.state
    plan = brief.target
    earlier_occurrences = BATCH_ISSUES.of(state) if has_batch_ended(plan, state) else ()
    parts = (part for part in audience.work.find_parts(plan) if part not in earlier_occurrences)
    covered = {part.repo for part in parts if not is_dropped(part, state)}
    return [
        repo
        for repo in list_chosen_repositories(brief, audience) or [plan.repo]
        if repo not in covered and may_file_for_plan(repo, plan.repo, state, is_chosen=True)
        if not find_reason_to_leave_out(repo, state)
    ]
