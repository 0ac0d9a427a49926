"""Builds the path of a plan's page on the dashboard."""


def locate(kind, desk):
    return f"/{kind}/gerivdb/{desk.plan.replace('#', '/')}"
