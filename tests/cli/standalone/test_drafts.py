"""``ecos docs`` prints a draft without a bot, and writes nothing on GitHub or into a data folder."""

import json
import tempfile
from copy import replace
from pathlib import Path

import click
import pytest

from bot.basics.vocabulary import RepoName
from bot.cli.plans import standalone_command
from bot.cli.standalone import reading
from bot.cli.standalone.agent import StandaloneRunner
from bot.cli.up import crewai
from bot.crews.matching import WordMatcher
from bot.crews.shell import CrewPool
from bot.lab.sandbox import acts
from bot.record.draft import CrewFault, ModelUsage
from bot.system.private_files import write_private_file
from tests.cli.scan.conftest import expect_error_line
from tests.cli.scan.hub import API, LIB, RATE_LIMIT_EXCEEDED, RITA, WEB, override_urls_containing

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("hub")]
PLAN = "octo/api#20"
PLAN_TEXT = "- [ ] Export invoices as spreadsheets\n- [ ] #8\n\nThe buttons go into octo/web."


@pytest.fixture(autouse=True)
def plan(hub):
    hub.act(acts.OpenIssue("anna", API, "Invoices", PLAN_TEXT, 20))
    hub.act(acts.OpenIssue("tom", API, "Export invoices as spreadsheets", number=21))
    hub.act(acts.OpenIssue("otto", API, "Export invoices as spreadsheets, says a stranger", number=22))
    hub.act(acts.OpenIssue("anna", WEB, "A button to export invoices as spreadsheets", number=23))
    hub.act(acts.OpenIssue("anna", LIB, "A library to export invoices as spreadsheets", number=24))


def draft(run, issue=PLAN, kind="--link-theory", **variables):
    reply = run.json("docs", kind, "--issue", issue, **variables)
    return reply | {"text": reply["text"].replace("\\#", "#")}


@pytest.mark.guard
def test_draft_only_reads_and_leaves_no_file(run, hub, tmp_path, monkeypatch):
    temporary = tmp_path / "temporary"
    temporary.mkdir()
    monkeypatch.setattr(tempfile, "tempdir", str(temporary))
    output = run("docs", "--link-theory", "--issue", "https://github.com/octo/api/issues/20#issuecomment-1")
    assert output.code == 0, output.err
    assert "api#21" in output.out
    assert output.out.endswith(
        "Nothing was written on GitHub. To keep the plan up to date, start a bot with `ecos up --owner octo`, "
        "and then run `ecos docs --link-theory --auto-update --issue 'octo/api#20'`.\n"
    )
    assert {request.method for request in hub.requests} == {"GET"}
    assert [*Path().iterdir(), *temporary.iterdir()] == []


def test_draft_offers_nothing_that_needs_a_bot(run):
    text = draft(run)["text"]
    assert "api#21" in text
    assert [word for word in ("approv", "Tick", "[ ]", "/ecos") if word in text] == []


def test_guess_is_not_listed_again_as_likely_work(run):
    assert draft(run)["text"].count("api#21") == 1


def test_named_repository_is_searched_and_no_other(run):
    text = draft(run)["text"]
    assert ("web#23" in text, "lib#24" in text) == (True, False)


@pytest.mark.parametrize("variables", [{}, {"GH_TOKEN": RITA}], ids=["may push", "may only read"])
def test_insider_is_a_candidate_and_an_outsider_is_not(run, variables):
    reply = draft(run, **variables)
    assert ("api#21" in reply["text"], "api#22" in reply["text"]) == (True, False)
    assert ("hides people's permissions" in reply["message"]) == bool(variables)


@pytest.mark.guard
def test_author_of_the_plan_is_an_insider_but_not_for_an_agent(run, hub, monkeypatch):
    hub.act(acts.OpenIssue("otto", API, "Invoices", PLAN_TEXT, 25))
    assert "api#22" in draft(run, "octo/api#25", GH_TOKEN=RITA)["text"]

    async def skip_check(_):
        """Take the profile for usable. The job would fail, since no agent is installed."""

    monkeypatch.setattr(StandaloneRunner, "check_profile", skip_check)
    words = ("docs", "--link-theory", "--agent", "kilo", "--issue", "octo/api#25")
    reply = run.json(*words, GH_TOKEN=RITA, ECOS_BUBBLEWRAP="no")
    assert reply["message"].startswith(standalone_command.OUTSIDER_PLAN)
    assert "approve" not in reply["message"] + reply["text"]


def test_limit_keeps_the_newest_items_and_the_linked_work(run, monkeypatch):
    monkeypatch.setattr(reading, "MAX_SEARCHED_ITEMS", 3)
    reply = draft(run)
    assert ("api#21" in reply["text"], "api#8" in reply["text"]) == (True, True)
    assert "The limit is the newest 3, which leaves out octo/api before " in reply["message"]


