"""The reference semantics of finite instances. The entry point is `interpreter.Interpreter`."""
