"""Gives a pull request the title that a later agent proposes: that of a repair, or of an issue that joins it."""

from dataclasses import dataclass

from bot.basics.vocabulary import IssueRef, Language
from bot.runner.git.workspace import Workspace
from bot.runner.parts import RunnerParts
from bot.runner.publishing.names import clean_name, mark_own_title, may_replace_title
from bot.runner.publishing.pushed_work import sanitize_text
from bot.runner_api.agent_tools import ContextReport
from bot.runner_api.runs import AttemptSpec
from bot.text.templates import MessageTemplates

_TEXTS = MessageTemplates(__file__)


@dataclass(frozen=True, slots=True)
class NewTitle:
    """A proposed title that ``pull`` does not have yet."""

    pull: IssueRef
    title: str
    description: str
    is_allowed: bool


async def find_new_title(
    parts: RunnerParts, spec: AttemptSpec, workspace: Workspace, context: ContextReport
) -> NewTitle | None:
    """Return the title that this attempt proposes, if it is new. Raises Outage."""
    title = clean_name(sanitize_text(parts, spec, workspace, workspace.get_intent(spec.repair_number).title))
    number = spec.pull_request if spec.repair_number else spec.joint and spec.joint.pull_request
    if not (title and number) or spec.is_persons_pull:
        return None
    pull = IssueRef(workspace.ref.repo, number)
    shown = await parts.pulls.read_texts(pull)
    if shown.title == title:
        return None
    description = shown.body or ""
    is_allowed = may_replace_title(spec, context, title=shown.title, description=description, new_title=title)
    return NewTitle(pull, title, description, is_allowed)


async def rename_pull(parts: RunnerParts, spec: AttemptSpec, workspace: Workspace, context: ContextReport) -> str:
    """Set the proposed title, if there is one and that is allowed, and say what happened. Raises Outage.

    Call this before a push, whose checks may read the title.
    """
    new = await find_new_title(parts, spec, workspace, context)
    if new is None:
        return ""
    texts = _TEXTS[Language(spec.language)]
    if not new.is_allowed:
        return str(texts.title_kept(title=new.title))
    marked = mark_own_title(new.description, new.title)
    await parts.pulls.write_description(new.pull, marked, new.description, title=new.title)
    return str(texts.renamed(title=new.title))
