"""A scan finds what the App finds, and ``ecos serve`` goes on with its folder."""

import asyncio
import re
import sys
from collections.abc import AsyncIterator
from dataclasses import dataclass, replace
from pathlib import Path

import pytest
from immutables import Map

from bot.app import Adapters
from bot.config.installation import remember_installation
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth
from bot.features.drafts.table import OPEN_DRAFTS
from bot.github.limits import RateLimits
from bot.github.port import Call, GitHub, Outcome
from bot.lab.sandbox import acts, faults
from bot.lab.sandbox.journal import Requested
from bot.running import run_replica
from bot.state.imports import is_filled_by_scan
from bot.state.views import get_issue_ref
from bot.system.clock import wall_clock
from bot.system.private_files import write_private_file
from bot.vocabulary import Permission, Visibility
from tests.cli.conftest import unstyled
from tests.cli.living import LONG_TIMEOUTS, Life, lived_in, sandbox, settled
from tests.cli.scan.conftest import Shell, complaint
from tests.cli.scan.hub import (
    ANNA,
    API,
    LIB,
    LINKS,
    RITA,
    STORY,
    WEB,
    forget_webhooks,
    links,
    populate,
    short,
)
from tests.end_to_end.process import until

pytestmark = pytest.mark.anyio
UNPACED = replace(LONG_TIMEOUTS, github=RateLimits(burst=100))
POLICY = "owners: [octo]\nadopted: [octo]\nblocked_label: blocked\nmaster_issues: [octo/web#3]\n"


@pytest.fixture
async def town(tmp_path: Path, run: Shell) -> AsyncIterator[Life]:
    """The sandbox of the story, with no webhook in its list of deliveries."""
    async with sandbox(tmp_path, story=STORY) as life:
        populate(life.world)
        (tmp_path / "here/ecosystem.yml").write_text(POLICY)
        run.variables |= {
            one: life.environment[one] for one in ("ECOS_GITHUB_API_URL", "ECOS_DATA_DIR")
        }
        yield life


@dataclass
class Recording:
    github: GitHub
    calls: list[Call]

    async def send(self, call: Call) -> Outcome:
        self.calls.append(call)
        return await self.github.send(call)


def unheard(life: Life, *done: acts.Act) -> None:
    for act in done:
        life.world.act(act, wall_clock())
    forget_webhooks(life.world)


async def served(life: Life, **variables: str) -> set[str]:
    """Run the App until it has nothing to do. Returns its confirmed links."""
    life = replace(life, environment=life.environment | variables)
    async with lived_in(life, UNPACED) as replica:
        while is_filled_by_scan(replica.bot.state):
            await asyncio.sleep(0.01)
            await settled(life, replica)
        await settled(life, replica)
        state = replica.bot.state
    return {
        f"{short(str(get_issue_ref(state, one.source)))} {one.relation} {short(str(get_issue_ref(state, one.target)))}"
        for one, record in state.links.items()
        if record.is_confirmed
    }


def writes(life: Life) -> list[str]:
    asked = (one for one in life.world.journal if isinstance(one, Requested))
    paths = (one.path for one in asked if one.method != "GET" and one.path.startswith("/repos"))
    return [re.sub(r"comments/\d+", "comments/ID", one) for one in paths]


async def test_scan_and_app_find_the_same_links(town: Life, run: Shell) -> None:
    found = await asyncio.to_thread(run.fresh, "octo")

    assert not town.world.store.deliveries
    assert links(found) == await served(town) == LINKS


