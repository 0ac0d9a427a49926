"""The page on which a plan is reviewed. anna may write, tom may triage, and rita only reads what is public."""

from copy import replace

import pytest

from bot.basics.vocabulary import RepoName, Visibility
from bot.cli.client.ledger import LedgerView
from bot.cli.plans.review import show_review
from bot.config.dashboard import AnonymousAccess
from bot.dashboard.review import diff_builder
from bot.dashboard.review.diffs import MAX_LINE_LENGTH, MAX_LINES_PER_FILE, describe_file
from bot.dashboard.web import Dashboard
from bot.features.agents.runs.operations import PREVIEW
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.review.builder import describe_review
from bot.github.files.comparison import ChangedFile
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from tests.dashboard.mornings_harness import PageText
from tests.dashboard.night_harness import NightHarness, Work
from tests.dashboard.visitor import SETTINGS, Visitor, build_dashboard_parts
from tests.features.agents.runs.joint_harness import WEB
from tests.features.agents.runs.run_harness import WAZAA, RunHarness
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

PRIVATE = "Vault"
MARKUP = '<script>alert("x")</script>'


def path_of(harness, kind="review"):
    return f"/{kind}/gerivdb/{harness.plan.replace('#', '/')}"


def open_pull(harness, issue, files, number=60):
    ref = parse_issue_name(issue)
    harness.act(acts.OpenPull("anna", ref.repo, "Fix", f"Closes #{ref.number}", number, files))
    harness.settle()


def head_of(harness, number=60):
    return harness.world.store.issues[harness.get_item_id(f"WAZAA#{number}")].branch.head


def deliver(harness, job, summary):
    delivered = runs.PushedWork(branch="ecos/work", commit=head_of(harness), summary=summary, tests=("make test",))
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=60, delivered=delivered)
    harness.settle()


def start_with_delivery():
    harness = RunHarness()
    criteria = "## Acceptance criteria\n\n- [ ] Rounds to cents"
    harness.edit_body("anna", harness.issue, f"Part of {harness.plan}\n\n{criteria}")
    harness.settle()
    job = harness.job()
    harness.act(harness.build_open_pull_act(job))
    deliver(harness, job, f"I rounded \u202e{MARKUP}")
    return harness


def list_paths(diff):
    return [file["path"] for file in diff["files"]]


def test_review_page_lists_pull_requests_in_merge_order_with_diffs_and_missing_issues():
    harness = RunHarness()
    later = harness.part(body=f"Depends on {harness.issue}")
    last = harness.part(body=f"Depends on {later}")
    harness.comment_and_settle("anna", harness.plan, "/ecos track")
    open_pull(harness, later, {"web.py": "import api\n"}, 60)
    open_pull(harness, harness.issue, {"api.py": "def pay():\n    return 1\n"}, 61)
    harness.act(acts.EndWorkflow("anna", WAZAA, "tests", "failure", 60))
    harness.settle()
    anna = Visitor(harness, "anna")

    review = anna.json(path_of(harness))
    first, second = review["pull_requests"]
    assert (first["item"]["number"], first["head"]) == (61, head_of(harness, 61))
    assert (list_paths(first["diff"]), list_paths(second["diff"])) == (["api.py"], ["web.py"])
    assert [wait["item"]["name"] for wait in second["waits_for"]] == [harness.issue]
    assert second["waits_for"][0]["closed_by"] == ["WAZAA#61"]
    assert [check["name"] for check in second["checks"]["failed"]] == ["tests"]
    (missing,) = review["missing"]
    assert (missing["item"]["name"], missing["reasons"]) == (last, [f"waits for {later}"])

    shown = anna.html(path_of(harness))
    assert '<span class="is-keyword">def</span>' in shown
    assert all(code in PageText(shown).unfolded for code in ("def pay():", "import api"))
    assert f'href="{path_of(harness, "merge")}?reviewed=' in shown
    assert f'href="/merge/gerivdb/WAZAA/61?reviewed={head_of(harness, 61)}"' in shown
    assert "/merge/" not in Visitor(harness, "tom").html(path_of(harness))
    for linking in ("/", path_of(harness, "masters")):
        assert f'href="{path_of(harness)}"' in anna.html(linking)


