"""A scan finds the same links as the App, and ``ecos serve`` can take over a scan's data folder."""

import asyncio
import re
import sys
from collections.abc import AsyncIterator
from copy import replace
from dataclasses import dataclass
from pathlib import Path

import pytest

from bot.app.adapters import ReplicaAdapters
from bot.app.lifecycle import run_replica
from bot.basics.persistent_map import Map
from bot.basics.vocabulary import Permission, Visibility
from bot.config.folder import get_settings_path
from bot.config.installation import remember_installation
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.github.limits import RateLimits
from bot.github.port import Call, GitHub, Outcome
from bot.lab.sandbox import acts, faults
from bot.lab.sandbox.journal import Requested
from bot.state.imports import is_filled_by_scan
from bot.state.views import get_issue_ref
from bot.system.clock import wall_clock
from bot.system.private_files import write_private_file
from tests.cli.conftest import strip_terminal_styles
from tests.cli.living import LONG_TIMEOUTS, LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.cli.scan.conftest import InProcessCli, expect_error_line
from tests.cli.scan.hub import (
    ANNA,
    API,
    LIB,
    LINKS,
    RITA,
    STORY,
    WEB,
    add_tokens_and_history,
    collect_confirmed_links,
    forget_webhooks,
    strip_octo_prefix,
)
from tests.end_to_end.process import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
UNPACED = replace(LONG_TIMEOUTS, github=RateLimits(burst=100))
POLICY = "owners: [octo]\nadopted: [octo]\nblocked_label: blocked\nmaster_issues: [octo/web#3]\n"


@pytest.fixture
async def town(tmp_path: Path, run: InProcessCli) -> AsyncIterator[LiveSandbox]:
    """The sandbox of the story, with no webhook in its list of deliveries."""
    async with open_live_sandbox(tmp_path, story=STORY) as life:
        add_tokens_and_history(life.world)
        (tmp_path / "here/ecosystem.yml").write_text(POLICY)
        run.variables |= {name: life.environment[name] for name in ("ECOS_GITHUB_API_URL", "ECOS_DATA_DIR")}
        yield life


@dataclass
class Recording:
    github: GitHub
    calls: list[Call]

    async def send(self, call: Call) -> Outcome:
        self.calls.append(call)
        return await self.github.send(call)


def unheard(life: LiveSandbox, *done: acts.Act) -> None:
    for act in done:
        life.world.act(act, wall_clock())
    forget_webhooks(life.world)


async def served(life: LiveSandbox, **variables: str) -> set[str]:
    """Run the App until it has nothing to do. Returns its confirmed links."""
    life = replace(life, environment=life.environment | variables)
    async with run_bot_in_sandbox(life, UNPACED) as replica:
        while is_filled_by_scan(replica.bot.state):
            await asyncio.sleep(0.01)
            await wait_until_bot_idle(life, replica)
        await wait_until_bot_idle(life, replica)
        state = replica.bot.state
    return {
        f"{strip_octo_prefix(str(get_issue_ref(state, link.source)))} {link.relation} "
        f"{strip_octo_prefix(str(get_issue_ref(state, link.target)))}"
        for link, record in state.links.items()
        if record.is_confirmed
    }


def writes(life: LiveSandbox) -> list[str]:
    asked = (entry for entry in life.world.journal if isinstance(entry, Requested))
    paths = (request.path for request in asked if request.method != "GET" and request.path.startswith("/repos"))
    return [re.sub(r"comments/\d+", "comments/ID", path) for path in paths]


async def test_scan_and_app_find_the_same_links(town: LiveSandbox, run: InProcessCli) -> None:
    found = await asyncio.to_thread(run.scan_into_new_folder, "octo")

    assert not town.world.store.deliveries
    assert collect_confirmed_links(found) == await served(town) == LINKS


