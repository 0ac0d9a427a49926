"""Tests dependency parsing on texts that were recorded on github.com. The test is skipped without the recording."""

import pytest

from tests.text.recorded import NO_RECORDING_MESSAGE, find_recording, score_recording


@pytest.mark.long
def test_dependency_parser_meets_documented_precision_and_recall_on_real_texts() -> None:
    path = find_recording()
    if path is None:
        pytest.skip(NO_RECORDING_MESSAGE)
    its = score_recording(path)

    assert its.precision >= 38 / 41, its
    assert its.recall >= 38 / 60, its
