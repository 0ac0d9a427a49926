"""Checks that GitHub requires the dependency check in each repository with ``checks: gate``.

A failing check that is not required stops no merge.
"""

from collections.abc import Iterator
from urllib.parse import quote

from bot.basics.errors import Outage
from bot.basics.vocabulary import CheckLevel, InstallationId, RepoName
from bot.cli.checkup.diagnosis import Diagnosis, report_ok, report_warning
from bot.cli.checkup.registration import AskViaBot, require_answer_body
from bot.github.error_message import extract_error_message
from bot.github.objects import GitHubShape, parse_shape
from bot.github.writes.check_run import DEPENDENCIES_CHECK_NAME
from bot.orchestrator.inputs.adoption import is_adopted
from bot.state.base_branches import find_configured_base
from bot.state.model import State
from bot.state.repo_settings import get_check_level

_FREE_PLAN_WARNING = (
    "on GitHub's free plan a private repository cannot require checks, so a failing check stops nobody: "
    "make the repository public, upgrade its owner's plan, or set `checks: advise`"
)


class _GateRepository(GitHubShape):
    default_branch: str


class _RequiredCheck(GitHubShape):
    context: str
    integration_id: int | None = None


class _RuleParameters(GitHubShape):
    required_status_checks: tuple[_RequiredCheck, ...] = ()


class _BranchRule(GitHubShape):
    type: str
    parameters: _RuleParameters | None = None


def check_gates(ask: AskViaBot, app: int | None, state: State) -> Iterator[Diagnosis]:
    """Yield a diagnosis for each repository with ``checks: gate``, on whether GitHub requires the dependency check
    there.

    ``app`` is the id of ecos's App, or None if it has none.
    """
    for repo, repository in sorted(state.repositories.items()):
        if repository.installation is not None and get_check_level(state, repo) is CheckLevel.GATE:
            name = repository.snapshot.name
            if is_adopted(repo, state):
                yield _check_gate(ask, app, name, repository.installation)
                if base := find_configured_base(state, repo):
                    yield _check_gate(ask, app, name, repository.installation, base)
            else:
                yield report_warning(
                    f"gate {name}",
                    "ecos writes no checks there before you let it keep GitHub up to date. "
                    f"If a ruleset requires {DEPENDENCIES_CHECK_NAME!r} before that, no pull request can merge.\n"
                    "Allow it, in an issue there: `/ecos adopt`",
                )


def _check_gate(
    ask: AskViaBot, app: int | None, name: RepoName, installation: InstallationId, base: str = ""
) -> Diagnosis:
    """Check that a ruleset requires the dependency check on ``base`` or the default branch, from ecos."""
    subject = f"gate {name}"
    try:
        repository = parse_shape(
            require_answer_body(ask(f"/repos/{name}", installation)), _GateRepository, "a repository"
        )
        branch = base or repository.default_branch
        path = f"/repos/{name}/rules/branches/{quote(branch, safe='')}"
        answer = ask(path, installation)
        if answer.get("status") == 403 and extract_error_message(answer.get("body")).startswith("Upgrade to GitHub"):
            return report_warning(subject, _FREE_PLAN_WARNING)
        required_apps = [*_list_required_app_ids(parse_shape(require_answer_body(answer), list[_BranchRule], "rules"))]
    except Outage as outage:
        return report_warning(subject, f"cannot be checked: {outage}")
    if not required_apps:
        return report_warning(
            subject,
            f"no ruleset requires the check {DEPENDENCIES_CHECK_NAME!r} on {branch}, "
            "so it stops nobody, unless a branch "
            "protection rule does: add it in the repository's settings, under Rules",
        )
    if None in required_apps and app is not None:
        return report_warning(
            subject,
            f"{DEPENDENCIES_CHECK_NAME!r} may come from any App: "
            "in the ruleset, choose the App that you made for ecos as its source",
        )
    if other_apps := ", ".join(str(app_id) for app_id in required_apps if app_id not in (app, None)):
        ecos = f"is {app}" if app else "has none"
        source = "ecos" if app else '"any source"'
        return report_warning(
            subject,
            f"{DEPENDENCIES_CHECK_NAME!r} must come from the App {other_apps}, "
            f"and ecos {ecos}, so no pull request can merge: "
            f"choose {source} as its source in the ruleset",
        )
    return report_ok(subject, f"{branch} requires {DEPENDENCIES_CHECK_NAME!r}")


def _list_required_app_ids(rules: list[_BranchRule]) -> Iterator[int | None]:
    """For each rule that requires the dependency check, yield the id of the App that must report it, or None
    for any App.
    """
    for rule in rules:
        if rule.type == "required_status_checks" and rule.parameters:
            checks = rule.parameters.required_status_checks
            yield from (check.integration_id for check in checks if check.context == DEPENDENCIES_CHECK_NAME)