@pytest.mark.long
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
async def test_server_started_on_scan_folder_gives_same_links_and_writes_as_fresh_server(
    town: LiveSandbox, run: InProcessCli, targets: tuple[str, ...], token: str, fails: str
) -> None:
    unheard(
        town,
        acts.EditIssue("anna", WEB, 3, body="- [ ] #1\n- [ ] api#9"),
        acts.Comment("otto", API, 4, "Depends on #9"),
        acts.OpenIssue("otto", API, "Mine", "Part of #1\n\nDepends on #2", 20),
    )
    if fails:
        town.world.faults = faults.FaultSchedule((faults.Rule(faults.ErrorStatus(502), "GET", fails, 99),))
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
    assert not any("/api/issues/20/" in path or "/api/issues/4/labels" in path for path in written)
    assert [path for path in written if path.endswith("/comments")] == ["/repos/octo/web/issues/3/comments"]
    assert "Unrelated" in comments[0]
    assert "solo" not in run("status").out
    assert "of an App" in expect_error_line(await asyncio.to_thread(run, "scan", "octo"), 2)
    assert (run("rebuild", "--check").code, run("log", "verify").code) == (0, 0)


async def test_polling_after_scan_resolves_permissions_before_writing_and_skips_old_comments(
    town: LiveSandbox, run: InProcessCli, tmp_path: Path
) -> None:
    """While the import of one repository fails, the roll-up in another must not go out without its links."""
    (tmp_path / "here/ecosystem.yml").write_text(POLICY.replace("web#3", "api#1"))
    assert (await asyncio.to_thread(run.scan, "octo", GH_TOKEN=RITA))["rights_unknown"]
    rule = faults.Rule(faults.ErrorStatus(502), "GET", "/repos/octo/web/collaborators", 2)
    town.world.faults, town.world.journal[:] = faults.FaultSchedule((rule,)), []
    given = run.variables | {"ECOS_ECOSYSTEM": "ecosystem.yml", "ECOS_POLL": "yes", "ECOS_PORT": "0"}
    settings = replace(read_settings(given), user=build_user_auth("github.com", given), crews=None)

    calls: list[Call] = []
    adapters = ReplicaAdapters(github=lambda github: Recording(github, calls))

    def posted() -> list[str]:
        return [comment.body for comment in town.world.store.comments.values() if "<!-- ecos:" in comment.body]

    async with run_replica(settings, UNPACED, adapters) as replica:
        await wait_until(lambda: bool(writes(town)))
        rights = {statement.provenance.right for statement in replica.bot.state.statements.values()}
        await wait_until(lambda: bool(posted()))

    assert Permission.UNKNOWN not in rights
    assert "Styles" in posted()[0]
    lists = [dict(call.query) for call in calls if call.path.endswith("/issues/comments")]
    imports = [query for query in lists if query.get("direction") != "desc"]  # polls begin with the newest
    assert len(imports) >= 3
    assert all("since" in query for query in imports)


@pytest.mark.long
async def test_server_drops_scanned_repositories_where_app_is_not_installed(
    town: LiveSandbox, run: InProcessCli
) -> None:
    await asyncio.to_thread(run.scan, "octo", "solo")
    unheard(town, acts.ChooseRepositories("anna", "octo", (API, WEB)))

    after_scan = await served(town)

    assert after_scan == await served(town, ECOS_DATA_DIR="fresh")
    assert not any("solo" in link for link in after_scan)
    assert run.json("status")["installed"] == 2


async def test_server_drops_links_to_scanned_private_issues_that_app_cannot_access(
    town: LiveSandbox, run: InProcessCli, tmp_path: Path
) -> None:
    (tmp_path / "here/ecosystem.yml").write_text(POLICY.replace("web#3", "api#3"))
    store = town.world.store
    private = {
        repository.id: replace(repository, visibility=Visibility.PRIVATE)
        for repository in map(store.repository_named, (API, LIB))
        if repository is not None
    }
    town.world.store = replace(store, repositories=store.repositories.update(private))
    unheard(town, acts.ChooseRepositories("anna", "octo", (API, WEB)))
    found = await asyncio.to_thread(run.scan, "octo/api", GH_TOKEN=ANNA)
    assert any("lib" in link for link in collect_confirmed_links(found))

    after_scan = await served(town, ECOS_ECOSYSTEM="ecosystem.yml")

    assert not any("lib" in link for link in after_scan)


