"""A review shows equal diffs and verdicts once, and hides no doubt among them."""

from copy import replace

import pytest

from bot.cli.plans.review import show_review
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.review.builder import describe_review
from bot.findings.stored import read_pull_proofs
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.record.clients import AgentAttemptEnding
from bot.record.plain import to_plain
from bot.record.proof import CommitProof
from bot.runner_api import runs
from tests.dashboard.night_harness import WEAKENED, Work, play_night
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import build_grant
from tests.features.agents.runs.run_harness import PROFILE, RunHarness
from tests.features.pulls.merging.many_harness import build_wide_store
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

SAME = Work("Add a licence", files={"LICENSE": "MIT"}, diff_digest="same", tests=(), check=None)


def test_page_terminal_and_comment_have_the_same_groups(capsys):
    names = ["shop1", "shop2", "odd", "weak"]
    works = [SAME, *(replace(SAME, repo=name) for name in names)]
    works[3] = replace(works[3], diff_digest="other")
    works[4] = replace(works[4], check=WEAKENED, tests=("make",))
    night = play_night(works, store=build_wide_store(names))
    anna = Visitor(night, "anna")

    def read_groups():
        return [{pull["name"].partition("#")[0] for pull in group} for group in anna.json(night.path)["equal_diffs"]]

    assert read_groups() == [{"WAZAA", "shop1", "shop2"}]
    singles, _, group = anna.html(night.path).partition('<section class="equal-diffs"')
    assert singles.count('<section class="pull"') == 2
    assert group.partition("Show the other 2")[0].count('<section class="pull"') == 1

    audience = Audience(night.state, night.history.get_text, "", None, night.now)
    show_review(to_plain(describe_review(night.get_item_id(night.plan), audience, audience.language, NO_LIVE_FACTS)))
    night.comment_and_settle("anna", night.plan, "/ecos plan")
    for text in (capsys.readouterr().out, "".join(night.list_reply_texts(night.plan))):
        assert text.index("test_vat") < text.index("The same diff in 3 pull requests")
        assert text.count("No test command ran") == 1

    pushed = parse_issue_name(night.pulls["shop1"])
    night.act(acts.Push("anna", pushed.repo, pushed.number))
    assert read_groups() == [{"WAZAA", "shop2"}]

    moved = parse_issue_name(night.pulls["shop2"])
    night.act(acts.OpenPull("anna", moved.repo, "Side", "", None, {"s": "1"}, head="side"))
    night.act(acts.EditIssue("anna", moved.repo, moved.number, base="side"))
    night.settle()
    assert read_groups() == []


@pytest.mark.guard
@pytest.mark.parametrize(("caller", "stored"), [("terminal", "same"), (PROFILE, "")])
def test_only_the_operators_runner_can_call_a_diff_equal(caller, stored):
    harness = RunHarness()
    job = harness.job()
    work = runs.PushedWork(branch="ecos/a", commit="a" * 40, proof=CommitProof(diff_digest="same"))
    end = runs.End(PROFILE, job.token, AgentAttemptEnding.PULL_REQUEST, pull_request=30, delivered=work)
    harness.run(harness.request(build_grant(caller), end))
    proofs = read_pull_proofs(harness.get_item_id("WAZAA#30"), harness.state, harness.history.get_text)
    assert proofs[work.commit].diff_digest == stored
