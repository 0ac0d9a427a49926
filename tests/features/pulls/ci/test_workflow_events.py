"""Which filters keep a workflow from running on the default branch."""

import pytest

from bot.features.pulls.ci.workflow_events import can_run_again, can_run_on_pull


@pytest.mark.parametrize(
    ("filters", "can_run"),
    [
        ("branches: [dev, 'release/**']", False),
        ("branches: ['**', '!main']", False),
        ("branches-ignore: main", False),
        ("tags: ['v*']", False),
        ("paths: ['docs/**']", True),
        ("branches: [main], paths-ignore: ['**'], tags: ['v*']", True),
        ("branches: ['!main', 'ma*']", True),
        ("branches-ignore: [dev], tags: ['v*']", True),
        ("branches: ['mains?']", True),
        ("branches: ['**/main']", True),
        ("branches-ignore: ['mai?']", True),
        ("branches: [dev, [main]]", True),
        ("branches: null", True),
    ],
)
def test_workflow_can_run_unless_its_filter_surely_leaves_out_the_branch(filters, can_run):
    assert can_run_again(f"on:\n  push: {{{filters}}}".encode(), "main", "push") == can_run


@pytest.mark.parametrize(
    ("file", "branch", "last_event"),
    [
        (b"on: {push: {branches: [dev]}, schedule: []}", "main", "push"),
        (b"on: {push: {branches: [dev]}, workflow_dispatch: {}}", "main", "workflow_dispatch"),
        (b"on: {push: {branches-ignore: ['*']}}", "release/1", "push"),
        (b"on: {push: {branches: [main]}}", "", "push"),
    ],
)
def test_filtered_workflow_can_run_by_another_event_or_in_doubt(file, branch, last_event):
    assert can_run_again(file, branch, last_event)


@pytest.mark.parametrize(
    ("events", "can_run"),
    [
        ("{push: {branches: [main, 'release/*']}, workflow_dispatch: {}, schedule: []}", False),
        ("{push: {tags: ['v*']}, release: {}}", False),
        ("{pull_request: {branches: [dev]}}", False),
        ("{push: {branches: [main]}, pull_request: {branches: [main], paths: [src]}}", True),
        ("{push: {branches-ignore: ['*']}}", True),
        ("push", True),
        ("deployment_status", True),
        ("[", True),
    ],
)
def test_workflow_can_run_on_a_pull_request_unless_its_events_surely_leave_that_out(events, can_run):
    assert can_run_on_pull(f"on: {events}".encode(), "fix/tax", "main") == can_run
