"""ecos reads the answers that github.com gave to the tests of six client libraries."""

from contextlib import contextmanager
from copy import replace
from urllib.parse import urlsplit

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import FOREVER, Permission
from bot.github import limits, reader
from bot.github.app_auth import BearerToken, UserAuth
from bot.github.client import HttpGitHub
from bot.github.files.contents import read_contents
from bot.github.listing import _CrossReferenceSource
from bot.github.notices import ApiWarningTracker
from bot.github.objects import parse_shape
from bot.github.own.attribution import AuthorRewriter
from bot.github.own.port import AttributingGitHub
from bot.github.port import NoAnswer
from bot.github.writes.classify import CallSuccess, PermanentRefusal, RetryLater, classify_outcome
from bot.github.writes.task import TimedOutcome
from bot.runner.github.pulls import UnreadableRepository
from bot.runner.github.sender import RunnerGitHub
from tests.conformance.answers import item_checks, shapes
from tests.conformance.answers.harness import ITEM, NOW, load_recordings
from tests.conformance.answers.routes import READERS
from tests.data_folders import require_outside_data
from tests.github.tiny_server import Say, TinyServer

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.fixture(scope="module")
def recordings():
    return load_recordings(require_outside_data("github/recorded-answers.json.gz"))


@contextmanager
def name_on_failure(recording):
    try:
        yield
    except Exception as error:
        error.add_note(f"The answer: {recording}")
        raise


def test_each_recorded_route_has_readers(recordings):
    assert {recording.route for recording in recordings} == READERS.keys()


@pytest.mark.usefixtures("recordings")
def test_each_shipped_type_of_an_answer_is_in_the_table():
    listed = {*shapes.UNRECORDED, _CrossReferenceSource}  # check_timeline reads the latter
    for readers in READERS.values():
        listed.update(readers.shapes, *readers.lists.values())
    covered = {part for shape in listed for part in shapes.list_shapes_within(shape)}
    missing = sorted(map(str, {*shapes.list_shipped_shapes()} - covered))
    assert not missing, f"Add these to shapes.py: {missing}"


@pytest.mark.parametrize("route", READERS)
async def test_answers_are_read_with_githubs_values(recordings, route):
    for recording in recordings:
        if recording.route != route:
            continue
        with name_on_failure(recording):
            check_headers(recording)
            check_classification(recording)
            if recording.answer.status < 300:
                await check_success(recording, READERS[route])
            elif recording.answer.status >= 400:
                await check_refusal(recording)


def check_headers(recording):
    answer = recording.answer
    assert not limits.is_rate_limited(answer)
    if "x-ratelimit-reset" in answer.headers:
        remaining, *_ = limits.read_primary_limit(answer, NOW)
        assert remaining == int(answer.headers["x-ratelimit-remaining"])
    next_page = reader.build_next_page_call(recording.call, answer)
    assert bool(next_page and next_page.query) == ('rel="next"' in answer.headers.get("link", ""))
    ApiWarningTracker(warn=pytest.fail).observe_outcome(recording.call, answer)


def check_classification(recording):
    result = classify_outcome(recording.call, TimedOutcome(recording.answer, NOW), tries=0)
    if recording.answer.status < 300:
        assert isinstance(result, CallSuccess)
    elif recording.answer.status in (403, 404, 422):
        assert isinstance(result, PermanentRefusal)
        for error in (recording.body, *recording.body.get("errors", ())):
            assert error["message"] in result.reason
    else:
        assert isinstance(result, RetryLater)
        assert not result.uncertain


async def check_success(recording, readers):
    parts = [(recording.body, readers.shapes)]
    parts += [(recording.body[key], entry_shapes) for key, entry_shapes in readers.lists.items()]
    for json, part_shapes in parts:
        rows = json if isinstance(json, list) else [json]
        for shape in part_shapes:
            shapes.assert_same_values(parse_shape(rows, list[shape], shape.__name__), rows)
    if readers.check:
        await readers.check(recording)


async def check_refusal(recording):
    answer = recording.answer
    assert not reader.is_repository_blocked(answer)
    with pytest.raises(Outage, match=str(answer.status)) as raised:
        reader.parse_answer(answer, object, "it")
    assert isinstance(raised.value, reader.NotOffered) == (answer.status in (403, 404))
    merge_client = recording.build_merge_client()
    match answer.status, recording.route:
        case 401, _:
            with pytest.raises(Outage):  # A refused token does not mean that the thing is gone.
                reader.parse_if_present(answer, object, "it")
        case 403, "GET /collaborators/{username}/permission":
            assert reader.read_permission(answer, 1, or_unknown=True) is Permission.UNKNOWN
        case 404, "GET /":
            assert reader.read_repository(answer) is None
            with pytest.raises(UnreadableRepository):
                await recording.build_runner_client().fetch_repository(ITEM.repo)
        case 404, "GET /contents/{path}":
            assert read_contents(answer) is None
        case 404, "GET /issues/{issue_number}":
            assert reader.read_item(answer) is None
        case 404, "GET /pulls/{pull_number}":
            assert await merge_client.fetch_pull(1) is None
        case 404, "GET /branches/{branch}":
            assert await merge_client.fetch_branch_tip("main") == ""
        case 404, "GET /branches/{branch}/protection":
            assert await merge_client.fetch_rules("main") == []
        case 404, "DELETE /issues/{issue_number}/labels/{name}":
            await item_checks.check_label_removal(recording)


@pytest.mark.long
@pytest.mark.parametrize("client_type", [HttpGitHub, RunnerGitHub])
async def test_http_clients_pass_answers_on_and_follow_redirects(recordings, client_type):
    responses = []

    async def respond(request):
        return responses.pop(0)

    auth = UserAuth(BearerToken("ghp_recorded", FOREVER), "GH_TOKEN", lambda: None, lambda: NOW)
    async with TinyServer(respond) as server, client_type(server.url, auth) as client:
        github = AttributingGitHub(client, AuthorRewriter())
        for recording in recordings:
            status = recording.answer.status
            headers = dict(recording.answer.headers)
            target = urlsplit(headers.get("location", "")).path
            if "location" in headers:
                headers["location"] = server.url + target  # No request may leave this machine.
            responses[:] = [Say(status, recording.body, headers), Say(body="the target")]

            outcome = await github.send(replace(recording.call, etag=""))

            with name_on_failure(recording):
                if status == 401:
                    assert outcome == NoAnswer(auth.refusal_message, sent=False)
                elif status in (301, 302):
                    assert server.asked[-1].path == target
                    assert "the target" in outcome.body
                else:
                    assert (outcome.status, outcome.body) == (status, recording.body)
