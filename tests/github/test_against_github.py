"""The reader's requests exist in GitHub's OpenAPI description, and the reader can parse that description's examples."""

import asyncio
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from bot.basics.vocabulary import Permission, UserId
from bot.github.app_auth import AppAuth
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.github.reader import (
    read_app,
    read_installation,
    read_installations,
    read_item,
    read_permission,
    read_repositories,
    read_repository,
    read_user,
)
from tests.conformance.github_schema import GitHubSchema
from tests.github.app import CLOCK_START, INSTALLATION, Clock, get_app_key
from tests.github.reader_harness import CALLS

EXAMPLES: dict[str, Callable[[Outcome], object]] = {
    "/app": read_app,
    "/app/installations": read_installations,
    "/installation/repositories": read_repositories,
    "/repos/{owner}/{repo}": read_repository,
    "/repos/{owner}/{repo}/installation": read_installation,
    "/repos/{owner}/{repo}/issues/{issue_number}": read_item,
    "/users/{username}": read_user,
}


@pytest.fixture(scope="module")
def github(conformance_data: Path) -> GitHubSchema:
    return GitHubSchema.load(str(conformance_data.parent))


def examples(github: GitHubSchema, path: str, method: str = "get", status: str = "200") -> list[Any]:
    responses = github.api["paths"][path][method]["responses"]
    content = responses[status]["content"]["application/json"]
    return [resolved(github, each)["value"] for each in content["examples"].values()]


def resolved(github: GitHubSchema, node: Any) -> Any:
    while isinstance(node, dict) and ("$ref" in node or "$ref" in node.get("value", ())):
        found: Any = github.api
        for part in (node.get("$ref") or node["value"]["$ref"]).split("/")[1:]:
            found = found[part]
        node = found
    return node


@pytest.mark.parametrize("path", CALLS)
def test_each_read_request_exists_in_githubs_openapi_description(github: GitHubSchema, path: str) -> None:
    github.check_request("GET", path, b"")
    template, operation = github._find_operation("GET", path)
    known = [resolved(github, each)["name"] for each in operation.get("parameters", [])]
    assert {name for name, _ in CALLS[path].query} <= set(known), template


@pytest.mark.parametrize("path", EXAMPLES)
def test_example_responses_from_githubs_openapi_description_are_parsed(github: GitHubSchema, path: str) -> None:
    found = examples(github, path)
    assert found
    for each in found:
        assert EXAMPLES[path](GitHubAnswer(200, {}, each))


def test_githubs_example_permission_response_is_parsed_as_admin(github: GitHubSchema) -> None:
    for each in examples(github, "/repos/{owner}/{repo}/collaborators/{username}/permission"):
        user = UserId(each["user"]["id"])
        assert read_permission(GitHubAnswer(200, {}, each), user) is Permission.ADMIN


async def _never(call: Call) -> Outcome:
    raise AssertionError(call)


def test_token_request_matches_the_openapi_description_and_its_example_is_accepted(github: GitHubSchema) -> None:
    template = "/app/installations/{installation_id}/access_tokens"
    asked: list[Call] = []

    async def scene() -> None:
        async def exchange(call: Call) -> Outcome:
            asked.append(call)
            return GitHubAnswer(201, {}, examples(github, template, "post", "201")[0])

        auth = AppAuth("1", get_app_key(), Clock(CLOCK_START))
        token = await auth.get_installation_token(INSTALLATION, exchange)
        assert token is await auth.get_installation_token(INSTALLATION, _never)

    asyncio.run(scene())
    github.check_request(asked[0].method, asked[0].path, b"")
