name: Bug report
description: Lockstep failed, or said something that is not true.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Do not report a vulnerability here. The security policy says how to do that privately.
  - type: textarea
    id: problem
    attributes:
      label: What happened?
      description: The command, Lockstep's reply, and what you expected instead.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Lockstep version
      description: The output of `lockstep --version`.
    validations:
      required: true
  - type: input
    id: cluster
    attributes:
      label: Cluster
      description: The product, version and packaging, the number of members, and any Ceph, OVN or virtual machines.
      placeholder: LXD 5.21.3 snap, 3 members, Ceph
    validations:
      required: true
  - type: dropdown
    id: access
    attributes:
      label: Access mode
      options: [read-only, restricted, shell]
  - type: textarea
    id: output
    attributes:
      label: Output
      description: >-
        The output of `lockstep explain` and `lockstep doctor`, and for a run also of `lockstep runs RUN`.
        It has host names, addresses and log lines, so remove what must not be public.
      render: text
  - type: textarea
    id: answers
    attributes:
      label: The members' answers
      description: >-
        For a wrong diagnosis or wrong advice, run `lockstep explain CLUSTER --save answers.json` while the problem lasts,
        and attach the file. It lets us replay the diagnosis. What looks like a credential is redacted, but names,
        addresses and log lines are not, so read it first.
