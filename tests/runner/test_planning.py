"""A profile's agent plans a split."""

import asyncio
import json
import re
import signal
import sys
from contextlib import nullcontext
from pathlib import Path

import pytest
from msgspec.structs import replace

from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.tools.operations import ADD_AGENT
from bot.features.oversight.awareness.stage.usage import sum_plan_usage
from bot.lab.runs.lab import PROFILE, TOKEN
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.record.readings import InputFile
from bot.runner.agents.profile_keys import SharedPaths
from bot.runner.jobs.local import LocalProfiles
from bot.runner.reading.attachments import Attachments, save_attachments
from bot.runner.slots import AgentRunner
from bot.runner_api import runs
from bot.runner_api.agent_tools import AgentRow
from bot.runner_api.jobs import OfferedProfile, ReportJob, TakeJob
from bot.runner_api.operations import LIST, REPORT_JOB, SET, TAKE_JOB
from bot.runner_api.run_listing import List, Set
from bot.system.tasks import cancel_and_wait
from bot.work.status import build_work_for_readers
from tests.end_to_end.process import ecos
from tests.runner.agents.jobs import skip_without_bubblewrap
from tests.runner.planning_harness import PLAN, PLAN_TEXT, build_answer, build_issue, open_planner
from tests.runner_calls import EVERYBODY

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

BY_AGENT = "Written by the agent `scripted`"
FELL_BACK = "fell back to the plan's outline"


@pytest.fixture
async def planner(tmp_path):
    async with open_planner(tmp_path) as opened:
        yield opened


@pytest.mark.guard
async def test_planner_reads_only_what_it_may_and_publishes_nothing(tmp_path):
    text = f"{PLAN_TEXT}\nLook at shop/vault and shop/hidden.\n<!-- marmalade -->"
    async with open_planner(tmp_path, text) as planner:
        lab = planner.lab
        lab.open("web", "Gift cards with marmalade", PLAN_TEXT, by="stranger")
        lab.open("hidden", "Gift cards with marmalade")
        lab.open("web", "Draw the vouchers")
        lab.comment(PLAN, "Cards never expire.")
        url = f"{lab.stage.world.store.links.web}/shop/api.git"
        planner.script(
            build_answer(build_issue(words=f"Sign in with {TOKEN}.")),
            then="echo x > api/new.py; git add -A; git -c user.name=a -c user.email=a@b commit -m x; "
            f"git push {url} HEAD:refs/heads/x || touch $0/refused",
        )

        await planner.ask()
        job = planner.board.posted[0].job
        await planner.serve()
        proposal = await planner.read_reply()

        assert (job.needs_grant, job.is_personal, len(job.repos)) == (True, True, 2)
        (prompt,) = planner.prompts
        assert BY_AGENT in proposal
        assert "could not see the code of `vault`" in proposal
        assert "3| - [ ] Store the gift cards" in prompt
        assert '"3| Store the gift cards"' in prompt
        assert "Draw the vouchers" in prompt
        assert "Cards never expire." in prompt
        assert "marmalade" not in prompt
        folders = {path.name for path in (planner.records / "folder0").iterdir()}
        assert folders == {".git", "api", "web", "ecos-input"}
        variables = (planner.records / "env").read_text("utf-8")
        assert "ECOS_TOKEN" not in variables
        assert TOKEN not in variables + proposal
        assert (planner.records / "refused").exists()
        assert (lab.files("api").keys(), lab.pulls(), lab.faults()) == ({"README.md"}, {}, [])
        assert not planner.machine.parts.folder.get_reading_files(PROFILE).scratch.exists()


