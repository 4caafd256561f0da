# Slack app manifest for Lockstep in Socket Mode, which needs only outbound connections.
#
# 1. At api.slack.com/apps, select "Create New App" > "From a manifest" and paste this file.
# 2. Under "Basic Information" > "App-Level Tokens", create a token with the scope connections:write.
#    Set it as SLACK_APP_TOKEN.
# 3. Under "Install App", install the app and set the bot token as SLACK_BOT_TOKEN.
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
    bot_events:
      - app_home_opened
      - app_mention
      - app_uninstalled
      - tokens_revoked
  interactivity:
    is_enabled: true
  org_deploy_enabled: false
  socket_mode_enabled: true
  token_rotation_enabled: false
