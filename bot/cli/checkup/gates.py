"""Checks whether GitHub requires the check of dependencies where ecos lets it fail: otherwise it stops nobody."""

from collections.abc import Iterator
from urllib.parse import quote

from bot.cli.checkup.finding import Finding, ok, warn
from bot.cli.checkup.registration import Ask, answered, message_in
from bot.errors import Outage
from bot.github.objects import Shape, parse_shape
from bot.github.writes.check_run import DEPENDENCIES_CHECK_NAME
from bot.orchestrator.inputs.adoption import is_adopted
from bot.state.model import State
from bot.state.repo_settings import get_check_level
from bot.vocabulary import CheckLevel, InstallationId, RepoName

_FREE_PLAN = (
    "on GitHub's free plan a private repository cannot require checks, so a failing check stops nobody: "
    "make the repository public, upgrade its owner's plan, or set `checks: advise`"
)


class _Repository(Shape):
    default_branch: str


class _Check(Shape):
    context: str
    integration_id: int | None = None


class _Parameters(Shape):
    required_status_checks: tuple[_Check, ...] = ()


class _Rule(Shape):
    type: str
    parameters: _Parameters | None = None


def gates(ask: Ask, app: int | None, state: State) -> Iterator[Finding]:
    """A line for each repository with ``checks: gate``. ``app``: the number of ecos's App, if it has one."""
    for repo, known in sorted(state.repositories.items()):
        if known.installation is not None and get_check_level(state, repo) is CheckLevel.GATE:
            name = known.snapshot.name
            if is_adopted(repo, state):
                yield _gate(ask, app, name, known.installation)
            else:
                yield warn(
                    f"gate {name}",
                    "ecos is not adopted there, so it writes no checks: write `/ecos adopt` in an issue there first. "
                    f"If a ruleset requires {DEPENDENCIES_CHECK_NAME!r} before that, no pull request can merge",
                )


def _gate(ask: Ask, app: int | None, name: RepoName, installation: InstallationId) -> Finding:
    about = f"gate {name}"
    try:
        home = parse_shape(
            answered(ask(f"/repos/{name}", installation)), _Repository, "a repository"
        )
        branch = home.default_branch
        path = f"/repos/{name}/rules/branches/{quote(branch, safe='')}"
        answer = ask(path, installation)
        if answer.get("status") == 403 and message_in(answer).startswith("Upgrade to GitHub"):
            return warn(about, _FREE_PLAN)
        apps = [*_required(parse_shape(answered(answer), list[_Rule], "rules"))]
    except Outage as outage:
        return warn(about, f"cannot be checked: {outage}")
    if not apps:
        return warn(
            about,
            f"no ruleset requires the check {DEPENDENCIES_CHECK_NAME!r} on {branch}, so it stops nobody, unless a branch "
            "protection rule does: add it in the repository's settings, under Rules",
        )
    if None in apps and app is not None:
        return warn(
            about,
            f"{DEPENDENCIES_CHECK_NAME!r} may come from any App: choose ecos as its source in the ruleset",
        )
    if others := ", ".join(str(one) for one in apps if one not in (app, None)):
        ecos = f"is {app}" if app else "has none"
        source = "ecos" if app else '"any source"'
        return warn(
            about,
            f"{DEPENDENCIES_CHECK_NAME!r} must come from the App {others}, and ecos {ecos}, so no pull request can merge: "
            f"choose {source} as its source in the ruleset",
        )
    return ok(about, f"{branch} requires {DEPENDENCIES_CHECK_NAME!r}")


def _required(rules: list[_Rule]) -> Iterator[int | None]:
    """The App that each rule for the check expects, if it names one."""
    for rule in rules:
        if rule.type == "required_status_checks" and rule.parameters:
            checks = rule.parameters.required_status_checks
            yield from (
                check.integration_id for check in checks if check.context == DEPENDENCIES_CHECK_NAME
            )