@pytest.mark.guard
async def test_order_for_a_token_has_nothing_of_the_repositories_that_it_does_not_cover(tmp_path):
    async with open_planner(tmp_path, "Sell gift cards.\n\n- [ ] Store the gift cards\n") as planner:
        planner.lab.open("vault", "Gift cards with marmalade", f"Part-Of: {PLAN}")
        planner.lab.open("web", "Store the gift cards")
        bot = planner.machine.parts.bot
        token = (await bot.call(ADD_AGENT, AgentRow(name="far", repositories=("shop/api",), jobs=True))).token
        await planner.ask()
        request = TakeJob(
            runner="far", profiles=(OfferedProfile(name=PROFILE, works_for=EVERYBODY, kinds=("planning",)),)
        )
        job = (await bot.call(TAKE_JOB, replace(request, only=(planner.board.posted[0].job.subject,)), token)).job
        answer = build_answer(build_issue(repository="nowhere"), build_issue("N2", "Store the gift cards"))

        await bot.call(REPORT_JOB, ReportJob(lease=job.lease, result={"number": 1, "answer": answer}), token)

        orders = [job.order]
        while "Choose one of: api." not in str(orders[-1]):
            number = orders[-1].number
            report = ReportJob(lease=job.lease, order_number=number, result={"number": number} if orders[1:] else None)
            reply = await bot.call(REPORT_JOB, report, token)
            assert reply.may_go_on
            orders += filter(None, [reply.order])
        assert "Sell gift cards" in str(job.order)
        assert not re.findall(r"\b(vault|web|marmalade)\b(?! address)", str(orders))


@pytest.mark.guard
async def test_answer_is_not_used_if_another_runner_has_looked_for_its_quotes(planner):
    bot = planner.machine.parts.bot
    await planner.ask()
    [posted] = planner.board.posted
    offered_profile = OfferedProfile(name=PROFILE, works_for=EVERYBODY, kinds=("planning",))
    job = (
        await bot.call(TAKE_JOB, TakeJob(runner="first", profiles=(offered_profile,), only=(posted.job.subject,)))
    ).job
    answer = build_answer(build_issue(repository="web"))
    await bot.call(REPORT_JOB, ReportJob(lease=job.lease, result={"number": 1, "answer": answer}))
    await planner.lab.until(lambda: posted.input_number == 2)
    await bot.call(TAKE_JOB, TakeJob(runner="first"))
    await planner.lab.until(lambda: not planner.board.leases)

    await planner.serve()

    assert FELL_BACK in await planner.read_reply()


@pytest.mark.guard
async def test_no_agent_starts_for_an_outsiders_plan_or_for_a_comment_that_names_it(planner):
    lab = planner.lab
    plan = lab.open("web", "Cards", PLAN_TEXT, by="stranger")
    await planner.ask(plan)
    assert not planner.board.posted
    lab.comment(PLAN, f"/ecos split --agent {PROFILE}")
    await lab.until(lambda: planner.board.posted or lab.comments(PLAN)[1:])
    assert not planner.board.posted

    assert "only in a terminal" in await planner.read_reply()
    assert "approve-text" in lab.comments(plan)[-1]


async def test_private_code_stays_out_of_a_public_issue_although_the_agent_deleted_its_file(planner):
    planner.write_file("api", "fees.py", "secret_margin = card_total * 3\n")
    planner.write_file("web", "cards.js", "show(card_total)\n")
    answer = build_answer(
        build_issue(words="Use secret_margin."),
        build_issue("N2", "Show the fee", "Print secret_margin there.", repository="web"),
        build_issue("N3", "Round sums", "Round card_total up.", repository="web"),
    )
    planner.script(answer, answer, then="rm -f api/fees.py")

    proposal = await planner.split()

    assert "may not see" in planner.prompts[1]
    assert "Use secret_margin" in proposal
    assert "Round card_total" in proposal
    assert "Print secret_margin" not in proposal


async def test_planning_counts_against_the_limits_and_obeys_them(planner):
    planner.machine.configure(limits={"daily_attempts": 1, "dollars": 2})
    planner.script("No JSON", f"```json\n{build_answer()}\n```".encode("utf-16"))

    assert BY_AGENT in await planner.split()
    assert "expected JSON" in planner.prompts[1]
    assert (planner.account.today.attempts, planner.account.today.cost) == (1, 2_000_000)
    state = planner.lab.stage.run.bot.state
    usage = sum_plan_usage(planner.lab.issue(PLAN).at, build_work_for_readers(state, None))
    assert (usage.dollars, usage.is_cost_estimated) == (2, True)

    assert "has reached a limit" in await planner.split()
    await planner.machine.parts.bot.call(SET, Set(PROFILE, paused=True))
    assert "is paused" in await planner.split()
    assert len(planner.prompts) == 2


