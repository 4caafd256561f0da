# An urgent fix without a reboot. apt's hook runs needrestart, which restarts every service that uses a replaced file.
- hosts: all
  serial: 1
  become: true
  gather_facts: false
  tasks:
    - name: Install the update, and restart the affected services
      ansible.builtin.apt:
        name: [openssh-client, openssh-server, openssh-sftp-server]
        state: latest
        only_upgrade: true
        update_cache: true
      environment:
        NEEDRESTART_MODE: a
