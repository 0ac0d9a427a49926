"""Chooses the words of an occurrence's issues, and keeps them as the text of a draft. Pure."""

from collections.abc import Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, Language, RepoId
from bot.crews.brief import Brief
from bot.crews.split_draft import MAX_PROPOSED_TITLE_LENGTH
from bot.features.agents.batches.notes import read_warned_repositories
from bot.features.agents.recurring_changes.texts import TEXTS
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.flaws import DraftFlaw
from bot.features.agents.split_drafts.names import resolve_repository_name
from bot.features.agents.split_drafts.text_check import TextChecker
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftPurpose
from bot.state.feature_tables.recurring_changes import RecurringChange
from bot.text.plain import to_plain_line

ENTRY_KEY = "N1"


class OccurrenceWords(Record):
    """The title and body of each issue of an occurrence."""

    title: str
    body: str = ""

    def __str__(self) -> str:
        return f"{self.title}\n\n{self.body}"

    def render_draft(self) -> str:
        """Render a draft with one entry, from which the issues are filed."""
        issue = comment.WrittenIssue(
            key=ENTRY_KEY, title=self.title, repository="", skills=(), needs=(), lines=(), body=self.body
        )
        row = comment.render_checklist_row(issue, ticked=True)
        return f"{row}\n\n{comment.render_issue_block(issue, (), Language.ENGLISH)}"


def choose_words(
    plan: IssueId, recurring_change: RecurringChange, repos: Sequence[RepoId], audience: Audience
) -> OccurrenceWords:
    """Return the approved words, or ecos's own if those are erased, or may not be shown in all of ``repos``.

    ``audience`` is that of ``plan``. If no issue was approved with the order, the words are the plan's title then.
    """
    split_draft = (recurring_change.proposal and audience.words(recurring_change.proposal)) or ""
    title = (recurring_change.title and audience.words(recurring_change.title)) or ""
    entries = (issue for issue in comment.parse_split_draft(split_draft).issues if issue.key == recurring_change.entry)
    entry = next(entries, None)
    words = (
        OccurrenceWords(entry.title, entry.body)
        if entry
        else OccurrenceWords(to_plain_line(title, MAX_PROPOSED_TITLE_LENGTH))
    )
    if words.title and _may_show_words(words, split_draft, plan, repos, audience):
        return words
    own_title = TEXTS[audience.language].own_title(
        script=recurring_change.script, path=recurring_change.copy.path if recurring_change.copy else ""
    )
    return OccurrenceWords(str(own_title)[:MAX_PROPOSED_TITLE_LENGTH])


def _may_show_words(
    words: OccurrenceWords, split_draft: str, plan: IssueId, repos: Sequence[RepoId], audience: Audience
) -> bool:
    """Return whether the readers of each repository see ``plan`` or were named in its ``split_draft``, and whether
    ``words`` name no repository that is hidden from them.
    """
    assert audience.where is not None
    state = audience.state
    warned = {resolve_repository_name(name, audience) for name in read_warned_repositories(split_draft)}
    readers = {repo: Audience(state, audience.words, "", state.repositories[repo].snapshot) for repo in repos}
    if not all(repo in warned or readers[repo].can_see_item(plan) for repo in repos):
        return False
    brief = Brief(DraftPurpose.SPLIT, plan, "", "", audience.where.visibility, audience.language, (), ())
    checker = TextChecker(brief, audience, lambda _text, _repo: False, by_model=False)
    return DraftFlaw.HIDDEN_NAME not in checker.find_flaws(str(words), *readers.values())
