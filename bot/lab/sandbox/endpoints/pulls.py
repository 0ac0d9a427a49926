"""What pull requests have besides what issues have: files, commits, and rules for merging."""

from bot.basics.vocabulary import Permission
from bot.lab.sandbox.call import Call, Outcome, changed
from bot.lab.sandbox.caller import AsUser
from bot.lab.sandbox.changes.code import MergeOptions, merge_base_into_branch, merge_pull
from bot.lab.sandbox.endpoints.issues import pull_at
from bot.lab.sandbox.model.commits import ancestry, found, sort_oldest_first, tip_of
from bot.lab.sandbox.model.merging import (
    check_merge_method,
    check_plan,
    check_pull_rule,
    conflicts,
    has_just_moved,
    is_rebaseable,
    required_in,
)
from bot.lab.sandbox.model.records import MERGE_METHODS, Ref
from bot.lab.sandbox.model.refusal import Refusal, invalid, not_found
from bot.lab.sandbox.paging import paged
from bot.lab.sandbox.shapes.commit import rest_commit
from bot.lab.sandbox.shapes.diff import list_changed_files
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.pull import branch_of, listed_pull, pull_request
from bot.lab.sandbox.shapes.repository import api_url, web_url
from bot.lab.sandbox.shapes.user import simple_user
from bot.lab.sandbox.workflow_rights import check_workflow_changes


def list_files(call: Call) -> Outcome:
    branch = branch_of(pull_at(call))
    files = list_changed_files(call.store, call.repo, branch.base, branch.head)
    return paged(call, files, lambda file: file)


def list_commits(call: Call) -> Outcome:
    """The commits that the base lacked, oldest first."""
    store, branch = call.store, branch_of(pull_at(call))
    commits = sort_oldest_first(store, ancestry(store, branch.head) - ancestry(store, branch.base))
    address = f"{api_url(store, call.repo)}/commits"

    def describe(sha: str) -> Json:
        parents = filter(None, (store.commits[sha].parent, store.commits[sha].merges))
        links = [{"sha": parent, "url": f"{address}/{parent}"} for parent in parents]
        return rest_commit(store, call.repo, sha) | {"parents": links}

    return paged(call, commits, describe)


def show(call: Call) -> Outcome:
    """After a push to its branch or its base, only a read has GitHub find out whether it can be merged.

    So the first read gets no answer to that, and neither does any read right after the push.
    """
    store, pull = call.store, pull_at(call)
    shown, branch = pull_request(store, pull), branch_of(pull)
    tips = branch.head, tip_of(store, Ref(pull.at.repo, branch.into))
    is_tried = call.tried_merges.get(pull.at, (branch.head, branch.base)) == tips
    call.tried_merges[pull.at] = tips
    if pull.open and (not is_tried or any(has_just_moved(store, sha, call.now) for sha in tips)):
        shown |= {"mergeable": None, "mergeable_state": "unknown"}
    elif pull.open:
        shown["rebaseable"] = is_rebaseable(store, branch)
    return Outcome(200, shown)


def show_whether_merged(call: Call) -> Outcome:
    if pull_at(call).merged_at is None:
        raise not_found()
    return Outcome(204)


def merge(call: Call) -> Outcome:
    """409 if the newest commit is not the one that the caller means. Of the 405s, a retry cures only one."""
    store, pull = call.store, pull_at(call)
    branch, method = branch_of(pull), call.body.get("merge_method", "merge")
    if method not in MERGE_METHODS:
        raise invalid("PullRequest", "merge_method")
    if not pull.open:
        raise Refusal(405, "Pull Request is not mergeable")
    if branch.stack:
        raise Refusal(
            403, "Merging stacked PRs via this endpoint is not supported. Use the asynchronous merge endpoint instead."
        )
    if call.body.get("sha") not in (None, branch.head):
        raise Refusal(409, "Head branch was modified. Review and try the merge again.")
    check_merge_method(call.repo, method)
    check_pull_rule(store, pull, method)
    is_linear = call.repo.needs_linear_history and branch.into == call.repo.default_branch
    if method == "merge" and is_linear:
        raise Refusal(405, "This branch must not contain merge commits.")
    base = tip_of(store, Ref(pull.at.repo, branch.into))
    if base != branch.base and has_just_moved(store, base, call.now):
        raise Refusal(405, "Base branch was modified. Review and try the merge again.")
    if conflicts(store, branch):
        raise Refusal(405, "Pull Request has merge conflicts")
    is_admin = isinstance(call.caller, AsUser) and call.covers(Permission.ADMIN)
    pushers = call.repo.pushers if branch.into == call.repo.default_branch else None
    if pushers is not None and not is_admin and call.by.user not in pushers:
        raise Refusal(405, "You're not authorized to push to this branch.")
    updaters = call.repo.updaters if branch.into == call.repo.default_branch else None
    if updaters is not None and call.by.user not in updaters:
        raise Refusal(405, "Repository rule violations found\n\nCannot update this protected ref.")
    check_workflow_changes(store, call.caller, branch)
    options = MergeOptions(
        method,
        call.body.get("commit_title"),
        call.body.get("commit_message"),
        passes_rules=is_admin and call.repo.admins_pass,
    )
    made = merge_pull(store, call.by, pull, call.now, options)
    sha = branch_of(made.store.issues[pull.at]).merged
    return changed(made, 200, {"sha": sha, "merged": True, "message": "Pull Request successfully merged"})


