name: A fault of the kit
description: A verdict that is wrong, a report that is false, a crash that is not the solution's.
title: "Fault: "
labels: [bug]
body:
  - type: input
    id: version
    attributes:
      label: Version
      description: What `cargo lab --version` prints.
      placeholder: "2027.1"
    validations:
      required: true
  - type: input
    id: test
    attributes:
      label: Test
      placeholder: figure_8_2c
    validations:
      required: true
  - type: input
    id: seed
    attributes:
      label: Seed
      description: As the failure names it, and whether on real threads or simulated.
      placeholder: 417, simulated
    validations:
      required: true
  - type: textarea
    id: failure
    attributes:
      label: What the kit says
      description: From the line FAIL on. Attach report.txt and log.txt from target/lab/latest.
      render: text
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What should it say, and why?
      description: The rule of the paper or of the course, if it is a verdict.
    validations:
      required: true
  - type: input
    id: machine
    attributes:
      label: System, processor and Rust
      description: What `uname -sm` and `rustc --version` print.
    validations:
      required: true
  - type: textarea
    id: solution
    attributes:
      label: Does it need your solution?
      description: >-
        If so, say what it does there in words, or how it differs from the solved tree. Do not post
        a whole solution here.
