from tests.runner.scripted.attempt import attempt
from tests.runner.scripted.repository import repository

__all__ = ["attempt", "repository"]
