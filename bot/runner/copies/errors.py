"""Defines the reasons why a copy cannot be made."""

from bot.basics.errors import UserMistake


class CopyRefused(UserMistake):
    """A copy cannot be made, because of its source or of the repository that is to get it. Nothing was written."""


class NewCopyRefused(CopyRefused):
    """A repository has nothing at the source's path, and cannot get it."""


class SourceMissing(CopyRefused):
    """The source's repository does not have the path or the commit."""


class SourceTooLarge(CopyRefused):
    """The source has too many bytes or files."""
