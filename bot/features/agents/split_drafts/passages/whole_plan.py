"""Builds the whole text of a plan, in which passages are counted. Pure.

It is the description of the master issue, line for line. If that was made from a file, the lines that were left
out or escaped are put back as the file has them. What people changed in the issue counts. If the description
is empty or has only commands, the title is the plan.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

from bot.basics.vocabulary import IssueId
from bot.features.agents.split_drafts.passages import footer
from bot.features.agents.split_drafts.passages.file_text import restore_file_lines
from bot.features.agents.split_drafts.passages.tables import STORED_FILES, PlanVersion
from bot.github.own.seal import find_seal
from bot.orchestrator.say.audience import Audience
from bot.record.text import TextLookup
from bot.state.model import State
from bot.state.own_texts import is_users_description
from bot.text.bot_address import is_addressed_to_bot
from bot.text.hidden_markup.removal import strip_hidden_markup
from bot.text.hidden_text import blank_hidden_text, mark_block_quotes_in_place
from bot.text.markdown.blocks import find_line_number, normalize_newlines
from bot.text.plan.source_mark import parse_source_file_mark
from bot.text.section import strip_sections


@dataclass(frozen=True)
class WholePlan:
    """The whole text of a plan. All line numbers count from 1."""

    text: str
    """The text with line feeds, and without hidden text, ecos's sections and its footers."""
    description: str
    """What people wrote in the master issue. The offsets of the plan's entries refer to it."""
    line_by_description_line: Mapping[int, int]
    """For the number of each line of ``description``, the number of that line in ``text``."""
    is_outline: bool = False
    """Whether the description is only the outline of a file."""
    lacks_file: bool = False
    """Whether ``text`` is only that outline too, since the file's text is erased or was never stored."""

    @cached_property
    def lines(self) -> Sequence[str]:
        return self.text.split("\n")

    @property
    def text_for_agents(self) -> str:
        """The text with its block quotes marked as untrusted. Each line keeps its number."""
        return mark_block_quotes_in_place(self.text)

    def find_line_at(self, offset: int) -> int:
        """Return the number in ``text`` of the line at ``offset`` in the description, such as an entry's start."""
        return self.line_by_description_line[find_line_number(self.description, offset) + 1]


def read_whole_plan(plan: IssueId, audience: Audience) -> WholePlan:
    """Return the whole text of ``plan`` as it is now. The caller checks whether an agent may read the description."""
    return read_plan_version(plan, get_plan_version(plan, audience.state), audience.state, audience.words)


def get_plan_version(plan: IssueId, state: State) -> PlanVersion:
    snapshot = state.items.get(plan)
    file = STORED_FILES.of(state).get(plan)
    return PlanVersion(snapshot.body, file, snapshot.title) if snapshot else PlanVersion(None, file)


def read_plan_version(plan: IssueId, version: PlanVersion, state: State, get_text: TextLookup) -> WholePlan:
    """Return the whole text of one version of ``plan``. What is erased is missing from it."""
    return build_whole_plan(version, get_text, is_users_own=is_users_description(plan, state, get_text))


def build_whole_plan(version: PlanVersion, get_text: TextLookup, *, is_users_own: bool) -> WholePlan:
    """Build a plan's whole text from its stored texts. Another person's loses the markup that GitHub does not show."""
    description = strip_sections(get_text(version.description) if version.description else None)
    seal = find_seal(description)
    unsealed = seal.before[: seal.note_span.start] + seal.after if seal else description
    shown = unsealed if is_users_own else strip_hidden_markup(unsealed)
    lines = blank_hidden_text(normalize_newlines(shown)).split("\n")
    is_erased = version.description is not None and get_text(version.description) is None
    if version.title and not is_erased and all(not line.strip() or is_addressed_to_bot(line, "ecos") for line in lines):
        title = blank_hidden_text(get_text(version.title) or "")
        lines = [title, *("" for _ in lines[1:])]
    numbered: Sequence[tuple[int | None, str]] = [*enumerate(lines, start=1)]
    is_outline = False
    stored_text = None
    if mark := parse_source_file_mark(description):
        if footers := [index for index, line in enumerate(lines) if footer.FOOTER_LINE.match(line)]:
            is_outline = footer.OUTLINE_NOTE.search(lines[footers[-1]]) is not None
            lines[footers[-1]] = ""
        file = version.file
        stored_text = get_text(file.text) if file and file.version == mark.version else None
        numbered = [*restore_file_lines(lines, stored_text or "")]
    return WholePlan(
        text="\n".join(line for _, line in numbered).rstrip(),
        description=description,
        line_by_description_line={origin: number for number, (origin, _) in enumerate(numbered, start=1) if origin},
        is_outline=is_outline,
        lacks_file=is_outline and stored_text is None,
    )
