# Lockstep configuration. Copy this file to clusters.yaml and edit it. To use another path, set --config or LOCKSTEP_CONFIG.
# Lockstep reports all errors in this file, with line numbers, before it connects to anything.

# Links the accounts of one person, so that others can approve their requests from another platform.
# Grants no role, but the name can be used in roles, notify and breakGlass.
# people:
#   alice: [slack:U01ALICE, discord:2233, console:alice]

# Retention of Lockstep's own records: older runs are archived and older exports are deleted. By default everything is kept.
# keep: {runs: 400d, exports: 90d}

clusters:
  prod:
    # description: Rack A
    members:                            # name: as shown by `lxc cluster list`; if the names resolve: [m1, m2, m3]
      - {name: m1, host: 10.0.0.1}
      - {name: m2, host: 10.0.0.2}      # a member can have its own port: and user:
      - {name: m3, host: "fd00::3"}     # quote IPv6 addresses
    ssh:
      client: node-ssh                  # default; openssh reads ~/.ssh/config and supports certificates and jump chains
      # config: ssh_config              # with openssh: read this file instead of ~/.ssh/config
      access: restricted                # read-only, restricted or shell; default: shell
      user: lockstep-member
      port: 22                          # default: 22
      key: ~/.ssh/lockstep              # mode 0600, no passphrase; or agent: true
      knownHosts: ~/.ssh/known_hosts    # required; `lockstep trust prod` adds keys after confirmation. Unknown or changed keys are rejected
      # sudo: true                      # run commands with `sudo -n`, with access: shell; default: false
      # jump: bastion.example.net       # [user@]host[:port]
      timeout: 10s                      # connection timeout; default: 10s
    # channels:                         # IDs of the channels where incidents and plans are posted
    #   slack: C0123456789
    #   discord: "112233445566778899"
    # notify: [slack:group:S01ONCALL]   # whom alerts and paused runs @-mention; default: the operators
    # Without roles, the channel has read access and no one can make changes.
    # ID formats: slack:U…, slack:group:S…, discord:ID, discord:role:ID, console:LOGIN, "*", or a name from people
    # roles:
    #   operators: [console:alice, slack:U01ALICE]
    #   approvers: [console:bob, slack:group:S01ONCALL, discord:role:42]
    guests: false                       # default; whether "*" includes users of other organizations in Slack Connect
    approvals:                          # optional; these are the defaults
      required: 1                       # number of distinct approvers
      allowRequester: false             # whether requesters can approve their own runs
      # expires: 15m                    # default: 15m, and 1d for a scheduled run
      console: true                     # whether approvals from the shell and the console count
      breakGlass: []                    # who can approve alone, with a reason; flagged in the audit log
      # operations: {restart: {allowRequester: true}}   # rules for one kind of run
    # changeWindow:                     # runs cannot start outside this window
    #   days: [mon, tue, wed, thu]
    #   from: "01:00"
    #   to: "05:00"
    #   timezone: UTC
    #   exemptRepairs: true             # the repair of an outage may start at any time; default: false
    # updateSchedule:                   # Lockstep requests update-hosts itself, three working days ahead
    #   when: second Tuesday 02:00      # or: every Tuesday 02:00
    #   timezone: UTC
    #   security: true                  # only security updates; default: false
    # upgradeAfter: staging             # this cluster gets only what has worked on that one
    backups:                            # optional; backups on members are pruned after a successful run, if both rules allow it
      keep: 5                           # always keep this many of the newest backups
      olderThan: 30d                    # only remove backups older than this
    reboot:                             # optional; these are the defaults
      returnTimeout: 20m                # how long a host may take to come back
      settleTime: 1m                    # the pause after each member
      evacuationTimeout: 1h             # how long one evacuation or restore may take
    watch: {every: 60s}                 # default; the interval at which the service probes the cluster
