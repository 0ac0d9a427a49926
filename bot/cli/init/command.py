"""The command ``ecos init``. It writes nothing on GitHub, and no file before its last question is answered."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from copy import replace
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import click

from bot.basics.errors import Misconfigured, UserMistake
from bot.basics.vocabulary import IssueRef
from bot.cli.client.ledger import is_served_as_user, open_ledger_view_or_empty
from bot.cli.client.targets import ScanTarget, parse_target
from bot.cli.init import files
from bot.cli.init.files import InitAnswers
from bot.cli.init.masters import ALL_PLANS, NO_PLANS, PlanMenu
from bot.cli.init.options import Options, list_options
from bot.cli.init.other_writer import warn_of_other_writer
from bot.cli.init.preview import WritePreview, build_write_preview
from bot.cli.init.privacy import explain_privacy, list_organizations
from bot.cli.output.formatting import print_safe_text, show_result, wants_json
from bot.cli.output.questions import prompt_until_valid
from bot.cli.scan.repositories import Found
from bot.cli.scan.running import ScanClient, describe_scan_problem, read_scan_environment
from bot.cli.scan.session import ScanSession
from bot.cli.terminal import Terminal, json_option
from bot.config.folder import get_settings_path
from bot.config.installation import remember_installation
from bot.config.policy import describe_policy_deletions, parse_repository_pattern, parse_topic, read_policy
from bot.config.settings import read_settings
from bot.config.user_token import SIGN_IN_ADVICE
from bot.orchestrator.inputs import name_lookup
from bot.record.policy import RepositorySelection, is_selected
from bot.system.terminal import format_program_invocation, get_program_name, has_terminal

POLICY_VARIABLE = "ECOS_ECOSYSTEM"
START_ARGUMENTS = "serve --poll"
UPDATES_HINT = (
    "To get an update proposed when a linked plan changes, set `propose_updates: true` in that file. "
    "It needs `ecos adopt`."
)
"""The line that follows the path of a newly written policy, which has these updates off, if it has a plan."""


@dataclass(frozen=True, slots=True)
class InitOutcome:
    """What ``ecos init`` has set up."""

    answers: InitAnswers
    file: Path
    """The policy file that was written."""
    warnings: list[str]
    """What ecos will take back on GitHub because the new policy replaces an earlier one."""
    result: dict[str, Any]
    """The output for ``--json``."""


@click.command("init", params=list_options())
@json_option()
@click.pass_obj
def init_command(terminal: Terminal, /, **chosen: Any) -> None:
    """Scan your repositories, write ecosystem.yml for them, and show what ecos would write on GitHub.

    It asks for the owner, the master issues, and whether ecos may write by itself. Options that take a name may be
    repeated. The token comes from GH_TOKEN, GITHUB_TOKEN or `gh auth token`, and is not stored. Nothing is written on
    GitHub before you run `ecos serve --poll`.
    """
    outcome = set_up_installation(terminal, Options(**chosen))
    show_result(outcome.result, _render_next_steps(outcome, terminal.environment))


def set_up_installation(terminal: Terminal, options: Options) -> InitOutcome:
    """Scan, ask the questions, and write the policy and the settings. Raises Misconfigured, UserMistake and Outage."""
    environment = read_scan_environment(terminal)
    selection = _read_selection(options)
    file = _choose_policy_path(options, terminal, environment)
    reader = ScanClient.from_terminal(terminal, read_settings({**environment, POLICY_VARIABLE: ""}, complete=False))
    reader = replace(reader, is_set_up=True)
    login = _require_user_login(reader, options)

    def should_scan(repository: Found) -> bool:
        return not repository.read_only and is_selected(selection, repository.candidate)

    with reader.choose_folder() as folder:
        session = _choose_and_scan_owners(
            options, reader, login, lambda targets: reader.scan(folder, targets, should_scan)
        )
        if problem := describe_scan_problem(session):
            raise UserMistake(f"{problem} {file} is not written yet: run `ecos {options.command}` again.")
        with reader.open_ledger(folder) as ledger:
            plans = PlanMenu(ledger, session.repos)
            print_safe_text("\n".join(_render_scan_summary(session)))
            print_safe_text("\n".join(plans.render_lines(plans.resolve_issues(options.master))))
            answers = InitAnswers(
                _list_owner_logins(session),
                selection,
                _choose_master_issues(options, plans),
                organizations=list_organizations(session),
            )
            writes = build_write_preview(session, ledger, answers)
            privacy = [*explain_privacy(session, ledger, answers)]
    other_installations = [] if is_served_as_user(environment) else warn_of_other_writer(reader, session, login)
    skips_adoption = options.skips_empty_questions and not _has_anything_to_keep(session, answers)
    preview = [f"ecos writes on GitHub as {login}."] if skips_adoption else writes.render_lines(login)
    print_safe_text("\n".join(("", *privacy, *preview, *other_installations, "")))
    adopt = options.adopt
    if adopt is None and not (options.yes or skips_adoption):
        adopt = click.confirm("May ecos keep these up to date on GitHub?", err=wants_json())
    answers = replace(answers, adopted=bool(adopt))
    warnings = _list_policy_losses(file, answers)
    files.write_policy_file(file, answers, reader.settings)
    remember_installation(terminal.environment, reader.settings.data_dir)
    paths = {"file": file, "settings_file": get_settings_path(reader.settings.data_dir)}
    result = (
        _build_json_result(answers, session, plans, writes)
        | paths
        | {"warnings": warnings, "privacy": privacy, "other_installations": other_installations}
    )
    return InitOutcome(answers, file, warnings, result)


def _has_anything_to_keep(session: ScanSession, answers: InitAnswers) -> bool:
    """Return whether an adoption could write anything now: at a plan, a link or an open pull request."""
    state = session.state
    return bool(answers.masters or state.links) or any(item.is_open_pull for item in state.items.values())


def _read_selection(options: Options) -> RepositorySelection:
    """Build the selection of repositories from the options. Raises Misconfigured for an invalid pattern or topic."""
    return RepositorySelection(
        tuple(map(parse_repository_pattern, options.name)),
        tuple(map(parse_topic, options.topic)),
        tuple(map(parse_repository_pattern, options.exclude)),
        options.forks,
        options.archived,
    )


def _choose_policy_path(options: Options, terminal: Terminal, environment: Mapping[str, str]) -> Path:
    """Return the path to write the policy to.

    Raises Misconfigured if the policy may not be written there, or if the server would read another file.
    """
    configured_path = environment.get(POLICY_VARIABLE, "").strip()
    file = options.file or Path(
        Path(configured_path).name
        if _is_in_current_folder(configured_path)
        else configured_path or files.POLICY_FILE_NAME
    )
    exported = terminal.environment.get(POLICY_VARIABLE, "").strip()
    if exported and Path(exported).resolve() != file.resolve():
        raise Misconfigured(
            f"{POLICY_VARIABLE} names a different file than --file, and would override it: unset the variable"
        )
    files.check_policy_path(file, replace=options.replace)
    return file


def _is_in_current_folder(path: str) -> bool:
    """Return whether ``path`` names a file directly in the current folder."""
    return bool(path) and Path(path).parent.resolve() == Path.cwd().resolve()


def _require_user_login(reader: ScanClient, options: Options) -> str:
    """Return the login of the user in whose name ecos will write. Raises Misconfigured if ``ecos init``
    cannot go on.
    """
    if reader.settings.app_id:
        raise Misconfigured("ECOS_APP_ID is set, and `ecos init` is for your own token: unset it")
    if not reader.source:
        raise Misconfigured(f"ecos needs your token for {reader.settings.github_host}: {SIGN_IN_ADVICE}")
    if options.needs_questions and not has_terminal():
        raise Misconfigured(
            "There is no terminal to ask on: add --yes to take what ecos proposes, and --owner or --master to choose"
        )
    if (login := reader.fetch_login()) is None:
        raise Misconfigured(
            f"The token from {reader.source} does not belong to a user account: {SIGN_IN_ADVICE} to your own token"
        )
    return login


def _choose_and_scan_owners(
    options: Options, reader: ScanClient, login: str, scan: Callable[[list[ScanTarget]], ScanSession]
) -> ScanSession:
    """Find out whose repositories to read, from the options or by asking, and ``scan`` them.

    The proposed answer is the owners of an earlier scan or server, or else the user.
    """

    def scan_owners(words: Iterable[str]) -> ScanSession:
        targets = [parse_target(word, reader.settings.github_host) for word in words]
        if not targets or any(target.repo for target in targets):
            raise Misconfigured("Name a user or an organization; --name selects repositories")
        return scan([*{target.owner.casefold(): target for target in targets}.values()])

    if options.owner:
        return scan_owners(options.owner)
    with open_ledger_view_or_empty({"ECOS_DATA_DIR": str(reader.settings.data_dir)}) as ledger:
        state = ledger.state
    logins = {account.login.casefold(): account.login for account in state.installations.values()}
    proposed = [logins.get(owner, owner) for owner in sorted(name_lookup.list_ecosystem_owners(state))] or [login]
    if options.yes:
        return scan_owners(proposed)
    if options.command == "up":
        print_safe_text(f"Reading the repositories of {', '.join(proposed)}. For others, add --owner NAME.")
        return scan_owners(proposed)
    question = "Whose repositories should ecos serve?"
    return prompt_until_valid(question, " ".join(proposed), lambda text: scan_owners(text.replace(",", " ").split()))


def _list_owner_logins(session: ScanSession) -> tuple[str, ...]:
    """Return the owners of the scanned repositories, as GitHub spells them."""
    names = (repository.snapshot.name for repository in (*session.selected, *session.blocked))
    return tuple(dict.fromkeys(name.owner for name in names))


def _choose_master_issues(options: Options, plans: PlanMenu) -> tuple[IssueRef, ...]:
    """Return the issues that should get a roll-up, from the options or by asking the user."""
    if options.master or options.yes:
        return plans.resolve_issues(options.master or [plan["item"] for plan in plans.proposed])
    if options.skips_empty_questions and not plans.listed:
        return ()
    proposed_rows = " ".join(map(str, range(1, len(plans.proposed) + 1)))
    answer_forms = f"rows of the list, REPO#12, {ALL_PLANS} or {NO_PLANS}" if plans.listed else f"REPO#12 or {NO_PLANS}"
    return prompt_until_valid(
        f"\nWhich plans should ecos follow ({answer_forms})?", proposed_rows or NO_PLANS, plans.parse_answer
    )


def _render_scan_summary(session: ScanSession) -> Iterator[str]:
    """Yield the lines that say what was read, and which repositories were left out."""
    count = len(session.repos)
    repos = {*session.repos}
    items = sum(item.repo in repos for item in session.state.items)
    yield f"Read {items:,} issues and pull requests in {count} repositor{'y' if count == 1 else 'ies'}."
    reasons = Counter(map(_explain_why_left_out, session.left_out))
    if reasons:
        yield f"Left out: {', '.join(f'{number} {reason}' for reason, number in sorted(reasons.items()))}."
    yield from session.describe_blocked()


def _explain_why_left_out(repository: Found) -> str:
    if repository.candidate.archived:
        return "archived"
    if repository.candidate.fork:
        return "forked"
    return "without your right to push" if repository.read_only else "not selected"


def _list_policy_losses(file: Path, answers: InitAnswers) -> list[str]:
    """Return what ecos will take back on GitHub because only the replaced policy in ``file`` asked for it."""
    with suppress(Misconfigured):
        return [*describe_policy_deletions(read_policy(file), answers.build_policy())]
    return []


def _build_json_result(
    answers: InitAnswers, session: ScanSession, plans: PlanMenu, writes: WritePreview
) -> dict[str, Any]:
    names = (session.state.repositories[repo].snapshot.name for repo in session.repos)
    return {
        "owners": answers.owners,
        "repositories": sorted(map(str, names)),
        "left_out": sorted(str(repository.snapshot.name) for repository in session.left_out + session.blocked),
        "plans": plans.listed,
        "master_issues": answers.masters,
        "adopted": answers.adopted,
        "preview": writes,
        "next": [f"{get_program_name()} {START_ARGUMENTS}"],
    }


def _render_next_steps(outcome: InitOutcome, exported: Mapping[str, str]) -> Iterator[str]:
    yield f"Wrote {outcome.file}. Nothing is on GitHub yet."
    if outcome.answers.masters:
        yield UPDATES_HINT
    yield from (f"At the next start, {warning}." for warning in outcome.warnings)
    where = "with this ECOS_DATA_DIR" if exported.get("ECOS_DATA_DIR") else "in this folder"
    yield f"Start ecos {where}: `{format_program_invocation()} up`"
    yield f"To start only the bot, with no agent or dashboard: `{format_program_invocation()} {START_ARGUMENTS}`"
    if not outcome.answers.adopted:
        yield f"To let ecos keep GitHub up to date later, run `{format_program_invocation()} adopt` while it runs."
