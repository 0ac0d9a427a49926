"""Which review still holds after its branch has moved, and where its places are then."""

import os

import pytest

from bot.record.proof import ModelReview, ReviewObjection
from bot.runner.attempt.reviewing.carrying import carry_review_over
from bot.runner.git.program import Git
from bot.runner.saved_reviews import SavedReviews


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("start", "work", "places"),
    [
        ("abcd|new", "abXcd|new", ["0:1", "0:3", "0"]),
        ("azzbcdz", "azzbXcdz", ["0:1", "0:5", "0"]),
        ("bcd", "bXcd", ["0", "0:2", "0"]),
        ("abzcd", "abzXcd", ["0:1", "0:4", "0"]),
        ("zabcd", "zabYcd", None),
        ("zabcd", "zabcdX", None),
        ("zabcd", "abXcdy", None),
        ("zabcd", "zabXcd|more", None),
        ("abcd|new", "abXcd|other", None),
    ],
)
async def test_review_holds_only_for_the_same_change(tmp_path, start, work, places):
    """Each letter is a line, and ``|`` begins the next file. The reviewed work adds the line X."""
    git = Git({**os.environ, "GIT_DIR": str(tmp_path)}, {})
    await git("init", "--bare", "--template=")

    async def write_tree(files):
        texts = ("\n".join(lines) + "\n" for lines in files.split("|"))
        blobs = [(await git("hash-object", "-w", "--stdin", stdin=text)).strip() for text in texts]
        entries = "".join(f"100644 blob {blob}\t{number}\n" for number, blob in enumerate(blobs))
        return (await git("mktree", stdin=entries)).strip()

    review = ModelReview("judge", findings=tuple(ReviewObjection("", place) for place in ("0:1", "0:3", "0")))
    saved = SavedReviews(0, "", review, tree=await write_tree("abXcd"), start=await write_tree("abcd"))

    carried = await carry_review_over(git, saved, start=await write_tree(start), tree=await write_tree(work))

    assert (carried and [finding.place for finding in carried.findings]) == places
