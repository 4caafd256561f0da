# The tuned play: the instances keep running during the installation, and no disk is copied.
- hosts: all
  serial: 1
  become: true
  gather_facts: false
  tasks:
    - name: Install the updates
      ansible.builtin.apt:
        update_cache: true
        upgrade: safe
    - name: Stop the instances in place
      ansible.builtin.command: incus cluster evacuate {{ inventory_hostname }} --action stop --force
    - ansible.builtin.import_tasks: reboot-and-restore.yml
