"""Counts the issues that a split without a model gives for a plan that has no master issue yet. Pure."""

from bot.basics.vocabulary import IssueId, TextId
from bot.features.agents.plan_files.master_issue import PlanFile, render_description
from bot.features.agents.split.without_model.unit_splitter import count_issues
from bot.features.agents.split_drafts.names import get_mention_grammar
from bot.features.agents.split_drafts.passages.file_text import encode_file_text
from bot.features.agents.split_drafts.passages.tables import PlanVersion, StoredFile
from bot.features.agents.split_drafts.passages.whole_plan import build_whole_plan
from bot.orchestrator.inputs.entries import OutlineResolver
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.plans import PLAN_ENTRIES, PlanEntries
from bot.state.model import State
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline

_UNUSED_NUMBER = -1
_DESCRIPTION = TextId("description")
_FILE_TEXT = TextId("file")


def count_issues_of_file(file: PlanFile, state: State) -> int:
    """Let the splitter count, in a scratch copy of ``state`` that has the entries of the future master issue."""
    plan = IssueId(file.target, _UNUSED_NUMBER)
    repository = state.repositories[file.target].snapshot
    texts = {_DESCRIPTION: render_description(file, None, state, pages="")}
    if file.plan.file_text:
        texts[_FILE_TEXT] = encode_file_text(file.plan.file_text, {*file.plan.omitted_lines})
    scratch = state.create_branch()
    audience = Audience(scratch, texts.get, "", repository)
    outline = read_outline(parse_markdown(texts[_DESCRIPTION]), get_mention_grammar(audience))
    entries = tuple(map(OutlineResolver(plan, repository, state).resolve_entry, outline.entries))
    PLAN_ENTRIES.put(scratch, plan, PlanEntries(_DESCRIPTION, entries), index=None)
    whole = build_whole_plan(
        PlanVersion(_DESCRIPTION, StoredFile(file.plan.version, _FILE_TEXT)), texts.get, is_users_own=True
    )
    return count_issues(plan, whole, audience)
