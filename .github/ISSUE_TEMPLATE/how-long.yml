name: How long it took
description: Tell us how long a project took you. Until we hear from students, the hours in the specs are only estimates.
body:
  - type: dropdown
    id: project
    attributes:
      label: Which project?
      options:
        - 1. Key-value server
        - 2. Traffic light
        - 3. Planning
        - 4. The log
        - 5. Log replication
        - 6. Consensus
        - 7. Leader election
        - 8. Testing
        - 9. Simulation
        - 10. The system
        - 11. The rest of Raft
    validations:
      required: true
  - type: input
    id: required
    attributes:
      label: Hours for the required rules
      description: From opening the spec until the required tests pass, excluding breaks.
      placeholder: "2.5"
    validations:
      required: true
  - type: input
    id: optional
    attributes:
      label: Hours for optional parts (and for which ones)
  - type: dropdown
    id: where
    attributes:
      label: Where did you do the project?
      options:
        - In a course, with someone to ask
        - On my own
    validations:
      required: true
  - type: dropdown
    id: typescript
    attributes:
      label: How often do you write TypeScript or JavaScript?
      options:
        - Every day
        - Occasionally
        - This was my first time
    validations:
      required: true
  - type: textarea
    id: longest
    attributes:
      label: What took the longest?
