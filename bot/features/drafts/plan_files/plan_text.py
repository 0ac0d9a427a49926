"""Turns the text of a plan file into the title and text of its master issue, or refuses it. Pure."""

import re
from pathlib import PurePosixPath

from bot.features.drafts.plan_files.arguments import PlanText
from bot.features.drafts.plan_files.defusing import defuse, defuse_title
from bot.features.drafts.plan_files.refusal import FileRefused, Reason
from bot.features.drafts.plan_files.shortening import cut_to_fit, fits, keep_outline
from bot.features.drafts.split.plan_header import is_plan
from bot.github.writes.marker import digest
from bot.text.hidden import without_escapes
from bot.text.markdown.document import Block
from bot.text.markdown.lists import find_heading_level, show_piece
from bot.text.markdown.reader import read
from bot.text.plain import plain
from bot.text.plan.front_matter import read_front_matter
from bot.text.secrets import Secrets

TITLE_LIMIT = 200
LONGEST_TITLE = 256
"""Code points of a title in the file, and the most that GitHub takes."""
_MARKS = re.compile(
    r"^[ \t\xa0]*(?:#{1,6}|[-+*]|[0-9]{1,9}[.)])[ \xa0]+(?:\[.\][ \xa0])?", re.MULTILINE
)
"""Those that begin a heading or an entry. A French keyboard easily puts a no-break space there, which voids them."""


def build_plan_text(path: str, content: str) -> PlanText:
    """``path`` has slashes, and ``content`` line feeds. Raises UserMistake if it is no plan."""
    content = Secrets().mask(without_escapes(content))
    content = _MARKS.sub(lambda marks: marks[0].replace("\xa0", " "), content)
    text = defuse(content)
    version = digest(text)
    is_outline = not fits(text)
    if is_outline:
        text = keep_outline(text)
    is_cut = not fits(text)
    if is_cut:
        text = defuse(cut_to_fit(text))
    if not is_plan(text):
        raise FileRefused(
            path,
            Reason.NO_PLAN,
            "it does not look like a plan. A plan has a checklist, or a table or numbered steps "
            'under a heading such as "Tasks". Templates and records of decisions are not plans',
        )
    title = plain(defuse_title(_choose_title(PurePosixPath(path), content)), LONGEST_TITLE)
    return PlanText(title, text, version, is_outline, is_cut)


def _choose_title(path: PurePosixPath, content: str) -> str:
    """Tools call each plan ``tasks.md`` and give it the same heading, so its folder is its name."""
    front_matter = read_front_matter(content)
    if title := plain(front_matter.get("title"), TITLE_LIMIT):
        return title
    if path.stem == "tasks" and path.parent.name:
        return plain(path.parent.name, TITLE_LIMIT)
    content = content[front_matter.span.stop :]
    for line in read(content).lines:
        if line.block is Block.HEADING and find_heading_level(line, content) == 1:
            words = "".join(show_piece(piece, content) for piece in line.pieces)
            if title := plain(words, TITLE_LIMIT):
                return title
    return plain(path.stem, TITLE_LIMIT) or "Plan"