@pytest.mark.parametrize(
    ("command", "reason", "starts"),
    [
        pytest.param("echo Done. > ecos-answer.json", "was no JSON", 2, marks=pytest.mark.long),
        ("yes | head -c 9000000 > ecos-answer.json", "was too large", 2),
        (
            "ln -sf $0/answer0 ecos-answer.json",
            f"wrote no answer file, although it was asked twice. `ecos run check {PROFILE}`",
            2,
        ),
        pytest.param(
            "rm ecos-answer.json; exit 1", f"the agent failed. `ecos run check {PROFILE}`", 1, marks=pytest.mark.long
        ),
    ],
)
async def test_proposal_falls_back_to_the_outline_and_says_why(planner, command, reason, starts):
    planner.script(build_answer(), then=command)

    proposal = await planner.split()

    assert FELL_BACK in proposal
    assert reason in proposal
    assert "check PROFILE" not in proposal
    assert "Store the gift cards" in proposal
    assert len(planner.prompts) == starts


@pytest.mark.long
async def test_runner_revises_with_the_same_agent_after_a_wish_in_a_comment(planner):
    planner.script(build_answer(), json.dumps({"changed": [build_issue(title="Use a ledger")]}))
    await planner.split()
    request = runs.Next(PROFILE, "laptop", EVERYBODY, limits=runs.ProfileLimits(slots=0))
    runner = AgentRunner(planner.machine.parts, request)
    running = asyncio.create_task(runner.run())

    planner.lab.comment(PLAN, "/ecos split rather a ledger")
    await planner.lab.until(lambda: planner.prompts[1:])
    proposal = await planner.read_reply()
    runner.stop()
    await running

    assert "Use a ledger" in proposal
    assert "rather a ledger" in planner.prompts[1]
    assert "Keep cards in a table" in planner.prompts[1]


@pytest.mark.long
async def test_planner_outlasts_a_sleep_and_ends_its_draft_when_it_is_stopped(planner):
    planner.script(then="sleep 100")
    await planner.ask()
    serving = asyncio.create_task(planner.serve())
    await planner.lab.until(lambda: planner.prompts)
    planner.lab.skip(3_600_000)
    await planner.lab.until(lambda: planner.account.jobs[0].use.time)
    assert planner.is_drafting

    await cancel_and_wait(serving, repeat_seconds=60)

    assert "was stopped" in await planner.read_reply()
    assert not planner.account.jobs


async def test_killed_planner_reserves_its_allowance_until_it_is_charged(planner):
    bot = planner.machine.parts.bot
    stage = planner.lab.stage
    await bot.call(SET, Set(PROFILE, limits=runs.ProfileLimits(daily_dollars=4)))
    await planner.ask()
    profile = OfferedProfile(name=PROFILE, works_for=EVERYBODY, kinds=("planning",))
    [posted] = planner.board.posted
    taken = await bot.call(TAKE_JOB, TakeJob(runner="killed", profiles=(profile,), only=(posted.job.subject,)))
    await bot.call(REPORT_JOB, ReportJob(lease=taken.job.lease, seconds=9, dollars=0.5))
    budget = build_budget(PROFILE, stage.run.bot.state, stage.clock())
    assert budget.find_runner_obstacle("laptop") == "daily_dollars"
    listing = await bot.call(LIST, List())
    assert listing.can_go_on  # So the machine stays awake.
    assert listing.profiles[0].is_planning

    await planner.lab.until(lambda: planner.lab.skip(6_000) or not planner.is_drafting)

    assert "was stopped" in await planner.read_reply()
    assert (planner.account.today.time, planner.account.today.cost) == (39_000, 500_000)  # with the unlogged time


