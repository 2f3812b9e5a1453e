"""Searches that start at the end of a saved run and pass through waypoints. The entry point is `route.follow_route`."""
