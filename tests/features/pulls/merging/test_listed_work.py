"""A thread speaks of the work that it lists, in the same words whether or not the plan has a hidden part."""

import re
from copy import replace

import pytest

from bot.basics.vocabulary import Language
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY, MergeHarness

pytestmark = [pytest.mark.slow]

WORDS = {
    Language.ENGLISH: ("The work listed here is done", "Its listed work is finished", "thread shows is merged already"),
    Language.FRENCH: ("Le travail listé ici est terminé", "Son travail listé", "montre ce fil est déjà fusionné"),
}


def read_merged_thread(language, *, has_hidden_part):
    desk = MergeHarness(policy=replace(MERGE_ENABLED_POLICY, language=language))
    desk.create_issue("anna", "Vault", "A secret", f"Part of gerivdb/{desk.plan}" if has_hidden_part else "Alone")
    for command in ("track", "merge", "merge", "status"):
        desk.comment("anna", desk.plan, f"/ecos {command}")
        desk.settle()
    return re.sub(r"<!--.*?-->|\d\d:\d\d|`[0-9a-f]{7}`", "", desk.read_thread())


@pytest.mark.parametrize("language", WORDS)
def test_merged_plan_gets_the_same_words_with_and_without_an_open_private_part(language):
    thread = read_merged_thread(language, has_hidden_part=True)

    assert thread == read_merged_thread(language, has_hidden_part=False)
    assert [words for words in WORDS[language] if words not in thread] == []
