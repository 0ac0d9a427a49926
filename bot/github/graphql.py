"""A mutation of GitHub's GraphQL API, for what REST does not offer. It reports errors with the status 200.

https://docs.github.com/graphql/guides/forming-calls-with-graphql
"""

from typing import Any

from bot.errors import Outage
from bot.github.classify import Denied, Meaning, Success, ask
from bot.github.fields import Fields, objects
from bot.github.port import GRAPHQL, Call
from bot.github.task import Task

_REFUSALS = {"FORBIDDEN": 403, "INSUFFICIENT_SCOPES": 403, "NOT_FOUND": 404, "UNPROCESSABLE": 422}
"""The types of errors that GitHub would repeat, with their status in REST."""


async def mutate(task: Task, query: str, **variables: str) -> Meaning:
    """Any other error, such as a rate limit, is an outage."""
    call = Call(task.installation, "POST", GRAPHQL, body={"query": query, "variables": variables})
    meaning = await ask(task, call, _refusal)
    if isinstance(meaning, Success) and meaning.body is not None:
        reason = f"GraphQL refused it: {meaning.body}"
        return Denied(_REFUSALS[meaning.body], reason, meaning.at, meaning.request_id)
    return meaning


def _refusal(body: Any) -> str | None:
    if not Fields.of(body, "mutation").has("errors"):
        return None
    for error in objects(body["errors"], "errors"):
        if error.has("type") and error.text("type") in _REFUSALS:
            return error.text("type")
    raise Outage("GraphQL answered with an error")
