"""The roll-up: one comment at each master issue that shows the state of its work, pinned and kept up to date.

Where ecos only observes, only one master issue gets a roll-up. That comment also says what else ecos would do
(``orchestrator/say/adoption_draft.py``).
"""
