"""A review says each fact once, folds what passed, and opens the work as it is now."""

import re
from copy import replace

import pytest

from bot.basics.vocabulary import Language
from bot.dashboard.review.long_texts import split_long_text
from bot.lab.sandbox import acts
from tests.dashboard.mornings_harness import (
    FAILED_TEST,
    FEATURE,
    FIXED,
    MANUAL,
    OBJECTION,
    REMARK,
    fail_test,
    play_failing_test,
    play_morning,
    play_objection,
    play_repair,
    read_review,
)
from tests.dashboard.night_harness import WEAKENED, NightHarness, Work
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.joint_harness import API, WEB
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY
from tests.findings.surfaces import normalize
from tests.replica.harness import parse_issue_name

SUMMARY, _, DECISION = FEATURE.summary.partition("\nDECISION: ")


@pytest.mark.slow
@pytest.mark.parametrize(("language", "verdict"), [(Language.ENGLISH, "worth a look"), (Language.FRENCH, "à regarder")])
def test_task_objection_and_verdict_stand_once_even_with_all_folds_open(language, verdict):
    page = read_review(play_objection(policy=replace(MERGE_ENABLED_POLICY, language=language)))

    facts = [FEATURE.title, OBJECTION.text, OBJECTION.place, verdict, SUMMARY, DECISION, "npx tsc", "slug.slice("]
    for text in (page.whole, page.unfolded):
        assert {fact: text.lower().count(normalize(fact).lower()) for fact in facts} == dict.fromkeys(facts, 1)


@pytest.mark.slow
@pytest.mark.parametrize("quoted", ["The old limit was wrong.", ""])
def test_reason_for_changed_tests_stands_once_whether_or_not_the_verdict_quotes_it(quoted):
    summary = "Cut it.\n\nCHANGED TESTS: The old limit\nwas wrong.\n\nThat is all."
    work = replace(FEATURE, summary=summary, check=replace(WEAKENED, agent_reason=quoted))

    text = read_review(play_morning([work])).unfolded

    assert [text.count(words) for words in ("Cut it.", "The old limit was wrong.", "That is all.")] == [1, 1, 1]


@pytest.mark.slow
def test_what_passed_is_one_line_that_opens():
    page = read_review(play_morning([FEATURE]))

    assert (
        "✓ Tests passed: npm test npx tsc --noEmit written by AI 2 of 2 criteria met, an AI review found no"
        in page.unfolded
    )
    for detail in ("no weakened test", "Without the option, nothing changes", "41 passed in 0.52s", "Long titles"):
        assert (detail in page.whole, detail in page.unfolded) == (True, False), detail


@pytest.mark.slow
def test_authors_of_the_source_of_a_copy_stand_outside_the_folds():
    page = read_review(play_morning([replace(FEATURE, source_authors=("<Sam>",))]))

    assert "The source was changed by: <Sam>" in page.unfolded


@pytest.mark.slow
def test_one_mark_precedes_the_words_of_each_model():
    page = read_review(play_objection())

    for words in (OBJECTION.text, f"The agent: {SUMMARY}", DECISION):
        assert f"written by AI {normalize(words)}" in page.unfolded
    assert [words for words in ("opinion", "Objection:", "model’s words") if words in page.whole] == []
    assert [page.unfolded.count(words) for words in ("not verified", "and objects")] == [1, 1]


@pytest.mark.slow
def test_sound_plan_marks_the_models_verdict_and_has_one_name_for_its_merge():
    page = read_review(play_morning([FEATURE, MANUAL]))

    assert "written by AI A model (coder) compared" in page.unfolded
    assert page.whole.lower().count("no problems found") == 2
    assert "Merge in this order" not in page.whole
    assert "List the 2 changed files" in page.unfolded


@pytest.mark.slow
@pytest.mark.parametrize(("play", "row"), [(play_objection, "worth-a-look"), (play_failing_test, "obstacles")])
def test_only_issue_links_to_the_row_that_has_its_finding(play, row):
    night = play()

    html = Visitor(night, "anna").html(night.path)

    assert re.findall(r'class="to-finding" href="#(.*?)"', html) == [row]
    assert f'id="{row}"' in html


@pytest.mark.slow
def test_command_in_a_sentence_of_ecos_is_code_on_the_page_and_plain_in_its_json():
    night = play_objection()

    for visitor in (Visitor(night, "anna"), Visitor(night, "rita")):  # rita's review comes from the cache.
        assert "start <code>ecos run</code> before" in visitor.html(night.path)
        assert "start ecos run before" in visitor.json(night.path)["pull_requests"][0]["merge_test"]


