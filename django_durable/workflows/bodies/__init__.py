"""The classes that call a run's function, also known as its "body". `workflows.modes` chooses one."""
