"""Check runs: written by their App, asked for again, and their buttons. Commit statuses."""

from copy import replace

from bot.lab.sandbox.changes.change import By, Change, Effect, EffectKind, Happening
from bot.lab.sandbox.changes.tell import about
from bot.lab.sandbox.model.check_records import CheckRun, CommitStatus, Required
from bot.lab.sandbox.model.merging import check_plan
from bot.lab.sandbox.model.records import Issue, Repository
from bot.lab.sandbox.model.refusal import Refusal, invalid
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.checks import check_suite, pull_of, run_in_webhook, status_in_webhook
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.pull import branch_of


def _effect(store: Store, kind: EffectKind, one: CheckRun, by: By, content: str = "") -> Effect:
    pull, login = pull_of(store, one.head_sha), store.users[by.user].login
    number = None if pull is None else pull.at.number
    return Effect(kind, one.id, one.repo, number, content or one.name, login, check=one)


def _happenings(store: Store, by: By, one: CheckRun, action: str, extra: Json | None = None) -> tuple[Happening, ...]:
    payload = {"check_run": run_in_webhook(store, one)} | (extra or {})
    return about(store, store.repositories[one.repo], ("check_run", action), by.user, payload)


def create(store: Store, by: By, draft: CheckRun) -> Change:
    """A run that begins with a conclusion sends both events."""
    store, fresh = store.fresh()
    made = replace(draft, id=fresh)
    store = store.with_check(made)
    happenings = _happenings(store, by, made, "created")
    if made.status == "completed":
        happenings += _happenings(store, by, made, "completed")
    return Change(store, _effect(store, "check-created", made, by), happenings)


def update(store: Store, by: By, after: CheckRun) -> Change:
    before = store.checks[after.id]
    store = store.with_check(after)
    ended = after.status == "completed" != before.status
    happenings = _happenings(store, by, after, "completed") if ended else ()
    return Change(store, _effect(store, "check-updated", after, by), happenings)


def add_status(store: Store, draft: CommitStatus) -> Change:
    store, fresh = store.fresh()
    made, pull = replace(draft, id=fresh), pull_of(store, draft.sha)
    statuses = store.statuses.set(made.sha, (*store.statuses.get(made.sha, ()), made))
    number, login = pull.at.number if pull else None, store.users[made.by].login
    effect = Effect("status-created", fresh, made.repo, number, made.context, login, status=made)
    store, repo = replace(store, statuses=statuses), store.repositories[made.repo]
    payload = status_in_webhook(store, made)
    return Change(store, effect, about(store, repo, ("status", None), made.by, payload))


def rerequest(store: Store, by: By, one: CheckRun) -> Change:
    """The run itself stays as it is. Only the App that owns it is told."""
    happenings = _happenings(store, by, one, "rerequested") if one.app == store.app.id else ()
    return Change(store, _effect(store, "check-rerequested", one, by), happenings)


def rerequest_all(store: Store, by: By, pull: Issue) -> Change:
    sha = branch_of(pull).head
    own = [run for run in store.checks_of(sha) if run.app == store.app.id]
    login = store.users[by.user].login
    effect = Effect("checks-rerequested", pull.id, pull.at.repo, pull.at.number, sha, login)
    if not own:
        return Change(store, effect)
    payload = {"check_suite": check_suite(store, own[0], store.commits[sha])}
    repo = store.repositories[pull.at.repo]
    return Change(store, effect, about(store, repo, ("check_suite", "rerequested"), by.user, payload))


def press(store: Store, by: By, one: CheckRun, button: str) -> Change:
    found = [each for each in one.actions if button in (each.label, each.identifier)]
    if not found:
        has = ", ".join(each.label for each in one.actions) or "none"
        raise Refusal(422, f"{one.name} has no button {button}; it has: {has}")
    pressed = {"requested_action": {"identifier": found[0].identifier}}
    happenings = _happenings(store, by, one, "requested_action", pressed) if one.app == store.app.id else ()
    return Change(store, _effect(store, "check-pressed", one, by, found[0].label), happenings)


def require(store: Store, by: By, repo: Repository, check: str, *, off: bool) -> Change:
    """Like GitHub's page: a check that an App has written already must come from that App."""
    check_plan(store, repo.id)
    if not check.strip():
        raise invalid("Ruleset", "context", "missing_field")
    kept = tuple(one for one in store.required.get(repo.id, ()) if one.check != check)
    if not off:
        runs = (run for run in store.checks.values() if (run.repo, run.name) == (repo.id, check))
        kept += (Required(check, next((run.app for run in runs), None)),)
    login = store.users[by.user].login
    kind: EffectKind = "check-not-required" if off else "check-required"
    effect = Effect(kind, repo.id, repo.id, None, check, login)
    return Change(replace(store, required=store.required.set(repo.id, kept)), effect)


def named(store: Store, pull: Issue, name: str) -> CheckRun:
    """A check of the newest commit. Raises Refusal(404)."""
    runs = store.checks_of(branch_of(pull).head)
    for one in runs:
        if one.name == name:
            return one
    has = ", ".join(one.name for one in runs) or "none"
    raise Refusal(404, f"#{pull.at.number} has no check {name} on its newest commit; it has: {has}")
