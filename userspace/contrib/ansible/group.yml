# SPDX-License-Identifier: GPL-2.0
#
# Creates group kv on the hosts of the inventory group "paxos", and restores a host that was wiped.
# The hosts need the packages, and must resolve each other's inventory names.  Install and
# configure the application first, and name its unit with --service: a restored server cannot vote
# until the application has fetched the state.
#
#   paxosctl genkey --output kv.key     # once, beside this file; ansible-vault can encrypt it
#   ansible-playbook -i INVENTORY group.yml
#
# Keep kv.key current after a key rotation, and the inventory after a change of members.
- name: Run a Paxos group
  hosts: paxos
  become: true
  gather_facts: false
  vars:
    paxos_group: kv
    paxos_options: ""   # for example: --for redis --service redis-server --device /dev/vdb
  tasks:
    # A host that has a key keeps it: only "paxosctl key rotate" can replace it safely.
    - name: Install the key
      ansible.builtin.copy:
        src: "{{ paxos_group }}.key"
        dest: /etc/paxos/
        mode: "0600"
        force: false
      diff: false

    - name: Create or rejoin the group
      ansible.builtin.command: >-
        paxosctl --json create {{ paxos_group }} {{ groups.paxos | sort | join(' ') }}
        {{ paxos_options }}
      register: created
      changed_when: created.rc == 0 and (created.stdout | from_json).changed

    - name: Wait until the group works
      ansible.builtin.command: paxosctl wait {{ paxos_group }} ready
      changed_when: false
