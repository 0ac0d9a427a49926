"""The comments with which a person starts and ends the work of agents: ``/ecos run`` and ``/ecos close``."""
