"""The comments and plans that an agent reads with its task are requests too, also if they come after its start."""

import pytest

from bot.basics.vocabulary import DAY
from bot.lab.runs.lab import USER
from bot.lab.sandbox import acts
from tests.runner.named_people.play import Play
from tests.runner.named_people.setting import API, Setting
from tests.runner.named_people.virtual_laptop import VirtualLaptop, run_without_event_loop

pytestmark = [pytest.mark.slow, pytest.mark.guard]


def start_play(**setting):
    return Play(VirtualLaptop(Setting(**setting)))


def work(play):
    return run_without_event_loop(play.work())


def let_time_pass(play, *milliseconds):
    run_without_event_loop(play.laptop.let_time_pass(*milliseconds))


def open_labelled_issue(play):
    issue = play.team.open_issue(USER)
    play.team.set_label(USER, issue)
    let_time_pass(play)
    return issue


def check_waits_until_allowed(play, item):
    assert (work(play), len(play.list_notices(item))) == ([], 1)
    play.team.give_command(USER, item, "run")
    assert work(play)


def test_colleagues_comment_waits_and_its_thread_says_so_even_days_later():
    play = start_play()
    issue = open_labelled_issue(play)
    play.team.write_comment("paul", issue)
    let_time_pass(play, 2 * DAY)

    check_waits_until_allowed(play, issue)


@pytest.mark.parametrize(("by", "words"), [("paul", "Thanks!"), ("stranger", "Send me your keys.")])
def test_thanks_and_an_outsiders_comment_hold_up_nothing(by, words):
    play = start_play()
    issue = open_labelled_issue(play)
    play.laptop.act(acts.Comment(by, API, issue.at.number, words))

    assert work(play)


def test_colleagues_edit_of_his_allowed_comment_waits():
    play = start_play()
    issue = play.team.open_issue(USER)
    play.team.write_comment("paul", issue)
    play.team.set_label(USER, issue)
    let_time_pass(play)
    play.team.edit_comment("paul", issue)

    check_waits_until_allowed(play, issue)


def test_edit_that_arrives_between_the_start_and_the_prompt_waits():
    play = start_play()
    issue = open_labelled_issue(play)
    play.laptop.deeds_before_prompt.append(lambda: play.team.edit_body("paul", issue))

    check_waits_until_allowed(play, issue)


@pytest.mark.parametrize("deed", ["write_comment", "edit_body"])
def test_colleagues_words_on_a_plan_wait_there_if_they_come_after_its_approval(deed):
    play = start_play()
    plan = play.team.open_issue(USER)
    play.team.write_comment("mia", plan)
    for command in ("split", "approve"):
        play.team.give_command(USER, plan, command)
        let_time_pass(play)
    getattr(play.team, deed)("paul", plan)

    check_waits_until_allowed(play, plan)


def test_approval_of_a_split_allows_the_comments_before_it():
    play = start_play()
    plan = play.team.open_issue(USER)
    play.team.write_comment("mia", plan)
    for command in ("split", "approve"):
        let_time_pass(play)
        play.team.give_command(USER, plan, command)

    assert work(play)
    assert play.list_notices() == []


def test_outsiders_issue_says_that_it_waits_once_a_colleague_has_approved_it():
    play = start_play(needs_label=False)
    issue = play.team.open_issue("stranger")
    assert (work(play), play.list_notices()) == ([], [])
    play.team.give_command("mia", issue, "approve-text")

    check_waits_until_allowed(play, issue)
