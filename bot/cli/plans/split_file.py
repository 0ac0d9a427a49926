"""``ecos split FILE``: has the bot turn a plan file into a master issue, and waits for the draft.

It first says what would be written, and asks for confirmation.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from copy import replace
from dataclasses import dataclass

from bot.cli.client.checkout import find_github_host
from bot.cli.client.ledger import open_ledger_view
from bot.cli.client.remote import call_as_operator
from bot.cli.output.formatting import print_safe_text
from bot.cli.plans import local_neighbours
from bot.cli.plans.drafting import CommandReply, request_draft
from bot.cli.plans.file_argument import parse_file_argument
from bot.cli.terminal import require_confirmation
from bot.config.variables import NO_AGENT, PLANNER_VARIABLE
from bot.features.agents.plan_files.arguments import FileConfirmed, FileNamed, MasterIssuePreview
from bot.features.agents.plan_files.operations import PREVIEW, WRITE
from bot.features.agents.split.planner_choice import choose_planning_profile
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.record.draft import DraftAuthorKind, DraftPurpose
from bot.state.views import get_issue_ref
from bot.system.terminal import get_program_name, shell_join


@dataclass(frozen=True, slots=True)
class SplitOptions:
    """The options of ``ecos split``."""

    repositories: tuple[str, ...]
    agent: str
    yes: bool
    is_plan: bool = True
    """False with ``--no-plan``, ``--script`` or ``--copy``."""
    script: str = ""
    copy: str = ""
    looks_first: bool = False
    every: str = ""

    @property
    def last_words(self) -> tuple[str, ...]:
        """The words with which the bot's ``split`` command must end."""
        every = ("--every", self.every) if self.every else ()
        if self.copy:
            return "--copy", self.copy, *every
        if self.script:
            return "--script", self.script, *(["--look"] if self.looks_first else ()), *every
        if not self.is_plan:
            return ("--no-plan",)
        return ("--agent", self.agent) if self.agent else ()


def split_file(environment: Mapping[str, str], words: Sequence[str], options: SplitOptions) -> CommandReply:
    """Create or update the master issue of a plan file, have it split, and return the reply.

    The first of ``words`` names the file. The others are passed on to the ``split`` command.
    """
    repository = options.repositories[-1] if options.repositories else None
    file = parse_file_argument(words[0], repository, find_github_host(environment))
    file = replace(file, agent=options.agent)
    if ignored := [name for name in options.repositories if name != repository]:
        print_safe_text(
            f"A file has one master issue, so only the last --repository counts: {repository}. "
            f'For work in {", ".join(ignored)}, name it in the file, as in "{ignored[0]}: Add a table".',
            err=True,
        )
    preview = call_as_operator(environment, PREVIEW, file)
    keep_neighbours = _read_neighbours(environment, words[0], file)
    if preview.issue and not preview.is_changed:
        keep_neighbours(preview.issue)
        if should_plan_again(environment, preview.issue, options):
            return request_split(environment, preview.issue, words[1:], options, source="the file's text")
        retry_command = shell_join((get_program_name(), "split", preview.issue, *words[1:], *options.last_words))
        message = f"Nothing was written: the file is unchanged.\n\nPropose what its issue lacks: `{retry_command}`"
        return {"ok": True, "message": message, "item": preview.issue}
    for sentence in _describe_preview(file, preview):
        print_safe_text(sentence, err=True)
    if not options.yes:
        require_confirmation("Continue?", "written")
    item = call_as_operator(environment, WRITE, FileConfirmed(file, preview))
    keep_neighbours(item)
    print_safe_text(f"{item} is the file's master issue.", err=True)
    if_empty = "The issue is updated. The file has no new work." if preview.issue else ""
    return request_split(environment, item, words[1:], options, source="the file's text", if_empty=if_empty)


def _read_neighbours(environment: Mapping[str, str], argument: str, file: FileNamed) -> Callable[[str], None]:
    """Read the neighbours of a local file if an agent plans. Return a function that keeps them for a master issue."""
    if not (file.local and choose_planning_profile(environment.get(PLANNER_VARIABLE, ""), file.agent)):
        return lambda _: None
    neighbours = local_neighbours.collect_neighbours(argument, file.home)
    return lambda item: local_neighbours.keep_neighbours(environment, item, neighbours)


def should_plan_again(environment: Mapping[str, str], item: str, options: SplitOptions) -> bool:
    """Tell whether ``item`` has an unedited draft from its outline, although a planner was or is asked for.

    So it is if the draft was made with another choice of ``--no-plan``, ``--script`` or ``--every``,
    or if a new preview may have found something else.
    """
    wants_agent = options.agent not in ("", NO_AGENT)
    with open_ledger_view(environment) as ledger:
        return any(
            (draft.is_plan, draft.script, draft.every or "") != (options.is_plan, options.script, options.every)
            or bool(options.copy or options.looks_first)
            or (draft.engine is DraftAuthorKind.TEMPLATE and (draft.fault or wants_agent))
            for draft in OPEN_DRAFTS.of(ledger.state).values()
            if draft.purpose is DraftPurpose.SPLIT and draft.body
            if not (draft.edits or draft.edited_at)
            if str(get_issue_ref(ledger.state, draft.item)) == item
        )


def request_split(
    environment: Mapping[str, str],
    item: str,
    feedback: Sequence[str],
    options: SplitOptions,
    *,
    source: str,
    if_empty: str = "",
) -> CommandReply:
    """Have the master issue ``item`` split, which was just written from ``source``, and return the reply."""
    words = ("split", item, *feedback, *options.last_words)
    reply = request_draft(environment, words, if_empty=if_empty)
    if not reply["ok"]:
        retry_command = shell_join((get_program_name(), "split", item, *options.last_words))
        note = f"{item} has {source}, but no new draft.\n\nRetry: `{retry_command}`"
        reply["message"] = f"{reply['message']}\n\n{note}"
    return {**reply, "item": item}


def _describe_preview(file: FileNamed, preview: MasterIssuePreview) -> Iterator[str]:
    """Yield sentences that say what ecos will write for ``file``, and who will then be able to read its text."""
    if preview.issue:
        yield f"The file has changed. ecos will update {preview.issue}, and propose what is new."
    else:
        yield f'ecos will open the master issue "{preview.title}" in {preview.repository}, and propose its issues.'
    if preview.is_cut:
        yield "The file is too long: the issue gets only the beginning of its outline."
    elif preview.is_outline:
        yield "The file is too long: the issue gets only its outline."
    if preview.is_outline:
        yield "ecos splits the whole text, and each issue quotes its part."
    kind = "local" if file.local else "private"
    if preview.new_readers == "everybody":
        yield f"{preview.repository} is public: the text of this {kind} file will become public."
    elif preview.new_readers:
        yield f"All who can read {preview.repository} will see the text of this {kind} file."
