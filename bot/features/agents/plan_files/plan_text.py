"""Turns the text of a plan file into the title and text of its master issue, or refuses it. Pure."""

import re
from pathlib import PurePosixPath

from bot.features.agents.plan_files.arguments import PlanText
from bot.features.agents.plan_files.defusing import defuse_markdown, defuse_title
from bot.features.agents.plan_files.refusal import FileRefusalReason, FileRefused
from bot.features.agents.plan_files.shortening import MAX_PLAN_CHARS, cut_to_fit, fits_in_issue, list_outline_lines
from bot.features.agents.split.plan_header import is_plan
from bot.github.writes.marker import hash_text
from bot.text.hidden_text import strip_hidden_text, strip_terminal_escapes
from bot.text.markdown.document import BlockKind
from bot.text.markdown.lists import find_heading_level, render_piece_as_plain_text
from bot.text.markdown.reader import parse_markdown
from bot.text.plain import to_plain_line
from bot.text.plan.front_matter import read_front_matter
from bot.text.secrets import SecretScanner
from bot.text.units.goal import find_goal

MAX_FILE_TITLE_CHARS = 200
"""The maximum length of a title that is taken from the file, in code points."""
MAX_GITHUB_TITLE_CHARS = 256
"""The maximum length of a title that GitHub accepts, in code points."""
_GENERIC_TITLE = re.compile(
    r"(?:\W|implementation|plan|tasks|to.?do|prd|goal|objecti(?:ve|f)|overview|summary)*", re.IGNORECASE
)
_LINE_MARKER = re.compile(r"^[ \t\xa0]*(?:#{1,6}|[-+*]|[0-9]{1,9}[.)])[ \xa0]+(?:\[.\][ \xa0])?", re.MULTILINE)
"""Matches the marker that begins a heading or a list entry.

A French keyboard easily puts a no-break space after it, and then Markdown does not recognise it.
"""


def build_plan_text(path: str, content: str) -> PlanText:
    """Turn the ``content`` of a plan file into the title and text of its master issue, shortened if it is too long.

    ``path`` must use slashes, and ``content`` line feeds. Raises UserMistake if the file is not a plan.
    """
    content = SecretScanner().mask(strip_terminal_escapes(content))
    content = _LINE_MARKER.sub(lambda marks: marks[0].replace("\xa0", " "), content)
    plain_spaces = content.replace("\xa0", " ")
    fields_end = read_front_matter(plain_spaces).span.stop
    content = plain_spaces[:fields_end] + content[fields_end:]  # There, spaces are syntax.
    text = defuse_markdown(content)
    if not text:
        raise FileRefused(path, FileRefusalReason.NO_PLAN, "it is empty, so it does not look like a plan")
    if not is_plan(text[:MAX_PLAN_CHARS]):
        raise FileRefused(
            path,
            FileRefusalReason.NO_PLAN,
            "it does not look like a plan. A plan describes work, in prose or in a list. "
            "Templates and records of decisions are not plans",
        )
    title = to_plain_line(defuse_title(_choose_title(PurePosixPath(path), content)), MAX_GITHUB_TITLE_CHARS)
    file_text = strip_hidden_text(content).strip("\n").rstrip()
    if fits_in_issue(text):
        return PlanText(title, text, hash_text(text), file_text="" if file_text == text else file_text)
    return _shorten_plan(title, text, file_text)


def _shorten_plan(title: str, text: str, file_text: str) -> PlanText:
    """Return the plan with as much of the outline of ``text`` as fits. That is ``file_text``, defused line by line."""
    lines = text.split("\n")
    kept_lines = list_outline_lines(text)
    outline = "\n".join(lines[index] for index in kept_lines)
    is_cut = not fits_in_issue(outline)
    if is_cut:
        beginning = cut_to_fit(outline).rstrip()
        kept_lines = kept_lines[: beginning.count("\n") + 1] if beginning else []
        outline = defuse_markdown(beginning)
    return PlanText(
        title=title,
        text=outline,
        version=hash_text(outline + text),  # An issue with another outline of the file is outdated.
        is_outline=True,
        is_cut=is_cut,
        file_text=file_text,
        omitted_lines=tuple(sorted({*range(len(lines))} - {*kept_lines})),
    )


def _choose_title(path: PurePosixPath, content: str) -> str:
    """Choose the issue's title: the one in the front matter, or else the first top-level heading, or else the
    first sentence of the goal, or else the file's name.

    Some tools call each plan ``tasks.md`` and give it the same heading, so such a file is named after its
    folder.
    """
    front_matter = read_front_matter(content)
    if title := to_plain_line(front_matter.get("title"), MAX_FILE_TITLE_CHARS):
        return title
    if path.stem == "tasks" and path.parent.name:
        return to_plain_line(path.parent.name, MAX_FILE_TITLE_CHARS)
    content = strip_hidden_text(content[front_matter.span.stop :])
    goal = find_goal(content)
    heading = _read_top_heading(content[: goal.start] if goal else content)
    sentence = re.split(r"(?<!\.\w)\.(?: |$)|。", goal.words)[0] if goal else ""
    better = (front_matter.get("name"), sentence) if _GENERIC_TITLE.fullmatch(heading) else ()
    titles = (to_plain_line(words, MAX_FILE_TITLE_CHARS) for words in (*better, heading, path.stem))
    return next(filter(None, titles), "Plan")


def _read_top_heading(content: str) -> str:
    for line in parse_markdown(content).lines:
        if line.block is BlockKind.HEADING and find_heading_level(line, content) == 1:
            words = "".join(render_piece_as_plain_text(piece, content) for piece in line.pieces)
            if title := to_plain_line(words, MAX_FILE_TITLE_CHARS):
                return title
    return ""
