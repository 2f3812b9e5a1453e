"""Each command, the API and pytest on a usual input and on one of ten times the size, beside TLC if it has the job."""
