"""Compares whole conversations with recorded transcripts of everything that ecos does in response to people.

The files in ``conversations/`` hold the cases: a title after ``===``, the acts of a story without dates,
``=>``, and the transcript. ``REWRITE=1`` regenerates the transcripts; then read them as the people in the
thread would.
"""

import os
import re
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from bot.basics.vocabulary import RepoId
from bot.github.writes.marker import strip_marker
from bot.lab.sandbox.changes.change import Effect
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.stage import Names, play
from bot.lab.sandbox.stories.story import VERBS, StoryAct
from bot.lab.sandbox.wire import Observer
from bot.text.templates import Markdown, TemplateMacros
from tests.english_words import list_english_writes
from tests.replica.harness import ReplicaHarness, build_test_policy

pytestmark = pytest.mark.slow

FILES = sorted((Path(__file__).parent / "conversations").glob("*.txt"))
GATES = {"default": "observe", "gerivdb/WAZAA": "gate", "gerivdb/FLUENCE": "advise"}
POLICIES: dict[str, dict[str, Any]] = {
    "observing": {"adopted": []},
    "french": {"language": "fr"},
    "checks": {"checks": GATES},
    "gates": {"checks": GATES},
    "plan": {"adopted": [], "master_issues": []},  # it only answers
}
"""What is different in the policy, by file."""
_CASE = re.compile(r"^=== (.+)\n((?:.*\n)*?)=>\n((?:(?!===).*\n)*)", re.MULTILINE)
_ADDRESS = re.compile(r"\[([^]]+)\]\(https://redirect\.github\.com/[\w./-]+/issues/\d+\)")


FROM, TO = "\ue000", "\ue001"
"""Around what templates say, for as long as a conversation is checked."""
_TEMPLATES = re.compile(f"{FROM}[^{FROM}{TO}]*{TO}")
_NO_PROSE = re.compile(r"```.*?```|`[^`\n]*`|\[[^]]*\]|<!--.*?-->", re.DOTALL)
_SENTENCE = re.compile(r"[^\W\d]{2,} [^\W\d]{2,}")


@pytest.fixture
def marked(monkeypatch: pytest.MonkeyPatch) -> None:
    """What templates say stands between signs."""
    plain = TemplateMacros.__getattr__

    def marking(said: TemplateMacros, name: str) -> Callable[..., Markdown]:
        macro = plain(said, name)
        return lambda **values: (text := macro(**values)) and Markdown(f"{FROM}{text}{TO}")

    monkeypatch.setattr(TemplateMacros, "__getattr__", marking)


def unmarked(text: str) -> str:
    """``text`` as people read it; every sentence in it is a template's."""
    left, before = text, None
    while left != before:
        left, before = _TEMPLATES.sub("", left), left
    assert not _SENTENCE.search(_NO_PROSE.sub("", left)), "this belongs into a template"
    return text.replace(FROM, "").replace(TO, "")


def transcript(harness: ReplicaHarness, acts: list[dict[str, Any]]) -> str:
    names: Names = {}
    harness.run_until_idle()
    said: list[str] = []
    for act in acts:
        seen = len(list(harness.iter_app_writes()))
        names, _ = play(harness.world, _story_act(act), names, harness.now)
        harness.wait(2_000)
        harness.run_until_idle()
        said += [_title(act), *_deeds(harness, list(harness.iter_app_writes())[seen:])]
    said += ["links", *_links(harness)]
    return "\n".join(said) + "\n"


def _story_act(act: dict[str, Any]) -> StoryAct:
    (verb,) = [key for key in act if key in VERBS]
    return StoryAct(act.get("at", 0), act["by"], verb, act[verb], act, act.get("as"), 0)


def _title(act: dict[str, Any]) -> str:
    (verb,) = [key for key in act if key in VERBS]
    with_what = f" {act['content']}" if "content" in act else ""
    return f"{act['by']} · {verb} {act[verb]}{with_what}"


def _deeds(harness: ReplicaHarness, deeds: list[Effect]) -> Iterator[str]:
    for deed in deeds:
        if deed.by != "ecos[bot]" or deed.kind == "label-created":
            continue
        assert deed.repo is not None
        place = f"{harness.world.store.repositories[deed.repo].name}#{deed.number or ' in its queue'}"
        if deed.kind.endswith(("pinned", "minimized")):
            heading = _ADDRESS.sub(r"[\1]", unmarked(strip_marker(deed.content))).splitlines()[0]
            yield f"  {deed.kind} on {place}: {heading}"
        elif deed.kind.startswith("comment"):
            yield f"  {deed.kind} on {place}"
            text = _ADDRESS.sub(r"[\1]", unmarked(strip_marker(deed.content)))
            yield from (f"    {line}".rstrip() for line in text.splitlines())
        elif deed.check is not None:
            output = deed.check.output
            yield f"  {deed.kind} on {place}: {deed.check.conclusion}, {unmarked(str(output.title))}"
            text = _ADDRESS.sub(r"[\1]", unmarked(str(output.summary)))
            notes = [f"! {note.title}: {note.message}" for note in output.annotations]
            yield from (f"    {line}".rstrip() for line in (*text.splitlines(), *map(unmarked, notes)))
        elif deed.kind.startswith(("sub-issue", "blocker")):
            repo, _, number = deed.content.partition("#")
            other = harness.world.store.repositories[RepoId(int(repo))].name
            yield f"  {deed.kind} on {place}: {other}#{number}"
        else:
            yield f"  {deed.kind} on {place}: {deed.content}"
    if not deeds:
        yield "  (nothing)"


def _links(harness: ReplicaHarness) -> Iterator[str]:
    for link, record in sorted(harness.state.links.items()):
        standing = "" if record.is_in_effect else " (overruled)"
        if record.is_in_effect and not record.is_confirmed:
            standing = " (unconfirmed)"
        ends = (harness.format_issue_name(link.source), link.relation.value, harness.format_issue_name(link.target))
        yield f"  {' '.join(ends)}{standing}"


def cases() -> list[Any]:
    return [
        pytest.param(path, nth, id=f"{path.stem}: {case[1]}")
        for path in FILES
        for nth, case in enumerate(_CASE.finditer(path.read_text("utf-8")))
    ]


@pytest.mark.usefixtures("marked")
@pytest.mark.parametrize(("path", "nth"), cases())
def test_conversation_matches_recorded_transcript(path: Path, nth: int, observer: Observer | None) -> None:
    text = path.read_text("utf-8")
    case = list(_CASE.finditer(text))[nth]
    harness = ReplicaHarness(observer=observer, policy=build_test_policy(**POLICIES.get(path.stem, {})))
    said = transcript(harness, yaml.safe_load(case[2]))
    if path.stem == "french":
        assert list_english_writes(harness.world) == []
    if os.environ.get("REWRITE"):
        path.write_text(text[: case.start(3)] + said + "\n" + text[case.end(3) :], "utf-8")
        return
    assert said == case[3].rstrip("\n") + "\n"


def test_transcript_raises_when_github_refuses_a_user_action() -> None:
    with pytest.raises(Refusal):
        transcript(ReplicaHarness(), [{"by": "stranger", "close": "WAZAA#29"}])
