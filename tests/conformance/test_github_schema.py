"""Tests the OpenAPI validator itself. It must reject whatever GitHub would not send or accept."""

import json

import pytest

from tests.conformance.github_schema import GitHubSchema, GitHubSchemaViolation, convert_to_json_schema

pytestmark = pytest.mark.slow


@pytest.fixture
def github(conformance_data: object) -> GitHubSchema:
    return GitHubSchema.load(str(conformance_data).removesuffix("/github"))


@pytest.mark.parametrize(
    ("method", "path", "body"),
    [
        ("POST", "/repos/o/r/issues/1/comments", {"body": "x", "boddy": "y"}),
        ("POST", "/repos/o/r/issues/1/comments", {}),
        ("POST", "/repos/o/r/issues/1/reactions", {"content": "shrug"}),
        ("POST", "/repos/o/r/issues/1/comment", {"body": "x"}),
        ("PATCH", "/repos/o/r/issues/1", {"state": "merged"}),
        ("DELETE", "/repos/o/r/issues/comments/1", {"body": "x"}),
    ],
)
def test_openapi_validator_rejects_invalid_github_requests(
    github: GitHubSchema, method: str, path: str, body: dict[str, str]
) -> None:
    with pytest.raises(GitHubSchemaViolation):
        github.check_request(method, path, json.dumps(body).encode())


def test_openapi_validator_accepts_valid_github_requests(github: GitHubSchema) -> None:
    github.check_request("POST", "/repos/o/r/issues/1/comments", b'{"body":"x"}')
    github.check_request("GET", "/repos/o/r/issues", b"")
    github.check_request("POST", "/app/installations/1/access_tokens", b"")


def test_openapi_validator_rejects_invalid_responses_and_webhooks(github: GitHubSchema) -> None:
    with pytest.raises(GitHubSchemaViolation):
        github.check_response("GET", "/repos/o/r/issues/1", 200, b'{"id":1}')
    with pytest.raises(GitHubSchemaViolation):
        github.check_response("GET", "/repos/o/r/issues/1", 299, b"{}")
    with pytest.raises(GitHubSchemaViolation):
        github.check_webhook("issues", "opened", b'{"action":"opened"}')
    with pytest.raises(GitHubSchemaViolation):
        github.check_webhook("issues", "danced", b"{}")


def test_openapi_nullable_converts_to_a_json_schema_union_with_null() -> None:
    assert convert_to_json_schema({"type": "string", "enum": ["a"], "nullable": True}) == {
        "type": ["string", "null"],
        "enum": ["a", None],
    }
    assert convert_to_json_schema({"allOf": [{"type": "string"}], "nullable": True}) == {
        "anyOf": [{"allOf": [{"type": "string"}]}, {"type": "null"}]
    }
