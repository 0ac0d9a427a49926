"""The handlers of the operations for runners. They choose and describe; the log decides."""
