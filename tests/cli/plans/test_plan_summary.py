"""On a terminal, ``ecos plan`` and ``ecos split`` begin with the answer, and keep the rest behind ``--all``."""

import json
import re
from contextlib import nullcontext
from copy import replace
from types import SimpleNamespace

import pytest

from bot.basics.vocabulary import Language
from bot.cli.client.ledger import LedgerView
from bot.cli.output.markdown import show_sentences
from bot.cli.output.styled import build_cell
from bot.cli.output.summary import print_wrapped, wrap_line
from bot.cli.plans.draft_summary import show_draft_summary
from bot.cli.plans.draft_table import show_draft
from bot.cli.plans.feedback import format_feedback
from bot.features.pulls.merging.request.prediction_data import MergePrediction
from bot.findings.wording import word_answers
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.proof import CriterionAnswer, CriterionStatus
from bot.runner_api.agent_tools import Ask
from bot.state.feature_tables.merges import MergeStage, find_merge_request
from tests.dashboard.night_harness import WEAKENED, Work, play_night
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.batch_harness import BatchHarness
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.pulls.merging.desk import FIRST, PULLS, MergeHarness
from tests.features.pulls.merging.many_harness import build_wide_store
from tests.replica.harness import parse_issue_name
from tests.text.words_of_0_6 import EDITING_HELP, FEEDBACK_HELP

PROPOSAL = """## Proposed issues

**Others can read N1.**

- [x] N1 `Store cards`
- [ ] N2 `Sell cards`

### N1

```text
repository: api, web
passages: 1

A long body.
```

### N2

Not ticked: [api\\#3](https://github.com/acme/api/issues/3) may be this work.

```text
repository: web
needs: N1
```

### Missing dependencies

- [x] D1 `api#4` waits for `api#3`
"""


@pytest.fixture
def terminal(monkeypatch):
    monkeypatch.setenv("COLUMNS", "80")
    for module in ("summary", "markdown"):
        monkeypatch.setattr(f"bot.cli.output.{module}.is_stdout_terminal", lambda: True)


@pytest.fixture
def run_plan(terminal, ecos, monkeypatch):
    def run(harness, *options):
        ledger = nullcontext(LedgerView(harness.history, harness.state))
        monkeypatch.setattr("bot.cli.plans.comment_commands.open_ledger_view_or_empty", lambda _: ledger)
        return ecos("plan", harness.plan, *options).out

    return run


@pytest.mark.slow
def test_plan_has_one_line_for_a_sound_issue_and_the_reasons_of_the_others(run_plan):
    night = play_night([Work("Sound"), replace(Work("Weak"), check=WEAKENED)])

    summary = run_plan(night)
    opening = summary.partition("\n\n")[0]
    assert "1 issue is worth a look." in opening
    assert f"repair '{night.issues[1]}'" in opening
    assert summary.count("Sound") == 1
    assert "test_vat" in summary
    assert "what ecos has read so far" in summary
    assert "Tests passed" not in summary
    assert "Tests passed" in run_plan(night, "--all")
    assert json.loads(run_plan(night, "--json")).keys() == {"ok", "message", "review", "next_step"}

    night.end_checks("failure")
    assert "tests failed" in run_plan(night)


@pytest.mark.slow
def test_plan_names_who_has_changed_the_source_of_a_copy(run_plan):
    night = play_night([Work("Copy the hook", source_authors=("Sam",))])

    for options in ((), ("--all",)):
        assert "The source was changed by: `Sam`" in run_plan(night, *options)


@pytest.mark.slow
def test_full_plan_names_who_has_changed_the_source_of_copies_with_equal_diffs(run_plan):
    copy = Work("Copy the hook", diff_digest="same", source_authors=("Sam",))

    review = run_plan(play_night([copy, replace(copy, repo="shop")], store=build_wide_store(["shop"])), "--all")

    assert "The source was changed by: `Sam`" in review.partition("About the copies:")[2]
    assert review.count("`Sam`") == 1


