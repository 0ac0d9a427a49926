"""The core's rules, one for each topic. A rule is a function ``rule(inbound, situation) → Decision``.

A rule reads the situation and nothing else.
"""
