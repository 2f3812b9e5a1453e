"""The consistency levels of single operations, and the search for an order that explains them. Start at `faults`."""