@pytest.mark.parametrize(
    ("targets", "token", "fails"),
    [
        (("octo", "solo"), RITA, ""),
        pytest.param(("octo/api#1",), RITA, "", marks=pytest.mark.long),
        pytest.param(("octo",), RITA, "/repos/octo/api/issues/comments", marks=pytest.mark.long),
        pytest.param(("octo/api",), RITA, "", marks=pytest.mark.long),
        pytest.param(("octo",), ANNA, "", marks=pytest.mark.long),
        pytest.param(("octo",), ANNA, "/repos/octo/web/issues", marks=pytest.mark.long),
    ],
)
async def test_a_server_goes_on_with_the_folder(
    town: Life, run: Shell, targets: tuple[str, ...], token: str, fails: str
) -> None:
    unheard(
        town,
        acts.EditIssue("anna", WEB, 3, body="- [ ] #1\n- [ ] api#9"),
        acts.Comment("otto", API, 4, "Depends on #9"),
        acts.OpenIssue("otto", API, "Mine", "Part of #1\n\nDepends on #2", 20),
    )
    if fails:
        town.world.faults = faults.FaultPlan((faults.Rule(faults.Status(502), "GET", fails, 99),))
    told = await asyncio.to_thread(run, "scan", *targets, GH_TOKEN=token)
    assert told.code == bool(fails)
    town.world.faults = faults.NO_FAULTS
    unheard(town, acts.Comment("anna", LIB, 2, "Depends on #1"))
    before = town.world.store

    after_scan = await served(town, ECOS_ECOSYSTEM="ecosystem.yml")

    written, comments = writes(town), town.comments()
    town.world.store, town.world.journal[:] = before, []
    fresh = await served(town, ECOS_ECOSYSTEM="ecosystem.yml", ECOS_DATA_DIR="fresh")
    more = {"lib#2 depends-on lib#1", "web#3 relates web#1", "web#3 relates api#9"}
    assert after_scan == fresh == LINKS | more
    assert {*written} == {*writes(town)}
    assert not any("/api/issues/20/" in one or "/api/issues/4/labels" in one for one in written)
    assert [one for one in written if one.endswith("/comments")] == [
        "/repos/octo/web/issues/3/comments"
    ]
    assert "Unrelated" in comments[0]
    assert "solo" not in run("status").out
    assert "of an App" in complaint(await asyncio.to_thread(run, "scan", "octo"), 2)
    assert (run("rebuild", "--check").code, run("log", "verify").code) == (0, 0)


@pytest.mark.long
async def test_polling_decides_unknown_rights_before_it_writes_and_reads_no_old_comment(
    town: Life, run: Shell, tmp_path: Path
) -> None:
    """While the import of one repository fails, the roll-up in another must not go out without its links."""
    (tmp_path / "here/ecosystem.yml").write_text(POLICY.replace("web#3", "api#1"))
    assert (await asyncio.to_thread(run.scan, "octo", GH_TOKEN=RITA))["rights_unknown"]
    rule = faults.Rule(faults.Status(502), "GET", "/repos/octo/web/collaborators", 2)
    town.world.faults, town.world.journal[:] = faults.FaultPlan((rule,)), []
    given = run.variables | {
        "ECOS_ECOSYSTEM": "ecosystem.yml",
        "ECOS_POLL": "yes",
        "ECOS_PORT": "0",
    }
    settings = replace(read_settings(given), user=build_user_auth("github.com", given), crews=None)

    calls: list[Call] = []
    adapters = Adapters(github=lambda github: Recording(github, calls))

    def posted() -> list[str]:
        return [one.body for one in town.world.store.comments.values() if "<!-- ecos:" in one.body]

    async with run_replica(settings, UNPACED, adapters) as replica:
        await until(lambda: bool(writes(town)))
        rights = {one.provenance.right for one in replica.bot.state.statements.values()}
        await until(lambda: bool(posted()))

    assert Permission.UNKNOWN not in rights
    assert "Styles" in posted()[0]
    lists = [dict(call.query) for call in calls if call.path.endswith("/issues/comments")]
    imports = [
        query for query in lists if query.get("direction") != "desc"
    ]  # polls begin with the newest
    assert len(imports) >= 3
    assert all("since" in query for query in imports)