def test_review_shows_criteria_agent_summary_tests_diff_and_manual_commits(capsys):
    harness = start_with_delivery()
    harness.act(acts.Push("anna", WAZAA, 60, {"by_hand.py": "x = 1\n"}))
    harness.settle()
    tom = Visitor(harness, "tom")

    review = tom.json(path_of(harness))
    (pull,) = review["pull_requests"]
    (issue,) = pull["issues"]
    (delivery,) = issue["deliveries"]
    assert (issue["criteria"], delivery["tests_passed"]) == (["Rounds to cents"], ["make test"])
    assert list_paths(delivery["diff"]) == ["a.py"]
    assert [list_paths(commit["diff"]) for commit in pull["other_commits"]] == [["by_hand.py"]]
    assert list_paths(pull["diff"]) == ["a.py", "by_hand.py"]
    shown = tom.html(path_of(harness))
    assert "written by AI The agent: I rounded" in PageText(shown).unfolded
    assert "&lt;script&gt;" in shown
    assert MARKUP not in shown
    assert "\u202e" not in shown

    show_review(review)
    printed = capsys.readouterr().out
    assert "Criterion: Rounds to cents\n" in printed
    assert "The agent says:\n      > I rounded" in printed
    assert "but the earlier tests were not checked. These commands passed: `make test`\n" in printed


def print_review(harness, capsys):
    audience = LedgerView(harness.history, harness.state).build_audience()
    show_review(describe_review(harness.get_item_id(harness.plan), audience, audience.language, NO_LIVE_FACTS))
    return capsys.readouterr().out


@pytest.mark.guard
def test_cli_review_warns_that_no_runner_tested_a_manual_push(capsys):
    harness = start_with_delivery()
    assert "no runner tested" not in print_review(harness, capsys)
    harness.act(acts.Push("anna", WAZAA, 60, {"by_hand.py": "x = 1\n"}))
    harness.settle()
    address = "https://github.com/gerivdb/WAZAA/pull/60/commits"
    assert f"no runner tested. Read them: {address}\n" in print_review(harness, capsys)


def test_cli_review_warns_that_a_repair_commit_is_not_fetched_yet(capsys):
    harness = start_with_delivery()
    assert "not read yet" not in print_review(harness, capsys)
    harness.comment_and_settle("anna", "WAZAA#60", "/ecos repair Round half to even.")
    harness.settle()
    delivered = runs.PushedWork(branch="ecos/work", commit="b" * 40)
    harness.end(harness.job(), AgentAttemptEnding.PULL_REQUEST, pull_request=60, delivered=delivered)
    assert "a newer commit, which ecos has not read yet" in print_review(harness, capsys)


@pytest.mark.guard
def test_review_missing_a_reported_pull_request_is_marked_incomplete_and_offers_no_merge(capsys):
    harness = RunHarness(2)
    harness.deliver(harness.job())
    job, anna = harness.job(), Visitor(harness, "anna")
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=61)

    assert "(ecos has not read its pull request yet)" in print_review(harness, capsys)
    assert "This review is incomplete" in anna.html(path_of(harness))
    assert path_of(harness, "merge") not in anna.html(path_of(harness))
    harness.act(harness.build_open_pull_act(job, 61))
    harness.settle()
    assert "This review is incomplete" not in anna.html(path_of(harness))
    assert path_of(harness, "merge") in anna.html(path_of(harness))


def test_changes_requested_by_the_form_of_one_item_reach_the_agent_context():
    harness = RunHarness()
    harness.deliver(harness.job())
    tom = Visitor(harness, "tom")
    form = {"item": "gerivdb/WAZAA/60"}
    assert "<textarea" not in Visitor(harness, "rita").html(path_of(harness))

    assert tom.post("/actions/changes", **form, text="Round half to even.").status_code == 303
    assert "changes requested" in tom.html(path_of(harness))
    (context,) = harness.run(harness.request(OPERATOR_GRANT, harness.build_next_request(), PREVIEW)).contexts
    assert "Round half to even." in str(context)


