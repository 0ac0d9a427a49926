"""The command ``ecos init``. It writes nothing on GitHub, and no file before its last question is answered."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import click

from bot.cli.client.ledger import is_served_as_user, opened_or_empty
from bot.cli.client.targets import Target, target_of
from bot.cli.init import files
from bot.cli.init.files import Answers
from bot.cli.init.masters import ALL, NONE, Plans
from bot.cli.init.options import Options, list_options
from bot.cli.init.other_writer import warn_of_other_writer
from bot.cli.init.preview import Preview, preview
from bot.cli.init.privacy import explain_privacy, list_organizations
from bot.cli.output.formatting import counted, show, show_result, wants_json
from bot.cli.output.questions import ask
from bot.cli.scan.repositories import Found
from bot.cli.scan.running import Reader, problem_of, scan_environment
from bot.cli.scan.session import Session
from bot.cli.terminal import Terminal, json_option
from bot.config.folder import get_settings_path
from bot.config.installation import remember_installation
from bot.config.policy import (
    describe_policy_deletions,
    parse_repository_pattern,
    parse_topic,
    read_policy,
)
from bot.config.settings import read_settings
from bot.config.user_token import SIGN_IN_ADVICE
from bot.errors import Misconfigured, UserMistake
from bot.orchestrator.inputs import name_lookup
from bot.record.policy import RepositorySelection, is_selected
from bot.system.terminal import format_program_invocation, get_program_name, has_terminal
from bot.vocabulary import IssueRef

POLICY = "ECOS_ECOSYSTEM"
START = "serve --poll"


@dataclass(frozen=True, slots=True)
class Outcome:
    """What was set up. ``result`` is for ``--json``; ``warnings`` say what a replaced policy takes back."""

    answers: Answers
    file: Path
    warnings: list[str]
    result: dict[str, Any]


@click.command("init", params=list_options())
@json_option()
@click.pass_obj
def init_command(terminal: Terminal, /, **chosen: Any) -> None:
    """Scan your repositories, write ecosystem.yml for them, and show what ecos would write on GitHub.

    It asks for the owner, the master issues, and whether ecos may write by itself. Options that take a name may be
    repeated. The token comes from GH_TOKEN, GITHUB_TOKEN or `gh auth token`, and is not stored. Nothing is written on
    GitHub before you run `ecos serve --poll`.
    """
    outcome = set_up(terminal, Options(**chosen))
    show_result(outcome.result, _next(outcome, terminal.environment))


def set_up(terminal: Terminal, options: Options) -> Outcome:
    """Scan, ask the questions, and write the policy and the settings. Raises Misconfigured, UserMistake and Outage."""
    environment = scan_environment(terminal)
    selection = _read_selection(options)
    file = _file(options, terminal, environment)
    reader = Reader.of(terminal, read_settings({**environment, POLICY: ""}, complete=False))
    reader = replace(reader, reads_collaborators=True)
    login = _login(reader, options)

    def wanted(repository: Found) -> bool:
        return not repository.read_only and is_selected(selection, repository.candidate)

    with reader.folder() as folder:
        session = _of_owners(options, reader, login, lambda some: reader.scan(folder, some, wanted))
        if problem := problem_of(session):
            raise UserMistake(
                f"{problem} {file} is not written yet: run `ecos {options.command}` again."
            )
        with reader.opened(folder) as ledger:
            plans = Plans(ledger, session.repos)
            show("\n".join(_scanned(session, plans)))
            answers = Answers(
                _logins(session),
                selection,
                _masters(options, plans),
                organizations=list_organizations(session),
            )
            writes = preview(session, ledger, answers)
            privacy = [*explain_privacy(session, ledger, answers)]
    others = [] if is_served_as_user(environment) else warn_of_other_writer(reader, session, login)
    show("\n".join(("", *privacy, *writes.lines(login), *others, "")))
    asks = options.adopt is None and not options.yes
    adopt = click.confirm("Adopt ecos now?", err=wants_json()) if asks else options.adopt
    answers = replace(answers, adopted=bool(adopt))
    warnings = _losses(file, answers)
    files.write(file, answers, reader.settings)
    remember_installation(terminal.environment, reader.settings.data_dir)
    paths = {"file": file, "settings_file": get_settings_path(reader.settings.data_dir)}
    result = (
        _result(answers, session, plans, writes)
        | paths
        | {"warnings": warnings, "privacy": privacy, "other_installations": others}
    )
    return Outcome(answers, file, warnings, result)


def _read_selection(options: Options) -> RepositorySelection:
    """Raises Misconfigured."""
    return RepositorySelection(
        tuple(map(parse_repository_pattern, options.name)),
        tuple(map(parse_topic, options.topic)),
        tuple(map(parse_repository_pattern, options.exclude)),
        options.forks,
        options.archived,
    )


def _file(options: Options, terminal: Terminal, environment: Mapping[str, str]) -> Path:
    """Where the policy goes. Raises Misconfigured if it may not, or the server would read another."""
    named = environment.get(POLICY, "").strip()
    file = options.file or Path(Path(named).name if _is_near(named) else named or files.NAME)
    exported = terminal.environment.get(POLICY, "").strip()
    if exported and Path(exported).resolve() != file.resolve():
        raise Misconfigured(f"{POLICY} names another file than --file, and comes first: unset it")
    files.check_place(file, replace=options.replace)
    return file


def _is_near(path: str) -> bool:
    """Whether it names a file in the current folder."""
    return bool(path) and Path(path).parent.resolve() == Path.cwd().resolve()


def _login(reader: Reader, options: Options) -> str:
    """In whose name ecos will write. Raises Misconfigured if `ecos init` cannot go on."""
    if reader.settings.app_id:
        raise Misconfigured("ECOS_APP_ID is set, and `ecos init` is for your own token: unset it")
    if not reader.source:
        raise Misconfigured(
            f"ecos needs your token for {reader.settings.github_host}: {SIGN_IN_ADVICE}"
        )
    if options.asks and not has_terminal():
        raise Misconfigured(
            "There is no terminal to ask on: add --yes to take what ecos proposes, "
            "and --owner or --master to choose"
        )
    if (login := reader.login()) is None:
        raise Misconfigured(
            f"The token from {reader.source} is no user's: {SIGN_IN_ADVICE} to yours"
        )
    return login


def _of_owners(
    options: Options, reader: Reader, login: str, scan: Callable[[list[Target]], Session]
) -> Session:
    """Ask whose repositories to ``scan``. Proposes the owners of an earlier scan or server, else the user."""

    def scanned(words: Iterable[str]) -> Session:
        named = [target_of(word, reader.settings.github_host) for word in words]
        if not named or any(target.repo for target in named):
            raise Misconfigured("Name a user or an organization; --name selects repositories")
        return scan([*{target.owner.casefold(): target for target in named}.values()])

    if options.owner:
        return scanned(options.owner)
    with opened_or_empty({"ECOS_DATA_DIR": str(reader.settings.data_dir)}) as ledger:
        state = ledger.state
    logins = {account.login.casefold(): account.login for account in state.installations.values()}
    proposed = [
        logins.get(owner, owner) for owner in sorted(name_lookup.list_ecosystem_owners(state))
    ] or [login]
    if options.yes:
        return scanned(proposed)
    if options.command == "up":  # Its five questions leave none for the owner.
        show(f"Reading the repositories of {', '.join(proposed)}. For others, add --owner NAME.")
        return scanned(proposed)
    question = "Whose repositories should ecos serve?"
    return ask(question, " ".join(proposed), lambda text: scanned(text.replace(",", " ").split()))


def _logins(session: Session) -> tuple[str, ...]:
    """The owners as GitHub spells them."""
    names = (session.state.repositories[repo].snapshot.name for repo in session.repos)
    return tuple(dict.fromkeys(name.owner for name in names))


def _masters(options: Options, plans: Plans) -> tuple[IssueRef, ...]:
    if options.master or options.yes:
        return plans.named(options.master or [plan["item"] for plan in plans.proposed])
    places = " ".join(map(str, range(1, len(plans.proposed) + 1)))
    forms = f"rows of the list, REPO#12, {ALL} or {NONE}" if plans.listed else f"REPO#12 or {NONE}"
    return ask(f"\nWhich issues should get a roll-up ({forms})?", places or NONE, plans.answered)


def _scanned(session: Session, plans: Plans) -> Iterator[str]:
    count = len(session.repos)
    repos = {*session.repos}
    items = sum(item.repo in repos for item in session.state.items)
    yield f"Read {items:,} issues and pull requests in {count} repositor{'y' if count == 1 else 'ies'}."
    reasons = Counter(map(_why_left_out, session.left_out))
    if reasons:
        yield f"Left out: {', '.join(f'{number} {why}' for why, number in sorted(reasons.items()))}."
    yield f"\n{counted(len(plans.listed), 'open plan')}{':' if plans.listed else '.'}"
    yield from plans.lines()


def _why_left_out(repository: Found) -> str:
    if repository.candidate.archived:
        return "archived"
    if repository.candidate.fork:
        return "forked"
    return "without your right to push" if repository.read_only else "not selected"


def _losses(file: Path, answers: Answers) -> list[str]:
    """What ecos takes back on GitHub, since the file that is replaced asked for it."""
    with suppress(Misconfigured):
        return [*describe_policy_deletions(read_policy(file), answers.policy())]
    return []


def _result(answers: Answers, session: Session, plans: Plans, writes: Preview) -> dict[str, Any]:
    names = (session.state.repositories[repo].snapshot.name for repo in session.repos)
    return {
        "owners": answers.owners,
        "repositories": sorted(map(str, names)),
        "left_out": sorted(str(repository.snapshot.name) for repository in session.left_out),
        "plans": plans.listed,
        "master_issues": answers.masters,
        "adopted": answers.adopted,
        "preview": writes,
        "next": [f"{get_program_name()} {START}"],
    }


def _next(outcome: Outcome, exported: Mapping[str, str]) -> Iterator[str]:
    yield f"Wrote {outcome.file}. Nothing is on GitHub yet."
    yield from (f"At the next start, {warning}." for warning in outcome.warnings)
    where = "with this ECOS_DATA_DIR" if exported.get("ECOS_DATA_DIR") else "in this folder"
    yield f"Start ecos {where}: `{format_program_invocation()} {START}`"
    if not outcome.answers.adopted:
        yield f"To adopt it later, run `{format_program_invocation()} adopt` while it runs."
