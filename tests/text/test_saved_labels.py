"""Tests that a file of labelled texts for ``make links`` is read the same however an editor saved it, or is refused."""

from pathlib import Path

import pytest

from tests.config.variants import EQUIVALENT_ENCODINGS, REJECTED_ENCODINGS, TextEncoder
from tests.text.judge import load_labelled_texts, main

WHOLE = """\
- where: comment
  text: "C'est prêt, but it depends on #37."
  links: ["this depends-on #37"]
"""


@pytest.fixture
def file(tmp_path: Path) -> Path:
    return tmp_path / "own.yaml"


@pytest.mark.parametrize("save", EQUIVALENT_ENCODINGS.values(), ids=EQUIVALENT_ENCODINGS)
def test_labelled_texts_file_loads_identically_in_each_supported_encoding(file: Path, save: TextEncoder) -> None:
    file.write_bytes(save(WHOLE))

    (sample,) = load_labelled_texts(file)

    assert sample.text == "C'est prêt, but it depends on #37."
    assert sample.parse_links() == sample.links == {"this depends-on home#37"}


@pytest.mark.parametrize(("save", "cause"), REJECTED_ENCODINGS.values(), ids=REJECTED_ENCODINGS)
def test_labelled_texts_file_with_ambiguous_encoding_is_refused_with_reason(
    file: Path, save: TextEncoder, cause: str
) -> None:
    file.write_bytes(save(WHOLE))

    with pytest.raises(SystemExit, match=cause):
        main([str(file)])


def test_unquoted_issue_number_in_labels_file_gets_yaml_comment_error(file: Path) -> None:
    file.write_text(WHOLE.replace('["this depends-on #37"]', "[this depends-on #37]"), "utf-8")

    with pytest.raises(SystemExit, match="line 3: in YAML # begins a comment here, so #37 is not"):
        main([str(file)])
