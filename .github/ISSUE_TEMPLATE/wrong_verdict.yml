name: Wrong verdict
description: Quorate says that a property holds and it does not, or the other way round
labels: [bug]
body:
  - type: markdown
    attributes:
      value: A wrong verdict is the most serious kind of bug in a model checker. These reports are handled first.
  - type: textarea
    id: spec
    attributes:
      label: The spec
      description: Remove everything that the wrong verdict does not need.
      render: text
    validations:
      required: true
  - type: textarea
    id: command
    attributes:
      label: The command and its output
      render: text
    validations:
      required: true
  - type: textarea
    id: reason
    attributes:
      label: Why is the verdict wrong?
      description: A run that violates the property, or the reason why no run can violate it.
    validations:
      required: true
  - type: checkboxes
    id: engines
    attributes:
      label: Which of these give the same verdict?
      options:
        - label: "`quorate check --engine interpreter`"
        - label: "`quorate check --engine plain`"
        - label: "`quorate prove --no-cache`"
  - type: input
    id: versions
    attributes:
      label: Versions
      description: The output of `quorate --version` and of `cc --version`, your Python version, and your system
    validations:
      required: true
