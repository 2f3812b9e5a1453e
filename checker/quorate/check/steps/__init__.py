"""Steps as users name them, and why they are disabled. Scenarios and the debugger share this."""
