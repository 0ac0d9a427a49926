"""What a person is shown of the work, before its approval, while it goes on, and before its merge."""
