"""``ecos check``: works out what the checks of a pull request say, reading GitHub with any token and no App."""

from collections.abc import Iterator, Mapping
from copy import replace
from functools import cache
from time import sleep

import click

from bot.basics.errors import Misconfigured, UserMistake
from bot.basics.vocabulary import CheckLevel, IssueId, IssueRef, ItemKind, RepoName, UserId
from bot.cli.client.dry_run import DryRun, SendCall, open_read_only_github
from bot.cli.output.formatting import show_result, strip_github_markup, strip_punctuation
from bot.cli.output.summary import quote_command
from bot.cli.plans.thread_reader import ThreadReader
from bot.cli.plans.workflow import append_job_summary, print_annotation, read_pull_from_event
from bot.cli.terminal import json_option, pass_settings
from bot.config.policy import compute_policy_hash
from bot.config.settings import Settings, read_settings
from bot.config.user_token import find_user_token, refuse_token_redirect
from bot.github.app_auth import BearerToken, parse_configured_token
from bot.github.client import HttpGitHub
from bot.github.limits import is_rate_limited
from bot.github.own.attribution import AuthorRewriter
from bot.github.own.port import attribute_outcome
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.github.writes.check_run import CheckRun, Conclusion
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.write_kind import WritePriority
from bot.orchestrator.act.write_table import index_write_kinds
from bot.orchestrator.say.audience import Audience
from bot.record.action import ActionId, RefreshItemAspect
from bot.record.inbound import RepositorySnapshot
from bot.record.observed import AppIdentitySeen
from bot.record.policy import Policy
from bot.state.model import State
from bot.system.clock import wall_clock
from bot.text.escape import escape_for_github
from bot.text.mentions import parse_single_item_reference
from bot.text.relations import build_grammar_settings

Environment = Mapping[str, str]
_JSON_FIELDS = ("name", "conclusion", "title", "summary")
RETRY_DELAYS_SECONDS = (1, 5)
"""How long to wait before each retry of a failed request."""
HIDDEN_ITEMS_NOTE = (
    "What is named and not found may be hidden from this token: docs/reference/checks.md says which one can read it"
)
"""The note that an item which was not found may be hidden from the token.

Its wording does not depend on what the token can read, so it reveals to nobody what exists.
"""


@click.command("check")
@click.argument("pull", required=False, metavar="[OWNER/REPO#12]")
@click.option(
    "--level",
    type=click.Choice([*CheckLevel], case_sensitive=False),
    help="Check at this level, whatever the configuration says. Only `gate` can fail.",
)
@click.option("--github", is_flag=True, help="Write annotations and a summary for GitHub Actions.")
@json_option()
@pass_settings
def check_command(environment: Environment, /, pull: str | None, level: CheckLevel | None, github: bool) -> int:
    """Say what a pull request waits for, without the App.

    It says the same as the App's check `ecos / dependencies`, needs only a token in GITHUB_TOKEN, and writes nothing.
    In a workflow, the pull request is that of the event. The exit code is 1 if the level is `gate` and something is
    open. docs/reference/checks.md#without-the-app has the GitHub Action.
    """
    settings = _read_settings_without_app(environment)
    ref = _parse_pull_reference(pull, settings) if pull else read_pull_from_event(environment)
    token = _find_token(settings, environment)
    if token is None:
        raise Misconfigured(_describe_missing_token(ref, settings))
    with open_read_only_github(HttpGitHub(settings.github_api_url, token)) as ask:
        check_runs, notes = _compute_check_runs(ref, level, settings, _with_cache_and_retries(_with_attribution(ask)))
    if github or environment.get("GITHUB_ACTIONS") == "true":
        _report_to_workflow(check_runs, notes, environment)
        lines = []
    else:
        lines = [*map(_format_check_run, check_runs), *(f"{note}." for note in notes)]
    passed = all(check_run.conclusion is not Conclusion.FAILURE for check_run in check_runs)
    checks = [{name: getattr(check_run, name) for name in _JSON_FIELDS} for check_run in check_runs]
    result = {"item": ref, "passed": passed, "checks": checks, "notes": notes}
    show_result(result, lines if check_runs else [*lines, f"{ref} waits for nothing."])
    return 0 if passed else 1


def _read_settings_without_app(environment: Environment) -> Settings:
    """Read the settings that need no App. On GitHub Actions, the API's address comes from ``GITHUB_API_URL``."""
    api = environment.get("GITHUB_API_URL", "").strip()
    overrides = {"ECOS_GITHUB_API_URL": api} if api else {}
    return read_settings({**environment, **overrides}, complete=False)


def _find_token(settings: Settings, environment: Environment) -> BearerToken | None:
    """Return the workflow's ``GITHUB_TOKEN``, or else the user's own token, as ``ecos serve --poll`` finds it."""
    refuse_token_redirect(settings, click.get_current_context().obj.environment)
    workflow_token = environment.get("GITHUB_TOKEN", "")
    if workflow_token.strip():
        return parse_configured_token(workflow_token, "GITHUB_TOKEN")
    return find_user_token(settings.github_host, environment)[0]


def _describe_missing_token(ref: IssueRef, settings: Settings) -> str:
    """Say why a token is needed, and in an installation's folder which command answers without one."""
    problem = "GITHUB_TOKEN is not set, and this command asks GitHub itself: set it, or run `gh auth login`"
    if not settings.ledger_path.is_file():
        return problem
    return f"{problem}. {quote_command('why', str(ref))} shows what your ecos knows of it, and needs no token"