@pytest.mark.parametrize("undoes_base", [False, True])
def test_review_shows_only_own_files_for_a_merge_commit_and_all_files_in_the_full_diff(undoes_base):
    harness = start_with_delivery()
    harness.act(acts.WriteFile("anna", WAZAA, "of_base.py", "y = 2\n"))
    files = {"own.py": "z = 3\n"} | ({"of_base.py": None} if undoes_base else {})
    harness.act(acts.Push("anna", WAZAA, 60, files, rebase=True))
    store = harness.world.store
    base = store.issues[harness.get_item_id("WAZAA#60")].branch.base
    merge = replace(store.commits[head_of(harness)], merges=base)
    harness.world.store = replace(store, commits=store.commits.set(merge.sha, merge))
    harness.settle()

    (pull,) = Visitor(harness, "tom").json(path_of(harness))["pull_requests"]
    (commit,) = pull["other_commits"]
    assert (commit["merges"], list_paths(commit["diff"])) == (True, ["own.py"])
    assert list_paths(pull["diff"]) == ["a.py", *sorted(files)]
    assert pull["shown_by_commit"] is not undoes_base


def test_diff_escapes_html_reveals_hidden_characters_and_explains_omitted_files():
    harness = RunHarness()
    files = {
        f"{MARKUP}\u202e.html": f"{MARKUP}\n",
        "access.py": 'role = "user\u202e \u2066# admin"\rgrant()\n',
        "logo.png": "\0PNG",
        "huge.txt": "line\n" * 100_000,
    }
    open_pull(harness, harness.issue, files)

    shown = Visitor(harness, "rita").html(path_of(harness))
    assert "<script>" not in shown
    assert "&lt;script&gt;" in shown
    for character in "\u202e\u2066\r":
        assert character not in shown
        assert f'<span class="is-hidden">&lt;U+{ord(character):04X}&gt;</span>' in shown
    assert "this file is binary" in shown
    assert 'too large. <a href="https://github.com/gerivdb/WAZAA/pull/60/files">' in shown


def test_diff_marks_no_part_of_an_emoji_even_if_the_lexer_splits_it():
    harness = RunHarness()
    open_pull(harness, harness.issue, {"stars.py": "⭐\ufe0f = a\ufe0e\n"})

    shown = Visitor(harness, "rita").html(path_of(harness))

    assert "U+FE0F" not in shown
    assert "U+FE0E" in shown


def test_huge_patch_and_overlong_line_are_truncated():
    patch = "@@ -0,0 +1,100000 @@" + "\n+line" * 100_000
    wide = "@@ -0,0 +1 @@\n+" + "x" * 100_000
    huge, minified = map(
        describe_file, [ChangedFile("huge.txt", "added", 100_000, 0, patch), ChangedFile("app.js", "added", 1, 0, wide)]
    )
    assert (len(huge.lines), huge.omitted) == (MAX_LINES_PER_FILE, "cut")
    assert minified.lines[1].parts == (("", "x" * MAX_LINE_LENGTH),)
    assert minified.omitted == "cut"


def test_files_beyond_the_page_line_limit_are_listed_with_a_github_link(monkeypatch):
    monkeypatch.setattr(diff_builder, "MAX_LINES_PER_PAGE", 3)
    harness = RunHarness()
    open_pull(harness, harness.issue, {"a.txt": "first\n", "b.txt": "second\n"})
    shown = Visitor(harness).html(path_of(harness))
    assert ("first" in shown, "b.txt" in shown, "second" in shown) == (True, True, False)
    assert 'is cut. <a href="https://github.com/gerivdb/WAZAA/pull/60/files">' in shown


@pytest.mark.guard
def test_review_omits_hidden_repositories_and_shows_code_only_with_read_access():
    harness = RunHarness()
    rita = Visitor(harness, "rita")
    before = rita.json(path_of(harness)), rita.html(path_of(harness))
    open_pull(harness, harness.part(repo=PRIVATE), {"secret.txt": "the recipe\n"}, 900)
    harness.part(repo=PRIVATE)
    harness.settle()

    assert "the recipe" in Visitor(harness, "anna").html(path_of(harness))
    assert (rita.json(path_of(harness)), rita.html(path_of(harness))) == before
    assert rita.get(f"/review/gerivdb/{PRIVATE}/900").status_code == 404
    open_to_all = Dashboard(replace(SETTINGS, open=AnonymousAccess.EVERYTHING), build_dashboard_parts(harness), b"key")
    shown = Visitor(harness, None, open_to_all).html(path_of(harness))
    assert f"{PRIVATE}#900" in shown
    assert "secret.txt" not in shown