def test_summary_has_work_that_is_linked_by_text_comment_and_github(run):
    reply = draft(run, "octo/api#1", "--summary")
    assert all(name in reply["text"] for name in ("api#2", "api#4", "api#5", "web#1", "web#2"))
    assert "limit" not in reply["message"]


def test_changelog_lists_finished_work_since_the_date(run):
    assert "api#8" in draft(run, kind="--changelog")["text"]
    output = run("docs", "--changelog", "--since", "7d", f"--issue={PLAN}", "--json")
    message = json.loads(output.out)["message"]
    assert message.startswith("Nothing to propose: all finished work of this issue is older than the date of `--since`")
    assert "The latest is from 20" in message


def test_empty_changelog_says_that_no_work_is_finished(run):
    message = draft(run, "octo/api#21", "--changelog")["message"]
    assert message.startswith("Nothing to propose: no work of this issue is finished.")


def test_changelog_does_not_quote_a_task_that_names_its_issue(run, hub):
    hub.act(acts.OpenIssue("anna", API, "Release", "- [ ] #8 — the first step", 25))
    text = draft(run, "octo/api#25", "--changelog")["text"]
    assert ("api#8" in text, "first step" in text) == (True, False)


def test_quotation_of_a_wrapped_line_ends_in_an_ellipsis(run, hub):
    text = "- [ ] #8 — done when all\n  copies are gone\n- [ ] Paint the\n  fence\n- [ ] Mow the lawn.\n  It is long."
    hub.act(acts.OpenIssue("anna", API, "Release", text, 25))
    summary = draft(run, "octo/api#25", "--summary")["text"]
    comparison = draft(run, "octo/api#25")["text"]
    for quotation in ("done when all …”", "“Paint the …”", "“Mow the lawn.”"):
        assert quotation in summary
        assert quotation in comparison


def test_items_are_counted_once(run, hub):
    hub.act(acts.OpenIssue("anna", API, "Garden", "- [ ] Paint the fence", 25))
    reply = draft(run, "octo/api#25")
    assert "Searched by words and date, but no code." in reply["text"]
    assert " of octo/api" in reply["message"]


@pytest.mark.guard
def test_public_plan_is_not_compared_with_a_private_repository(run, hub):
    hub.act(acts.OpenIssue("solo", RepoName("solo", "secret"), "Export invoices as spreadsheets", number=30))
    text = "- [ ] Export invoices as spreadsheets in solo/secret"
    hub.act(acts.OpenIssue("solo", RepoName("solo", "open"), "Invoices", text, 30))
    reply = draft(run, "solo/open#30", GH_TOKEN="ghp_solo")
    assert "secret#30" not in reply["text"]
    assert "Left out solo/secret" in reply["message"]


def test_folder_of_a_scan_gives_short_names_and_is_not_changed(run):
    run.scan("octo/api")
    ledger = Path(".ecos/ledger.sqlite")
    before = ledger.read_bytes()
    assert "api#21" in draft(run, "api#20")["text"]
    assert ledger.read_bytes() == before


def test_saved_policy_of_another_owner_does_not_hide_the_work(run):
    Path("ecosystem.yml").write_text("owners: [solo]\n")
    assert "api#21" in draft(run, ECOS_ECOSYSTEM="ecosystem.yml")["text"]


@pytest.fixture
def home(run, tmp_path):
    run.variables |= {"XDG_STATE_HOME": str(tmp_path / "state")}
    return tmp_path / "state"


@pytest.mark.guard
def test_calls_to_a_model_count_against_the_day_of_later_commands(run, home, monkeypatch):
    allowed_calls = []

    async def spend_two_calls(_, job, stepped):
        allowed_calls.append(job.allowance.calls)
        await job.book(ModelUsage(calls=2))
        return await WordMatcher().run(job, stepped)

    monkeypatch.setattr(CrewPool, "run", spend_two_calls)
    for _ in range(3):
        draft(run, ECOS_LLM="ollama/small", ECOS_LLM_DAY_BUDGET="calls=3")
    assert allowed_calls == [3, 1, 0]


@pytest.mark.guard
def test_model_is_not_asked_if_its_use_cannot_be_counted(run, home, monkeypatch):
    monkeypatch.setattr(standalone_command, "CrewPool", lambda _: WordMatcher())
    home.write_text("no folder")
    output = run("docs", "--summary", "--issue", PLAN, ECOS_LLM="ollama/small")
    assert (output.code, output.out) == (2, "")
    assert "XDG_STATE_HOME" in output.err


