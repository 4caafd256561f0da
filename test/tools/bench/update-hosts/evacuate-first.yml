# The usual play: each host is emptied before anything on it changes. The evacuation moves the instances with their disks.
- hosts: all
  serial: 1
  become: true
  gather_facts: false
  tasks:
    - name: Evacuate the member
      ansible.builtin.command: incus cluster evacuate {{ inventory_hostname }} --force
    - name: Install the updates
      ansible.builtin.apt:
        update_cache: true
        upgrade: safe
    - ansible.builtin.import_tasks: reboot-and-restore.yml
