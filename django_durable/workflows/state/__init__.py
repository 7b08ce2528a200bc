"""The parts of an execution's state. `runtime.context.WorkflowContext` holds one of each."""
