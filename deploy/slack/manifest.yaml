# The Slack app of kafka-oncall. Create it at https://api.slack.com/apps →
# "Create New App" → "From a manifest", and install it in your workspace. It uses
# Socket Mode: Slack needs no way in to your network. Without it: docs/operations.md.
_metadata:
  major_version: 1
  minor_version: 1
display_information:
  name: kafka-oncall
  description: Diagnoses Kafka alerts and posts the next playbook step
  background_color: "#1d3a4f"
features:
  app_home: # so that messages and the command work in the app's own conversation
    messages_tab_enabled: true
    messages_tab_read_only_enabled: false
  bot_user:
    display_name: kafka-oncall
    always_online: true
  slash_commands:
    - command: /kafka-diagnose
      description: Diagnose a consumer group, broker or topic now
      usage_hint: "why is orders lagging? · broker 3 last hour · help"
      should_escape: false
  shortcuts:
    - name: Diagnose these logs
      type: message
      callback_id: diagnose_logs
      description: Say what went wrong, from a message's lines and files
oauth_config:
  scopes:
    bot:
      - app_mentions:read # @kafka-oncall in a thread, where commands do not work
      - channels:history # find a message again whose answer was lost
      - channels:join # join the public channel that alerts go to
      - channels:read # see at the start whether alerts can be posted
      - chat:write # post and edit
      - commands # /kafka-diagnose
      - files:read # log files that are attached to a mention, or to a message whose shortcut you use
      - files:write # an incident's full lists, when somebody asks for them
      - groups:history # like channels:history, in private channels it was invited to
      - groups:read # the same for private channels
      - im:history # direct messages to the app; all else works without it
      - usergroups:read # who may press a button, where the configuration says so
      - users:read # somebody's time zone, for "until 9:00"; on Enterprise Grid, their organisation
settings:
  event_subscriptions:
    bot_events:
      - app_mention
      - message.im
  interactivity:
    is_enabled: true
  org_deploy_enabled: false
  socket_mode_enabled: true
  token_rotation_enabled: false
