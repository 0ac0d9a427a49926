"""Random scenarios around merge requests, checked against GitHub's journal of what was merged and when."""

from dataclasses import dataclass
from random import Random

import pytest

from bot.basics.errors import Outage, UserMistake
from bot.features.pulls.merging.request.arguments import RequestMerge
from bot.github.own.agent_mark import render_agent_mark
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule, LateWrite, Rates, Rule, TimeoutAfter, TimeoutBefore
from bot.lab.sandbox.journal import Requested
from tests.choice import mark_long_except
from tests.features.pulls.merging.desk import PULLS, GroupMergeHarness, MergeHarness, build_store
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

QUICK_SEED = 1
"""It has a change of leader. The other guards have quick tests of their own."""
ALL = 100
STEPS = 14
LOST_ANSWERS = (TimeoutAfter(), TimeoutBefore(), LateWrite(9_000))


@dataclass(frozen=True)
class Consent:
    """At the time ``at``, a person with rights asked, and could see these (pull request, head, base)."""

    at: int
    seen: frozenset


class Story:
    def __init__(self, seed):
        self.dice = dice = Random(seed)
        faults = [Rule(dice.choice(LOST_ANSWERS), "PUT", "/merge", skip=n) for n in range(seed % 3)]
        rates = Rates(server_error=0.01, timeout_after=0.05)
        self.desk = desk = (GroupMergeHarness if seed % 4 == 1 else MergeHarness)(
            polls=seed % 2 == 0,
            draft=dice.random() < 0.5,
            seed=seed,
            store=build_store(admins_pass=True),
            plan=FaultSchedule(rules=tuple(faults), rates=rates, seed=seed),
        )
        self.consents, self.retargeted, self.failed = [], {}, {}
        self.racing = None
        for ref in map(parse_issue_name, PULLS):
            desk.act(acts.OpenPull("anna", ref.repo, "Side", "", None, {"s": "1"}, head="side"))
        desk.start_checks()
        desk.settle()

    def read_branch(self, pull):
        return self.desk.world.store.issues[self.desk.get_item_id(pull)].branch

    def consent(self):
        branches = {pull: self.read_branch(pull) for pull in PULLS}
        seen = frozenset((pull, branch.head, branch.into) for pull, branch in branches.items())
        self.consents.append(Consent(self.desk.now, seen))

    def comment(self, pull):
        self.consent()
        self.desk.comment("anna", self.desk.plan, "/ecos merge")

    def confirm(self, pull):
        """Something may be pushed while the person reads the list."""
        desk = self.desk
        try:
            shown = desk.list_shown()
            seen = {(row.item.removeprefix("gerivdb/"), row.head, row.base) for row in shown}
            if self.dice.random() < 0.2 and desk.is_open(pull):
                self.push(pull)
            self.consents.append(Consent(desk.now, frozenset(seen)))
            desk.ask(RequestMerge(desk.plan, shown))
        except UserMistake, Outage:
            return

    def ask_without_right(self, pull):
        marked = f"/ecos merge\n\n{render_agent_mark('ab')}"
        texts = [("anna", marked), *((by, "/ecos merge") for by in ("tom", "stranger", "renobot"))]
        by, text = self.dice.choice(texts)
        self.desk.comment(by, self.dice.choice((pull, self.desk.plan)), text)

    def push(self, pull):
        self.desk.do(acts.Push, pull, {"a.py": str(self.dice.random())})
        self.desk.start_checks(pull)

    def push_at_the_last_moment(self, pull):
        """Push once ecos has read all that it reads, and is about to send the merge."""
        self.racing = pull

    def retarget(self, pull):
        base = "side" if self.read_branch(pull).into == "main" else "main"
        self.desk.do(acts.EditIssue, pull, base=base)
        self.retargeted[pull] = self.desk.now

    def pass_checks(self, pull):
        if self.read_branch(pull).head not in self.failed:
            self.desk.end_status(pull)

    def fail_checks(self, pull):
        self.desk.end_status(pull, state="failure")
        self.failed.setdefault(self.read_branch(pull).head, self.desk.now)

    def kill(self, pull):
        self.desk.crash_and_restart()

    def wait(self, duration):
        desk, end = self.desk, self.desk.now + duration
        desk.call_later(duration, lambda: None)
        while desk.now < end:
            seen = len(desk.effects)
            desk.step()
            sent = [call for call in desk.effects[seen:] if getattr(call, "method", "") == "PUT"]
            if self.racing and any(parse_issue_name(self.racing).repo.name in call.path for call in sent):
                pull, self.racing = self.racing, None
                if desk.is_open(pull):
                    self.push(pull)

    def play(self):
        weights = {
            self.comment: 3,
            self.confirm: 3,
            self.ask_without_right: 3,
            self.push: 1,
            self.push_at_the_last_moment: 1,
            self.retarget: 1.5,
            self.pass_checks: 7,
            self.fail_checks: 0.7,
            self.kill: 2,
        }
        for step in self.dice.choices(list(weights), list(weights.values()), k=STEPS):
            if open_pulls := list(filter(self.desk.is_open, PULLS)):
                step(self.dice.choice(open_pulls))
                self.wait(self.dice.choice((1, 700, 3_000, 20_000, 90_000)))
        for pull in filter(self.desk.is_open, PULLS):
            self.pass_checks(pull)
        self.wait(400_000)

    def find_last_look(self, merge):
        """Find when ecos last read the pull request before it sent ``merge``. Only the head can be pinned."""
        requests = (entry for entry in self.desk.world.journal if isinstance(entry, Requested))
        path = merge.path.removesuffix("/merge")
        return max(read.at for read in requests if read.path == path and read.number < merge.number)

    def find_look_at(self, pull):
        merges = dict(zip(self.desk.list_merged(), self.desk.list_merges(), strict=True))
        return self.find_last_look(merges[pull])

    def judge(self):
        merged = self.desk.list_merged()
        assert merged == list(PULLS[: len(merged)]), "merged before a dependency"
        for dependency in merged[:-1]:
            if self.retargeted.get(dependency, 0) < self.find_look_at(dependency):
                assert self.read_branch(dependency).into == "main", "a dependency is on a side branch"
        for pull, merge in zip(merged, self.desk.list_merges(), strict=True):
            branch, looked_at = self.read_branch(pull), self.find_last_look(merge)
            assert merge.at - looked_at < 15_000, "merged without a fresh look"
            seen = [row for given in self.consents if given.at <= merge.at for row in given.seen]
            bases = {base for name, head, base in seen if (name, head) == (pull, branch.head)}
            assert bases, "merged a commit that nobody with rights asked for"
            if self.retargeted.get(pull, 0) < looked_at:
                assert branch.into in bases, "merged into another base"
            assert self.failed.get(branch.head, merge.at) > looked_at - 5_000, "merged a failure"

    def finish(self):
        """Once all is in order, asking again merges the rest."""
        desk = self.desk
        self.racing = None
        if any(self.read_branch(pull).into != "main" for pull in desk.list_merged()):
            return
        for pull in filter(desk.is_open, PULLS):
            if self.read_branch(pull).into != "main":
                self.retarget(pull)
            self.push(pull)
            self.pass_checks(pull)
        self.wait(400_000)
        self.comment(None)
        self.wait(900_000)
        assert desk.list_merged() == list(PULLS)


@pytest.mark.guard
@pytest.mark.parametrize(
    "seed",
    mark_long_except(range(ALL), QUICK_SEED),
    ids="seed-{}".format,
)
def test_random_scenarios_merge_only_approved_commits_in_dependency_order(seed):
    story = Story(seed)
    story.play()
    story.judge()
    story.finish()
    story.judge()
