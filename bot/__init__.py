"""ecos: a GitHub App that links issues and pull requests across repositories."""

from bot.system.lazy_imports import enable_lazy_imports

__version__ = "0.7.0"

enable_lazy_imports()
