"""The thread says why ecos refused all that a planner proposed, and shows none of its words."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language
from bot.crews.port import Finished
from bot.crews.split_draft import SplitDraft
from bot.features.agents.split_drafts.flaws import DraftFlaw
from bot.features.plans.drafts.texts import explain_crew_fault
from bot.record.draft import CrewFault, DraftAuthorKind
from tests.features.agents.split.split_harness import FIRST, HERE, start_with_crew_answer

WHY = "the model proposed no issue that can be filed (a repository that cannot get an issue from here"


@pytest.mark.parametrize("language", Language)
def test_each_flaw_has_words_of_its_own(language):
    reasons = {explain_crew_fault(CrewFault.UNFIT_ISSUES, [flaw], language) for flaw in DraftFlaw}

    assert len(reasons) == len(DraftFlaw)


@pytest.mark.guard
@pytest.mark.parametrize("repository", ["zebra", "Vault"])
def test_outline_and_failed_revision_say_why_without_the_words_of_the_model(repository):
    issue = replace(FIRST, repository=repository, title="Feed the zebra")
    world = start_with_crew_answer(Finished((), DraftAuthorKind.CREW, proposal=SplitDraft((issue,), ())))
    outline = world.list_reply_texts(HERE)[-1]

    failure = world.tell("/ecos split Make it shorter.")

    assert f"No model wrote it because {WHY}" in outline
    assert f"could not be made: {WHY}" in failure
    assert not any(word in outline + failure for word in ("zebra", "Vault"))