def update_branch(call: Call) -> Outcome:
    """Merge the base into the branch. GitHub does that a moment after its answer, and the sandbox at once."""
    pull = pull_at(call)
    if not pull.open:
        raise invalid("PullRequest", "state")
    if call.body.get("expected_head_sha") not in (None, branch_of(pull).head):
        raise Refusal(422, "expected head sha didn't match current head ref.")
    made = merge_base_into_branch(call.store, call.by, pull, call.now)
    url = f"{web_url(call.store, call.repo)}/pull/{pull.at.number}"
    return changed(made, 202, {"message": "Updating pull request branch.", "url": url})


def _has_branch_protection(call: Call) -> bool:
    """Return whether the branch in the path has a protection rule. A ruleset is none."""
    repo = call.repo
    is_default = call.args["branch"] == repo.default_branch
    return is_default and (repo.pushers is not None or repo.admins_pass)


def show_branch(call: Call) -> Outcome:
    """Show a branch. Every reader sees whether it is protected, but not who may push to it."""
    store, repo, name = call.store, call.repo, call.args["branch"]
    tip = tip_of(store, Ref(repo.id, name))
    if tip is None:
        raise Refusal(404, "Branch not found")
    has_protection = _has_branch_protection(call)
    has_ruleset = name == repo.default_branch and bool(
        required_in(store, repo.id)
        or repo.is_strict
        or repo.needs_linear_history
        or repo.needs_merge_queue
        or repo.needs_signatures
        or repo.updaters is not None
        or repo.required_approvals
        or repo.rule_merge_methods != MERGE_METHODS
    )
    url = f"{api_url(store, repo)}/branches/{name}"
    branch = {
        "name": name,
        "commit": rest_commit(store, repo, tip),
        "_links": {"self": url, "html": f"{web_url(store, repo)}/tree/{name}"},
        "protected": has_protection or has_ruleset,
        "protection": {"enabled": has_protection},
        "protection_url": f"{url}/protection",
    }
    return Outcome(200, branch)


def show_protection(call: Call) -> Outcome:
    """Show who may push to a branch, but only to an administrator or an App that may read the administration."""
    if isinstance(call.caller, AsUser):
        if not call.covers(Permission.ADMIN):
            raise not_found()
    elif "administration" not in call.store.app.permissions:  # Also in a public repository.
        raise Refusal(403, "Resource not accessible by integration")
    check_plan(call.store, call.repo.id)
    if not _has_branch_protection(call):
        raise Refusal(404, "Branch not protected")
    url = f"{api_url(call.store, call.repo)}/branches/{call.repo.default_branch}/protection"
    if call.repo.pushers is None:
        return Outcome(200, {"url": url})
    users = [simple_user(call.store, call.store.users[user]) for user in call.repo.pushers]
    urls = {f"{name}_url": f"{url}/restrictions/{name}" for name in ("users", "teams", "apps")}
    restrictions = {"url": f"{url}/restrictions", **urls, "users": users, "teams": [], "apps": []}
    return Outcome(200, {"url": url, "restrictions": restrictions})


def list_rules(call: Call) -> Outcome:
    """One ruleset for the default branch holds all rules. Another branch has no rules."""
    check_plan(call.store, call.repo.id)
    required = call.store.required.get(call.repo.id, ())
    if call.args["branch"] != call.repo.default_branch:
        return Outcome(200, [])
    ruleset = {
        "ruleset_source_type": "Repository",
        "ruleset_source": str(call.store.full_name(call.repo)),
        "ruleset_id": call.repo.id,
    }
    rules = [{"type": "required_linear_history", **ruleset}] if call.repo.needs_linear_history else []
    if call.repo.needs_merge_queue:
        rules.append({"type": "merge_queue", **ruleset})
    if call.repo.needs_signatures:
        rules.append({"type": "required_signatures", **ruleset})
    if call.repo.updaters is not None:
        rules.append({"type": "update", **ruleset})
    if call.repo.required_approvals or call.repo.rule_merge_methods != MERGE_METHODS:
        parameters = {
            "required_approving_review_count": call.repo.required_approvals,
            "allowed_merge_methods": [*call.repo.rule_merge_methods],
            "dismiss_stale_reviews_on_push": False,
            "require_code_owner_review": False,
            "require_last_push_approval": False,
            "required_review_thread_resolution": False,
        }
        rules.append({"type": "pull_request", **ruleset, "parameters": parameters})
    if not required:
        return Outcome(200, rules)
    rule = {
        "type": "required_status_checks",
        **ruleset,
        "parameters": {
            "strict_required_status_checks_policy": call.repo.is_strict,
            "do_not_enforce_on_create": False,
            "required_status_checks": [
                {"context": one.check} | ({} if one.app is None else {"integration_id": one.app}) for one in required
            ],
        },
    }
    return Outcome(200, [rule, *rules])


def list_of_commit(call: Call) -> Outcome:
    """The pull request that brought a commit, unless it was closed without merging, and the one whose merge made it."""
    one = found(call.store, call.repo, call.args["sha"])
    if one is None:
        raise Refusal(422, f"No commit found for SHA: {call.args['sha']}")
    seen = [
        pull
        for pull in sorted(call.store.issues_in(call.repo.id), key=lambda item: item.at.number)
        if pull.branch is not None
        and (pull.open or pull.merged_at is not None)
        and (pull.at == one.pull or one.sha in (pull.branch.head, pull.branch.merged))
    ]
    return paged(call, seen, lambda item: listed_pull(call.store, item))
