name: Bug
description: A crash, a misleading message, or anything else that does not work
labels: [bug]
body:
  - type: textarea
    id: problem
    attributes:
      label: What happens, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: command
    attributes:
      label: The command and its output
      description: For an internal error, add `--debug` after `quorate`.
      render: text
    validations:
      required: true
  - type: textarea
    id: spec
    attributes:
      label: The spec, as small as you can make it
      render: text
  - type: input
    id: versions
    attributes:
      label: Versions
      description: The output of `quorate --version`, your Python version, and your system
      placeholder: quorate 0.1.1.dev1300+g1a2b3c4d5, Python 3.15.1, macOS 15
    validations:
      required: true
