"""What a person can start from the dashboard: the buttons Track, Split and Run, and the first steps."""
