spec Wrong

state x: Bool = 3
