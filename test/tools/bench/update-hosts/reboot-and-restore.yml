- name: Reboot the host
  ansible.builtin.reboot:
    connect_timeout: 1
# Incus refuses until the cluster counts the member as online again.
- name: Restore the member
  ansible.builtin.shell: incus admin waitready && incus cluster restore {{ inventory_hostname }} --force
  register: restore
  until: restore is succeeded
  retries: 60
  delay: 1
