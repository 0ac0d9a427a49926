"""``--repository`` chooses by what a runner finds in the files, from a comment and from the terminal."""

import asyncio
from copy import replace

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import RepoName, Visibility
from bot.cli.main import main
from bot.features.agents.plan_files.arguments import TypedPlan, TypedPlanConfirmed
from bot.features.agents.plan_files.operations import PREVIEW_TYPED, WRITE_TYPED
from bot.lab.runs.lab import USER, shop
from bot.lab.sandbox import acts
from tests.runner.machine import CODE_SHARING_POLICY, open_machine
from tests.runner.previews.harness import commit_files, serve_looks

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

FILES = {"notes.md": "Run tools\\sync.py, daily.\n"}


@pytest.fixture
async def machine(tmp_path):
    """Yield a runner for four repositories that trust each other. Only api and web share their code."""
    async with open_machine(tmp_path, shop("api", "web", "vault", "site", policy=CODE_SHARING_POLICY)) as opened:
        for name in ("web", "vault"):
            commit_files(opened.lab, name, FILES)
        yield opened


@pytest.fixture
def cloned(machine, monkeypatch):
    """Return the list of the repositories that the simulated GitHub has sent to git."""
    names = []
    server = type(machine.lab.git)
    admit = server._admit

    def note(self, http, service):
        if http.method == "GET" and http.headers.get("authorization"):
            names.append(http.path_params["name"].removesuffix(".git"))
        return admit(self, http, service)

    monkeypatch.setattr(server, "_admit", note)
    return names


async def read_reply(lab, plan, command):
    lab.skip(2_000)
    lab.comment(plan, command)
    count = len(lab.comments(plan))
    await lab.until(lambda: any("Nothing is" in text or "approve" in text for text in lab.comments(plan)[count:]))
    return "\n".join(lab.comments(plan)[count:])


@pytest.mark.guard
async def test_comment_searches_only_code_that_its_readers_may_see(machine, cloned):
    lab = machine.lab
    lab.act(acts.ChangeVisibility(USER, RepoName("shop", "site"), Visibility.PUBLIC))
    private, public = lab.open("api", "Move the tool"), lab.open("site", "Move the tool")
    command = '/ecos split --no-plan --repository all text:"tools\\sync.py, daily."'
    async with serve_looks(machine):
        proposal = await read_reply(lab, private, command)
        refusal = await read_reply(lab, public, command)

    assert sorted(cloned) == ["api", "site", "site", "web"]
    assert "web. Left out, unsearched, as not all readers here may see their code: shop/vault." in proposal
    assert "word 2 after `--repository` finds nothing" in refusal
    assert not any(name in refusal for name in ("web", "vault"))


async def test_comment_is_told_of_an_unknown_language_and_of_a_missing_runner(machine):
    lab = machine.lab
    plan = lab.open("api", "Use ruff")

    assert "The nearest name is `python`" in await read_reply(lab, plan, "/ecos split --repository language:pyton")
    lab.comment(plan, "/ecos split --repository language:python")
    await lab.until(lambda: "no runner can read" in lab.comments(plan)[-1] or lab.skip(2_000))


async def test_terminals_command_looks_once_and_the_next_one_looks_again(machine, cloned):
    lab, bot = machine.lab, machine.parts.bot
    typed = TypedPlan("Move the tool", ("file:notes.md",), is_plan=False)
    async with serve_looks(machine):
        preview = (await bot.call(PREVIEW_TYPED, typed)).preview
        plan = await bot.call(WRITE_TYPED, TypedPlanConfirmed(typed, preview))
        proposal = await read_reply(lab, plan, "/ecos split --no-plan")
        assert sorted(cloned) == ["api", "site", "vault", "web"]

        commit_files(lab, "api", FILES)
        again = (await bot.call(PREVIEW_TYPED, typed)).preview

    assert preview.repositories == ("shop/vault", "shop/web")
    assert ("web" in proposal, "site" in proposal) == (True, False)
    assert again.repositories == ("shop/api", "shop/vault", "shop/web")


async def test_copy_for_those_with_its_path_passes_over_a_repository_that_lacks_and_ignores_it(machine):
    lab = machine.lab
    commit_files(lab, "api", {".kilocode/rules.md": "Be kind.\n"})
    commit_files(lab, "web", {".gitignore": ".kilocode\n"})
    for name in ("site", "vault"):
        lab.act(acts.ArchiveRepository(USER, RepoName("shop", name)))
    await lab.stage.rest()
    typed = TypedPlan("Share the rules", is_plan=False, copy="api:.kilocode")
    async with serve_looks(machine):
        with pytest.raises(UserMistake, match="no other repository has that path"):
            await machine.parts.bot.call(PREVIEW_TYPED, typed)
        with pytest.raises(UserMistake, match="only the source itself is chosen"):
            await machine.parts.bot.call(PREVIEW_TYPED, replace(typed, repositories=("api",)))
        commit_files(lab, "web", {".kilocode": "A file.\n"})
        look = (await machine.parts.bot.call(PREVIEW_TYPED, typed)).preview.look

    assert (look.has_changes, "shop/web: .kilocode is a file here" in look.faults[0]) == (False, True)


async def test_search_after_the_terminals_option_narrows_it_and_one_that_finds_nothing_writes_nothing(machine, capfd):
    lab = machine.lab

    async def split(*repositories):
        arguments = ["split", "Move the tool", "--no-plan", "--yes", "--repository", *repositories]
        return await asyncio.to_thread(main, arguments, lab.environment()), "".join(capfd.readouterr())

    async with serve_looks(machine):
        code, said = await split("api,web", "text:sync.py, weekly")
        assert (code, '"text:sync.py, weekly" finds nothing' in said, len(lab.stage.world.store.issues)) == (1, True, 0)
        _, said = await split("api,web,vault", "text:tools\\sync.py, daily.")

    assert "Repositories: shop/web, shop/vault\n" in said
