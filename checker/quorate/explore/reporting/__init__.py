"""What a verdict says besides the results of its properties: expectations, remarks and advice."""
