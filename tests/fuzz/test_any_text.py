"""The fuzz targets, for a few seconds: any characters and fragments, inserted into valid inputs."""

from functools import cache
from itertools import product

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.fuzz.seeds import FRAGMENTS, build_seed_inputs
from tests.fuzz.targets import TARGETS

pytestmark = pytest.mark.slow

PLACES = (
    *(b"%s", b"See %s of #2", b"| a |\n|---|\n| %s |", b"- [ ] %s", b"/ecos link %s"),
    *(b"> Depends-On: %s", b"Blocks: %s", b"%s depends\non #2"),
)

parts = st.sampled_from(FRAGMENTS) | st.characters(exclude_categories=())
texts = st.lists(parts, min_size=3, max_size=12).map("".join)
valid = cache(build_seed_inputs)


@pytest.mark.parametrize("target", TARGETS)
@settings(max_examples=2 * settings().max_examples)
@given(text=texts, data=st.data())
def test_parsers_keep_their_invariants_for_random_text_inserted_into_valid_input(
    target: str, text: str, data: st.DataObject
) -> None:
    inserted = text.encode(errors="surrogatepass")
    seed = data.draw(st.sampled_from(valid(target)))
    at = data.draw(st.integers(0, len(seed)))

    for fuzz_input in (seed[:at] + inserted + seed[at:], *(place % inserted for place in PLACES)):
        TARGETS[target](fuzz_input)


@pytest.mark.long
@pytest.mark.parametrize("target", ["links", "commands", "plans", "papers"])
def test_markdown_parsers_keep_their_invariants_for_every_fuzz_fragment(target: str) -> None:
    """So few random examples leave out many fragments."""
    for place, fragment in product(PLACES, FRAGMENTS):
        TARGETS[target](place % fragment.encode(errors="surrogatepass"))
