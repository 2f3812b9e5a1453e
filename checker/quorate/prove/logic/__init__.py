"""The typed form as first-order terms. The entry point is `evaluate`; `terms` defines the logic."""
