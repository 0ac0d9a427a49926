"""Produces the events of the topic ``ecosystem_events``.

``feed`` follows the log and puts a ``record`` of each change into the ``store``. A ``reader`` turns records
into the events that its ``access`` allows, and ``formats`` translates them. ``relay`` sends them to a bus,
and ``bot/api`` sends them over HTTP.
"""