def _parse_pull_reference(text: str, settings: Settings) -> IssueRef:
    mention = parse_single_item_reference(
        strip_punctuation(text), 0, build_grammar_settings(hosts=(settings.github_host,))
    )
    if mention is None or mention.owner is None or mention.repo is None:
        raise click.UsageError(f"{text!r} names no pull request: write 'OWNER/REPO#12' or its URL")
    return IssueRef(RepoName(mention.owner, mention.repo), mention.number)


def _with_attribution(ask: SendCall) -> SendCall:
    """Wrap ``ask`` so that texts which ecos wrote with a user's token do not count as that user's words."""
    return lambda call: attribute_outcome(call, ask(call), AuthorRewriter())


def _with_cache_and_retries(ask: SendCall) -> SendCall:
    """Wrap ``ask`` so that each request is sent only once, and is retried only if GitHub fails.

    A token often may not see people's permissions in other repositories; nobody then counts as having rights
    there. An endpoint that only an App may call counts as not found.
    """

    @cache
    def send_cached(method: str, path: str, query: tuple[tuple[str, str], ...]) -> Outcome:
        if path.startswith("/app/"):
            return GitHubAnswer(404)
        call = Call(None, method, path, query)
        outcome = ask(call)
        for seconds in RETRY_DELAYS_SECONDS:
            if isinstance(outcome, GitHubAnswer) and outcome.status < 500:
                break
            sleep(seconds)
            outcome = ask(call)
        if not isinstance(outcome, GitHubAnswer) or is_rate_limited(outcome):
            return outcome
        if outcome.status == 401:
            raise Misconfigured(
                "GITHUB_TOKEN: GitHub refuses it, or the token that ecos used instead. "
                "It may have expired: give a new one"
            )
        if outcome.status == 403 and path.endswith("/permission"):
            return GitHubAnswer(404)
        return outcome

    return lambda call: send_cached(call.method, call.path, call.query)


def _compute_check_runs(
    ref: IssueRef, level: CheckLevel | None, settings: Settings, ask: SendCall
) -> tuple[list[CheckRun], list[str]]:
    """Return the check runs that the App would write if it were installed, and notes on what they may be missing."""
    policy = settings.policy or Policy()
    policy = replace(policy, adopted=(*policy.adopted, ref.repo.owner))
    state = State(policy=policy, policy_hash=compute_policy_hash(policy))
    app = AppIdentitySeen("ecos", UserId(0), settings.github_host)
    dry_run = DryRun(
        state=state, words=lambda _: None, outcome=ask, now=wall_clock(), host=settings.github_host, app=app
    )
    threads = ThreadReader(dry_run)
    repository = threads.read_repository(ref.repo, is_asked_for=True)
    invalid_files = threads.read_config_files(repository, level) if repository else []
    item = threads.read_thread(repository, ref.number) if repository else None
    if repository is None or item is None:
        raise UserMistake(
            f"GitHub shows this token no {ref}: check the name, and whether the token may read pull requests there"
        )
    if item.kind is not ItemKind.PULL_REQUEST:
        raise UserMistake(f"{ref} is an issue, and only pull requests have checks: name a pull request")
    threads.read_dependencies(item.id)
    audience = Audience(dry_run.state, dry_run.read_text, settings.item_link_base_url, repository)
    check_runs = [*_build_check_runs(item.id, repository, audience)]
    notes = [f"{path} has mistakes, so nothing in it counts: correct it" for path in invalid_files]
    return check_runs, [
        *notes,
        *([HIDDEN_ITEMS_NOTE] if any(check_run.annotations for check_run in check_runs) else []),
    ]


def _build_check_runs(item: IssueId, repository: RepositorySnapshot, audience: Audience) -> Iterator[CheckRun]:
    """Yield every check run that a feature would write on ``item`` now."""
    state = audience.state
    installation = state.repositories[repository.id].installation
    assert installation is not None, "it counts as installed"
    for row in index_write_kinds().values():
        if row.priority is WritePriority.GATE and row.aspect is not None:
            refresh = RefreshItemAspect(item, row.aspect)
            task = WriteTask(
                id=ActionId("check"),
                action=refresh,
                repo=repository.name,
                installation=installation,
                me=UserId(0),
                as_of=state.applied_index,
            )
            write_input = row.render(task, refresh, audience).write_input
            if isinstance(write_input, CheckRun):
                yield write_input


def _format_check_run(check_run: CheckRun) -> str:
    return (
        f"{check_run.name}: {check_run.title} ({check_run.conclusion.value})\n\n"
        f"{strip_github_markup(check_run.summary)}\n"
    )


def _report_to_workflow(check_runs: list[CheckRun], notes: list[str], environment: Environment) -> None:
    """Report the check runs and notes to GitHub Actions, as annotations and in the job's summary."""
    for check_run in check_runs:
        for annotation in check_run.annotations:
            print_annotation(annotation.level, annotation.title, annotation.message)
        level = "error" if check_run.conclusion is Conclusion.FAILURE else "notice"
        print_annotation(level, check_run.name, check_run.title)
        append_job_summary(
            environment, f"### {check_run.name}: {escape_for_github(check_run.title)}\n\n{check_run.summary}\n"
        )
    for note in notes:
        print_annotation("warning", "ecos check", note)
