"""The log's internal names are shown to users in plain words."""

import pytest

from bot.basics.vocabulary import IssueId, RepoId
from bot.features.plans.drafts.details import LINK_THEORY_ASPECT
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.why.log_describer import LogDescriber
from bot.record.action import BLOCKED_LABEL, Aspect, RefreshItemAspect
from bot.state.model import State

SAY = LogDescriber(Audience(State(), lambda _: None, ""))
ITEM = IssueId(RepoId(1), 29)


@pytest.mark.parametrize(
    ("aspect", "name"),
    [(ROLL_UP_ASPECT, "the roll-up"), (BLOCKED_LABEL, "the blocked label"), (LINK_THEORY_ASPECT, "the section")],
)
def test_refresh_action_is_described_with_readable_name_of_its_target(aspect: Aspect, name: str) -> None:
    assert SAY.describe_action(RefreshItemAspect(ITEM, aspect)) == f"update {name} of repository 1 #29"
