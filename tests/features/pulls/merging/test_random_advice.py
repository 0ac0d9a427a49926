"""Whoever follows only ecos's advice gets their pull requests merged, and never merges a new failure of a test.

People open the pull requests, CI is in any state, and the story plays the runner. ``tests/runner/mornings`` has the
same with agents, git and real tests.
"""

import re
from copy import replace
from random import Random

import pytest

from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.check_records import WHY_UNSTARTED
from bot.lab.sandbox.model.commits import tip
from bot.record.merge_tests import MergeTestRegistration, RepositoryPattern
from bot.runner_api.merge_tests import ReportedFiles, ReportMergeTest
from bot.runner_api.runs import Enroll
from tests.choice import mark_long_except
from tests.features.oversight.awareness.needs_harness import read_needs, view
from tests.features.pulls.merging.desk import PULLS, MergeHarness, build_store
from tests.replica.harness import parse_issue_name
from tests.runner_calls import build_merge_test_offer

pytestmark = pytest.mark.slow

QUICK_SEED = 0
PROFILE = "tester"
EVERYWHERE = (RepositoryPattern("*", has_tests=True),)
WORKFLOW = ".github/workflows/ci.yml"
OLD_WORKFLOW, NEW_WORKFLOW = (f"on: pull_request\njobs: {{{job}: {{}}}}" for job in ("old", "new"))
UNSTARTED, RENAMED, SILENT = "unstarted", "renamed", "silent"
MAX_TURNS = 12


class Story:
    def __init__(self, seed):
        self.dice = dice = Random(seed)
        store = build_store()
        app = replace(store.app, permissions={**store.app.permissions, "workflows": "write"})
        self.desk = desk = MergeHarness(polls=seed % 3 == 2, seed=seed, store=replace(store, app=app))
        self.writes_comments = seed % 2 == 1
        kinds = [UNSTARTED, RENAMED, dice.choice((UNSTARTED, SILENT, "success", "failure"))]
        self.ci = dict(zip(PULLS, dice.sample(kinds, k=len(PULLS)), strict=True))
        self.broken_heads = set()
        self.told = ""
        self.command = "merge"
        desk.ask(Enroll(PROFILE))
        broken = dice.choice(PULLS)
        for pull in PULLS:
            repo = parse_issue_name(pull).repo
            desk.act(acts.OpenPull("anna", repo, "Earlier", "", 910, {WORKFLOW: OLD_WORKFLOW}, head="earlier"))
            desk.act(acts.EndWorkflow("anna", repo, "ci", "success", 910, job="old"))
            self.push(pull, is_broken=pull == broken or dice.random() < 0.2)

    def read_head(self, pull):
        return self.desk.world.store.issues[self.desk.get_item_id(pull)].branch.head

    def push(self, pull, *, is_broken):
        """Push a commit, and let CI run. CI never notices that it is broken."""
        kind = self.ci[pull]
        files = {"a.py": str(self.dice.random()), WORKFLOW: NEW_WORKFLOW if kind == RENAMED else OLD_WORKFLOW}
        self.desk.do(acts.Push, pull, files)
        if is_broken:
            self.broken_heads.add(self.read_head(pull))
        ending = {UNSTARTED: self.dice.choice([*WHY_UNSTARTED]), RENAMED: "success"}.get(kind, kind)
        if kind != SILENT:
            ref = parse_issue_name(pull)
            job = "new" if kind == RENAMED else "old"
            self.desk.act(acts.EndWorkflow("anna", ref.repo, "ci", ending, ref.number, job=job))

    def let_runner_work(self):
        desk = self.desk
        while True:
            desk.ask(build_merge_test_offer(PROFILE, EVERYWHERE))
            desk.wait(20_000)
            jobs = desk.list_job_inputs("merge_test", name=PROFILE)
            if not jobs:
                return
            job = jobs[0]
            heads = {head.repository_id: head.commit for head in job.heads}
            *siblings, own = (ReportedFiles(repo, (tip(desk.world.store, repo), head)) for repo, head in heads.items())
            outcome = "failed" if self.broken_heads.intersection(heads.values()) else "passed"
            desk.report_result(
                "merge_test",
                job.pull_request,
                ReportMergeTest(PROFILE, job.pull_request, job.order, outcome, own, tuple(siblings)),
            )

    def ask_for_merge(self):
        desk = self.desk
        if self.writes_comments:
            desk.comment("anna", desk.plan, f"/ecos {self.command}")
            return
        options = {
            "without_ci": "--without-ci" in self.command,
            "despite_checks": "--despite-checks" in self.command,
            "offers": (MergeTestRegistration(PROFILE, EVERYWHERE),),
        }
        listed = desk.ask(ListMerge(desk.plan, **options))
        self.told += " ".join(f"{row.item} {row.note} {row.unawaited_checks}\n" for row in listed.pulls)
        desk.ask(RequestMerge(desk.plan, desk.list_shown(), **options))

    def follow_advice(self):
        """Take the boldest option that ecos has named anywhere, and mend what fails its tests."""
        desk = self.desk
        request = desk.ask(ListMerge(desk.plan, only_request=True)).request
        texts = (
            *(row.note for row in request),
            *(describe_entry(entry, view(desk)) for entry in read_needs(desk)),
            *map(desk.read_thread, (desk.plan, *PULLS)),
        )
        advised = set(re.findall("--despite-checks|--without-ci", "\n".join((self.told, *texts))))
        self.command = f"merge {min(advised, default='')}".strip()
        for row in request:
            pull = row.item.removeprefix("gerivdb/")
            assert not (self.ci[pull] == UNSTARTED and "has a failed check" in row.note)
            assert not (self.ci[pull] == RENAMED and "has not come" in row.note)
            if "fails its tests" in row.note and self.read_head(pull) in self.broken_heads:
                self.push(pull, is_broken=False)

    def play(self):
        for _ in range(MAX_TURNS):
            self.let_runner_work()
            if len(self.desk.list_merged()) < len(PULLS):  # The last request may have gone on meanwhile.
                self.ask_for_merge()
            self.let_runner_work()
            self.let_runner_work()
            merged = self.desk.list_merged()
            assert not self.broken_heads.intersection(map(self.read_head, merged)), "merged a new failure"
            if len(merged) == len(PULLS):
                return
            self.follow_advice()
        pytest.fail("The advice leads to no merge.")


@pytest.mark.guard
@pytest.mark.parametrize("seed", mark_long_except(range(40), QUICK_SEED), ids="seed-{}".format)
def test_following_the_advice_merges_all_pull_requests_and_no_new_failure(seed):
    Story(seed).play()
