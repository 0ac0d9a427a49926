"""Turns the text of a plan file into the title and text of its master issue, or refuses it. Pure."""

import re
from pathlib import PurePosixPath

from bot.errors import UserMistake
from bot.features.drafts.plan_files.arguments import PlanText
from bot.features.drafts.plan_files.defusing import defuse
from bot.features.drafts.plan_files.shortening import cut_to_fit, fits, keep_outline
from bot.github.writes.marker import digest
from bot.text.markdown.document import Block
from bot.text.markdown.lists import find_heading_level, show_piece
from bot.text.markdown.reader import read
from bot.text.outline import read_outline
from bot.text.plain import plain
from bot.text.relations import grammar

TITLE_LIMIT = 200
_TITLE_FIELD = re.compile(
    r"\A---\n(?:(?!---\n).*\n)*?title:[ \t]*[\"']?(?P<title>.*?\w.*?)[\"']?[ \t]*\n"
)


def build_plan_text(path: str, content: str) -> PlanText:
    """``path`` has slashes, and ``content`` line feeds. Raises UserMistake if it is no plan."""
    text = defuse(content)
    version = digest(text)
    is_outline = not fits(text)
    if is_outline:
        text = keep_outline(text)
    is_cut = not fits(text)
    if is_cut:
        text = defuse(cut_to_fit(text))
    if not is_plan(text):
        raise refuse(
            path,
            "ecos finds no work in it. A plan has a checklist, or a table or numbered steps "
            'under a heading such as "Tasks"',
        )
    return PlanText(_choose_title(PurePosixPath(path), content), text, version, is_outline, is_cut)


def is_plan(text: str) -> bool:
    found = read_outline(read(text), grammar())
    return bool(found.entries or found.criteria)


def refuse(path: str, why: str) -> UserMistake:
    return UserMistake(f"Nothing was written for {plain(path, TITLE_LIMIT)}: {why}")


def _choose_title(path: PurePosixPath, content: str) -> str:
    """Tools call each plan ``tasks.md`` and give it the same heading, so its folder is its name."""
    if field := _TITLE_FIELD.match(content):
        return plain(field["title"], TITLE_LIMIT)
    if path.stem == "tasks" and path.parent.name:
        return plain(path.parent.name, TITLE_LIMIT)
    for line in read(content).lines:
        if line.block is Block.HEADING and find_heading_level(line, content) == 1:
            words = "".join(show_piece(piece, content) for piece in line.pieces)
            if title := plain(words, TITLE_LIMIT):
                return title
    return plain(path.stem, TITLE_LIMIT) or "Plan"
