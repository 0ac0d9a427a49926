"""``ecos check``: what the checks of a pull request say, read from GitHub with any token, without the App."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import cache
from time import sleep

import click

from bot.cli.client.dry_run import Ask, DryRun, asking
from bot.cli.output.formatting import bare, show_result, unmarked
from bot.cli.plans.thread_reader import ThreadReader
from bot.cli.plans.workflow import annotate, pull_of, summarize
from bot.cli.terminal import json_option, pass_settings
from bot.config.policy import compute_policy_hash
from bot.config.settings import Settings, read_settings
from bot.config.user_token import find_user_token, refuse_token_redirect
from bot.errors import Misconfigured, UserMistake
from bot.github.app_auth import BearerToken, parse_configured_token
from bot.github.client import HttpGitHub
from bot.github.limits import is_rate_limited
from bot.github.own.attribution import Attribution
from bot.github.own.port import attribute_outcome
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.github.writes.check_run import CheckRun, Conclusion
from bot.github.writes.task import Task
from bot.orchestrator.act.write_kind import Urgency
from bot.orchestrator.act.write_table import index_write_kinds
from bot.orchestrator.say.audience import Audience
from bot.record.action import ActionId, Refresh
from bot.record.inbound import RepositorySnapshot
from bot.record.observed import AppSeen
from bot.record.policy import Policy
from bot.state.model import State
from bot.system.clock import wall_clock
from bot.text.escape import escape_for_github
from bot.text.mentions import parse_reference
from bot.text.relations import build_grammar
from bot.vocabulary import (
    CheckLevel,
    IssueId,
    IssueRef,
    ItemKind,
    RepoName,
    UserId,
)

Environment = Mapping[str, str]
_IN_JSON = ("name", "conclusion", "title", "summary")
PAUSES = (1, 5)
"""Seconds before a call that failed is made again."""
UNREAD = "What is named and not found may be hidden from this token: docs/checks.md says which one can read it"
"""It does not depend on what the token can read, so it tells nobody what exists."""


@click.command("check")
@click.argument("pull", required=False, metavar="[OWNER/REPO#12]")
@click.option(
    "--level",
    type=click.Choice([*CheckLevel], case_sensitive=False),
    help="Take this level, whatever the settings say.",
)
@click.option("--github", is_flag=True, help="Write annotations and a summary for GitHub Actions.")
@json_option()
@pass_settings
def check_command(
    environment: Environment, /, pull: str | None, level: CheckLevel | None, github: bool
) -> int:
    """Say what a pull request waits for, without the App.

    It says the same as the App's check `ecos / dependencies`, needs only a token in GITHUB_TOKEN, and writes nothing.
    In a workflow, the pull request is that of the event. The exit code is 1 if the level is `gate` and something is
    open. docs/checks.md#without-the-app has the GitHub Action.
    """
    settings = _settings(environment)
    token = _token(settings, environment)
    ref = _meant(pull, settings) if pull else pull_of(environment)
    with asking(HttpGitHub(settings.github_api_url, token)) as ask:
        runs, notes = _checked(ref, level, settings, _retrying(_attributing(ask)))
    if github or environment.get("GITHUB_ACTIONS") == "true":
        _tell_workflow(runs, notes, environment)
        lines = []
    else:
        lines = [*map(_text, runs), *(f"{note}." for note in notes)]
    passed = all(run.conclusion is not Conclusion.FAILURE for run in runs)
    checks = [{name: getattr(run, name) for name in _IN_JSON} for run in runs]
    result = {"item": ref, "passed": passed, "checks": checks, "notes": notes}
    show_result(result, lines if runs else [*lines, f"{ref} waits for nothing."])
    return 0 if passed else 1


def _settings(environment: Environment) -> Settings:
    """Those that need no App. A runner names the address of GitHub in a variable of its own."""
    api = environment.get("GITHUB_API_URL", "").strip()
    named = {"ECOS_GITHUB_API_URL": api} if api else {}
    return read_settings({**environment, **named}, complete=False)


def _token(settings: Settings, environment: Environment) -> BearerToken:
    """Without the variable of a workflow, the user's own, as for ``ecos serve --poll``."""
    given = environment.get("GITHUB_TOKEN", "")
    if given.strip():
        return parse_configured_token(given, "GITHUB_TOKEN")
    refuse_token_redirect(settings, click.get_current_context().obj.environment)
    return find_user_token(settings.github_host, environment)[0] or parse_configured_token(
        given, "GITHUB_TOKEN"
    )


