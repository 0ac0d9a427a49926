"""Tests when a copy may lose its local changes."""

import pytest

from bot.record.previews import CopySource, CopyTask
from bot.runner.copies.consent import may_overwrite

VERSION, OTHER_VERSION = "0123456789ab", "ba9876543210"
TASK = CopyTask(CopySource(7, "hook"))


def ask(version):
    return {"kind": "question", "origin": "agent", "text": f"hook has local changes ({version}). Answer `overwrite`."}


def answer(text, origin="maintainer"):
    return {"kind": "answer", "origin": origin, "text": text}


def test_tick_allows_only_the_version_that_was_shown():
    ticked = CopyTask(TASK.source, overwrites=VERSION)
    assert may_overwrite(VERSION, ticked, [])
    assert not may_overwrite(OTHER_VERSION, ticked, [])


@pytest.mark.parametrize(
    ("questions", "is_allowed"),
    [
        ([ask(VERSION), answer("overwrite")], True),
        ([ask(VERSION), answer("> Answer `overwrite`.\r\n\r\nÉcraser !")], True),
        ([ask("a failed test"), answer("again"), ask(VERSION), answer("`Overwrite`.")], True),
        ([ask(VERSION)], False),
        ([ask(VERSION), answer("Do not overwrite")], False),
        ([ask(VERSION), answer("overwrite?")], False),
        ([ask(VERSION), answer("> overwrite\n\nNo.")], False),
        ([ask(VERSION), answer("overwrite", origin="outsider")], False),
        ([ask(OTHER_VERSION), answer("overwrite")], False),
        ([ask(VERSION), ask(OTHER_VERSION), answer("overwrite")], False),
    ],
)
def test_only_a_maintainers_one_word_about_this_version_allows_overwriting(questions, is_allowed):
    assert may_overwrite(VERSION, TASK, questions) is is_allowed
