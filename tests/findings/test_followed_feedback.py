"""The terminal's review says who has asked for what, at the commit that came of it."""

import pytest

from bot.lab.sandbox import acts
from bot.runner_api.consent import ReadContext
from tests.features.agents.runs.run_harness import PROFILE
from tests.findings.harness import SOUND, Night
from tests.findings.surfaces import Surface, read_terminal
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow


class NightWithPrompts(Night):
    def job(self, slot=1, **more):
        job = super().job(slot, **more)
        self.ask(ReadContext(PROFILE, job.item, job.token))
        self.beat(job)
        return job


def test_review_quotes_the_comment_on_the_issue_and_the_request_to_repair():
    night = NightWithPrompts()
    night.act_and_settle(acts.Comment, "tom", night.issue, "Export it too.")
    first = night.push(SOUND)
    night.comment_and_settle("tom", night.pull, "/ecos repair list it in the docs")
    repair = night.push(SOUND)

    printed = " ".join(read_terminal(night)[Surface.WHOLE_PLAN].replace(">", "").split())

    assert f"Commit {first[:7]} Feedback from @tom: Export it too." in printed
    assert f"Repair {repair[:7]} Feedback from @tom: list it in the docs" in printed
    assert printed.count("Feedback from") == 2
    assert not any(row.feedback for row in night.read_review().pull_requests[0].issues[0].deliveries)


def test_review_names_a_persons_commit_between_two_of_the_agent():
    night = NightWithPrompts()
    night.push(SOUND)
    pull = parse_issue_name(night.pull)
    night.act(acts.Push("anna", pull.repo, pull.number, {"b.py": "grams = 1\n"}))
    night.settle()
    by_hand = night.state.head_commits[night.get_item_id(night.pull)]
    night.repair(SOUND)

    printed = " ".join(read_terminal(night)[Surface.WHOLE_PLAN].split())

    assert f"It has commits that no runner pushed: {by_hand[:7]}. Read them: " in printed
