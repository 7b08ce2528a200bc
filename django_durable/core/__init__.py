"""The basic types and rules that all other layers use."""
