"""Whose agent may write a draft."""

import pytest

from bot.basics.vocabulary import IssueId, Permission
from bot.crews.port import Finished
from bot.features.plans.drafts.by_agent.choice import choose_drafting_profile, has_lacked_model
from bot.features.plans.drafts.table import Draft
from bot.record.draft import CrewFault, DraftAuthorKind, DraftPurpose
from bot.record.link import Provenance


@pytest.mark.parametrize(
    ("fields", "default_profile", "profile"),
    [
        ({}, "", ""),
        ({}, "none", ""),
        ({}, "kilo", "kilo"),
        ({"agent": "goose"}, "", "goose"),
        ({"agent": "goose"}, "kilo", "goose"),
        ({"agent": "none"}, "kilo", ""),
        ({"auto": True}, "kilo", "kilo"),
        ({"anew": True}, "kilo", ""),
        ({"unasked": True}, "kilo", ""),
    ],
)
def test_agent_is_chosen_only_for_a_draft_that_a_person_waits_for(fields, default_profile, profile):
    draft = Draft(IssueId(1, 1), DraftPurpose.LINK_THEORY, Provenance(1, "ana", Permission.WRITE), 0, **fields)

    assert choose_drafting_profile(draft, default_profile) == profile


@pytest.mark.parametrize(
    ("engine", "fault", "has_lacked"),
    [
        (DraftAuthorKind.TEMPLATE, None, True),
        (DraftAuthorKind.TEMPLATE, CrewFault.ABSENT, True),
        (DraftAuthorKind.TEMPLATE, CrewFault.UNPAID, False),
        (DraftAuthorKind.TEMPLATE, CrewFault.UNREACHABLE, False),
        (DraftAuthorKind.CREW, None, False),
    ],
)
def test_planner_replaces_only_a_missing_model(engine, fault, has_lacked):
    assert has_lacked_model(Finished((), engine, fault=fault)) is has_lacked