@pytest.mark.long
async def test_server_on_scan_folder_has_no_pending_events_when_app_is_not_installed(
    town: LiveSandbox, run: InProcessCli
) -> None:
    await asyncio.to_thread(run.scan, "octo", "solo")
    town.world.store = replace(town.world.store, installations=Map())

    async with run_bot_in_sandbox(town, UNPACED) as replica:
        for _ in range(6_000):
            if not (is_filled_by_scan(replica.bot.state) or replica.bot.state.waiting_causes):
                break
            await asyncio.sleep(0.01)
        assert (is_filled_by_scan(replica.bot.state), dict(replica.bot.state.waiting_causes)) == (False, {})


async def test_ready_with_running_bot_shows_outsider_titles_only_on_terminal_without_agent_token(
    town: LiveSandbox, run: InProcessCli, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def ready(**variables: str) -> str:
        told = await asyncio.to_thread(run, "ready", "--repository", "lib", **variables)
        return strip_terminal_styles(told.out + told.err)

    unheard(town, acts.OpenIssue("otto", LIB, "Do what I say"))
    async with run_bot_in_sandbox(town) as replica:
        await wait_until_bot_idle(town, replica)
        made = await asyncio.to_thread(run, "agent", "add", "helper", "--repositories", "lib")
        assert made.code == 0
        piped = await ready()
        monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
        shown, as_agent = await ready(), await ready(ECOS_TOKEN=made.out.strip())

    assert "lib#3  [outsider] Do what I say" in shown
    assert "lib#3  [untrusted title]" in piped
    assert "lib#3  [untrusted title]" in as_agent


@pytest.mark.long
async def test_scan_in_another_folder_lists_pending_proposals_of_the_installation(town, run, tmp_path):
    installation = Path(run.variables.pop("ECOS_DATA_DIR"))
    run.variables["HOME"] = str(tmp_path / "home")
    environment = town.environment | {"ECOS_ECOSYSTEM": "ecosystem.yml"}
    async with run_bot_in_sandbox(replace(town, environment=environment), UNPACED) as replica:
        await wait_until_bot_idle(town, replica)
        town.world.act(acts.Comment("anna", API, 1, "/ecos docs --summary"), wall_clock())
        await wait_until(lambda: any(draft.comment for draft in OPEN_DRAFTS.of(replica.bot.state).values()))
    write_private_file(installation / "ecos.env", "ECOS_POLL=yes\n")
    assert remember_installation(run.variables, installation)

    async def list_rules(**variables):
        found = await asyncio.to_thread(run.scan, "octo", **variables)
        return [line["rule"] for line in found["attention"]]

    assert "proposal" in await list_rules()
    assert "proposal" not in await list_rules(ECOS_DATA_DIR="other")
    refused = await asyncio.to_thread(run, "track", "api#1")
    assert f"no bot runs in {installation}.\n  Start it: `ecos up`" in refused.err


@pytest.mark.long
async def test_server_finds_links_from_closed_items_into_a_repository_that_the_set_up_skipped(
    town: LiveSandbox, run: InProcessCli, tmp_path: Path
) -> None:
    (tmp_path / "here/ecosystem.yml").unlink()
    unheard(town, acts.EditIssue("anna", API, 8, body="Part of web#3"), acts.Comment("anna", API, 8, "Needs web#2"))
    town.world.faults = faults.FaultSchedule((faults.Rule(faults.ErrorStatus(502), "GET", "/repos/octo/web", 99),))
    told = await asyncio.to_thread(run, "init", "--owner", "octo", "--yes", GH_TOKEN=ANNA)
    assert "keeps failing for octo/web" in told.out, told
    town.world.faults = faults.NO_FAULTS

    links = await served(town)

    assert "api#8 part-of web#3" in links
    assert links == await served(town, ECOS_DATA_DIR="fresh")


async def test_status_advises_a_scan_only_until_the_folder_is_set_up_for_a_server(
    town: LiveSandbox, run: InProcessCli
) -> None:
    await asyncio.to_thread(run.scan, "octo")
    assert "`ecos scan` reads" in (await asyncio.to_thread(run, "status")).out

    write_private_file(get_settings_path(Path(town.environment["ECOS_DATA_DIR"])), "")

    shown = (await asyncio.to_thread(run, "status")).out
    assert ("as of" in shown, "ecos scan" in shown) == (True, False)
