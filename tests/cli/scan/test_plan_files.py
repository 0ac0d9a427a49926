"""A scan lists plan files, and needs one request for each repository that was pushed to since the last scan."""

import shlex

import httpx
import pytest

from bot.basics.vocabulary import Instant
from bot.features.upkeep.plan_finder import listing
from bot.lab.sandbox import acts
from bot.system import terminal
from bot.system.clock import wall_clock
from tests.cli.scan.conftest import expect_error_line
from tests.cli.scan.hub import LIB, WEB, build_github_error, override_urls_containing

pytestmark = pytest.mark.slow

long = pytest.mark.long
AWKWARD = "PRD/l'été [bold]  $HOME.md"


def write(hub, repo, path, body="- [ ] Work", seconds_later=0):
    moment = Instant(wall_clock() + 1000 * seconds_later)
    hub.world.act(acts.WriteFile("anna", repo, path, body), moment)


def list_asked_trees(hub):
    return sorted(path.split("/")[3] for path in hub.take_request_paths() if "/git/trees/" in path)


def test_scan_prints_shell_quoted_split_command_for_plan_file(run, hub):
    write(hub, LIB, AWKWARD)
    write(hub, LIB, "PRD/INDEX.md")

    screen = run("scan", "octo/lib").out

    commands = [shlex.split(line) for line in screen.splitlines() if " split " in line]
    assert commands == [["ecos", "split", f"octo/lib:{AWKWARD}"]]
    assert "none found" not in screen
    assert list_asked_trees(hub) == ["lib"]


def test_scan_quotes_split_command_for_powershell_on_windows(run, hub, monkeypatch):
    write(hub, LIB, AWKWARD)
    monkeypatch.setattr(terminal, "WINDOWS", True)
    assert "ecos split 'octo/lib:PRD/l''été [bold]  $HOME.md'" in run("scan", "octo/lib").out


@long
def test_rescan_fetches_file_tree_only_of_repositories_with_new_pushes(run, hub):
    write(hub, LIB, "PRD/a b.md")
    write(hub, WEB, "ROADMAP.md")
    first = run.scan("octo")["plan_files"]
    assert list_asked_trees(hub) == ["api", "lib", "web"]
    assert run.scan("octo")["plan_files"] == first
    assert list_asked_trees(hub) == []

    write(hub, WEB, "ROADMAP.md", None, seconds_later=2)
    url = "https://github.com/octo/lib/blob/HEAD/PRD/a%20b.md"
    assert run.scan("octo")["plan_files"] == [{"repository": "octo/lib", "path": "PRD/a b.md", "url": url}]
    assert list_asked_trees(hub) == ["web"]
    assert run.scan("octo/web")["plan_files"] == []


@long
def test_scan_warns_about_missing_contents_access_and_next_scan_retries(run, hub):
    write(hub, LIB, "ROADMAP.md")
    hub.trouble = override_urls_containing("/git/trees/", build_github_error(403, "Resource not accessible"))
    told = run("scan", "octo/lib")
    assert told.code == 0
    assert "files of octo/lib: to find plans there, the token needs" in told.out

    hub.trouble = lambda _: None
    found = run.scan("octo/lib")
    assert (len(found["plan_files"]), found["plan_file_gaps"]) == (1, [])


@long
def test_file_tree_of_empty_repository_is_not_requested_again_on_rescan(run, hub):
    hub.trouble = override_urls_containing("/git/trees/", build_github_error(409, "Git Repository is empty."))
    found = run.scan("octo/lib")
    run.scan("octo/lib")
    assert (found["plan_files"], found["plan_file_gaps"]) == ([], [])
    assert list_asked_trees(hub) == ["lib"]


@long
@pytest.mark.parametrize(("count", "is_truncated"), [(13, True), (listing.MAX_PLAN_FILES + 1, False)])
def test_scan_warns_about_truncated_plan_file_list_and_still_lists_other_repositories(run, hub, count, is_truncated):
    write(hub, WEB, "ROADMAP.md")
    write(hub, LIB, "README.md", seconds_later=2)
    paths = (f"PRD/{number:03}{'𐐀' * 240}.md" for number in range(count))
    tree = [{"path": path, "mode": "100644", "type": "blob"} for path in paths]
    answer = httpx.Response(200, json={"tree": tree, "truncated": is_truncated})
    hub.trouble = override_urls_containing("/lib/git/trees/", answer)

    screen = run("scan", "octo").out

    assert "too many files to list all plans of octo/lib." in screen
    assert "ecos split octo/web:ROADMAP.md" in screen
    assert f"and {min(count, listing.MAX_PLAN_FILES) - 11} more" in screen


def test_a_split_after_a_scan_says_to_start_the_bot(run, hub):
    run.scan("octo/lib")
    assert "`ecos up`" in expect_error_line(run("split", "octo/lib:plan.md", "--yes"), 1)


@long
def test_scan_after_upgrade_lists_files_once_more_without_a_push(run, hub, monkeypatch):
    write(hub, LIB, ".kilo/plans/cart.md")
    with monkeypatch.context() as earlier:
        earlier.setattr(listing, "PLAN_PATHS_VERSION", 1)
        earlier.setattr(listing, "is_plan_path", lambda _: False)
        assert run.scan("octo")["plan_files"] == []

    assert [file["path"] for file in run.scan("octo")["plan_files"]] == [".kilo/plans/cart.md"]
    hub.take_request_paths()
    run.scan("octo")
    assert list_asked_trees(hub) == []
