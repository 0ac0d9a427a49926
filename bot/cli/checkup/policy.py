"""Compares the policy file with the log, to find owners that ecos does not serve and names that it does not know."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import IssueId, IssueRef
from bot.cli.checkup.diagnosis import Diagnosis, report_ok, report_skipped, report_warning, report_wrong
from bot.cli.checkup.hidden_links import list_privacy_warnings
from bot.cli.checkup.registration import RegisteredApp
from bot.config.policy import (
    compute_policy_hash,
    describe_policy_deletions,
    find_policy_warnings,
    read_policy,
    refuse_emptied_policy,
)
from bot.log.history import HistoryReader
from bot.state.imports import is_token_installation
from bot.state.model import State

_REMEDY = "check the name, and that the App or the token reaches it"


def check_policy(
    state: State, file: str, *, running: bool, grouped: bool = False, app: RegisteredApp | None = None
) -> Iterator[Diagnosis]:
    """Check that the policy is valid and in force, and that ecos knows its owners, repositories and master issues.

    ``file`` is the path of the policy file, or empty if there is none. ``app`` is what GitHub said about the
    App, if it was asked.
    """
    current = state.policy
    file_policy = None
    try:
        file_policy = read_policy(Path(file)) if file else None
        if file_policy is not None:
            refuse_emptied_policy(state.policy, file_policy)
    except Misconfigured as error:
        fallback_note = ", and goes on with the last good one" if running else ""
        yield report_wrong("policy", f"ecos will not start with this file{fallback_note}: {error}")
    if file_policy is not None and compute_policy_hash(file_policy) != state.policy_hash:
        current = file_policy
        if grouped:
            yield report_warning("policy", "this file is not in force: restart most members with it")
        elif running:
            yield report_warning("policy", "this file is not in force yet: if that lasts, restart ecos with it")
        yield from (
            report_warning("policy", f"at the next start, {loss}")
            for loss in describe_policy_deletions(state.policy, file_policy)
        )
    if not file and state.policy_hash:
        yield report_ok("policy", "ECOS_ECOSYSTEM is not set: ecos goes on with the last ecosystem.yml that it had")
    if file_policy is not None or state.policy_hash:
        yield from (report_warning("policy", doubt) for doubt in find_policy_warnings(current))
    elif not current.owners:
        owner = state.first_owner or "the owner of the first installation"
        yield report_ok("policy", f"none: ecos serves {owner}, and no issue gets a roll-up")
    if app is None and not state.applied_index:
        if current.owners:
            yield report_skipped("policy", "its owners and master issues are checked once ecos has run")
        return
    yield from _check_owners(current.owners, state, app)
    for repo in dict.fromkeys(row.repo for row in current.aliases):
        if state.resolve_repository_name(repo) is None:
            yield report_warning(f"repository {repo}", "not known, so its aliases mean nothing: " + _REMEDY)
    for base in current.base_branches:
        if state.resolve_repository_name(base.repo) is None:
            yield report_warning(f"base of {base.repo}", f"that repository is not known: {_REMEDY}")
    for ref in current.masters:
        yield _check_master_issue(ref, state)
    for subject, problem in list_invalid_config_files(state):
        yield report_warning(subject, problem)


def check_privacy(state: State, history: HistoryReader, file: str) -> Iterator[Diagnosis]:
    """Warn of hidden links and of public trust under the policy in ``file``, or else the one in force."""
    file_policy = None
    with suppress(Misconfigured):  # `check_policy` reports an invalid file.
        file_policy = read_policy(Path(file)) if file else None
    if file_policy is not None and compute_policy_hash(file_policy) == state.policy_hash:
        file_policy = None  # Use the policy in force, which has followed renamed repositories.
    for warning in list_privacy_warnings(state, history.get_text, file_policy):
        yield report_warning("privacy", warning)


def _check_owners(owners: Sequence[str], state: State, app: RegisteredApp | None) -> Iterator[Diagnosis]:
    """Check that ecos is installed for each owner in the policy.

    Without GitHub's list of installations, only the owners that the log does not know get a diagnosis.
    """
    listed_by_github = app.installed if app else None
    in_log = {account.login.casefold() for account in state.installations.values()}
    for owner in owners:
        if owner.casefold() not in in_log and any(map(is_token_installation, state.installations)):
            yield report_warning(f"owner {owner}", "not served: check the name")
        elif owner.casefold() not in (in_log if listed_by_github is None else listed_by_github):
            message = "ecos is not installed there, or suspended: install the App, or unlist the owner"
            if app and not app.is_known_public and app.owner.casefold() != owner.casefold():
                message += f". The App belongs to {app.owner}: only a public one can be installed for others"
            yield report_warning(f"owner {owner}", message)
        elif listed_by_github is not None:
            yield report_ok(f"owner {owner}", "ecos is installed there")


def list_invalid_config_files(state: State) -> Iterator[tuple[str, str]]:
    """Yield the name of each repository's configuration file that has mistakes, together with advice on what to do."""
    for place, file in sorted(state.config_files.items(), key=lambda row: row[0]):
        if file.wrong:
            name = state.repositories[place.repo].snapshot.name
            lines = ", ".join(map(str, file.wrong))
            problem = f"mistakes in line {lines}, so its last good version stays in force"
            advice = f"{problem}\nDetails: `ecos config check FILE`"
            yield f"{place.path} of {name}", advice


def _check_master_issue(ref: IssueRef, state: State) -> Diagnosis:
    subject = f"master {ref}"
    repository = state.resolve_repository_name(ref.repo)
    if repository is None:
        return report_warning(subject, f"its repository is not known: {_REMEDY}")
    if IssueId(repository.snapshot.id, ref.number) not in state.items:
        return report_warning(subject, "not known yet: it gets its roll-up once something happens there or links to it")
    return report_ok(subject, "known")