@pytest.mark.parametrize("is_ecos_up", [False, True])
async def test_next_request_for_jobs_cleans_up_after_a_killed_planner(planner, is_ecos_up):
    parts = planner.machine.parts
    files = parts.folder.get_reading_files(PROFILE)
    planner.script(build_answer(), then=f"cp '{files.job_mark}' $0/mark")
    await planner.split()
    assert parts.folder.list_begun_jobs() == []
    files.job_mark.write_bytes((planner.records / "mark").read_bytes())
    files.scratch.mkdir()
    profiles = AgentRunner(parts, runs.Next(PROFILE, "laptop", EVERYBODY))
    if is_ecos_up:
        (planner.records / "profiles.yml").write_text(json.dumps({PROFILE: {"command": ["true"]}}), "utf-8")
        parts.folder.record_profile_source(PROFILE, planner.records / "profiles.yml", has_wrapper=False)
        profiles = LocalProfiles(
            environment=parts.environment,
            folder=parts.folder,
            bot=parts.bot,
            open_runner_parts=lambda _: nullcontext(parts),
            tell=print,
        )

    await profiles.list_offered_profiles([])

    assert not files.scratch.exists()


async def test_planner_gets_the_users_of_a_library_and_goes_on_without_one_that_fails(tmp_path):
    async with open_planner(tmp_path, PLAN_TEXT.replace("and web", "and all its users")) as planner:
        world = planner.lab.stage.world
        planner.write_file("api", "pyproject.toml", '[project]\nname = "api"\nversion = "1.0"\n')
        for user in ("web", "vault", "hidden"):
            planner.write_file(user, "requirements.txt", f"api @ git+{world.store.links.web}/shop/api.git\n")
        planner.script(build_answer())
        await planner.ask()
        world.faults = FaultSchedule(rules=(Rule(ErrorStatus(500), "GET", "/repos/shop/web$", times=99),))
        await planner.serve()
        proposal = await planner.read_reply()

        assert "This is for api, web, vault." in proposal
        assert "GitHub did not give all the files of `web`" in proposal
        assert '"api":"web"' in planner.prompts[0]
        assert "hidden" not in proposal


@pytest.mark.long
async def test_draft_that_no_runner_takes_says_so(planner):
    await planner.ask()
    await planner.lab.until(lambda: planner.lab.skip(6_000) or not planner.is_drafting)
    assert "nothing started the agent" in await planner.read_reply()


@pytest.mark.long
@pytest.mark.parametrize("is_local", [True, False])
async def test_split_command_runs_the_agent_with_the_neighbours_of_the_file(tmp_path, is_local):
    async with open_planner(tmp_path, text="") as planner:
        for name, text in {"tasks.md": PLAN_TEXT, "spec.md": "Keep the grace_period."}.items():
            (planner.records / name).write_text(text, "utf-8")
            if not is_local:
                planner.write_file("api", f"specs/{name}", text)
        leak = build_issue("N2", "Show the rest", "Print grace_period.", repository="web")
        planner.script(*[build_answer(build_issue(), leak)] * 2)
        profiles = tmp_path / "config/ecos/profiles.yml"
        profiles.parent.mkdir(parents=True)
        profiles.write_text(json.dumps({"mine": {"command": planner.machine.parts.profile.command}}), "utf-8")
        file = str(planner.records / "tasks.md") if is_local else "api:specs/tasks.md"
        command = ("split", file, "--repository", "api", "--yes", "--agent")
        variables = {"XDG_CONFIG_HOME": str(tmp_path / "config"), "XDG_STATE_HOME": str(tmp_path / "state")}

        async with planner.lab.command(*command, "mien", variables=variables) as running:
            _, refusal = await running
        assert "mien" in refusal
        assert not planner.lab.stage.world.store.issues
        async with planner.lab.command(*command, "mine", variables=variables) as running:
            exit_code, output = await running

        print(output)
        assert exit_code == 0
        assert "Keep cards in a table" in output
        assert (planner.records / "folder0/ecos-input/spec.md").is_file()
        assert "grace_period" not in await planner.read_reply()


