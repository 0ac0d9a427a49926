"""Which filters keep a workflow from running on a branch or a pull request."""

import pytest

from bot.features.pulls.ci.workflow_events import (
    ChangedPaths,
    can_run_again,
    can_run_on_pull,
    may_run_on_push,
    must_run_on_pull,
)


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


@pytest.mark.parametrize(
    ("events", "must_run"),
    [
        ("pull_request", True),
        ("[push]", True),
        ("{pull_request: {branches: [develop], types: [opened, synchronize]}}", True),
        ("{pull_request: {branches: [main]}, push: {branches: [main]}}", False),
        ("{pull_request: {branches: [main]}, push: {branches: ['fix/**']}}", True),
        ("{pull_request: {branches-ignore: [develop]}}", False),
        ("{pull_request: {types: [opened, labeled]}}", False),
        ("{pull_request: {paths: ['src/**']}}", True),
        ("{pull_request: {paths: ['src/**', '!**.py']}}", False),
        ("{pull_request: {paths-ignore: ['**.md']}}", True),
        ("{pull_request: {paths-ignore: ['**.md', 'src/*']}}", False),
        ("{pull_request: {paths-ignore: ['[']}}", False),
        ("{push: {paths: ['src/**']}}", False),
        ("{push: {tags: ['v*']}}", False),
        ("[pull_request_target, schedule, workflow_dispatch]", False),
        ("[", False),
    ],
)
def test_workflow_must_run_on_a_pull_request_only_if_each_head_surely_starts_it(events, must_run):
    changed = ChangedPaths(("README.md", "src/tax.py"), is_whole=True)
    assert must_run_on_pull(f"on: {events}".encode(), "fix/tax", "develop", changed) == must_run


def test_push_to_a_fork_starts_no_workflow_of_the_repository():
    assert not must_run_on_pull(b"on: push", "", "main", ChangedPaths(("a.py",), is_whole=True))


@pytest.mark.parametrize(
    ("events", "is_whole", "may_run"),
    [
        ("push", True, True),
        ("{push: {branches: [main, develop]}}", True, True),
        ("{push: {branches: [main]}}", True, False),
        ("{push: {tags: ['v*']}, pull_request: {}, schedule: []}", True, False),
        ("pull_request", True, False),
        ("{push: {paths: ['*.md']}}", True, True),
        ("{push: {paths-ignore: ['*.md']}}", True, False),
        ("{push: {paths-ignore: ['*.md']}}", False, True),
        ("[", True, True),
    ],
)
def test_workflow_may_run_on_a_push_unless_its_filters_surely_leave_that_out(events, is_whole, may_run):
    assert may_run_on_push(f"on: {events}".encode(), "develop", ChangedPaths(("README.md",), is_whole)) == may_run
