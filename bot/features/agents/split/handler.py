"""Handles the command `/ecos split`. Pure."""

from bot.basics.vocabulary import ItemKind, ItemState
from bot.commands.arguments import ArgumentSlot
from bot.features.agents.split_drafts.texts import SplitNotBegun
from bot.features.plans.drafts.commands import Docs, Split
from bot.features.plans.drafts.handlers import handle_docs, locate_feedback
from bot.features.plans.drafts.needs import list_other_target_repos
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    resolve_command_item,
)
from bot.orchestrator.inputs.situation import Situation
from bot.record.draft import DraftPurpose
from bot.record.message import MistakeNoted
from bot.record.observed import LateCommandSkipReason


def _handle_split(command: Split, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Handle `/ecos split` by requesting a draft of a split. Only an open issue can be split."""
    item = resolve_command_item(command.issue, ArgumentSlot.ISSUE, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    snapshot = situation.known.items[item]
    if (snapshot.kind, snapshot.state) != (ItemKind.ISSUE, ItemState.OPEN):
        return CommandAnswer(SplitNotBegun())
    feedback = locate_feedback(command.wish, speaker)
    return handle_docs(
        Docs(DraftPurpose.SPLIT, command.issue, agent=command.agent),
        speaker,
        situation,
        feedback=feedback,
        repositories=tuple(locate_feedback(value, speaker) for value in command.repositories),
        is_plan=command.is_plan,
        script=command.script,
        copy=locate_feedback(command.copy, speaker),
        looks_first=command.looks_first,
        every=command.every,
    )


def _describe_split_subject(command: Split) -> CommandSubject:
    """Say that a `/ecos split` which is read late does not run if its issue was closed or edited since."""
    return CommandSubject((command.issue,), (LateCommandSkipReason.CLOSED, LateCommandSkipReason.EDITED))


COMMAND_HANDLER = CommandHandler(
    Split, _handle_split, elsewhere=list_other_target_repos, in_sequence=True, subject=_describe_split_subject
)
