"""Values of the wrong type are refused or ignored: no endpoint fails for them."""

import pytest

from bot.lab.sandbox.acts import EndWorkflow
from bot.lab.sandbox.routes import ROUTES, Route
from bot.lab.sandbox.stories.story import parse_story
from tests.lab.sandbox.checks_harness import WAZAA
from tests.lab.sandbox.client import START, Client, world_from
from tests.lab.sandbox.conftest import SMALL

VALUES: tuple[object, ...] = (None, 7, 10**30, 1.5, True, "x", "", [], {}, [None], [{}], [[]], [7], ["x"], {"a": 1})
TEXTS = ("", "x", "-1", "1.5", "²", "*", "9" * 30, "2026-13-01", "9999-12-31T23:59:59-23:59")
RIGHT = {"title": "T", "body": "B", "name": "bug", "content": "+1", "state": "closed"}


IN_PATH = {
    "owner": "gerivdb", "org": "gerivdb", "repo": "WAZAA", "username": "anna", "assignee": "tom", "name": "bug",
    "issue_number": 29, "pull_number": 30, "delivery_id": 1, "reaction_id": 1, "issue_id": 1, "review_id": 1,
    "review_comment_id": 1, "code": "x", "branch": "main", "path": "a/b.md", "basehead": "main...change-30",
    "workflow_id": 1, "file_sha": "0" * 40,
}  # fmt: skip


@pytest.mark.long
@pytest.mark.parametrize("route", ROUTES, ids=lambda route: f"{route.method} {route.path}")
def test_no_endpoint_fails_for_a_wrong_value(route: Route) -> None:
    world = world_from(parse_story(SMALL, "small.yml"), None)
    installation = Client(world).signed_in()
    comments = "/repos/gerivdb/WAZAA/issues/29/comments"
    comment = installation.json("POST", comments, {"body": "x"})["id"]
    sha = installation.json("GET", "/repos/gerivdb/WAZAA/pulls/30")["head"]["sha"]
    run = {"name": "x", "head_sha": sha}
    check = installation.json("POST", "/repos/gerivdb/WAZAA/check-runs", run)["id"]
    ids = {"comment_id": comment, "installation_id": min(world.store.installations)}
    ids |= {"check_run_id": check, "sha": sha, "commit_sha": sha, "ref": sha}
    ended = world.act(EndWorkflow("anna", WAZAA, "build", "failure"), START)
    ids |= {"run_id": ended.id, "job_id": ended.check.id}
    path = route.path.format(**IN_PATH, **ids)
    me = Client(world).as_app() if route.caller == "app" else installation

    names = route.takes.split()
    if route.method == "GET":
        queries = ({name: text} for name in (*names, "page", "per_page") for text in TEXTS)
        answers = [me.status("GET", path, **query) for query in queries]
    else:
        right = {name: (RIGHT | run)[name] for name in names if name in RIGHT | run}
        wrong = (right | {name: value} for name in names for value in VALUES)
        answers = [me.status(route.method, path, body) for body in (*VALUES, *wrong)]
    assert max(answers) < 500
