"""What a terminal shows: values, Markdown, tables and logs, without secrets."""
