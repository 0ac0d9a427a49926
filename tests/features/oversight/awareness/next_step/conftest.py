import pytest

pytest.register_assert_rewrite(
    "tests.features.oversight.awareness.next_step.story_harness",
    "tests.features.oversight.awareness.next_step.views_harness",
)
