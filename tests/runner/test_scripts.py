"""A profile with ``script: true`` runs once for each issue, on clean files."""

import json
from copy import replace

import pytest

from bot.basics.errors import Misconfigured, UserMistake
from bot.basics.vocabulary import Language, RepoName, Visibility
from bot.cli.agents.repository_commands.changing import ChangeRequest, change_commands
from bot.cli.up.agent import parse_agent_choice
from bot.dashboard.starting.command_rows import list_repository_rows
from bot.lab.runs.lab import PROFILE, USER, shop
from bot.lab.sandbox import acts
from bot.runner.agents.profiles import load_script
from bot.runner.jobs.offered_profiles import offer_profile
from bot.runner.slots import AgentRunner
from bot.runner_api.preflight.report import ExpectedAgent, ExpectedCommands, Preflight
from bot.runner_api.preflight.texts import describe_settings
from bot.runner_api.runs import Next, ProfileLimits
from tests.runner.machine import open_machine
from tests.runner_calls import EVERYBODY


def define_script(folder, agent=None, **script):
    file = folder / "ecos/profiles.yml"
    file.parent.mkdir(exist_ok=True)
    profiles = {"kilo": {"test": ["check"], **(agent or {})}, "fix": {"command": ["fix"], "script": True, **script}}
    file.write_text(json.dumps(profiles), "utf-8")
    return load_script("fix", {"XDG_CONFIG_HOME": str(folder), "ECOS_AGENT": "kilo", "ECOS_REVIEWER": "kilo"})


@pytest.mark.parametrize(
    ("keys", "error"),
    [
        ({"reviewer": "kilo"}, "a script has no reviewer"),
        ({"agent": {"fallback": "fix"}}, "fix is a script"),
        ({"script": False}, "is no script"),
    ],
)
def test_script_and_agent_do_not_take_each_others_place(tmp_path, keys, error):
    with pytest.raises(Misconfigured, match=error):
        define_script(tmp_path, **keys)


def test_script_gets_the_agents_tests_unless_they_would_leave_their_wrapper(tmp_path):
    script = define_script(tmp_path)

    assert script.test_commands_for("shop/api")
    assert (script.reviewer_profile, "planning" in offer_profile(script, None).kinds) == (None, False)
    assert not define_script(tmp_path, {"wrapper": ["box"]}).test_commands_for("shop/api")


@pytest.mark.anyio
@pytest.mark.slow
@pytest.mark.guard
async def test_failed_script_pushes_nothing_and_runs_again_only_after_an_answer_on_clean_files(tmp_path):
    async with open_machine(tmp_path, shop("api")) as machine:
        lab = machine.lab
        plan = lab.open("api", "Add a policy")
        for command in (f"/ecos split --script {PROFILE}", "/ecos approve"):
            lab.skip(2_000)
            lab.comment(plan, command)
            await lab.stage.rest()

        async def run_script(script):
            events = []
            machine.configure(script=True, command=("sh", "-c", script))
            parts = replace(machine.parts, report=events.append)
            await AgentRunner(parts, Next(PROFILE, "laptop", EVERYBODY, is_script=True), once=True).run()
            await lab.stage.rest()
            return [event.ending for event in events if event.ending]

        assert await run_script("echo half > policy.txt; exit 1") == ["crashed"]
        lab.skip(2_000)
        lab.comment("shop/api#2", "Try again.")
        await lab.stage.rest()
        assert await run_script("test ! -e policy.txt") == ["asked"]
        assert (lab.is_closed("shop/api#2"), lab.pulls()) == (True, {})