@pytest.mark.parametrize(
    ("command", "dollars"),
    [
        ("touch ecos-trial.txt", 4),
        pytest.param("touch ecos-trial.txt; exit 1", 4, marks=pytest.mark.long),
        pytest.param("echo No gateway; exit 1", 0, marks=pytest.mark.long),
    ],
)
async def test_agent_without_answer_or_cost_is_free_only_if_it_cannot_work(planner, command, dollars):
    planner.script(then=f"echo $BUDGET >> $0/budgets; {command}")
    planner.machine.configure(limits={"daily_dollars": 4}, environment={"BUDGET": "{dollars}"})

    assert FELL_BACK in await planner.split()

    assert planner.account.today.cost == dollars * 1_000_000
    assert sum(map(float, (planner.records / "budgets").read_text("utf-8").split())) <= 4


async def test_local_file_is_not_quoted_in_a_private_repository_with_other_readers(planner):
    files = Attachments((InputFile("spec.md", "Keep the grace_period."),), "shop/api")
    save_attachments(planner.machine.parts.folder, PLAN, files)
    leak = build_issue("N2", "Show the rest", "Print grace_period.", repository="vault")
    planner.script(*[build_answer(build_issue(words="Store grace_period."), leak)] * 2)

    proposal = await planner.split()

    assert "Store grace_period" in proposal
    assert "Print grace_period" not in proposal


@pytest.mark.long
async def test_planner_in_bubblewrap_sees_its_checkouts_but_not_the_bots_data(planner):
    skip_without_bubblewrap()
    planner.script(build_answer(), then="ls $0/.. > $0/visible")
    planner.machine.configure(bubblewrap=SharedPaths(write=(str(planner.records),)))

    assert BY_AGENT in await planner.split()

    assert (planner.records / "folder0/web/README.md").is_file()
    assert (planner.records / "visible").read_text("utf-8").split() == ["records", "runner"]


@pytest.mark.long
async def test_wrapper_of_a_planner_gets_only_folders_that_exist(planner):
    script = 'while [ "$1" = -v ]; do test -d "$2" || exit 9; shift 2; done; WRAPPED=yes exec "$@"'
    mounts = ("-v", "{workspace}", "-v", "{clone}", "-v", "{sibling}", "-v", "{files}")
    planner.script(build_answer())
    planner.machine.configure(wrapper=("sh", "-c", script, "wrapper", *mounts))

    assert BY_AGENT in await planner.split()
    assert "WRAPPED=yes" in (planner.records / "env").read_text("utf-8")


@pytest.mark.long
@pytest.mark.parametrize("is_file", [True, False])
async def test_same_command_plans_again_after_ctrl_c_but_not_after_a_success(tmp_path, is_file):
    async with open_planner(tmp_path, text="") as planner:
        file = planner.records / "tasks.md"
        file.write_text(PLAN_TEXT, "utf-8")
        planner.script("", build_answer(), then="test $n = 1 || sleep 100")
        profiles = tmp_path / "home/ecos/profiles.yml"
        profiles.parent.mkdir(parents=True)
        profiles.write_text(json.dumps({"mine": {"command": planner.machine.parts.profile.command}}), "utf-8")
        variables = dict.fromkeys(("XDG_CONFIG_HOME", "XDG_STATE_HOME"), str(tmp_path / "home"))
        words = ("split", str(file) if is_file else PLAN_TEXT, "--repository", "api", "--yes", "--agent", "mine")
        process = await asyncio.create_subprocess_exec(
            Path(sys.executable).with_name("ecos"),
            *words,
            env=planner.lab.environment() | variables,
            stderr=asyncio.subprocess.PIPE,
        )
        await planner.lab.until(lambda: planner.prompts)
        process.send_signal(signal.SIGINT)
        assert b"Repeat the command" in (await process.communicate())[1]
        assert FELL_BACK in await planner.read_reply()

        for command, expected in (
            (words, "Keep cards in a table"),
            (words, "nothing was written"),
            (("approve", "--yes", "--together"), "--yes"),
        ):
            async with planner.lab.command(*command, variables=variables) as running:
                assert expected in (await running)[1]


@pytest.mark.long
async def test_approval_in_a_terminal_says_that_the_proposal_is_only_the_outline(planner):
    planner.script(build_answer(), then="echo Done. > ecos-answer.json")
    await planner.split()

    _, _, errors = await ecos(planner.lab.environment(), "approve")

    assert "No agent or model wrote this draft" in errors
    assert "was no JSON" in errors


