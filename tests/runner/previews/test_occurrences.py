"""The rounds of an order, with a runner that really looks and pushes."""

from copy import replace

import pytest

from bot.basics.vocabulary import DAY, RepoName
from bot.lab.runs.lab import OWNER, PROFILE, USER, shop
from bot.lab.sandbox import acts
from bot.record.previews import COPY_PROFILE
from bot.runner.agents.profiles import load_script
from bot.runner.slots import AgentRunner
from bot.runner_api.operations import ENROLL
from bot.runner_api.runs import Enroll, Next
from bot.state.feature_tables.batches import PLANS_BEING_FILED
from bot.state.feature_tables.recurring_changes import RECURRING_CHANGES, OccurrenceOutcome, OmissionReason
from tests.runner.copies.harness import open_shared_files
from tests.runner.machine import open_machine
from tests.runner.previews.harness import commit_files, serve_looks
from tests.runner_calls import EVERYBODY

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

HOOK = "hooks/check"


async def say(lab, item, words):
    lab.skip(2_000)
    lab.comment(item, words)
    await lab.stage.rest()


async def run_script(machine):
    request = Next(machine.parts.profile.name, "laptop", EVERYBODY, is_script=True)
    await AgentRunner(machine.parts, request, once=True).run()
    await machine.lab.stage.rest()


async def pass_days(machine, count=1):
    """Let the next round become due, and return its report."""
    lab = machine.lab

    def get_order():
        [order] = RECURRING_CHANGES.of(lab.stage.run.bot.calls.replica.state).values()
        return order

    due = get_order().due
    async with serve_looks(machine):
        lab.skip(count * DAY)
        await lab.stage.rest()
        lab.skip(120_000)
        await lab.until(lambda: get_order().due != due and get_order().new_round is None)
    await lab.stage.rest()
    return get_order().report


async def test_pushed_change_that_is_rejected_comes_again_only_when_the_script_differs(tmp_path):
    async with open_machine(tmp_path, shop("api")) as machine:
        lab = machine.lab
        plan = lab.open("api", "Add a policy")
        for command in (f"/ecos split --script {PROFILE} --every day", "/ecos approve"):
            await say(lab, plan, command)
        machine.configure(script=True, command=("sh", "-c", "echo be rude > policy.txt"))
        await run_script(machine)
        [[pull]] = lab.pulls().values()
        lab.act(acts.CloseIssue(USER, RepoName(OWNER, "api"), pull.at.number))
        await lab.stage.rest()

        report = await pass_days(machine)
        assert (report.outcome, len(report.list_omitted(OmissionReason.REJECTED))) == (OccurrenceOutcome.QUIET, 1)
        machine.configure(command=("sh", "-c", "echo be kind > policy.txt"))
        assert (await pass_days(machine)).outcome is OccurrenceOutcome.OPENED
        await run_script(machine)

        assert [pull.open for pulls in lab.pulls().values() for pull in pulls] == [False, True]
        assert "policy.txt" not in lab.files("api")


async def copy_and_merge(machine, plan):
    """Make the copies of ``plan``, and merge them by a comment."""
    lab = machine.lab

    def list_open_pulls():
        return [pull for pulls in lab.pulls().values() for pull in pulls if pull.open]

    await lab.until(lambda: not PLANS_BEING_FILED.of(lab.stage.run.bot.calls.state) or lab.skip(3_000))
    await run_script(machine)
    assert len(list_open_pulls()) == 2
    async with serve_looks(machine, machine.build_job_loop(stays=True)):
        await say(lab, plan, "/ecos merge --without-ci")
        if "Nothing is merged yet" in lab.comments(plan)[-1]:
            await say(lab, plan, "/ecos merge --without-ci")
        await lab.until(lambda: not list_open_pulls() or lab.skip(200))
    await lab.stage.rest()


