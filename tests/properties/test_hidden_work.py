"""No item that a plan's readers may not see changes its draft, or what the draft's model gets (P6)."""

from functools import cache

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from bot.crews.prompt_data import render_data_block
from bot.features.plans.drafts.comment_check import extract_draft_text
from tests.features.plans.drafts.unlinked_work_harness import (
    ISSUE,
    PLAN,
    PULL,
    ask_for_draft,
    open_pull,
    start_with_unlinked_work,
)

pytestmark = pytest.mark.slow

WORDS = ("send", "invoices", "mail", "store", "gift", "cards", "print", "logo", "chore", "protocols", "W1", "W2")
VISIBLE = (PLAN, ISSUE, PULL, "WAZAA#31", "DevTools#162")
PHRASES = ("See", "Part of", "Parent of", "Closes", "Implements", "Depends on", "Blocks", "Duplicate of", "- [ ]")

titles = st.lists(st.sampled_from(WORDS), min_size=1, max_size=5).map(" ".join)
statements = st.builds("{} {}".format, st.sampled_from(PHRASES), st.sampled_from(VISIBLE))
hidden_items = st.tuples(st.sampled_from(("Vault", "Inner")), st.booleans(), titles, st.lists(statements, max_size=3))


def draft_beside(hidden, *, has_model):
    """Return the model's data and the draft's text, in an ecosystem that has the ``hidden`` items too."""
    harness = start_with_unlinked_work(has_model=has_model)
    harness.create_issue("anna", "WAZAA", "Print gift cards", "Part of #29")
    harness.create_issue("anna", "DevTools", "Mail a logo")
    harness.create_issue("anna", "DevTools", "Store a logo")
    for repo, is_pull, title, lines in hidden:
        if is_pull:
            open_pull(harness, "anna", repo, title, "\n\n".join(lines))
        else:
            harness.create_issue("anna", repo, title, "\n\n".join(lines))
    proposal = ask_for_draft(harness.run_until_idle())
    return render_data_block(harness.jobs[-1].brief), extract_draft_text(proposal)


@cache
def draft_alone(*, has_model):
    return draft_beside((), has_model=has_model)


@pytest.mark.guard
@settings(max_examples=max(5, settings.default.max_examples // 20))
@given(hidden=st.lists(hidden_items, min_size=1, max_size=5), has_model=st.booleans())
@example(hidden=[("Vault", False, "print logo", [f"- [ ] {ISSUE}", f"Part of {PLAN}"])], has_model=False)
@example(hidden=[("Vault", False, "mail mail", [f"Part of {PLAN}", f"Parent of {ISSUE}"])] * 4, has_model=True)
def test_hidden_items_change_neither_the_draft_nor_the_models_data(hidden, has_model):
    assert draft_beside(hidden, has_model=has_model) == draft_alone(has_model=has_model)
