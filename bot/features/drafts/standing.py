"""Reads a section from the issue on GitHub."""

from bot.features.drafts.facts import ASPECTS
from bot.features.drafts.proposal_check import flaw_of
from bot.features.drafts.table import Section
from bot.github.fields import Fields
from bot.github.reader import ABSENT, good, item_call, spoken
from bot.orchestrator.runtime.context import Context
from bot.record.draft import Purpose
from bot.text.section import digest, section_in
from bot.vocabulary import IssueId, IssueRef


async def standing_text(item: IssueId, purpose: Purpose, section: Section, context: Context) -> str:
    """The section as the issue shows it, so that people's changes stay; as approved if it is not written yet."""
    aspect = ASPECTS[purpose]
    approved = context.words(section.body) or ""
    own, home = context.state.own.get((item, aspect)), context.state.repositories[item.repo]
    written = own is not None and own.text == digest(approved)
    if home.installation is None or (approved and not written):
        return approved
    call = item_call(home.installation, IssueRef(home.snapshot.name, item.number))
    answer = spoken(await context.send(call), "an item")
    if answer.status in ABSENT:
        return approved
    issue = Fields.of(good(answer, "an item").body, "an item")
    standing = section_in(issue.text("body") if issue.has("body") else "", aspect)
    if standing is None:
        return ""
    return approved if flaw_of(standing.content) else standing.content.strip()
