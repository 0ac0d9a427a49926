"""Prints what ``ecos plan`` says below the merge order: what each pull request brings, and what is missing."""

from collections.abc import Iterator

from bot.cli.output.formatting import print_safe_text
from bot.features.checks.plan import SHORT_SHA_LENGTH
from bot.features.checks.review import Json
from bot.state.feature_tables.merges import MergeStage


def show_review(review: Json) -> None:
    """Print the review of a plan that ``describe_review`` built: each pull request, and the work that is missing."""
    for pull in review["pull_requests"]:
        print_safe_text("\n".join(("", *_describe_pull(pull))))
    if review["missing"] or review["lines_without_issue"]:
        print_safe_text("\nStill missing:")
    for issue in review["missing"]:
        reasons = "; ".join(issue["reasons"]) or "nobody has begun it"
        if issue["has_unread_pull"]:
            reasons = "ecos has not read its pull request yet"
        print_safe_text(f"  {_format_item(issue['item'])}: {issue['status']} ({reasons})")
    for line in review["lines_without_issue"]:
        print_safe_text(f"  {line}: no issue yet")


def _describe_pull(pull: Json) -> Iterator[str]:
    yield f"{_format_item(pull['item'])}, by {pull['by']}"
    yield f"  Checks: {_describe_checks(pull['checks'])}"
    if pull["merge"]:
        yield f"  {_describe_merge(pull['merge'], pull['item']['name'])}"
    if pull["has_unread_push"]:
        yield "  A runner has pushed a newer commit, which ecos has not read yet."
    if pull["has_untested_commits"]:
        repository = pull["item"]["url"].rsplit("/", 2)[0]
        address = f"{repository}/pull/{pull['item']['number']}/commits"
        yield f"  It has commits that no runner tested. Read them: {address}"
    if pull["changes_requested"]:
        yield "  Changes are requested."
    for issue in pull["issues"]:
        yield f"  {_format_item(issue['item'])}"
        for criterion in issue["criteria"]:
            yield f"    Criterion: {criterion}"
        for delivery in issue["deliveries"]:
            yield from _describe_delivery(delivery)


def _describe_merge(merge: Json, name: str) -> str:
    if merge["stage"] == MergeStage.MERGED:
        return "It is merged. ecos has not read the result yet."
    if merge["stage"] == MergeStage.WAITING:
        return f"@{merge['by']} asked to merge it: {name} {merge['words']}"
    return f"The merge that @{merge['by']} asked for has stopped: {name} {merge['words']}"


def _describe_checks(checks: Json) -> str:
    results = [f"{failure['name'] or 'a check'} failed" for failure in checks["failed"]]
    if checks["passed"]:
        results.append(f"{checks['passed']} passed")
    return ", ".join(results) or "none has finished"


def _describe_delivery(delivery: Json) -> Iterator[str]:
    """Yield the lines about one commit that an agent delivered: its hash, the agent's summary and the passed tests."""
    kind = "Repair" if delivery["repair"] else "Commit"
    warning = " (the agent broke off)" if delivery["broke_off"] else ""
    yield f"    {kind} {delivery['commit'][:SHORT_SHA_LENGTH]}{warning}"
    if delivery["agent_summary"]:
        yield "      The agent says:"
    for line in delivery["agent_summary"].splitlines():
        yield f"      > {line}"
    for command in delivery["tests_passed"]:
        yield f"      Test passed: {command}"


def _format_item(item: Json) -> str:
    return f"{item['name']} {item['title']}".strip()
