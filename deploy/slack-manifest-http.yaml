# Slack app manifest for Lockstep in HTTP mode, for hosts that Slack can reach.
#
# 1. Replace lockstep.example.net with your own address in the three URLs below.
# 2. At api.slack.com/apps, select "Create New App" > "From a manifest" and paste this file.
# 3. Copy "Basic Information" > "Signing Secret" to SLACK_SIGNING_SECRET.
# 4. Under "Install App", install the app and set the bot token as SLACK_BOT_TOKEN.
# 5. Set SLACK_PORT to the port that your TLS proxy forwards to.
#
# Optional scopes (all others are required):
#   usergroups:read              roles assigned to user groups
#   users:read                   user names in exports
#   files:write                  uploading exports and images
#   channels:read, groups:read   `lockstep doctor` checks that the bot is in each cluster's channel
#                                (gives access to channel names and membership, not to messages)
display_information:
  name: Lockstep
  description: Monitor, recover and upgrade LXD clusters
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
      description: Check, recover or upgrade an LXD cluster
      usage_hint: status | explain | check | recover | approve | reject | help
      should_escape: false
  shortcuts:
    - name: Add to LXD timeline
      type: message
      callback_id: lockstep-add-to-timeline
      description: Save this message to the cluster timeline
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