@pytest.mark.anyio
@pytest.mark.long
async def test_private_plan_is_merged_in_a_public_repository_that_learns_nothing_of_it(tmp_path):
    async with open_machine(tmp_path, shop("vault", "web", policy={"merge": True, "trust": []})) as machine:
        lab = machine.lab
        lab.person.merges = False
        lab.act(acts.ChangeVisibility(USER, RepoName("shop", "web"), Visibility.PUBLIC))
        plan = lab.open("vault", "Add a policy")
        for command in (f"/ecos split --repository all --script {PROFILE}", "/ecos approve --together"):
            lab.skip(2_000)
            lab.comment(plan, command)
            await lab.stage.rest()
        lab.profiles = {PROFILE: {"script": True, "command": ["sh", "-c", "echo 1 > policy"], "test": ["true"]}}
        events = []
        lab.seen = events.append
        async with lab.runner():
            await lab.until(lambda: sum(bool(event["ending"]) for event in events) == 2)
            await lab.stage.rest()
            async with lab.command("merge", plan, "--yes") as merging:
                exit_code, output = await merging
        await lab.stage.rest()

        assert exit_code == 0, output
        assert all("policy" in lab.files(name) for name in ("vault", "web"))
        public = [(lab.issue(item), lab.comments(item)) for item in ("shop/web#1", "shop/web#2")]
        assert "vault" not in repr(public)


@pytest.mark.anyio
@pytest.mark.long
async def test_review_names_a_scripts_equal_diffs_once_and_the_repository_without_a_change(tmp_path):
    names = ("api", "web", "odd", "done")
    policy = {"share_code": [[f"shop/{name}" for name in names]]}
    async with open_machine(tmp_path, shop(*names, policy=policy)) as machine:
        lab = machine.lab
        lab.person.merges = False
        plan = lab.open("api", "Add a policy")

        async def say(command):
            lab.skip(2_000)
            lab.comment(plan, command)
            await lab.stage.rest()

        await say(f"/ecos split --repository all --script {PROFILE}")
        await say("/ecos approve")
        script = "case $PWD in */done) ;; */odd) echo 1 > policy; chmod +x policy ;; *) echo 1 > policy ;; esac"
        machine.configure(script=True, command=("sh", "-c", script), test=())
        for _ in range(4):
            await AgentRunner(machine.parts, Next(PROFILE, "laptop", EVERYBODY, is_script=True), once=True).run()
            await lab.stage.rest()
        await say("/ecos plan")

        thread = "".join(lab.comments(plan))
        for words in ("One by one: [odd", "The same diff in 2 pull requests", "**Needed no change**\n\n- [done"):
            assert words in thread
        async with lab.command("plan", plan) as review:
            assert "The agent says" not in (await review)[1]


def test_script_is_refused_as_the_agent_of_ecos_up(tmp_path):
    define_script(tmp_path)

    with pytest.raises(Misconfigured, match="--script fix"):
        parse_agent_choice("fix", {"XDG_CONFIG_HOME": str(tmp_path)})


def test_preflight_promises_a_script_one_attempt_and_no_search_for_commands():
    preflight = Preflight(
        agents=(ExpectedAgent("fix", ProfileLimits(attempts=3), is_connected=True),),
        commands=(ExpectedCommands("fix", "shop/api", (), ()),),
        scripts=("fix",),
    )

    assert "The script `fix` does the work, with these limits: 1 attempt per issue." in describe_settings(preflight)
    assert not list_repository_rows(preflight, (), (), Language.ENGLISH, can_edit=True)[0].can_search


def test_preflight_calls_a_profile_that_is_no_script_an_agent():
    preflight = Preflight(agents=(ExpectedAgent("kilo", ProfileLimits(attempts=3), is_connected=True),))
    assert describe_settings(preflight)[0].startswith("The agent profile `kilo` ")


def test_script_is_not_asked_to_find_test_commands(tmp_path):
    define_script(tmp_path)
    request = ChangeRequest(("acme/api",), "fix", (), (), ask_agent=True, accept=False)
    with pytest.raises(UserMistake, match=r"fix is a script.*--test"):
        change_commands({"XDG_CONFIG_HOME": str(tmp_path), "HOME": str(tmp_path)}, request)