def _meant(words: str, settings: Settings) -> IssueRef:
    mention = parse_reference(bare(words), 0, build_grammar(hosts=(settings.github_host,)))
    if mention is None or mention.owner is None or mention.repo is None:
        raise click.UsageError(f"{words!r} names no pull request: write 'OWNER/REPO#12' or its URL")
    return IssueRef(RepoName(mention.owner, mention.repo), mention.number)


def _attributing(ask: Ask) -> Ask:
    """What ecos wrote with a user's token is not that user's words."""
    return lambda call: attribute_outcome(call, ask(call), Attribution())


def _retrying(ask: Ask) -> Ask:
    """Asks for everything once, or again after a failure of GitHub's.

    Who may do what elsewhere is often hidden from a token; then nobody has rights there. What only an App may ask
    counts as missing.
    """

    @cache
    def answer(method: str, path: str, query: tuple[tuple[str, str], ...]) -> Outcome:
        if path.startswith("/app/"):
            return GitHubAnswer(404)
        call = Call(None, method, path, query)
        outcome = ask(call)
        for seconds in PAUSES:
            if isinstance(outcome, GitHubAnswer) and outcome.status < 500:
                break
            sleep(seconds)
            outcome = ask(call)
        if not isinstance(outcome, GitHubAnswer) or is_rate_limited(outcome):
            return outcome
        if outcome.status == 401:
            raise Misconfigured(
                "GITHUB_TOKEN: GitHub refuses it, or the token in its place; it may have expired, so give a new one"
            )
        if outcome.status == 403 and path.endswith("/permission"):
            return GitHubAnswer(404)
        return outcome

    return lambda call: answer(call.method, call.path, call.query)


def _checked(
    ref: IssueRef, level: CheckLevel | None, settings: Settings, ask: Ask
) -> tuple[list[CheckRun], list[str]]:
    """The checks that the App would write, were it installed; and what may be missing in them."""
    policy = settings.policy or Policy()
    policy = replace(policy, adopted=(*policy.adopted, ref.repo.owner))
    state = State(policy=policy, policy_hash=compute_policy_hash(policy))
    app = AppSeen("ecos", UserId(0), settings.github_host)
    rehearsal = DryRun(
        state=state,
        words=lambda _: None,
        outcome=ask,
        now=wall_clock(),
        host=settings.github_host,
        app=app,
    )
    threads = ThreadReader(rehearsal)
    home = threads.repository(ref.repo)
    wrong = threads.settings(home, level) if home else []
    item = threads.thread(home, ref.number) if home else None
    if home is None or item is None:
        raise UserMistake(
            f"GitHub shows this token no {ref}: check the name, and whether the token may read pull requests there"
        )
    if item.kind is not ItemKind.PULL_REQUEST:
        raise UserMistake(
            f"{ref} is an issue, and only pull requests have checks: name a pull request"
        )
    threads.dependencies(item.id)
    audience = Audience(rehearsal.state, rehearsal.text, settings.item_link_base_url, home)
    runs = [*_wanted(item.id, home, audience)]
    notes = [f"{path} has mistakes, so nothing in it counts: correct it" for path in wrong]
    return runs, [*notes, *([UNREAD] if any(run.annotations for run in runs) else [])]


def _wanted(item: IssueId, home: RepositorySnapshot, audience: Audience) -> Iterator[CheckRun]:
    """Every check run that a feature would write at ``item`` now."""
    state = audience.state
    installation = state.repositories[home.id].installation
    assert installation is not None, "it counts as installed"
    for row in index_write_kinds().values():
        if row.urgency is Urgency.GATE and row.aspect is not None:
            refresh = Refresh(item, row.aspect)
            task = Task(
                id=ActionId("check"),
                action=refresh,
                repo=home.name,
                installation=installation,
                me=UserId(0),
                as_of=state.applied,
            )
            plan = row.worded(task, refresh, audience).plan
            if isinstance(plan, CheckRun):
                yield plan


def _text(run: CheckRun) -> str:
    return f"{run.name}: {run.title} ({run.conclusion.value})\n\n{unmarked(run.summary)}\n"


def _tell_workflow(runs: list[CheckRun], notes: list[str], environment: Environment) -> None:
    for run in runs:
        for remark in run.annotations:
            annotate(remark.level, remark.title, remark.message)
        level = "error" if run.conclusion is Conclusion.FAILURE else "notice"
        annotate(level, run.name, run.title)
        summarize(environment, f"### {run.name}: {escape_for_github(run.title)}\n\n{run.summary}\n")
    for note in notes:
        annotate("warning", "ecos check", note)
