# Checks Lockstep against the official LXD snap, with the runner itself as the disposable host.
name: Upstream

on:
  schedule:
    - cron: "17 5 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  snap:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        channel: [5.21/stable, latest/stable]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - name: Install LXD
        env:
          CHANNEL: ${{ matrix.channel }}
        run: |
          sudo snap remove --purge lxd
          sudo snap install lxd --channel="$CHANNEL"
          sudo snap refresh --hold lxd
      - name: Allow SSH to this runner
        run: |
          sudo apt-get update
          sudo apt-get install -y openssh-server
          sudo systemctl start ssh
          chmod go-w ~
          install -d -m 700 ~/.ssh
          ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519
          install -m 600 ~/.ssh/id_ed25519.pub ~/.ssh/authorized_keys
          ssh-keyscan 127.0.0.1 >> ~/.ssh/known_hosts
      - run: npm run upstream -- "$USER@127.0.0.1"
