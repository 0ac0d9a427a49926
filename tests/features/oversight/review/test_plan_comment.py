"""The roll-up of a plan for agents says whose turn it is, and becomes its review."""

from copy import replace
from unittest.mock import AsyncMock

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import HOUR, Language, RepoName, Visibility
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.stage.position import PlanCondition, PlanPosition, StageCounts
from bot.features.oversight.review.builder import describe_review
from bot.features.oversight.review.plan_comment import watcher
from bot.features.oversight.review.plan_comment.opening import render_stored_opening, summarize_doubts
from bot.github.limits import MINUTE
from bot.lab.sandbox import acts
from bot.record.proof import ReviewObjection
from tests.dashboard.night_harness import WEAKENED, NightHarness, Work
from tests.features.agents.runs.joint_harness import WEB
from tests.features.agents.runs.plan_review_harness import FINDING
from tests.features.oversight.awareness.needs_harness import view
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY
from tests.features.pulls.merging.pins_harness import store_rehearsal
from tests.replica.harness import build_test_policy, parse_issue_name

CALM = Work("Count the carp", summary="Done.\n\nDECISION: Ask @rita.\nDECISION: /ecos merge <img src=x>")
DOUBTFUL = Work("Chart the counts", WEB, check=WEAKENED, summary="DECISION: The key is hunter2.")


class ThreadHarness(NightHarness):
    def __init__(self, works=(CALM, DOUBTFUL), **policy):
        super().__init__(works, replace(MERGE_ENABLED_POLICY, **policy))
        self.comment_and_settle("anna", self.plan, "/ecos track")

    def finish_work(self):
        for _ in self.issues:
            self.do_next_issue()
        self.end_checks()

    def read_opening(self):
        (roll_up,) = self.list_roll_up_texts(self.plan)
        return roll_up.rpartition("\n---\n")[0]

    def say(self, words):
        known_count = len(self.list_reply_texts(self.plan))
        self.comment_and_settle("anna", self.plan, words)
        return "\n".join(self.list_reply_texts(self.plan)[known_count:])


@pytest.mark.slow
def test_roll_up_follows_a_plan_from_the_work_to_its_closing():
    harness = ThreadHarness()
    assert harness.read_opening().startswith("### Needs you")
    assert harness.read_opening().count("no runner is there") == 1

    harness.finish_work()
    harness.take()
    harness.report()
    harness.settle()

    review = harness.read_opening()
    parts = ("1 issue is worth", DOUBTFUL.title, "test_vat", f"/ecos drop {harness.issues[1]}", f"> {FINDING.text}")
    places = [review.index(part) for part in (*parts, "> Ask", CALM.title, "What the merge will do")]
    assert places == sorted(places)
    assert "worth a look" not in review[places[-1] :]
    assert not any(live in review for live in ("@rita", "<img", "> /ecos"))
    assert "test_vat" in harness.say(f"/ecos plan {harness.pulls[WEB]}")

    write_count = len([*harness.iter_app_writes()])
    harness.crash_and_restart()
    harness.settle()
    assert len([*harness.iter_app_writes()]) == write_count

    assert harness.say("/ecos merge").endswith("`/ecos close` closes the plan.")
    assert harness.read_opening().startswith("### Merged")
    harness.act_and_settle(acts.CloseIssue, "anna", harness.plan)
    assert harness.read_opening() == ""


@pytest.mark.slow
def test_review_shows_delivered_work_that_the_description_does_not_name():
    harness = ThreadHarness([CALM, replace(DOUBTFUL, repo=CALM.repo)])
    harness.finish_work()
    pull = harness.pulls[CALM.repo]

    harness.act_and_settle(acts.EditIssue, "anna", pull, None, harness.bodies[pull][0])

    review = harness.read_opening()
    assert "1 issue is worth" in review
    assert "test_vat" in review


