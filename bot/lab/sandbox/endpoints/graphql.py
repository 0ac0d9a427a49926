"""Of GitHub's GraphQL API, only the mutation ``minimizeComment``. Its errors have the status 200."""

import re
from dataclasses import replace

from bot.lab.sandbox.call import Call, Outcome, can_see, changed, reaches
from bot.lab.sandbox.caller import AsInstallation
from bot.lab.sandbox.changes.comments import minimize_comment
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.shapes.user import node_id
from bot.vocabulary import ItemKind, Permission

_MINIMIZE = re.compile(
    r"mutation\(\$id:ID!\)\{minimizeComment\(input:\{subjectId:\$id,classifier:OUTDATED\}\)"
    r"\{clientMutationId\}\}"
)


def answer(call: Call) -> Outcome:
    query, variables = "".join(call.text("query", "Query").split()), call.body.get("variables")
    if not _MINIMIZE.fullmatch(query) or not isinstance(variables, dict):
        raise Refusal(422, "Of GraphQL, the sandbox has only minimizeComment as OUTDATED")
    store, node = call.store, variables.get("id")
    one = next((one for one in store.comments.values() if node_id("IC", one.id) == node), None)
    if one is None or not can_see(store, call.caller, store.repositories[one.on.repo]):
        return _error("NOT_FOUND", "Could not resolve to a node with this global id")
    if not _may(replace(call, found=store.repositories[one.on.repo]), store.issues[one.on].kind):
        return _error("FORBIDDEN", "Resource not accessible by integration")
    done = {"data": {"minimizeComment": {"clientMutationId": None}}}
    return changed(minimize_comment(store, call.by, one), 200, done)


def _may(call: Call, kind: ItemKind) -> bool:
    if call.repo.archived:
        return False
    if not isinstance(call.caller, AsInstallation):
        return call.covers(Permission.WRITE)
    held = call.caller.token.permissions.get(
        "issues" if kind is ItemKind.ISSUE else "pull_requests"
    )
    return held == "write" and reaches(call.store, call.caller, call.repo)


def _error(kind: str, message: str) -> Outcome:
    error = {"type": kind, "path": ["minimizeComment"], "message": message}
    return Outcome(200, {"data": {"minimizeComment": None}, "errors": [error]})
