"""The text templates of ecos are complete in both languages, and escape everything that users wrote."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any, get_type_hints

import pytest
from jinja2 import Environment, nodes

from bot.basics.vocabulary import OPERATOR_LOGIN, Language
from bot.features.oversight.awareness.stage.position import StageCounts
from bot.lab.sandbox.markup import render
from bot.record.clients import AgentAttemptEnding
from bot.record.draft import DraftPurpose
from bot.record.fact import Fact
from bot.record.message import Message
from bot.state.check_judge import UnstartedChecks
from bot.state.feature_tables.merges import GitHubOnly, UnawaitedChecks
from bot.text.templates import Markdown, MessageTemplates, TemplateMacros
from tests.english_words import list_english_lines
from tests.orchestrator.say.harness import HOSTILE
from tests.record.nouns import list_record_subclasses
from tests.text.switch_values import OPEN_WALKS, WALKS

ROOT = Path(__file__).parents[3]
FILES = sorted((ROOT / "bot").rglob("texts.en.md"))
UNSTARTED = UnstartedChecks((HOSTILE,), HOSTILE)
REPAIRS = tuple(
    {"is_promised": is_promised, "is_by_script": is_by_script, "command": command, "other_way": HOSTILE}
    for is_promised, is_by_script, command in (
        (True, True, ""),
        (True, False, ""),
        (False, False, ""),
        (False, False, HOSTILE),
    )
)
MERGED_CHANGE = dict.fromkeys(("number", "before", "after"), HOSTILE)
CHOSEN: dict[str, tuple[object, ...]] = {
    **{f"{macro}.repair": REPAIRS for macro in ("stage", "who_resolves", "script_outdated", "fix_by_hand")},
    **{f"{macro}.reason": tuple(GitHubOnly) for macro in ("merge_on_github", "merge_on_github_later")},
    **{f"{macro}.changes": ([MERGED_CHANGE],) for macro in ("revert_issue_body", "revert_summary")},
    "state": ("open",),
    "value": ("open",),
    "purpose": tuple(DraftPurpose),
    "was": ("", "open"),
    "attempt.ending": ("", *AgentAttemptEnding),
    "details.counts": (StageCounts(),),
    "headline.counts": (StageCounts(),),
    "approved.outdated_sections": ((), ("link-theory", "summary")),
    "agreeing_lines.count": (1, 3),
    "agreeing_lines.done": (1,),
    **{f"heading.{count}": (1, 2) for count in ("finished", "new", "blocked")},
    "plan.done": (1, 2),
    "out_of_reach.count": (1, 2),
    "progress.status": ("blocked",),
    "row.differs": (["title"],),
    "section.limit": (3,),
    "unstarted": (UNSTARTED,),
    "unawaited_checks.checks": (
        UnawaitedChecks(True, (HOSTILE,), UNSTARTED, (HOSTILE,), (HOSTILE,), True, (HOSTILE,)),
    ),
    "similar_item.state": ("ouvert",),
    "status.state": ("ouvert",),
    "what_happened.outcome": ("",),
    "what_happened.failure": ("",),
}
"""What code chooses, and nobody writes, beside the values of ``WALKS``. With a dot: in that text alone."""
MERGE_NOTE = {
    **dict.fromkeys(("pull", "links", "commit", "waiver", "failures", "how_to_merge_alone"), HOSTILE),
    "how_to_merge_all": HOSTILE,
    **dict.fromkeys(("names", "refs", "running_checks"), (HOSTILE,)),
    "unstarted": UNSTARTED,
    "is_by_agent": True,
    "repair": REPAIRS[-1],
    "is_foreseen": True,
    "is_comment": True,
}
MERGE_NOTE_PARTS = (
    "checks_await_pin",
    "dropped_work_mixed",
    "who_repairs",
    "missed_base",
    "merge_anyway",
    "still_running",
    "gap_unannounced",
    "merge_alone",
)
ONLY_ABOUT_ACCOUNTS = ("made_native", "partly_read", "unread_row", "dependency", "what_happened", "diffs")
"""The texts that never name the operator, since they tell what was done on GitHub."""
ARXIV_CREDIT = "Thank you to arXiv"
"""The start of the sentence that arXiv asks for, word for word."""


STRINGS = {
    "OldPinsMoved.packages": "names from manifests",
    "AgentRegistered.name": "chosen by the operator",
    "ConsentChanged.name": "that of a registered agent",
    "ConsentNoted.name": "that of a registered agent",
    "ClaimEnding.login": "an account",
    "KeptAnswerEnded.cause": "the key of an entry",
    "ClaimLost.login": "an account",
    "ClaimMoved.instance": "a short name of letters and digits, chosen by the agent",
    "QuestionPosted.notified": "accounts",
    "QuestionAsked.foreign_head": "the id of a commit",
    "ReplyPosted.agent": "that of a registered agent",
    "WorkBarred.agent": "that of a registered agent",
    "HolderAddressed.login": "an account",
    "AnswerPosted.login": "an account",
    "AttemptBegun.skills": "digests",
    "AttemptBegun.chain": "the names of profiles",
    "SplitApproved.agent": "the name of a profile, which the operator chose",
    "PlanFeedbackNoted.key": "a cause, with the id of a comment and an offset",
    "TurnsTold.causes": "keys of events, which ecos builds",
    "AttemptCharged.profile": "that of a registered agent",
    "AttemptGivenBack.profile": "that of a registered agent",
    "ReadingBooked.profile": "that of a registered agent",
    "ReviewBooked.profile": "that of a registered agent",
    "ReviewerLimitsDeclared.profile": "that of a registered agent",
    "ReviewerLimitsDeclared.declared": "the names of limits, from a fixed list",
    "ReviewCharged.profile": "that of a registered agent",
    "DraftAsked.agent": "the name of a profile, which the operator chose",
    "BaseTried.profile": "that of a registered agent",
    "BaseTried.runner": "eight hex digits that a runner drew",
    "AttemptEnded.profile": "that of a registered agent",
    "AttemptReported.profile": "that of a registered agent",
    "LimitsChosen.profile": "that of a registered agent",
    "LimitsChosen.chosen": "our names of limits",
    "ProfileSet.name": "chosen by the operator",
    "ReadyShown.labels": "digests",
    "ReadyShown.without": "digests",
    "ReadyShown.worker": "an account, or a registered agent",
    "DraftAsked.domain": "typed, but only a short name of a field; docs/reference/drafts.md says that it stays",
    "DraftAsked.repositories": "names and patterns, only as the operator typed them on the terminal",
    "DraftAsked.script": "the name of a profile",
    "DraftAsked.copy": "a repository and a path, only as the operator typed them on the terminal",
    "RecurringChangeGiven.script": "the name of a profile",
    "RecurringChangeGiven.changes": "digests",
    "OccurrenceNoted.rejected": "digests",
    "DraftAsked.wish": "only as the operator typed it on the terminal; docs/reference/split.md says that it stays",
    "LabelRemoved.label": "the label that the policy names",
    "InstallationObserved.login": "an account's name",
    "PullHeadObserved.commit": "the hash of a commit",
    "QueueChanged.commit": "the hash of a commit",
    "QueueChanged.base": "the hash of a commit",
    "AutoUpdateEnded.lost": "an account's name",
    "TickingChanged.lost": "an account's name",
    "PartLinked.key": "N1 to N99",
    "HelpShown.topic": "a command's name",
    "MistakeNoted.command": "a command's name",
    "MistakeNoted.suggestion": "a word of ours: a right, a command, a repository",
    "LateCommandSkipped.command": "a command's name",
    "CommandSetOrUndidSomething.matter": "a digest",
    "CommandsHandled.digests": "digests of commands",
    "CommandsHandled.mistaken": "some of the same digests",
    "CrewAnswered.step": "one of our own steps",
    "MergeCleared.base_commit": "the id of a commit",
    "MergeEnded.merge_commit": "the id of a commit",
    "MergeTestRegistrationChanged.runner": "a registered agent, and the short name of its runner",
    "MergeHeadMoved.head": "the id of a commit",
    "DraftFailed.agent": "the name of a profile, which the operator chose",
    "DraftFailed.flaws": "ecos's own few words",
    "DraftFailed.choice_problem": "one of ecos's own few words",
    "DraftFailed.trouble": "written by earlier versions only",
    "DraftTextRecorded.trouble": "what a model's provider said, for the operator alone",
}
"""Where facts and messages hold strings, and why none of them is what somebody typed."""


def macros(file: Path) -> dict[str, tuple[str, ...]]:
    """Each text of ``file`` with what it takes."""
    parsed = Environment(autoescape=True).parse(file.read_text("utf-8"))
    return {macro.name: tuple(argument.name for argument in macro.args) for macro in parsed.find_all(nodes.Macro)}


def texts() -> Iterator[Any]:
    for file in FILES:
        for name, takes in macros(file).items():
            yield pytest.param(file, name, takes, id=f"{file.parent.name}-{name}")


@pytest.mark.parametrize("file", FILES, ids=lambda file: file.parent.name)
def test_english_and_french_define_the_same_templates(file: Path) -> None:
    assert macros(file) == macros(file.with_name("texts.fr.md"))


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize(("file", "name", "takes"), [*texts()])
def test_templates_escape_mentions_links_and_html_in_user_input(
    file: Path, name: str, takes: tuple[str, ...], language: Language
) -> None:
    said = MessageTemplates(str(file))[language]
    asked: list[object] = []
    for values in filled(file, name, takes):
        text = str(getattr(said, name)(**values))
        # GitHub looks for mentions in each piece of text by itself, and a comment parts two of them
        page = str(render(text.replace("<!-- -->", "‖"), lambda *named: asked.append(named)))

        assert asked == [], "a number was taken for an issue"
        assert "evil.example" not in "".join(re.findall(r'href="([^"]*)"', page))
        assert "@anna" not in re.sub(r"<code>.*?</code>", "", page, flags=re.DOTALL)
        assert "<b>" not in page


@pytest.mark.parametrize(("file", "name", "takes"), [*texts()])
def test_french_template_has_no_english_word_even_if_the_operator_has_acted(
    file: Path, name: str, takes: tuple[str, ...]
) -> None:
    said = MessageTemplates(str(file))[Language.FRENCH]
    people = () if name in ONLY_ABOUT_ACCOUNTS else {"login", "by", "asked", "approved", "lost", "undone"} & {*takes}
    for values in filled(file, name, takes):
        text = str(getattr(said, name)(**values | dict.fromkeys(people, OPERATOR_LOGIN)))

        assert [line for line in list_english_lines(text) if ARXIV_CREDIT not in line] == []


def filled(file: Path, text: str, takes: tuple[str, ...]) -> Iterator[dict[str, object]]:
    """Something for each of ``takes``: hostile words, but for what code chooses."""
    many = {"rows", "previews", "states"}
    lists = {"commands", "common", "others"} if text.startswith("help_") else ()
    commands = [dict.fromkeys(("usage", "form", "natural", "french_name", "help"), HOSTILE)]
    fixed: dict[str, object] = {
        name: [HOSTILE] if name in many else commands if name in lists else HOSTILE for name in takes
    }
    if "note" in takes and (text.startswith("note_") or text in MERGE_NOTE_PARTS):
        fixed["note"] = MERGE_NOTE
    chosen = {name: some for name in takes if (some := CHOSEN.get(f"{text}.{name}", CHOSEN.get(name)))}
    place = file.parent.relative_to(ROOT / "bot").as_posix()
    chosen |= {name: tuple(walk) for name in takes if (walk := (WALKS | OPEN_WALKS).get(f"{place}:{text}:{name}"))}
    for nth in range(max(map(len, chosen.values()), default=1)):
        yield fixed | {name: some[nth % len(some)] for name, some in chosen.items()}


def test_log_types_have_only_allowlisted_string_fields() -> None:
    """Words in the log itself would outlive their comment: a ``Span`` or a ``TextId`` names them instead."""
    held = {
        f"{noun.__name__}.{name}"
        for noun in (*list_record_subclasses(Message), *list_record_subclasses(Fact))
        for name, shape in get_type_hints(noun).items()
        if re.search(r"\bstr\b", str(shape)) or shape is str
    }

    assert held == STRINGS.keys()


def test_template_inserts_markdown_values_unescaped() -> None:
    said = MessageTemplates(str(ROOT / "bot/features/plans/labels/blocked_label.py"))[Language.ENGLISH]

    assert said.preview(label="a `b`", count=Markdown("**2**")).endswith("`` a `b` ``: **2**")


def test_template_raises_type_error_for_none_value(tmp_path: Path) -> None:
    file = tmp_path / "texts.en.md"
    file.write_text("{% macro told(what) %}{{ what }}{% endmacro %}", "utf-8")

    with pytest.raises(TypeError, match="not None"):
        TemplateMacros(file).told(what=None)
