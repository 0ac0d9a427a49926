"""Compares the policy file with the log: owners without ecos, and names that ecos does not know."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from bot.cli.checkup.finding import Finding, ok, skip, warn, wrong
from bot.cli.checkup.hidden_links import list_privacy_warnings
from bot.cli.checkup.registration import Registered
from bot.config.policy import (
    compute_policy_hash,
    describe_policy_deletions,
    find_policy_warnings,
    read_policy,
    refuse_emptied_policy,
)
from bot.errors import Misconfigured
from bot.log.history import Reading
from bot.state.imports import is_token_installation
from bot.state.model import State
from bot.vocabulary import IssueId, IssueRef

_MEND = "check the name, and that the App or the token reaches it"


def policy(
    state: State, file: str, *, running: bool, grouped: bool = False, app: Registered | None = None
) -> Iterator[Finding]:
    """``file``: its path, if there is one. ``app``: what GitHub said of it, if it was asked."""
    current = state.policy
    now = None
    try:
        now = read_policy(Path(file)) if file else None
        if now is not None:
            refuse_emptied_policy(state.policy, now)
    except Misconfigured as error:
        kept = ", and goes on with the last good one" if running else ""
        yield wrong("policy", f"ecos will not start with this file{kept}: {error}")
    if now is not None and compute_policy_hash(now) != state.policy_hash:
        current = now
        if grouped:
            yield warn("policy", "this file is not in force: restart most members with it")
        elif running:
            yield warn(
                "policy", "this file is not in force yet: if that lasts, restart ecos with it"
            )
        yield from (
            warn("policy", f"at the next start, {loss}")
            for loss in describe_policy_deletions(state.policy, now)
        )
    if not file and state.policy_hash:
        yield ok(
            "policy", "ECOS_ECOSYSTEM is not set: ecos goes on with the last policy that it had"
        )
    if now is not None or state.policy_hash:
        yield from (warn("policy", doubt) for doubt in find_policy_warnings(current))
    elif not current.owners:
        owner = state.first_owner or "the owner of the first installation"
        yield ok("policy", f"none: ecos serves {owner}, and no issue gets a roll-up")
    if app is None and not state.applied:
        if current.owners:
            yield skip("policy", "its owners and master issues are checked once ecos has run")
        return
    yield from _owners(current.owners, state, app)
    for repo in dict.fromkeys(row.repo for row in current.aliases):
        if state.resolve_repository_name(repo) is None:
            yield warn(f"repository {repo}", "not known, so its aliases mean nothing: " + _MEND)
    for ref in current.masters:
        yield _master(ref, state)
    for what, problem in mistaken_files(state):
        yield warn(what, problem)


def check_privacy(state: State, history: Reading, file: str) -> Iterator[Finding]:
    """Warn of hidden links and of public trust under the policy in ``file``, or else the one in force."""
    written = None
    with suppress(Misconfigured):  # `check_policy` reports an invalid file.
        written = read_policy(Path(file)) if file else None
    if written is not None and compute_policy_hash(written) == state.policy_hash:
        written = None  # Use the policy in force, which has followed renamed repositories.
    for warning in list_privacy_warnings(state, history.text, written):
        yield warn("privacy", warning)


def _owners(owners: Sequence[str], state: State, app: Registered | None) -> Iterator[Finding]:
    """Without GitHub's list, only those that the log does not know get a line."""
    listed = app.installed if app else None
    logged = {account.login.casefold() for account in state.installations.values()}
    for owner in owners:
        if owner.casefold() not in logged and any(map(is_token_installation, state.installations)):
            yield warn(f"owner {owner}", "not served: check the name")
        elif owner.casefold() not in (logged if listed is None else listed):
            words = (
                "ecos is not installed there, or suspended: install the App, or unlist the owner"
            )
            if app and not app.public and app.owner.casefold() != owner.casefold():
                words += f". The App belongs to {app.owner}: only a public one can be installed for others"
            yield warn(f"owner {owner}", words)
        elif listed is not None:
            yield ok(f"owner {owner}", "ecos is installed there")


def mistaken_files(state: State) -> Iterator[tuple[str, str]]:
    """The configuration files of repositories that have mistakes, each with what to do."""
    for place, file in sorted(state.files.items(), key=lambda row: row[0]):
        if file.wrong:
            name = state.repositories[place.repo].snapshot.name
            lines = ", ".join(map(str, file.wrong))
            problem = f"mistakes in line {lines}, so its last good version stays in force"
            advice = f"{problem}: `ecos config check` on the file says what to write"
            yield f"{place.path} of {name}", advice


def _master(ref: IssueRef, state: State) -> Finding:
    about = f"master {ref}"
    home = state.resolve_repository_name(ref.repo)
    if home is None:
        return warn(about, f"its repository is not known: {_MEND}")
    if IssueId(home.snapshot.id, ref.number) not in state.items:
        return warn(
            about, "not known yet: it gets its roll-up once something happens there or links to it"
        )
    return ok(about, "known")
