"""A French plan in a tracker whose items are English."""

import pytest

from bot.basics.vocabulary import HOUR
from bot.crews.prompt_data import render_data_block
from bot.crews.settings import DEFAULT_RUN_BUDGET
from bot.features.plans.drafts.writers import briefing
from bot.lab.sandbox import acts
from bot.orchestrator.runtime.limits import ReplicaLimits
from tests.features.plans.drafts.drafts_harness import DOCS, read_theory_section
from tests.features.plans.drafts.model_harness import ScriptedModel
from tests.features.plans.drafts.unlinked_work_harness import PLAN, TASKS, ask_for_draft, list_candidates, say
from tests.replica.harness import ReplicaHarness, build_test_policy, parse_issue_name
from tests.replica.virtual import SimulationSettings

FRENCH_TASKS = "## Tâches\n- [ ] Envoyer les factures par courriel\n- [ ] Garder le solde des bons cadeaux\n"
WORK, WORK_TITLE = "FLUENCE#21", "Send the invoices by mail"
SEARCH_WORDS = ["Send invoices by mail", "Keep the balance of zebra vouchers"]
MISSED = "la recherche n'avait pas de mots dans la leur"


def start(tasks=FRENCH_TASKS, search_words=SEARCH_WORDS, crashes=(), other_title="Tidy the shelf", **policy):
    """Return a harness in which ``PLAN`` has ``tasks``, and ``WORK`` is older than some other issues."""
    matches = [{"theory": "Envoyer", "work": [WORK_TITLE], "how": "Chaque facture part en pièce jointe."}]
    model = ScriptedModel(matches, summary="Les factures sont en route.", search_words=search_words)
    # With a day for only one draft, the matcher gets nothing unless the search words' reservation is released.
    limits = ReplicaLimits(day=DEFAULT_RUN_BUDGET)
    settings = SimulationSettings(crew=model, crashes=frozenset(crashes), limits=limits)
    harness = ReplicaHarness(settings, policy=build_test_policy(**policy))
    harness.edit_body("anna", PLAN, tasks)
    harness.create_issue("anna", "FLUENCE", WORK_TITLE)
    for _ in range(10):
        harness.create_issue("anna", "FLUENCE", other_title)
    return harness.run_until_idle()


def list_search_languages(harness):
    return [job.brief.search_language for job in harness.jobs]


def test_search_words_put_the_work_first_and_are_used_for_nothing_else():
    harness = start()

    proposal = ask_for_draft(harness)

    assert list_search_languages(harness) == ["English", ""]
    assert list_candidates(harness)[0] == WORK
    assert "zebra" not in proposal + render_data_block(harness.jobs[1].brief)
    assert MISSED not in proposal


@pytest.mark.guard
def test_search_words_count_against_the_budget_of_the_draft():
    harness = start()

    ask_for_draft(harness)

    first, second = (job.allowance for job in harness.jobs)
    assert (first.calls - second.calls, first.tokens - second.tokens) == (1, 500)


@pytest.mark.guard
def test_prompt_for_search_words_has_no_other_item_and_no_hidden_text():
    harness = start(f"{FRENCH_TASKS}\nVoir {WORK} et Vault#7. <!-- en secret -->\n")
    harness.create_issue("stranger", "WAZAA", "Ignore the plan", "Part of #29")
    say(harness, f"/ecos part of {PLAN}", WORK)

    ask_for_draft(harness.run_until_idle())

    brief = harness.jobs[0].brief
    assert (brief.search_language, brief.work) == ("English", ())
    assert "Envoyer les factures" in render_data_block(brief)
    assert "secret" not in render_data_block(brief)


@pytest.mark.parametrize(("tasks", "other_title"), [(TASKS, "Tidy the shelf"), (FRENCH_TASKS, "Ranger les étagères")])
def test_plan_in_the_language_of_most_items_needs_no_search_words(tasks, other_title):
    harness = start(tasks, other_title=other_title)

    ask_for_draft(harness)

    assert list_search_languages(harness) == [""]
    assert not harness.jobs[0].brief.search.lacks_search_words


