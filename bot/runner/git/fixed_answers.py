"""Remembers what git has said about objects, which never change. On Windows, each start of git is slow."""

import re
from collections.abc import Iterable

from cachetools import LRUCache

from bot.runner.git.program import Git

MAX_REMEMBERED_CHARACTERS = 8_000_000
"""Enough for the listing of a commit with 80,000 files. A longer answer is not remembered."""
_CHARACTERS_PER_KEY = 500
"""What a remembered command counts beside its answer, which may be empty."""
_OBJECT_ID_PATTERN = re.compile(r"[0-9a-f]{40}|[0-9a-f]{64}")

_answers = LRUCache[tuple[object, ...], str](
    MAX_REMEMBERED_CHARACTERS, getsizeof=lambda answer: len(answer) + _CHARACTERS_PER_KEY
)


async def ask_once(git: Git, *arguments: str, about: Iterable[str]) -> str:
    """Run a command whose output depends only on the revisions ``about``, unless that output is known.

    Only whole object ids are remembered, since a name may move. Raises Outage.
    """
    if not all(map(_OBJECT_ID_PATTERN.fullmatch, about)):
        return await git(*arguments)
    # An agent can forge objects in its workspace, so what one repository has said never holds for another.
    key = (git.folder, git.environment.get("GIT_DIR"), arguments)
    answer = _answers.get(key)
    if answer is None:
        answer = await git(*arguments)
        if _answers.getsizeof(answer) <= _answers.maxsize:
            _answers[key] = answer
    return answer


async def read_tree_id(git: Git, commit: str) -> str:
    return (await ask_once(git, "rev-parse", f"{commit}^{{tree}}", about=[commit])).strip()
