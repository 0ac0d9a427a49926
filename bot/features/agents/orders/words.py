"""Chooses the words of a round's issues, and keeps them as the text of a proposal. Pure."""

from collections.abc import Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, Language, RepoId
from bot.crews.brief import Brief
from bot.crews.proposal import MAX_PROPOSED_TITLE_LENGTH
from bot.features.agents.batches.remarks import read_warned_repositories
from bot.features.agents.orders.texts import TEXTS
from bot.features.agents.proposals import comment
from bot.features.agents.proposals.flaws import ProposalFlaw
from bot.features.agents.proposals.names import resolve_repository_name
from bot.features.agents.proposals.text_check import TextChecker
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftPurpose
from bot.state.feature_tables.orders import Order
from bot.text.plain import to_plain_line

ENTRY_KEY = "N1"


class RoundWords(Record):
    """The title and body of each issue of a round."""

    title: str
    body: str = ""

    def __str__(self) -> str:
        return f"{self.title}\n\n{self.body}"

    def render_proposal(self) -> str:
        """Render a proposal with one entry, from which the issues are filed."""
        issue = comment.WrittenIssue(
            key=ENTRY_KEY, title=self.title, repository="", skills=(), needs=(), lines=(), body=self.body
        )
        row = comment.render_checklist_row(issue, ticked=True)
        return f"{row}\n\n{comment.render_issue_block(issue, (), Language.ENGLISH)}"


def choose_words(plan: IssueId, order: Order, repos: Sequence[RepoId], audience: Audience) -> RoundWords:
    """Return the approved words, or ecos's own if those are erased, or may not be shown in all of ``repos``.

    ``audience`` is that of ``plan``. If no issue was approved with the order, the words are the plan's title then.
    """
    proposal = (order.proposal and audience.words(order.proposal)) or ""
    title = (order.title and audience.words(order.title)) or ""
    entries = (issue for issue in comment.parse_proposal(proposal).issues if issue.key == order.entry)
    entry = next(entries, None)
    words = (
        RoundWords(entry.title, entry.body) if entry else RoundWords(to_plain_line(title, MAX_PROPOSED_TITLE_LENGTH))
    )
    if words.title and _may_show_words(words, proposal, plan, repos, audience):
        return words
    own_title = TEXTS[audience.language].own_title(script=order.script, path=order.copy.path if order.copy else "")
    return RoundWords(str(own_title)[:MAX_PROPOSED_TITLE_LENGTH])


def _may_show_words(
    words: RoundWords, proposal: str, plan: IssueId, repos: Sequence[RepoId], audience: Audience
) -> bool:
    """Return whether the readers of each repository see ``plan`` or were named in its ``proposal``, and whether
    ``words`` name no repository that is hidden from them.
    """
    assert audience.where is not None
    state = audience.state
    warned = {resolve_repository_name(name, audience) for name in read_warned_repositories(proposal)}
    readers = {repo: Audience(state, audience.words, "", state.repositories[repo].snapshot) for repo in repos}
    if not all(repo in warned or readers[repo].can_see_item(plan) for repo in repos):
        return False
    brief = Brief(DraftPurpose.SPLIT, plan, "", "", audience.where.visibility, audience.language, (), ())
    checker = TextChecker(brief, audience, lambda _text, _repo: False, by_model=False)
    return ProposalFlaw.HIDDEN_NAME not in checker.find_flaws(str(words), *readers.values())
