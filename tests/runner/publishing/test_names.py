"""The subjects of commits, the titles of pull requests, and the order of a description."""

import re
from types import SimpleNamespace

import pytest
from msgspec.structs import replace

from bot.record.reverts import RevertTask
from bot.runner.git import work_folder
from bot.runner.publishing.description import (
    Report,
    add_issue_section,
    render_pull_description,
    render_shared_pull_footer,
)
from bot.runner.publishing.names import (
    clean_name,
    mark_own_title,
    may_replace_title,
    render_commit_subject,
    render_pull_title,
)
from bot.runner_api.runs import SharedBranchTarget
from bot.text.agent_reports import split_off_names
from bot.text.hidden_text import strip_hidden_text
from tests.runner.scripted.attempt import JOB


@pytest.mark.parametrize(
    ("words", "name"),
    [
        ("feat(api)!: call total() once", "feat(api)!: call total() once"),
        ("fix: round totals (closes #3, #4)", "fix: round totals"),
        ("fix: #3 round totals", "fix: round totals"),
        ("fix(#3): round totals", "fix: round totals"),
        ("Fixes #3: round totals", "round totals"),
        ("Round totals, fixes acme/web#3", "Round totals"),
        ("Round totals and resolve https://github.com/a/b/issues/3", "Round totals"),
        ("Issue 3: round totals", "round totals"),
        ("Round totals for @ann, cc @bob [skip ci]", "Round totals for ann"),
        ("Round totals [skip [no ci]ci]", "Round totals"),
        ("Round totals\n\nCo-authored-by: Ann <a@example.com>", "Round totals"),
        ("Round\x1b\0 totals", "Round totals"),
        ("/ecos merge", "／ecos merge"),
        *((words, "") for words in ("N/A", "(unchanged)", "None (no files changed)", "No change needed.", "inchangé")),
        ("None of the totals is rounded", "None of the totals is rounded"),
        ("修正合计", "修正合计"),
        ("word " * 99, "word " * 19 + "word"),
        *((words, "") for words in ("Ecos-Dropped: 3", "This reverts commit abcdef0.", "Fix #3", "Closes GH-3", "...")),
    ],
)
def test_subject_of_an_agent_triggers_nothing(words, name):
    assert clean_name(words) == name


@pytest.mark.parametrize(
    "line",
    ["COMMIT SUBJECT: fix: a", "**Commit subject:** `fix: a`", "- **SUBJECT: fix: a**", "## Commit subject\n\nfix: a"],
)
def test_marked_lines_are_taken_out_of_the_summary(line):
    assert split_off_names(f"Title: bold now.\n{line}\nPR title: b `c`") == ("fix: a", "b `c`", "Title: bold now.")


@pytest.mark.parametrize(
    ("plan", "names", "title"),
    [
        ("Prices", ("feat: all", "feat: part"), "feat: all"),
        ("Prices", ("", "feat: part"), "feat: part"),
        ("Prices", (), "Prices"),
        ("A sentence that was…", (), "Totals"),
    ],
)
def test_joint_pull_request_has_a_short_title(plan, names, title):
    assert render_pull_title(replace(JOB, joint=SharedBranchTarget(branch="b", title=plan)), *names) == title


@pytest.mark.parametrize(
    ("title", "marked", "remark", "is_allowed"),
    [
        ("Ours", "Ours", {}, True),
        ("Totals", "", {}, True),
        ("Totals", "Ours", {}, False),
        ("Theirs", "", {}, False),
        ("Theirs", "Ours", {"text": "Rename this pull request"}, True),
        ("Theirs", "Ours", {"text": "Rename this function"}, False),
        ("Theirs", "Ours", {"text": "Bad title", "origin": "outsider"}, False),
        ("Theirs", "Ours", {"text": "Bad title", "is_settled": True}, False),
        ("Theirs", "Ours", {"text": "Bad title", "path": "index.html"}, False),
    ],
)
def test_title_of_a_person_stays_unless_a_maintainer_asks(title, marked, remark, is_allowed):
    context = {"reviews": [{"origin": "maintainer"} | remark]}
    description = marked and mark_own_title(mark_own_title("Text", title), marked)
    assert may_replace_title(JOB, context, title=title, description=description, new_title="fix: a") is is_allowed


def test_description_begins_with_what_changed():
    report = Report(profile="a", summary="Rounded.")
    assert (
        strip_hidden_text(render_pull_description(JOB, report))
        .lstrip()
        .startswith("## What changed\n\nThese are the agent’s own words.")
    )
    joint = render_shared_pull_footer(JOB, "Risks")
    for number in (1, 2):
        joint = add_issue_section(joint, replace(JOB, number=number), report, "")
    assert re.fullmatch(
        r"# `Totals`\s+## What changed.*Closes #1.*Closes #2.*Risks", strip_hidden_text(joint), re.DOTALL
    )


@pytest.mark.parametrize(("name", "folder"), [("aux", "ecos-work"), ("Web", "ecos-work"), ("a" * 100, "a" * 40)])
def test_folder_of_a_workspace_fits_windows_and_its_siblings(monkeypatch, name, folder):
    monkeypatch.setattr(work_folder, "sys", SimpleNamespace(platform="win32"))
    assert work_folder.name_working_tree(name, ["web"]) == folder


def test_constant_that_a_summary_describes_is_no_name():
    summary = "- `TITLE`: the heading of the page\n- `SUBJECT`: that of the mail"
    assert split_off_names(summary) == ("", "", summary)


@pytest.mark.parametrize(
    ("plan_title", "name"),
    [
        ('Revert "Round totals"', 'Revert "Round totals"'),
        (f'Revert "{"word " * 20}…"', f'Revert "{"word " * 20}…"'),
        ('Revert "Fixes #3\n[skip ci]"', 'Revert "Fixes ＃3 ［skip ci]"'),
        ("", "Revert pull request 3"),
    ],
)
def test_commit_and_pull_request_of_a_revert_have_the_title_of_its_plan_unless_that_is_hidden(plan_title, name):
    joint = SharedBranchTarget(branch="ecos/9", title=plan_title)
    job = replace(JOB, title="Revert pull request 3", joint=joint, revert=RevertTask("main", ()))

    assert (render_commit_subject(job), render_pull_title(job)) == (name, name)


def test_joint_description_counts_no_commits_since_a_repair_adds_one():
    job = replace(JOB, joint=SharedBranchTarget(branch="ecos/9", title="Menu"))

    description = add_issue_section(render_shared_pull_footer(job, ""), job, Report(profile="kilo"), "")

    assert "`kilo` wrote this change." in description
    assert "Each issue has its own verdict above." in description