@pytest.mark.guard
def test_review_names_the_authors_of_a_source_only_with_read_access():
    harness = NightHarness([Work("Copy the hook", WEB, source_authors=("Samira",))])
    harness.do_next_issue()
    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", WEB), Visibility.PRIVATE))
    harness.settle()
    open_to_all = Dashboard(replace(SETTINGS, open=AnonymousAccess.EVERYTHING), build_dashboard_parts(harness), b"key")

    assert "Samira" in Visitor(harness, "anna").html(path_of(harness))
    shown = Visitor(harness, None, open_to_all).html(path_of(harness))
    assert ("Copy the hook" in shown, "Samira" in shown) == (True, False)


@pytest.mark.parametrize("status", [404, 502])
def test_review_page_survives_a_failed_diff_fetch_and_caches_a_successful_fetch(status):
    harness = RunHarness()
    open_pull(harness, harness.issue, {"a.txt": "first\n"})
    refusing = FaultSchedule((Rule(ErrorStatus(status), "GET", ".*/compare/", times=99),))
    harness.world.faults, rita = refusing, Visitor(harness, "rita")
    shown = rita.html(path_of(harness))
    assert "GitHub did not give the diff" in shown
    assert head_of(harness) in shown

    harness.world.faults = FaultSchedule()
    assert "a.txt" in rita.html(path_of(harness))
    harness.world.faults = refusing
    harness.wait(120_000)
    assert "a.txt" in rita.html(path_of(harness))


def test_renamed_file_without_a_patch_is_reported_as_binary():
    moved = ChangedFile(filename="b.so", status="renamed", additions=0, deletions=0, previous_filename="a.so")
    assert describe_file(moved).omitted == "binary"


def test_review_lists_decisions_as_the_agents_escaped_words(capsys):
    harness = RunHarness()
    job = harness.job()
    harness.act(harness.build_open_pull_act(job))
    deliver(harness, job, f"Rounded.\nDECISION: Cents \u202e\x1b[2J{MARKUP}")
    anna = Visitor(harness, "anna")

    review = anna.json(path_of(harness))
    show_review(review)

    printed = capsys.readouterr().out
    shown = anna.html(path_of(harness))
    assert f"{harness.issue}\n    > Cents" in printed
    assert "Decisions to review" in shown
    assert shown.count("Cents") == 1
    assert MARKUP not in shown
    assert not {"\u202e", "\x1b"} & set(printed + shown)


def test_conflict_is_no_request_for_changes_and_its_repair_repeats_no_decision(capsys):
    harness = RunHarness()
    job = harness.job()
    harness.act(harness.build_open_pull_act(job))
    deliver(harness, job, "DECISION: Cents")
    harness.act(acts.OpenPull("anna", WAZAA, "Other", "", 61, {"a.py": "other"}))
    harness.act_and_settle(acts.MergePull, "anna", "WAZAA#61")
    repair = harness.job_after_push_to_base()
    show_review(Visitor(harness, "anna").json(path_of(harness)))
    printed = capsys.readouterr().out
    assert "It has a conflict with its base branch." in printed
    assert "requested changes" not in printed

    harness.act(acts.Push("anna", WAZAA, 60, rebase=True))
    deliver(harness, repair, "DECISION: Cents\nDECISION: Euros")
    review = Visitor(harness, "anna").json(path_of(harness))
    assert [row["agent_decision"] for row in review["decisions"]] == ["Cents", "Euros"]
    show_review(review)
    assert f"{harness.issue}\n    > Cents\n  {harness.issue} (in a repair)\n    > Euros" in capsys.readouterr().out
    assert Visitor(harness, "anna").html(path_of(harness)).count("in a repair") == 1


def test_review_page_lists_dropped_issues_but_not_completed_ones():
    harness = RunHarness()
    duplicate = harness.part()
    harness.act_and_settle(acts.CloseIssue, "anna", harness.issue)
    anna = Visitor(harness, "anna")
    assert "Dropped issues" not in anna.html(path_of(harness))

    harness.act_and_settle(acts.CloseIssue, "anna", duplicate, False, "duplicate")

    assert duplicate in anna.html(path_of(harness)).partition("Dropped issues")[2]