@pytest.mark.parametrize(("library", "is_read"), [("web", True), ("other", False)])
async def test_planner_gets_the_code_of_a_library_whose_name_is_anywhere_in_the_plan(tmp_path, library, is_read):
    async with open_planner(tmp_path, "Teach web a new card. Sell gift cards in api.") as planner:
        planner.write_file("web", "pyproject.toml", '[project]\nname = "web"\n')
        planner.write_file("api", "pyproject.toml", f'[project]\nname = "api"\ndependencies = ["{library}"]\n')
        planner.script(build_answer(build_issue(lines=[], passages=[])))

        await planner.split()

        assert (planner.records / "folder0/web/pyproject.toml").exists() is is_read


@pytest.mark.parametrize("writer", ["maintainer", "operator", "file", "approved outsider"])
async def test_sentence_is_called_a_maintainers_request_only_if_one_has_typed_it(tmp_path, writer):
    sentence = "Sell gift cards in api."
    async with open_planner(tmp_path, sentence if writer == "maintainer" else "") as planner:
        planner.script(build_answer(build_issue(lines=[], passages=[])))
        if writer == "maintainer":
            await planner.split()
        elif writer == "approved outsider":
            plan = planner.lab.open("web", "Gift cards", sentence, by="stranger")
            planner.lab.comment(plan, "/ecos approve-text")
            await planner.ask(plan)
            await planner.serve()
        else:
            file = planner.records / "cards.md"
            file.write_text(sentence, "utf-8")
            profiles = tmp_path / "home/ecos/profiles.yml"
            profiles.parent.mkdir(parents=True)
            profiles.write_text(json.dumps({"mine": {"command": planner.machine.parts.profile.command}}), "utf-8")
            variables = dict.fromkeys(("XDG_CONFIG_HOME", "XDG_STATE_HOME"), str(tmp_path / "home"))
            words = ("split", str(file) if writer == "file" else sentence, "--repository", "api", "--yes")
            async with planner.lab.command(*words, "--agent", "mine", variables=variables) as running:
                await running

        prompt = planner.prompts[0]
        assert ("A maintainer wants the following" in prompt) is (writer in ("maintainer", "operator"))
        assert ("read those that are about this plan" in prompt) is (writer in ("file", "approved outsider"))


@pytest.mark.parametrize("name", ["api", "web"], ids=["of the plan", "of another repository"])
async def test_proposal_names_the_missing_base_for_which_the_planner_got_no_checkout(tmp_path, name):
    async with open_planner(tmp_path, base_branches={f"shop/{name}": "devlop"}) as planner:
        planner.script(build_answer())
        await planner.ask()
        await planner.serve()
        proposal = await planner.read_reply()

        assert f"`{name}` has no branch `devlop`" in proposal
        assert "`base_branches`" in proposal
        assert "did not give all the files" not in proposal
        assert "the disk" not in proposal


@pytest.mark.long
async def test_failed_split_in_a_terminal_prints_the_whole_command_that_checks_its_agent(tmp_path):
    async with open_planner(tmp_path) as planner:
        profiles = tmp_path / "home/ecos/profiles.yml"
        profiles.parent.mkdir(parents=True)
        profiles.write_text(json.dumps({"mine": {"command": ["false"]}}), "utf-8")
        variables = dict.fromkeys(("XDG_CONFIG_HOME", "XDG_STATE_HOME"), str(tmp_path / "home"))

        # The first split falls back to the outline. The wish gets no proposal.
        for wish in ((), ("use a ledger",)):
            async with planner.lab.command("split", PLAN, *wish, "--agent", "mine", variables=variables) as running:
                _, output = await running

            assert re.findall(r"ecos run check ?(\w*)", " ".join(output.split())) == ["mine"], output


@pytest.mark.long
async def test_split_that_ends_without_a_proposal_names_its_failed_profile_on_github(planner):
    planner.script(build_answer(), then="rm ecos-answer.json; exit 1")

    reply = await planner.split("use a ledger")

    assert f"the agent failed. `ecos run check {PROFILE}`" in reply
