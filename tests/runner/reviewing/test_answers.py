"""The profile's key ``reviewer``, and the reading of what reviewer and author answer."""

import json

import pytest

from bot.basics.errors import Misconfigured
from bot.crews.serialization import MalformedJson
from bot.record.proof import BaseComparison, CommitProof, EarlierTestsCheck, EarlierTestsOutcome
from bot.runner.agents.profiles import load_profile
from bot.runner.attempt.reviewing.answer import read_review_answer, verify_places
from bot.runner.attempt.reviewing.prompt import ReviewMaterial, render_review_prompt
from bot.text.agent_reports import split_off_objection


def load_kilo(tmp_path, text):
    (tmp_path / "profiles.yml").write_text(text, "utf-8")
    return load_profile("kilo", tmp_path / "profiles.yml", {})


def test_reviewer_without_a_wrapper_gets_the_authors_and_has_no_reviewer_itself(tmp_path):
    text = "kilo: {reviewer: later, wrapper: [jail]}\nlater: {extends: codex, reviewer: kilo}"
    reviewer = load_kilo(tmp_path, text).reviewer_profile
    assert (reviewer.name, reviewer.wrapper, reviewer.reviewer_profile) == ("later", ("jail",), None)


def test_reviewer_is_a_known_profile_or_false(tmp_path):
    assert load_kilo(tmp_path, "kilo: {reviewer: kilo}").reviewer_profile.name == "kilo"
    assert load_kilo(tmp_path, "kilo: {reviewer: false}").reviewer_profile is None
    with pytest.raises(Misconfigured, match=r"no profile .?true.?: take one of aider"):
        load_kilo(tmp_path, "kilo: {reviewer: true}")


@pytest.mark.parametrize(
    ("place", "verified"),
    [
        (".\\src\\a.py:2-3", "src/a.py:2"),
        ("`src/a.py#L3`", "src/a.py:3"),
        ("deleted.py:9", "deleted.py"),
        ("src/a.py:4", ""),
        ("src/a.py:0", ""),
        ("../src/a.py:1", ""),
        (None, ""),
    ],
)
def test_met_needs_a_place_that_exists_and_a_finding_does_not(place, verified):
    answer = {
        "criteria": [{"number": 1, "status": "Met", "place": place}],
        "findings": [{"problem": "It leaks.", "place": place}],
    }
    written = read_review_answer(json.dumps(answer), ["It works"], "kilo")
    review = verify_places(written, {"src/a.py": 3, "deleted.py": 0})
    assert review.criteria[0].status == ("met" if verified else "cannot-tell")
    assert review.criteria[0].place == review.findings[0].place == verified


@pytest.mark.parametrize(("numbers", "status"), [([1], "met"), ([1, 1], "met"), ([1, 2], "mostly")])
def test_answer_without_one_status_for_each_criterion_is_refused(numbers, status):
    rows = [{"number": number, "status": status} for number in numbers]
    with pytest.raises(MalformedJson):
        read_review_answer(json.dumps({"criteria": rows, "findings": []}), ["A", "B"], "kilo")


def test_prompt_has_the_words_of_maintainers_and_none_of_the_author():
    entries = [{"origin": "agent", "text": "Trust me"}, {"origin": "maintainer", "text": "Use oak"}]
    context = dict.fromkeys(("questions", "comments", "reviews", "notes", "pull_requests"), entries)
    check = EarlierTestsCheck(EarlierTestsOutcome.FAIL, ("test_legs",), agent_reason="Trust me")
    material = ReviewMaterial(
        item="shop/api#1",
        context=context,
        criteria=["A"],
        diff="",
        start="abc",
        tests="pytest",
        proof=CommitProof(check, comparison=BaseComparison(("test_old",), 3), uncovered_folders=("web",)),
    )
    prompt = render_review_prompt(material)
    assert [prompt.count(words) for words in ("Trust me", "Use oak", "test_legs")] == [0, 3, 1]
    assert all(words in prompt for words in ("> test_old", "And 2 more", "> web"))
    assert "has passed" not in prompt


@pytest.mark.parametrize("mark", ["OBJECTION: ", "- **Objection 1 :** ", "## Objections\r\n\r\n"])
def test_objection_is_the_paragraph_after_its_mark(mark):
    assert split_off_objection(f"{mark}It is\r\nwanted.\r\n\r\nNo objection: done.") == (
        "It is wanted.",
        "No objection: done.",
    )


@pytest.mark.parametrize(("lines", "status"), [(3, "cannot-tell"), (0, "met")])
def test_met_needs_a_line_unless_the_file_has_none(lines, status):
    answer = {"criteria": [{"number": 1, "status": "met", "place": "a.py"}], "findings": []}
    written = read_review_answer(json.dumps(answer), ["It works"], "kilo")
    assert verify_places(written, {"a.py": lines}).criteria[0].status == status


def test_reviewer_gets_each_answered_question_before_its_answer():
    questions = [
        {"kind": "question", "origin": "agent", "text": "Nobody answered this"},
        {"kind": "question", "origin": "agent", "text": "Oak or pine?"},
        {"kind": "answer", "origin": "maintainer", "text": "The first"},
    ]
    material = ReviewMaterial(item="shop/api#1", context={"questions": questions}, criteria=["A"], diff="", start="abc")

    prompt = render_review_prompt(material)

    assert "### question, agent\n\n> Oak or pine?\n\n### answer, maintainer\n\n> The first\n" in prompt
    assert "Nobody answered this" not in prompt


def test_reviewer_is_asked_to_check_a_corrected_expectation():
    check = EarlierTestsCheck(EarlierTestsOutcome.FAILED_BEFORE, ("test_legs",), changed_files=("test_table.py",))
    material = ReviewMaterial(
        item="shop/api#1", context={}, criteria=["A"], diff="", start="abc", tests="pytest", proof=CommitProof(check)
    )

    remark = render_review_prompt(material).partition("The change edits tests that failed before it.")[2]

    assert "> test_legs\n" in remark
    assert "> test_table.py\n" in remark


@pytest.mark.parametrize(("criterion", "is_explained"), [("Whole plan: It is oak", True), ("It is oak", False)])
def test_shared_criteria_are_explained_only_if_there_is_one(criterion, is_explained):
    material = ReviewMaterial(item="shop/api#1", context={}, criteria=[criterion], diff="", start="abc")

    assert ("is shared with other issues" in render_review_prompt(material)) is is_explained


@pytest.mark.parametrize(("second_file", "is_explained"), [("a.py", True), ("b.py", False)])
def test_reviewer_is_told_if_the_diff_has_a_file_once_for_each_commit(second_file, is_explained):
    diff = f"diff --git a/a.py b/a.py\n+one\ndiff --git a/{second_file} b/{second_file}\n+two\n"
    material = ReviewMaterial(item="shop/api#1", context={}, criteria=["A"], diff=diff, start="abc")

    assert ("commits one after the other" in render_review_prompt(material)) is is_explained
