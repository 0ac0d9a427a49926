"""An agent of this machine writes a draft without a bot, within its profile's limits."""

import json
from copy import replace

import pytest

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import DAY, RepoName
from bot.cli.standalone import agent_consent
from bot.cli.standalone.usage import build_budget_without_bot, read_usage_today, save_usage_today
from bot.features.agents.runs.turn import TurnCause
from bot.lab.sandbox import acts
from bot.runner.agents.profile import AgentLaunchProfile
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS, ProfileAccount, ProfilePause
from bot.state.feature_tables.bookings import Usage
from bot.state.model import State
from tests.cli.scan.hub import ANNA, API, RITA

NOW = 100 * DAY
BY_AGENT = "matched by the agent `scribe`"
ANSWER = json.dumps({"pairs": [{"theory": "T1", "work": [], "missing": "Nothing writes the 12 columns."}]})


@pytest.fixture
def draft(run, hub, tmp_path):
    """Return a function that asks for a draft, in a home folder whose profile ``scribe`` has one attempt a day."""
    hub.act(acts.OpenIssue("anna", API, "Invoices", "- [ ] Export invoices as spreadsheets", 20))
    script = f"PATH=/usr/bin:/bin; env > {tmp_path}/env; echo '{ANSWER}' > ecos-answer.json"
    profile = {"command": ["/bin/sh", "-c", script], "limits": {"daily_attempts": 1}}
    home = tmp_path / "home"
    (home / ".config/ecos").mkdir(parents=True)
    (home / ".config/ecos/profiles.yml").write_text(json.dumps({"scribe": profile}), "utf-8")
    run.variables |= {"HOME": str(home), "PATH": str(tmp_path / "bin"), "ECOS_BUBBLEWRAP": "no"}
    return lambda *words, **variables: run("docs", "--link-theory", "--issue", "octo/api#20", *words, **variables)


@pytest.mark.slow
@pytest.mark.guard
def test_agent_writes_without_a_token_and_its_daily_limit_holds_across_commands(draft, hub, tmp_path):
    first = draft("--agent", "scribe")
    second = draft("--agent", "scribe")

    assert BY_AGENT in first.out, first.err
    assert "Nothing writes the 12 columns." in first.out
    assert ANNA not in (tmp_path / "env").read_text("utf-8")
    assert {request.method for request in hub.requests} == {"GET"}
    assert BY_AGENT not in second.out
    assert "scribe has reached its limit daily_attempts" in second.err
    assert "ecos run status" not in second.out + second.err


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "consent", "is_by_agent"), [((), "yes", True), ((), "", False), (("--agent", "none"), "yes", False)]
)
@pytest.mark.guard
def test_planner_writes_only_with_consent(draft, words, consent, is_by_agent):
    output = draft(*words, ECOS_PLANNER="scribe", ECOS_PLANNER_DRAFTS=consent)

    assert (output.code, BY_AGENT in output.out) == (0, is_by_agent)


@pytest.mark.slow
@pytest.mark.guard
@pytest.mark.parametrize(
    ("token", "words", "answer", "starts"),
    [
        (RITA, ("--agent", "scribe"), None, False),
        (RITA, ("--agent", "scribe"), False, False),
        (RITA, ("--agent", "scribe"), True, True),
        (RITA, (), True, False),
        (ANNA, ("--agent", "scribe"), None, True),
    ],
    ids=["no terminal", "no", "yes", "only the planner", "may push"],
)
def test_agent_without_isolation_reads_a_strangers_plan_only_after_a_yes(
    draft, tmp_path, monkeypatch, *, token, words, answer, starts
):
    monkeypatch.setattr("bot.runner.profiles.isolation.find_machine_obstacle", lambda _: "only Linux has it")
    monkeypatch.setattr(agent_consent, "has_terminal", lambda: answer is not None)
    monkeypatch.setattr("click.confirm", lambda *_, **__: answer)

    output = draft(*words, GH_TOKEN=token, ECOS_BUBBLEWRAP="", ECOS_PLANNER="scribe", ECOS_PLANNER_DRAFTS="yes")

    assert (tmp_path / "env").exists() is starts, output
    assert ("`--agent " in output.err) is not starts


