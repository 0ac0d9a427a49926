"""The reason of parked work names the place of its error."""

import re

import pytest

from bot.basics.vocabulary import Language
from bot.orchestrator.runtime.failures import describe_failure
from bot.orchestrator.say.wording import TEXTS


@pytest.mark.parametrize("wrong", [{"state": "mistake"}, {"mistake": ""}], ids=["template", "library"])
def test_error_is_placed_in_the_last_code_of_ecos_that_it_has_passed(wrong):
    with pytest.raises(Exception, match="mistake") as failure:
        TEXTS[Language.ENGLISH].revert_notice(reverts="", pulls="", **wrong)

    assert re.fullmatch(r"\w+ while writing, at bot\.text\.templates:\d+", describe_failure(failure.value, "writing"))
