# The Slack app of Lockstep over HTTP, for hosts that Slack can reach: put your own address in the three places with example.net.
# Then: "Basic Information", "Signing Secret" → SLACK_SIGNING_SECRET; "Install App" → SLACK_BOT_TOKEN; SLACK_PORT behind your TLS proxy.
# usergroups:read is for roles given to user groups, users:read for names in exports, files:write for exports themselves, channels:read
# and groups:read (names and membership of channels, no messages) for `lockstep doctor`, which looks whether the bot is in each cluster's
# channel; the rest is needed.
display_information:
  name: Lockstep
  description: Keeps the members of LXD clusters in step
  background_color: "#2c3e50"
features:
  app_home:
    home_tab_enabled: true
    messages_tab_enabled: true
    messages_tab_read_only_enabled: true
  bot_user:
    display_name: lockstep
    always_online: true
  slash_commands:
    - command: /lxd
      url: https://lockstep.example.net/slack/events
      description: Says why a cluster is out of step, and brings it back
      usage_hint: status | explain | check | recover | approve | reject | help
      should_escape: false
  shortcuts:
    - name: Add to LXD timeline
      type: message
      callback_id: lockstep-add-to-timeline
      description: Keeps this message in the timeline of the cluster
oauth_config:
  scopes:
    bot:
      - commands
      - chat:write
      - app_mentions:read
      - usergroups:read
      - users:read
      - files:write
      - channels:read
      - groups:read
settings:
  event_subscriptions:
    request_url: https://lockstep.example.net/slack/events
    bot_events:
      - app_home_opened
      - app_mention
      - app_uninstalled
      - tokens_revoked
  interactivity:
    is_enabled: true
    request_url: https://lockstep.example.net/slack/events
  org_deploy_enabled: false
  socket_mode_enabled: false
  token_rotation_enabled: false
