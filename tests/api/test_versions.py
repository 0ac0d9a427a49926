"""The bot refuses runners and workers of another version, and they refuse such a bot."""

import json
from dataclasses import dataclass, field

import httpx2
import pytest
from starlette.applications import Starlette
from starlette.routing import Route
from structlog.testing import capture_logs

from bot import __version__
from bot.api.operation import CallerRight
from bot.api.rpc.caller import BotAddress, HttpResponse, RpcCaller
from bot.api.rpc.server import RpcEndpoint
from bot.api.rpc.version_guard import MEMORY_OF_REFUSAL, VersionGuard
from bot.api.rpc.versions import Client, explain_other_version, needs_same_version, parse_version
from bot.app.operations import LIST_QUEUES, OPERATIONS, TOOLS
from bot.basics.errors import UserMistake
from bot.messaging.group import ReplicaGroup
from bot.messaging.jsonrpc import Nothing
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import ApiTokenGrant
from bot.runner_api.operations import BASE_BRANCHES, LIST
from bot.runner_api.run_listing import List

pytestmark = pytest.mark.anyio

RUNNER = ApiTokenGrant("builder", agent=True)
WORKER = ApiTokenGrant("gpu", queues=("crews",))
CHECKED_METHODS = sorted(filter(needs_same_version, OPERATIONS))


@dataclass
class Bot:
    """The real ``/rpc`` with all operations, which notes those that it runs."""

    now: int = 0
    ran: list[str] = field(default_factory=list)

    def __post_init__(self):
        self.group = ReplicaGroup()
        self.guard = VersionGuard(self.group, lambda: self.now)

    async def run(self, operation, grant, params):
        self.ran.append(operation.name)

    async def call(self, grant, method, params=None, **members):
        endpoint = RpcEndpoint(OPERATIONS.values(), self.run, lambda _: grant, self.group, self.guard)
        app = Starlette(routes=[Route("/rpc", endpoint.handle_request, methods=["POST"])])
        async with httpx2.AsyncClient(transport=httpx2.ASGITransport(app), base_url="http://bot") as http:
            request = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params or {}, **members}
            return (await http.post("/rpc", json=request)).json()


def test_each_operation_with_the_right_of_runners_or_workers_is_checked_unless_it_hands_out_no_work():
    rights = (CallerRight.RUNNER, CallerRight.WORKER)
    methods = {name for name, operation in OPERATIONS.items() if operation.right in rights}

    assert methods - {*CHECKED_METHODS} == {"runs.list", "runs.set", "preflight.server"}
    assert not any(needs_same_version(tool.name) for tool in TOOLS.values())


@pytest.mark.parametrize("members", [{}, {"ecos": "99.0"}], ids=["none", "newer"])
@pytest.mark.parametrize("method", CHECKED_METHODS)
async def test_call_of_another_version_is_refused_before_its_parameters_are_read(method, members):
    bot = Bot()

    answer = await bot.call(WORKER if method.startswith("worker.") else OPERATOR_GRANT, method, {"new": 1}, **members)

    assert "gets no work" in answer["error"]["message"]
    assert bot.ran == []


async def test_same_version_is_served_and_learns_the_bots_version():
    bot = Bot()

    answer = await bot.call(RUNNER, "runs.base_branches", ecos=__version__)

    assert (bot.ran, answer["ecos"]) == (["runs.base_branches"], __version__)


@pytest.mark.parametrize("method", ["work.ready", "runs.list"])
async def test_program_without_a_version_gets_plain_json_rpc_for_other_methods(method):
    assert await Bot().call(RUNNER, method) == {"jsonrpc": "2.0", "id": 1, "result": None}


async def test_refusal_is_logged_once_and_shown_until_the_client_comes_back_upgraded():
    bot = Bot()
    with capture_logs() as logs:
        for _ in range(2):
            await bot.call(OPERATOR_GRANT, "runs.enroll", {"profile": "kilo"})
        await bot.call(WORKER, "worker.queues", ecos="99.0")

    await bot.call(OPERATOR_GRANT, "runs.base_branches", ecos=__version__)  # as `ecos up` does all the time
    assert bot.guard.list_refused() == (Client("runner", "kilo", ""), Client("worker", "gpu", "99.0"))
    assert [(line["name"], "Upgrade the" in line["event"]) for line in logs] == [("kilo", True), ("gpu", True)]

    await bot.call(OPERATOR_GRANT, "runs.enroll", {"profile": "kilo"}, ecos=__version__)
    assert bot.guard.list_refused() == (Client("worker", "gpu", "99.0"),)

    bot.now += MEMORY_OF_REFUSAL
    assert bot.guard.list_refused() == ()


@pytest.mark.parametrize(
    ("runner", "bot", "remedy"),
    [
        ("", "0.7.0", "Upgrade the runner to 0.7.0"),
        ("0.7.0", "", "Upgrade the bot to 0.7.0"),
        ("0.7.0.dev0", "0.7.0", "Upgrade the runner to 0.7.0"),
        ("0.10.0", "0.9.0", "Upgrade the bot to 0.10.0"),
    ],
)
def test_refusal_names_the_older_side(runner, bot, remedy):
    assert remedy in explain_other_version("runner", runner, bot)


@pytest.mark.parametrize("sent", [None, 7, ["0.7.0"], "", "[click](https://example.org)", "9" * 5000])
def test_what_is_no_version_counts_as_none(sent):
    assert parse_version(sent) == ""


class CallerOfOtherBot(RpcCaller):
    def __init__(self, **members):
        super().__init__(BotAddress("http://bot", "token"))
        self._body = json.dumps({"jsonrpc": "2.0", "id": 1, **members}).encode()

    async def post(self, body, headers):
        return HttpResponse("http://bot/rpc", 200, self._body)


@pytest.mark.parametrize(
    ("operation", "members", "remedy"),
    [
        (BASE_BRANCHES, {"result": {"by_repository": {}}}, f"Upgrade the bot to {__version__}"),
        (BASE_BRANCHES, {"error": {"code": -32601, "message": "no method"}}, f"Upgrade the bot to {__version__}"),
        (LIST_QUEUES, {"result": ["crews"]}, f"Upgrade the bot to {__version__}"),
        (LIST_QUEUES, {"result": ["crews"], "ecos": "99.0"}, "Upgrade the worker to 99.0"),
    ],
)
async def test_runner_or_worker_takes_no_answer_of_a_bot_of_another_version(operation, members, remedy):
    with pytest.raises(UserMistake, match=remedy):
        await CallerOfOtherBot(**members).call(operation, Nothing())


async def test_terminal_takes_the_answer_of_a_bot_of_another_version():
    caller = CallerOfOtherBot(result={"profiles": [], "runs": [], "ended": [], "can_go_on": False})

    assert (await caller.call(LIST, List())).runs == ()