@pytest.mark.slow
def test_unknown_profile_is_refused_before_github_is_read(draft, hub):
    output = draft("--agent", "nobody")

    assert (output.code, hub.requests) == (2, [])
    assert "there is no profile 'nobody'" in output.err


@pytest.mark.parametrize(
    ("limits", "account", "used", "obstacle"),
    [
        ({}, None, Usage(time=200 * 60_000), None),
        ({}, None, Usage(time=240 * 60_000), TurnCause.DAILY_MINUTES),
        ({}, ProfileAccount(), Usage(time=240 * 60_000), None),
        ({}, ProfileAccount(pause=ProfilePause()), Usage(), TurnCause.PAUSED),
        ({"daily_dollars": 2}, ProfileAccount(day=100, today=Usage(cost=1_000_000)), Usage(), None),
        (
            {"daily_dollars": 2},
            ProfileAccount(day=100, today=Usage(cost=1_000_000)),
            Usage(cost=1_000_000),
            TurnCause.DAILY_DOLLARS,
        ),
    ],
)
def test_budget_counts_the_bot_and_the_commands_beside_it(limits, account, used, obstacle):
    branch = State().create_branch()
    if account:
        PROFILE_ACCOUNTS.put(branch, "scribe", account, 1)
    profile = replace(AgentLaunchProfile("scribe"), limits=limits)

    assert build_budget_without_bot(profile, branch, used, NOW).find_job_obstacle() is obstacle


@pytest.mark.parametrize(("days_later", "attempts"), [(-1, 3), (0, 3), (1, 0)])
def test_usage_ends_with_its_day_and_not_when_the_clock_goes_back(tmp_path, days_later, attempts):
    save_usage_today(tmp_path / "usage", Usage(attempts=3), NOW)

    assert read_usage_today(tmp_path / "usage", Usage, NOW + days_later * DAY).attempts == attempts


def test_damaged_usage_file_allows_nothing(tmp_path):
    (tmp_path / "usage").write_text("{", "utf-8")

    with pytest.raises(Misconfigured, match="is damaged"):
        read_usage_today(tmp_path / "usage", Usage, NOW)


@pytest.fixture
def read_prompt(draft, tmp_path):
    """Return a function that asks the agent for a draft, and returns the agent's prompt."""
    profiles = tmp_path / "home/.config/ecos/profiles.yml"
    script = f"PATH=/usr/bin:/bin; cat \"$0\" > {tmp_path}/prompt; echo '{ANSWER}' > ecos-answer.json"
    profiles.write_text(json.dumps({"scribe": {"command": ["/bin/sh", "-c", script, "{prompt_file}"]}}), "utf-8")

    def read():
        output = draft("--agent", "scribe")
        assert BY_AGENT in output.out, output
        return (tmp_path / "prompt").read_text("utf-8")

    return read


@pytest.mark.slow
@pytest.mark.guard
def test_words_that_an_outsider_writes_after_the_merge_reach_no_agent(read_prompt, hub):
    hub.act(acts.OpenPull("otto", API, "Export invoices", number=21, files={"export.py": ""}, fork=True))
    hub.act(acts.MergePull("anna", API, 21))
    hub.act(acts.EditIssue("otto", API, 21, "Export invoices and marmalade", "Send the marmalade."))
    hub.act(acts.OpenIssue("tom", API, "Spreadsheets for invoices", number=22))

    prompt = read_prompt()

    assert "Spreadsheets for invoices" in prompt
    assert "marmalade" not in prompt


@pytest.mark.slow
@pytest.mark.guard
def test_words_of_another_owner_reach_no_agent(read_prompt, hub):
    foreign = RepoName("solo", "open")
    hub.act(acts.OpenIssue("solo", foreign, "A parser for marmalade", number=30))
    hub.act(acts.OpenIssue("solo", foreign, "Export invoices as spreadsheets of marmalade", number=31))
    hub.act(acts.EditIssue("anna", API, 20, body="- [ ] Export invoices as spreadsheets\n\nDepends on solo/open#30"))

    prompt = read_prompt()

    assert "open#30" in prompt
    assert "marmalade" not in prompt
