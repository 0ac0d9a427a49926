"""The row of Go, and the reader of its files."""
