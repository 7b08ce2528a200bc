"""The calls other than steps that a workflow records in its history, like sleep(), send() and enqueue()."""
