"""If nothing changes in between, a merge takes exactly what the terminal, the comment and the page said it would."""

import re
from copy import replace
from random import Random

import pytest

from bot.basics.vocabulary import Language, RepoName
from bot.cli.client.ledger import LedgerView
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.review.builder import describe_review
from bot.features.pulls.merging.request.arguments import JudgeChecks, ListMerge, RequestMerge
from bot.features.pulls.merging.request.prediction_data import MergePrediction
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.record.plain import from_plain
from tests.choice import mark_long_except
from tests.dashboard.visitor import Visitor
from tests.features.pulls.merging.desk import (
    FIRST,
    MERGE_ENABLED_POLICY,
    REPOSITORIES,
    THIRD,
    MergeHarness,
    build_store,
)
from tests.features.pulls.merging.merging_harness import push_to_main
from tests.features.pulls.merging.pages_harness import locate
from tests.replica.harness import parse_issue_name

SEEDS = range(80)
QUICK_SEEDS = (0, 1, 4)
"""Seed 1 needs the checks from GitHub, and in seed 4 one pull request stops others."""


class RandomPlan:
    """A plan of three to six pull requests, which depend on each other at random, and some of which have a flaw."""

    def __init__(self, seed):
        self.dice = dice = Random(seed)
        is_draft = dice.random() < 0.4
        store = build_store()
        # GitHub does not say what a rule will have against a draft.
        if not is_draft and dice.random() < 0.3:
            name = dice.choice(REPOSITORIES)
            protected = {
                key: replace(repo, required_approvals=1)
                for key, repo in store.repositories.items()
                if repo.name == name
            }
            store = replace(store, repositories=store.repositories.update(protected))
        self.desk = desk = MergeHarness(polls=dice.random() < 0.5, draft=is_draft, store=store, seed=seed)
        self.issues = {f"{name}#900": issue for name, issue in zip(REPOSITORIES, desk.issues, strict=True)}
        self.files = dict.fromkeys(self.issues, "a.py")
        for number in range(910, 910 + 10 * dice.randrange(4), 10):
            self.add_pull(number, is_draft)
        desk.settle()
        flaws = [self.conflict, self.fail, self.cancel, self.hang, self.drop, self.need_more, self.go_aside]
        for pull in dice.sample(sorted(self.issues), dice.choice([0, 1, 1, 1, 2])):
            dice.choice(flaws)(pull)
        desk.settle()

    def add_pull(self, number, is_draft):
        name = self.dice.choice(REPOSITORIES)
        needs = [f"Depends on gerivdb/{issue}" for issue in self.issues.values() if self.dice.random() < 0.2]
        body = "\n\n".join([f"Part of gerivdb/{self.desk.plan}", *needs])
        pull = f"{name}#{number}"
        self.issues[pull] = self.desk.create_issue("anna", name, "More", body)
        self.files[pull] = f"{number}.py"
        closes = f"Closes gerivdb/{self.issues[pull]}"
        files = {self.files[pull]: "1"}
        self.desk.act(acts.OpenPull("anna", RepoName("gerivdb", name), "More", closes, number, files, draft=is_draft))

    def conflict(self, pull):
        push_to_main(self.desk, pull, self.files[pull])

    def fail(self, pull):
        self.desk.end_checks(pull, conclusion="failure")

    def cancel(self, pull):
        self.desk.end_checks(pull, conclusion="cancelled")

    def hang(self, pull):
        self.desk.start_checks(pull)

    def drop(self, pull):
        self.desk.do(acts.CloseIssue, self.issues[pull], reason="not_planned")

    def need_more(self, pull):
        self.desk.edit_body("anna", pull, f"{self.desk.get_body(pull)}\n\nDepends on gerivdb/WAZAA#31")
        self.dice.choice([self.conflict, self.fail, lambda _: None])(pull)

    def go_aside(self, pull):
        repo = parse_issue_name(pull).repo
        self.desk.act(acts.OpenPull("anna", repo, "Side", "", None, {"s": "1"}, head=f"side-{pull[-3:]}"))
        self.desk.do(acts.EditIssue, pull, base=f"side-{pull[-3:]}")


def read_terminal(desk):
    """Return what ``ecos plan`` says can merge, and for which of those it names a wait."""
    prediction = from_plain(MergePrediction, desk.ask(JudgeChecks((), desk.plan)).prediction)
    audience = LedgerView(desk.history, desk.state).build_audience()
    review = describe_review(desk.get_item_id(desk.plan), audience, Language.ENGLISH, NO_LIVE_FACTS, prediction)
    free = [f"{row.item.repository}#{row.item.number}" for row in review.pull_requests if not row.stopped]
    held = {row.pull for row in prediction.halted}
    return free, {pull for pull in free if desk.get_item_id(pull.removeprefix("gerivdb/")) in held}


def read_comment(desk, item, marker=r"\d+\."):
    """Return the pull requests of the reply to ``/ecos plan`` whose line has ``marker``, by default a number."""
    reply = desk.read_thread(item).partition("/ecos plan")[2]
    rows = re.findall(rf"^{marker} .*?/gerivdb/(\w+)/\w+/(\d+)", reply, re.MULTILINE)
    return [f"gerivdb/{name}#{number}" for name, number in rows]


