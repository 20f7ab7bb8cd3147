- name: Form the swarm
  hosts: managers
  gather_facts: false
  tasks:
    - name: Create it
      community.docker.docker_swarm:
        docker_host: "{{ socket }}"
        state: present
      register: swarm

    - name: Read the manager's address
      community.docker.docker_node_info:
        docker_host: "{{ socket }}"
        self: true
      register: node

- name: Add the workers
  hosts: workers
  gather_facts: false
  vars:
    manager: "{{ hostvars[groups.managers[0]] }}"
  tasks:
    - name: Join
      community.docker.docker_swarm:
        docker_host: "{{ socket }}"
        state: join
        join_token: "{{ manager.swarm.swarm_facts.JoinTokens.Worker }}"
        remote_addrs: ["{{ manager.node.nodes[0].ManagerStatus.Addr }}"]

    - name: Label the node
      community.docker.docker_node:
        docker_host: "{{ manager.socket }}"
        hostname: "{{ inventory_hostname }}"
        labels: {tier: web}
