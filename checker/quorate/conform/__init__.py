"""Whether a recorded run is a behaviour of a spec. The entry point is `conformance`."""
