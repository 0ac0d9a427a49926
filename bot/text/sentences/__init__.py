"""What a sentence, label or table says of the items that it names."""