@pytest.mark.slow
def test_plan_quotes_the_agent_on_whose_word_an_issue_was_closed_unchanged(run_plan):
    harness = BatchHarness(2, is_script=False)
    harness.approve()
    job = harness.job()
    harness.call(PROFILE, Ask(job.item, "Already done: the wiki has it.", job.token))
    harness.end(job, AgentAttemptEnding.ASKED)
    harness.wait(MINUTE)

    summary = run_plan(harness)
    assert "needed no change" in summary
    assert "the wiki has it." in summary

    pull = parse_issue_name(harness.join(harness.job()))
    harness.act(acts.MergePull("anna", pull.repo, pull.number))
    harness.wait(MINUTE)
    assert "1 of 2 merged, and 1 needed no change" in run_plan(harness)


@pytest.mark.slow
def test_plan_leads_to_one_of_the_equal_diffs_and_to_each_other_one(run_plan):
    same = Work("Add a licence", diff_digest="same")
    works = [same, replace(same, repo="shop"), replace(same, repo="odd", diff_digest="other")]

    others, _, equal = run_plan(play_night(works, store=build_wide_store(["shop", "odd"]))).partition("The same diff")

    assert (equal.count("/files"), others.count("/files"), "/odd/" in others) == (1, 1, True)


@pytest.mark.slow
@pytest.mark.parametrize("has_asked_github", [True, False])
def test_plan_calls_a_pull_request_merged_before_it_has_read_the_result(has_asked_github, run_plan, monkeypatch):
    desk = MergeHarness(polls=True)
    desk.end_checks(FIRST)
    desk.comment("anna", FIRST, "/ecos merge")
    pull = desk.get_item_id(FIRST)
    while not ((merge := find_merge_request(pull, desk.state)) and merge[1].stage is MergeStage.MERGED):
        desk.step()
    if has_asked_github:  # GitHub no longer lists it.
        others = tuple(desk.get_item_id(other) for other in PULLS if other != FIRST)
        for module in ("cli.plans.plan_summary", "features.oversight.review.plan_command"):
            monkeypatch.setattr(f"bot.{module}.predict_from_state", lambda *_: MergePrediction(others, (), ()))

    printed = run_plan(desk, "--all")

    assert "Just merged: DevTools#900" in printed
    assert not re.search(r"(?m)^ *(-|•|\d+\.?) DevTools#900", printed)
    assert " of 3 pull requests can merge, and 1 was just merged." in printed


@pytest.mark.slow
def test_plan_prints_the_open_proposal_also_into_a_pipe(run_plan, monkeypatch):
    harness = BatchHarness(1, text="Name an address for reports.")
    for module in ("summary", "markdown"):
        monkeypatch.setattr(f"bot.cli.output.{module}.is_stdout_terminal", lambda: False)

    assert f"script: {PROFILE}" in run_plan(harness, "--all")
    assert json.loads(run_plan(harness, "--json"))["ok"]


@pytest.mark.usefixtures("terminal")
def test_proposal_keeps_its_warnings_and_loses_its_markup_and_bodies(capsys):
    show_draft_summary(PROPOSAL, plan="api#1", draft="1f0c7a2e", closing="")

    printed = capsys.readouterr().out
    assert printed.startswith("Proposed for api#1: 2 issues, and 1 not ticked\nNext: ")
    for kept in ("approve 1f0c7a2e", "Others can read N1.", "api#3 may be this work", "D1 `api#4` waits"):
        assert kept in printed
    for hidden in ("##", "**", "[x]", "```", "passages", "A long body"):
        assert hidden not in printed


@pytest.mark.parametrize(
    ("fields", "sentences"),
    [
        ("repository: api\npassages: 1\noverwrite: a0e5", ("quotes line 1 of the plan", "local changes")),
        ("dépôt: api\npassages: 1\nécraser: a0e5", ("cite la ligne 1 du plan", "modifications locales")),
        ("repository: api\npassages: 1-4", ("quotes lines 1-4 of the plan",)),
    ],
)
def test_printed_proposal_explains_passages_and_overwrite(fields, sentences, capsys):
    show_draft(PROPOSAL.replace("repository: api, web\npassages: 1", fields))

    printed = capsys.readouterr().out
    assert all(sentence in printed for sentence in sentences)
    assert not re.search("passages:|overwrite:|écraser:", printed)
    assert all(sentence in printed.partition("```")[0] for sentence in sentences)


