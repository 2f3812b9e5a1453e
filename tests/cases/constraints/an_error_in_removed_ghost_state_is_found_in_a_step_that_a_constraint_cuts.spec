# An error in removed ghost state is found in a step that a constraint cuts.
#
# command: check --keep-going
# status Range: violated
# steps Range: 1

spec Diary
state day: 0..3 = 0
ghost pages: 0..1 = 0
action pass
    require day < 3
    day := day + 1
after pass
    pages := pages + 1
instance i
    allow deadlock
    constraint day <= 1
