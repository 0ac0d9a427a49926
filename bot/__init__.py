"""ecos: a GitHub App that links issues and pull requests across repositories."""

__version__ = "0.7.0.dev0"