@pytest.mark.slow
def test_doubt_about_other_work_in_the_order_is_shown_but_neither_counted_nor_offered_for_dropping():
    harness = ThreadHarness()
    harness.finish_work()
    calm, doubtful = harness.pulls[CALM.repo], harness.pulls[WEB]
    harness.comment_and_settle("anna", doubtful, f"/ecos link {calm} as depends-on")

    def count_doubts(name):
        item, audience = harness.get_item_id(name), view(harness)
        return summarize_doubts(item, describe_review(item, audience, Language.ENGLISH, NO_LIVE_FACTS), audience)

    reply = harness.say(f"/ecos plan {calm}")

    assert ["worth a look" in count_doubts(name) for name in (calm, doubtful)] == [False, True]
    assert ("test_vat" in reply, "/ecos drop" in reply) == (True, False)


@pytest.mark.slow
def test_roll_up_counts_the_merges_since_the_last_look_at_the_plan(monkeypatch):
    log_if_changed = watcher.OutlookWatcher._log_if_changed

    async def lag_behind(self, plan, outlook, audience):
        if outlook and outlook.position.counts.done:
            outlook = replace(outlook, position=PlanPosition(PlanCondition.MERGING, StageCounts(1), merge=plan))
        await log_if_changed(self, plan, outlook, audience)

    monkeypatch.setattr(watcher.OutlookWatcher, "_log_if_changed", lag_behind)
    harness = ThreadHarness([CALM])
    harness.finish_work()

    harness.say("/ecos merge")

    assert harness.read_opening().startswith("### Merged")


def test_merge_waits_for_a_second_comment_if_the_roll_up_lacked_a_warning():
    harness = ThreadHarness([CALM])
    harness.finish_work()
    (pull,) = harness.pulls.values()
    harness.comment("anna", harness.issue, "Weigh in kilograms.")

    assert harness.say("/ecos merge").startswith("**Nothing is merged yet.**")
    assert harness.is_open(pull)
    assert "nobody has answered" in harness.read_opening()

    harness.say("/ecos merge")
    assert not harness.is_open(pull)


@pytest.mark.parametrize("is_trusted", [True, pytest.param(False, marks=pytest.mark.slow)])
def test_public_plan_shows_nothing_from_the_code_of_a_repository_that_became_private(is_trusted):
    trust = build_test_policy(trust=[["gerivdb/WAZAA", f"gerivdb/{WEB}"]] if is_trusted else []).trust
    harness = ThreadHarness(trust=trust)
    harness.finish_work()
    harness.take()
    harness.report()
    harness.settle()
    secrets = ("test_vat", "hunter2", FINDING.text)
    assert all(secret in harness.read_opening() for secret in secrets)

    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", WEB), Visibility.PRIVATE))
    harness.settle()

    thread = harness.read_opening() + harness.say("/ecos plan")
    assert not any(secret in thread for secret in secrets)
    assert (WEB in thread, "worth a look" in thread, "2 of 2" in thread) == (is_trusted,) * 3


def test_review_names_the_authors_of_a_source_as_text_and_only_to_those_who_may_read_the_code():
    trust = build_test_policy(trust=[["gerivdb/WAZAA", f"gerivdb/{WEB}"]]).trust
    harness = ThreadHarness([Work("Copy the hook", WEB, source_authors=("Sam", "@rita <!-- x"))], trust=trust)
    harness.finish_work()

    assert "The source was changed by: `Sam`" in harness.read_opening()
    assert not any(live in harness.read_opening() for live in ("@rita", "<!-- x"))

    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", WEB), Visibility.PRIVATE))
    harness.settle()
    assert "About the copies" in harness.read_opening()
    assert "Sam" not in harness.read_opening()


@pytest.mark.long
@pytest.mark.parametrize("language", Language)
def test_review_of_many_wordy_doubts_names_each_and_fits_into_a_comment(language):
    findings = tuple(ReviewObjection("Too long. " * 40, f"a.py:{line}") for line in range(1, 6))
    works = [Work(f"Step {index}.", findings=findings, summary=f"DECISION: {'Why. ' * 90}") for index in range(30)]
    harness = ThreadHarness(works, language=language)
    harness.limit(daily_attempts=100, daily_minutes=1000, daily_dollars=100)
    harness.finish_work()

    review = harness.read_opening()
    assert all(work.title in review for work in works)
    assert len(review) < 20_000


