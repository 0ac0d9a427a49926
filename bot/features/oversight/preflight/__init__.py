"""The preflight: what agents will work with, and what would stop their work or its merge."""