@pytest.mark.usefixtures("terminal")
def test_whole_proposal_on_a_terminal_says_that_local_changes_are_overwritten(capsys, monkeypatch):
    monkeypatch.setattr("bot.cli.plans.draft_summary.wants_all", lambda: True)

    show_draft_summary(PROPOSAL.replace("passages: 1", "overwrite: a0e5"), plan="api#1", draft="1f0c", closing="")

    assert "Overwrites the local changes" in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.parametrize("is_terminal", [True, False])
def test_plan_of_a_merged_pull_request_says_that_it_is_merged(is_terminal, run_plan, monkeypatch):
    harness = BatchHarness(1, is_script=False)
    harness.approve()
    name = harness.join(harness.job())
    pull = parse_issue_name(name)
    harness.act(acts.MergePull("anna", pull.repo, pull.number))
    harness.wait(MINUTE)
    for module in ("summary", "markdown"):
        monkeypatch.setattr(f"bot.cli.output.{module}.is_stdout_terminal", lambda: is_terminal)

    printed = run_plan(SimpleNamespace(history=harness.history, state=harness.state, plan=name))

    assert re.search(rf"#{pull.number}\S* is merged\.", printed), printed
    assert "how far it is" not in printed


@pytest.mark.usefixtures("terminal")
def test_proposal_shows_the_order_that_an_approval_would_give(capsys):
    order = "```\nevery: day\nscript: wipe\nrepository: acme/api, acme/vault\n```\n\n"

    show_draft_summary(order + PROPOSAL, plan="api#1", draft="1f0c7a2e", closing="")

    assert "Repeated each day: wipe, in acme/api, acme/vault" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("line", "parts"),
    [
        ("  > It is done. Next: merge", ["  > It is done.", "  > Next: merge"]),
        ("  api#1 > Done. Next: merge", ["  api#1 > Done.", "  > Next: merge"]),
        ("Then run `ecos merge 12`.", ["Then run", "`ecos merge 12`."]),
    ],
)
def test_wrapped_line_keeps_quotes_marked_and_commands_whole(line, parts):
    assert [*wrap_line(line, 16)] == parts


def test_help_for_github_in_the_words_of_0_6_is_left_out(capsys):
    text = f"{PROPOSAL}\n\n{EDITING_HELP}\n\n{FEEDBACK_HELP}"

    show_draft_summary(text, plan="api#1", draft="1f0c7a2e", closing="")
    summary = capsys.readouterr().out
    show_draft(text)

    assert "this proposal" not in summary
    assert "FEEDBACK" in summary
    assert "keys of this" not in capsys.readouterr().out


@pytest.mark.usefixtures("terminal")
def test_proposal_without_a_ticked_issue_says_where_to_tick(capsys):
    show_draft_summary(PROPOSAL.replace("[x]", "[ ]"), plan="api#1", draft="1f0c7a2e", closing="")

    assert "Next: open the draft at the address below, tick the" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("markdown", "shown"),
    [
        ("revert `` Add `git trash` ``, ``a `b` c``", "revert “Add `git trash`”, “a `b` c”"),
        ("```a ``b`` c``` and `plain`", "“a ``b`` c” and `plain`"),
        ("``ends `it`” early``", None),
        ("  > +a diff with ``a `b` c``", None),
        ("`a` ``b`` `c`", None),
    ],
)
def test_words_with_backticks_are_in_quotation_marks_only_on_a_terminal(markdown, shown, capsys, monkeypatch):
    show_sentences([markdown])
    assert capsys.readouterr().out == f"{markdown}\n"

    monkeypatch.setattr("bot.cli.output.markdown.is_stdout_terminal", lambda: True)
    show_sentences([markdown])
    print_wrapped([markdown])
    assert capsys.readouterr().out == f"{shown or markdown}\n" * 2
    assert build_cell(markdown).plain == (shown or markdown).strip()


def test_unmet_criterion_does_not_read_as_the_models_statement():
    (remark,) = word_answers([CriterionAnswer("It warns.", CriterionStatus.NOT_MET)], Language.ENGLISH)

    assert [*format_feedback([remark], indent=0)] == ["The model finds this criterion not met: `It warns.`"]