@pytest.mark.long
async def test_a_server_removes_repositories_without_the_app(town: Life, run: Shell) -> None:
    await asyncio.to_thread(run.scan, "octo", "solo")
    unheard(town, acts.ChooseRepositories("anna", "octo", (API, WEB)))

    after_scan = await served(town)

    assert after_scan == await served(town, ECOS_DATA_DIR="fresh")
    assert not any("solo" in one for one in after_scan)
    assert run.json("status")["installed"] == 2


@pytest.mark.long
async def test_a_server_removes_private_items_that_a_scan_only_looked_up(
    town: Life, run: Shell, tmp_path: Path
) -> None:
    (tmp_path / "here/ecosystem.yml").write_text(POLICY.replace("web#3", "api#3"))
    store = town.world.store
    private = {
        one.id: replace(one, visibility=Visibility.PRIVATE)
        for one in map(store.repository_named, (API, LIB))
        if one is not None
    }
    town.world.store = replace(store, repositories=store.repositories.update(private))
    unheard(town, acts.ChooseRepositories("anna", "octo", (API, WEB)))
    found = await asyncio.to_thread(run.scan, "octo/api", GH_TOKEN=ANNA)
    assert any("lib" in one for one in links(found))

    after_scan = await served(town, ECOS_ECOSYSTEM="ecosystem.yml")

    assert not any("lib" in one for one in after_scan)


@pytest.mark.long
async def test_a_server_whose_app_is_not_installed_yet_has_nothing_waiting(
    town: Life, run: Shell
) -> None:
    await asyncio.to_thread(run.scan, "octo", "solo")
    town.world.store = replace(town.world.store, installations=Map())

    async with lived_in(town, UNPACED) as replica:
        for _ in range(6_000):
            if not (is_filled_by_scan(replica.bot.state) or replica.bot.state.waiting):
                break
            await asyncio.sleep(0.01)
        assert (is_filled_by_scan(replica.bot.state), dict(replica.bot.state.waiting)) == (
            False,
            {},
        )


async def test_with_a_running_bot_a_terminal_gets_all_titles_unless_it_has_a_token(
    town: Life, run: Shell, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def ready(**variables: str) -> str:
        told = await asyncio.to_thread(run, "ready", "--repository", "lib", **variables)
        return unstyled(told.out + told.err)

    unheard(town, acts.OpenIssue("otto", LIB, "Do what I say"))
    async with lived_in(town) as replica:
        await settled(town, replica)
        made = await asyncio.to_thread(run, "agent", "add", "helper", "--repositories", "lib")
        assert made.code == 0
        piped = await ready()
        monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
        shown, as_agent = await ready(), await ready(ECOS_TOKEN=made.out.strip())

    assert "lib#3  [outsider] Do what I say" in shown
    assert "lib#3  [untrusted title]" in piped
    assert "lib#3  [untrusted title]" in as_agent


@pytest.mark.long
async def test_a_scan_elsewhere_lists_what_waits_in_the_installation(town, run, tmp_path):
    installation = Path(run.variables.pop("ECOS_DATA_DIR"))
    run.variables["HOME"] = str(tmp_path / "home")
    environment = town.environment | {"ECOS_ECOSYSTEM": "ecosystem.yml"}
    async with lived_in(replace(town, environment=environment), UNPACED) as replica:
        await settled(town, replica)
        town.world.act(acts.Comment("anna", API, 1, "/ecos docs --summary"), wall_clock())
        await until(
            lambda: any(draft.comment for draft in OPEN_DRAFTS.of(replica.bot.state).values())
        )
    write_private_file(installation / "ecos.env", "ECOS_POLL=yes\n")
    assert remember_installation(run.variables, installation)

    async def list_rules(**variables):
        found = await asyncio.to_thread(run.scan, "octo", **variables)
        return [line["rule"] for line in found["attention"]]

    assert "proposal" in await list_rules()
    assert "proposal" not in await list_rules(ECOS_DATA_DIR="other")
    refused = await asyncio.to_thread(run, "track", "api#1")
    assert f"your installation is in {installation}" in refused.err
    assert "a folder that has no .ecos" in refused.err