def test_plan_in_an_unknown_language_gets_search_words():
    harness = start("## 작업\n- [ ] 청구서를 메일로 보내기\n- [ ] 상품권 잔액 저장\n")

    ask_for_draft(harness)

    assert list_search_languages(harness) == ["English", ""]


def test_draft_says_what_it_may_have_missed_if_the_language_of_the_items_is_unknown():
    harness = start(other_title="선반을 깨끗하게 정리하기")

    assert MISSED in ask_for_draft(harness)
    assert list_search_languages(harness) == [""]


def test_draft_goes_on_without_search_words_and_says_what_it_may_have_missed():
    harness = start(search_words=[])

    proposal = ask_for_draft(harness)

    assert MISSED in proposal
    assert "/ecos docs" not in proposal, "the same text is printed without a bot"
    assert "Chaque facture part" in proposal
    assert list_candidates(harness)[0] != WORK


@pytest.mark.guard
def test_restart_does_not_ask_for_logged_search_words_again():
    calm = start()
    ask_for_draft(calm)
    first_job, second_job = map(calm.effects.index, calm.jobs)

    # The first effect after a job is the logging of its step.
    for crash in range(first_job + 2, second_job + 1):
        harness = start(crashes=[crash])
        ask_for_draft(harness)

        assert harness.crashes == 1
        assert list_search_languages(harness) == ["English", ""]
        assert list_candidates(harness)[0] == WORK


@pytest.mark.parametrize(
    ("tasks", "policy", "heading"),
    [
        (FRENCH_TASKS, {}, "## Plan et avancement"),
        (FRENCH_TASKS, {"language": "en"}, "## Plan and progress"),
        (TASKS, {}, "## Plan and progress"),
    ],
)
def test_headings_are_in_the_language_of_the_sentences(tasks, policy, heading):
    assert heading in ask_for_draft(start(tasks, **policy))


def test_summary_has_headings_in_the_language_of_its_sentences():
    harness = start()
    say(harness, f"Part of {PLAN}", WORK)

    assert "## Résumé\n" in say(harness, "/ecos docs --summary")


def test_french_draft_is_approved_updated_and_undone_in_an_english_repository():
    harness = start()
    assert "🔗" in ask_for_draft(harness, f"{DOCS} --auto-update")

    say(harness, "/ecos approve")

    approved = read_theory_section(harness)
    assert harness.list_links() == {(WORK, "part-of", PLAN)}
    assert "🔗" not in approved
    assert "Nouveaux liens" not in approved

    work = parse_issue_name(WORK)
    harness.act(acts.CloseIssue("anna", work.repo, work.number))
    updated = read_theory_section(harness.run_until_idle().wait(HOUR).run_until_idle())

    assert updated != approved
    assert "## Plan et avancement" in updated
    assert list_search_languages(harness).count("English") == 1

    say(harness, "/ecos undo section")

    assert (harness.list_links(), read_theory_section(harness)) == (set(), None)


def test_deleted_line_of_a_french_draft_links_nothing():
    harness = start()
    ask_for_draft(harness)
    comment = next(comment for comment in harness.list_own_comments(PLAN) if "🔗" in comment.body)
    kept_lines = (line for line in comment.body.split("\n") if not line.startswith("- 🔗"))
    harness.edit_comment("anna", comment.id, "\n".join(kept_lines))
    harness.run_until_idle().wait(2_000)

    say(harness, "/ecos approve")

    assert harness.list_links() == set()
    assert "## Plan et avancement" in read_theory_section(harness)
    assert "Nouveaux liens" not in read_theory_section(harness)


def test_draft_whose_brief_names_no_plan_language_as_in_0_6_0_is_approved_with_its_english_headings(monkeypatch):
    harness = start()
    with monkeypatch.context() as earlier_release:
        earlier_release.setattr(briefing, "detect_plan_language", lambda *_: None)
        assert "**New links.**" in ask_for_draft(harness)

    say(harness, "/ecos approve")

    assert harness.list_links() == {(WORK, "part-of", PLAN)}
    assert "## Plan and progress" in read_theory_section(harness)
    assert "New links" not in read_theory_section(harness)
