"""What pull requests have besides what issues have: files, commits, and rules for merging."""

from bot.lab.sandbox.call import Call, Outcome, changed
from bot.lab.sandbox.changes.code import merge_pull
from bot.lab.sandbox.endpoints.issues import pull_at
from bot.lab.sandbox.model.commits import found
from bot.lab.sandbox.model.merging import check_plan
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.paging import paged
from bot.lab.sandbox.shapes.diff import list_changed_files
from bot.lab.sandbox.shapes.pull import branch_of, listed_pull


def list_files(call: Call) -> Outcome:
    branch = branch_of(pull_at(call))
    files = list_changed_files(call.store, call.repo, branch.base, branch.head)
    return paged(call, files, lambda file: file)


def merge(call: Call) -> Outcome:
    """Every method makes one commit here. 409 if the newest commit is not the one that the caller means."""
    pull = pull_at(call)
    wanted = call.body.get("sha")
    if not pull.open:
        raise Refusal(405, "Pull Request is not mergeable")
    if wanted is not None and wanted != branch_of(pull).head:
        raise Refusal(409, "Head branch was modified. Review and try the merge again.")
    squash = call.body.get("merge_method") == "squash"
    made = merge_pull(call.store, call.by, pull, call.now, squash=squash)
    sha = branch_of(made.store.issues[pull.at]).merged
    return changed(
        made, 200, {"sha": sha, "merged": True, "message": "Pull Request successfully merged"}
    )


def list_rules(call: Call) -> Outcome:
    """One ruleset for the default branch holds all required checks. Another branch has no rules."""
    check_plan(call.store, call.repo.id)
    required = call.store.required.get(call.repo.id, ())
    if not required or call.args["branch"] != call.repo.default_branch:
        return Outcome(200, [])
    rule = {
        "type": "required_status_checks",
        "ruleset_source_type": "Repository",
        "ruleset_source": str(call.store.full_name(call.repo)),
        "ruleset_id": call.repo.id,
        "parameters": {
            "strict_required_status_checks_policy": False,
            "do_not_enforce_on_create": False,
            "required_status_checks": [
                {"context": one.check} | ({} if one.app is None else {"integration_id": one.app})
                for one in required
            ],
        },
    }
    return Outcome(200, [rule])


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