@pytest.mark.slow
def test_proposal_is_a_turn_of_the_person_while_agents_work():
    harness = ThreadHarness([CALM])
    harness.job()
    harness.act_and_settle(acts.EditIssue, "anna", harness.plan, None, "- [ ] Weigh the carp")
    assert "/ecos approve" in harness.say("/ecos split")

    opening = harness.read_opening()
    assert opening.startswith("### Agents at work")
    assert "**Your turn**" in opening
    assert "`/ecos approve`" in opening


@pytest.mark.slow
def test_review_stays_as_it_is_while_its_comments_cannot_be_read_again(monkeypatch):
    harness = ThreadHarness([CALM])
    harness.finish_work()
    harness.comment_and_settle("anna", harness.issue, "Weigh in kilograms.")
    review = harness.read_opening()
    assert "nobody has answered" in review

    monkeypatch.setattr(watcher, "fetch_comment_report", AsyncMock(side_effect=Outage("GitHub answered 502")))
    harness.wait(watcher.COMMENT_LIFETIME + 2 * watcher.IDLE_INTERVAL)

    assert harness.read_opening() == review


@pytest.mark.slow
def test_running_merge_does_not_deny_a_turn_of_the_person():
    harness = ThreadHarness([CALM, DOUBTFUL])
    harness.do_next_issue()
    harness.comment_and_settle("anna", harness.issues[1], "/ecos stop")
    harness.comment("anna", harness.plan, "/ecos merge")
    deadline = harness.now + HOUR
    while not harness.read_opening().startswith("### Merging"):
        assert harness.step()
        assert harness.now < deadline

    opening = harness.read_opening()
    assert "**Your turn**" in opening
    assert "Nothing needs you" not in opening


@pytest.mark.slow
def test_private_pull_request_of_a_public_plan_is_not_forgotten():
    harness = ThreadHarness()
    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", WEB), Visibility.PRIVATE))
    harness.settle()
    harness.finish_work()
    harness.wait(10 * MINUTE)

    (mention,) = harness.list_reply_texts(harness.issues[1])
    assert "ready for your review" in mention
    assert "The work that this thread shows is merged" in harness.say("/ecos merge")


@pytest.mark.slow
def test_comment_asks_for_the_approval_as_soon_as_a_delayed_proposal_is_posted():
    harness = ThreadHarness()
    plan = parse_issue_name(harness.plan)
    harness.act(acts.EditIssue("anna", plan.repo, plan.number, body="- [ ] Feed the carp"))
    harness.settle()
    handle = harness.world.handle

    def refuse_comments(request, now):
        if request.method != "POST" or not request.path.endswith("/comments"):
            return handle(request, now)
        answered = handle(replace(request, method="GET"), now)
        return replace(answered, response=replace(answered.response, status=503))

    harness.world.handle = refuse_comments
    harness.comment("anna", harness.plan, "/ecos split")
    harness.wait(MINUTE)
    assert "Being planned" in harness.read_opening()
    harness.world.handle = handle
    harness.wait(4 * MINUTE)
    assert "A draft waits for your approval" in harness.read_opening()


@pytest.mark.slow
def test_review_advises_a_merge_by_hand_only_if_no_pin_must_move_first():
    harness = ThreadHarness(merge=False)
    harness.finish_work()
    assert "Merge the pull requests in this order" in harness.read_opening()

    plan = harness.get_item_id(harness.plan)
    library, app = (harness.get_item_id(harness.pulls[work.repo]) for work in (CALM, DOUBTFUL))
    state = replace(harness.state)
    store_rehearsal(state, None, app, library)
    audience = replace(view(harness), state=state, where=state.repositories[plan.repo].snapshot)

    opening = render_stored_opening(plan, audience)
    assert "Merge the pull requests in this order" not in opening
    assert f"Do not merge {audience.render_item_link(app)} by hand" in opening
