"""Dependencies in texts that were recorded on github.com, if they are at hand."""

import pytest

from tests.text.recorded import ABSENT, recording, score


@pytest.mark.long
def test_dependencies_in_real_texts_are_read_as_well_as_when_they_were_labelled() -> None:
    path = recording()
    if path is None:
        pytest.skip(ABSENT)
    its = score(path)

    assert its.precision >= 37 / 48, its
    assert its.recall >= 37 / 60, its
