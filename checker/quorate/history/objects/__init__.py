"""The sequential specification of each kind of object. The interface is `base.ObjectModel`."""