def read_page(desk):
    page = Visitor(desk, "anna").json(locate("review", desk))
    free = [row["item"] for row in page["pull_requests"] if not row["stopped"]]
    assert page["overview"]["merge"]["taken"] == free
    return ["{repository}#{number}".format(**item) for item in free]


@pytest.mark.parametrize("seed", mark_long_except(SEEDS, *QUICK_SEEDS), ids="seed-{}".format)
def test_merge_takes_exactly_what_the_terminal_the_comment_the_page_and_its_list_said(seed):
    desk = RandomPlan(seed).desk
    promised, waiting = read_terminal(desk)
    listed = desk.ask(ListMerge(desk.plan)).pulls
    desk.comment_and_settle("anna", desk.plan, "/ecos plan")
    desk.settle()
    assert read_comment(desk, desk.plan) == promised
    assert read_page(desk) == promised
    assert [row.item for row in listed if not row.will_stop] == promised
    if not listed:
        return

    desk.merge()
    desk.settle()
    stages = dict(zip((row.item for row in listed), desk.list_stages(), strict=True))
    assert {pull for pull in stages if stages[pull] == "merged"} == {*promised} - waiting
    assert {pull for pull in stages if stages[pull] == "waiting"} >= waiting


@pytest.mark.parametrize("seed", mark_long_except(range(100, 124), 102), ids="seed-{}".format)
def test_pull_requests_around_one_merge_singly_as_its_comment_said(seed):
    plan = RandomPlan(seed)
    desk = plan.desk
    item = plan.dice.choice(sorted(plan.issues))
    desk.comment_and_settle("anna", item, "/ecos plan")
    desk.settle()
    promised = read_comment(desk, item)
    stages = {}
    for pull in (*promised, *read_comment(desk, item, "-")):
        if desk.list_shown(name := pull.removeprefix("gerivdb/")):
            desk.merge(name)
            (stages[pull],) = desk.list_stages(name)
    merged = [pull for pull in stages if stages[pull] == "merged"]
    assert {*merged} <= {*promised}
    assert merged == promised or "waiting" in map(stages.get, promised)


@pytest.mark.parametrize(("language", "words"), [(Language.ENGLISH, "cannot merge"), (Language.FRENCH, "ne peut pas")])
def test_comment_and_merge_page_say_why_a_library_is_held_back(language, words):
    desk = MergeHarness(policy=replace(MERGE_ENABLED_POLICY, language=language))
    desk.end_checks(THIRD, conclusion="failure")
    desk.comment_and_settle("anna", desk.plan, "/ecos plan")
    assert desk.list_reply_texts(desk.plan)[-1].count(words) == 2
    assert "`/ecos merge --without-ci`" in desk.list_reply_texts(desk.plan)[-1]
    assert words in Visitor(desk, "anna").html(locate("merge", desk))


@pytest.mark.parametrize(("option", "stops"), [("", 1), ("--despite-checks", 0), (f"--despite-checks-of {THIRD}", 0)])
def test_reply_to_a_merge_comment_promises_only_what_will_merge(option, stops):
    desk = MergeHarness()
    desk.end_checks(THIRD, conclusion="failure")
    desk.settle()
    desk.comment_and_settle("anna", desk.plan, f"/ecos merge {option}")
    assert desk.read_thread().count("These will not be merged") == stops
    assert desk.read_thread().count("I merge these in order") == 1 - stops


def test_list_holds_nothing_back_for_checks_that_are_overridden():
    desk = MergeHarness()
    desk.end_checks(THIRD, conclusion="failure")
    for options in ({}, {"despite_checks": True}, {"despite_checks_of": (THIRD,)}):
        assert [row.will_stop for row in desk.ask(ListMerge(desk.plan, **options)).pulls] == [not options] * 3


def test_plan_for_a_reader_is_from_what_ecos_has_read_and_says_so():
    desk = MergeHarness()
    desk.end_checks(THIRD, conclusion="failure")
    desk.settle()
    began = desk.now
    desk.comment_and_settle("tom", FIRST, "/ecos plan")
    reply = desk.list_reply_texts(FIRST)[-1]
    assert len(re.findall(r"^\d\. ", reply, re.MULTILINE)) == 2, "around a pull request, each merges alone"
    assert "has a failed check" in reply
    assert "what ecos has read so far" in reply
    requests = [entry for entry in desk.world.journal if isinstance(entry, Requested) and entry.at >= began]
    assert not any("/pulls/" in entry.path for entry in requests)


def test_check_that_was_skipped_on_the_draft_gets_time_to_start_in_a_repository_without_history():
    desk = MergeHarness(draft=True)
    ref = parse_issue_name(FIRST)
    desk.act(acts.EndWorkflow("anna", ref.repo, "lint", "success", ref.number))
    desk.end_checks(FIRST, conclusion="skipped")
    desk.comment_and_settle("anna", FIRST, "Looks good.")
    desk.ask(RequestMerge(FIRST, desk.list_shown(FIRST)))
    desk.wait(100_000)
    desk.end_checks(FIRST, conclusion="failure")
    desk.settle()
    assert desk.list_stages(FIRST) == ["checks-failed"]
