"""Looks for words in all that a commit has."""

from collections.abc import Collection

from bot.runner.git.program import Git


async def find_words_in_commit(git: Git, commit: str, words: Collection[str]) -> frozenset[str]:
    """Return those ``words`` that occur in a text file of ``commit``, or in a path. Raises Outage."""
    if not words:
        return frozenset()
    # The words may be secrets, and every user of the machine can read a command line.
    options = ("--no-color", "-h", "-I", "--only-matching", "--fixed-strings", "-f", "-")
    matches = await git("grep", *options, commit, "--", stdin="\n".join(words), ok=(0, 1))
    paths = await git("ls-tree", "-r", "-z", "--name-only", commit)
    return frozenset(word for word in words if word in matches or word in paths)
