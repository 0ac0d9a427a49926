from tests.runner.machine import machine

__all__ = ["machine"]
