"""Check runs, and the suite that holds all runs of one App for one commit. Commit statuses."""

from urllib.parse import quote

from msgspec.structs import asdict

from bot.basics.vocabulary import RepoId
from bot.lab.sandbox.model.check_records import Annotation, CheckRun, CommitStatus
from bot.lab.sandbox.model.commits import tip
from bot.lab.sandbox.model.records import Commit, Issue
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.app import integration_in_a_thread
from bot.lab.sandbox.shapes.commit import NO_COMMIT, rest_commit
from bot.lab.sandbox.shapes.commit import commit as commit_shape
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.pull import brief_pull
from bot.lab.sandbox.shapes.repository import api_url, web_url
from bot.lab.sandbox.shapes.timestamps import iso, iso_or_none
from bot.lab.sandbox.shapes.user import node_id

ACTIONS = 15_368
"""The id of GitHub Actions, which owns the checks of workflows."""
OTHER_CI = 15_369
_CI = {ACTIONS: ("github-actions", "GitHub Actions"), OTHER_CI: ("other-ci", "Other CI")}


def pull_of(store: Store, sha: str) -> Issue | None:
    """The pull request that brought the commit."""
    made = store.commits.get(sha)
    return None if made is None or made.pull is None else store.issues.get(made.pull)


def pulls_of(store: Store, sha: str) -> list[Json]:
    """``pull_requests``: the open ones of the branch with this commit, unless they come from a fork."""
    pull = pull_of(store, sha)
    if pull is None or pull.branch is None or pull.branch.fork or pull.branch.merged == sha:
        return []
    return [brief_pull(store, one) for one in store.open_from(pull.branch.ref)]


def branch_name(store: Store, repo: RepoId, sha: str) -> str | None:
    made = store.commits.get(sha)
    return store.default_branch(repo) if made is None else made.branch


def _app(store: Store, number: int) -> Json:
    shown = integration_in_a_thread(store)
    if number not in _CI:
        return shown
    slug, name = _CI[number]
    page = f"https://github.com/apps/{slug}"
    return shown | {"id": number, "slug": slug, "name": name, "html_url": page}


def suite_id(one: CheckRun) -> int:
    return int(one.head_sha[:12], 16) + one.app


def check_run(store: Store, one: CheckRun) -> Json:
    """``check-run``."""
    repo = store.repositories[one.repo]
    url, page = (f"{api_url(store, repo)}/check-runs/{one.id}", f"{web_url(store, repo)}/runs/{one.id}")
    job_page = f"{web_url(store, repo)}/actions/runs/{one.run}/job/{one.id}" if one.run else None
    return {
        "id": one.id,
        "node_id": node_id("CR", one.id),
        "name": one.name,
        "head_sha": one.head_sha,
        "external_id": one.external_id,
        "url": url,
        "html_url": page,
        "details_url": one.details_url or job_page or page,
        "status": one.status,
        "conclusion": one.conclusion,
        "started_at": iso(one.started_at),
        "completed_at": iso_or_none(one.completed_at),
        "output": {
            "title": one.output.title,
            "summary": one.output.summary,
            "text": one.output.text,
            "annotations_count": len(one.output.annotations),
            "annotations_url": f"{url}/annotations",
        },
        "check_suite": {"id": suite_id(one)},
        "app": _app(store, one.app),
        "pull_requests": pulls_of(store, one.head_sha),
    }


def run_in_webhook(store: Store, one: CheckRun) -> Json:
    """``check-run-with-simple-check-suite``, for webhooks."""
    return check_run(store, one) | {"check_suite": _suite(store, one)}


def _suite(store: Store, one: CheckRun) -> Json:
    runs = [run for run in store.checks_of(one.head_sha) if run.app == one.app]
    done = all(run.status == "completed" for run in runs)
    url = f"{api_url(store, store.repositories[one.repo])}/check-suites/{suite_id(one)}"
    began = min(run.started_at for run in runs)
    made = store.commits.get(one.head_sha)
    return {
        "id": suite_id(one),
        "node_id": node_id("CS", suite_id(one)),
        "head_branch": branch_name(store, one.repo, one.head_sha),
        "head_sha": one.head_sha,
        "status": "completed" if done else "in_progress",
        "conclusion": _worst(runs) if done else None,
        "url": url,
        "before": (made.parent if made else None) or NO_COMMIT,
        "after": one.head_sha,
        "pull_requests": pulls_of(store, one.head_sha),
        "app": _app(store, one.app),
        "created_at": iso(began),
        "updated_at": iso(max(run.completed_at or began for run in runs)),
    }


def _worst(runs: list[CheckRun]) -> str:
    """A suite fails if one of its runs does."""
    sequence = ("failure", "timed_out", "action_required", "cancelled", "success", "neutral", "skipped")
    return min((run.conclusion or "neutral" for run in runs), key=sequence.index)


def check_suite(store: Store, one: CheckRun, commit: Commit) -> Json:
    """The payload of ``check_suite``: the suite of a run."""
    shown = _suite(store, one)
    del shown["app"]["events"]  # GitHub's description of this webhook lacks some events
    runs = [run for run in store.checks_of(one.head_sha) if run.app == one.app]
    return shown | {
        "check_runs_url": f"{shown['url']}/check-runs",
        "latest_check_runs_count": len(runs),
        "head_commit": commit_shape(store, commit),
        "rerequestable": True,
        "runs_rerequestable": True,
    }


def annotation(store: Store, run: CheckRun, one: Annotation) -> Json:
    page = web_url(store, store.repositories[run.repo])
    return asdict(one) | {"blob_href": f"{page}/blob/{run.head_sha}/{quote(one.path)}"}


def commit_status(store: Store, status: CommitStatus) -> Json:
    """``simple-commit-status``."""
    return {
        "url": f"{api_url(store, store.repositories[status.repo])}/statuses/{status.sha}",
        "avatar_url": f"{store.links.web}/avatars/u/{status.by}",
        "id": status.id,
        "node_id": node_id("SC", status.id),
        "state": status.state,
        "description": status.description,
        "target_url": status.target_url,
        "context": status.context,
        "created_at": iso(status.at),
        "updated_at": iso(status.at),
    }


def status_in_webhook(store: Store, status: CommitStatus) -> Json:
    """The payload of ``status``. ``branches`` has only those whose newest commit it is."""
    repo, sha = store.repositories[status.repo], status.sha
    url = f"{api_url(store, repo)}/commits/{sha}"
    tips = {ref.name: at for ref, at in store.tips.items() if ref.repo == repo.id and not ref.fork}
    shown = commit_status(store, status)
    del shown["url"], shown["node_id"]
    return shown | {
        "sha": sha,
        "name": str(store.full_name(repo)),
        "commit": rest_commit(store, repo, sha),
        "branches": [
            {"name": name, "commit": {"sha": sha, "url": url}, "protected": False}
            for name, at in sorted((tips | {repo.default_branch: tip(store, repo.id)}).items())
            if at == sha
        ],
    }
