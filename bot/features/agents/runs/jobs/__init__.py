"""The protocol for all work of runners that is no attempt: its calls, its one booking, and its watcher."""
