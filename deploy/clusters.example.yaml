# Lockstep's clusters. Copy this to clusters.yaml and fill it in; name another place with --config or LOCKSTEP_CONFIG.
# Anything that is wrong here is reported with its line, all of it at once, before Lockstep connects to anything.

# Identities that are one human: who asked on one platform can't approve on the other, and counts once. Gives no role.
people:                                 # optional
  alice: [slack:U01ALICE, console:alice]

# How long Lockstep keeps its own records: older runs are archived, older exports deleted. Everything is kept when left out.
# keep: {runs: 400d, exports: 90d}

clusters:
  prod:
    description: Rack A                 # optional
    members:                            # name: as `lxc cluster list` shows it; port: 22 when left out
      - {name: m1, host: 10.0.0.1, port: 22}
      - {name: m2, host: 10.0.0.2}
      - {name: m3, host: "fd00::3"}     # IPv6 in quotes
    ssh:
      user: ubuntu
      key: ~/.ssh/lockstep              # mode 0600, no passphrase; or agent: true
      knownHosts: ~/.ssh/known_hosts    # required; `lockstep trust prod` adds the keys after asking. Unknown or changed = refused
      sudo: true                        # run through `sudo -n`; false when left out
      jump: bastion.example.net         # optional: [user@]host[:port]
      timeout: 10s                      # for connecting; 10s when left out
    channels:                           # optional: ids, where incidents and plans are posted
      slack: C0123456789
      discord: "112233445566778899"
    notify: [slack:group:S01ONCALL]     # optional: who is called when an incident opens
    # Without roles everybody may look and nobody may change anything.
    # Ids: slack:U…, slack:group:S…, discord:ID, discord:role:ID, console:NAME, "*"
    roles:
      viewers: ["*"]
      operators: [console:alice, slack:U01ALICE]
      approvers: [console:bob, slack:group:S01ONCALL, discord:role:42]
    approvals:                          # optional; these are the defaults
      required: 1                       # different people
      allowRequester: false             # may who asked for a run approve it too
      expires: 15m
      console: true                     # does an approval typed on the console count; a name is only asserted there
      breakGlass: []                    # who may approve alone, with a reason, loudly
    changeWindow:                       # optional; outside of it no run starts
      days: [mon, tue, wed, thu]
      from: "01:00"
      to: "05:00"
      timezone: UTC
    backups:                            # optional; on the members, after a run that succeeded. Both must hold for one to go
      keep: 5                           # the newest stay, however old
      olderThan: 30d                    # younger ones stay, however many
    watch: {every: 60s}                 # optional: probe in the background
