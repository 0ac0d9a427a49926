"""Helpers that ``test_pages.py`` shares with other tests."""


def locate(kind, desk):
    return f"/{kind}/gerivdb/{desk.plan.replace('#', '/')}"
