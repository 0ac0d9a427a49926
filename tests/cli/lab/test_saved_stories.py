"""Story files with different encodings and YAML spellings load the same, or are rejected with line and cause."""

from copy import replace
from pathlib import Path

import pytest

from bot.basics.errors import Misconfigured
from bot.cli.main import main
from bot.lab.demo.run import policy_of
from bot.lab.sandbox.stories.story import Story, load_story
from tests.config.variants import EQUIVALENT_ENCODINGS, REJECTED_ENCODINGS, TextEncoder

WHOLE = """\
name: être
ecosystem:
  app: ecos
  owners:
    octo: {}
  users:
    anna: {}
  repositories:
    octo/docs:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 3, by: anna, title: Guide}
policy:
  owners: [octo]
  master_issues: ["octo/docs#3"]
acts:
  - at: 2026-03-02T09:00:00Z
    by: anna
    comment: "docs#3"
    body: |
      /ecos help

      Merci, à bientôt
    as: question
expect:
  - {kind: reply, to: question, contains: unlink}
"""
CLOSED = """\
  - at: 2026-03-02T09:01:00Z
    by: anna
    close: "docs#3"
    completed: """


@pytest.fixture
def file(tmp_path: Path) -> Path:
    return tmp_path / "own.yml"


def read(file: Path) -> tuple[object, ...]:
    """What a story says; its nodes differ with each reading."""
    story: Story = load_story(file)
    return replace(story, policy=None), policy_of(story)


@pytest.mark.parametrize("name", sorted(EQUIVALENT_ENCODINGS.keys() - {"spaces at the end of lines"}))
def test_story_loads_identically_regardless_of_encoding_and_line_endings(file: Path, name: str) -> None:
    """But for spaces at the end of lines: in what people say they mean something."""
    file.write_text(WHOLE, "utf-8")
    wanted = read(file)

    file.write_bytes(EQUIVALENT_ENCODINGS[name](WHOLE))

    assert read(file) == wanted


@pytest.mark.parametrize(("save", "cause"), REJECTED_ENCODINGS.values(), ids=REJECTED_ENCODINGS)
def test_story_file_with_invalid_encoding_is_rejected(
    file: Path, save: TextEncoder, cause: str, capsys: pytest.CaptureFixture[str]
) -> None:
    file.write_bytes(save(WHOLE))

    assert main(["demo", "--once", "--story", str(file)], {}) == 2

    told = capsys.readouterr().err
    assert told.startswith("own.yml: ")
    assert cause in told


@pytest.mark.parametrize(
    ("old", "new", "told"),
    [
        ("name: être", "name:", "line 1: name: is empty: give a text"),
        ("name: être", "name: [a]", "line 1: name: must be a text"),
        ("policy:", "? [a, b]\n: c\npolicy:", "line 14: a list or a mapping is no key"),
        ("acts:", "acts:\n  -", "line 18: acts: there is an empty row: remove it"),
        ("name: être", "name: être\n\tapp: ecos", "line 2: there is a tab where YAML needs spaces"),
        ("app: ecos", "app:\u00a0ecos", "line 3: there is a no-break space"),
        ("to: question,", "to: question #3,", "line 27: in YAML # begins a comment here, so #3"),
    ],
)
def test_invalid_story_error_gives_line_number_and_cause(file: Path, old: str, new: str, told: str) -> None:
    assert old in WHOLE
    file.write_text(WHOLE.replace(old, new), "utf-8")

    with pytest.raises(Misconfigured) as refused:
        load_story(file)

    assert str(refused.value).startswith("own.yml")
    assert told in str(refused.value)


@pytest.mark.parametrize("title", ["404", "1.10", "2026-13-02", "no", "“Guide”"])
def test_story_title_that_looks_like_number_date_or_boolean_stays_a_string(file: Path, title: str) -> None:
    file.write_text(WHOLE.replace("title: Guide", f"title: {title}"), "utf-8")

    assert load_story(file).ecosystem.repositories[0].items[0].title == title


@pytest.mark.parametrize("date", ["2026-3-2 9:00:00", "2026-03-02T10:00+01:00", '"2026-03-02 09"'])
def test_story_accepts_yaml_and_iso_8601_date_formats(file: Path, date: str) -> None:
    file.write_text(WHOLE.replace("2026-03-02T09:00:00Z", date), "utf-8")

    assert load_story(file).starts == 1_772_442_000_000


@pytest.mark.parametrize(
    ("typed", "meant"), [("no", False), ("No", False), ("off", False), ("yes", True), ('"true"', True)]
)
def test_story_parses_yes_no_and_off_as_booleans(file: Path, typed: str, meant: bool) -> None:
    text = WHOLE.replace("expect:", f"{CLOSED}{typed}\nexpect:")
    file.write_text(text.replace("number: 3,", 'number: "3",'), "utf-8")
    story = load_story(file)

    assert story.acts[-1].fields == {"completed": meant}
    assert story.ecosystem.repositories[0].items[0].number == 3


@pytest.mark.parametrize(
    ("old", "new", "told"),
    [
        (
            '["octo/docs#3"]',
            "\n  - octo/docs #3",
            "line 17: policy: master_issues: 'octo/docs' is not owner/name#number; in YAML",
        ),
        ("owners: [octo]", "owner: [octo]", "line 15: policy: owner: unknown key 'owner'; known are"),
        ("owners: [octo]", "trust: [octo/docs]", "line 15: policy: trust: 'octo/docs' is not a group"),
    ],
)
def test_error_in_story_policy_gives_line_number(
    file: Path, old: str, new: str, told: str, capsys: pytest.CaptureFixture[str]
) -> None:
    assert old in WHOLE
    file.write_text(WHOLE.replace(old, new), "utf-8")

    assert main(["demo", "--once", "--story", str(file)], {}) == 2

    assert f"own.yml, {told}" in capsys.readouterr().err


def test_story_warns_about_issue_number_that_yaml_reads_as_comment(file: Path) -> None:
    text = WHOLE.replace("body: |\n      /ecos help\n\n      Merci, à bientôt", "body: After #4")
    file.write_text(text, "utf-8")

    (doubt,) = load_story(file).doubts

    assert doubt.startswith("own.yml, line 21: in YAML # begins a comment here, so #4 is not read")