@pytest.mark.guard
def test_saved_model_gets_the_budget_of_a_run(run, home, monkeypatch):
    jobs = []
    run_crew = CrewPool.run

    async def record_job(pool, job, stepped):
        jobs.append(job)
        return await run_crew(pool, job, stepped)

    monkeypatch.setattr(CrewPool, "run", record_job)
    Path(".ecos").mkdir()
    settings = "ECOS_LLM=openai/small\nECOS_LLM_BASE_URL=http://127.0.0.1:9/v1\nECOS_LLM_RUN_BUDGET=calls=3\n"
    write_private_file(Path(".ecos/ecos.env"), settings)
    reply = draft(run, ECOS_CREW_PYTHON=str(Path("no-python").absolute()))
    assert {job.allowance.calls for job in jobs} == {3}
    assert "ECOS_CREW_PYTHON" in reply["message"]
    assert "without a model" in reply["text"]


def test_failed_model_is_a_warning_on_standard_error_and_exits_with_0(run, home, monkeypatch):
    async def refuse_key(_, job, stepped):
        return replace(await WordMatcher().run(job, stepped), fault=CrewFault.DENIED, trouble="401 wrong key")

    assert "warning" not in draft(run)
    monkeypatch.setattr(CrewPool, "run", refuse_key)
    output = run("docs", "--link-theory", "--issue", PLAN, ECOS_LLM="ollama/small")
    assert output.code == 0
    assert "Warning: This draft was made without the model, because the model's server refused" in output.err
    assert "401 wrong key" in output.err
    assert [words for words in ("refused access", "A language model would") if words in output.out] == []
    reply = draft(run, ECOS_LLM="ollama/small")
    assert "401 wrong key" in reply["warning"]
    assert reply["message"].startswith(reply["warning"])


@pytest.mark.parametrize("agrees", [True, False])
def test_missing_crewai_is_offered_on_a_terminal(run, home, monkeypatch, agrees):
    installs = []
    monkeypatch.setattr(standalone_command, "is_stdout_terminal", lambda: True)
    monkeypatch.setattr(standalone_command, "CrewPool", lambda _: WordMatcher())
    monkeypatch.setattr(crewai, "has_terminal", lambda: True)
    monkeypatch.setattr(crewai, "_needs_install", lambda _: True)
    monkeypatch.setattr(crewai, "install_with_progress", lambda *arguments: installs.append(arguments))
    monkeypatch.setattr(click, "confirm", lambda *_, **__: agrees)
    output = run("docs", "--summary", "--issue", PLAN, ECOS_LLM="ollama/small")
    assert "The model needs CrewAI" in output.out
    assert (output.code, len(installs), [*Path().iterdir()]) == (0, int(agrees), [])


@pytest.mark.guard
def test_token_does_not_go_to_a_server_that_only_a_file_names(run, hub):
    Path(".ecos").mkdir()
    write_private_file(Path(".ecos/ecos.env"), "ECOS_GITHUB_API_URL=https://git.example/api/v3\n")
    assert "no file may say where GH_TOKEN goes" in expect_error_line(run("docs", "--summary", "--issue", PLAN), 2)
    assert hub.requests == []


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ("--summary --issue https://github.com/octo/api/pull/7", "octo/api#7 is a pull request"),
        ("--summary --issue octo/api#99", "GitHub shows no octo/api#99"),
        ("--summary --issue octo/nothing#1", "GitHub shows no repository octo/nothing"),
        ("--summary --issue https://github.com/octo/api", "octo/api is no issue"),
        ("--summary --issue https://git.example/octo/api/issues/1", "not on github.com"),
        ("--summary --issue api#1", "OWNER/REPO#12"),
        ("--summary", "Name the plan with --issue"),
        ("--link-theory --issue", "a shell takes that for a comment"),
        ("--changelog --since 2026/01/01 --issue octo/api#1", "YYYY-MM-DD"),
        ("--changelog --since=1/2 --issue octo/api#1", "YYYY-MM-DD"),
        ("--sumary --issue octo/api#1", "--summary"),
        ("--link-theory --auto-update --issue octo/api#1", "--auto-update needs a running bot"),
        ("--lines --issue octo/api#1", "--lines needs a running bot"),
    ],
)
def test_mistake_gets_its_message(run, words, message):
    output = run("docs", *words.split())
    assert (output.code in (1, 2), output.out) == (True, "")
    assert message in output.err


def test_missing_token_gets_its_message_before_any_request(run, hub):
    assert "gh auth login" in expect_error_line(run("docs", "--summary", "--issue", PLAN, GH_TOKEN=""), 2)
    assert hub.requests == []


@pytest.mark.parametrize("part", ["/issues?", "/timeline", "/collaborators"])
def test_rate_limit_ends_with_a_time_and_no_draft(run, hub, part):
    hub.trouble = override_urls_containing(part, RATE_LIMIT_EXCEEDED)
    output = run("docs", "--link-theory", "--issue", PLAN)
    assert (output.code, output.out) == (1, "")
    assert "GitHub's rate limit is used up: try again after " in output.err
