"""Recognises a script or recipe that only builds more than before."""

import json
import posixpath
import re
from collections.abc import Collection

from bot.toolchains.suites.change import Change

_COPY_STEP = re.compile(r"(?:&& *|\n[ \t]*@?)(?:cp|cpy|x?copy|copyfiles|mkdir) [\w ./\\*$()-]{1,300}")
_TEST_WORD = re.compile(r"test|spec|check", re.IGNORECASE)
_WORD = re.compile(r"[\w./-]+|\S|\n")


def is_build_extended(path: str, change: Change, edit: bytes | None) -> bool:
    """Return whether ``path`` differs only by new files in its lists, and by steps that copy files.

    ``edit`` is the new version of a manifest with its earlier scripts.
    """
    if path not in change.before.paths or path not in change.after.paths:
        return False
    earlier = change.before.read_text(path)
    new = change.after.read_text(path)
    if edit and new and path.endswith(".json"):
        earlier, new = (json.dumps(json.loads(text), sort_keys=True) for text in (edit, new))
    new_stems = {_get_stem(added) for added in change.changed if added not in change.before.paths}
    new_stems -= set(map(_get_stem, _WORD.findall(earlier)))
    return _list_other_words(earlier, new_stems) == _list_other_words(new, new_stems)


def _list_other_words(script: str, new_stems: Collection[str]) -> list[str]:
    """Return the words of ``script`` without its copies, and without new files that follow one of their kind."""
    script = script.replace("\\\n", " ")
    script = _COPY_STEP.sub(lambda step: step[0] if _TEST_WORD.search(step[0]) else "", script)
    words: list[str] = []
    for word in _WORD.findall(script):
        suffix = posixpath.splitext(word)[1]
        continues_list = suffix and words and words[-1].endswith(suffix)
        if not (continues_list and _get_stem(word) in new_stems):
            words.append(word)
    return words


def _get_stem(path: str) -> str:
    """Return a file's name without its suffix, since a Makefile may list ``a.o`` for ``a.c``."""
    return posixpath.splitext(posixpath.basename(path))[0]
