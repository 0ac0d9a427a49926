"""Tests of translating the webhooks for check runs, merge queues, pushes and workflow runs."""

from typing import Any

import pytest

from bot.basics.vocabulary import IssueId
from bot.record.inbound import CheckRerunOrActionRequested, CiRunEnded, CommitsPushed, MergeGroupChanged
from bot.webhooks.translate import IgnoredDelivery
from tests.webhooks.deliveries import PULL_REQUEST, REPOSITORY, build_payload
from tests.webhooks.harness import translate_to_inbound, translate_webhook

HEAD, BASE = "a" * 40, "b" * 40
MAIN = REPOSITORY | {"default_branch": "main"}
QUEUE = "refs/heads/gh-readonly-queue/main/pr-12-" + BASE


def push(**changed: Any) -> dict[str, Any]:
    commit = {"added": ["README.md"], "removed": [], "modified": [".github/ecos.yml"]}
    return {"ref": "refs/heads/main", "repository": MAIN, "sender": None, "commits": [commit]} | changed


def test_pull_request_webhook_carries_head_commit() -> None:
    pull = PULL_REQUEST | {"head": {"sha": HEAD}}

    assert translate_to_inbound("pull_request", build_payload("synchronize", pull_request=pull)).head == HEAD


def test_check_rerequest_from_fork_carries_commit_without_pull_request_numbers() -> None:
    run = {"head_sha": HEAD, "pull_requests": []}
    asked = translate_to_inbound("check_run", build_payload("rerequested", check_run=run))
    pressed = build_payload("requested_action", check_run=run, requested_action={"identifier": "waive"})

    assert (asked.commit, asked.pulls, asked.button) == (HEAD, (), None)
    assert translate_to_inbound("check_run", pressed).button == "waive"
    assert isinstance(
        translate_to_inbound("check_suite", build_payload("rerequested", check_suite=run)), CheckRerunOrActionRequested
    )


def test_check_and_workflow_events_omit_pull_requests_into_other_repositories() -> None:
    places = [(12, REPOSITORY["id"]), (13, 4)]
    pulls = [{"number": number, "head": {"sha": HEAD}, "base": {"repo": {"id": repo}}} for number, repo in places]
    run = {"head_sha": HEAD, "pull_requests": pulls}

    assert translate_to_inbound("check_run", build_payload("rerequested", check_run=run)).pulls == (12,)
    assert translate_to_inbound("workflow_run", ended(pull_requests=pulls)).pulls == (12,)


@pytest.mark.parametrize(("action", "present"), [("checks_requested", True), ("destroyed", False)])
def test_merge_group_event_takes_pull_request_number_from_queue_branch_name(action: str, present: bool) -> None:
    group = {"head_sha": HEAD, "head_ref": QUEUE, "base_sha": BASE, "base_ref": "refs/heads/main"}
    found = translate_to_inbound("merge_group", build_payload(action, merge_group=group))

    assert isinstance(found, MergeGroupChanged)
    assert found.source.repository is not None
    assert found.pull == IssueId(found.source.repository.id, 12)
    assert (found.commit, found.base, found.present) == (HEAD, BASE, present)


def test_push_to_the_default_branch_is_logged_with_its_config_files() -> None:
    found = translate_to_inbound("push", push())

    assert isinstance(found, CommitsPushed)
    assert found.files == (".github/ecos.yml",)
    assert isinstance(translate_webhook("push", push(ref="refs/heads/topic")), IgnoredDelivery)
    assert translate_to_inbound("push", push(commits=[{"added": ["README.md"]}])).files == ()


def test_force_push_is_treated_as_changing_all_config_files() -> None:
    forced = translate_to_inbound("push", push(commits=[], forced=True))

    assert forced.files == ("ecosystem.yml", ".github/ecos.yml")


def ended(**changed: Any) -> dict[str, Any]:
    pulls = [{"number": 12, "head": {"sha": HEAD}}, {"number": 13, "head": {"sha": BASE}}, None]
    run = {"id": 9, "workflow_id": 5, "run_number": 3, "run_attempt": 2, "event": "push"}
    run |= {"head_sha": HEAD, "head_branch": "main", "conclusion": "failure", "name": "CI"}
    run |= {"updated_at": "2026-01-02T03:04:05Z", "pull_requests": pulls}
    return build_payload("completed", repository=MAIN, workflow_run=run | changed)


def test_workflow_run_is_attributed_only_to_pull_requests_with_its_head_commit() -> None:
    found = translate_to_inbound("workflow_run", ended())

    assert isinstance(found, CiRunEnded)
    assert (found.run.commit, found.pulls, found.run.failed) == (HEAD, (12,), True)
    assert isinstance(translate_webhook("workflow_run", ended(conclusion="skipped")), IgnoredDelivery)


def test_workflow_run_of_pull_request_or_topic_branch_is_not_on_default_branch() -> None:
    assert translate_to_inbound("workflow_run", ended()).run.on_default
    assert not translate_to_inbound("workflow_run", ended(event="pull_request")).run.on_default
    assert not translate_to_inbound("workflow_run", ended(head_branch="topic")).run.on_default
