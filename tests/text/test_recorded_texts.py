"""Dependencies in texts that were recorded on github.com, if they are at hand."""

import pytest

from tests.text.recorded import ABSENT, recording, score


@pytest.mark.long
def test_dependencies_in_real_texts_are_read_as_well_as_the_manual_says() -> None:
    path = recording()
    if path is None:
        pytest.skip(ABSENT)
    its = score(path)

    assert its.precision >= 38 / 41, its
    assert its.recall >= 38 / 60, its