async def test_weekly_copy_by_comments_is_merged_rests_and_follows_its_source(tmp_path):
    names = ("tools", "api", "web", "thesis", "site")
    story = shop(*names, policy={"share_code": [["shop/*"]], "merge": True})
    async with open_machine(tmp_path, story) as machine:
        lab = machine.lab
        lab.person.merges = False
        await machine.parts.bot.call(ENROLL, Enroll(COPY_PROFILE))
        machine.parts = replace(machine.parts, profile=load_script(COPY_PROFILE, {"XDG_CONFIG_HOME": str(tmp_path)}))
        machine.configure(test=(("true",),))
        for text in ("one\n", "two\n", "three\n"):
            commit_files(lab, "tools", {HOOK: text})
        for name, text in {"api": "one\n", "web": "two\r\n", "thesis": "mine\n"}.items():
            commit_files(lab, name, {HOOK: text})

        def read_copies():
            return [lab.files(name).get(HOOK) for name in names[1:]]

        plan = lab.open("tools", "Keep the hook in step")
        async with serve_looks(machine):
            lab.comment(plan, f"/ecos split --copy tools:{HOOK} --every week")
            await lab.until(lambda: "/ecos approve" in lab.comments(plan)[-1])
        assert "only if you tick it (1): thesis" in lab.comments(plan)[-1]
        await say(lab, plan, "/ecos approve")
        await copy_and_merge(machine, plan)
        assert read_copies() == ["three\n", "three\r\n", "mine\n", None]

        issue_count = len(lab.stage.world.store.issues)
        assert (await pass_days(machine, 7)).outcome is OccurrenceOutcome.QUIET
        assert len(lab.stage.world.store.issues) == issue_count

        lab.act(acts.WriteFile(USER, RepoName(OWNER, "tools"), HOOK, "four\n"))
        report = await pass_days(machine, 7)
        assert (report.outcome, len(report.list_omitted(OmissionReason.CHANGED))) == (OccurrenceOutcome.OPENED, 1)
        assert read_copies() == ["three\n", "three\r\n", "mine\n", None]
        await copy_and_merge(machine, "shop/tools#2")
        assert (read_copies(), lab.faults()) == (["four\n", "four\r\n", "mine\n", None], [])


async def test_round_only_reports_the_new_path_of_a_file_that_the_source_has_renamed(tmp_path):
    async with open_shared_files(tmp_path) as shared:
        lab = shared.lab
        for name in ("api", "web"):
            await shared.push(name, {HOOK: "one\n"})
        await shared.approve_copy(HOOK, options="--every week")
        await shared.push("api", {HOOK: None, "bin/check": "one\n"})

        report = await pass_days(shared.machine, 7)

        assert (report.outcome, len(lab.stage.world.store.issues), lab.pulls()) == (
            OccurrenceOutcome.PREVIEW_FAILED,
            1,
            {},
        )
        orders = await shared.read_output("orders")
        assert f"has renamed {HOOK} to bin/check" in orders
        assert "end any recurring change for the old path" in orders


async def test_round_leaves_a_deleted_file_away_and_its_review_names_that_and_who_changed_the_source(tmp_path):
    async with open_shared_files(tmp_path) as shared:
        lab = shared.lab
        files = {HOOK: "one\n", "hooks/sql": "sql\n"}
        await shared.push("api", files)
        await shared.push("web", files, {"hooks/sql": None})
        await shared.approve_copy("hooks", options="--every week")
        await shared.push("api", {HOOK: "two\n"})

        assert (await pass_days(shared.machine, 7)).outcome is OccurrenceOutcome.OPENED
        await lab.until(lambda: not PLANS_BEING_FILED.of(lab.stage.run.bot.calls.state) or lab.skip(3_000))
        assert await shared.run_copies() == ["pull-request"]

        assert [path.name for path in (await shared.clone_pull()).glob("hooks/*")] == ["check"]
        for review in (await shared.read_output("plan", "shop/api#2"), "".join(lab.comments("shop/api#2"))):
            assert "has deleted or renamed them: `hooks/sql`" in review
            assert "The source was changed by: `Ann`" in review


async def test_round_leaves_the_old_copy_of_a_file_that_the_source_has_moved_into_the_folder(tmp_path):
    async with open_shared_files(tmp_path) as shared:
        lab = shared.lab
        for name in ("api", "web"):
            await shared.push(name, {HOOK: "one\n", "bin/lint": "lint\n"})
        await shared.approve_copy("hooks", options="--every week")
        await shared.push("api", {"bin/lint": None, "hooks/lint": "lint\n"})

        assert (await pass_days(shared.machine, 7)).outcome is OccurrenceOutcome.OPENED
        await lab.until(lambda: not PLANS_BEING_FILED.of(lab.stage.run.bot.calls.state) or lab.skip(3_000))
        assert await shared.run_copies() == ["pull-request"]

        checkout = await shared.clone_pull()
        assert [(checkout / path).exists() for path in ("bin/lint", "hooks/lint")] == [True, True]
