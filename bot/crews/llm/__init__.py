"""Handles what differs between language models and providers: addresses, parameters, errors and the form of answers."""