@pytest.mark.slow
def test_title_of_a_pull_request_stands_once_if_neither_plan_nor_issue_has_it():
    night = play_morning([FEATURE])
    pull = parse_issue_name(night.pulls[API])
    night.act(acts.EditIssue("anna", pull.repo, pull.number, title="Shorten the addresses"))
    night.settle()

    assert read_review(night).unfolded.count("Shorten the addresses") == 1


@pytest.mark.slow
def test_line_comment_is_listed_apart_only_once_its_line_is_gone():
    night = play_morning([FEATURE])
    pull = parse_issue_name(night.pulls[API])
    night.act(acts.Review("rita", pull.repo, pull.number, "Why slice?", True, path="src/slug.ts", line=4))
    night.settle()
    text = read_review(night).unfolded
    assert (text.count("Why slice?"), "Open comments" in text) == (1, False)

    night.act_and_settle(acts.Push, "anna", night.pulls[API], FIXED.files)

    text = read_review(night).unfolded
    assert (text.count("Why slice?"), "Open comments" in text) == (1, True)


@pytest.mark.slow
def test_failing_test_is_named_once_and_earlier_results_lose_their_green_mark():
    page = read_review(play_failing_test())

    assert [page.whole.count(fact) for fact in (f"Failing: {FAILED_TEST}", "fails its tests")] == [1, 1]
    assert "Before the latest commits: Tests passed" in page.unfolded
    assert "✓ Tests passed" not in page.whole
    assert "2 acceptance criteria" in page.unfolded
    assert [words for words in ("Worth a look", "goes back to an agent") if words in page.whole] == []
    assert "Not checked The last review covers" in page.unfolded


@pytest.mark.slow
def test_failure_names_the_person_who_pushed_and_links_to_the_diff_of_that_commit():
    night = play_failing_test()

    html = Visitor(night, "anna").html(night.path)

    (anchor,) = re.findall(r'by <bdi>anna</bdi>, not by the agent. <a href="#(\w+)"', html)
    assert "Other commits" in html.partition(f'id="{anchor}"')[0].rpartition("<summary>")[2]


@pytest.mark.slow
def test_failure_that_has_stopped_a_merge_still_stands_once():
    night = play_failing_test(policy=MERGE_ENABLED_POLICY)
    for _ in range(2):  # The first reply warns.
        night.comment_and_settle("anna", night.plan, "/ecos merge")
    fail_test(night)

    text = read_review(night).whole

    assert "At the last request" in text
    assert [text.count(fact) for fact in (f"ailing: {FAILED_TEST}", "fails its tests")] == [1, 1]


@pytest.mark.slow
def test_repair_opens_the_work_as_it_is_now_and_folds_what_it_discarded():
    page = read_review(play_repair())

    assert all(normalize(fact) in page.unfolded for fact in ("slug.substring(", FIXED.summary, REMARK))
    for discarded in map(normalize, ("slug.slice(", SUMMARY, OBJECTION.text)):
        assert (discarded in page.whole, discarded in page.unfolded) == (True, False), discarded


@pytest.mark.slow
def test_issues_of_one_pull_request_each_have_their_diff_until_another_commit_comes():
    night = play_morning([FEATURE, replace(MANUAL, repo=API)])
    text = read_review(night).unfolded
    assert text.index("slug.slice(") < text.index(MANUAL.summary) < text.index("## Short slugs")

    night.act_and_settle(acts.Push, "anna", night.pulls[API], FIXED.files)

    text = read_review(night).unfolded
    assert ("slug.slice(" in text, text.count("slug.substring(")) == (False, 1)


@pytest.mark.slow
def test_missing_issue_and_unanswered_comment_stand_once_and_not_also_as_warnings():
    night = NightHarness([Work("Store"), Work("Draw", WEB)])
    night.do_next_issue()
    night.comment_and_settle("anna", night.pulls[API], "Is this rounded?")

    text = read_review(night).unfolded

    assert f"Still missing {night.issues[1]} Draw" in text
    assert f"Unanswered comments @anna on {night.pulls[API]} Is this rounded?" in text
    assert "Warning" not in text


@pytest.mark.parametrize(
    ("lead", "rest"),
    [
        ("", ""),
        ("a\n" * 7 + "b", ""),
        ("a\n" * 5 + "b", "c\nd\ne"),
        ("word " * 200 + "end", "c\nd\ne"),
        ("a\n```\n" + "code\n" * 9 + "```", "c\nd\ne"),
    ],
    ids=["empty", "short end", "many lines", "long first line", "block of code"],
)
def test_long_text_is_split_after_a_line_outside_code(lead, rest):
    assert split_long_text(f"{lead}\n{rest}".strip()) == (lead, rest)
