# The sum needs several lines of the module. Without parentheses, an `IF` would include the rest of it.
spec Random

state the_first_node_has_answered: Bool = any
state the_second_node_has_answered: Bool = any
state finished: Bool = false

action finish
    finished := true

invariant FewAnswers
    (if the_first_node_has_answered then 1 else 0) + (if the_second_node_has_answered then 1 else 0) +
    (if the_first_node_has_answered then 1 else 0) + (if finished then 1 else 0) < 4

instance i
    allow deadlock
