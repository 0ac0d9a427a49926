"""The crew that splits a plan into issues: a planner with tools that only read, and a critic.

The bot answers the tools and verifies each draft, in ``bot/features/agents/split/``.
"""
