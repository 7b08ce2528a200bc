"""Runtime support for workflow functions: their context, their threads and their asyncio tasks."""
